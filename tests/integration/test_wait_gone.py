"""`goaktctl wait --for gone` tells what has ended from a misspelt name, through any member."""
import pytest

from support import build
from support.cluster import Cluster, wait_for_members


def wait(node, target, *flags, code=0):
    return node.ctl("wait", target, "--for", "gone", *flags, code=code)


@pytest.mark.slow
def test_only_what_has_ended_is_gone(folder):
    cluster = Cluster(folder, 2, "--demo.kinds=true", f"--plugin={build.plugin('grain_plugin')}", "--cluster.split-brain.strategy=off")
    cluster.seeds = cluster.gossip[:1]
    ids = [cluster.id(0), cluster.id(1)]
    with cluster.start(0) as first, cluster.start(1) as second:
        for node in first.ready(), second.ready():
            wait_for_members(node, ids)
        first.ctl("spawn", "importer", "--kind", "demo.echo", "--node", ids[0])
        address = first.ctl("get", "importer", "--jq", ".address").strip()
        first.ctl("spawn", "child", "--kind", "demo.echo", "--parent", "importer")
        first.ctl("ask", "grain/grains.counter/a b", "--json", '{"amount": 1}')
        first.ctl("stop", "importer", "-y")
        first.ctl("passivate", "grain/grains.counter/a b")
        for node in first, second:
            for target in "actor/importer", "actor/importer/child", f"actor/{address}", "grain/grains.counter/a b":
                wait(node, target)
            for target in "actor/improter", "actor/child", "grain/grains.counter/b", "grain/grains.conuter/a b", "node/n9":
                assert "has not ended recently" in wait(node, target, code=3), target
        wait(first, "actor/importer", "--node", ids[1])

        second.stop()
        wait(first, f"node/{ids[1]}")
        wait(first, "actor/improter", code=3)

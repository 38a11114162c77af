"""Without a lease, a node begins a cluster only together with a majority. Only a proof lets fewer continue after a crash."""
import contextlib
import types

import pytest

from support.actors import actors_of
from support.admin import request, status_of
from support.cluster import start_node, wait_for_members
from support.findings import check_says_healthy
from support.waiting import eventually, holds_for

pytestmark = pytest.mark.slow

SINGLETON = """
[[actors]]
name = "one"
kind = "demo.counter"
singleton = true
"""
REMEDY = "--cluster.minimum-peers-quorum=1"
# Without the rule, a node would continue alone after this many seconds.
BOOTSTRAP_TIMEOUT = 4


class Machines(contextlib.ExitStack):
    """Each node starts the singleton unless it finds it."""

    def __init__(self, folder, hosts):
        super().__init__()
        self.folder, self.hosts = folder, hosts
        (folder / "goaktd.toml").write_text(SINGLETON, encoding="utf-8")

    def start(self, number, *flags, seeds=None):
        """Does not wait. `seeds` is the number of the first hosts that are seeds."""
        (self.folder / str(number) / "node.log").unlink(missing_ok=True)
        return self.enter_context(start_node(self.folder, self.hosts, number, flags=(
            f"--config={self.folder}/goaktd.toml", "--demo.kinds=true", f"--cluster.bootstrap-timeout={BOOTSTRAP_TIMEOUT}s", *flags),
            seeds=self.hosts[:seeds]))

    def wait_until_united(self, nodes):
        for node in nodes:
            wait_for_members(node.ready(), [f"{host.address}:3320" for host in self.hosts[:len(nodes)]])
        eventually("one singleton", lambda: singletons(nodes) == 1)


def singletons(nodes):
    return sum(actors_of(node).count("one") for node in nodes)


def assert_waits(node, reason):
    def waits():
        status, health = request(node, "GET", "/readyz")
        return status == 503 and reason in str(health) and REMEDY in str(health)
    eventually("the node names the remedy", waits)
    holds_for(BOOTSTRAP_TIMEOUT + 1, "it keeps waiting", waits)


@pytest.mark.parametrize(("seeds", "reason"), [(3, "1 of 3 seeds"), (1, "1 of 3 members that its cluster last had")])
def test_a_node_that_restarts_while_it_is_cut_off_runs_no_second_singleton(folder, network, seeds, reason):
    with Machines(folder, network.hosts[:3]) as machines:
        lone, *others = nodes = [machines.start(number, seeds=seeds) for number in range(3)]
        machines.wait_until_united(nodes)
        eventually("it knows the size", lambda: [path.read_text() for path in lone.folder.glob("data/members-*.txt")] == ["3\n"])
        # Until then, the founder has the only copy of some partitions.
        lone.ctl("wait", "cluster", "--for", "settled")
        check_says_healthy(lone)
        machines.hosts[0].unplug()
        lone.kill()
        lone = machines.start(0, seeds=seeds)
        assert_waits(lone, reason)
        eventually("the majority has the singleton", lambda: singletons(others) == 1)
        assert not lone.lines("goaktd ready")

        machines.hosts[0].plug_in()
        machines.wait_until_united([lone, *others])
        assert "one" not in actors_of(lone)
        check_says_healthy(lone)


def test_the_first_of_two_seeds_waits_for_the_other_unless_an_operator_lets_it_start(folder, network):
    with Machines(folder, network.hosts[:2]) as machines:
        with machines.start(0) as first:
            assert_waits(first, "1 of 2 seeds")
        first = machines.start(0, REMEDY).ready()
        second = machines.start(1)
        machines.wait_until_united([first, second])
        # The majority is needed for the start only.
        first.stop()
        eventually("the last node has the singleton", lambda: singletons([second]) == 1 and status_of(second, "/readyz") == 200)


def test_seeds_with_both_versions_of_ip_count_once(folder, network):
    # The network of the test has no route to them.
    unused = [types.SimpleNamespace(address=f"[fd00:7::{number}]") for number in (1, 2)]
    with Machines(folder, [*network.hosts[:2], *unused]) as machines:
        first = machines.start(0)
        eventually("it waits", lambda: "1 of 2 seeds" in str(request(first, "GET", "/readyz")))
        machines.wait_until_united([first, machines.start(1)])


def test_the_younger_of_two_machines_continues_after_a_crash_only_when_a_successor_proves_it(folder, network):
    with Machines(folder, network.hosts[:2]) as machines:
        older = machines.start(0, seeds=1).ready()
        younger = machines.start(1, seeds=1)
        machines.wait_until_united([older, younger])
        older.kill()
        younger.said("the cluster is split; actors are paused")
        assert singletons([younger]) == 0
        machines.wait_until_united([machines.start(0, seeds=1), younger])

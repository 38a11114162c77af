"""Tests that messages find a descendant by its path and a grain by its id, in order, while they move."""
import concurrent.futures
import json

import pytest

from support import build
from support.actors import actors_of
from support.admin import create_actor, post
from support.cluster import Cluster, three_nodes
from support.waiting import becomes, eventually


def trio(folder, *flags):
    cluster = Cluster(folder, 3, "--remoting.insecure=true", "--demo.kinds=true", *flags)
    cluster.seeds = cluster.gossip[:1]
    return cluster


def plant(node, path):
    """Spawns a counter for each name of the path, on that node."""
    names = path.split("/")
    create_actor(node, {"name": names[0], "kind": "demo.counter", "placement": "local"})
    for depth in range(1, len(names)):
        node.ctl("spawn", names[depth], "--kind", "demo.counter", "--parent", "/".join(names[:depth]))


def count(node, path):
    return int(node.ctl("ask", path, "--int", "0", "--jq", ".message"))


@pytest.mark.slow
def test_tells_to_a_grain_do_not_overtake_the_backlog_that_its_former_node_passes_on(folder):
    with three_nodes(trio(folder, f"--plugin={build.plugin('grain_plugin')}")) as (first, second, _):
        for name, node in (("near", second), ("far", first)):
            create_actor(node, {"name": name, "kind": "grains.caller", "placement": "local"})

        def call(node, caller, verb, **message):
            status, reply = post(node, f"/v1/actors/{caller}/{verb}", {"type": "grains.Call", "message": {"grain": "grains.counter/a", **message}})
            assert status < 300, reply
            return reply

        def tell_up_to(last):
            """The grain spoils its sum unless it gets 1, 2, 3 and so on. It rejects the ask behind them."""
            call(first, "far", "messages", tells=last, add={"pauseMs": -1})
            return sum(range(last + 1))

        # The grain handles no tell before it moves, because that would lose its sum.
        call(second, "near", "messages", add={"pauseMs": 60_000})
        second.said("grain pauses")
        total = sum(tell_up_to(200) for _ in range(100))
        second.ctl("stop", "near", "-y")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            drain = pool.submit(second.ctl, "drain", "self", "--actor-grace", "100ms", "--accept-losses", "-y")
            while not drain.done():
                total += tell_up_to(3)
            drain.result()
        assert call(first, "far", "ask", add={})["message"]["value"] == total


@pytest.mark.slow
def test_trees_of_one_shape_share_a_node_and_lines_for_a_descendant_follow_its_tree(folder):
    cluster = trio(folder)
    with three_nodes(cluster) as (first, second, third):
        plant(first, "a/pool/worker")
        plant(second, "b/pool/worker")
        third.ctl("schedule", "create", "b/pool", "--int", "1", "--every", "50ms")
        lines = folder / "lines"
        lines.write_text(3000 * (json.dumps({"to": "b/pool/worker", "type": "google.protobuf.Int64Value", "message": "1"}) + "\n"))
        rounds = 0
        with concurrent.futures.ThreadPoolExecutor() as pool:
            move = pool.submit(third.ctl, "move", "b", "--to", cluster.id(0), "-y")
            while rounds == 0 or not move.done():
                (second, third)[rounds % 2].ctl("send", "-f", str(lines))
                rounds += 1
            move.result()
        assert set(actors_of(first)) >= {"a", "b"}
        becomes(lambda: count(third, "b/pool/worker"), 3000 * rounds)
        assert count(third, "a/pool/worker") == 0
        before = count(third, "b/pool")
        eventually("the schedule has followed", lambda: count(third, "b/pool") > before)
        assert [node.ctl("deadletter", "list", "-o", "name") for node in (first, second, third)] == ["", "", ""]


@pytest.mark.slow
def test_a_dead_letter_is_replayed_to_its_path_on_another_node(folder):
    with three_nodes(trio(folder)) as nodes:
        plant(nodes[0], "site/d0")
        schedule = nodes[0].ctl("schedule", "create", "site/d0", "--int", "5", "--every", "50ms", "-o", "name").strip()
        nodes[0].ctl("stop", "site", "-y")
        keeper = eventually("a dead letter", lambda: [node for node in nodes if node.lines("dead letter")])[0]
        nodes[0].ctl("schedule", "cancel", schedule, "-y")
        letter = keeper.ctl("deadletter", "list", "--node", "self", "-o", "name").split()[0]
        plant(next(node for node in nodes if node is not keeper), "site/d0")
        # A last run of the schedule may have reached the new actor.
        before = count(keeper, "site/d0")
        keeper.ctl("deadletter", "replay", letter)
        eventually("the replay", lambda: count(keeper, "site/d0") >= before + 5)

"""Tests that a roll under load loses nothing of trees: no message, no timer and no watch."""
import itertools

import pytest

from support import build
from support.admin import create_actor, post
from support.rolls import RolledCluster, result_of
from support.waiting import eventually

SITES = [f"site{number}" for number in range(5)]
LEVELS = ("", "/device", "/device/sensor")


def ask(node, path, type_name, message):
    status, reply = post(node, f"/v1/actors/{path.replace('/', '%2F')}/ask", {"type": f"google.protobuf.{type_name}", "message": message})
    assert status == 200, reply
    return reply["message"]


def counts(node, path):
    return ask(node, path, "Empty", {})


def expected_counts(sent, is_site):
    timers = (sent + 19) // 20
    routed = {"routed": sent, "routedSum": sum(range(sent))} if is_site else {}
    return {"numbered": sent, "timersSet": timers, "timersFired": timers, "timersSum": sum(range(timers)), **routed}


@pytest.mark.slow
def test_a_roll_of_five_nodes_delivers_each_message_and_fires_each_timer_once(folder):
    with RolledCluster(folder, 5, f"--plugin={build.plugin('rolled_plugin')}") as cluster:
        cluster.launch_all()
        nodes = cluster.started
        for number, site in enumerate(SITES):
            create_actor(nodes[number], {"name": site, "kind": "rolled.site"})
            create_actor(nodes[(number + 2) % 5], {"name": f"to-{site}", "kind": "rolled.sender"})
            eventually("the tree has started", lambda site=site: counts(nodes[0], f"{site}/device/sensor") == {})
        for site, watched in zip(SITES, SITES[1:] + SITES[:1], strict=True):
            ask(nodes[0], f"{site}/device/sensor", "StringValue", f"{watched}/device/sensor")
            ask(nodes[0], f"to-{site}", "BoolValue", True)

        roll = cluster.roll("--require-lossless")
        cluster.restart_when_asked(roll, (4, 3, 2, 1, 0))
        assert set(result_of(roll).values()) == {"restarted"}

        for site in SITES:
            # The repeated timer of the sender has moved with it.
            before = counts(nodes[0], f"to-{site}")["sent"]
            eventually("another round", lambda site=site, before=before: counts(nodes[0], f"to-{site}")["sent"] > before)
            ask(nodes[0], f"to-{site}", "BoolValue", False)

        def has_everything(site):
            sender = counts(nodes[0], f"to-{site}")
            assert list(sender) == ["sent"], sender
            for level in LEVELS:
                assert counts(nodes[0], site + level) == expected_counts(int(sender["sent"]), level == ""), site + level
            return True
        for site in SITES:
            eventually("all messages and timers", lambda site=site: has_everything(site))

        # From the end of the chain, so that each watcher still runs.
        for watcher, site in reversed(list(itertools.pairwise(SITES))):
            nodes[0].ctl("stop", f"{site}/device/sensor", "--yes")
            eventually("the watch has outlasted the roll",
                       lambda watcher=watcher: counts(nodes[0], f"{watcher}/device/sensor").get("terminated") == 1)


@pytest.mark.long
def test_a_child_moves_with_a_million_waiting_messages(folder):
    count = 1_000_000
    with RolledCluster(folder, 2, f"--plugin={build.plugin('rolled_plugin')}") as cluster:
        cluster.launch_all()
        source, target = cluster.started[0], cluster.started[1]
        create_actor(source, {"name": "site", "kind": "rolled.site", "node": "n0"})
        eventually("the tree has started", lambda: counts(source, "site/device/sensor") == {})
        source.ctl("suspend", "site/device")
        source.ctl("ask", "site", "--type", "google.protobuf.UInt32Value", "--json", str(count), "--ask-timeout", "60s", "--timeout", "70s")

        source.ctl("move", "site", "--to", "n1", "--require-lossless", "--yes")
        target.ctl("reinstate", "site/device")
        # It ends when no tell depends on the node.
        source.ctl("drain", "self", "--require-lossless", "--yes")
        source.stop()
        eventually("all messages and timers", lambda: counts(target, "site/device") == expected_counts(count, False))

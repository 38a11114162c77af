"""Tests that the actors of a member that leaves or fails continue on other members."""
import collections
import json
import signal

import pytest

from support import build
from support.actors import ask_while_relocated, places, wait_until_relocated
from support.admin import metric
from support.cluster import CRASH_DETECTION, NO_DRAIN, Cluster, events, three_nodes, wait_for_members
from support.etcd import SHORT_LEASE
from support.waiting import eventually


def relocation_event(node, kind):
    """Returns the node and the text of the only event of that type."""
    items = eventually(kind, lambda: json.loads(node.ctl("event", "list", "--type", kind, "-o", "json"))["items"])
    assert len(items) == 1, f"number of {kind}"
    return items[0]["actor"], items[0].get("reason", "")


def check_relocation_after_a_leave(cluster):
    ids = [cluster.id(number) for number in range(3)]
    names = [f"n{number}" for number in range(20)]
    with three_nodes(cluster) as (first, second, third):
        for name in names:
            third.ctl("spawn", name, "--kind", "demo.counter")
        third.ctl("spawn", "part", "--kind", "demo.counter", "--parent", "n0")
        third.ctl("spawn", "bound", "--kind", "demo.counter", "--no-relocatable")
        third.stop()
        assert ask_while_relocated(second, "n7") == '"5"'
        wait_until_relocated(second, names, ids[:2])
        counts = collections.Counter(place for _, place in places(second, names))
        assert min(counts.values()) >= len(names) // 4, "the load is shared"
        assert places(second, ["bound", "part"]) == [], "the others do not run"
        second.ctl("get", "bound", code=3)
        assert relocation_event(first, "relocation.started")[0] == ids[2]
        assert relocation_event(first, "relocation.finished") == (ids[2], "20 actors relocated, 0 failed")
        assert sorted(events(first, "actor.relocated")) == sorted(names)
        assert metric(first, "goakt_relocated_total") == len(names)

        # The leader leaves, and the last node has all actors.
        first.stop()
        wait_until_relocated(second, names, ids[1:2])


@pytest.mark.slow
def test_actors_of_a_node_that_leaves_continue_on_others(folder):
    check_relocation_after_a_leave(Cluster(folder, 3, NO_DRAIN))


@pytest.mark.slow
def test_actors_of_a_node_that_leaves_continue_on_others_with_etcd(folder, etcd):
    check_relocation_after_a_leave(Cluster(folder, 3, NO_DRAIN, *etcd.store_flags))


def check_relocation_after_crashes(cluster, killed):
    """Kills the nodes with these numbers at once."""
    ids = [cluster.id(number) for number in range(3)]
    names = [f"n{number}" for number in range(12)]
    with three_nodes(cluster) as nodes:
        for number, name in enumerate(names):
            nodes[number % 3].ctl("spawn", name, "--kind", "demo.counter")
        for number in killed:
            nodes[number].process.kill()
        for number in killed:
            nodes[number].process.wait()
        left = [number for number in range(3) if number not in killed]
        eventually("the crashes are noticed",
                   lambda: set(events(nodes[left[0]], "node.failed")) == {ids[number] for number in killed}, CRASH_DETECTION)
        wait_until_relocated(nodes[left[0]], names, [ids[number] for number in left])


def test_actors_of_a_killed_node_continue_on_others(folder):
    check_relocation_after_crashes(Cluster(folder, 3), [2])


def test_actors_of_a_killed_leader_continue_on_others(folder):
    check_relocation_after_crashes(Cluster(folder, 3), [0])


def check_a_crash_frees_the_names(cluster, waits_for_lease):
    """Kills a node and starts it again at once, at the same addresses."""
    ids = [cluster.id(number) for number in range(3)]
    names = [f"n{number}" for number in range(12)]
    with three_nodes(cluster) as (first, second, third):
        for name in names:
            third.ctl("spawn", name, "--kind", "demo.counter")
        third.ctl("spawn", "bound", "--kind", "demo.counter", "--no-relocatable")
        third.kill()
        with cluster.start(2) as again:
            ended = "the names of a node are free, because its process has ended"
            if not waits_for_lease:
                first.said(ended)
            again.said("goaktd ready", times=2)
            wait_until_relocated(first, names, ids)
            second.ctl("spawn", "bound", "--kind", "demo.counter")
            for node in (first, second, again):
                wait_for_members(node, ids)
            again.ctl("spawn", "new", "--kind", "demo.counter")
            assert places(first, ["new"]) == [("new", ids[2])], "place of a new actor"
            assert bool(first.lines(ended)) != waits_for_lease, "the leader has ended the session"


@pytest.mark.slow
def test_the_names_of_a_killed_node_are_free_at_once(folder):
    check_a_crash_frees_the_names(Cluster(folder, 3), waits_for_lease=False)


@pytest.mark.slow
def test_the_names_of_a_killed_node_are_free_when_its_lease_in_etcd_has_expired(folder, etcd):
    check_a_crash_frees_the_names(Cluster(folder, 3, *etcd.store_flags, SHORT_LEASE), waits_for_lease=True)


@pytest.mark.slow
def test_actors_of_two_killed_nodes_continue_on_the_last_one(folder, etcd):
    check_relocation_after_crashes(Cluster(folder, 3, *etcd.store_flags, SHORT_LEASE), [0, 1])


@pytest.mark.slow
def test_actors_are_relocated_each_time_that_a_node_of_one_address_ends(folder):
    cluster = Cluster(folder, 3, NO_DRAIN)
    ids = [cluster.id(number) for number in range(3)]
    with cluster.start(0) as first, cluster.start(1) as second:
        first.ready(), second.ready()
        for life, end in enumerate((signal.SIGTERM, signal.SIGKILL, signal.SIGTERM), 1):
            names = [f"life{life}-{number}" for number in range(4)]
            with cluster.start(2) as third:
                third.said("goaktd ready", times=life)
                wait_for_members(first, ids)
                for name in names:
                    third.ctl("spawn", name, "--kind", "demo.counter")
                third.send(end)
                third.process.wait()
            wait_for_members(first, ids[:2])
            wait_until_relocated(first, names, ids[:2])


@pytest.mark.slow
def test_actors_continue_only_where_their_kind_and_role_exist(folder):
    cluster = Cluster(folder, 3, NO_DRAIN)
    ids = [cluster.id(number) for number in range(3)]
    plugin = f"--plugin={build.plugin('cli_plugin')}"
    flags = ([], [plugin, "--demo.kinds=false"], [plugin, "--demo.kinds=true", "--cluster.roles=batch"])
    with three_nodes(cluster, *flags) as (first, _, third):
        third.ctl("spawn", "sum", "--kind", "demo.counter")
        third.ctl("spawn", "narrow", "--kind", "ping.narrow")
        third.ctl("spawn", "job", "--kind", "demo.counter", "--role", "batch")
        third.stop()
        eventually("places", lambda: places(first, ["sum", "narrow", "job"]) == [("narrow", ids[1]), ("sum", ids[0])])
        node, text = relocation_event(first, "relocation.failed")
        assert node == ids[2]
        assert text == "job: no other node has the kind demo.counter and the role batch"
        assert first.said("an actor of a node that has left could not be started")[0]["actor"] == "job", "in the log"
        assert "relocation-in-progress" in first.ctl("get", "job", code=4), "a lookup"
        # The name can be used, and a node with the role gets the actor.
        with cluster.start(2, "--cluster.roles=batch") as again:
            again.said("goaktd ready", 2)  # The log of the first process continues.
            eventually("the actor runs again", lambda: places(first, ["job"]) == [("job", ids[2])])

"""Tests that a cluster survives the loss of a zone, and that the check says when it would not."""
import contextlib
import ctypes
import itertools
import signal

import pytest

from support.actors import places, wait_until_relocated
from support.admin import create_actor, metric, request
from support.cluster import CRASH_DETECTION, Cluster, members, rows, three_nodes, wait_for_markers
from support.findings import check_says, check_says_healthy, check_says_one, findings
from support.waiting import eventually


def position_in_ring(member):
    """Without zones, the backups of a partition are the members that follow its owner in this order."""
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits
    xxh3.argtypes, xxh3.restype = (ctypes.c_char_p, ctypes.c_size_t), ctypes.c_uint64
    return xxh3(member.encode(), len(member))


def owner_of(node, name):
    return request(node, "GET", f"/v1/partitions?actor={name}")[1]["items"][0]["owner"]


@pytest.mark.long(minutes=0.4)
def test_all_actors_return_after_the_loss_of_a_zone_of_neighbours(folder):
    cluster = Cluster(folder, 9)
    cluster.peers.sort(key=lambda port: position_in_ring(f"{cluster.host}:{port}"))
    cluster.seeds = cluster.gossip[:1]
    zones = {cluster.id(number): "abc"[number // 3] for number in range(9)}
    ids = list(zones)
    with contextlib.ExitStack() as started:
        nodes = [started.enter_context(cluster.start(number, f"--node.zone={zones[ids[number]]}")).ready() for number in range(9)]
        cluster.settled()
        doomed, survivor = nodes[:3], nodes[3]  # The zone a also has the leader.
        wait_for_markers(nodes[0])
        for node in nodes:
            node.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        check_says_healthy(survivor)

        # Without zones, only the zone a would have copies of what its first member owns.
        names = [f"n{number}" for number in range(90)]
        exposed = list(itertools.islice((name for name in map("e{}".format, itertools.count()) if owner_of(survivor, name) == ids[0]), 10))
        names += exposed
        for number, name in enumerate(names):
            create_actor(nodes[0 if name in exposed else number % 9], {"name": name, "kind": "demo.counter"})
        assert {place for _, place in places(survivor, exposed)} == {ids[0]}
        partitions = rows(survivor, "cluster", "partitions")[0]

        for end in (signal.SIGSTOP, signal.SIGKILL):  # None of them copies a partition after the first crash.
            for node in doomed:
                node.send(end)
        eventually("the zone has failed", lambda: set(members(survivor)) == set(ids[3:]), CRASH_DETECTION)
        wait_until_relocated(survivor, names, ids[3:])
        assert metric(survivor, "goakt_map_partitions_lost_total") == 0
        for one in partitions:
            assert sorted(zones[member] for member in (one["owner"], *one["backups"])) == ["a", "b", "c"], one


@pytest.mark.slow
def test_a_zone_with_a_majority_and_a_member_without_a_zone_are_reported(folder):
    cluster = Cluster(folder, 4)
    with three_nodes(cluster, ["--node.zone=a"], ["--node.zone=a"], ["--node.zone=b"]) as (first, _, third):
        assert [members(third)[cluster.id(number)]["nodeZone"] for number in range(3)] == ["a", "a", "b"]
        assert "NODE ZONE" in first.ctl("members", "-o", "table")
        assert "\nNode zone:   b\n" in first.ctl("members", cluster.id(2), "-o", "table")
        found = check_says_one(third, "zone-loss", "a/quorum")
        assert found["severity"] == "warning" and "it has 2 of 3 members" in found["detail"]
        with cluster.start(3):
            cluster.settled()
            check_says(first, {"zone-missing": f"have none: {cluster.id(3)}"})


@pytest.mark.slow
def test_a_kind_that_only_one_zone_may_run_is_reported(folder):
    zones = ["--node.zone=a", "--cluster.roles=gpu"], ["--node.zone=b"], ["--node.zone=c"]
    with three_nodes(Cluster(folder, 3), *zones) as (first, second, _):
        check_says_healthy(second)
        first.ctl("placement", "set", "--kind", "demo.counter", "--role", "gpu")
        assert check_says_one(second, "zone-loss", "a/kinds")["detail"].endswith("no member that may run demo.counter")


@pytest.mark.slow
def test_single_copies_are_reported_only_if_there_are_zones(folder):
    with three_nodes(Cluster(folder / "plain", 3, "--cluster.replica-count=1")) as (first, _, _):
        check_says_healthy(first)
        assert "NODE ZONE" not in first.ctl("members", "-o", "table")
    zones = ([f"--node.zone={zone}"] for zone in "abc")
    with three_nodes(Cluster(folder / "zones", 3, "--cluster.replica-count=1"), *zones) as (first, _, _):
        eventually(lambda: sorted(one["subject"] for one in findings(first)) == ["a/registry", "b/registry", "c/registry"])
        check_says(first, {"zone-loss": "because cluster.replica-count is 1"})

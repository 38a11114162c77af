"""Tests replicated data on real nodes. The simulation has the partitions, and tests/interop has GoAkt."""
import contextlib
import json
import re
import signal
import subprocess

import pytest

from support import build
from support.admin import metric, request
from support.certificates import issue_certificate, make_authority, tls_flags
from support.cluster import Cluster, members, rows, wait_for_members
from support.copies import converge, keys, plugin_flag, value
from support.datacenters import LONG_LEASES, NatsPlane, Site, crash, wait_for
from support.findings import check_says
from support.frames import field, frame, tell_at, varint
from support.node import Node
from support.replicas import Replica
from support.waiting import eventually

# Without the resolver, no member stops itself after it was frozen, or if a busy machine makes it suspect the others.
CLUSTER_FLAGS = ("--cluster.split-brain.strategy=off", "--admin.rate=0", "--system.ask-timeout=50s")
SNAPSHOTS = "--replication.snapshot-interval=1s"
FREQUENT_ANTI_ENTROPY = "--replication.anti-entropy-interval=1s"
PATIENCE = 30
COUNTER, SET = 2, 4
ONLINE, SALE, SYNCED, VISITS = "set-online", "set-sale", "set-synced", "counter-visits"


def start(stack, cluster, number, *flags):
    (cluster.folder / str(number) / "node.log").unlink(missing_ok=True)
    return stack.enter_context(cluster.start(number, *flags)).ready()


def start_all(stack, cluster, count):
    nodes = [start(stack, cluster, number) for number in range(count)]
    for node in nodes:
        wait_for_members(node, [cluster.id(number) for number in range(count)])
    return nodes


def check_what_operators_see(cluster, nodes):
    copies, _ = rows(nodes[0], "data", "list", ONLINE, "--node", "all")
    assert sorted(one["node"] for one in copies) == sorted(map(cluster.id, range(3)))
    assert {(one["type"], one["entries"], one["hash"]) for one in copies} == {("set", 2, copies[0]["hash"])}
    remote = json.loads(nodes[0].ctl("data", "get", VISITS, "--node", cluster.id(2), "-o", "json"))
    assert (remote["node"], remote["value"]) == (cluster.id(2), 30)


def check_sync_with_a_frozen_member(cluster, nodes, replica):
    assert (replica.write(SYNCED, "a"), replica.sync(SYNCED, "all", PATIENCE)) == ("ok", "ok")
    assert [value(node, SYNCED) for node in nodes] == [{"a"}] * 3

    nodes[2].send(signal.SIGSTOP)
    replica.write(SYNCED, "b")
    outcome = replica.sync(SYNCED, "all", 1)
    # On a very busy machine, the member may have been declared dead by now.
    assert re.match("request_timeout: .* of 3 members", outcome) or outcome == "ok" and cluster.id(2) not in members(nodes[0])
    assert (replica.write(SYNCED, "c"), replica.sync(SYNCED, "majority", PATIENCE)) == ("ok", "ok")
    assert value(nodes[1], SYNCED) == {"a", "b", "c"}, "a failed sync has not undone its update"
    nodes[2].send(signal.SIGCONT)
    converge(nodes, {SYNCED: {"a", "b", "c"}})


@pytest.mark.slow
def test_members_converge_through_tls_and_a_late_one_gets_everything(folder):
    make_authority(folder)
    issue_certificate(folder, "node")
    cluster = Cluster(folder, 3, plugin_flag(), *CLUSTER_FLAGS, *tls_flags(folder, "node"), FREQUENT_ANTI_ENTROPY)
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        nodes = start_all(stack, cluster, 2)
        replicas = [Replica(node) for node in nodes]
        for replica, name in zip(replicas, ("ada", "grace")):
            replica.write(ONLINE, name)
            replica.write(VISITS, 10)
        # Together, these do not fit into one part of a full state.
        for number in range(12):
            replicas[0].write(f"set-large-{number}", "x" * 100_000)
        converge(nodes, {ONLINE: {"ada", "grace"}, VISITS: 20})

        nodes.append(start(stack, cluster, 2))
        converge(nodes, {ONLINE: {"ada", "grace"}, VISITS: 20})
        late = Replica(nodes[2])
        late.write(ONLINE, "alan")
        late.remove(ONLINE, "ada")
        late.write(VISITS, 10)
        converge(nodes, {ONLINE: {"grace", "alan"}, VISITS: 30})

        for node in nodes:
            wait_for_members(node, [cluster.id(number) for number in range(3)])
        check_what_operators_see(cluster, nodes)
        check_sync_with_a_frozen_member(cluster, nodes, replicas[0])


@pytest.mark.slow
def test_a_rolling_restart_loses_nothing_without_snapshots_or_periodic_anti_entropy(folder):
    cluster = Cluster(folder, 2, plugin_flag(), *CLUSTER_FLAGS, "--replication.anti-entropy-interval=1h",
                      "--replication.snapshot-interval=off")
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        nodes = start_all(stack, cluster, 2)
        cluster.seeds = cluster.gossip
        for number in (0, 1):
            Replica(nodes[number]).write(VISITS, 1)
            nodes[number].stop()
            nodes[number] = start(stack, cluster, number)
            for node in nodes:
                wait_for_members(node, [cluster.id(0), cluster.id(1)])
        converge(nodes, {VISITS: 2})


def test_a_snapshot_restores_values_and_tombstones(folder):
    def run():
        (folder / "node.log").unlink(missing_ok=True)
        return Node(folder, plugin_flag(), f"--data.dir={folder}/data", SNAPSHOTS)

    with run() as node:
        replica = Replica(node.ready())
        replica.write(SALE, "vase")
        node.ctl("data", "delete", SALE, "-y")
        replica.write(VISITS, 5)
        eventually("a snapshot", lambda: any(VISITS.encode() in file.read_bytes() for file in folder.glob("data/replicated-*.pb")))
    with run() as node:
        assert value(node.ready(), VISITS) == 5, "after a crash"
        replica = Replica(node)
        assert replica.write(SALE, "lamp").startswith("data_deleted")
        replica.write(VISITS, 1)
        node.stop()
    with run() as node:
        assert value(node.ready(), VISITS) == 6, "a shutdown writes a last snapshot"
        node.stop()
    (file,) = folder.glob("data/replicated-*.pb")
    file.write_bytes(file.read_bytes()[:-1])
    with Cluster(folder, 1, f"--data.dir={folder}/data", SNAPSHOTS).start(0) as node:
        assert keys(node.ready()) == {}
        assert file.with_suffix(".pb.damaged").exists()
        check_says(node, {"replication": "was set aside"})


def test_a_deletion_reaches_a_member_that_returns_with_an_old_snapshot(folder):
    cluster = Cluster(folder, 2, plugin_flag(), *CLUSTER_FLAGS, FREQUENT_ANTI_ENTROPY, f"--admin.audit-file={folder}/audit.log")
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        first, away = start(stack, cluster, 0), start(stack, cluster, 1, f"--data.dir={folder}/data", SNAPSHOTS)
        replica = Replica(first)
        for key, name in ((SALE, "vase"), (ONLINE, "ada"), (ONLINE, "grace")):
            replica.write(key, name)
        converge([first, away], {SALE: {"vase"}, ONLINE: {"ada", "grace"}})
        away.stop()
        assert SALE.encode() in next(folder.glob("data/replicated-*.pb")).read_bytes()

        first.ctl("data", "delete", SALE, "-y")
        eventually("the audit log has it", lambda: f"/v1/data/{SALE}" in (folder / "audit.log").read_text(encoding="utf-8"))
        replica.remove(ONLINE, "ada")
        back = start(stack, cluster, 1, f"--data.dir={folder}/data", SNAPSHOTS)
        converge([first, back], {SALE: None, ONLINE: {"grace"}})
        assert "deletedAt" in keys(back)[SALE]
        assert Replica(back).write(SALE, "alan").startswith("data_deleted")


@pytest.mark.slow
def test_a_stop_of_all_nodes_keeps_the_data_and_no_deleted_key_returns(folder):
    cluster = Cluster(folder, 2, plugin_flag(), *CLUSTER_FLAGS, "--replication.tombstone-ttl=1s")
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        away, other = start_all(stack, cluster, 2)
        replica = Replica(other)
        replica.write(VISITS, 100)
        replica.write(SALE, "vase")
        converge([away, other], {VISITS: 100, SALE: {"vase"}})
        away.stop()
        other.ctl("data", "delete", SALE, "-y")
        eventually("the tombstone has expired", lambda: SALE not in keys(other))
        other.stop()

        away = start(stack, cluster, 0)
        assert value(away, VISITS) == 100
        other = start(stack, cluster, 1)
        converge([away, other], {VISITS: 100, SALE: None})
        Replica(away).write(SALE, "lamp")
        converge([away, other], {SALE: {"lamp"}})


def number_field(number, content):
    return varint(number << 3) + varint(content)


def key_field(name, data_type):
    return field(1, field(1, name) + number_field(2, data_type))


def set_of(element):
    dot = field(1, b"stranger") + number_field(2, 1)
    return field(SET, field(1, field(1, element) + field(2, dot)) + field(2, dot))


def full_state(name, data_type, data):
    return frame("internalpb.CRDTFullState", field(1, key_field(name, data_type) + field(2, data)))


def nested_maps(depth):
    data = field(6, b"")
    for _ in range(depth):
        element = frame("string", b"\x61k")
        data = field(5, field(1, field(1, element) + field(2, data)) + field(2, set_of(element)[2:]))
    return data


def hostile_messages():
    text = frame("string", b"\x61x")
    yield full_state(VISITS.encode(), SET, set_of(text))  # not the type that the key has
    yield full_state(b"empty", SET, b"")
    yield full_state(b"", SET, set_of(text))
    yield full_state(b"k" * 10_000, SET, set_of(text))
    yield full_state(b"truncated", SET, set_of(text[:-3]))
    yield full_state(b"deep", 5, nested_maps(20))
    yield full_state(b"huge", SET, set_of(frame("main.blob", bytes(9 << 20))))
    yield frame("internalpb.CRDTDelta", key_field(VISITS.encode(), COUNTER))
    yield frame("internalpb.CRDTDelta", key_field(VISITS.encode(), 99) + field(2, b"not an address") + field(3, set_of(text)))
    yield frame("internalpb.CRDTDigest", field(1, b"") * 1000)
    yield frame("internalpb.CRDTDeltaBatch", field(1, b"") + field(2, b""))
    yield frame("google.protobuf.StringValue", field(1, b"hello"))
    for name in ("Delta", "Tombstone", "Digest", "FullState", "ReadRequest", "ReadResponse"):
        yield frame(f"internalpb.CRDT{name}", b"")


def test_hostile_messages_change_nothing_and_unknown_elements_are_passed_on(folder):
    cluster = Cluster(folder, 2, plugin_flag(), *CLUSTER_FLAGS, FREQUENT_ANTI_ENTROPY, "--system.name=shop")
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        nodes = start_all(stack, cluster, 2)
        Replica(nodes[0]).write(VISITS, 7)
        for payload in (*hostile_messages(), full_state(b"foreign", SET, set_of(frame("main.point", b"\x82\x01\x02")))):
            tell_at("shop", f"127.0.0.1:{cluster.remoting[0]}", "GoAktReplicator", payload, 1)
        eventually("the valid message reaches the other member", lambda: "foreign" in keys(nodes[1]))
        converge(nodes, {VISITS: 7})
        assert set(keys(nodes[0])) == {VISITS, "foreign"}
        assert [one["type"] for one in request(nodes[1], "GET", "/v1/data/foreign")[1]["value"]] == ["main.point"]
        eventually(lambda: metric(nodes[0], "goakt_replication_refused_total") >= 7)
        assert rows(nodes[0], "events", "--type", "actor.restarted")[0] == []


def test_a_datacenter_catches_up_after_an_outage(folder):
    flags = (plugin_flag(), *CLUSTER_FLAGS, *LONG_LEASES, FREQUENT_ANTI_ENTROPY, "--datacenter.max-staleness=1s",
             "--replication.datacenters=true", "--replication.datacenter-interval=200ms")
    with NatsPlane(folder) as plane, contextlib.ExitStack() as stack:
        fra, nyc = (Site(folder, stack, plane, name, size, *flags) for name, size in (("fra", 2), ("nyc", 1)))
        here, (there,) = fra.start_all(), nyc.start_all()
        for node in (here[0], there):
            wait_for(node, fra=2, nyc=1)
        follower = Replica(here[1])
        for replica, name in ((follower, "ada"), (Replica(there), "grace")):
            replica.write(ONLINE, name)
            replica.write(SALE, name)
        converge([*here, there], {ONLINE: {"ada", "grace"}, SALE: {"ada", "grace"}})

        crash(there)
        follower.write(VISITS, 3)
        here[1].ctl("data", "delete", SALE, "-y")
        converge(here, {VISITS: 3, SALE: None})
        there = nyc.start(0)
        Replica(there).write(VISITS, 1)
        converge([*here, there], {ONLINE: {"ada", "grace"}, VISITS: 4, SALE: None})


def test_a_watch_prints_each_value_and_the_deletion(folder):
    with Node(folder, plugin_flag()) as node:
        replica = Replica(node.ready())
        replica.write(VISITS, 1)
        command = [build.goaktctl(), "data", "get", VISITS, "--watch", "--interval", "100ms", "-o", "ndjson"]
        output = folder / "changes"
        with output.open("w") as file, subprocess.Popen(command, env=node.environment, stdout=file) as process:
            try:
                for count, step in enumerate((lambda: None, lambda: replica.write(VISITS, 1),
                                              lambda: node.ctl("data", "delete", VISITS, "-y")), 1):
                    step()
                    eventually("a line", lambda count=count: output.read_text().count("\n") == count)
            finally:
                process.kill()
        changes = [(one["type"], one["object"]["value"]) for one in map(json.loads, output.read_text().splitlines())]
        assert changes == [("added", 1), ("changed", 2), ("removed", 2)]

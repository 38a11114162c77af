"""Tests the findings of faults that no other test causes, and their metrics and events."""
import contextlib
import signal

import pytest

from support.actors import places
from support.admin import metric
from support.cluster import CRASH_DETECTION, Cluster, start_node, three_nodes, wait_for_members
from support.etcd import Etcd
from support.findings import check_says, check_says_healthy, check_says_one, findings, flattened, report, wait_until_announced
from support.network import PORTS, closed_port
from support.waiting import eventually, invariant


@pytest.mark.slow
def test_a_suspended_singleton_is_announced_without_a_check(folder):
    cluster = Cluster(folder, 2, "--remoting.trust-loopback=true")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0).ready() as first, cluster.start(1).ready() as second:
        cluster.settled()
        for name, *flags in (("billing", "--singleton"), ("plain", "--placement=local")):
            second.ctl("spawn", name, "--kind", "demo.crasher", "--supervisor",
                       '{"directives": [{"error": "*", "directive": "escalate"}]}', *flags)
            second.ctl("send", name, "--string", "a fault")
        [(_, place)] = places(second, ["billing"])
        host, other = (first, second) if place == cluster.id(0) else (second, first)
        wait_until_announced(host, "singleton", 1)
        check_says(other, {"singleton": "billing", "suspended": "demo.crasher"}, only=True)
        assert [one["subject"] for one in findings(other) if one["check"] == "singleton"] == ["billing"]
        second.ctl("stop", "plain", "-y")

        def check_both_formats():
            found = check_says(other, {"singleton": f"billing is suspended on {place}: "}, only=True)["singleton"]
            assert (found["subject"], found["nodes"]) == ("billing", [place])
            assert other.ctl("cluster", "check", "-o", "table", code=11) == \
                f"UNHEALTHY\n  critical  singleton: {found['detail']} (seen by {place})\n            remedy: {found['remedy']}\n"
        eventually(check_both_formats)
        other.ctl("restart", "billing")
        check_says_healthy(other)
        wait_until_announced(host, "singleton", 0)


@pytest.mark.slow
def test_a_killed_member_is_one_finding_from_the_first_second(folder):
    cluster = Cluster(folder, 3)
    killed = cluster.id(2)
    with three_nodes(cluster) as (first, _, third):
        third.spawn_here("sum", "demo.counter")
        check_says_healthy(first)
        third.kill()

        def has_failed():
            # On a busy machine, a probe of another member can time out as well.
            top = [one for one in report(first) if any(killed in part["subject"] for part in flattened([one]))]
            invariant([(one["subject"], one["severity"]) for one in top] == [(killed, "critical")], top)
            invariant(top[0]["check"] == "failed" or "port" in [one["check"] for one in top[0]["consequences"]], top)
            return top[0]["check"] == "failed"
        eventually("the failure is declared", has_failed, CRASH_DETECTION)
        assert check_says_one(first, "failed", killed)["resource"] == {"type": "member", "name": killed}
        wait_until_announced(first, "failed", 1)
        assert f"\n  critical  failed: {killed} failed at " in first.ctl("cluster", "check", "-o", "table", code=11)


def test_a_full_etcd_is_found_while_no_actor_is_spawned(folder):
    with Etcd(folder, "--quota-backend-bytes=1000000") as etcd, Cluster(folder, 1, *etcd.store_flags).start(0) as node:
        check_says_healthy(node.ready())
        errors = 'goakt_store_errors_total{operation="write"}'
        assert metric(node, errors) == 0
        eventually(lambda: metric(node, 'goakt_store_request_seconds_count{operation="write"}') > 0)
        eventually(lambda: metric(node, 'goakt_store_request_seconds_sum{operation="write"}') > 0)
        assert not etcd.succeeds("put", "large", stdin="x" * 1_200_000)
        assert "quota-backend-bytes" in check_says(node, {"store": "database space exceeded"}, only=True)["store"]["detail"]
        wait_until_announced(node, "store", 1)
        eventually(lambda: metric(node, errors) > 0)
        assert etcd.succeeds("alarm", "disarm")
        check_says_healthy(node)
        wait_until_announced(node, "store", 0)


def test_duplicates_are_found_by_comparing_the_running_actors(folder, etcd):
    """Two clusters with different stores merge, so that no registry ends the duplicates."""
    with Etcd(folder, name="other") as other:
        cluster = Cluster(folder, 2, "--cluster.bootstrap-timeout=1s", "--cluster.etcd.ttl=1m")  # outlasts the freeze
        cluster.seeds = cluster.gossip[1:]
        ids = sorted(cluster.id(number) for number in range(2))
        with cluster.start(0, *etcd.store_flags) as first:
            first.ready().send(signal.SIGSTOP)
            with cluster.start(1, *other.store_flags) as second:
                second.ready()
                first.send(signal.SIGCONT)
                wait_for_members(first, ids)
                for node, own in ((first, "one"), (second, "two")):
                    for name in ("twice", own):
                        node.spawn_here(name, "demo.counter")
                    node.ctl("spawn", "child", "--kind", "demo.counter", "--parent", own)
                check_says(first, {"settings": "another actor registry", "duplicate": f"twice runs on {ids[0]} and {ids[1]}"}, only=True)
                assert [one["subject"] for one in findings(second) if one["check"] == "duplicate"] == ["twice"]
                first.ctl("stop", "twice", "--node", cluster.id(1), "-y")
                check_says(first, {"settings": "another actor registry"}, only=True)


@pytest.mark.slow
def test_each_port_that_one_member_cannot_reach_is_named(folder, network):
    """Without the split-brain resolver, no member isolates itself."""
    flags = ("--cluster.split-brain.strategy=off",)
    hosts = network.hosts[:3]
    ids = [f"{host.address}:3320" for host in hosts]
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(start_node(folder, hosts[:number + 1], number, flags=flags)).ready() for number in range(3)]
        for node in nodes:
            wait_for_members(node, ids)
        # The node that is asked reaches both others.
        for use, refuses in (("gossip", False), ("remoting", False), ("map", True)):
            check_says_healthy(nodes[0])
            with closed_port(hosts[2], [hosts[1]], PORTS[use], refuses=refuses):
                expected = {"port": f"{ids[2]} does not respond to {use} on port {PORTS[use]}"}
                eventually("one member sees it", lambda: check_says(nodes[0], expected)["port"]["nodes"] == [ids[1]])
                wait_until_announced(nodes[1], "port", 1)
        check_says_healthy(nodes[0])
        wait_until_announced(nodes[1], "port", 0)


def test_messages_between_nodes_are_counted(folder, etcd):
    """With etcd, the name of an actor outlasts its node."""
    cluster = Cluster(folder, 2, *etcd.store_flags, "--cluster.etcd.ttl=5m")
    cluster.seeds = cluster.gossip[:1]
    # In turn: with this ttl, the founding of the store by two nodes at once is repeated only every 15 s.
    with cluster.start(0).ready() as first, cluster.start(1).ready() as second:
        cluster.settled()
        second.spawn_here("sum", "demo.counter")

        def counted(name):
            return metric(first, f"goakt_remoting_{name}")

        tells, requests = counted("tells_total"), counted("requests_total")
        for _ in range(3):
            first.ctl("send", "sum", "--int", "1")
        eventually("the tells", lambda: first.ctl("ask", "sum", "--int", "0").strip() == '"3"' and counted("tells_pending") == 0)
        assert (counted("tells_total"), counted("tells_failed_total")) == (tells + 3, 0)
        assert counted("requests_total") > requests
        eventually(lambda: metric(second, "goakt_remoting_inbound_connections") > 0)

        failed = counted("requests_failed_total")
        second.send(signal.SIGSTOP)
        first.try_ctl("send", "sum", "--int", "1", "--retries", "0", "--timeout", "2s")
        second.kill()
        check_says(first, {"responds": f"{cluster.id(1)} is not a member, but still holds the names of its actors"})
        assert counted("connections_lost_total") > 0
        eventually("the failures", lambda: counted("requests_failed_total") + counted("tells_failed_total") > failed)

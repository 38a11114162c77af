"""Tests grains in clusters of real processes. The kinds are those of grain_plugin/plugin.cc."""
import concurrent.futures
import contextlib
import itertools
import signal
import threading
import time

import pytest

from support import build
from support.admin import create_actor, metric, request
from support.cluster import CRASH_DETECTION, Cluster, three_nodes, wait_for_members
from support.etcd import SHORT_LEASE, Etcd
from support.findings import check_says, findings
from support.map_client import MapClient
from support.waiting import DEADLINE, becomes, eventually, invariant

PLUGIN = f"--plugin={build.plugin('grain_plugin')}"
BACKEND = "--cluster.roles=backend"
FLAGS = (PLUGIN, "--remoting.insecure=true")
# With the map, a cached address counts as confirmed for this time.
CONFIRMATION_SECONDS = 5


class Caller:
    """An actor that calls grains from its node."""

    def __init__(self, node):
        self.node = node
        self.name = create_actor(node, {"name": f"caller-{node.process.pid}", "kind": "grains.caller", "placement": "local"})["name"]

    def call(self, grain, amount=1, tells=0, pause_ms=0):
        """Returns the grains.Total, or the problem."""
        message = {"grain": f"grains.{grain}", "add": {"amount": amount, "pauseMs": pause_ms}, "tells": tells}
        _, document = request(self.node, "POST", f"/v1/actors/{self.name}/ask",
                              {"type": "grains.Call", "message": message, "timeoutMs": 30_000})
        return document.get("message", document)

    def ask(self, grain, amount=1, **more):
        total = self.call(grain, amount, **more)
        assert "node" in total, total
        return total

    def port(self, grain):
        """Returns the remoting port of the grain's node."""
        return int(self.ask(grain, 0)["node"].split(":")[1])

    def wait_for_port(self, grain, port):
        eventually(f"{grain} runs at {port}", lambda: self.call(grain, 0).get("node", "").endswith(f":{port}"), CRASH_DETECTION)


def activations(node, grain, what="activated"):
    path = node.folder / "activations"
    return path.exists() and path.read_text(encoding="utf-8").splitlines().count(f"{what} grains.{grain}")


@contextlib.contextmanager
def cluster_with(store, folder, *etcd_flags):
    """Yields a cluster of three, and a function that tells whether a grain has a record."""
    if store == "map":
        cluster = Cluster(folder, 3, *FLAGS)

        def is_in_map(grain):
            with MapClient(cluster.peers[0]) as client:
                reply = client.ask("dm.get", "goakt.dmap", f"grains::grains.{grain}")
                # Another error says nothing, and counts as a record that may still exist.
                return isinstance(reply, bytes) or not reply.startswith("KEYNOTFOUND")
        yield cluster, is_in_map
        return
    with Etcd(folder) as etcd:
        yield (Cluster(folder, 3, *FLAGS, *etcd.store_flags, *etcd_flags),
               lambda grain: any(key.endswith(f"grains::grains.{grain}") for key in etcd.keys("")))


@pytest.mark.slow
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_a_grain_has_one_activation_where_its_kind_says(folder, store):
    with cluster_with(store, folder) as (cluster, has_record), three_nodes(cluster, [], [], [BACKEND]) as nodes:
        callers = [Caller(node) for node in nodes]
        grains = [f"{kind}/{number}" for kind in ("counter", "random", "spread", "balanced") for number in range(8)]
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            for grain in grains:
                totals = list(pool.map(lambda caller, grain=grain: caller.ask(grain), callers))
                assert sorted(total["value"] for total in totals) == [1, 2, 3]
                assert len({total["node"] for total in totals}) == 1
        assert [sum(activations(node, grain) for node in nodes) for grain in grains] == [1] * len(grains)

        assert [caller.port(f"counter/of-{number}") for number, caller in enumerate(callers)] == cluster.remoting
        assert {callers[0].port(f"spread/next-{number}") for number in range(3)} == set(cluster.remoting)
        assert callers[0].port("backend/1") == cluster.remoting[2]
        for number in range(20):
            callers[number % 2].ask(f"counter/load-{number}")
        assert callers[0].port("balanced/last") == cluster.remoting[2]

        # The first tells wait for the activation, and keep their order.
        assert callers[0].ask("backend/ordered", 0, tells=500)["value"] == 500 * 501 // 2
        assert callers[1].ask("backend/ann@example.com / ü")["name"] == "ann@example.com / ü"
        assert callers[0].ask("backend/ann@example.com / ü")["value"] == 2

        assert callers[0].call("backend/broken")["detail"] == "grain activation failed\nit is broken"
        assert callers[0].call("unknown/1")["detail"].startswith("grain type is not registered")
        assert callers[0].call("counter/" + "x" * 250)["detail"].startswith("invalid id of a grain")
        callers[1].ask("brief/1")
        eventually("the idle grain is deactivated", lambda: activations(nodes[1], "brief/1", "deactivated"))
        eventually("the records are removed", lambda: not has_record("brief/1") and not has_record("backend/broken"))
        assert has_record("counter/1")

        # No activation on another member has waited for the list of members.
        assert metric(nodes[0], 'goakt_pool_threads{pool="placement"}') == 0
        if store == "etcd":
            numbers = itertools.count()

            def reads_of_activations():
                reads = 'goakt_store_request_seconds_count{operation="get"}'
                before = metric(nodes[0], reads)
                for _ in range(20):
                    callers[0].ask(f"counter/unread-{next(numbers)}")
                return metric(nodes[0], reads) - before
            # The node also reads some keys periodically.
            eventually("an activation reads neither its record nor its session", lambda: reads_of_activations() < 20)


@pytest.mark.slow
def test_a_grain_that_is_called_rarely_costs_no_lookup(folder):
    with cluster_with("map", folder) as (cluster, has_record), three_nodes(cluster) as nodes:
        owner, caller = Caller(nodes[0]), Caller(nodes[1])
        grains = [f"counter/{number}" for number in range(40)]
        for grain in (*grains, "brief/1"):
            owner.ask(grain)
            caller.ask(grain)

        def reads():
            return metric(nodes[1], 'goakt_store_request_seconds_count{operation="get"}')

        def reads_of_late_calls(tells):
            time.sleep(CONFIRMATION_SECONDS)
            before = reads()
            invariant({caller.ask(grain, tells=tells)["node"] for grain in grains} == {f"127.0.0.1:{cluster.remoting[0]}"}, "a grain has moved")
            return reads() - before
        # The node also reads sessions and its own records. After a slow response, it looks the grains up once more.
        for tells in (0, 1):
            eventually("the calls read no records", lambda tells=tells: reads_of_late_calls(tells) < len(grains) / 2, 3 * DEADLINE)

        # Its former node returns the ask, so the grain is placed as if the caller had never known it.
        eventually("the idle grain has no record", lambda: not has_record("brief/1"))
        assert caller.port("brief/1") == cluster.remoting[1]


@pytest.mark.slow
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_the_grains_of_a_killed_node_are_activated_again(folder, store):
    with cluster_with(store, folder, SHORT_LEASE) as (cluster, has_record), three_nodes(cluster, [], [BACKEND], [BACKEND]) as nodes:
        first, doomed = Caller(nodes[0]), Caller(nodes[2])
        for grain in ("counter/called", "counter/forgotten", "eager/1"):
            assert doomed.port(grain) == first.port(grain) == cluster.remoting[2]
        nodes[2].kill()
        first.wait_for_port("counter/called", cluster.remoting[0])
        eventually("the eager grain is active without a message", lambda: activations(nodes[1], "eager/1"), CRASH_DETECTION)
        eventually("the record of the other grain is removed", lambda: not has_record("counter/forgotten"))
        assert not any(activations(node, "counter/forgotten") for node in nodes[:2])


@pytest.mark.slow
def test_a_frozen_owner_gives_up_its_grain(folder):
    with Etcd(folder) as etcd, three_nodes(cluster := Cluster(folder, 3, *FLAGS, *etcd.store_flags, SHORT_LEASE)) as nodes:
        first, frozen = Caller(nodes[0]), Caller(nodes[2])
        assert frozen.port("counter/1") == cluster.remoting[2]
        nodes[2].send(signal.SIGSTOP)
        eventually("its session has ended", lambda: not etcd.sessions(f"127.0.0.1:{cluster.remoting[2]}"))
        first.wait_for_port("counter/1", cluster.remoting[0])
        nodes[2].send(signal.SIGCONT)
        eventually("the former activation ends", lambda: activations(nodes[2], "counter/1", "deactivated"))


@pytest.mark.slow
def test_an_eager_grain_without_a_node_is_a_finding_until_it_runs_or_is_deactivated(folder):
    cluster = Cluster(folder, 2, *FLAGS, "--shutdown.drain=false")
    with cluster.start(0) as first:
        first.ready()
        with cluster.start(1, BACKEND) as backend:
            cluster.settled()
            for name in ("kept", "dropped"):
                eventually(f"{name} is active", lambda name=name: request(backend, "POST", f"/v1/grains/grains.eager/{name}/activate")[0] == 200)
        check_says(first, {"waiting": "2 actors have no node"}, deadline=CRASH_DETECTION)
        assert request(first, "POST", "/v1/grains/grains.eager/dropped/deactivate")[0] == 200
        check_says(first, {"waiting": "1 actor has no node: grain/grains.eager/kept"}, deadline=CRASH_DETECTION)
        with cluster.start(1, BACKEND) as backend:
            eventually("no grain waits", lambda: all(one["check"] != "waiting" for one in findings(first)), CRASH_DETECTION)
            becomes(lambda: [request(backend, "GET", f"/v1/grains/grains.eager/{name}")[0] for name in ("kept", "dropped")], [200, 404])


@pytest.mark.slow
def test_a_node_that_stops_fails_no_call(folder):
    cluster = Cluster(folder, 3, *FLAGS, "--shutdown.actor-grace=1m")
    with three_nodes(cluster, [], [BACKEND], [BACKEND]) as nodes:
        first, leaving = Caller(nodes[0]), Caller(nodes[2])
        grains = [f"counter/{number}" for number in range(6)]
        for grain in (*grains, "counter/slow", "eager/1"):
            assert leaving.port(grain) == cluster.remoting[2]
        has_stopped = threading.Event()

        def keep_calling():
            while not has_stopped.is_set():
                for grain in grains:
                    first.ask(grain)

        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            calls = [pool.submit(first.ask, "counter/slow", pause_ms=1000), pool.submit(keep_calling), pool.submit(keep_calling)]
            try:
                nodes[2].said("grain pauses")
                nodes[2].stop()
            finally:
                has_stopped.set()
            for call in calls:
                call.result()
        assert all(first.port(grain) != cluster.remoting[2] for grain in grains)
        eventually("the eager grain is active without a message", lambda: activations(nodes[1], "eager/1"))


@pytest.mark.slow
def test_a_node_without_the_kind_passes_calls_on_and_activations_wait_for_the_quorum(folder):
    cluster = Cluster(folder, 2, *FLAGS, "--cluster.minimum-peers-quorum=2")
    with cluster.start(0) as owner, cluster.start(1, environment={"GRAINS_NONE": "1"}) as gateway:
        cluster.settled()
        here, there = Caller(owner), Caller(gateway)
        assert there.ask("counter/1", 0, tells=10)["value"] == 55
        for verb in ("ask", "send"):  # Only the owner can tell that the grain would ignore a key.
            assert "not a durable grain" in gateway.ctl(verb, "grain/grains.counter/1", "--type", "grains.Add", "--idempotency-key", "k", code=2)
        assert "backend" in here.call("backend/1")["detail"]
        owner.ctl("cordon", "self")
        assert there.ask("counter/4")["value"] == 1, "a cordon causes no outage"
        owner.ctl("drain", "self", "--force", "--accept-losses", "-y")
        assert "is drained" in there.call("counter/3")["detail"]
        assert there.call("unknown/1")["detail"].startswith("grain type is not registered")
        owner.ctl("uncordon", "self")
        gateway.stop()
        wait_for_members(owner, [cluster.id(0)])
        assert here.call("counter/2")["detail"] == "grain activation barrier timeout"
        with cluster.start(1) as again:
            again.said("goaktd ready", 2)
            here.wait_for_port("counter/2", cluster.remoting[0])

"""Tests the effects of the settings that the tests of their features leave at the defaults, and the refusal of removed settings."""
import contextlib
import itertools
import json
import pathlib
import re
import select
import signal
import socket
import ssl
import subprocess
import tempfile
import time

import pytest

from support import build, shop
from support.admin import create_actor, metric, post, request
from support.api import Api
from support.certificates import make_loopback_certificate, tls_flags
from support.cluster import Cluster, rows
from support.collector import Collector
from support.copies import plugin_flag, value
from support.datacenters import LONG_LEASES, EtcdPlane, NatsPlane, Site, view, wait_for
from support.discovery import DiscoveringCluster
from support.etcd import Etcd
from support.frames import frame
from support.go_peers import report, string
from support.map_client import MapClient
from support.nats import Nats
from support.node import Node, run_goaktd
from support.ports import free_ports, listens
from support.postgres import Postgres
from support.replicas import Replica
from support.server import requires
from support.tls_proxy import TlsProxy
from support.tokens import Issuer
from support.waiting import DEADLINE, eventually, holds_for


@pytest.mark.parametrize("flag, command, refusal, success", [
    ("--cluster.read-quorum=2", ("dm.get", "goakt.dmap", "key"), "READQUORUM", "KEYNOTFOUND"),
    ("--cluster.write-quorum=2", ("dm.put", "goakt.dmap", "key", "value"), "WRITEQUORUM", "OK"),
], ids=["read", "write"])
def test_a_quorum_of_two_copies_needs_a_second_member(folder, flag, command, refusal, success):
    def reply():
        with MapClient(cluster.peers[0]) as client:
            return client.ask(*command).split()[0]

    cluster = Cluster(folder, 2, flag, "--cluster.partition-count=7", "--cluster.bootstrap-timeout=2m")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0):
        eventually("the refusal", lambda: listens(cluster.peers[0]) and reply() == refusal)
        with cluster.start(1):
            eventually("the quorum", lambda: reply() == success)


@pytest.mark.parametrize("refuse, exhausted", [(0, 0), (10, 1)])
def test_the_percentages_say_when_memory_is_short(folder, refuse, exhausted):
    with Node(folder, f"--plugin={build.plugin('neighbour_plugin')}", "--system.memory.limit=1GiB",
              "--system.memory.evict-percent=10", f"--system.memory.refuse-percent={refuse}") as node:
        node.ready().ctl("spawn", "hog", "--kind", "neighbour.hog")
        node.ctl("ask", "neighbour.visitor/idle", "--type", "google.protobuf.Int32Value", "--json", "1")
        node.ctl("ask", "hog", "--type", "google.protobuf.Int32Value", "--json", "128")  # MiB, far below the default percentages
        eventually("an eviction", lambda: metric(node, 'goakt_limit_reached_total{limit="grain_memory",effect="evicted"}') > 0)
        eventually("the state of the memory", lambda: metric(node, "goakt_memory_exhausted") == exhausted)


def test_the_log_has_the_configured_levels_and_rotation(folder):
    def files():
        return sorted(folder.glob("node.log*"))

    with Node(folder, "--log.level=error", "--log.levels=audit=info", "--log.max-size=1KiB", "--log.keep=2") as node:
        eventually("the node is ready", lambda: request(node, "GET", "/readyz")[0] == 200)
        for number in range(60):
            assert post(node, "/v1/actors", {"name": f"echo-{number}", "kind": "demo.echo"})[0] == 201
        node.stop()
    assert [file.name for file in files()] == ["node.log", "node.log.1", "node.log.2"]
    assert {json.loads(line)["logger"] for file in files() for line in file.read_text().splitlines()} == {"audit"}


def test_a_plugin_by_name_the_names_of_the_admin_port_and_the_bodies_of_end_users(folder):
    admin, api = free_ports(2)
    issuer, plugin = Issuer(folder), pathlib.Path(build.plugin("api_plugin"))
    with Node(folder, f"--plugins.dir={plugin.parent}", f"--plugins.load={plugin.stem}",
              f"--admin.listen=127.0.0.1:{admin}", "--admin.names=ops.example",
              f"--api.listen=127.0.0.1:{api}", *issuer.flags, "--api.jwt.max-body=2KiB", "--admin.loopback-role=viewer") as node:
        node.ready()
        assert [Api(admin).request("GET", "/v1/actors", headers={"Host": host}).status
                for host in ("ops.example", "other.example")] == [200, 403]
        user = Api(api, issuer.token(rooms=["lobby"]))
        assert [user.post("/v1/grains/room/lobby/ask", b" " * size).status for size in (2048, 2049)] == [400, 413]


def test_spans_reach_a_collector_with_a_private_authority_under_the_service_name(folder):
    (port,) = free_ports(1)
    with Collector() as collector, TlsProxy(folder, collector.server_port) as proxy, Node(
            folder, f"--api.listen=127.0.0.1:{port}", f"--tracing.endpoint={proxy.url}", f"--http-client.ca={folder}/proxy.pem",
            "--tracing.service-name=checkout", "--tracing.sample-ratio=1") as node:
        node.ready().ctl("spawn", "echo", "--kind", "demo.echo")
        assert Api(port).post("/v1/actors/echo/ask/google.protobuf.StringValue", "hello").status == 200
        *_, body = eventually("the export", lambda: collector.requests)[0]
        assert b"checkout" in body


@pytest.mark.parametrize("required", ["true", "false"])
def test_a_peer_without_a_certificate_is_served_only_if_none_is_required(folder, required):
    (port,) = free_ports(1)
    tls = ssl.create_default_context(cafile=make_loopback_certificate(folder, "node")[0])
    with Node(folder, f"--remoting.port={port}", *tls_flags(folder, "node", "node"), f"--tls.client-auth={required}") as node:
        node.ready()
        response = b""
        with socket.create_connection(("127.0.0.1", port), DEADLINE) as plain, contextlib.suppress(ssl.SSLError, ConnectionError):
            with tls.wrap_socket(plain, server_hostname="127.0.0.1") as peer:
                peer.sendall(frame("internalpb.RemoteTellRequest", b""))
                response = peer.recv(4096)
        assert (b"RemoteTellResponse" in response) == (required == "false")


def test_discovery_and_the_control_plane_share_the_token_and_the_certificates_for_nats(folder):
    def check(*flags):
        return run_goaktd("config", "check", "--connect", "--cluster", f"--data.dir={folder}/data", "--discovery.providers=nats",
                          "--datacenter.enabled=true", "--datacenter.name=fra", "--datacenter.control-plane=nats",
                          f"--nats.servers=tls://localhost:{nats.port}", *flags, cwd=folder)

    certificate, key = make_loopback_certificate(folder, "localhost")
    token, authority = ["--nats.token=secret"], [f"--nats.tls.ca={certificate}"]
    identity = [f"--nats.tls.cert={certificate}", f"--nats.tls.key={key}"]
    with Nats(folder, "-js", "-sd", folder / "nats", "--auth", "secret",
              "--tlsverify", "--tlscert", certificate, "--tlskey", key, "--tlscacert", certificate) as nats:
        eventually("both connect", lambda: check(*token, *authority, *identity).returncode == 0)
        for incomplete in (token + authority, token + identity, authority + identity):
            errors = check(*incomplete).stderr
            assert "discovery.nats: " in errors and "datacenter.nats: " in errors, incomplete


def test_the_control_plane_has_its_own_etcd_and_prefix(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(EtcdPlane(folder))
        plane.flags = "--datacenter.control-plane=etcd", "--datacenter.etcd.connection=" + json.dumps({"endpoints": [plane.url]})
        Site(folder, stack, plane, "fra", 1, "--datacenter.etcd.namespace=/ours").start(0)
        eventually("the record of the datacenter", lambda: plane.keys("/ours"))


@contextlib.contextmanager
def two_members(folder, *flags):
    cluster = Cluster(folder, 2, "--cluster.split-brain.strategy=off", *flags)
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0) as first:
        first.ready()
        with cluster.start(1) as second:
            cluster.settled()
            yield cluster, first, second


@pytest.mark.timing
@pytest.mark.parametrize("flag, call", [
    ("--cluster.read-timeout=1s", lambda name: ("GET", f"/v1/actors/{name}")),
    ("--cluster.write-timeout=1s", lambda name: ("POST", "/v1/actors", {"name": name, "kind": "demo.echo", "placement": "local"})),
], ids=["read", "write"])
def test_with_a_short_timeout_the_map_does_not_wait_for_a_frozen_member(folder, flag, call):
    """With the default, the client would give up before the node reports a failure."""
    def fails():
        with two_members(pathlib.Path(tempfile.mkdtemp(dir=folder)), flag, "--cluster.replica-count=1") as (_, first, second):
            second.send(signal.SIGSTOP)
            outcomes = (request(first, *call(f"echo-{number}"), timeout=1.8)[0] for number in range(100))
            # The names in the partitions of the first member need no other.
            assert next(one for one in outcomes if one not in (201, 404)) == 503

    # In some clusters, a spawn waits in a read before it gets to its write.
    eventually(fails)


@pytest.mark.slow
def test_the_leader_resends_the_partition_table_at_the_interval(folder):
    """A table has about 130 kB. With the default interval, a member receives about 1 MB until the deadline."""
    def received():
        sockets = subprocess.check_output(["ss", "-Htin", f"sport = :{cluster.peers[1]}"], text=True)
        return sum(map(int, re.findall(r"bytes_received:(\d+)", sockets)))

    requires("ss", "apt-get install iproute2")
    with two_members(folder, "--cluster.state-sync-interval=500ms") as (cluster, _, _):
        before = received()
        eventually("far more traffic than an idle member gets", lambda: received() > before + 3_000_000)


@pytest.mark.slow
def test_broadcasts_have_the_configured_address_port_and_interval(folder):
    def received():
        while select.select([listener], [], [], 0)[0]:
            broadcasts.append(listener.recv(4096))
        return broadcasts

    broadcasts = []
    (port,) = free_ports(1)
    with socket.socket(type=socket.SOCK_DGRAM) as listener:
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listener.bind(("127.255.255.255", port))
        with DiscoveringCluster(folder, 1, "--discovery.providers=selfmanaged", "--discovery.selfmanaged.address=127.255.255.255",
                                f"--discovery.selfmanaged.port={port}", "--discovery.selfmanaged.interval=10ms").start(0):
            eventually("more broadcasts than the default allows", lambda: len(received()) >= 20)


def test_discovery_publishes_on_the_configured_subject_of_nats(folder):
    with Nats(folder, "--trace") as nats, DiscoveringCluster(
            folder, 1, "--discovery.providers=nats", f"--nats.servers={nats.url}", "--discovery.nats.subject=ours").start(0):
        eventually("the announcement", lambda: b"PUB ours " in nats.log.read_bytes())


def test_the_record_of_discovery_in_etcd_has_the_configured_lease(folder):
    with Etcd(folder) as etcd, DiscoveringCluster(
            folder, 1, "--discovery.providers=etcd", f"--etcd.endpoints={etcd.endpoint}", "--cluster.etcd.ttl=777s").start(0):
        lease = eventually("the lease", lambda: etcd.ctl("lease", "list").stdout.splitlines()[1])
        assert "TTL(777s)" in etcd.ctl("lease", "timetolive", lease).stdout


def test_the_errors_of_an_ask_and_of_a_stop_hook_name_their_timeouts(folder):
    with Node(folder / "ask", "--system.ask-timeout=123ms") as node:
        create_actor(node.ready(), {"name": "slow", "kind": "demo.sleeper"})
        assert "123 ms" in str(post(node, "/v1/actors/slow/ask", {"type": "google.protobuf.Duration", "message": "3600s"}))
    with Node(folder / "hook", f"--plugin={build.plugin('application_plugin')}", "--app.dsn=db", "--app.fault=stop-hangs",
              "--plugins.stop-timeout=123ms") as node:
        node.ready().stop(80)
        assert "123ms" in node.said("goaktd stopped uncleanly")[0]["error"]


def test_with_one_replica_no_partition_has_a_backup(folder):
    with two_members(folder, "--cluster.replica-count=1") as (_, first, _):
        assert {len(one["backups"]) for one in rows(first, "cluster", "partitions")[0]} == {0}


def test_members_notice_that_their_split_brain_timeouts_differ(folder):
    cluster = Cluster(folder, 2)
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0) as first:
        first.ready()
        with cluster.start(1, "--cluster.split-brain.timeout=5s"):
            eventually("the finding", lambda: "cluster.split-brain" in first.try_ctl("cluster", "check").stdout)


@contextlib.contextmanager
def takes_at_least(seconds):
    """For a block that ends sooner with the default of a setting. A slow machine only makes it longer."""
    begin = time.monotonic()
    yield
    assert time.monotonic() - begin >= seconds


@pytest.mark.slow
@pytest.mark.parametrize("setting, seconds, flags", [
    ("discovery.etcd.timeout", 7, ["--discovery.providers=etcd"]),
    ("datacenter.request-timeout", 7, ["--datacenter.enabled=true", "--datacenter.name=fra", "--datacenter.control-plane=etcd"]),
], ids=["etcd", "control-plane"])
def test_the_wait_for_a_silent_server_lasts_until_the_timeout(folder, setting, seconds, flags):
    with socket.create_server(("127.0.0.1", 0)) as silent, takes_at_least(seconds - 0.1):
        url = f"http://127.0.0.1:{silent.getsockname()[1]}"
        assert run_goaktd("config", "check", "--connect", "--cluster", f"--data.dir={folder}/data", f"--etcd.endpoints={url}",
                          f"--{setting}={seconds}s", *flags, cwd=folder).returncode == 69


@pytest.mark.timing
def test_a_short_timeout_ends_the_wait_for_a_silent_consul(folder):
    """The check ends after the default of ten seconds even with a longer timeout, so only a shorter one shows."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        begin = time.monotonic()
        assert run_goaktd("config", "check", "--connect", "--cluster", f"--data.dir={folder}/data", "--discovery.providers=consul",
                          f"--discovery.consul.address=http://127.0.0.1:{silent.getsockname()[1]}", "--discovery.consul.timeout=50ms",
                          cwd=folder).returncode == 69
        assert time.monotonic() - begin < 9


@pytest.mark.slow
def test_the_watch_of_an_actor_on_a_silent_node_lasts_until_the_timeout(folder):
    with Node(folder, f"--plugin={build.plugin('interop_plugin')}", "--remoting.port=0", "--remoting.protocol=legacy") as node:
        create_actor(node.ready(), {"name": "watcher", "kind": "interop.watcher"})
        with socket.create_server(("127.0.0.1", 0)) as silent, takes_at_least(4.9):
            address = f"goakt://goakt@127.0.0.1:{silent.getsockname()[1]}/ghost"
            string(node, "watcher", f"watch {address}")
            eventually("the watch ends", lambda: address in report(node, "watcher"))


def test_the_report_of_a_waiting_handler_names_the_limit(folder):
    with Node(folder, f"--plugin={build.plugin('neighbour_plugin')}", "--system.wait-warning=123ms") as node:
        create_actor(node.ready(), {"name": "waiter", "kind": "neighbour.staller"})
        post(node, "/v1/actors/waiter/messages", {"type": "google.protobuf.Struct", "message": {"path": f"{folder}/gate"}})
        eventually("the event", lambda: "for more than 123 ms" in str(request(node, "GET", "/v1/events")))


@pytest.mark.slow
def test_a_worker_counts_as_stalled_only_after_the_timeout(folder):
    with Node(folder, f"--plugin={build.plugin('neighbour_plugin')}", "--system.stall-timeout=14s") as node:
        create_actor(node.ready(), {"name": "staller", "kind": "neighbour.staller"})
        with takes_at_least(13.9):
            post(node, "/v1/actors/staller/messages", {"type": "google.protobuf.StringValue", "message": f"{folder}/gate"})
            eventually("the stall", lambda: metric(node, "goakt_dispatcher_stalled_workers") == 1, 5 * DEADLINE)


@pytest.mark.slow
def test_a_node_opens_the_configured_connections_to_a_busy_database(folder):
    def connections_after_more_load():
        for _ in range(4):
            post(node, f"/v1/grains/{shop.CART}/{time.monotonic_ns()}/ask", {"type": "shop.Get", "message": {}, "timeoutMs": 50})
        return int(database.sql("SELECT count(client_addr) FROM pg_stat_activity"))

    with Postgres(folder) as database, Node(folder / "node", *shop.node_flags(1, database), "--state.connections=10",
                                            "--state.timeout=5m", "--admin.rate=0") as node:
        node.ready()
        eventually("the tables", lambda: post(node, f"/v1/grains/{shop.CART}/0/ask", {"type": "shop.Get", "message": {}})[0] == 200)
        with database.holding("LOCK goakt.actors"):
            eventually("ten connections", lambda: connections_after_more_load() >= 10)


@pytest.mark.long
def test_no_grain_is_rebalanced_before_the_delay(folder):
    with Postgres(folder) as database:
        cluster = Cluster(folder, 2, *shop.node_flags(1, database), "--cluster.split-brain.strategy=off",
                          "--cluster.grain-rebalance-delay=1h")
        cluster.seeds = cluster.gossip[:1]
        with cluster.start(0) as first:
            first.ready()
            for number in range(30):
                path = f"/v1/grains/{shop.CART}/{number}/ask"
                eventually("the cart", lambda path=path: post(first, path, {"type": "shop.Add", "message": {"amount": 1}})[0] == 200)
            with cluster.start(1) as second:
                cluster.settled()
                holds_for(20, "the new member has no cart", lambda: shop.grain_counts([second], shop.CART) == [0])


@pytest.mark.slow
def test_the_losing_side_keeps_its_actors_until_the_split_is_stable(folder):
    cluster = Cluster(folder, 2, "--cluster.split-brain.stable-after=1h")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0).ready() as oldest, cluster.start(1).ready() as younger:
        cluster.settled()
        oldest.send(signal.SIGSTOP)
        younger.said("the cluster is split; actors are paused")
        holds_for(22, "the actors remain", lambda: not younger.lines("this side of the split has lost; actors stop"))


@pytest.mark.long
def test_changes_for_another_datacenter_wait_for_the_interval(folder):
    """By default, a new value arrives every five seconds."""
    def has_arrived_after_a_pause():
        replica.write("counter-visits", 1)
        if (seen := value(nyc, "counter-visits")) is not None:
            arrivals.setdefault(seen, time.monotonic())
        return any(later - earlier > 8 for earlier, later in itertools.pairwise(arrivals.values()))

    arrivals = {}
    flags = (plugin_flag(), *LONG_LEASES, "--replication.datacenters=true", "--replication.anti-entropy-interval=1h")
    with NatsPlane(folder) as plane, contextlib.ExitStack() as stack:
        # The reply to a batch carries the receiver's current value, so batches from nyc would fetch values between those from fra.
        nyc, fra = (Site(folder, stack, plane, name, 1, *flags, f"--replication.datacenter-interval={interval}").start(0)
                    for name, interval in (("nyc", "1h"), ("fra", "10s")))
        wait_for(fra, fra=1, nyc=1)
        replica = Replica(fra)
        eventually("a value arrives after the interval", has_arrived_after_a_pause, deadline=30 + DEADLINE)


@pytest.mark.slow
def test_records_of_datacenters_stay_fresh_until_the_configured_age(folder):
    with NatsPlane(folder) as plane, contextlib.ExitStack() as stack:
        node = Site(folder, stack, plane, "fra", 1, *LONG_LEASES, "--datacenter.max-staleness=1h").start(0)
        wait_for(node, fra=1)
        plane.stop()
        holds_for(31, "no record is stale", lambda: not any(one["stale"] for one in view(node).values()))


@pytest.mark.slow
def test_a_drained_node_lingers(folder):
    with two_members(folder, "--shutdown.linger=1h") as (_, _, second):
        create_actor(second, {"name": "echo", "kind": "demo.echo", "placement": "local", "ifAbsent": True})
        second.send(signal.SIGTERM)
        eventually("the node has been drained", lambda: request(second, "GET", "/v1/nodes/self")[1]["state"] == "leaving")
        holds_for(6, "the node runs", lambda: second.process.poll() is None)
        second.send(signal.SIGTERM)
        eventually("a second signal ends the wait", lambda: second.process.poll() is not None)

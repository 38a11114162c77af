"""Tests clusters whose names are in an etcd as it is run in production."""
import json
import re
import signal
import threading
import urllib.request

import pytest

from support.actors import actors_of, spawned
from support.admin import admin_of
from support.certificates import make_loopback_certificate
from support.cluster import NO_SPREAD, Cluster, three_nodes
from support.etcd import ACTORS, AS_ROOT, ROOT, SHORT_LEASE, Etcd, start_etcd_members
from support.findings import check_says_healthy
from support.node import run_goaktd
from support.services import EtcdService, Relay
from support.waiting import DEADLINE, eventually

COMPACTION = ("--auto-compaction-mode=revision", "--auto-compaction-retention=100")
# With the default cost, the password checks of a busy machine take longer than the timeout of a request.
CHEAP_PASSWORDS = "--bcrypt-cost=4"


def etcd_with_tls(folder, *flags):
    return Etcd(folder, *COMPACTION, f"--cert-file={folder}/etcd.pem", f"--key-file={folder}/etcd.key", *flags, scheme="https")


class Spawner:
    """Spawns actors on a node, one after the other, until the end of the test."""

    def __init__(self, node):
        self.connection = admin_of(node)
        self.spawned = []
        self.is_stopping = False
        self.thread = threading.Thread(target=self.run)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.is_stopping = True
        self.thread.join()

    def run(self):
        number = 0
        while not self.is_stopping:
            name = f"n{number}"
            self.connection.request("POST", "/v1/actors", json.dumps({"name": name, "kind": "demo.counter", "placement": "local"}),
                                    {"Content-Type": "application/json"})
            response = self.connection.getresponse()
            response.read()
            if response.status == 201:
                self.spawned.append(name)
            # After an error, it is unknown whether the actor exists.
            number += 1


@pytest.mark.slow
def test_no_name_is_lost_or_has_two_owners_while_members_of_etcd_fail(folder):
    servers = start_etcd_members(folder, 3, *COMPACTION)
    endpoints = ",".join(server.endpoint for server in servers)
    # An actor that has moved would look like a lost one.
    cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--etcd.endpoints={endpoints}", NO_SPREAD)
    with cluster.start(0) as first, cluster.start(1) as second:
        nodes = first.ready(), second.ready()
        # Both try to spawn the same names.
        with Spawner(first) as one, Spawner(second) as two:
            def progress():
                count = len(one.spawned) + len(two.spawned)
                eventually("further actors", lambda: len(one.spawned) + len(two.spawned) >= count + 20)
            progress()
            for server in servers:
                server.stop()
                progress()
                server.start()
                eventually("the member is healthy", lambda: all(each.succeeds("endpoint", "health") for each in servers))
                progress()
        assert set(one.spawned) & set(two.spawned) == set(), "spawned twice"
        actors = [set(actors_of(node, "--limit", "0")) for node in nodes]
        assert actors[0] & actors[1] == set(), "names with two owners"
        for spawner, running in zip((one, two), actors):
            assert set(spawner.spawned) - running == set(), "lost actors"


@pytest.mark.slow
def test_actors_continue_when_the_password_and_the_certificate_of_etcd_are_replaced(folder):
    make_loopback_certificate(folder, "etcd")
    config = folder / "node.toml"

    def configure(password):
        config.write_text(f'[etcd]\npassword = "{password}"\n', encoding="utf-8")

    configure("first")
    with etcd_with_tls(folder, CHEAP_PASSWORDS) as etcd:
        root = f"--cacert={folder}/etcd.pem", "--user=root:root"
        eventually("etcd", lambda: etcd.succeeds(root[0], "endpoint", "health"))
        for words in (("user", "add", "root:root"), ("role", "add", "root"), ("user", "grant-role", "root", "root"),
                      ("user", "add", "node:first"), ("role", "add", "node"), ("user", "grant-role", "node", "node"),
                      ("role", "grant-permission", "--prefix=true", "node", "readwrite", "goakt.registry/orders/"),
                      ("role", "grant-permission", "--prefix=true", "node", "readwrite", "Orders/"), ("auth", "enable")):
            assert etcd.succeeds(root[0], *words), " ".join(words)
        flags = [f"--etcd.endpoints={etcd.endpoint}", "--etcd.username=node", f"--etcd.tls.ca={folder}/etcd.pem"]
        cluster = Cluster(folder, 2, "-c", str(config), "--demo.kinds=true", "--system.name=Orders", "--cluster.store=etcd",
                          "--discovery.providers=etcd", *flags)
        with cluster.start(0) as first, cluster.start(1) as second:
            cluster.settled()
            first.spawn_here("sum", "demo.counter")
            assert second.ctl("ask", "sum", "--int", "50").strip() == '"50"'

            assert etcd.succeeds(*root, "user", "passwd", "node", "--interactive=false", stdin="second\n"), "new password"
            assert "authentication failed" in first.said("discovery failed, retrying")[0]["error"]
            configure("second")
            for node in (first, second):
                node.send(signal.SIGHUP)
                assert node.said("configuration reloaded")[0]["changed"] == "etcd.password"
            eventually("discovery", lambda: "failing" not in first.ctl("cluster", "discovery"))
            assert second.ctl("ask", "sum", "--int", "1").strip() == '"51"'
            eventually("a new name", lambda: spawned(second, "other"))

            etcd.stop()
            make_loopback_certificate(folder, "etcd")
            etcd.start()
            eventually("a new name", lambda: spawned(second, "third"))
            assert second.ctl("ask", "sum", "--int", "1").strip() == '"52"'
            eventually("discovery", lambda: "failing" not in first.ctl("cluster", "discovery"))


@pytest.mark.slow
def test_nodes_authenticate_again_after_etcd_was_set_up_anew(folder):
    with Etcd(folder, CHEAP_PASSWORDS) as etcd:
        # A token names a position in etcd's log, and a request with it waits until the log is that long.
        for _ in range(200):
            urllib.request.urlopen(f"{etcd.endpoint}/v3/kv/put", b'{"key": "eA=="}', DEADLINE).close()
        etcd.enable_authentication()
        cluster = Cluster(folder, 2, *etcd.store_flags, SHORT_LEASE, "--etcd.username=root",
                          "--etcd.password=root")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            first.spawn_here("sum", "demo.counter")
            assert first.ctl("ask", "sum", "--int", "50").strip() == '"50"'
            etcd.lose_data()
            etcd.enable_authentication()
            for node, name in ((first, "one"), (second, "two")):
                eventually("a new name", lambda node=node, name=name: spawned(node, name))
            assert second.ctl("ask", "sum", "--int", "1").strip() == '"51"', "the same actor"


def check_uses_etcd(node, etcd, name):
    """The node renews its lease, writes, and watches."""
    renewals = etcd.metric("etcd_debugging_lease_renewed_total")
    eventually("a renewal", lambda: etcd.metric("etcd_debugging_lease_renewed_total") > renewals)
    eventually("a new name", lambda: spawned(node, name))
    assert etcd.ctl(ROOT, "del", ACTORS + name).stdout.strip() == "1"
    eventually("the record is written again", lambda: etcd.ctl(ROOT, "get", ACTORS + name, text=False).stdout)


@pytest.mark.slow
def test_a_node_replaces_a_token_that_etcd_refuses(folder):
    with Etcd(folder, CHEAP_PASSWORDS) as etcd:
        etcd.enable_authentication()
        with Cluster(folder, 1, *etcd.store_flags, SHORT_LEASE, *AS_ROOT).start(0) as node:
            node.ready()
            etcd.revoke_tokens()
            check_uses_etcd(node, etcd, "one")


@pytest.mark.slow
def test_a_node_has_its_password_before_etcd_requires_one_and_after_that(folder):
    with Etcd(folder, CHEAP_PASSWORDS) as etcd, Cluster(folder, 1, *etcd.store_flags, SHORT_LEASE, *AS_ROOT).start(0) as node:
        assert spawned(node.ready(), "before")
        etcd.enable_authentication()
        check_uses_etcd(node, etcd, "during")
        assert etcd.succeeds(ROOT, "auth", "disable")
        eventually("a new name", lambda: spawned(node, "after"))


@pytest.mark.slow
def test_a_node_skips_a_learner(folder, etcd):
    learner = Etcd(folder, "--initial-cluster-state=existing", name="learner")
    learner.command.append(f"--initial-cluster={etcd.member},{learner.member}")
    eventually("the learner is added", lambda: etcd.succeeds("member", "add", "learner", "--learner",
                                                             "--peer-urls=" + learner.member.partition("=")[2]))
    with learner, Cluster(folder, 1, "--cluster.store=etcd", f"--etcd.endpoints={learner.endpoint},{etcd.endpoint}").start(0) as node:
        assert spawned(node.ready(), "one")


@pytest.mark.slow
def test_an_etcd_without_its_gateway_is_explained(folder):
    with Etcd(folder, "--enable-grpc-gateway=false") as etcd:
        check = run_goaktd("config", "check", "--connect", "--cluster", *etcd.store_flags, f"--data.dir={folder}/data", cwd=folder)
        assert "enable-grpc-gateway" in check.stderr


class WatchRecorder(Relay):
    """Notes the first revision of each watch."""

    def __init__(self, etcd):
        super().__init__(int(etcd.endpoint.rpartition(":")[2]))
        self.starts = []

    async def carry(self, reader, writer, delay):
        def write(data, forward=writer.write):
            self.starts += map(int, re.findall(rb'"start_revision":"(\d+)"', data))
            forward(data)
        writer.write = write
        await Relay.carry(reader, writer, delay)


@pytest.mark.long(minutes=0.6)
def test_an_idle_watch_makes_etcd_read_no_old_history_and_check_no_password(folder):
    logins = 'grpc_server_started_total{grpc_method="Authenticate"'
    with Etcd(folder, CHEAP_PASSWORDS) as etcd:
        etcd.enable_authentication()
        relay = WatchRecorder(etcd)
        relay.start()
        with Cluster(folder, 1, "--cluster.store=etcd", f"--etcd.endpoints={relay.address}", *AS_ROOT).start(0) as node:
            node.ready()
            eventually("the watch", lambda: relay.starts)
            for _ in range(3):
                revision = json.loads(etcd.ctl(ROOT, "put", "other", "x", "-w", "json").stdout)["header"]["revision"]
            before = etcd.metric(logins)
            eventually("the watch begins behind these writes", lambda: relay.starts[-1] > revision)
            assert etcd.metric(logins) == before > 0


@pytest.mark.long(minutes=0.5)
def test_the_registry_works_with_the_rights_and_the_configuration_of_the_page(folder):
    with EtcdService(folder, "Actor registry") as service:
        service.admit_nodes_on_loopback()
        cluster = Cluster(folder, 3, *service.flags, SHORT_LEASE, "--demo.kinds=true")
        cluster.environment, cluster.seeds = service.environment, cluster.gossip[:1]
        with three_nodes(cluster) as (first, second, third):
            for node, name in ((second, "drained"), (third, "relocated")):
                eventually("a new name", lambda node=node, name=name: spawned(node, name))
            check_says_healthy(first)
            second.stop()
            third.kill()
            for name in ("drained", "relocated"):
                eventually(lambda name=name: first.ctl("ask", name, "--int", "1"))
                first.ctl("stop", name, "-y")
            first.stop()
        assert not any("permission denied" in node.log() for node in cluster.started.values())


def test_the_time_of_the_lease_is_a_setting(folder, etcd):
    with Cluster(folder, 1, *etcd.store_flags, "--cluster.etcd.ttl=77s").start(0) as node:
        node.ready()
        lease = etcd.ctl("lease", "list").stdout.split()[-1]
        assert "granted with TTL(77s)" in etcd.ctl("lease", "timetolive", lease).stdout


def test_a_client_certificate_that_etcd_refuses_is_explained(folder):
    make_loopback_certificate(folder, "etcd")
    tls = f"--cacert={folder}/etcd.pem", f"--cert={folder}/etcd.pem", f"--key={folder}/etcd.key"
    with etcd_with_tls(folder, "--client-cert-auth", f"--trusted-ca-file={folder}/etcd.pem") as etcd:
        command = ["config", "check", "--connect", "--cluster", *etcd.store_flags, f"--etcd.tls.ca={folder}/etcd.pem",
                   "--etcd.username=root", "--etcd.password=root", f"--data.dir={folder}/data"]

        def check(*flags):
            return run_goaktd(*command, *flags, cwd=folder).stderr

        etcd.enable_authentication(*tls)
        rejected = check()
        assert "the server has rejected the client certificate" in rejected, "no certificate"
        assert "tls.cert" in rejected
        assert "without a CommonName" in check(f"--etcd.tls.cert={folder}/etcd.pem",
                                               f"--etcd.tls.key={folder}/etcd.key"), "a certificate with a name"

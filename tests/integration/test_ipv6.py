"""Tests nodes with IPv6 addresses, on hosts that have no others, and on ::1."""
import contextlib

import pytest

from support import build, jobs, ledger
from support.cluster import members, wait_for_members
from support.consul import Consul
from support.datacenters import LONG_LEASES, wait_for
from support.discovery import DiscoveringCluster, finds, one_node
from support.dnsmasq import NameServer
from support.etcd import Etcd
from support.findings import check_says_healthy
from support.nats import Nats
from support.network import Network
from support.node import Node, run_goaktd
from support.postgres import Postgres
from support.topics import Tail
from support.waiting import eventually

REJECTED = "gossip of another node rejected"


def issue(folder, *hosts):
    """Returns for each host the folder of a certificate for its address."""
    commands = [("init", "ca"), *(("issue", f"tls-{host.port}", "--ca", "ca", "--role", "node", "--host", host.address) for host in hosts)]
    for command in commands:
        result = run_goaktd("tls", *command, cwd=folder)
        assert result.returncode == 0, result.stderr
    return [folder / f"tls-{host.port}" for host in hosts]


def start_on(stack, folder, host, *flags):
    return stack.enter_context(Node(folder / host.port, "--cluster.enabled=true", *flags, preexec_fn=host.enter))


def on_loopback(folder, size, *flags):
    cluster = DiscoveringCluster(folder, size, "--remoting.bind=::1", "--demo.kinds=true", *flags)
    cluster.host, cluster.seeds = "[::1]", []
    return cluster


@pytest.mark.long(minutes=1)
def test_an_operator_works_with_a_cluster_that_has_only_ipv6(folder):
    with Network(4, ipv6=True) as network, Postgres(folder, host=network.hosts[3]) as database, contextlib.ExitStack() as stack:
        hosts = network.hosts[:3]
        nodes = [start_on(stack, folder, host, f"--tls.dir={files}", f"--state.postgres.url={database.url}", *jobs.FLAGS)
                 for host, files in zip(hosts, issue(folder, *hosts))]
        jobs.operate_and_break(nodes, [f"[{host.address}]:3320" for host in hosts], hosts[2])


@pytest.mark.slow
@pytest.mark.parametrize("plane", ["etcd", "nats"])
def test_two_datacenters_have_only_ipv6(folder, plane):
    with Network(3, ipv6=True) as network, contextlib.ExitStack() as stack:
        *hosts, third = network.hosts
        if plane == "etcd":
            server = f"--etcd.endpoints={stack.enter_context(Etcd(folder, host=third)).endpoint}"
        else:
            with third.entered():
                server = f"--nats.servers=nats://[{third.address}]:{stack.enter_context(Nats(folder, '--addr=::', '-js', '-sd', folder)).port}"
        fra, nyc = (start_on(stack, folder, host, f"--tls.dir={files}", f"--remoting.bind={host.address}", "--datacenter.enabled=true",
                             f"--datacenter.name={name}", f"--datacenter.control-plane={plane}", server, *LONG_LEASES,
                             f"--plugins.load={build.plugin('orders')}").ready()
                    for name, host, files in zip(("fra", "nyc"), hosts, issue(folder, *hosts)))
        for node in (fra, nyc):
            wait_for(node, fra=1, nyc=1)
        there = f"@[{hosts[1].address}]:50052/"
        assert there in fra.ctl("spawn", "a@nyc", "--kind", "orders.shipment", "-o", "json")
        assert there in fra.ctl("ask", "a@nyc", "--string", "x")
        fra.ctl("spawn", "desk", "--kind", "orders.desk")
        assert there in fra.ctl("ask", "desk", "--string", "a@nyc"), "asked by an actor"
        assert list(members(fra, "--dc", "nyc")) == [f"[{hosts[1].address}]:3320"]


def test_all_spellings_of_an_address_name_the_same_node(folder):
    cluster = on_loopback(folder, 2, "--remoting.bind=0:0::01")
    seeds = f"--discovery.static.hosts=[0::1]:{cluster.gossip[0]}"
    with cluster.start(0, seeds) as first, first.ready(), cluster.start(1, seeds):
        cluster.settled()
        first.ctl("spawn", "a", "--kind", "demo.counter", "--node", f"[0000::1]:{cluster.peers[1]}")
        assert first.ctl("get", "a", "--jq", ".address").strip() == f"goakt://goakt@[::1]:{cluster.remoting[1]}/a"
        assert first.ctl("ask", f"goakt://goakt@[0:0:0:0:0:0:0:1]:{cluster.remoting[1]}/a", "--int", "2", "--jq", ".message").strip() == "2"
        for number in range(2):
            assert first.ctl("members", f"[0::1]:{cluster.peers[number]}", "--jq", ".id").strip() == cluster.id(number)
        check_says_healthy(first)


@pytest.mark.slow
def test_durable_grains_and_topics_cross_nodes(folder):
    with Postgres(folder) as database:
        cluster = on_loopback(folder, 2, *ledger.node_flags(database.url))
        with cluster.start(0) as first, first.ready(), cluster.start(1) as second:
            cluster.settled()
            assert ledger.activate(second, "alice") == 200
            assert ledger.ask(first, "alice").balance
            with Tail(second) as tail:
                first.said("member joined")
                first.ctl("topic", "publish", "news", "--string", "hello")
                eventually("the subscriber has the message", lambda: tail.texts() == ["hello"])
            check_says_healthy(first, second)
            second.stop()
            eventually("the grain continues", lambda: ledger.ask(first, "alice").balance)


def check_two_nodes_meet(folder, *flags):
    cluster = on_loopback(folder, 2, *flags)
    with cluster.start(0) as first, cluster.start(1):
        cluster.settled()
        finds(first, *(f"[::1]:{port}" for port in cluster.gossip))
        first.ctl("spawn", "a", "--kind", "demo.counter", "--node", cluster.id(1))
        first.ctl("ask", "a", "--int", "1")


@pytest.mark.slow
def test_etcd_has_the_addresses_and_the_registry(folder):
    with Network(1, ipv6=True) as network, network.hosts[0].entered(), Etcd(folder, host=network.hosts[0]) as server:
        check_two_nodes_meet(folder, "--discovery.providers=etcd", *server.store_flags)


@pytest.mark.slow
def test_nats_has_the_addresses(folder):
    with Nats(folder, "--addr=::") as server:
        check_two_nodes_meet(folder, "--discovery.providers=nats", f"--nats.servers=nats://[::1]:{server.port}", "--discovery.nats.subject=nodes")


@pytest.mark.conda
def test_consul_has_the_addresses(folder):
    with Consul(folder, client_addr="127.0.0.1 ::1") as server:
        check_two_nodes_meet(folder, *(flag.replace("127.0.0.1", "[::1]") for flag in server.flags))


@pytest.mark.slow
def test_the_name_server_has_an_ipv6_address(folder):
    with Network(1, ipv6=True) as network, network.hosts[0].entered(), \
            NameServer(folder, "--listen-address=fd00:7::1", "--host-record=all.test,::1"), \
            one_node(folder, "--remoting.bind=::1", "--discovery.providers=dns", "--discovery.dns.domain=all.test",
                     "--discovery.dns.server=[fd00:7::1]:53", "--cluster.bootstrap-timeout=1s") as node:
        finds(node, "::1")


@pytest.mark.parametrize("provider", ["mdns", "selfmanaged"])
def test_providers_that_need_ipv4_are_refused(folder, provider):
    flags = "--cluster", "--remoting.bind=::1", f"--discovery.providers={provider}", f"--data.dir={folder}", f"--admin.socket={folder}/socket"
    for command in (("config", "check"), ()):
        result = run_goaktd(*flags, *command)
        assert result.returncode == 78
        assert f"{provider} works only over IPv4, but this node has the IPv6 address ::1" in result.stderr


def test_a_member_with_an_ipv4_address_is_refused(folder):
    cluster = on_loopback(folder, 2)
    seeds = f"--discovery.static.hosts=[::1]:{cluster.gossip[0]}"
    with cluster.start(0, seeds) as first, first.ready(), cluster.start(1, seeds, "--remoting.bind=127.0.0.1"):
        assert "version of IP" in first.said(REJECTED)[0]["error"]
        wait_for_members(first, [cluster.id(0)])


def test_the_check_of_the_metadata_allows_for_a_long_address():
    def check(bind):
        return run_goaktd("config", "check", "--cluster", f"--remoting.bind={bind}", f"--cluster.roles={'r' * 240}")
    assert check("127.0.0.1").returncode == 0
    assert "too long for gossip" in check("::1").stderr

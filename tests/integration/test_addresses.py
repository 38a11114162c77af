"""The address that a node announces on machines with several addresses, and behind NAT."""
import contextlib
import json
import pathlib
import re
import socket
import subprocess

import pytest

from support import jobs, mounts
from support.certificates import issue_certificate, make_authority, tls_flags
from support.cluster import members, wait_for_members
from support.findings import check_says_healthy
from support.network import CLONE_NEWNET, Namespace, Network
from support.node import Node, run_goaktd
from support.postgres import Postgres
from support.processes import LIBC, call
from support.waiting import eventually

CLUSTER = ("--cluster", "--remoting.insecure=true")
ANY = "--remoting.bind=0.0.0.0"
PORTS = {"remoting": 50052, "discovery": 3322, "peers": 3320}
# Nothing listens at these addresses. The network refuses connections to them at once.
PUBLIC, PRIVATE, V6 = "203.0.113.9", "192.168.5.9", "2001:db8::9"


def add_interface(host, name, *addresses):
    host.ip("link", "add", name, "type", "bridge")
    host.ip("link", "set", name, "up")
    for address in addresses:
        host.ip("address", "add", *address.split(), "dev", name)


def make_public(host):
    """Gives the host a public address instead of its private one, and docker0."""
    host.ip("address", "flush", "dev", "eth0", "scope", "global")
    host.address = host.address.replace("10.7.0.", "203.0.113.")
    host.ip("address", "add", f"{host.address}/24", "dev", "eth0")
    add_interface(host, "docker0", "172.17.0.1/16")


def seeds(*addresses):
    return "--discovery.static.hosts=" + ",".join(f"[{one}]:3322" if ":" in one else f"{one}:3322" for one in addresses)


def database(host):
    return f"--database=host={host} port=1"


def check(folder, enter, *flags):
    return run_goaktd("config", "check", "--connect", *CLUSTER, f"--data.dir={folder}/data", *flags, preexec_fn=enter)


def announced(folder, enter, *flags):
    """Returns the address and the reason, whether or not the servers respond."""
    result = check(folder, enter, *flags)
    line = re.search(r"^address: (\S+) \(.*?\): (.*)$", result.stdout, re.MULTILINE)
    assert line, result.stdout + result.stderr
    return line.groups()


def refusal(folder, enter, *flags):
    result = check(folder, enter, *flags)
    assert result.returncode != 0 and result.stdout == "", result.stdout
    assert "remoting.bind" in result.stderr and "hint: set remoting.bind" in result.stderr
    return result.stderr


@pytest.fixture
def machine():
    """A host without any address besides loopback."""
    with Network(1) as network:
        [host] = network.hosts
        host.ip("link", "delete", "eth0")
        host.nft("add table inet quick", "add chain inet quick output { type filter hook output priority 0; }",
                 "add rule inet quick output tcp flags == syn reject with tcp reset")
        yield host


@pytest.mark.parametrize("source", ["database", "seeds"])
@pytest.mark.privileged
def test_machines_with_a_public_address_and_docker0_form_a_cluster(folder, source):
    with Network(3) as network, contextlib.ExitStack() as stack:
        for host in network.hosts:
            make_public(host)
        *hosts, server = network.hosts
        if source == "database":
            flags = ["--database", stack.enter_context(Postgres(folder, host=server)).url]
            reason = f"the source address of the route to the database at {server.address}"
        else:
            flags = [ANY, seeds(hosts[0].address)]
            reason = f"the source address of the route to the seed {hosts[0].address}"
        nodes = [stack.enter_context(Node(folder / host.port, *CLUSTER, *flags, preexec_fn=host.enter)).ready() for host in hosts]
        for node in nodes:
            wait_for_members(node, [f"{host.address}:3320" for host in hosts])
        assert [(line["address"], line["reason"]) for line in nodes[1].lines("address chosen")] == [(hosts[1].address, reason)]
        result = check(folder, hosts[1].enter, *flags)
        assert (result.returncode, result.stdout) == (0, f"address: {hosts[1].address} (remoting 50052, discovery 3322, peers 3320): "
                                                         f"{reason}\nvalid: no configuration file\n")


@pytest.mark.privileged
def test_the_routes_choose_among_several_addresses(folder, machine):
    def chosen(*flags):
        return announced(folder, machine.enter, ANY, *flags)

    assert "no network address besides loopback" in refusal(folder, machine.enter, ANY)
    add_interface(machine, "dns0", "169.254.20.10/32")
    add_interface(machine, "eth0", "203.0.113.1/24")
    assert chosen(database("127.0.0.1")) == ("203.0.113.1", "the only usable IPv4 address of this machine")

    add_interface(machine, "docker0", "172.17.0.1/16")
    add_interface(machine, "eth1", "192.168.5.1/24")
    assert chosen(database(PRIVATE))[0] == "192.168.5.1"
    (folder / "services").write_text(f"[shop]\nhost={PUBLIC}\n", encoding="ascii")
    result = run_goaktd("config", "check", "--connect", *CLUSTER, f"--data.dir={folder}/data", "--database=service=shop",
                        env={"PGSERVICEFILE": str(folder / "services")}, preexec_fn=machine.enter)
    assert result.stdout.startswith("address: 203.0.113.1 ")
    assert chosen(database(PUBLIC), seeds(PRIVATE))[0] == "192.168.5.1", "a seed says more than the database"
    assert chosen(database("127.0.0.1"), seeds("127.0.0.1", PUBLIC))[0] == "203.0.113.1"
    assert chosen(seeds(PRIVATE, "203.0.113.1")) == ("203.0.113.1", "this machine is the seed 203.0.113.1")
    for flags in (("--cluster.store=etcd", f"--etcd.endpoints=http://{PUBLIC}:1"),
                  ("--discovery.providers=consul", f"--discovery.consul.address=127.0.0.1:1,{PUBLIC}:1"),
                  ("--discovery.providers=nats", f"--nats.servers=nats://{PUBLIC}:1")):
        assert chosen(*flags) == ("203.0.113.1", f"the source address of the route to the server {PUBLIC}")


@pytest.mark.privileged
def test_the_default_loopback_address_is_refused_if_a_seed_is_another_machine(folder, machine):
    add_interface(machine, "eth0", "203.0.113.1/24")
    (folder / "hosts").write_text(f"{PUBLIC} other.test\n127.0.1.1 own.test\n", encoding="ascii")
    use_hosts = mounts.replacing("/etc/hosts", folder / "hosts")

    def enter():
        machine.enter()
        use_hosts()

    for seed in (PUBLIC, PRIVATE, "other.test"):
        assert f"the seed {seed} is another machine" in refusal(folder, enter, seeds("203.0.113.1", seed))
    with Node(folder, *CLUSTER, seeds(PUBLIC), preexec_fn=enter) as node:
        node.ends(78)
        assert f"remoting.bind: the seed {PUBLIC} is another machine" in node.stderr()
    for flags in ([seeds("127.0.0.2", "own.test", "203.0.113.1")], [seeds(PUBLIC), "--remoting.bind=127.0.0.1"]):
        assert announced(folder, enter, *flags)[0] == "127.0.0.1"


@pytest.mark.parametrize("server, warnings", [(PUBLIC, 1), ("127.0.0.1", 0)])
@pytest.mark.privileged
def test_the_default_loopback_address_causes_a_warning_if_a_server_is_another_machine(folder, machine, server, warnings):
    with Node(folder, *CLUSTER, "--discovery.providers=consul", f"--discovery.consul.address={server}:1", "--cluster.bootstrap-timeout=1s",
              preexec_fn=machine.enter) as node:
        assert len(node.ready().lines("members on other machines cannot reach this node unless remoting.bind is set")) == warnings


@pytest.mark.privileged
def test_a_node_refuses_to_guess_its_address(folder, machine):
    add_interface(machine, "docker0", "172.17.0.1/16")
    add_interface(machine, "eth0", "203.0.113.1/24")
    candidates = "cannot choose among the addresses 172.17.0.1 (docker0), 203.0.113.1 (eth0): "
    for local in ("127.0.0.1", "172.17.0.1", "/run/postgresql"):
        assert candidates + "no seed, database or other server is on another machine" in refusal(folder, machine.enter, database(local))
    assert "use several of them" in refusal(folder, machine.enter, ANY, seeds(PUBLIC, "172.17.0.2"))
    # A service manager starts the node again only if that can help.
    for flags, code, reason in (((), 78, "no seed"), ((seeds(PRIVATE),), 71, f"the seed {PRIVATE} has no route")):
        with Node(folder / str(code), *CLUSTER, ANY, *flags, preexec_fn=machine.enter) as node:
            node.ends(code)
            assert candidates + reason in node.stderr()


@pytest.mark.slow
@pytest.mark.privileged
def test_a_silent_name_server_does_not_hold_up_the_choice(folder, machine):
    add_interface(machine, "docker0", "172.17.0.1/16")
    add_interface(machine, "eth0", "203.0.113.1/24")
    # One lookup would take longer than the test waits.
    (folder / "resolv.conf").write_text("nameserver 127.0.0.1\noptions timeout:30 attempts:5\n", encoding="ascii")
    use_resolver = mounts.replacing("/etc/resolv.conf", folder / "resolv.conf")
    with machine.entered():
        silent = socket.socket(type=socket.SOCK_DGRAM)
    with silent:
        silent.bind(("127.0.0.1", 53))
        with Node(folder, *CLUSTER, ANY, seeds(*(f"n{number}.test" for number in range(40))),
                  preexec_fn=lambda: (use_resolver(), machine.enter())) as node:
            node.ends(71)
            assert "the seed n0.test cannot be resolved" in node.stderr()


@pytest.mark.privileged
def test_ipv6_is_chosen_only_if_the_machine_or_its_seeds_have_nothing_else(folder, machine):
    def chosen(*flags):
        return announced(folder, machine.enter, *flags)[0]

    add_interface(machine, "eth0", "fe80::1/64 nodad", "2001:db8::2/64 nodad preferred_lft 0")
    assert "no network address" in refusal(folder, machine.enter, ANY)
    with machine.entered():
        for name, value in (("use_tempaddr", "2"), ("accept_dad", "0")):
            pathlib.Path(f"/proc/sys/net/ipv6/conf/eth0/{name}").write_text(value, encoding="ascii")
    machine.ip("address", "add", "2001:db8::1/64", "nodad", "mngtmpaddr", "dev", "eth0")
    assert "temporary" in subprocess.check_output(["ip", "address"], preexec_fn=machine.enter, text=True)
    assert chosen(ANY) == chosen(database(V6)) == "2001:db8::1"
    assert check(folder, machine.enter, ANY, "--discovery.providers=selfmanaged").returncode == 78, "it requires IPv4"

    add_interface(machine, "docker0", "172.17.0.1/16")
    assert "has no IPv4 address" in refusal(folder, machine.enter, database(V6))
    assert chosen("--remoting.bind=::", database(V6)) == chosen(ANY, seeds(V6)) == "2001:db8::1"

    # The other members may run GoAkt (Go).
    machine.ip("address", "add", "203.0.113.1/24", "dev", "eth0")
    assert chosen(database(V6)) == chosen(ANY, seeds(V6, PUBLIC)) == "203.0.113.1"
    assert chosen("--remoting.bind=::") == chosen(ANY, seeds(V6)) == "2001:db8::1"


@pytest.mark.privileged
def test_an_address_that_the_machine_lacks_points_to_the_advertised_one(folder, machine):
    flag = f"--remoting.bind={PUBLIC}"
    with Node(folder, *CLUSTER, flag, preexec_fn=machine.enter) as node:
        node.ends(78)
        result = check(folder, machine.enter, flag)
        assert result.returncode == 78
        for text in (node.stderr(), result.stderr):
            assert f"{PUBLIC} is not an address of this machine" in text and "set remoting.advertise" in text
    assert check(folder, machine.enter, f"--remoting.advertise={PUBLIC}", "--remoting.advertise-ports=peers=4000").stdout.startswith(
        f"address: {PUBLIC} (remoting 50052, discovery 3322, peers 4000): the value of remoting.advertise; the node listens on 0.0.0.0\n")


def test_each_setting_says_what_is_wrong_with_an_ipv6_address():
    plain = ("admin.listen", "api.listen", "discovery.static.hosts", "discovery.dns.server", "etcd.endpoints", "nats.servers")
    urls = ("tracing.endpoint", "http-client.proxy", "api.allowed-origins")
    for address, complaint in (("::1:4258", "needs brackets"), ("[::g]:4258", "is not an IPv6 address")):
        for flag in [f"--{key}={address}" for key in plain] + [f"--{key}=http://{address}" for key in urls]:
            result = run_goaktd("config", "check", "--cluster.enabled=true", flag)
            assert result.returncode == 78, flag
            assert complaint in result.stdout + result.stderr, flag
    result = run_goaktd("config", "check", "--cluster.enabled=true", "--discovery.dns.server=ns.test:53")
    assert "must be an IP address with a port" in result.stdout + result.stderr


def test_invalid_advertised_addresses_and_ports_are_refused():
    advertise = f"--remoting.advertise={PUBLIC}"
    for flags, complaint in (
            (("--remoting.advertise=0.0.0.0",), "to which other nodes can connect"),
            (("--remoting.advertise=224.0.0.1",), "multicast or broadcast"),
            (("--remoting.advertise=255.255.255.255",), "multicast or broadcast"),
            (("--remoting.advertise=ff02::1",), "multicast or broadcast"),
            (("--remoting.bind=239.1.1.1",), "multicast or broadcast"),
            (("--remoting.advertise=node.example",), "must be an IP address"),
            ((advertise, "--remoting.bind=::"), "the same version of IP"),
            (("--remoting.advertise-ports=peers=1",), "requires remoting.advertise"),
            ((advertise, "--remoting.advertise-ports=gossip=1"), "may have the entries"),
            ((advertise, "--remoting.advertise-ports=peers=65536"), "from 1 to 65535"),
            ((advertise, "--remoting.advertise-ports=peers=3322"), "one port for two purposes"),
            ((advertise, "--remoting.advertise-ports=remoting=1", "--remoting.port=0"), "requires a fixed remoting.port"),
            # A proxy makes even a loopback address reachable.
            ((advertise, "--remoting.bind=127.0.0.1", "--remoting.insecure=false"), f"{PUBLIC} is reachable from other machines")):
        result = run_goaktd("config", "check", "--cluster", *flags, env={"GOAKTD_REMOTING_INSECURE": "true"})
        assert result.returncode == 78 and complaint in result.stderr, flags


class Container(Namespace):
    """Is behind a host that publishes its ports `offset` higher, and hides the sources of all connections, in both directions.

    Like many routers, the host does not forward a connection back to where it comes from.
    """

    def __init__(self, host, number, offset):
        super().__init__(lambda: (host.enter(), call(LIBC.unshare, CLONE_NEWNET)))
        self.host, self.link, self.address = host, f"veth{number}", f"172.17.{number}.2"
        self.ports = {name: port + offset for name, port in PORTS.items()}
        self.id, self.seed = (f"{host.address}:{self.ports[name]}" for name in ("peers", "discovery"))
        self.flags = [f"--remoting.advertise={host.address}"]
        if offset:
            self.flags.append("--remoting.advertise-ports=" + ",".join(f"{name}={port}" for name, port in self.ports.items()))
        host.ip("link", "add", self.link, "type", "veth", "peer", "name", "eth0", "netns", str(self.holder.pid))
        for side, link, address in ((host, self.link, f"172.17.{number}.1"), (self, "eth0", self.address)):
            side.ip("address", "add", f"{address}/24", "dev", link)
            side.ip("link", "set", link, "up")
        self.ip("link", "set", "lo", "up")
        self.ip("route", "add", "default", "via", f"172.17.{number}.1")
        with host.entered():
            pathlib.Path("/proc/sys/net/ipv4/ip_forward").write_text("1", encoding="ascii")
        host.nft("add table ip nat", "add chain ip nat in { type nat hook prerouting priority -100; }",
                 "add chain ip nat out { type nat hook postrouting priority 100; }", "add rule ip nat out masquerade random",
                 *(f"add rule ip nat in ip saddr != {self.address} ip daddr {host.address} {protocol} dport {self.ports[name]} "
                   f"dnat to {self.address}:{port}" for name, port in PORTS.items() for protocol in ("tcp", "udp")))


def joining_flags(folder, stack, source, seed, server):
    if source == "seeds":
        # Without TLS, gossip uses UDP.
        return ["--remoting.insecure=true", f"--discovery.static.hosts={seed}"]
    make_authority(folder)
    issue_certificate(folder, "node")
    return [*tls_flags(folder, "node"), "--database", stack.enter_context(Postgres(folder, host=server)).url]


@contextlib.contextmanager
def behind_nat(folder, source):
    """Yields three nodes and their containers. The first two share a public address, and the first and the last a private one."""
    with Network(3) as network, contextlib.ExitStack() as stack:
        shared, single, server = network.hosts
        containers = [stack.enter_context(contextlib.closing(Container(*place)))
                      for place in ((shared, 0, 1000), (shared, 1, 2000), (single, 0, 0))]
        flags = joining_flags(folder, stack, source, containers[0].seed, server)
        nodes = [stack.enter_context(Node(folder / str(number), "--cluster", *jobs.FLAGS, *flags, *container.flags,
                                          "--admin.listen=127.0.0.1:4258", preexec_fn=container.enter)).ready()
                 for number, container in enumerate(containers)]
        yield nodes, containers


@pytest.mark.privileged
def test_nodes_behind_nat_announce_their_published_addresses(folder):
    with behind_nat(folder, "seeds") as (nodes, containers):
        for node in nodes:
            wait_for_members(node, [container.id for container in containers])
        for number, container in enumerate(containers):
            member = members(nodes[0])[container.id]
            assert {name: member[f"{name}Port"] for name in PORTS} == container.ports
            # The console links to this port, which is not that of the node if NAT translates ports.
            assert member.get("adminPort") == (4258 if container.ports == PORTS else None)
            actor = json.loads(nodes[0].ctl("spawn", f"a{number}", "--kind", "demo.counter", "--node", container.id, "-o", "json"))
            assert actor["address"] == f"goakt://goakt@{container.host.address}:{container.ports['remoting']}/a{number}"
            assert [int(node.ctl("ask", actor["address"], "--int", "1", "--jq", ".message")) for node in nodes] == [1, 2, 3]
        check_says_healthy(*nodes)


@pytest.mark.long(minutes=0.5)
@pytest.mark.parametrize("source", ["database", "seeds"])
@pytest.mark.privileged
def test_a_cluster_behind_nat_is_operated_and_survives_a_partition_and_a_crash(folder, source):
    with behind_nat(folder, source) as (nodes, containers):
        jobs.operate_and_break(nodes, [container.id for container in containers], containers[2].host)


ISOLATED = "this node has isolated itself, because links to other members are broken"
SWAPPED = "--remoting.advertise-ports=remoting=4320,discovery=4322,peers=51052"


@contextlib.contextmanager
def beside_two_members(folder, source):
    """Yields a function that starts a node, a host without a node, and the host of the first member.

    In the end, checks that the members have not noticed any other node.
    """
    with Network(3) as network, contextlib.ExitStack() as stack:
        *hosts, spare = network.hosts
        flags = joining_flags(folder, stack, source, f"{hosts[1].address}:3322", hosts[1])

        def start(name, place, *more):
            return Node(folder / name, "--cluster", *flags, *more, preexec_fn=place.enter)

        nodes = [stack.enter_context(start(host.port, host, f"--remoting.bind={host.address}")).ready() for host in reversed(hosts)]
        ids = [f"{host.address}:3320" for host in hosts]
        for node in nodes:
            wait_for_members(node, ids)
        yield start, spare, hosts[0]
        for node in nodes:
            assert len(node.lines("member joined")) == 1 and not node.lines("member failed") and not node.lines(ISOLATED)
        check_says_healthy(*nodes)


def isolation(node):
    eventually("the isolation", lambda: node.lines(ISOLATED))
    return node.lines(ISOLATED)[0]["links"]


@pytest.mark.slow
@pytest.mark.parametrize("source", ["database", "seeds"])
@pytest.mark.privileged
def test_a_node_with_swapped_ports_does_not_join(folder, source):
    with beside_two_members(folder, source) as (start, spare, _), contextlib.closing(Container(spare, 0, 1000)) as container:
        with start("swapped", container, container.flags[0], SWAPPED) as node:
            links = isolation(node)
            assert f"port 4320 (remoting: it leads to the port that is advertised as {spare.address}:51052)" in links
            assert f"port 51052 (map: it leads to the port that is advertised as {spare.address}:4320)" in links
            assert not node.lines("member joined")


@pytest.mark.slow
@pytest.mark.parametrize("source", ["database", "seeds"])
@pytest.mark.privileged
def test_a_node_refuses_the_address_of_a_running_node(folder, source):
    with beside_two_members(folder, source) as (start, spare, owner), start("copy", spare, f"--remoting.advertise={owner.address}") as node:
        node.ends(71)
        assert f"cannot use {owner.address}:50052: another running node has this address" in node.stderr()


@pytest.mark.slow
@pytest.mark.privileged
def test_members_keep_out_a_duplicate_that_cannot_reach_its_own_address(folder):
    with beside_two_members(folder, "seeds") as (start, spare, owner):
        spare.ip("route", "add", "prohibit", owner.address)
        with start("copy", spare, f"--remoting.advertise={owner.address}") as node:
            assert "another running node has this address" in isolation(node)
            assert not node.lines("member joined")


@pytest.mark.long(minutes=0.5)
@pytest.mark.privileged
def test_a_member_isolates_itself_when_its_port_is_forwarded_to_another_node(folder):
    with behind_nat(folder, "seeds") as (nodes, (first, second, third)):
        for node in nodes:
            wait_for_members(node, [first.id, second.id, third.id])
        second.host.nft(f"insert rule ip nat in ip daddr {second.host.address} tcp dport {second.ports['peers']} dnat to {first.address}:3320")
        assert f"(map: it leads to the port that is advertised as {first.id})" in isolation(nodes[1])
        assert not nodes[0].lines(ISOLATED) and not nodes[2].lines(ISOLATED)


@pytest.mark.slow
@pytest.mark.privileged
def test_a_node_is_told_that_the_cluster_of_its_store_uses_the_other_version_of_ip(folder):
    with Network(1) as network, Postgres(folder, host=network.hosts[0]) as server:
        def start(name, address):
            return Node(folder / name, *CLUSTER, "--database", server.url, f"--remoting.bind={address}", preexec_fn=network.hosts[0].enter)

        with start("six", "::1") as six:
            six.ready()
            with start("four", "127.0.0.1") as four:
                eventually("the reason", lambda: "has no contact with [::1]:3322; they use IPv6" in str(four.log()))

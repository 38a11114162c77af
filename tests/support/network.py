"""Hosts with network stacks of their own (Linux network namespaces) on a virtual switch, from which each can be unplugged.

The process of the test stays where it is, and reaches the nodes through their Unix sockets.
"""
import contextlib
import os
import pathlib
import re
import socket
import subprocess

import pytest

from support import parts
from support.processes import LIBC, call
from support.server import requires
from support.waiting import DEADLINE

CLONE_NEWUTS = 0x04000000
CLONE_NEWUSER = 0x10000000
CLONE_NEWNET = 0x40000000
USER = os.geteuid()
# The default ports of a node.
PORTS = {"gossip": 3322, "map": 3320, "remoting": 50052}


class Namespace:
    """A network namespace, which an idle process keeps alive. `create` is called in that process."""

    def __init__(self, create):
        self.holder = subprocess.Popen(["sleep", "infinity"], preexec_fn=create)

    def close(self):
        self.holder.kill()
        self.holder.wait()

    def enter(self, kinds=("net", "uts")):
        """Moves the calling process to this namespace: a preexec_fn of subprocess."""
        for kind in kinds if USER == 0 else ("user", *kinds):
            with open(f"/proc/{self.holder.pid}/ns/{kind}", "rb") as namespace:
                call(LIBC.setns, namespace.fileno(), 0)

    @contextlib.contextmanager
    def entered(self):
        """The sockets that the calling thread creates in the block belong to this namespace. Requires root."""
        with open("/proc/thread-self/ns/net", "rb") as own:
            self.enter(["net"])
            try:
                yield
            finally:
                call(LIBC.setns, own.fileno(), 0)

    def socket(self):
        with self.entered():
            return socket.socket()

    def ip(self, *words):
        subprocess.run(["ip", *words], preexec_fn=self.enter, capture_output=True, text=True, check=True)

    def curl(self, *words):
        """Returns the output of curl in this namespace, which is empty if the request has failed."""
        return subprocess.run(["curl", "--silent", "--noproxy", "*", "--max-time", str(DEADLINE), *words], preexec_fn=self.enter,
                              capture_output=True, text=True, check=False).stdout


class Switch(Namespace):
    def __init__(self):
        def create():
            # Other users than root get the necessary rights in a user namespace.
            call(LIBC.unshare, CLONE_NEWNET | CLONE_NEWUTS | (CLONE_NEWUSER if USER != 0 else 0))
            if USER != 0:
                pathlib.Path("/proc/self/uid_map").write_text(f"0 {USER} 1", encoding="ascii")
            # Otherwise, all nodes would be named after this machine. With this host name, they are shown by their ids.
            socket.sethostname("localhost")
        super().__init__(create)
        self.add_bridge("switch")

    def add_bridge(self, name):
        self.ip("link", "add", name, "type", "bridge")
        self.ip("link", "set", name, "up")


class Host(Namespace):
    NAMESPACES = CLONE_NEWNET

    def __init__(self, switch, number, bridge, ipv6=False):
        super().__init__(lambda: (switch.enter(), call(LIBC.unshare, self.NAMESPACES)))
        self.switch, self.bridge, self.address, self.port = switch, bridge, f"fd00:7::{number}" if ipv6 else f"10.7.0.{number}", f"port{number}"
        switch.ip("link", "add", self.port, "type", "veth", "peer", "name", "eth0", "netns", str(self.holder.pid))
        switch.ip("link", "set", self.port, "up")
        self.plug_in()
        self.ip("link", "set", "lo", "up")
        # During the detection of duplicates, nothing could listen on an IPv6 address.
        self.ip("address", "add", *([f"{self.address}/64", "nodad"] if ipv6 else [f"{self.address}/24"]), "dev", "eth0")
        self.ip("link", "set", "eth0", "up")

    def unplug(self):
        """Packets from and to this host disappear silently."""
        self.switch.ip("link", "set", self.port, "nomaster")

    def plug_in(self):
        self.switch.ip("link", "set", self.port, "master", self.bridge)

    def isolate(self):
        """Packets between isolated hosts disappear silently. They still reach all other hosts."""
        self.switch.ip("link", "set", self.port, "type", "bridge_slave", "isolated", "on")

    def count_connections(self):
        """Begins to count the TCP connections that the processes of this host try to open to the ports of nodes."""
        self.nft("add table ip counts", "add chain ip counts output { type filter hook output priority 0; }",
                 *(f"add counter ip counts to{port}\nadd rule ip counts output tcp dport {port} tcp flags & (syn | ack) == syn counter name to{port}"
                   for port in PORTS.values()))

    def connections_to(self, port):
        listed = subprocess.check_output(["nft", "list", "counter", "ip", "counts", f"to{port}"], preexec_fn=self.enter, text=True)
        return int(re.search(r"packets (\d+)", listed)[1])

    def drop(self, *senders, port=None):
        """Packets from these hosts to this one, or to one of its ports, disappear silently. The other direction is not affected."""
        self.filter(senders, *([f"{protocol} dport {port} drop" for protocol in ("tcp", "udp")] if port else ["drop"]))

    def reject(self, *senders, port=None):
        """A firewall refuses packets from these hosts. To them, it looks as if no process listened on this host or port."""
        # The refusals of the sender's own firewall pass, so that two hosts can reject each other.
        ports = port or "0-65535"
        self.filter(senders, f"tcp dport {ports} tcp flags & rst == 0 reject with tcp reset",
                    f"udp dport {ports} reject with icmp type port-unreachable")

    def heal(self):
        """Ends the effects of drop() and reject()."""
        self.nft("flush ruleset")

    def filter(self, senders, *actions):
        """The rules have no state, so they also break established connections."""
        addresses = ", ".join(sender.address for sender in senders)
        rules = [f"add rule ip faults input ip saddr {{ {addresses} }} {action}" for action in actions]
        self.nft("add table ip faults", "add chain ip faults input { type filter hook input priority 0; }", *rules)

    def nft(self, *commands):
        requires("nft", "apt-get install nftables")
        subprocess.run(["nft", "-f", "-"], input="\n".join(commands) + "\n", preexec_fn=self.enter, text=True, check=True)


@contextlib.contextmanager
def closed_port(host, peers, port, inbound=True, refuses=False):
    """The peers cannot reach this port of the host or, unless `inbound`, the host cannot reach this port of the peers.

    That applies to TCP and UDP. The end heals the hosts whose port was closed, also from other faults.
    """
    receivers, senders = ([host], peers) if inbound else (peers, [host])
    for receiver in receivers:
        (receiver.reject if refuses else receiver.drop)(*senders, port=port)
    yield
    for receiver in receivers:
        receiver.heal()


class Network(contextlib.ExitStack):
    """Skips the test if this machine does not allow network namespaces.

    With `ipv6`, the hosts have no IPv4 address besides loopback, and their filters have no effect.
    """

    def __init__(self, size, ipv6=False):
        super().__init__()
        self.ipv6 = ipv6
        parts.needs("privileged")
        requires("ip", "apt-get install iproute2")
        try:
            self.switch = self.enter_context(contextlib.closing(Switch()))
        except subprocess.SubprocessError as error:
            pytest.skip(f"cannot create a network namespace with a bridge ({getattr(error, 'stderr', 'not permitted').strip()}); "
                        "run as root, or allow user namespaces")
        self.hosts = []
        for _ in range(size):
            self.add_host()

    def add_host(self, bridge="switch"):
        """support/distance.py makes other bridges."""
        self.hosts.append(self.enter_context(contextlib.closing(Host(self.switch, len(self.hosts) + 1, bridge, self.ipv6))))
        return self.hosts[-1]

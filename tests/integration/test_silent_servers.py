"""Tests that a seed or server which does not respond hardly delays what others have answered.

The timeouts that a test must not wait for are set far above its deadline where that is possible.
"""
import contextlib
import re
import socket
import time

import pytest

from support.cluster import Cluster, members, start_node
from support.discovery import finds, one_node
from support.mounts import replacing
from support.nats import Nats
from support.node import Node


@pytest.fixture
def silent():
    """Makes addresses that drop packets: the kernel does so while the backlog of a listener is full."""
    with contextlib.ExitStack() as stack:
        def make():
            listener = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=0))
            stack.enter_context(socket.create_connection(listener.getsockname()))
            return f"127.0.0.1:{listener.getsockname()[1]}"
        yield make


def test_a_silent_seed_does_not_delay_the_start(folder, silent):
    cluster = Cluster(folder, 3, "--cluster.bootstrap-timeout=5m")
    cluster.seeds = [*cluster.gossip[:2], silent().split(":")[1]]
    with cluster.start(0) as first, cluster.start(1) as second:
        first.ready(), second.ready()
        with cluster.start(2) as third:
            assert len(members(third.ready())) == 3
            for node in (first, second, third):
                start = node.log().partition("goaktd ready")[0].splitlines()
                assert [line for line in start if re.search("cannot join.*(timeout|timed out)", line)] == []


def test_a_silent_name_server_does_not_delay_seeds_with_an_address(folder, network):
    (folder / "resolv.conf").write_text("nameserver 10.7.0.4\noptions timeout:30 attempts:5\n", encoding="ascii")
    use_name_server = replacing("/etc/resolv.conf", folder / "resolv.conf")
    seed, host, _, name_server = network.hosts
    name_server.drop(host)
    with start_node(folder, [seed], 0).ready(), Node(
            folder / "1", "--cluster.enabled=true", f"--remoting.bind={host.address}", "--remoting.insecure=true",
            f"--discovery.static.hosts=seed.example:3322,{seed.address}:3322", "--cluster.bootstrap-timeout=5m",
            preexec_fn=lambda: (host.enter(), use_name_server())) as second:
        assert len(members(second.ready())) == 2


def test_silent_endpoints_of_etcd_are_skipped(folder, etcd, silent):
    endpoints = f"{silent()},{silent()},{silent()},{etcd.endpoint}"
    # Three connect timeouts of the store would exceed the time of a request.
    with one_node(folder, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoints}", "--discovery.providers=etcd",
                  f"--discovery.etcd.endpoints={endpoints}", "--discovery.etcd.dial-timeout=5m",
                  "--discovery.etcd.timeout=5m", "--demo.kinds=true") as node:
        finds(node, f"127.0.0.1:{node.port}")
        node.ctl("spawn", "sum", "--kind", "demo.counter", "--retries", "0")
        assert etcd.keys("goakt.registry/orders/actors::") == ["sum"]


def test_silent_servers_of_nats_are_skipped(folder, silent):
    """The client library tries the servers in a random order."""
    with Nats(folder) as nats:
        servers = ",".join([*(silent() for _ in range(20)), nats.url])
        seconds = []
        # A busy machine can make the server that works miss its 300 ms, so one of five starts may be slow.
        while sum(each < 14 for each in seconds) < 4:
            assert sum(each >= 14 for each in seconds) < 2, f"{seconds}: at most 6 s for the silent servers, instead of 28 s"
            begin = time.monotonic()
            with one_node(folder, "--discovery.providers=nats", f"--discovery.nats.servers={servers}") as node:
                finds(node, f"127.0.0.1:{node.port}")
            seconds.append(time.monotonic() - begin)


def test_goaktctl_skips_silent_endpoints(folder, silent):
    with Node(folder) as node:
        node.ready()
        endpoints = [f"http://{silent()}" for _ in range(4)]
        node.environment["GOAKTCTL_ENDPOINTS"] = ",".join([*endpoints, node.environment["GOAKTCTL_ENDPOINTS"]])
        begin = time.monotonic()
        node.ctl("ls", "--retries", "0")
        assert time.monotonic() - begin < 15, "less than four connect timeouts of 5 s"

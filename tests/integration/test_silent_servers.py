"""Tests that a seed or server which does not respond hardly delays what others have answered.

The timeouts that a test must not wait for are set far above its deadline where that is possible.
"""
import contextlib
import itertools
import re
import select
import socket
import subprocess
import time

import pytest

from support import build
from support.cluster import Cluster, members, start_node
from support.discovery import finds, one_node
from support.mounts import replacing
from support.nats import Nats
from support.node import Node
from support.waiting import DEADLINE, eventually, invariant


@pytest.fixture
def silent():
    """Makes addresses that drop packets: the kernel does so while the backlog of a listener is full."""
    with contextlib.ExitStack() as stack:
        def make():
            listener = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=0))
            stack.enter_context(socket.create_connection(listener.getsockname()))
            return f"127.0.0.1:{listener.getsockname()[1]}"
        yield make


def test_a_followed_stream_is_resumed_after_it_was_silent_for_longer_than_the_timeout():
    def next_request(listener, follower):
        """Returns the connection and the head, or None if goaktctl has ended instead."""
        eventually("a request or the end", lambda: follower.poll() is not None or select.select([listener], [], [], 0)[0])
        if not select.select([listener], [], [], 0)[0]:
            return None
        connection = listener.accept()[0]
        connection.settimeout(DEADLINE)
        with connection.makefile("rb") as lines:
            return connection, b"".join(itertools.takewhile(bytes.strip, lines))

    def break_a_silent_stream():
        """Returns false if the machine was too busy for the stream to begin within the timeout."""
        with socket.create_server(("127.0.0.1", 0)) as listener, subprocess.Popen(
                [build.goaktctl(), "--endpoint", f"http://127.0.0.1:{listener.getsockname()[1]}", "--timeout", "1s",
                 "state", "history", "--follow", "-o", "ndjson"], stdout=subprocess.PIPE) as follower:
            try:
                if not (first := next_request(listener, follower)):
                    return False
                with first[0] as connection, contextlib.suppress(ConnectionError):
                    connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Type: application/x-ndjson\r\nTransfer-Encoding: chunked\r\n\r\n'
                                       b'f\r\n{"cursor":"7"}\n\r\n')
                    if not select.select([follower.stdout], [], [], DEADLINE)[0] or not follower.stdout.readline():
                        return False
                    time.sleep(1.2)  # the silence
                second = next_request(listener, follower)
                invariant(second, "goaktctl has given up")
                second[0].close()
                return True
            finally:
                follower.kill()

    eventually("a stream has begun", break_a_silent_stream)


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
    with one_node(folder, "--cluster.store=etcd", f"--etcd.endpoints={endpoints}", "--discovery.providers=etcd",
                  "--discovery.etcd.timeout=5m", "--demo.kinds=true") as node:
        finds(node, f"127.0.0.1:{node.port}")
        node.ctl("spawn", "sum", "--kind", "demo.counter", "--retries", "0")
        assert etcd.keys("goakt.registry/orders/actors::") == ["sum"]


@pytest.mark.timing
def test_silent_servers_of_nats_are_skipped(folder, silent):
    """The client library tries the servers in a random order."""
    with Nats(folder) as nats:
        servers = ",".join([*(silent() for _ in range(20)), nats.url])
        seconds = []
        # A busy machine can make the server that works miss its 300 ms, so one of five starts may be slow.
        while sum(each < 14 for each in seconds) < 4:
            assert sum(each >= 14 for each in seconds) < 2, f"{seconds}: at most 6 s for the silent servers, instead of 28 s"
            begin = time.monotonic()
            with one_node(folder, "--discovery.providers=nats", f"--nats.servers={servers}") as node:
                finds(node, f"127.0.0.1:{node.port}")
            seconds.append(time.monotonic() - begin)


@pytest.mark.timing
def test_goaktctl_skips_silent_endpoints(folder, silent):
    with Node(folder) as node:
        node.ready()
        endpoints = [f"http://{silent()}" for _ in range(4)]
        node.environment["GOAKTCTL_ENDPOINTS"] = ",".join([*endpoints, node.environment["GOAKTCTL_ENDPOINTS"]])
        begin = time.monotonic()
        node.ctl("ls", "--retries", "0")
        assert time.monotonic() - begin < 15, "less than four connect timeouts of 5 s"

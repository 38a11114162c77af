"""Tests messages, lookups and watches by name whose cached address is outdated, and the eviction of routes and handles."""
import contextlib
import json
import pathlib

import pytest

from support import build
from support.admin import admin_of, metric, post
from support.api import REQUEST_TIMEOUT_MS
from support.cluster import NO_DRAIN, Cluster, three_nodes, wait_for_members
from support.go_peers import report, string
from support.node import Node
from support.ports import free_ports
from support.waiting import eventually

# The commands "tell-many" and "address-many" use 10,000 names each. So many of them exceed the capacity of every table.
FLOOD = 27


@contextlib.contextmanager
def callers(folder):
    """Yields a cluster and its three nodes. Node N has the actor callerN, which executes commands for names."""
    cluster = Cluster(folder, 3, f"--plugin={build.plugin('interop_plugin')}")
    with three_nodes(cluster) as nodes:
        for number, node in enumerate(nodes):
            spawn(node, f"caller{number}", "interop.caller")
        yield cluster, nodes


def spawn(node, name, kind="main.echo"):
    node.ctl("spawn", name, "--kind", kind, "--placement", "local")


def call(nodes, number, command):
    reply = nodes[number].ctl("ask", f"caller{number}", "--string", command, "--ask-timeout", f"{REQUEST_TIMEOUT_MS}ms", "-o", "json")
    return json.loads(reply)["message"]


@pytest.mark.slow
def test_a_name_can_be_spawned_asked_and_stopped_in_rounds_on_different_nodes(folder):
    with callers(folder) as (_, nodes):
        for number in range(12):
            owner, asker, stopper = ((number + step * (1 + number // 3 % 2)) % 3 for step in range(3))
            spawn(nodes[owner], "x")
            assert call(nodes, asker, "ask x") == "re:hi"
            assert call(nodes, stopper, "system-ask x") == "re:hi"
            nodes[stopper].ctl("stop", "x", "-y")
            if number % 2 == 1:
                assert call(nodes, asker, "ask x").endswith("actor not found")
                nodes[stopper].ctl("ask", "x", "--string", "hi", code=3)


@pytest.mark.slow
def test_a_node_with_an_outdated_address_reaches_the_new_actor(folder):
    with callers(folder) as (cluster, nodes):
        def replaced(name):
            """The third node caches the first one, and then the second one has the name."""
            spawn(nodes[0], name)
            assert call(nodes, 2, f"ask {name}") == "re:hi"
            nodes[0].ctl("stop", name, "-y")
            spawn(nodes[1], name)
            return name

        def ask_in_batch(name):
            line = {"to": name, "type": "google.protobuf.StringValue", "message": "hi", "ask": REQUEST_TIMEOUT_MS}
            return post(nodes[2], "/v1/messages", line)[1].get("message")

        assert {"ask": call(nodes, 2, f"ask {replaced('a')}"),
                "system-ask": call(nodes, 2, f"system-ask {replaced('b')}"),
                "batch": ask_in_batch(replaced("c")),
                "find": call(nodes, 2, f"find {replaced('d')}"),
                "where": nodes[2].ctl("api", f"/v1/partitions/lookup?actor={replaced('e')}", "--jq", ".items[].node").split()} == {
                    "ask": "re:hi", "system-ask": "re:hi", "batch": "re:hi",
                    "find": f"goakt://goakt@127.0.0.1:{cluster.remoting[1]}/d", "where": [cluster.id(1)]}


@pytest.mark.slow
def test_a_tell_that_finds_no_actor_corrects_the_address_for_the_next_one(folder):
    with callers(folder) as (_, nodes):
        spawn(nodes[0], "x")
        assert call(nodes, 2, "ask x") == "re:hi"
        call(nodes, 2, "find caller0")
        nodes[0].ctl("stop", "x", "-y")
        spawn(nodes[1], "x")
        call(nodes, 2, "tell x")
        # A cached name is confirmed on the connection of tells, so the response to the tell arrives first.
        call(nodes, 2, "find caller0")
        call(nodes, 2, "tell x")
        eventually("a tell arrives", lambda: report(nodes[1], "x"), 15)


def test_a_watch_that_cannot_begin_ends_with_terminated(folder):
    cluster = Cluster(folder, 3, f"--plugin={build.plugin('interop_plugin')}")
    with cluster.start(0) as node, cluster.start(1) as other:
        spawn(node.ready(), "watcher", "interop.watcher")
        other.ready()
        missing, unreachable = (f"goakt://goakt@127.0.0.1:{port}/ghost" for port in cluster.remoting[1:])
        for address in (missing, unreachable):
            string(node, "watcher", f"watch {address}")
        eventually("both watches end", lambda: set(report(node, "watcher").split()) == {missing, unreachable}, 20)


@pytest.mark.slow
def test_a_watch_of_another_standalone_node_ends_when_that_node_restarts(folder):
    plugin = f"--plugin={build.plugin('interop_plugin')}"
    own_port, port = free_ports(2)
    address = f"goakt://goakt@127.0.0.1:{port}/echo"

    def watched_node(name):
        return Node(folder / name, plugin, f"--remoting.port={port}")

    with Node(folder / "watching", plugin, f"--remoting.port={own_port}") as node:
        node.ready().ctl("spawn", "watcher", "--kind", "interop.watcher")
        with watched_node("first") as first:
            first.ready().ctl("spawn", "echo", "--kind", "main.echo")
            string(node, "watcher", f"watch {address}")
            eventually("the watch is confirmed", lambda: metric(node, "goakt_remoting_system_messages_pending") == 0)
        with watched_node("second") as second:
            second.ready().ctl("spawn", "echo", "--kind", "main.echo")
            assert eventually("the watch ends", lambda: report(node, "watcher"), 30) == address
            assert node.said("the watched actors of a node count as terminated")[0]["reason"] == "it has restarted"


def resident_megabytes(node):
    return int(pathlib.Path(f"/proc/{node.process.pid}/statm").read_text(encoding="ascii").split()[1]) * 4096 / 1e6


@contextlib.contextmanager
def one_caller(folder):
    """Yields a cluster of two nodes, and the first one, which runs alone and does not log dead letters."""
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('interop_plugin')}", "--log.level=warn")
    with cluster.start(0) as node:
        admin_of(node).close()
        spawn(node, "caller0", "interop.caller")
        yield cluster, node


@pytest.mark.release
def test_no_number_of_names_breaks_later_tells(folder):
    with one_caller(folder) as (cluster, node):
        for number in range(FLOOD):
            call([node], 0, f"tell-many n{number}-")
            eventually("the tells are dead letters",
                       lambda told=10_000 * (number + 1): metric(node, 'goakt_dead_letters_total{reason="refused"}') == told)
        resident = resident_megabytes(node)
        with cluster.start(1) as other:
            admin_of(other).close()
            spawn(other, "new")
            call([node], 0, "tell new")
            eventually("the tell arrives", lambda: report(other, "new"), 15)
        assert build.is_sanitized() or resident < 150


@pytest.mark.slow
def test_no_number_of_remote_actors_exhausts_the_handles(folder):
    with one_caller(folder) as (_, node):
        for number in range(FLOOD):
            assert call([node], 0, f"address-many goakt://far@127.0.0.1:9/n{number}-") == "address-many"


@pytest.mark.slow
def test_the_endpoints_of_replaced_nodes_are_freed(folder):
    cluster = Cluster(folder, 3, f"--plugin={build.plugin('interop_plugin')}", "--system.relocation=false", NO_DRAIN)
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0, "--remoting.idle-timeout=2s") as staying:
        spawn(staying.ready(), "caller0", "interop.caller")
        for number in (1, 2):
            with cluster.start(number) as passing:
                wait_for_members(passing.ready(), [cluster.id(0), cluster.id(number)])
                spawn(passing, f"echo{number}")
                # The first node keeps a handle and a cached address, which both refer to the endpoint.
                eventually("the actor replies", lambda number=number: call([staying], 0, f"ask echo{number}") == "re:hi")
                eventually(lambda: metric(staying, "goakt_remoting_endpoints") >= 1)
                passing.stop()
        eventually("no endpoint is left", lambda: metric(staying, "goakt_remoting_endpoints") == 0)

"""Tests spawns of GoAkt (Go) members that reach a goaktd. Only the Go nodes have the kind main.watcher."""
import itertools
import json
import socket

import pytest

from support.actors import actors_of
from support.frames import field, frame
from support.go_peers import GoMember, mixed_cluster
from support.ports import free_ports
from support.waiting import DEADLINE, eventually

pytestmark = pytest.mark.go


def settled_place(node):
    """Returns the remoting address of the goaktd, once the partitions of the map have stopped moving."""
    node.ctl("wait", "cluster", "--for", "settled", "--stable", "1s")
    [member] = json.loads(node.ctl("members", "--impl", "cpp", "-o", "json"))["items"]
    return f"127.0.0.1:{member['remotingPort']}"


def test_a_goaktd_redirects_kinds_that_it_lacks_and_refuses_names_that_it_has(folder):
    with mixed_cluster(folder, "goaktd") as (node, go):
        ours = settled_place(node)
        for i in range(4):
            assert go.place in go.asks("place-watcher", f"w{i}", event="spawned")["address"]

        go.does("client-spawn", ours, "once")
        assert actors_of(node) == ["once"]
        with pytest.raises(AssertionError, match="already exists"):
            go.does("client-spawn", ours, "once")


def test_a_singleton_runs_on_the_oldest_member_that_has_its_kind(folder):
    with mixed_cluster(folder, "goaktd") as (node, go), GoMember(go.seed, *free_ports(1)) as younger:
        node.ctl("wait", "nodes", "--for", "members=3")
        settled_place(node)
        address = f"goakt://mixed@{go.place}/single"
        for member in (younger, younger, go):
            assert member.asks("singleton-watcher", "single", event="spawned")["address"] == address
        names = (f"ours{number}" for number in itertools.count())

        def spawn_twice():
            for name in 2 * [next(names)]:
                made = json.loads(node.ctl("spawn", name, "--kind", "main.watcher", "--singleton", "-o", "json"))
                assert made["address"] == f"goakt://mixed@{go.place}/{name}"
        # GoAkt 4.2.13 can notice a join late, and then writes its records again, without the mark of a singleton.
        eventually(spawn_twice)

        go.asks("spawn", "echo")
        eventually("its record", lambda: younger.finds("echo"))
        with pytest.raises(AssertionError, match="already exists"):
            younger.asks("singleton-watcher", "echo")


def test_an_actor_with_an_unknown_option_moves_to_a_go_node(folder):
    """The record goes to the Go node in a relocation request, which GoAkt 4.2.13 does not know."""
    with mixed_cluster(folder, "goaktd") as (node, go):
        relocatable, unknown = bytes([4 << 3, 1]), field(15, b"option")
        record = field(1, b"goakt://mixed@127.0.0.1:1/newer") + field(2, b"main.echo") + relocatable + unknown
        with socket.create_connection(settled_place(node).rsplit(":", 1), DEADLINE) as leader:
            leader.sendall(frame("internalpb.RelocateBatchRequest", field(1, b"127.0.0.1:1") + field(2, record)))
            assert b"RelocateBatchResponse" in leader.recv(4096)
        assert actors_of(node) == ["newer"]
        node.ctl("drain", "self", "--accept-losses", "-y")
        assert go.place in go.finds("newer")

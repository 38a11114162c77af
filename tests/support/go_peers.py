"""Nodes that run GoAkt (Go), and clusters of both kinds of nodes. tests/interop/goakt-peer describes the commands."""
import contextlib
import json
import os
import queue
import subprocess
import threading
import time

import pytest

from support import build, parts
from support.node import Node
from support.ports import free_ports
from support.waiting import DEADLINE, eventually

# GoAkt 4.2.13 keeps one copy of each record.
GO_REPLICAS = "--cluster.replica-count=1"


def peer_program(name, variable):
    """Returns the program that the environment variable names, or else the one beside the build folder."""
    parts.needs("go")
    if os.environ.get(variable):
        return os.environ[variable]
    program = build.folder.parent / "peers" / name
    if not program.exists():
        pytest.skip(f"{name} has not been built (scripts/test peers, which needs Go)")
    return program


class Peer:
    """The Go node. A thread reads its events."""

    def __init__(self, *flags, environment=None, **process):
        self.process = subprocess.Popen([peer_program("goakt-peer", "GOAKT_PEER"), *flags], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True, env={**os.environ, **(environment or {})}, **process)
        self.events = queue.Queue()
        self.thread = threading.Thread(target=self.read)
        self.thread.start()
        started = self.wait("started")
        self.place = f"{started['host']}:{started['port']}"
        self.kind = started["kind"]
        self.discovered = started.get("discovered", "").split()

    def read(self):
        for line in self.process.stdout:
            self.events.put(json.loads(line))
        self.events.put({"event": "ended"})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait(DEADLINE)
        self.thread.join(DEADLINE)
        self.process.stdin.close()
        self.process.stdout.close()

    def wait(self, *events):
        """Returns the next event with one of these names and discards earlier events."""
        end = time.monotonic() + DEADLINE
        while time.monotonic() < end:
            try:
                one = self.events.get(timeout=1)
            except queue.Empty:
                continue
            if one["event"] in events:
                return one
            assert one["event"] not in ("error", "fatal", "ended"), f"the peer: {one}"
        raise AssertionError(f"the peer: no {events[0]} within {DEADLINE} s")

    def does(self, command, place, *words, event="done"):
        host, port = place.rsplit(":", 1)
        self.process.stdin.write(" ".join([command, host, port, *words]) + "\n")
        self.process.stdin.flush()
        found = self.wait(event, "done")
        if found["event"] != "done":
            self.wait("done")
        # An event that another node causes can come before or after the end of the command.
        return found if found["event"] == event else self.wait(event)


class GoMember(Peer):
    """A member that runs GoAkt. The methods are about actors that it finds by name in the cluster."""

    def __init__(self, seed, gossip, *flags):
        self.seed = seed
        remoting, peers = free_ports(2)
        super().__init__("-name", "mixed", "-port", str(remoting), "-cluster", f"{gossip},{peers},{seed}", *flags)

    def asks(self, command, name, text="", event="done"):
        return self.does(command, "cluster:0", name, *([text] if text else []), event=event)

    def finds(self, name):
        return self.asks("lookup", name, event="found")["address"]


@contextlib.contextmanager
def mixed_cluster(folder, leader, *flags, go_flags=()):
    """A cluster of a goaktd and a Go node. The older one is the leader."""
    ours, peers, remoting, theirs = free_ports(4)
    seed = f"127.0.0.1:{theirs if leader == 'go' else ours}"
    flags = ("--system.name=mixed", f"--plugins.load={build.plugin('interop_plugin')}", "--cluster.enabled=true", GO_REPLICAS,
             f"--discovery.static.hosts={seed}", f"--cluster.discovery-port={ours}", f"--cluster.peers-port={peers}",
             f"--remoting.port={remoting}", *flags)
    with contextlib.ExitStack() as stack:
        if leader == "go":
            go = stack.enter_context(GoMember(seed, theirs, *go_flags))
            node = stack.enter_context(Node(folder, *flags)).ready()
        else:
            node = stack.enter_context(Node(folder, *flags)).ready()
            go = stack.enter_context(GoMember(seed, theirs, *go_flags))
        node.said("member joined")
        eventually("both are healthy", lambda: len(json.loads(node.ctl("members", "-o", "json"))["items"]) == 2)
        [oldest] = [one for one in json.loads(node.ctl("members", "-o", "json"))["items"] if one.get("leader")]
        assert (oldest["id"] == f"127.0.0.1:{peers}") == (leader != "go"), "goaktd leads"
        yield node, go


class GoNode(Peer):
    """A member of the datacenter `go`."""

    def __init__(self, plane, gossip, seed, *flags):
        remoting, peers = free_ports(2)
        super().__init__("-name", "theirs", "-port", str(remoting), "-cluster", f"{gossip},{peers},127.0.0.1:{seed}",
                         "-datacenter", f"go,{plane.url}", *flags)

    def endpoints_of(self, datacenter):
        return self.does("endpoints", "cluster:0", datacenter, event="listed")["endpoints"].split()

    def spawn_in(self, name, datacenter):
        """Returns the address of the new actor, or the error."""
        return self.does("spawn-in", "cluster:0", name, datacenter, event="placed")["result"]


def start_go_nodes(stack, plane, *flags):
    """Returns the leader and another node: GoAkt registers a datacenter only when its members change."""
    ports = free_ports(2)
    return [stack.enter_context(GoNode(plane, port, ports[0], *flags)) for port in ports]


def string(node, actor, text, *flags):
    """Returns the reply of the actor to a text."""
    return json.loads(node.ctl(*flags, "ask", actor, "--string", text, "-o", "json"))["message"]


def report(node, actor, *flags):
    return json.loads(node.ctl(*flags, "ask", actor, "--type", "google.protobuf.Empty", "-o", "json"))["message"]


def news_of(node):
    return [json.loads(line)["message"] for line in (node.folder / "news").read_text(encoding="utf-8").splitlines()]

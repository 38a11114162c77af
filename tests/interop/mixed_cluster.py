#!/usr/bin/env python3
"""mixed_cluster.py GOAKTD GOAKTCTL PLUGIN.so: tests clusters of goaktd and GoAkt (Go) nodes, whichever is the leader.
GOAKT_PEER, or else GOAKT_BUILT_PEER, is the program of the Go node (see goakt-peer/); without it, the tests are skipped.
"""
import contextlib
import json
import os
import signal
import sys

import goakt_nodes
from goakt_nodes import Peer, daemon, string
from run import Node, contains, equal, eventually, free_ports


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
def cluster(folder, leader, *flags):
    """A cluster of a goaktd and a Go node. The older one is the leader."""
    ours, peers, remoting, theirs = free_ports(4)
    seed = f"127.0.0.1:{theirs if leader == 'go' else ours}"
    flags = ("--system.name=mixed", f"--plugins.load={daemon.PLUGIN}", "--cluster.enabled=true",
             f"--discovery.static.hosts={seed}", f"--cluster.discovery-port={ours}", f"--cluster.peers-port={peers}",
             f"--remoting.port={remoting}", *flags)
    with contextlib.ExitStack() as stack:
        if leader == "go":
            go = stack.enter_context(GoMember(seed, theirs))
            node = stack.enter_context(Node(folder, *flags)).ready()
        else:
            node = stack.enter_context(Node(folder, *flags)).ready()
            go = stack.enter_context(GoMember(seed, theirs))
        node.said("member joined")
        eventually("both are healthy", lambda: len(json.loads(node.ctl("members", "-o", "json"))["items"]) == 2)
        [oldest] = [one for one in json.loads(node.ctl("members", "-o", "json"))["items"] if one.get("leader")]
        equal("goaktd leads", oldest["id"] == f"127.0.0.1:{peers}", leader != "go")
        yield node, go


def use_each_other(node, go):
    node.ctl("spawn", "ours", "--kind", "main.echo")
    contains("found by the Go node", go.finds("ours"), "/ours")
    equal("asked by the Go node", go.asks("ask", "ours", "hi", event="answer")["text"], "re:hi")
    go.asks("spawn", "theirs", event="spawned")
    equal("asked by goaktd", string(node, "theirs", "hi"), "re:hi")
    contains("one owner", node.ctl("spawn", "theirs", "--kind", "main.echo", code=4), "already-exists")
    contains("all actors", go.asks("list", "all", event="actors")["names"], "ours theirs")
    places = {go.asks("spawn", f"placed{i}", "round-robin", event="spawned")["address"].split("/")[2] for i in range(4)}
    equal("nodes that got actors", len(places), 2)
    node.ctl("kill", "theirs", "-y")
    # GoAkt removes the record after it has responded.
    eventually("stopped by goaktd", lambda: go.finds("theirs") == "")
    go.asks("stop", "ours")
    contains("stopped by the Go node", node.ctl("get", "ours", code=3), "actor-not-found")


def test_actors_are_found_by_name_if_goaktd_leads(folder):
    with cluster(folder, "goaktd") as (node, go):
        use_each_other(node, go)


def test_actors_are_found_by_name_if_goakt_leads(folder):
    with cluster(folder, "go") as (node, go):
        use_each_other(node, go)


def actors_here(node):
    return [actor["name"] for actor in json.loads(node.ctl("ls", "-o", "json"))["items"]]


def names_stored_by(node):
    """Names whose records are in the memory of the goaktd. GoAkt 4.2.13 has no copies of the others: it does not start
    with more than one replica."""
    def is_here(name):
        # The list is empty if a Go node has the partition.
        listed = node.ctl("cluster", "partitions", "--name", name, "-o", "json")
        return json.JSONDecoder().raw_decode(listed)[0]["items"]

    names = [f"a{i}" for i in range(20)]

    def is_distributed():
        first = list(map(is_here, names))
        return not all(first) and first == list(map(is_here, names))
    eventually("the Go node has its partitions", is_distributed)
    return set(filter(is_here, names))


def test_actors_of_a_go_node_that_leaves_continue(folder):
    with cluster(folder, "goaktd") as (node, go):
        for i in range(5):
            go.asks("spawn", f"a{i}", event="spawned")
        go.asks("leave", "all")
        eventually("the actors run on goaktd", lambda: {f"a{i}" for i in range(5)} <= set(actors_here(node)))


def test_actors_of_a_go_node_that_is_killed_continue(folder):
    with cluster(folder, "goaktd") as (node, go):
        names = names_stored_by(node)
        for name in names:
            go.asks("spawn", name, event="spawned")
        names &= names_stored_by(node)
        go.process.kill()
        eventually("the actors run on goaktd", lambda: names <= set(actors_here(node)))


def test_actors_of_a_go_node_continue_on_both_kinds_of_nodes(folder):
    with cluster(folder, "goaktd") as (node, go), GoMember(go.seed, *free_ports(1)) as other:
        eventually("all have joined", lambda: len(json.loads(node.ctl("members", "-o", "json"))["items"]) == 3)
        names = [f"a{i}" for i in range(8)]
        for name in names:
            go.asks("spawn", name, event="spawned")
        go.asks("leave", "all")

        def places():
            return {other.finds(name).partition("@")[2].partition("/")[0] for name in names}
        eventually("the actors run on the two others", lambda: other.place in places() and "" not in places()
                   and go.place not in places() and set(actors_here(node)) & set(names))
        equal("asked", {other.asks("ask", name, "hi", event="answer")["text"] for name in names}, {"re:hi"})


def test_actors_of_the_last_goaktd_continue_on_a_go_node(folder):
    with cluster(folder, "go", "--shutdown.drain=false") as (node, go):
        node.ctl("spawn", "moves", "--kind", "main.echo")
        node.send(signal.SIGTERM)
        node.ends(0)
        eventually("the actor runs on the Go node", lambda: go.place in go.finds("moves"))
        equal("it works", go.asks("ask", "moves", "hi", event="answer")["text"], "re:hi")


if __name__ == "__main__":
    if not os.access(goakt_nodes.PEER, os.X_OK):
        print("SKIPPED: there is no real GoAkt to test with; ctest -R interop.goakt-peer says why")
        sys.exit(77)
    daemon.run_tests(globals(), "goakt-mixed-")

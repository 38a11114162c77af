"""Tests grains in clusters of two goaktd and two GoAkt (Go) nodes, and GoAkt's client.

All nodes have the kind main.sharedgrain, which replies with its node and its number of tells. Only Go nodes have main.echograin.
"""
import contextlib
import itertools

import pytest

from support import build
from support.api import REQUEST_TIMEOUT_MS
from support.cluster import CRASH_DETECTION, Cluster, members, wait_for_members
from support.go_peers import GO_REPLICAS, GoMember, Peer, report, string
from support.node import Node
from support.ports import free_ports
from support.waiting import eventually

pytestmark = pytest.mark.go
PLUGIN = f"--plugins.load={build.plugin('interop_plugin')}"


class Go(GoMember):
    """A Go member. It has the same methods as Cpp."""

    def __init__(self, _, seed, gossip):
        super().__init__(seed, gossip)

    def activate(self, grain, strategy="local"):
        self.asks("activate", grain, strategy)

    def tell(self, grain):
        self.asks("tell-grain", grain, "note")

    def ask(self, grain):
        return self.asks("ask-grain", grain, "hi", event="answer")["text"]


class Cpp(Node):
    """A goaktd member."""

    def __init__(self, folder, seed, gossip):
        peers, remoting = free_ports(2)
        self.place, self.caller = f"127.0.0.1:{remoting}", f"caller{remoting}"
        super().__init__(folder, "--system.name=mixed", PLUGIN, "--cluster.enabled=true", GO_REPLICAS, f"--discovery.static.hosts={seed}",
                         f"--cluster.discovery-port={gossip}", f"--cluster.peers-port={peers}", f"--remoting.port={remoting}",
                         "--cluster.roles=cpp")

    def activate(self, grain):
        self.ask(grain)

    def tell(self, grain):
        string(self, self.caller, f"tell-grain {grain}")

    def ask(self, grain):
        return string(self, self.caller, f"ask-grain {grain}")


@contextlib.contextmanager
def cluster_of(folder, *kinds):
    """The first member is the leader."""
    ports = free_ports(len(kinds))
    with contextlib.ExitStack() as stack:
        nodes = []
        for kind, port in zip(kinds, ports):
            nodes.append(stack.enter_context(kind(folder / str(port), f"127.0.0.1:{ports[0]}", port)))
            if kind is Cpp:
                nodes[-1].ready()
        ours = [node for node in nodes if isinstance(node, Cpp)]
        for node in ours:
            eventually("all have joined", lambda node=node: len(members(node)) == len(nodes))
        ours[0].ctl("wait", "cluster", "--for", "settled", "--stable", "1s", "--wait-timeout", f"{REQUEST_TIMEOUT_MS}ms")
        for node in ours:
            node.ctl("spawn", node.caller, "--kind", "interop.caller", "--placement", "local")
        yield nodes


def test_members_of_both_kinds_call_and_place_each_others_grains(folder):
    with cluster_of(folder, Cpp, Go, Cpp, Go) as nodes:
        cpp, go, _, other_go = nodes
        for owner in (go, cpp):
            grain = f"main.sharedgrain/of-{type(owner).__name__}"
            owner.activate(grain)
            for notes, caller in enumerate(nodes, 1):
                caller.tell(grain)
                assert caller.ask(grain) == f"{owner.place} {notes}"
            # After an error of the owner, GoAkt would remove the record and activate the grain itself.
            for caller in (go, other_go, go):
                caller.activate(grain, "round-robin")
            assert [caller.ask(grain) for caller in nodes] == 4 * [f"{owner.place} 4"]

        places, spread = set(), (f"main.sharedgrain/spread{number}" for number in itertools.count())

        def has_used_all_nodes():
            go.activate(grain := next(spread), "round-robin")
            [answer] = {caller.ask(grain) for caller in (go, cpp)}
            places.add(answer.split()[0])
            return places == {node.place for node in nodes}
        eventually("GoAkt places grains on all nodes", has_used_all_nodes)

        # Half of these requests go to a goaktd, which lacks the kind.
        for strategy, number in itertools.product(("round-robin", "random"), range(12)):
            caller, grain = (go, other_go)[number // 6], f"main.echograin/{strategy}{number}"
            caller.activate(grain, strategy)
            assert caller.ask(grain) == "hi"
        go.activate("main.echograin/with-options", "marked")
        assert go.ask("main.echograin/with-options") == "marked"
        assert cpp.ask("main.echograin/random0") == cpp.ask("main.echograin/user@example.com") == "hi"
        assert go.does("client-ask-grain", cpp.place, "main.echograin/new", "hi", event="answer")["text"] == "hi"
        assert cpp.ask("main.ghost/1") == "grain type is not registered"


def test_grains_of_killed_members_are_activated_by_their_next_call(folder):
    with cluster_of(folder, Cpp, Go, Cpp, Go) as (cpp, go, *victims):
        # Most of their records are on the other nodes, and outlive them.
        calls = [(caller, victim, f"main.sharedgrain/{type(caller).__name__}-{type(victim).__name__}{number}")
                 for caller in (cpp, go) for victim in victims for number in range(4)]
        for caller, victim, grain in calls:
            victim.activate(grain)
        for caller, victim, grain in calls:
            assert caller.ask(grain) == f"{victim.place} 0"
        for victim in victims:
            victim.process.kill()

        def check_activations():
            for caller, _, grain in calls:
                assert caller.ask(grain) == f"{caller.place} 0", grain
        eventually(check_activations, deadline=CRASH_DETECTION)


def test_the_client_of_goakt_calls_a_cluster_of_goaktd_nodes(folder):
    cluster = Cluster(folder, 2, PLUGIN)
    cluster.seeds = cluster.gossip[:1]
    places = [f"127.0.0.1:{port}" for port in cluster.remoting]
    with Peer() as go, cluster.start(0) as first, first.ready() and cluster.start(1) as second:
        for node in (first, second):
            wait_for_members(node.ready(), [cluster.id(0), cluster.id(1)])
        go.does("client-spawn", places[0], "echo")
        for notes, place in enumerate(places, 1):
            go.does("client-tell", place, "echo", f"told{notes}")
            assert go.does("client-ask", place, "echo", "hi", event="answer")["text"] == "re:hi"
            go.does("client-tell-grain", place, "main.sharedgrain/one", "note")
            assert go.does("client-ask-grain", place, "main.sharedgrain/one", "hi", event="answer")["text"] == f"{places[0]} {notes}"
        assert report(first, "echo") == "told1 told2"
        with pytest.raises(AssertionError, match="grain type is not registered"):
            go.does("client-ask-grain", places[0], "main.ghost/one", "hi")

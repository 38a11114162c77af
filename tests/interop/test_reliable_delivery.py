"""Tests reliable delivery between goaktd and GoAkt (Go) nodes, which both have the kinds main.producer and main.consumer.

These tests require a GoAkt after 4.4.3, and a peer that was built with the tag `reliable`.
"""
import contextlib
import itertools

import pytest

from interop import test_departures
from interop.test_departures import RELOCATION, cluster, only, pytestmark  # noqa: F401
from support import build
from support.go_peers import GoMember, Peer, string
from support.map_client import MapClient
from support.node import Node
from support.waiting import eventually


class GoFlows:
    def start(self, name, *words):
        """The words are ROLE (to, to-workers, from), PEER, and the peer's node if there is no cluster."""
        self.asks("endpoint", name, " ".join(words))

    def produce(self, name, first, last, padding=0):
        self.asks("tell", name, f"{first} {last} {padding}")

    def received(self, name):
        return self.asks("ask", name, "report", event="answer")["text"].split()

    def end(self, name):
        self.asks("stop", name)


class CppFlows:
    def start(self, name, *words):
        spawner = f"flows-{self.process.pid}"
        if spawner not in self.ctl("ls", "--node", "self"):
            self.ctl("spawn", spawner, "--kind", "interop.flows", "--placement", "local")
        string(self, spawner, " ".join((name, *words)))

    def produce(self, name, first, last, padding=0):
        self.ctl("send", name, "--string", f"{first} {last} {padding}")

    def received(self, name):
        return string(self, name, "report").split()

    def end(self, name):
        self.ctl("stop", name, "--yes")


class Go(GoFlows, test_departures.Go):
    pass


class Cpp(CppFlows, test_departures.Cpp):
    pass


class LoneGo(GoFlows, Peer):
    asks = GoMember.asks


class LoneCpp(CppFlows, Node):
    pass


def numbers(first, last):
    return [str(number) for number in range(first, last + 1)]


@contextlib.contextmanager
def without_cluster(folder):
    with LoneCpp(folder, "--system.name=mixed", "--remoting.port=0", f"--plugins.load={build.plugin('interop_plugin')}") as node, \
            LoneGo("-name", "mixed") as go:
        node.place = node.ready().lines("goaktd ready")[0]["node"]
        yield node, go


@pytest.mark.parametrize("is_clustered", [False, True], ids=["remoting", "cluster"])
def test_messages_and_chunks_arrive_in_order_and_once_in_both_directions(folder, is_clustered):
    with cluster(folder, (Cpp, Go)) if is_clustered else without_cluster(folder) as members:
        for flow, (sender, receiver) in enumerate(itertools.permutations(members)):
            producer, consumer = f"producer{flow}", f"consumer{flow}"
            sender.start(producer, "to", consumer, *([] if is_clustered else [receiver.place]))
            receiver.start(consumer, "from", producer, *([] if is_clustered else [sender.place]))
            expected = []
            for first, last, padding in ((1, 10_000, 0), (10_001, 10_003, 20 << 20), (10_004, 10_100, 0)):
                sender.produce(producer, first, last, padding)
                expected += [f"{number}+{padding}" if padding else number for number in numbers(first, last)]
                eventually("all arrive", lambda: len(receiver.received(consumer)) >= len(expected))
                assert receiver.received(consumer) == expected


@pytest.mark.parametrize("kind", [Cpp, Go], ids=["goaktd_produces", "go_produces"])
def test_workers_of_both_kinds_share_the_messages_and_one_takes_over(folder, kind):
    with cluster(folder, (Cpp, Go)) as members:
        [near], [far] = only(kind, members), [member for member in members if not isinstance(member, kind)]
        near.start("producer", "to-workers")
        near.start("near", "from", "producer")
        far.start("far", "from", "producer")
        last = 0

        def produce_more():
            nonlocal last
            near.produce("producer", last + 1, last := last + 200)
            eventually("all arrive", lambda: len({*near.received("near"), *far.received("far")}) == last)
            return near.received("near") and far.received("far")
        eventually("both workers get messages", produce_more)
        assert sorted(near.received("near") + far.received("far"), key=int) == numbers(1, last), "each once"

        # This GoAkt does not notify watchers on other nodes, so goaktd has to notice the silence.
        far.end("far")
        near.produce("producer", last + 1, last + 200)
        eventually("the other worker gets all", lambda: set(numbers(last + 1, last + 200)) <= set(near.received("near")))


def test_consumers_that_goakt_places_on_a_goaktd_run_there(folder):
    with cluster(folder, (Cpp, Go)) as (node, go):
        consumers = [f"consumer{flow}" for flow in range(4)]
        for consumer in consumers:
            go.start(f"of-{consumer}", "to", consumer)
            go.asks("place-endpoint", consumer, f"from of-{consumer}")
            go.produce(f"of-{consumer}", 1, 100)
        assert node.running(consumers)
        eventually("all arrive", lambda: all(go.received(consumer) == numbers(1, 100) for consumer in consumers))


def controllers_with_records(node, controllers):
    [leader] = [member["id"] for member in node.json("members")["items"] if member.get("leader")]
    with MapClient(int(leader.rsplit(":", 1)[1])) as client:
        return [name for name in controllers if isinstance(client.ask("dm.get", "goakt.dmap", f"actors::{name}"), bytes)]


@pytest.mark.parametrize("is_killed", [False, True], ids=["leaves", "killed"])
@pytest.mark.parametrize("kinds", [(*first, last) for first in ((Cpp, Go), (Go, Cpp)) for last in (Cpp, Go)],
                         ids=lambda kinds: f"{kinds[0].__name__}_leads-{kinds[2].__name__}_departs".lower())
def test_flows_continue_in_both_directions_when_a_member_departs(folder, kinds, is_killed):
    with cluster(folder, kinds) as (*staying, departing):
        [node], [go] = only(Cpp, staying), only(Go, staying)
        other = go if isinstance(departing, Cpp) else node
        # Several, so that members of both kinds get some.
        flows = [(f"producer{number}", f"consumer{number}", *ends)
                 for number, ends in enumerate(3 * [(other, departing), (departing, other)])]
        controllers, moving = [], []
        for producer, consumer, sender, receiver in flows:
            sender.start(producer, "to", consumer)
            receiver.start(consumer, "from", producer)
            sender.produce(producer, 1, 100)
            role, name = ("Producer", producer) if sender is departing else ("Consumer", consumer)
            moving.append(name)
            controllers.append(f"GoAktReliable{role}Controller-{departing.incarnation(name)}")
        eventually("all arrive", lambda: all(node.received(flow[1]) == numbers(1, 100) for flow in flows))
        assert controllers_with_records(node, controllers) == controllers

        if is_killed:
            departing.process.kill()
        else:
            departing.leave()
        # The first window of these goes to a consumer that no longer exists.
        for producer, _, sender, _ in flows:
            if sender is other:
                sender.produce(producer, 101, 300)
        eventually(lambda: test_departures.check_each_runs_once(staying, moving), deadline=RELOCATION)
        for producer, _, sender, _ in flows:
            if sender is departing:
                eventually(lambda producer=producer: node.produce(producer, 101, 300))

        def check():
            for flow in flows:
                assert [number for number in node.received(flow[1]) if int(number) > 100] == numbers(101, 300), flow[1]
            assert controllers_with_records(node, controllers) == []
        eventually(check)

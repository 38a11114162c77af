"""Tests reliable delivery between processes. The kinds are in durable_plugin/flows.h."""
import contextlib
from urllib.parse import quote

import pytest

from support import build
from support.admin import admin_of, create_actor, get, request
from support.certificates import issue_certificate, make_authority, tls_flags
from support.cluster import CRASH_DETECTION, Cluster, members, three_nodes, wait_for_members, wait_for_partitions
from support.findings import check_says, findings
from support.postgres import Postgres
from support.waiting import DEADLINE, becomes, eventually


def cluster_of(folder, size, *flags):
    return Cluster(folder, size, f"--plugin={build.plugin('durable_plugin')}", "--state.timeout=60s", *flags)


def try_ask(node, receiver, message_type, **message):
    """Asks an actor, or the grain KIND/NAME. Returns the reply, or None after an error."""
    path = f"/v1/{'grains' if '/' in receiver else 'actors'}/{receiver}/ask"
    status, reply = request(node, "POST", path, {"type": f"durable.{message_type}", "message": message, "timeoutMs": 30_000})
    return (reply or {}).get("message") or {} if status in (200, 204) else None


def ask(node, receiver, message_type, **message):
    """As try_ask(), until it succeeds."""
    return eventually(f"{receiver} answers {message_type}", lambda: (
        reply := try_ask(node, receiver, message_type, **message)) is not None and [reply])[0]


def produce(node, producer, count):
    """Does not wait for the demand."""
    assert request(node, "POST", f"/v1/actors/{producer}/messages", {"type": "durable.Produce", "message": {"upTo": count}})[0] == 202


def start(node, name, kind, window=50, **peer):
    spawner = f"spawner-of-{name}"
    create_actor(node, {"name": spawner, "kind": "flow.spawner", "relocatable": False, "ifAbsent": True})
    ask(node, spawner, "StartEndpoint", name=name, kind=f"flow.{kind}", window=window, **peer)


def start_held(node, name, producer, window):
    """Starts a consumer that rejects all messages until it is released, restarted or moved."""
    start(node, name, "sink", window, **{"from": producer})
    ask(node, name, "Hold", on=True)


def received(node, name):
    return ask(node, name, "Get").get("received", [])


def numbers(count):
    return list(range(1, count + 1))


def flow_metric(node, name, endpoint):
    """Returns None if the endpoint does not run on the node."""
    lines = get(node, "/metrics")[1].splitlines()
    return next((float(line.split()[-1]) for line in lines if line.startswith(f'goakt_flow_{name}{{endpoint="{endpoint}",')), None)


def wait_for_metric(node, name, endpoint, value):
    eventually(f"{name} of {endpoint} is {value}", lambda: flow_metric(node, name, endpoint) == value)


def check_order(here, there):
    start(there, "ordered-sink", "sink", **{"from": "ordered"})
    start(here, "ordered", "source", to="ordered-sink")
    produce(here, "ordered", 10_000)
    wait_for_metric(here, "confirmed_total", "ordered", 10_000)
    assert received(here, "ordered-sink") == numbers(10_000)


def check_back_pressure(here, there):
    start(here, "pressed", "source", to="pressed-sink")
    start_held(there, "pressed-sink", "pressed", window=7)
    produce(here, "pressed", 100)
    wait_for_metric(here, "unconfirmed", "pressed", 7)
    eventually("the first message is repeated", lambda: flow_metric(there, "failed_attempts_total", "pressed-sink") >= 2)
    becomes(lambda: flow_metric(here, "unconfirmed", "pressed"), 7)
    ask(here, "pressed-sink", "Hold", on=False)
    wait_for_metric(here, "confirmed_total", "pressed", 100)
    assert received(here, "pressed-sink") == numbers(100)


@contextlib.contextmanager
def worker_with_messages(here, there, name):
    """The worker NAME-held on `there` has messages. After the block, all messages must be handled."""
    start(here, name, "source")
    start(here, f"{name}-free", "sink", **{"from": name})
    start_held(there, f"{name}-held", name, window=5)
    wait_for_metric(here, "peers", name, 2)
    produce(here, name, 200)
    eventually("the worker has messages", lambda: flow_metric(there, "failed_attempts_total", f"{name}-held"))
    yield
    wait_for_metric(here, "confirmed_total", name, 200)

    def look():
        # A worker that has moved may have taken some of them.
        moved = try_ask(here, f"{name}-held", "Get") or {}
        assert sorted({*received(here, f"{name}-free"), *moved.get("received", [])}) == numbers(200)
    eventually(look)


@pytest.mark.slow
def test_flows_keep_order_and_back_pressure_and_lose_nothing_in_a_stop_a_drain_and_a_kill(folder):
    make_authority(folder)
    issue_certificate(folder, "node")
    cluster = cluster_of(folder, 3, f"--state.sqlite.path={folder}/state.db", *tls_flags(folder, "node"))
    cluster.seeds = cluster.gossip[:1]
    with three_nodes(cluster) as (first, second, third):
        check_order(first, second)
        check_back_pressure(first, second)
        with worker_with_messages(first, second, "stopped"):
            first.ctl("stop", "stopped-held", "--yes")

        start(second, "moving", "source", to="moving-sink")
        start_held(first, "moving-sink", "moving", window=5)
        produce(second, "moving", 5)
        wait_for_metric(second, "unconfirmed", "moving", 5)
        with worker_with_messages(first, second, "drained"):
            second.ctl("drain", "self", "--accept-losses", "-y")
            ask(first, "moving-sink", "Hold", on=False)
        eventually("the messages of the producer that has moved", lambda: len(received(first, "moving-sink")) >= 5)
        assert list(dict.fromkeys(received(first, "moving-sink"))) == numbers(5)

        with worker_with_messages(first, third, "killed"):
            third.kill()


class DurableFlow:
    """The book `orders` produces for the outbox `out`, whose consumer `in` forwards to the book `out`."""

    def __init__(self, stack, folder):
        database = stack.enter_context(Postgres(folder))
        self.stack = stack
        self.cluster = cluster_of(folder, 3, "--remoting.insecure=true", "--state.engine=postgres", f"--state.postgres.url={database.url}")
        # The first node would wait for the other seeds, which a node needs only when it starts again.
        self.cluster.seeds = self.cluster.gossip[:1]
        self.nodes = dict(enumerate(stack.enter_context(three_nodes(self.cluster))))
        self.cluster.seeds = self.cluster.gossip
        self.count = 0

    def any_node(self):
        return next(iter(self.nodes.values()))

    def produce(self, count, **more):
        self.count += count
        ask(self.any_node(), "flow.book/orders", "Produce", upTo=self.count, outbox="out", **more)

    def stored(self):
        status, page = request(self.any_node(), "GET", "/v1/state/messages?to=goakt.outbox/out")
        assert status == 200, page
        return page["items"]

    def applied(self):
        return received(self.any_node(), "flow.book/out")

    def kill_node_of(self, endpoint):
        """Kills it while messages flow. Starts it again, which ends the hold-off of the actors that it has just taken over."""
        def host():
            return next(([number] for number, node in self.nodes.items() if flow_metric(node, "peers", endpoint)), None)
        [number] = eventually(f"{endpoint} is connected", host)
        before = len(self.applied())
        self.produce(300)  # more than one fetch
        eventually("messages flow", lambda: len(self.applied()) > before)
        self.nodes.pop(number).kill()
        eventually("the crash is noticed", lambda: all(
            self.cluster.id(number) not in members(node) for node in self.nodes.values()), CRASH_DETECTION)
        self.start_again(number)
        eventually(f"{endpoint} is connected again", host, CRASH_DETECTION)

    def start_again(self, number):
        self.nodes[number] = self.stack.enter_context(self.cluster.start(number))
        admin_of(self.nodes[number]).close()  # Its log still says that the killed process was ready.
        for node in self.nodes.values():
            wait_for_members(node, [self.cluster.id(each) for each in self.nodes])
        wait_for_partitions(*self.nodes.values())

    def check(self, without=()):
        eventually("the outbox is empty", lambda: not self.stored())
        assert self.applied() == [number for number in numbers(self.count) if number not in without]


@pytest.mark.slow
def test_each_durable_message_takes_effect_once_while_either_node_is_killed(folder):
    with contextlib.ExitStack() as stack:
        flow = DurableFlow(stack, folder)
        first, second, third = flow.nodes.values()

        # Messages wait for their outbox, and an operator's change fences it.
        flow.produce(3, refused=3)
        start(second, "out", "outbox", to="in")
        rows = flow.stored()
        assert [(row["from"], row["message"]["number"]) for row in rows] == [("flow.book/orders", number) for number in numbers(3)]
        assert request(first, "DELETE", f"/v1/state/messages/{quote(rows[1]['id'], safe='')}")[0] == 204
        start(third, "in", "inbox", **{"from": "out"})
        flow.produce(1)
        eventually("the outbox is empty", lambda: not flow.stored())
        # The outbox may have read the dropped message before. The rejection of the next one is final.
        without = {2, 3} - set(flow.applied())
        assert 3 in without and flow_metric(third, "dead_letters_total", "in") == 1

        for endpoint in ("out", "in"):
            flow.kill_node_of(endpoint)
            flow.check(without)


@pytest.mark.slow(minutes=0.5)
def test_a_misspelt_peer_is_a_finding_until_an_actor_has_that_name(folder):
    with cluster_of(folder, 1, "--remoting.insecure=true", f"--state.sqlite.path={folder}/state.db").start(0) as node:
        start(node.ready(), "checkout", "source", to="biling")
        check_says(node, {"flow-waiting": "checkout has waited for its consumer biling"}, deadline=20 + DEADLINE)
        start(node, "biling", "sink", **{"from": "checkout"})
        eventually("the finding ends", lambda: all(one["check"] != "flow-waiting" for one in findings(node)))

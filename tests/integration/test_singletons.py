"""Tests singletons, and schedules that fire once for a whole cluster."""
import contextlib
import datetime
import json

import pytest

from support.actors import actors_of, places
from support.admin import schedule_on_node
from support.cluster import CRASH_DETECTION, NO_DRAIN, Cluster, events, rows, three_nodes, wait_for_members
from support.etcd import SHORT_LEASE
from support.waiting import becomes, eventually


def check_singletons(cluster):
    ids = [cluster.id(number) for number in range(3)]
    with contextlib.ExitStack() as started:
        # One after the other, so that the order of their ages is known.
        first, second, third = [started.enter_context(cluster.start(number, f"--cluster.roles={role}")).ready()
                                for number, role in enumerate(("api", "api", "batch"))]
        cluster.settled()
        for node in (third, second, first):
            made = json.loads(node.ctl("spawn", "billing", "--kind", "demo.counter", "--singleton", "-o", "json"))
            assert (made["name"], made["node"]) == ("billing", ids[0])
        second.ctl("spawn", "reports", "--kind", "demo.counter", "--singleton")
        first.ctl("spawn", "nightly", "--kind", "demo.counter", "--singleton", "--role", "batch")
        assert places(second, ["billing", "nightly", "reports"]) == [("billing", ids[0]), ("nightly", ids[2]), ("reports", ids[0])]
        assert json.loads(second.ctl("get", "billing", "-o", "json"))["singleton"] is True, "shown as singleton"
        assert "exists" in third.ctl("spawn", "billing", "--kind", "demo.echo", "--singleton", code=4), "another kind"
        first.spawn_here("plain", "demo.counter")
        assert "exists" in third.ctl("spawn", "plain", "--kind", "demo.counter", "--singleton", code=4), "no singleton"

        # Before a node stops, its singletons continue on the next one.
        first.stop()
        becomes(lambda: sorted((line["actor"], line["node"]) for line in first.lines("an actor has been handed over")),
                [("billing", ids[1]), ("reports", ids[1])], "handed over")
        assert third.ctl("ask", "billing", "--int", "5").strip() == '"5"'
        assert places(third, ["billing", "nightly", "reports"]) == [("billing", ids[1]), ("nightly", ids[2]), ("reports", ids[1])]

        # They stay where they are when a node joins.
        with cluster.start(0) as again:
            again.said("goaktd ready", 2)  # The log of the first process continues.
            wait_for_members(again, ids)
            made = json.loads(again.ctl("spawn", "billing", "--kind", "demo.counter", "--singleton", "-o", "json"))
            assert made["node"] == ids[1]
            # When their node crashes, they start on the member that is the oldest now.
            second.kill()
            eventually("the crash is noticed", lambda: events(again, "node.failed") == [ids[1]], CRASH_DETECTION)
            eventually("the singletons run again", lambda: places(again, ["billing", "nightly", "reports"]) == [
                ("billing", ids[2]), ("nightly", ids[2]), ("reports", ids[2])], CRASH_DETECTION)
            assert again.ctl("ask", "billing", "--int", "5").strip() == '"5"'
            again.ctl("stop", "billing", "-y")
            again.ctl("get", "billing", code=3)


def test_singletons_run_once(folder):
    check_singletons(Cluster(folder, 3, NO_DRAIN))


@pytest.mark.slow
def test_singletons_run_once_with_etcd(folder, etcd):
    check_singletons(Cluster(folder, 3, NO_DRAIN, *etcd.store_flags, SHORT_LEASE))


def test_singletons_are_moved_pinned_drained_and_placed_by_policies(folder):
    cluster = Cluster(folder, 2, "--remoting.insecure=true", NO_DRAIN)
    cluster.seeds = cluster.gossip[:1]
    oldest, youngest = cluster.id(0), cluster.id(1)
    with contextlib.ExitStack() as started:
        first, second = [started.enter_context(cluster.start(number)).ready() for number in range(2)]
        cluster.settled()

        def spawn(name):
            return json.loads(first.ctl("spawn", name, "--kind", "demo.counter", "--singleton", "-o", "json"))["node"]

        assert spawn("billing") == oldest
        first.ctl("ask", "billing", "--int", "5")
        first.ctl("move", "billing", "--to", youngest)
        assert spawn("billing") == youngest, "a second spawn finds it"

        first.ctl("placement", "pin", "billing", oldest)
        first.ctl("placement", "rebalance", "--min-age", "0s", "-y")
        assert actors_of(first) == ["billing"]
        assert "pinned to its node" in first.ctl("drain", oldest, "-y", code=4)
        first.ctl("placement", "unpin", "billing")

        first.ctl("drain", oldest, "-y")
        assert spawn("reports") == youngest, "while the oldest member is drained"
        assert (actors_of(first), sorted(actors_of(second))) == ([], ["billing", "reports"])
        assert first.ctl("ask", "billing", "--int", "1").strip() == '"6"', "its state after three moves"

        first.ctl("uncordon", oldest)
        first.ctl("placement", "set", "--kind", "demo.counter", "--exclude", oldest)
        assert spawn("nightly") == youngest, "while a policy excludes the oldest member"


def test_a_singleton_starts_again_until_it_is_stopped_on_request(folder):
    with Cluster(folder, 1).start(0) as node:
        node.ready()
        stops = '{"directives": [{"error": "*", "directive": "stop"}]}'
        for flags in ([], ["--singleton"]):
            node.ctl("spawn", "fragile", "--kind", "demo.crasher", "--supervisor", stops, *flags)
            node.ctl("send", "fragile", "--string", "a fault")
            if not flags:
                eventually("an ordinary actor has stopped", lambda: not places(node, ["fragile"]))
        eventually("it has restarted", lambda: json.loads(node.ctl("get", "fragile", "-o", "json"))["metrics"]["restarts"] == 1)
        node.ctl("stop", "fragile", "-y")
        node.ctl("get", "fragile", code=3)


@pytest.mark.slow(minutes=0.5)
def test_a_schedule_with_a_reference_sends_one_message_for_all_nodes(folder):
    cluster = Cluster(folder, 3)
    with three_nodes(cluster) as nodes:
        nodes[0].spawn_here("clock", "demo.echo")
        nodes[0].ctl("spawn", "ticks", "--kind", "demo.counter", "--parent", "clock")
        # Ten seconds within one minute. All nodes have the schedule before, unless the machine is very busy.
        start = eventually("a suitable time", lambda: (
            at := datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=8)).second < 50 and at)
        cron = f"{start.second}-{start.second + 9} {start.minute} {start.hour} {start.day} {start.month} ? {start.year}"
        for node in nodes:
            schedule_on_node(node, "clock/ticks", ref="tick", cron=cron, zone="utc")
        eventually("the schedules have ended", lambda: not any(rows(node, "schedule", "list")[0] for node in nodes))
        eventually("the messages", lambda: nodes[1].ctl("ask", "clock/ticks", "--int", "0").strip() == '"10"')

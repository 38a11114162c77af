#!/usr/bin/env python3
"""Compares the figures of a run with the goals of the project, which goals.md explains.

    bench/goals.py FILE    the file that a benchmark has written with --json
"""
import json
import pathlib
import sys
import typing

from series import OURS

BEST_PEER = "the best peer"


class Goal(typing.NamedTuple):
    """A lower limit for a rate, or an upper limit for anything else. It can be a multiple of a peer's figure, or of another figure."""
    limit: float
    peer: str = ""
    figure: str = ""


def on_both_engines(goals):
    return {name.format(engine): goal._replace(figure=goal.figure.format(engine))
            for engine in ("sqlite", "postgres") for name, goal in goals.items()}


GOALS = {
    "counter.one": Goal(1.8, BEST_PEER),
    "counter": Goal(10, BEST_PEER),
    "saga.one": Goal(1.5, "restate"),
    "saga": Goal(3, "restate"),
    "application.max": Goal(8, "pekko"),
    "application.transactions": Goal(0.25),
    "application.cpu": Goal(0.33, "pekko"),
    "add.wal": Goal(1.5, "sql"),
    "add.cpu": Goal(2, "sql"),
    "calls.first.round-trips": Goal(2),
    "calls.send.round-trips": Goal(1),
    "calls.step.round-trips": Goal(1),
    "remote-ask-actor": Goal(1, BEST_PEER),
    # Six, and the share of the nodes' periodic work.
    "counts-remote.ask-actor.socket-calls": Goal(6.1),
    "grain-activate": Goal(1, "pekko"),
    "idle-node": Goal(40),
    "idle-member": Goal(40),

    "tell-1-1": Goal(3.5, "proto.actor"),
    "tell-2-1": Goal(2, "erlang"),
    "tell-2-2": Goal(2.4, "erlang"),
    "tell-fan": Goal(1.5, "proto.actor"),
    "tell-payload.65536": Goal(0.9, figure="tell-payload.0"),
    "tell-mailbox.bounded": Goal(20e6),
    "tell-mailbox.stable-priority": Goal(7.5e6),
    "tell-mailbox.bounded-priority": Goal(10e6),
    "ask": Goal(1 / 14, "goakt"),
    "ask-name": Goal(1 / 10, "goakt"),
    "ask-worker": Goal(1 / 2, "goakt", "ask"),
    "ping-pong": Goal(1 / 6, "goakt"),
    "request": Goal(1.5e6),
    "spawn-1m": Goal(4, "proto.actor"),
    "million-load": Goal(8e6),
    "grain-tell": Goal(10, "goakt"),
    "grain-tell-fan": Goal(10, "goakt"),
    "grain-ask": Goal(1 / 8, "goakt"),
    "grain-activate.one": Goal(1.2, "goakt"),
    "grain-idle-1m.memory": Goal(1, figure="cluster-idle-1m.memory"),

    "remote-tell": Goal(4.5, "proto.actor"),
    "remote-tell-4": Goal(4.5, "proto.actor"),
    "remote-tell-zstd": Goal(5, "goakt"),
    "remote-ask": Goal(2, figure="tcp_pp"),
    "remote-ask-256": Goal(10, "goakt"),
    "remote-ask-4096": Goal(10, "goakt"),
    "remote-mesh": Goal(7, "goakt"),
    "codec": Goal(5, figure="codec.pb"),
    "codec.tell-1": Goal(5, figure="codec.pb-tell-1"),
    "codec.ask-1": Goal(5, figure="codec.pb-ask-1"),
    "reliable": Goal(5, "goakt"),
    "reliable-wide": Goal(5, "goakt"),

    "cluster-spawn": Goal(7, "goakt"),
    "cluster-spawn.one": Goal(1.2, "goakt"),
    "cluster-lookup": Goal(1, "goakt"),
    "cluster-lookup.first": Goal(1, "goakt"),
    "cluster-idle-1m.sent": Goal(20e3),
    "relocate-leave": Goal(1.5),
    "relocate-crash": Goal(2),
    "relocate-crash-100k": Goal(10),
    "relocate-lost": Goal(7.5),
    # The seconds beyond those that the loss of one of three nodes takes with keep-majority.
    **{f"failover.{fault}.{loss}.added": Goal(2) for fault in ("kill", "freeze", "power-off") for loss in ("1-of-3", "1-of-2", "2-of-3")},
    "failover.reminders.all": Goal(21),
    "membership.requests": Goal(1),
    "drain": Goal(30),
    "gossip-idle": Goal(5),
    "map-get": Goal(1.5, "olric"),
    "map-get.pipelined": Goal(6, "olric"),
    "map-put": Goal(1.5, "olric"),
    "map-put.pipelined": Goal(6, "olric"),
    "data-update": Goal(10, "goakt"),
    "data-update.set": Goal(10, "goakt"),
    "data-read": Goal(10, "goakt"),
    "data-converge": Goal(1, "goakt"),
    "data-converge.burst": Goal(1, "goakt"),
    "data-idle": Goal(1.2, figure="data-idle.small"),

    "stream-sum": Goal(15),
    "stream-map-filter": Goal(30),
    "stream-async": Goal(40),
    "stream-sink-ref": Goal(500),

    **on_both_engines({
        "durable-{}": Goal(0.6, figure="durable-{}.bare"),
        "durable-{}.one": Goal(1.5, figure="durable-{}.bare-one"),
        "indexes-{}.unchanged": Goal(0.95, figure="indexes-{}"),
        "indexes-{}.changed": Goal(0.5, figure="indexes-{}"),
        "query-{}": Goal(2, figure="query-{}.bare"),
        "query-{}.two": Goal(2, figure="query-{}.bare-two"),
        "query-{}.range": Goal(2, figure="query-{}.bare-range")}),

    "http-grain": Goal(1 / 3, figure="http-nginx"),
    "http-grain.json": Goal(1 / 5, figure="http-nginx"),
    "http-other-node": Goal(0.65, figure="http-grain"),
    "http-other-node.json": Goal(0.65, figure="http-grain.json"),
}


def is_rate(series):
    """Returns true if higher is better. All other figures are times, sizes, counts or traffic."""
    return series["unit"].endswith("/s") and series["unit"] != "B/s"


def ratio(ours, peer):
    """Returns how many times better goakt-cpp is."""
    return ours["median"] / peer["median"] if is_rate(ours) else peer["median"] / ours["median"]


class Verdict(typing.NamedTuple):
    series: dict
    goal: Goal
    # The peer or the figure of which `reached` is a multiple, if any.
    reference: str
    reached: float

    @property
    def bound(self):
        return "at least" if is_rate(self.series) else "at most"

    @property
    def is_met(self):
        return self.reached >= self.goal.limit if is_rate(self.series) else self.reached <= self.goal.limit


def reference_of(goal, ours, data):
    """Returns the name and the value of what the goal is a multiple of. The value is None if it was not measured."""
    if not goal.peer and not goal.figure:
        return "", 1
    medians = {s["program"]: s["median"] for s in data if s["name"] == (goal.figure or ours["name"])}
    if goal.peer == BEST_PEER:
        best = (max if is_rate(ours) else min)(sorted(medians.keys() - {OURS}), key=medians.get, default="")
        return best, medians.get(best)
    if goal.peer:
        return goal.peer, medians.get(goal.peer)
    # A figure has a copy of the anchors of its own run.
    return goal.figure, ours["anchors"].get(goal.figure) or medians.get(OURS) or medians.get("anchor")


def judge(data):
    """Yields a verdict for each goal whose figures were measured."""
    ours = {s["name"]: s for s in data if s["program"] == OURS}
    for name, goal in GOALS.items():
        if name in ours:
            reference, value = reference_of(goal, ours[name], data)
            if value:
                yield Verdict(ours[name], goal, reference, ours[name]["median"] / value)


def main():
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    for verdict in judge(json.loads(pathlib.Path(sys.argv[1]).read_text("utf-8"))):
        unit = f"× {verdict.reference}" if verdict.reference else verdict.series["unit"]
        print(f"{verdict.series['name']:<38}{'met' if verdict.is_met else 'MISSED':<8}"
              f"{verdict.reached:.3g} {unit}; the goal is {verdict.bound} {verdict.goal.limit:.3g}")


if __name__ == "__main__":
    main()

#!/usr/bin/python3
"""Measures how soon and how fairly a cluster with default settings divides its work, without an operator.

Each node has one worker, and the handler of the durable grains sleeps, usually for 4 ms, so that the processors are not the limit.

idle-peers    Twelve grains have one caller each. Their first calls came through n1, and the other two nodes are idle.
equal-counts  The same, but idle grains make the counts equal, 100 on each node.
fourth-node   A node joins three that have eight busy grains each.
zipf          Twelve callers choose among 10,000 grains by Zipf's law. All calls come through n1.
neighbours    Calls of 1 ms go to six grains beside one that has eight callers and takes 10 ms.
busy-moves    Twelve grains on n1 have five callers each and take 10 ms, while the balancer moves them.
overload      Calls of 20 ms to 30 grains (--grains) arrive at ten times the capacity.
shifting      Every 20 seconds, twelve new grains on the next node become the only busy ones.
pekko         The first case in Pekko's Cluster Sharding. Needs the peers that `bench/side_by_side.sh --build-only` builds.

Needs PostgreSQL and the targets goaktd, goaktctl and grain_plugin. Each case takes up to four minutes. Exits with 1 if a goal is
missed, or if a keyed call is lost or applied twice.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import heapq
import itertools
import os
import pathlib
import random
import resource
import resource
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import application
import publish
import series
from support import build, busy
from support.admin import request
from support.api import Api
from support.findings import findings
from support.ports import free_ports
from support.postgres import Postgres

WORK_MS = 4
WORK = {"ms": WORK_MS}
# Rates and shares are averages over so many seconds.
WINDOW = 5
# Grains are spread by their counts 15 seconds after the last join, which must not pass for the balancing of work.
QUIET_SECONDS = 20
PLOT = build.SOURCE / "docs/images/work-balance.svg"
COLOURS = "#0969da", "#d4760a", "#1a7f37", "#a250df"


def grains(prefix, count):
    return [busy.grain(f"{prefix}-{number}") for number in range(count)]


def recent(callers, seconds):
    """Returns the paths and the replies of the calls in the last seconds."""
    begin = time.monotonic() - seconds
    return [(path, reply) for _, path, reply in itertools.takewhile(lambda call: call[0] >= begin, reversed(callers.calls))]


def rate(callers, seconds=WINDOW):
    return len(recent(callers, seconds)) / seconds


def time_text(seconds):
    return "not reached" if seconds is None else f"after {seconds} s"


class Run:
    """One case on a cluster of its own, which begins with three nodes."""

    def __init__(self, stack, size=3):
        folder = series.folder_on_disk(stack)
        self.cluster = stack.enter_context(busy.BusyCluster(folder, size, stack.enter_context(Postgres(folder))))
        self.cluster.grow(3)
        self.quiet_at = time.monotonic() + QUIET_SECONDS
        self.ports = self.cluster.api[:3]
        self.callers = stack.enter_context(busy.Callers())
        # For the number of each node: seconds, and its load at that time.
        self.loads = collections.defaultdict(list)

    def await_quiet(self):
        time.sleep(max(0, self.quiet_at - time.monotonic()))

    def activate_evenly(self, paths):
        for number, port in enumerate(self.ports):
            self.callers.call_once(port, paths[number::3], {})

    def even_rate(self):
        """Measures twelve other grains that are spread from the start, and deactivates them."""
        paths = grains("even", 12)
        self.activate_evenly(paths)
        # As in the case itself, two thirds of the calls come through another node.
        self.callers.keep_busy([self.ports[(number + number // 4) % 3] for number in range(12)], paths, WORK)
        time.sleep(WINDOW + 2)
        measured = rate(self.callers)
        self.callers.stop()
        for path in paths:
            status, document = request(self.cluster.started[0], "POST", path.partition("/ask/")[0] + "/deactivate")
            assert status == 200, document
        return measured

    def watch(self, seconds, is_reached=lambda: False, begin=None):
        """Records the loads each second. Returns the second since which the goal has held, or None."""
        begin, since = begin or time.monotonic(), None
        for second in range(int(time.monotonic() - begin) + 1, seconds + 1):
            time.sleep(max(0, begin + second - time.monotonic()))
            since = (since or second) if is_reached() else None
            for number, node in self.cluster.started.items():
                self.loads[number].append((second, request(node, "GET", "/v1/nodes/self")[1]["work"]["load"]))
        return since

    def shares(self, seconds=WINDOW):
        """Returns each node's share of the recent calls, which is that of the time in handlers."""
        counts = collections.Counter(self.cluster.number_of(reply) for _, reply in recent(self.callers, seconds))
        return [counts[number] / max(counts.total(), 1) for number in range(len(self.cluster.api))]

    def moves(self):
        # The events of a spread by count name no grain.
        return sum("actor" in event for node in self.cluster.started.values()
                   for event in request(node, "GET", "/v1/events?type=grain.moved&limit=1000")[1]["items"])


# Each case returns its Run, whether it has met its goal, and its figures.

def hot_node(stack, idle_counts):
    run, paths = Run(stack), grains("busy", 12)
    even = run.even_rate()
    run.await_quiet()
    for number, count in enumerate(idle_counts):
        run.callers.call_once(run.ports[number], grains(f"idle-{number}", count), {})
    run.callers.call_once(run.ports[0], paths, {})
    assert run.callers.division(run.cluster, paths) == [12, 0, 0]
    run.callers.keep_busy(run.ports, paths, WORK)
    rates, most = [], []

    def is_divided():
        rates.append(rate(run.callers))
        most.append(max(run.callers.division(run.cluster, paths)))
        return most[-1] <= 5 and rates[-1] >= 0.9 * even
    since = run.watch(60, is_divided)
    moved = next((second for second, count in enumerate(most, 1) if count <= 5), None)
    return run, since is not None, (
        f"at most five busy grains on a node: {time_text(moved)}; also 90 % of the even rate: {time_text(since)}; "
        f"{rates[WINDOW]:.0f} calls/s at first, {rates[-1]:.0f} at the end, {even:.0f} if even; "
        f"busy grains {run.callers.division(run.cluster, paths)}")


def fourth_node(stack):
    run, paths = Run(stack, 4), grains("busy", 24)
    run.activate_evenly(paths)
    run.callers.keep_busy(run.ports, paths, WORK)
    run.await_quiet()
    before, begin = rate(run.callers), time.monotonic()
    run.cluster.grow(4)
    since = run.watch(90, lambda: run.shares()[3] >= 0.9 / 4, begin)
    return run, since is not None, (
        f"90 % of its share: {time_text(since)}; {before:.0f} calls/s before, {rate(run.callers):.0f} at the end, "
        f"{run.shares()[3]:.0%} of them on n4; busy grains {run.callers.division(run.cluster, paths)}")


def best_division(weights, nodes):
    """Returns the largest share if each weight, the largest first, goes to the node that has least. With many small ones, that is optimal."""
    sums = [0] * nodes
    for weight in sorted(weights, reverse=True):
        heapq.heapreplace(sums, sums[0] + weight)
    return max(sums) / sum(sums)


def zipf(stack):
    run, paths = Run(stack), grains("zipf", 10_000)
    weights = [rank ** -0.99 for rank in range(1, len(paths) + 1)]
    cumulative = list(itertools.accumulate(weights))
    run.await_quiet()
    for _ in range(12):
        run.callers.start(run.ports[0], lambda: random.choices(paths, cum_weights=cumulative)[0], WORK)
    run.watch(90)
    busiest, best = max(run.shares(3 * WINDOW)), best_division(weights, 3)
    return run, busiest <= 1.2 * best, (
        f"the busiest node has {busiest:.1%} of the work, {busiest / best - 1:.0%} more than in the best division; "
        f"{rate(run.callers):.0f} calls/s; {len(run.callers.latest):,} grains were called")


def neighbours(stack: contextlib.ExitStack, options: argparse.Namespace) -> tuple[Run, bool, str]:
    run, hot, quiet = Run(stack), grains("hot", 1), grains("quiet", 6)
    run.callers.call_once(run.ports[0], hot + quiet, {})
    run.callers.keep_busy(run.ports[:1], hot * 8, {"ms": 10})
    times, end = [], time.monotonic() + (8 if options.quick else 60)
    with contextlib.closing(Api(run.ports[0]).connect()) as connection:
        while time.monotonic() < end:
            time.sleep(random.uniform(0, 0.05))
            begin = time.monotonic()
            run.callers.call(connection, random.choice(quiet), {"ms": 1})
            times.append(1000 * (time.monotonic() - begin))
    median = statistics.median(times)
    return run, median <= 25, f"the median of {len(times)} calls is {median:.0f} ms, and the longest took {max(times):.0f} ms"


def busy_moves(stack: contextlib.ExitStack, options: argparse.Namespace) -> tuple[Run, bool, str]:
    run, paths = Run(stack), grains("busy", 12)
    run.await_quiet()
    run.callers.call_once(run.ports[0], paths, {})
    run.callers.keep_busy(run.ports, paths * 5, {"ms": 10})
    time.sleep(30 if options.quick else 60)
    run.callers.stop()
    division = run.callers.division(run.cluster, paths)
    return run, max(division) <= 5 and not run.callers.failures, (
        f"{len(run.callers.failures)} failed attempts in {len(run.callers.calls):,} calls; busy grains {division}")


def overload(stack: contextlib.ExitStack, options: argparse.Namespace) -> tuple[Run, bool, str]:
    """The short form makes fewer and longer calls, and does not count the first seconds, in which a backlog can still be a burst."""
    milliseconds, begin, end = (100, 10, 30) if options.quick else (20, 0, 60)
    run, paths, capacity = Run(stack), grains("busy", options.grains), 3 * 1000 // milliseconds
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    run.activate_evenly(paths[:150])
    with concurrent.futures.ThreadPoolExecutor() as pool:
        load = pool.submit(busy.offer, run.ports, lambda: random.choice(paths), {"ms": milliseconds}, 10 * capacity, lambda seconds, _: seconds >= end)
        time.sleep(end - 5)
        found = sorted({finding["check"] for finding in findings(run.cluster.started[0])})
        outcomes = load.result()
    answered = sum(one.status == 200 and begin <= one.sent + one.seconds < end for one in outcomes) / (end - begin)
    statuses = collections.Counter(one.status for one in outcomes if one.sent >= begin)
    refusal = 1000 * statistics.median([one.seconds for one in outcomes if one.status == 429] or [0])
    return run, answered >= 0.9 * capacity and statuses[429] >= 0.8 * statuses.total() and "congested" in found, (
        f"{answered / capacity:.0%} of the capacity is answered in time; statuses {dict(sorted(statuses.items()))}; "
        f"a refusal takes {refusal:.0f} ms; findings {found}")


def shifting(stack: contextlib.ExitStack, options: argparse.Namespace) -> tuple[Run, bool, str]:
    run, phases = Run(stack), [grains(f"phase-{number}", 12) for number in range(3 if options.quick else 9)]
    run.await_quiet()
    for number, paths in enumerate(phases):
        run.callers.call_once(run.ports[number % 3], paths, {})
    rates, divided = [], []
    for paths in phases:
        run.callers.keep_busy(run.ports, paths, {"ms": 80 if options.quick else 10})
        begin = time.monotonic()
        time.sleep(WINDOW)
        rates.append(rate(run.callers))
        divided.append(run.watch(20, lambda hot=paths: max(run.callers.division(run.cluster, hot)) <= 6, begin))
        run.callers.stop()
    average = rate(run.callers, 20 * len(phases))
    nodes = collections.defaultdict(list)
    for _, path, reply in run.callers.calls:
        nodes[path].append(reply["node"])
    most = max(len(list(itertools.groupby(of_grain))) - 1 for of_grain in nodes.values())
    # No grain has moved in the first seconds of the first phase, so rates[0] is that of one node.
    return run, average >= 2 * rates[0] and most <= 2, (
        f"{average:.0f} calls/s, which is {average / rates[0]:.1f} times the rate of one node; the most moves of one grain: {most}; "
        f"at most six busy grains on a node: {', '.join(map(time_text, divided))}")


def pekko(stack, peers):
    folder, ports = series.folder_on_disk(stack), free_ports(3)
    os.environ["JAVA_TOOL_OPTIONS"] = f"-Dpeer.work-millis={WORK_MS}"
    application.start_pekko(stack, folder, stack.enter_context(Postgres(folder)), ports, peers)
    callers, paths = stack.enter_context(busy.Callers()), [f"/v1/grains/ledger/busy-{number}/ask/api.Add" for number in range(12)]
    callers.call_once(ports[0], paths, {"amount": 1})
    callers.keep_busy(ports, paths, {"amount": 1})
    time.sleep(60)
    return f"{rate(callers):.0f} calls/s after 60 s"


CASES = {"idle-peers": lambda stack: hot_node(stack, ()), "equal-counts": lambda stack: hot_node(stack, (88, 100, 100)),
         "fourth-node": fourth_node, "zipf": zipf}
# These have a short form, and no plot.
FAIRNESS = {"neighbours": neighbours, "busy-moves": busy_moves, "overload": overload, "shifting": shifting}
TITLES = {"idle-peers": "Twelve busy grains begin on n1", "equal-counts": "The same, with 100 grains on each node",
          "fourth-node": "n4 joins a saturated cluster", "zipf": "10,000 grains, called through n1 by Zipf's law"}


def panel(title, loads):
    """Returns the elements of one chart, in a box of 400 by 220."""
    end = max(second for points in loads.values() for second, _ in points)
    top = 4 * int(max(load for points in loads.values() for _, load in points) // 4 + 1)

    def x(second):
        return f"{44 + 336 * second / end:.1f}"

    def y(load):
        return f"{186 - 140 * load / top:.1f}"
    yield f'<text class="title" x="16" y="28">{title}</text>'
    yield f'<path class="axis" fill="none" d="M{x(0)} {y(top)}V{y(0)}H{x(end)}"/>'
    for load in range(0, top + 1, top // 4):
        yield f'<text class="note end" x="38" y="{y(load)}" dy="4">{load}</text>'
    for second in range(0, end + 1, 15):
        yield f'<text class="note" text-anchor="middle" x="{x(second)}" y="202">{second} s</text>'
    for number, points in loads.items():
        line = " ".join(f"{x(second)},{y(load)}" for second, load in points)
        yield f'<polyline fill="none" stroke="{COLOURS[number]}" stroke-width="2" points="{line}"/>'


def plot(loads_of_cases):
    height = 220 * ((len(loads_of_cases) + 1) // 2) + 28
    caption = "The load of each node over time: its running and runnable actors for each worker"
    lines = [f'<svg xmlns="http://www.w3.org/2000/svg" width="800" height="{height}" viewBox="0 0 800 {height}" role="img">',
             f"<title>{caption}</title>", f"<style>{publish.STYLE}</style>",
             f'<rect class="card" x=".5" y=".5" width="799" height="{height - 1}" rx="8"/>',
             f'<text class="note" x="16" y="{height - 14}">{caption}</text>']
    for number in range(max(map(len, loads_of_cases.values()))):
        lines.append(f'<text x="{660 + 32 * number}" y="{height - 14}" fill="{COLOURS[number]}" font-weight="700">n{number + 1}</text>')
    for place, (case, loads) in enumerate(loads_of_cases.items()):
        lines += [f'<g transform="translate({400 * (place % 2)} {220 * (place // 2)})">', *panel(TITLES[case], loads), "</g>"]
    return "\n".join([*lines, "</svg>\n"])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("build", nargs="?", type=pathlib.Path, default="build/release", help="the build folder (default: build/release)")
    add("--only", choices=[*CASES, *FAIRNESS, "pekko"], action="append", help="only this case; can be repeated")
    add("--quick", action="store_true", help=f"short forms of {', '.join(FAIRNESS)}, for which a dev build is enough")
    add("--grains", type=int, default=30, help="the number of grains in the case overload (default: 30)")
    add("--peers", metavar="DIR", type=pathlib.Path, default=os.environ.get("GOAKT_PEERS", "build/release/bench/peers"),
        help="the built peers (default: $GOAKT_PEERS, or build/release/bench/peers)")
    add("--plot", metavar="FILE", type=pathlib.Path, nargs="?", const=PLOT, help="draws the loads (default: docs/images/work-balance.svg)")
    options = parser.parse_args()
    build.folder = options.build.resolve()
    # An overload needs a connection for each call that waits.
    resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
    loads, has_missed = {}, False
    for case in options.only or (FAIRNESS if options.quick else [*CASES, *FAIRNESS, "pekko"]):
        with contextlib.ExitStack() as stack:
            if case != "pekko":
                run, is_met, figures = CASES[case](stack) if case in CASES else FAIRNESS[case](stack, options)
                figures += f"; {run.moves()} moves{'' if is_met else '; GOAL MISSED'}"
                has_missed = has_missed or not is_met
                if case in CASES:
                    loads[case] = run.loads
            elif options.only or (options.peers / "pekko").exists():
                figures = pekko(stack, options.peers.resolve())
            else:
                figures = "skipped, because the peers have not been built"
        print(f"{case:<14}{figures}", flush=True)
    if options.plot and loads:
        options.plot.write_text(plot(loads), "utf-8")
    return int(has_missed)


if __name__ == "__main__":
    sys.exit(main())

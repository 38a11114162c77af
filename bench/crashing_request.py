"""PYTHONPATH=tests /usr/bin/python3 bench/crashing_request.py [--build DIR] [--seconds N] [--restart-delay N] [--only TEXT]...

A client retries a request that crashes its process at each of three nodes in turn, while a supervisor restarts the nodes that end.
The request is either always for one grain, or for a new grain each time. Meanwhile a bystander calls other grains of the kind through
all nodes, and repeats each call as documented. BUILD must have the plugins of the tests.

Prints a Markdown table. Fails if two nodes were down at once, or if a call of the bystander has failed for longer than a failover.
A node is down from its end until it is ready again.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import pathlib
import sys
import tempfile
import threading
import time

from support import build
from support.crashes import call_counter, cluster_of_counters, is_ready, is_up
from support.etcd import Etcd
from support.processes import killing_descendants
from support.waiting import eventually

# In seconds. With etcd, a lease of 10 s must expire.
LONGEST_FAILOVER = 25
GRAINS = [f"good{number}" for number in range(30)]


class Supervisor:
    """Runs the nodes, and counts how many are down."""

    def __init__(self, cluster, stack, delay):
        self.cluster, self.stack, self.delay = cluster, stack, delay
        self.nodes = [self.start(number) for number in range(3)]
        eventually("the nodes are ready", lambda: all(map(is_ready, self.nodes)))
        self.ended_at = {}
        self.ends = self.most_down = 0

    def start(self, number):
        return self.stack.enter_context(self.cluster.start(number))

    def step(self):
        for number, node in enumerate(self.nodes):
            if is_up(node):
                if number in self.ended_at and is_ready(node):
                    del self.ended_at[number]
            elif self.ended_at.get(number) is None:
                self.ended_at[number] = time.monotonic()
                self.ends += 1
            elif time.monotonic() >= self.ended_at[number] + self.delay:
                self.nodes[number] = self.start(number)
                self.ended_at[number] = None
        self.most_down = max(self.most_down, len(self.ended_at))


def poison(nodes, names, done):
    """Returns how often each response has occurred."""
    responses = collections.Counter()
    for number, name in enumerate(names):
        status, code = call_counter(nodes[number % 3], name, "Add", then="crash")
        responses[f"{status} {code}" if code else status] += 1
        if done.wait(0.02):
            break
    return responses


def stand_by(nodes, kind, done):
    """Returns the number of calls, and the longest time for which one had to be repeated."""
    calls, longest = 0, 0
    through = itertools.cycle(range(3))
    for name in itertools.cycle(GRAINS):
        begin = time.monotonic()
        while call_counter(nodes[next(through)], name, kind)[0] != 200 and not done.wait(0.05):
            pass
        calls, longest = calls + 1, max(longest, time.monotonic() - begin)
        if done.wait(0.02):
            break
    return calls, longest


def measure(store, receivers, options):
    build.folder = options.build.absolute()
    with tempfile.TemporaryDirectory() as name, killing_descendants(), contextlib.ExitStack() as stack:
        folder = pathlib.Path(name)
        flags = stack.enter_context(Etcd(folder)).store_flags if store == "etcd" else ()
        supervisor = Supervisor(cluster_of_counters(folder, *flags), stack, options.restart_delay)
        for number, grain in enumerate(GRAINS):
            eventually(grain, lambda n=number, g=grain: call_counter(supervisor.nodes[n % 3], g, "Add", amount=1)[0] == 200)
        is_one = receivers == "one grain"
        names = itertools.repeat("bad") if is_one else (f"bad{number}" for number in itertools.count())
        done = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            # After crashes of two grains, the type of the request is refused for the whole kind.
            bystander = pool.submit(stand_by, supervisor.nodes, "Add" if is_one else "Get", done)
            client = pool.submit(poison, supervisor.nodes, names, done)
            end = time.monotonic() + options.seconds
            try:
                while time.monotonic() < end:
                    supervisor.step()
                    time.sleep(0.02)
            finally:
                done.set()
        calls, longest = bystander.result()
        responses = ", ".join(f"{count} × {response}" for response, count in client.result().most_common())
        row = f"| {store} | {receivers} | {supervisor.ends} | {supervisor.most_down} | {calls} | {longest:.1f} s | {responses} |"
        return row, supervisor.most_down == 1 and longest < LONGEST_FAILOVER


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=build.folder, help="the build folder (default: build/dev)")
    parser.add_argument("--seconds", metavar="N", type=float, default=300, help="the length of each run (default: 300)")
    parser.add_argument("--restart-delay", metavar="N", type=float, default=30, help="of the supervisor, in seconds (default: 30)")
    parser.add_argument("--only", metavar="TEXT", action="append", help='only runs with this text, such as "map: new grains"')
    options = parser.parse_args()
    runs = [run for run in itertools.product(("map", "etcd"), ("one grain", "new grains"))
            if any(text in ": ".join(run) for text in options.only or [""])]
    # Each run needs a process, because it kills all descendants at its end.
    with concurrent.futures.ProcessPoolExecutor(len(runs)) as pool:
        results = [future.result() for future in [pool.submit(measure, *run, options) for run in runs]]
    print("| store | request for | crashes | most nodes down | calls of the bystander | its longest call | responses to the request |")
    print("|---|---|---|---|---|---|---|")
    print("\n".join(row for row, _ in results))
    return 0 if all(has_passed for _, has_passed in results) else 1


if __name__ == "__main__":
    sys.exit(main())

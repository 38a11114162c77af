"""PYTHONPATH=tests /usr/bin/python3 bench/slow_activities.py [--build DIR] [--count N] [--seconds N] [--postgres]

Measures what HTTP activities that wait for a slow service cost their node, and whether they delay asks and activities of another
kind. Prints a Markdown table, and ends within a minute. Requires a build with the plugins of the tests.
"""
import argparse
import contextlib
import itertools
import pathlib
import statistics
import tempfile
import time

from support import build
from support.activities import outcomes, start, thread_count
from support.admin import metric
from support.node import Node
from support.postgres import Postgres
from support.service import Service
from support.waiting import eventually

# The slow activities belong to grains with this many each.
BATCH = 10


def timed(action):
    began = time.monotonic()
    action()
    return 1000 * (time.monotonic() - began)


def summary(milliseconds):
    return f"{statistics.median(milliseconds):.1f} / {statistics.quantiles(milliseconds, n=100, method='inclusive')[-1]:.1f} ms"


def observe(node, service, title, seconds):
    """Prints a row. The time of an activity lasts from the ask that starts it until its grain has committed the result."""
    def run_activity(name):
        start(node, name, f"{service.url}/ok", kind="other")
        while not outcomes(node, name):
            pass
    asks, activities, threads, end = [], [], 0, time.monotonic() + seconds
    for number in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
        asks.append(timed(lambda: outcomes(node, "slow0")))
        activities.append(timed(lambda: run_activity(f"{title}-{number}")))  # pylint: disable=cell-var-from-loop
        threads = max(threads, thread_count(node))
        time.sleep(0.01)
    memory = metric(node, "process_resident_memory_bytes") / 2**20
    print(f"| {title} | {threads} | {memory:.0f} MiB | {summary(asks)} | {summary(activities)} |", flush=True)


def measure(stack, folder, options):
    flags = ("--state.engine=postgres", f"--state.postgres.url={stack.enter_context(Postgres(folder)).url}") if options.postgres else ()
    service = stack.enter_context(Service())
    node = stack.enter_context(Node(folder / "node", f"--plugin={build.plugin('neighbour_plugin')}", *flags)).ready()
    idle_threads = thread_count(node)
    print("| Slow activities | Threads | Memory | Ask, median / 99th percentile | Activity of another kind |", "| --- " * 5 + "|", sep="\n")
    observe(node, service, "0", options.seconds)

    names, threads = [f"slow{number}" for number in range(options.count // BATCH)], 0
    for name in names:
        start(node, name, f"http://localhost:{service.port}/held", count=BATCH)
        threads = max(threads, thread_count(node))
    eventually("all requests have arrived", lambda: len(service.seen("/held")) == len(names) * BATCH)
    observe(node, service, str(len(names) * BATCH), options.seconds)

    began = time.monotonic()
    service.release()
    for name in names:
        eventually("the results are stored", lambda name=name: list(outcomes(node, name).values()) == [["ok"]] * BATCH)
    print(f"\nThe node had {idle_threads} threads before its first activity, and at most {threads} while the slow ones began.",
          f"Their results were stored {time.monotonic() - began:.2f} s after the service had begun to respond.")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=lambda text: pathlib.Path(text).absolute(), default=build.folder,
        help="the build folder (default: build/dev)")
    add("--count", metavar="N", type=int, default=1000, help="the number of slow activities, at most 2000 (default: 1000)")
    add("--seconds", metavar="N", type=float, default=8, help="the length of each of the two rounds (default: 8)")
    add("--postgres", action="store_true", help="uses PostgreSQL instead of SQLite")
    options = parser.parse_args()
    build.folder = options.build
    with tempfile.TemporaryDirectory(prefix="goakt-") as folder, contextlib.ExitStack() as stack:
        measure(stack, pathlib.Path(folder), options)


if __name__ == "__main__":
    main()

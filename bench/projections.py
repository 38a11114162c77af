"""PYTHONPATH=tests /usr/bin/python3 bench/projections.py [--build DIR] [--postgres] [--sources N] [--duration SECONDS]

Measures whether a projection keeps up with its node, whose grains commit events as fast as they can, and how fast it replays them.
Requires a build with the plugins of the tests.
"""
import argparse
import contextlib
import pathlib
import tempfile
import time

from support import build
from support.admin import request
from support.cursors import position_of
from support.node import Node
from support.postgres import Postgres
from support.projections import NAME, ask, plugin_flag, status, total

# The time within which the last commits end and get their positions.
SETTLING = 1


def wait_until_caught_up(node):
    """Returns the position, and when the projection has reached it."""
    reached, since = None, None
    while True:
        seen, now = status(node), time.monotonic()
        if seen["lag"] or seen["status"] != "running" or position_of(seen["cursor"]) != reached:
            reached, since = position_of(seen["cursor"]), now
        elif now - since > SETTLING:
            return reached, since
        time.sleep(0.05)


def measure(node, options):
    began, end = time.monotonic(), time.time() + options.duration
    for number in range(options.sources):
        ask(node, f"source/{number}", "DoubleValue", end)
    lags = []
    while time.time() < end:
        lags.append(status(node)["lagSeconds"])
        time.sleep(0.1)
    events, reached = wait_until_caught_up(node)
    assert total(node) == events
    print(f"{events} events, {events / options.duration:.0f} per second")
    print(f"greatest lag: {max(lags):.2f} s; caught up {reached - began - options.duration:.2f} s after the last event")

    began = time.monotonic()
    assert request(node, "POST", f"/v1/projections/{NAME}/reset", {"force": False})[0] == 200
    _, reached = wait_until_caught_up(node)
    assert total(node) == events
    print(f"replay: {events / (reached - began):.0f} events per second")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=lambda text: pathlib.Path(text).absolute(), default=build.folder,
        help="the build folder (default: build/dev)")
    add("--postgres", action="store_true", help="uses PostgreSQL instead of SQLite")
    add("--sources", metavar="N", type=int, default=256, help="the grains that record events (default: 256)")
    add("--duration", metavar="SECONDS", type=float, default=15, help="how long they do so (default: 15)")
    options = parser.parse_args()
    build.folder = options.build
    with tempfile.TemporaryDirectory(prefix="goakt-") as name, contextlib.ExitStack() as stack:
        folder = pathlib.Path(name)
        flags = (("--state.engine=postgres", f"--state.postgres.url={stack.enter_context(Postgres(folder)).url}") if options.postgres else
                 (f"--state.sqlite.path={folder}/state.db",))
        measure(stack.enter_context(Node(folder, plugin_flag(), "--admin.rate=0", *flags)).ready(), options)


if __name__ == "__main__":
    main()

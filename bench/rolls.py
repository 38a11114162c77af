#!/usr/bin/python3
"""Measures rolls of three nodes with the default flags.

It reports how long a roll of empty nodes waits for each node beyond its restart, and, for a release that throws in one of two kinds,
the time from the start of its first node to the end of the roll, and the share of the calls of that time that fail.
Needs the targets goaktd, goaktctl and rolled_plugin.
"""

import argparse
import contextlib
import pathlib
import sys
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series

from support import build
from support.rolls import RolledCluster, Traffic, result_of


@contextlib.contextmanager
def three_nodes() -> Iterator[RolledCluster]:
    flags = (f"--plugin={build.plugin('rolled_plugin')}", "--admin.rate=0")
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(RolledCluster(series.folder_on_disk(stack), 3, *flags))
        cluster.launch_all()
        cluster.endpoints, cluster.stable = [0, 1, 2], "3s"
        yield cluster


def seconds_for_each_empty_node() -> float:
    with three_nodes() as cluster:
        begun, restarts = time.monotonic(), 0.0
        roll = cluster.roll()
        for number in (2, 1, 0):
            cluster.await_command(roll, number)
            stopped = time.monotonic()
            cluster.replace(number)
            cluster.started[number].ready()
            cluster.end_command()
            restarts += time.monotonic() - stopped
        result_of(roll)
        return (time.monotonic() - begun - restarts) / 3


def seconds_and_failed_share_of_broken_release() -> tuple[float, float]:
    with three_nodes() as cluster, Traffic(cluster, each=100) as traffic:
        roll = cluster.roll()
        cluster.restart_when_asked(roll, [2], "--cluster.app-version=2", environment={"ROLLED_FAULT": "throw"})
        started = time.monotonic()
        result_of(roll, 11)
        return time.monotonic() - started, traffic.failed_share(started)


def main() -> None:
    options = series.parse_options(argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter))
    build.folder = options.build
    empty = [seconds_for_each_empty_node() for _ in series.repetitions(options)]
    broken = [seconds_and_failed_share_of_broken_release() for _ in series.repetitions(options)]
    figures = [
        series.Series(series.OURS, "roll-wait-for-empty-node", "ms", [1e3 * seconds for seconds in empty]),
        series.Series(series.OURS, "roll-stops-broken-release", "ms", [1e3 * seconds for seconds, _ in broken]),
        series.Series(series.OURS, "roll-failed-calls", "%", [100 * share for _, share in broken]),
    ]
    for figure in figures:
        print(f"{figure.name:<44}{figure.text()} {figure.unit}")
    series.save(options, figures)


if __name__ == "__main__":
    main()

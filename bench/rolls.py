#!/usr/bin/python3
"""Measures rolls of three nodes with the default flags.

It reports how long a roll of empty nodes waits for each node beyond its restart. Then it rolls out releases in which one of two kinds
throws, fails in pre_start, cannot read snapshots or hangs, and one whose first node crashes after it has passed. For each, it reports the
error of the roll, the time from the start (or the crash) of the first node to the stop, the calls of that time that fail, and the actors
whose state still has every confirmed call. The calls are made one at a time, so few are made while one waits.
Needs the targets goaktd, goaktctl and rolled_plugin.
"""

import argparse
import contextlib
import dataclasses
import functools
import json
import pathlib
import sys
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series

from support import build
from support.admin import admin_of
from support.rolls import RolledCluster, Traffic, result_of
from support.waiting import eventually

NEW = "--cluster.app-version=2"
# All but the last are values of ROLLED_FAULT.
FAULTS = ("throw", "start", "snapshot", "hang", "crash")


@contextlib.contextmanager
def three_nodes(has_database: bool = False) -> Iterator[RolledCluster]:
    flags = (f"--plugin={build.plugin('rolled_plugin')}", "--admin.rate=0")
    with contextlib.ExitStack() as stack:
        folder = series.folder_on_disk(stack)
        database = ["--state.engine=sqlite", f"--state.sqlite.path={folder}/state.db"] if has_database else []
        cluster = stack.enter_context(RolledCluster(folder, 3, *flags, *database))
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
            # The log already has the line "goaktd ready" of the previous process.
            admin_of(cluster.started[number]).close()
            cluster.end_command()
            restarts += time.monotonic() - stopped
        result_of(roll)
        return (time.monotonic() - begun - restarts) / 3


@dataclasses.dataclass
class Rejection:
    last_line: str
    seconds: float
    calls: int
    failed_calls: int
    actors: int
    intact_actors: int


def has_all_calls(traffic: Traffic, name: str) -> bool:
    status, reply = traffic.ask(name, "Empty", {})
    confirmed = sum(called == name and code == 200 for _, called, code in traffic.calls)
    return bool(status == 200 and reply["message"].get("calls", 0) >= confirmed)


def roll_out(fault: str) -> Rejection:
    with three_nodes(has_database=True) as cluster:
        with Traffic(cluster, each=100) as traffic:
            roll = cluster.roll()
            cluster.restart_when_asked(roll, [2], NEW, environment={"ROLLED_FAULT": fault})
            if fault == "crash":
                # n2 has passed when the command for n1 begins.
                cluster.await_command(roll, 1)
                cluster.started[2].kill()
            started = time.monotonic()
            if fault == "crash":
                cluster.replace(1, NEW)
                cluster.end_command()
            result_of(roll, 11)
            ended = time.monotonic()
        if fault in ("hang", "crash"):
            # As an undo command would. The actors that n2 still had then fail over.
            cluster.started[2].kill()
            cluster.launch(2).ready()
            for name in traffic.actors:
                eventually(f"{name} runs", functools.partial(responds, traffic, name))
        statuses = [status for moment, _, status in traffic.calls if started <= moment <= ended]
        return Rejection(
            last_line=json.loads(roll.errors().splitlines()[-1])["detail"],
            seconds=ended - started, calls=len(statuses), failed_calls=sum(status != 200 for status in statuses),
            actors=len(traffic.actors), intact_actors=sum(has_all_calls(traffic, name) for name in traffic.actors))


def responds(traffic: Traffic, name: str) -> bool:
    return bool(traffic.ask(name, "Empty", {})[0] == 200)


def main() -> None:
    options = series.parse_options(argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter))
    build.folder = options.build
    empty = [seconds_for_each_empty_node() for _ in series.repetitions(options)]
    figures = [series.Series(series.OURS, "roll-wait-for-empty-node", "ms", [1e3 * seconds for seconds in empty])]
    for fault in FAULTS:
        runs = [roll_out(fault) for _ in series.repetitions(options)]
        last = runs[-1]
        print(f"{fault}: {last.failed_calls} of {last.calls} calls failed; {last.intact_actors} of {last.actors} actors are intact")
        print(f"  {last.last_line}", flush=True)
        figures += [
            series.Series(series.OURS, f"roll-{fault}-stop", "ms", [1e3 * run.seconds for run in runs]),
            series.Series(series.OURS, f"roll-{fault}-failed-calls", "%", [100 * run.failed_calls / max(run.calls, 1) for run in runs]),
            series.Series(series.OURS, f"roll-{fault}-intact-actors", "%", [100 * run.intact_actors / run.actors for run in runs]),
        ]
    for figure in figures:
        print(f"{figure.name:<44}{figure.text()} {figure.unit}")
    series.save(options, figures)


if __name__ == "__main__":
    main()

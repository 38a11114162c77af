"""PYTHONPATH=tests /usr/bin/python3 bench/noisy_neighbour.py [--build DIR] [--engine ENGINE]... [--store STORE]... [--only NAME]...

Measures what a hostile workload does to a bystander in the same cluster of three nodes, first alone and then while a node is
killed. On request, it also measures the time until the last error after a freeze and a power-off. Prints Markdown tables, which
bench/README.md explains. Requires root, PostgreSQL, and a build with the plugins of the tests. All cases take about eight minutes.

The exit code is 0 if the guarantee has held, 1 if it has not, and 2 if a case could not be measured.
"""
import argparse
import asyncio
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import os
import pathlib
import sys
import tempfile

import pytest

from support import build
from support.bystander import Plan, observe
from support.neighbours import WORKLOADS
from support.processes import killing_descendants
from support.shared_cluster import SharedCluster

STORES = "map", "etcd"
ENGINES = "sqlite", "postgres"
# These run without a workload, and only with PostgreSQL: a frozen node can hold the lock of an SQLite file.
SILENT_FAULTS = "freeze", "power-off"
# The goals: the 99th percentile in seconds, and the failover time in relation to that without a workload.
P99_GOAL, FAILOVER_GOAL = 0.25, 2


@dataclasses.dataclass(frozen=True)
class Case:
    engine: str
    store: str
    workload: str = "none"
    fault: str = "kill"

    def __str__(self):
        return f"{self.engine}, {self.store}, {self.workload}, {self.fault}"

    def violations(self, outcome):
        """The guarantee about errors covers the end of a process. While a node is silent, the names in its partitions are unavailable too."""
        return outcome.violations(with_errors=self.fault not in SILENT_FAULTS)


def measure(case, options):
    build.folder = options.build
    workload = WORKLOADS[case.workload]
    plan = Plan(options.duration, options.limit or options.duration + 20, case.fault.replace("-", "_"), options.load, options.rate)
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(tempfile.mkdtemp(prefix="goakt-") if options.keep else
                              stack.enter_context(tempfile.TemporaryDirectory(prefix="goakt-")))
        if options.keep:
            print(f"{case}: the logs are in {folder}", file=sys.stderr)
        stack.enter_context(killing_descendants())
        try:
            flags = [*workload.flags, *workload.plugin_flags(), *(f"--{setting}" for setting in options.set)]
            cluster = SharedCluster(stack, folder, case.store, flags, case.engine)
        except pytest.skip.Exception as missing:
            raise RuntimeError(missing.msg) from None
        return asyncio.run(observe(cluster, [workload.run], plan))


def table(heads, rows):
    return "\n".join("| " + " | ".join(map(str, row)) + " |" for row in (heads, ["---"] * len(heads), *rows)) if rows else ""


def marked(text, misses_goal):
    return f"**{text}**" if misses_goal else text


def failover_cell(outcome, baseline=None):
    if outcome.failover is None:
        return "**none**"
    return marked(f"{outcome.failover:.1f} s", baseline and baseline.failover and outcome.failover > FAILOVER_GOAL * baseline.failover)


def workload_table(outcomes):
    def row(case, outcome):
        rounds = outcome.rounds
        return (case.engine, case.store, case.workload, " / ".join(f"{sum(each.errors.values())} of {each.calls}" for each in rounds),
                " / ".join(str(each.refused) for each in rounds),
                " / ".join(marked(f"{1000 * each.p99:.0f} ms", each.p99 >= P99_GOAL) for each in rounds),
                len(outcome.duplicates), outcome.pauses, failover_cell(outcome, outcomes.get(Case(case.engine, case.store))),
                " / ".join(", ".join(each.findings) or "healthy" for each in rounds),
                ", ".join(f"{what}: {count}" for what, count in sorted(outcome.tally.items())) or "-",
                "**violated**" if case.violations(outcome) else "held")
    return table(("Database", "Store", "Workload", "Errors", "Refused", "99th percentile", "Duplicates", "Pauses", "Failover", "Cluster check",
                  "Counts of the workload", "Guarantee"), [row(*each) for each in outcomes.items() if each[0].fault not in SILENT_FAULTS])


def fault_table(outcomes):
    return table(("Database", "Store", "Fault", "Failover", "Last failed call began", "Last error", "Duplicates", "Pauses"),
                 [(case.engine, case.store, case.fault, failover_cell(outcome), f"{outcome.last_error_begin:.1f} s", f"{outcome.last_error_end:.1f} s",
                   len(outcome.duplicates), outcome.pauses) for case, outcome in outcomes.items() if case.workload == "none"])


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=lambda text: pathlib.Path(text).absolute(), default=build.folder,
        help="the build folder (default: build/dev)")
    add("--engine", choices=ENGINES, action="append", help="the database of durable grains; can be repeated (default: both)")
    add("--store", choices=STORES, action="append", help="the actor registry; can be repeated (default: map)")
    add("--only", choices=(*WORKLOADS, *SILENT_FAULTS), action="append", help="this workload or fault; can be repeated (default: all workloads)")
    add("--duration", metavar="SECONDS", type=float, default=8,
        help="the length of the first round, and of the second one after the failover (default: 8)")
    add("--limit", metavar="SECONDS", type=float, help="the maximum length of the second round (default: the duration and 20)")
    add("--load", metavar="FACTOR", type=float, default=1, help="scales the workloads (default: 1)")
    add("--rate", metavar="N", type=float, default=Plan.rate, help="the bystander's calls per second (default: 100)")
    add("--set", metavar="KEY=VALUE", action="append", default=[], help="a setting of the nodes; can be repeated")
    add("--parallel", metavar="N", type=int, default=1, help="the number of clusters at once, which disturb each other (default: 1)")
    add("--json", metavar="FILE", type=pathlib.Path, help="also writes the results to this file")
    add("--keep", action="store_true", help="keeps the logs of the nodes")
    options = parser.parse_args()
    if "crash" in (options.only or WORKLOADS) and (options.limit or options.duration + 20) > 50:
        parser.error("the second round of crash must end within 50 seconds, because no supervisor restarts the node")
    if os.geteuid() != 0:
        parser.error("run this as root, because PostgreSQL and the clients use network namespaces")
    return options


def selected_cases(options):
    for engine, store, name in itertools.product(options.engine or ENGINES, options.store or STORES[:1], options.only or WORKLOADS):
        if name in SILENT_FAULTS:
            if engine == "postgres":
                yield Case(engine, store, fault=name)
        elif engine in WORKLOADS[name].engines:
            yield Case(engine, store, name, WORKLOADS[name].fault)


def main():
    options = parse_options()
    cases = list(selected_cases(options))
    outcomes = {}
    # Cases that run at once need a process each, because a case kills all descendants at its end.
    with concurrent.futures.ProcessPoolExecutor(options.parallel) as pool:
        for case, future in [(case, pool.submit(measure, case, options)) for case in cases]:
            if error := future.exception():
                print(f"{case}: not measured: {error!r}", file=sys.stderr, flush=True)
            else:
                outcomes[case] = future.result()
                print(f"{case}: {'; '.join(case.violations(outcomes[case])) or 'the guarantee has held'}", file=sys.stderr, flush=True)
    print("A cell with two values has the round without a fault first. Bold figures miss their goal.",
          *filter(None, (workload_table(outcomes), fault_table(outcomes))), sep="\n\n")
    if options.json:
        results = [{**dataclasses.asdict(case), **dataclasses.asdict(outcome), "violations": case.violations(outcome)}
                   for case, outcome in outcomes.items()]
        options.json.write_text(json.dumps({"options": vars(options), "results": results}, indent=1, default=str) + "\n", encoding="utf-8")
    if len(outcomes) < len(set(cases)):
        return 2
    return int(any(case.violations(outcome) for case, outcome in outcomes.items()))


if __name__ == "__main__":
    sys.exit(main())

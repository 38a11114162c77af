#!/usr/bin/env python3
"""The costs of the parts of scripts/test (test-parts.txt), and their last results on this machine."""

import argparse
import collections
import json
import os
import pathlib
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple
from xml.etree import ElementTree

from test_summary import outcome

ROOT = pathlib.Path(__file__).resolve().parent.parent
REPORTS = ROOT / "build/reports"
# A result belongs to a commit, so all clones share the results.
RESULTS = pathlib.Path(os.environ.get("XDG_STATE_HOME") or pathlib.Path.home() / ".local/state", "goakt-cpp/test-results.json")
CORES = 2
# The share of a run in which the cores are busy if there is something to compile.
UTILIZATION = 0.95
# A fixed source, and the CPU time in which the reference machine compiles it.
YARDSTICK = '#include <regex>\nbool matches(const char* text) { return std::regex_match(text, std::regex("a")); }'
YARDSTICK_SECONDS = 3.5


class Part(NamedTuple):
    name: str
    selection: str
    build: int
    run: int
    wait: int
    base: str = "-"


class Budget(NamedTuple):
    command: str
    selections: set
    minutes: float
    compiles: bool = True


BUDGETS = [
    Budget("scripts/demo --once", {"demo"}, 5.5),
    Budget("scripts/test after the demo", {"default"}, 6),
    Budget(".ci/run", {"demo", "default", "ci"}, 45),
    Budget(".ci/run with a warm compiler cache", {"demo", "default", "ci"}, 25, compiles=False),
]


def read_parts():
    lines = (ROOT / "scripts/test-parts.txt").read_text().splitlines()
    rows = (line.split() for line in lines if line and not line.startswith("#"))
    return [Part(*row[:2], *(int(cost.lstrip("~")) for cost in row[2:5]), row[5]) for row in rows]


def minutes_of(parts, compiles=True):
    """Estimates the duration of a run. Compilers use the time in which tests wait."""
    testing = sum(part.run / CORES + part.wait for part in parts)
    computing = sum(part.build + part.run for part in parts) / CORES / UTILIZATION
    return (max(testing, computing) if compiles else testing) / 60


def exceeded_budgets(parts):
    for budget in BUDGETS:
        minutes = minutes_of([part for part in parts if part.selection in budget.selections], budget.compiles)
        if minutes > budget.minutes:
            yield (f"scripts/test-parts.txt: {budget.command} takes {minutes:.1f} minutes, but its budget is {budget.minutes}; "
                   "make tests cheaper, or move them to a later selection")


def due_parts(parts, results, commit, minutes):
    """Returns the parts that have not passed at this commit, as many as fit, preferring those whose last pass is oldest.

    The oldest is returned even if it does not fit, because it would otherwise never run. A part that has been tried
    since its last pass counts from that attempt, so that a failing part cannot starve the remaining parts.
    """
    def has_passed(part):
        last = results.get(part.name, {})
        return last.get("result") == "passed" and last["commit"] == commit and not commit.endswith("+")

    def urgency(part):  # CI runs the other selections anyway.
        return results.get(part.name, {}).get("time", 0), part.selection != "full"

    def fits(some):
        bases = [base._replace(run=0, wait=0) for base in parts if base not in some and any(part.base == base.name for part in some)]
        return minutes_of(bases + some) <= minutes

    chosen = []
    for part in sorted(parts, key=urgency):
        if not has_passed(part) and (not chosen or fits([*chosen, part])):
            chosen.append(part)
    return [part for part in parts if part in chosen]


def slowness():
    """Returns how many times as long as the reference machine this one computes."""
    def compile_once(_):
        subprocess.run(["g++", "-std=c++20", "-Og", "-xc++", "-S", "-o", os.devnull, "-"], input=YARDSTICK, text=True, check=True)

    # Cores can slow each other down, so both are busy, as in a build.
    before, count = sum(os.times()[:4]), 2 * CORES
    with ThreadPoolExecutor(CORES) as pool:
        list(pool.map(compile_once, range(count)))
    return (sum(os.times()[:4]) - before) / count / YARDSTICK_SECONDS


def read_results():
    return json.loads(RESULTS.read_text()) if RESULTS.exists() else {}


def cases_of(name):
    return [case for report in REPORTS.glob(f"{name}.*.xml") for case in ElementTree.parse(report).iter("testcase")]


def record(options):
    result = options.result
    if result == "passed" and {outcome(case)[0] for case in cases_of(options.part)} == {"skipped"}:
        result = "skipped"
    run = {"commit": options.commit, "time": time.time()}
    results = read_results()
    results.setdefault(options.part, {}).update(run, result=result)
    if result == "passed":
        results[options.part]["last_pass"] = run
    RESULTS.parent.mkdir(parents=True, exist_ok=True)
    draft = RESULTS.with_suffix(f".{os.getpid()}")
    draft.write_text(json.dumps(results, indent=2) + "\n")
    draft.replace(RESULTS)


def print_status(_):
    row = "{:<16}{:<11}{:<12}{:<12}{}".format
    print(row("PART", "SELECTION", "COMMIT", "RESULT", "LAST PASS"))
    results = read_results()
    for part in read_parts():
        last = results.get(part.name, {})
        last_pass = time.strftime("%Y-%m-%d %H:%M", time.localtime(last["last_pass"]["time"])) if "last_pass" in last else "never"
        print(row(part.name, part.selection, last.get("commit", "-"), last.get("result", "not run"), last_pass))


def print_last_pass(options):
    commit = read_results().get(options.part, {}).get("last_pass", {}).get("commit", "unknown").removesuffix("+")
    # The result may come from another clone or branch.
    if subprocess.run(["git", "-C", ROOT, "merge-base", "--is-ancestor", commit, "HEAD"], capture_output=True).returncode == 0:
        print(commit)


def print_due(options):
    factor = slowness() if options.minutes else 1
    parts = [part._replace(build=part.build * factor, run=part.run * factor) for part in read_parts()]
    print(*(part.name for part in due_parts(parts, read_results(), options.commit, options.minutes or float("inf"))))


def measured(part, step):
    """Returns the elapsed seconds and the CPU seconds of the last build or test of a part, or None."""
    path = REPORTS / f"{part.name}.{step}.time"
    times = [float(word.replace(",", ".")) for word in path.read_text().split()] if path.exists() else None
    return (times[0], sum(times[1:])) if times else None


def print_costs(_):
    factor = slowness()
    print(f"This machine computes {factor:.2f} times as long as the reference machine, to which these costs are converted.\n"
          "The recorded ones are in parentheses. BUILD is valid only after a run in a new clone with an empty compiler cache.")
    row = "{:<16}{:>14}{:>14}{:>14}".format
    print(row("PART", "BUILD", "RUN", "WAIT"))
    tests = collections.Counter()
    for part in read_parts():
        if (building := measured(part, "build")) and (testing := measured(part, "test")):
            (_, build), (elapsed, run) = building, testing
            print(row(part.name, f"{build / factor:.0f} ({part.build})", f"{run / factor:.0f} ({part.run})",
                      f"{max(0, elapsed - run / CORES):.0f} ({part.wait})"))
        for case in cases_of(part.name):
            for cost in case.iterfind("properties/property[@name='cpu_seconds']"):
                tests[part.name, case.get("classname"), case.get("name").partition("[")[0]] += float(cost.get("value"))
    print("\nThe most expensive tests with real processes, in CPU seconds:")
    for (name, module, function), seconds in tests.most_common(20):
        print(f"{name:<16}{seconds / factor:>5.0f}  {module}.{function}")


def check(_):
    sys.exit("\n".join(exceeded_budgets(read_parts())) or None)


def main():
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Ends quietly if a reader such as `head` stops early.
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    def command(name, function, summary, *arguments):
        subparser = commands.add_parser(name, help=summary)
        subparser.set_defaults(function=function)
        for argument in arguments:
            subparser.add_argument(argument)
        return subparser

    command("check", check, "fails if a selection exceeds its budget")
    command("costs", print_costs, "prints what the last run of each part would have cost on the reference machine")
    command("status", print_status, "lists the last result of each part")
    command("last-pass", print_last_pass, "prints the commit at which a part has last passed, if HEAD contains it", "part")
    command("record", record, "records a result", "part", "commit", "result")
    command("due", print_due, "prints the parts that --resume runs", "commit").add_argument("--minutes", type=int)
    options = parser.parse_args()
    options.function(options)


if __name__ == "__main__":
    main()

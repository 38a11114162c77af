#!/usr/bin/env python3
"""The costs of the parts of scripts/test (test-parts.txt), and their last results (build/reports/results.json)."""

import argparse
import json
import os
import pathlib
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parent.parent
REPORTS = ROOT / "build/reports"
RESULTS = REPORTS / "results.json"
CORES = 2
# The share of a run in which the cores are busy if there is something to compile.
UTILIZATION = 0.95
# The reference machine compiles this source in so many CPU seconds.
YARDSTICK = '#include <regex>\nbool matches(const char* text) { return std::regex_match(text, std::regex("a")); }'
YARDSTICK_SECONDS = 3.5


class Part(NamedTuple):
    name: str
    selection: str
    build: int
    run: int
    wait: int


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
    return [Part(*row[:2], *(int(cost.lstrip("~")) for cost in row[2:5])) for row in rows]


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

    The oldest is returned even if it does not fit, because it would otherwise never run.
    """
    def has_passed(part):
        last = results.get(part.name, {})
        return last.get("result") == "passed" and last["commit"] == commit and not commit.endswith("+")

    def urgency(part):  # CI runs the other selections anyway.
        return results.get(part.name, {}).get("last_pass", 0), part.selection != "full"

    chosen = []
    for part in sorted(parts, key=urgency):
        if not has_passed(part) and (not chosen or minutes_of([*chosen, part]) <= minutes):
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


def record(options):
    results = read_results()
    last = results.setdefault(options.part, {})
    last.update(commit=options.commit, result=options.result)
    if options.result == "passed":
        last["last_pass"] = time.time()
    draft = RESULTS.with_suffix(".new")
    draft.write_text(json.dumps(results, indent=2) + "\n")
    draft.replace(RESULTS)


def print_status(_):
    row = "{:<16}{:<11}{:<12}{:<12}{}".format
    print(row("PART", "SELECTION", "COMMIT", "RESULT", "LAST PASS"))
    results = read_results()
    for part in read_parts():
        last = results.get(part.name, {})
        last_pass = time.strftime("%Y-%m-%d %H:%M", time.localtime(last["last_pass"])) if "last_pass" in last else "never"
        print(row(part.name, part.selection, last.get("commit", "-"), last.get("result", "not run"), last_pass))


def print_due(options):
    minutes = options.minutes / slowness() if options.minutes else float("inf")
    print(*(part.name for part in due_parts(read_parts(), read_results(), options.commit, minutes)))


def print_costs(_):
    def times(part, step):
        elapsed, user, system = map(float, (REPORTS / f"{part.name}.{step}.time").read_text().replace(",", ".").split())
        return elapsed, user + system

    factor = slowness()
    print(f"This machine computes {factor:.2f} times as long as the reference machine. The recorded costs are in parentheses.")
    row = "{:<16}{:>14}{:>14}{:>14}".format
    print(row("PART", "BUILD", "RUN", "WAIT"))
    results = read_results()
    for part in read_parts():
        if results.get(part.name, {}).get("result") == "passed":
            (_, build), (elapsed, run) = times(part, "build"), times(part, "test")
            print(row(part.name, f"{build / factor:.0f} ({part.build})", f"{run / factor:.0f} ({part.run})",
                      f"{max(0, elapsed - run / CORES):.0f} ({part.wait})"))


def check(_):
    sys.exit("\n".join(exceeded_budgets(read_parts())) or None)


def main():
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
    command("record", record, "records a result", "part", "commit", "result")
    command("due", print_due, "prints the parts that --resume runs", "commit").add_argument("--minutes", type=int)
    options = parser.parse_args()
    options.function(options)


if __name__ == "__main__":
    main()

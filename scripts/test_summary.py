#!/usr/bin/env python3
"""Sums up the JUnit reports of ctest and pytest in a folder.

The failures and their causes come last, because the end of a long log is often all that is shown.
"""

import argparse
import collections
import pathlib
import re
import sys
from xml.etree import ElementTree

EXCERPT_LINES = 15
# For each report, a pattern of the reasons for which its tests may be skipped. Any other skip is a failure.
EXPECTED_SKIPS = {
    **dict.fromkeys(("asan.pytest", "asan-clusters.pytest"), "[Ss]anitizer"),
    # Most containers and hosted runners cannot run a kubelet, or create a cgroup of version 1.
    "release.pytest": "cgroup",
    "pods.pytest": "pods cannot run on this machine",
    # The tests do not install systemd on a system that runs without it.
    **dict.fromkeys(("slow-programs.ctest", "asan.ctest", "current.ctest", "install.ctest"), "there is no systemd-analyze"),
}


def is_expected(report, reason):
    return report.stem in EXPECTED_SKIPS and re.search(EXPECTED_SKIPS[report.stem], reason)


def outcome(case):
    """Returns "passed", "failed" or "skipped", and the cause of a failure or a skip."""
    output = case.findtext("system-out", "")
    for tag in ("failure", "error"):
        if (failure := case.find(tag)) is not None:
            # pytest writes the traceback into the element; ctest only has the program's output.
            return "failed", failure.text or output
    skipped = case.find("skipped")
    if skipped is None:
        return "passed", None
    if skipped.get("type") == "pytest.skip":
        return "skipped", skipped.get("message")
    # ctest also reports a test as skipped if it could not start the program.
    reason = re.search(r"SKIPPED: (.*)", output)
    return ("skipped", reason.group(1)) if reason else ("failed", output)


def excerpt(text):
    return [row[:200] for row in text.splitlines() if row.strip()][-EXCERPT_LINES:]


def line(counts):
    return f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("parts", nargs="+", metavar="PART", help="each has PART.log, and perhaps PART.*.xml")
    parser.add_argument("--failed", nargs="*", default=[], metavar="PART", help="the parts that have failed")
    options = parser.parse_args()

    total, table = collections.Counter(), []
    failures, skipped, explained_parts = [], collections.defaultdict(set), set()
    reports = [(part, report) for part in options.parts for report in sorted(options.folder.glob(f"{part}.*.xml"))]
    for part, report in reports:
        counts = collections.Counter()
        for case in ElementTree.parse(report).iter("testcase"):
            result, cause = outcome(case)
            if result == "skipped" and not is_expected(report, cause):
                result, cause = "failed", f"skipped unexpectedly: {cause}"
            counts[result] += 1
            if result == "failed":
                failures.append((f"{case.get('name')} ({report.stem})", cause))
                explained_parts.add(part)
            elif result == "skipped":
                skipped[cause].add(case.get("name"))
        table.append(f"    {report.stem:<24} {line(counts)}")
        total += counts
    for part in options.failed:
        if part not in explained_parts:
            failures.append((f"the part {part}", (options.folder / f"{part}.log").read_text(errors="replace")))
    total["failed"] = len(failures)

    for reason, names in sorted(skipped.items()):
        print(f"skipped: {reason}", *sorted(names), sep="\n    ")
    print("reports:", *table, sep="\n")
    for name, cause in failures:
        print(f"output of {name}:", *excerpt(cause), sep="\n    ")
    if failures:
        print("FAILED:", *(name for name, _ in failures), sep="\n    ")
    print(line(total))
    sys.exit(1 if total["failed"] else 0)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Sums up the JUnit reports of ctest and pytest in a folder, and names the failed and the skipped tests."""

import argparse
import collections
import pathlib
import re
import sys
from xml.etree import ElementTree


def outcome(case):
    """Returns "passed", "failed" or "skipped", and the reason for a skip."""
    if case.find("failure") is not None or case.find("error") is not None:
        return "failed", None
    skipped = case.find("skipped")
    if skipped is None:
        return "passed", None
    if skipped.get("type") == "pytest.skip":
        return "skipped", skipped.get("message")
    # ctest also reports a test as skipped if it could not start the program.
    reason = re.search(r"SKIPPED: (.*)", case.findtext("system-out", ""))
    return ("skipped", reason.group(1)) if reason else ("failed", None)


def line(counts):
    return f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("--failed", action="store_true", help="a step has failed, perhaps outside of the tests")
    options = parser.parse_args()

    total, failed, skipped = collections.Counter(), [], collections.defaultdict(set)
    for report in sorted(options.folder.glob("*.xml"), key=lambda path: path.stat().st_mtime):
        counts = collections.Counter()
        for case in ElementTree.parse(report).iter("testcase"):
            result, reason = outcome(case)
            counts[result] += 1
            if result == "failed":
                failed.append(f"{case.get('name')} ({report.stem})")
            elif result == "skipped":
                skipped[reason].add(case.get("name"))
        print(f"    {report.stem:<20} {line(counts)}")
        total += counts
    for reason, names in sorted(skipped.items()):
        print(f"skipped: {reason}", *sorted(names), sep="\n    ")
    if failed:
        print("FAILED:", *failed, sep="\n    ")
    if options.failed:
        total["failed"] = max(total["failed"], 1)
    print(line(total))
    sys.exit(1 if total["failed"] else 0)


if __name__ == "__main__":
    main()

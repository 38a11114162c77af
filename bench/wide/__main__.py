"""Times every command of goaktctl and every route of both APIs, each against a floor from the same run, and prints the worst ratios.

An entry runs at a usual size, and again with ten times the targets on nodes that hold ten times as much. Its name ends in the interface:
cli (over TLS with a token), http (the admin API, through its socket), app (the API for applications, over TLS with a token), goaktd or c++.
The exit code is 1 if an entry fails, or if a command or a route has none. entries.py is the table.

Needs PostgreSQL, etcd, network namespaces, and the targets goaktd, goaktctl, test_plugins and, for c++, goakt_bench.
"""

import argparse
import itertools
import pathlib
import re
import signal
import sys

sys.path[:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("bench", "tests")]

from support import build
from wide import library, results, runner
from wide.entries import GROUPS
from wide.gaps import gaps


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench/wide", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("build", nargs="?", type=pathlib.Path, default="build/release", help="the build folder (default: build/release)")
    add(
        "--only",
        metavar="REGEX",
        type=lambda text: re.compile(text),
        default="",
        help="the entries whose name contains a match, such as 'state.*:cli'",
    )
    add("--scale", metavar="FACTOR", type=float, default=1, help="multiplies all sizes (default: 1)")
    add("--quick", action="store_true", help="a tenth of the sizes, without the entries that run only once, and the large size of c++")
    add("--seed", metavar="N", type=int, help="varies the size of each entry, and the length of its names")
    add("--by", choices=("time", "cpu"), default="time", help="compares the time, or the CPU time of nodes, database and goaktctl")
    add("--rows", metavar="N", type=int, default=30, help="the number of entries to print (default: 30)")
    add("--json", metavar="FILE", type=pathlib.Path, help="writes all results")
    add("--show", metavar="FILE", type=pathlib.Path, help="prints the results of an earlier run")
    add("--compare", nargs=2, metavar=("BEFORE", "AFTER"), type=pathlib.Path, help="prints the ratios of two earlier runs")
    add("--gaps", action="store_true", help="only checks that every command and route has an entry")
    return parser.parse_args()


def measure(options: argparse.Namespace) -> list[results.Result]:
    plan = runner.Plan(options.only, options.scale / (10 if options.quick else 1), options.seed, options.quick)
    runs = [runner.run(group, plan, factor) for group in GROUPS for factor in (1, 10)]
    runs += [library.run(options.only, factor) for factor in ((1,) if options.quick else (1, library.LARGE))]
    found: list[results.Result] = []
    for result in itertools.chain(*runs):
        print(f"{result.name}, {result.factor} times the usual size: {result.error or f'{1e3 * result.time:.4g} ms'}", file=sys.stderr, flush=True)
        found.append(result)
    if options.json:
        results.write(options.json, found)
    return found


def main() -> str | None:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    build.folder = options.build.resolve()

    def read(path: pathlib.Path) -> list[results.Result]:
        return [result for result in results.read(path) if options.only.search(result.name)]

    if options.compare:
        print(results.comparison(read(options.compare[0]), read(options.compare[1]), options.by, options.rows))
        return None
    if not options.show and (missing := gaps(GROUPS)):
        return "bench/wide/entries.py has no entry for " + ", ".join(missing)
    if options.gaps:
        return None
    found = read(options.show) if options.show else measure(options)
    if not found:
        return "no entry matches --only"
    print(results.table(found, options.by, options.rows))
    failed = sorted({result.name for result in found if result.error})
    return f"these entries have failed: {', '.join(failed)}" if failed else None


if __name__ == "__main__":
    sys.exit(main())

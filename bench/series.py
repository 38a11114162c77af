"""Figures of the benchmarks in Python, in the form in which goakt_bench writes its own."""
import dataclasses
import json
import os
import pathlib
import re
import statistics
import subprocess
import tempfile

OURS = "goakt-cpp"


@dataclasses.dataclass
class Series:
    """One figure of one program, with a value for each repetition. The default version is the revision of this repository."""
    program: str
    name: str
    unit: str
    values: list = dataclasses.field(default_factory=list)
    version: str = ""

    @property
    def median(self):
        return statistics.median(self.values)

    def text(self, divisor=1, digits=0):
        """Returns the median and the range."""
        median, low, high = (f"{value / divisor:,.{digits}f}" for value in (self.median, min(self.values), max(self.values)))
        return median if len(self.values) == 1 else f"{median} ({low}–{high})"


def parse_options(parser, has_peers=False):
    """Adds the options that bench/side_by_side.sh passes to each script, and parses the command line."""
    def path(text):
        return pathlib.Path(text).resolve()

    parser.add_argument("build", nargs="?", type=path, default="build/release", help="the build folder (default: build/release)")
    if has_peers:
        parser.add_argument("--peers", metavar="DIR", type=path, default=os.environ.get("GOAKT_PEERS", "build/release/bench/peers"),
                            help="the built peers (default: $GOAKT_PEERS, or build/release/bench/peers)")
    parser.add_argument("--reps", metavar="N", type=int, help="the number of repetitions (default: 5)")
    parser.add_argument("--quick", action="store_true", help="one small repetition, which only shows that everything runs")
    parser.add_argument("--json", metavar="FILE", type=pathlib.Path, help="adds the figures to this file, or replaces them there")
    return parser.parse_args()


def folder_on_disk(stack):
    """Returns a temporary folder outside /tmp, which may be in memory: commits must reach a disk."""
    return pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="goakt-", dir="/var/tmp")))


def repetitions(options):
    return range(options.reps or (1 if options.quick else 5))


def turns(options, programs):
    """Yields each program once for each repetition. Every repetition begins with another one."""
    for number in repetitions(options):
        first = number % len(programs)
        yield from programs[first:] + programs[:first]


def save(options, all_series):
    if not options.json:
        return
    old = json.loads(options.json.read_text("utf-8")) if options.json.exists() else []
    # The revision of the run that has begun the file, whose change may have made the working tree dirty since.
    revision = old[0]["git"] if old else subprocess.run(["git", "describe", "--always", "--dirty", "--abbrev=10"], cwd=pathlib.Path(__file__).parent,
                                                        capture_output=True, text=True, check=False).stdout.strip()
    cpu = re.search(r"^model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text("utf-8"), re.MULTILINE)
    new = [{"program": each.program, "version": each.version or revision, "name": each.name, "unit": each.unit, "reps": len(each.values),
            "median": each.median, "min": min(each.values), "max": max(each.values), "values": each.values,
            "anchors": {}, "cpu": cpu[1] if cpu else "", "cpus": os.cpu_count(), "git": revision, "quick": options.quick} for each in all_series]
    write(options.json, {(each["program"], each["name"]): each for each in old + new}.values())


def write(path, records):
    path.write_text("[\n" + ",\n".join(json.dumps(each, separators=(",", ":")) for each in records) + "\n]\n", "utf-8")

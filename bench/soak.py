"""PYTHONPATH=tests /usr/bin/python3 bench/soak.py [--build DIR] [--minutes N] [--rate N] [--replace-every SECONDS | --fixed]

Runs three nodes on PostgreSQL under a light mixed load, and judges whether their heap, descriptors, connections and tables level off.
One node is kept. The others are replaced in turn, alternately after a stop and after a kill. The heap is the anonymous resident memory
of the kept node. A kill leaves empty rows for up to 20 minutes, which would look like growth, so `state prune` precedes each replacement.
With --fixed, the calls go to a fixed set of names and no node is replaced, so whatever grows is a leak.
Requires a build with the plugins of the tests, and about an hour for a meaningful verdict.
"""
import argparse
import collections
import contextlib
import itertools
import pathlib
import signal
import statistics
import sys
import tempfile
import threading
import time

from support import build, projections
from support.admin import metric, request
from support.cluster import Cluster
from support.postgres import ChildPostgres

SAMPLE_INTERVAL = 30
GRAINS = 20
# Each of these is deactivated between its calls, at up to eight rounds a second.
RARE_GRAINS = 1000
# A figure is level if its median in the last quarter exceeds that in the second quarter by at most this share, plus its unit's slack.
TOLERANCE = 0.1
SLACK = {"rows": 30, "bytes": 64 << 10, "heap": 0, "descriptors": 4, "connections": 2}
# No setting shortens it, so this table grows during the first hour.
TOMBSTONE_LIFE = 3600
OVERDUE_TOMBSTONES = "SELECT count(*) FROM goakt.tombstones WHERE expires < now() - interval '2 minutes'"


def calls_of(number, is_fixed):
    """Returns the grain, the type, the message and the headers of each call of one round."""
    known, key = number % GRAINS, {"Idempotency-Key": str(number)}
    rare = number % RARE_GRAINS if is_fixed else number
    return (
        # An event, which a projection adds up.
        (f"source/{known}", "google.protobuf.Int32Value", 1, key),
        # A postponed reminder, and an event.
        (f"cart/{known}", "shop.Add", {"article": "tea"}, key),
        # A message to a new name, whose indexed state expires after its reminder has sent another message.
        *(() if is_fixed else [("whole.source/TIME_TO_LIVE", "whole.Step", {"feature": "TIME_TO_LIVE"}, {})]),
        # A new name with a history, but without a state.
        (f"source/once-{rare}", "google.protobuf.Int32Value", 1, key),
        (f"cart/unknown-{rare}", "shop.GetCart", {}, {}),
        # This keeps the carts from getting full.
        (f"cart/{number // 7 % GRAINS}", "shop.Expire", {}, {}))


def fill_caches(node):
    """A node keeps its last 10,000 log lines, and the cells of its last 16,384 stopped actors. The light load would take hours to reach
    these limits, and their growth would hide a leak meanwhile. For the same reason, the nodes get a small cache of names."""
    # The cell of a durable grain is the largest. With a state, the grain keeps its row.
    request(node, "POST", "/v1/grains/cart/0/ask", {"type": "shop.Add", "message": {"article": "tea"}})
    for action in ("deactivate", "activate") * 17_000:
        status, document = request(node, "POST", f"/v1/grains/cart/0/{action}", {"dryRun": False})
        assert 200 <= status < 300, document


class Soak:
    def __init__(self, cluster, database, is_fixed):
        self.is_fixed = is_fixed
        self.cluster, self.database, self.kept = cluster, database, cluster.started[0]
        self.tables = database.sql("SELECT tablename FROM pg_tables WHERE schemaname = 'goakt' ORDER BY 1").split()
        self.began, self.ended = time.monotonic(), threading.Event()
        self.statuses, self.samples, self.failures = collections.Counter(), [], []

    def say(self, text):
        print(f"{(time.monotonic() - self.began) / 60:5.1f} min  {text}", flush=True)

    def repeat(self, step, interval):
        """A step that fails is reported, but does not end the run."""
        due = time.monotonic()
        for number in itertools.count():
            due = max(due + interval, time.monotonic())
            if self.ended.wait(due - time.monotonic()):
                return
            try:
                step(number)
            except Exception as error:
                self.failures.append(f"{step.__name__} has failed: {error!r:.300}")
                self.say(self.failures[-1])

    def call(self, number):
        node = self.cluster.started[number % 3]
        if request(node, "GET", "/readyz")[0] != 200:
            node = self.kept
        for grain, name, message, headers in calls_of(number, self.is_fixed):
            body = {"type": name, "message": message, "timeoutMs": 3000}
            self.statuses[request(node, "POST", f"/v1/grains/{grain}/ask", body, headers=headers)[0]] += 1

    def replace(self, number):
        pruned = self.kept.try_ctl("state", "prune", "--yes")
        self.say(f"prune: {(pruned.stdout + pruned.stderr).strip()}")
        place, ending = 1 + number % 2, signal.SIGKILL if number % 4 in (1, 2) else signal.SIGTERM
        old = self.cluster.started[place]
        old.send(ending)
        code = old.process.wait()
        old.log_path.unlink()
        self.cluster.start(place).ready()
        self.say(f"node {place} was replaced after {ending.name}")
        assert code == (-ending if ending == signal.SIGKILL else 0), f"exit code {code}"

    def sample(self, _):
        connections, *sizes = self.database.sql(
            "SELECT count(*) FROM pg_stat_activity WHERE client_addr IS NOT NULL",
            *(f"SELECT count(*), pg_total_relation_size('goakt.{table}') FROM goakt.{table}" for table in self.tables)).split()
        figures = {("kept node", "heap"): int(metric(self.kept, "goakt_memory_used_bytes")),
                   ("kept node", "descriptors"): int(metric(self.kept, "process_open_fds")),
                   ("database", "connections"): int(connections)}
        for table, size in zip(self.tables, sizes):
            figures[table, "rows"], figures[table, "bytes"] = map(int, size.split("|"))
        self.samples.append(figures)
        shown = (f"{name if unit == 'rows' else unit}={value}" for (name, unit), value in figures.items() if unit != "bytes" and value > 1)
        total = sum(figures[table, "bytes"] for table in self.tables)
        self.say(f"{' '.join(shown)} bytes={total} responses={dict(self.statuses)}")

    def run(self, options):
        steps = [(self.call, 1 / options.rate), (self.sample, SAMPLE_INTERVAL)]
        if not self.is_fixed:
            steps.append((self.replace, options.replace_every))
        threads = [threading.Thread(target=self.repeat, args=step) for step in steps]
        for thread in threads:
            thread.start()
        try:
            time.sleep(60 * options.minutes)
        finally:
            self.ended.set()
            for thread in threads:
                thread.join()

    def judge(self):
        count, duration = len(self.samples), time.monotonic() - self.began
        quarters = [self.samples[count * i // 4:count * (i + 1) // 4] for i in range(4)]
        print("\nThe median of each quarter of the run:")
        for name, unit in self.samples[0]:
            medians = [statistics.median_low(sample[name, unit] for sample in quarter) for quarter in quarters]
            if medians[3] <= medians[1] * (1 + TOLERANCE) + SLACK[unit]:
                verdict = "level"
            elif name == "tombstones" and duration < 4 * TOMBSTONE_LIFE:
                verdict = "grows: they live an hour, so it takes four hours to judge them"
            else:
                verdict = "GROWS"
                self.failures.append(f"not level: {name}, {unit}")
            print(f"{name:20}{unit:12}{''.join(f'{median:12,}' for median in medians)}  {verdict}")
        if overdue := int(self.database.sql(OVERDUE_TOMBSTONES)):
            self.failures.append(f"{overdue} tombstones have outlived their hour")
        print("Tombstones in the last samples:", *(sample["tombstones", "rows"] for sample in self.samples[-16:]))
        if self.statuses[200] + self.statuses[204] < 0.9 * self.statuses.total():
            self.failures.append("more than a tenth of the calls have failed")
        print(f"Responses: {dict(self.statuses)}", *self.failures, "FAILED" if self.failures else "PASSED", sep="\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=lambda text: pathlib.Path(text).absolute(), default=build.folder,
        help="the build folder (default: build/dev)")
    add("--minutes", metavar="N", type=float, default=65, help="the duration, at least 3 (default: 65)")
    add("--rate", metavar="N", type=float, default=1, help="rounds of six calls per second (default: 1)")
    add("--replace-every", metavar="SECONDS", type=float, default=240, help="the time between replacements (default: 240)")
    add("--fixed", action="store_true", help="call a fixed set of names, and replace no node")
    options = parser.parse_args()
    build.folder = options.build
    with tempfile.TemporaryDirectory(prefix="goakt-") as name, contextlib.ExitStack() as stack:
        folder = pathlib.Path(name)
        database = stack.enter_context(ChildPostgres(folder))
        cluster = Cluster(folder, 3, projections.plugin_flag(), *(f"--plugin={build.plugin(one)}" for one in ("shop", "whole_plugin")),
                          "--admin.rate=0", "--state.engine=postgres", f"--state.postgres.url={database.url}",
                          "--state.key-retention=2m", "--state.event-retention=2m", "--system.memory.limit=2GiB",
                          "--cluster.name-cache-size=1000")
        for number in range(3):
            cluster.start(number)
            stack.callback(lambda number=number: cluster.started[number].kill())
            cluster.started[number].ready()
            if number == 0:
                fill_caches(cluster.started[0])
        cluster.settled()
        projections.total(cluster.started[0])  # The tables exist once a call has succeeded.
        soak = Soak(cluster, database, options.fixed)
        soak.run(options)
        soak.judge()
    return bool(soak.failures)


if __name__ == "__main__":
    sys.exit(main())

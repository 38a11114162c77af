"""PYTHONPATH=tests /usr/bin/python3 bench/aged_store.py [--build DIR] [--scale SHARE] [--upgrade-from DIR] [--budget]

Counts the pages, WAL bytes and statements that each operation of the tutorial's shop costs PostgreSQL, in four stages of a store's life:

  young       It is almost empty.
  old         It has a million grains, three million events of six months, and 3.6 million idempotency keys of 100 busy carts.
  snapshot    A snapshot has been open, as for pg_dump, during 3,000 calls to one cart and 180,000 other events.
  retention   Retention has removed 230,000 events, and no vacuum has followed.

The counts come from pg_stat_statements. The WAL bytes include neither commit records nor images of full pages. Requires a build with the
plugins of the tests, and at full scale 5 GB of disk.
"""
import argparse
import concurrent.futures
import contextlib
import http.server
import itertools
import pathlib
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import typing
import uuid

from support import build
from support.admin import request
from support.node import Node
from support.postgres import ChildPostgres
from support.waiting import DEADLINE, eventually

BUSY_CARTS = 100
REPETITIONS = 5
LONG_DEADLINE = 1800
# Vacuums and checkpoints would make the counts depend on the time.
SETTINGS = ("shared_preload_libraries=pg_stat_statements", "autovacuum=off", "full_page_writes=off", "shared_buffers=512MB",
            "work_mem=64MB")

# The functions that a node calls by itself.
BACKGROUND = r"\.(poll|backlog|exchange_lease|inspect_sessions|table_sizes|oldest_snapshot|list_stale)\("
# Conditions on the text of a statement. Only nodes quote the name of the schema.
FOREGROUND = rf"""query ~ '"goakt"\.' AND query !~ '{BACKGROUND}'"""
CALLS = r"query ~ '\.(fence|read|read_actors|look_up|verify|save|prefetches|query_index|list_events)\('"
POLLS = r"query ~ '\.poll\('"
BY_HAND = "query ~ '^SELECT add_by_hand'"

COMMANDS = "state status", "state list order --where status=PAID --total", "state history --kind order", "state prune --yes"

# The columns that a migration must keep.
CONTENTS = {"actors": "id, token, version, type, state, created, stamp, digest", "events": "id, type, body, at, number, tag",
            "replies": "id, key, body, expires", "messages": "id, name, body, due", "wake_ups": "id, kind, at",
            "index_entries": "id, field, value", "horizons WHERE id <> ''": "id, number, tag"}


class Cost(typing.NamedTuple):
    pages: int
    wal_bytes: int
    statements: int

    def __str__(self):
        return " / ".join(f"{count:,}" for count in self)


BUDGET_SCALE = 0.01
# The limits hold in every stage. Load can only add to a count, by a retry or a new connection, so the cheapest repetition is checked.
BUDGET = {
    "`Add` with a key": Cost(50, 1000, 1),
    "`Add` to a busy cart": Cost(55, 1000, 2),
    "`Add` to an inactive cart": Cost(110, 2400, 3),
    "`GetCart`": Cost(8, 100, 1),
    "`GetCart` of an unknown name": Cost(50, 500, 3),
    # On a slow machine, polls also wake the order, which then looks for messages again.
    "`CheckOut`, until paid": Cost(600, 11_000, 16),
    "`ListOrders`": Cost(30, 100, 2),
    "The last ten events of a cart": Cost(35, 100, 2),
    "An idle poll": Cost(50, 0, 1)}


class Payments(http.server.BaseHTTPRequestHandler):
    """A payment service that answers at once, unlike the tutorial's."""

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 12\r\nConnection: close\r\n\r\n'
                         b'{"id":"r-1"}')


class Session:
    """One connection, which keeps its plans as those of a node do, and has no deadline."""

    def __init__(self, database):
        self.process = subprocess.Popen(["psql", database.url, "--no-psqlrc", "--quiet", "--no-align", "--tuples-only",
                                         "--set=ON_ERROR_STOP=1"], executable=database.programs / "psql", stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True)

    def __call__(self, statement):
        print(f"{statement};\n\\echo .", file=self.process.stdin, flush=True)
        lines = []
        while (line := self.process.stdout.readline()) != ".\n":
            if not line:
                raise RuntimeError(f"failed: {statement:.200}")
            lines.append(line)
        return "".join(lines).strip()


class Store:
    """The shop's database, and the one node that uses it at a time."""

    def __init__(self, folder, database, payments, scale, is_check):
        self.folder, self.database, self.payments, self.scale, self.is_check = folder, database, payments, scale, is_check
        self.sql, self.node = Session(database), None
        self.numbers = itertools.count(BUSY_CARTS)
        # The calls to the young store must leave the names free that fill() uses.
        self.prefix = "cart/young-"
        self.costs = {}

    def start(self, *flags):
        self.node = Node(self.folder / f"node-{next(self.numbers)}", f"--plugin={build.plugin('shop')}", "--admin.rate=0",
                         f"--shop.payments=http://127.0.0.1:{self.payments.server_port}", "--state.engine=postgres",
                         f"--state.postgres.url={self.database.url}", *flags)
        return self.node

    @contextlib.contextmanager
    def running(self, *flags):
        """Uses one connection for grains, because the first statements of each also read the catalog."""
        with self.start("--state.connections=1", f"--state.timeout={DEADLINE}s", *flags) as node:
            node.ready()
            yield

    def scaled(self, count):
        return int(count * self.scale)

    def new_cart(self):
        return f"cart/{next(self.numbers)}-new"

    def ask(self, cart, name, has_key=False, deadline=DEADLINE, **message):
        body = {"type": f"shop.{name}", "message": message, "timeoutMs": 30_000}
        headers = {"Idempotency-Key": uuid.uuid4().hex} if has_key else {}

        def attempt():
            status, document = request(self.node, "POST", f"/v1/grains/{cart}/ask", body, headers=headers)
            assert status in (200, 204), document
            return document
        return eventually(attempt, deadline=deadline)

    def add(self, cart):
        self.ask(cart, "Add", has_key=True, article="tea")
        return cart

    def add_by_hand(self):
        self.sql(f"SELECT add_by_hand('{uuid.uuid4().hex}')")

    def emptied(self, cart):
        self.ask(cart, "Expire")
        return cart

    def inactive_cart(self):
        cart = f"{self.prefix}{next(self.numbers)}"
        self.sql(f"CALL copy_grain('cart/model', '{{{cart}}}')")
        return cart

    def check_out(self, cart):
        order = self.ask(cart, "CheckOut", has_key=True)["message"]["order"]
        eventually("the order is paid", lambda: self.sql(f"SELECT count(*) FROM goakt.events WHERE id = 'order/{order}'") == "2")

    def read_events(self, query):
        eventually("a page of events", lambda: request(self.node, "GET", f"/v1/state/events?{query}")[0] == 200)

    def cost_of(self, action, statements=FOREGROUND):
        self.sql("SELECT pg_stat_statements_reset()")
        action()
        return self.counted(statements)

    def counted(self, statements):
        row = self.sql("SELECT sum(shared_blks_hit + shared_blks_read), sum(wal_bytes), sum(calls) "
                       f"FROM pg_stat_statements WHERE {statements}")
        return Cost(*(int(count or 0) for count in row.split("|")))

    def next_poll(self):
        cost = self.cost_of(lambda: eventually("a poll", lambda: self.counted(POLLS).statements), POLLS)
        return Cost(*(count // cost.statements for count in cost))

    def wait_until_idle(self):
        """The first poll may have begun before the last commit."""
        self.next_poll()
        eventually("a poll writes nothing", lambda: self.next_poll().wal_bytes == 0, DEADLINE if self.is_check else LONG_DEADLINE)

    def measure(self, stage, cart):
        def call(action, *arguments):
            return self.cost_of(lambda: action(*arguments), CALLS)

        operations = {
            "`Add` with a key": lambda: call(self.add, self.emptied(cart)),
            "The same, written by hand": lambda: self.cost_of(self.add_by_hand, BY_HAND),
            "`Add` to a busy cart": lambda: call(self.add, self.emptied(f"{self.prefix}0")),
            "`Add` to an inactive cart": lambda: call(self.add, self.inactive_cart()),
            "`GetCart`": lambda: call(self.ask, cart, "GetCart"),
            "`GetCart` of an unknown name": lambda: call(self.ask, self.new_cart(), "GetCart"),
            "`CheckOut`, until paid": lambda: call(self.check_out, self.add(self.new_cart())),
            "`ListOrders`": lambda: call(self.ask, "cart/model", "ListOrders"),
            "The last ten events of a cart": lambda: call(self.read_events, f"actor={cart}&last=10"),
            "An idle poll": self.next_poll}
        self.costs[stage] = {}
        for name, operation in operations.items():
            if operation == self.next_poll:
                self.wait_until_idle()
            repeated = [operation() for _ in range(REPETITIONS)]
            self.costs[stage][name] = Cost(*map(min if self.is_check else statistics.median_low, zip(*repeated)))

    def measure_young(self):
        with self.running():
            self.check_out(self.add("cart/model"))
            self.add("cart/model")
            self.sql(pathlib.Path(__file__).with_suffix(".sql").read_text(encoding="utf-8"))
            self.measure("young", self.new_cart())

    def fill(self):
        self.sql(f"CALL fill({self.scaled(1e6)}, {self.scaled(3e6)}, {self.scaled(3.6e6)}, {BUSY_CARTS})")
        self.prefix = "cart/"

    def measure_aged(self):
        self.sql("VACUUM ANALYZE")
        if not self.is_check:
            self.time_restart()
            self.time_commands()
        with self.running():
            self.measure("old", cart := self.new_cart())
            with self.database.holding("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1"):
                for number in range(max(self.scaled(3000), 300)):
                    self.add(cart if number % 20 else self.emptied(cart))
                    self.add_by_hand()
                self.sql(f"CALL add_new_events('{self.new_cart()}-', {self.scaled(180_000)})")
                self.wait_until_idle()
                self.measure("snapshot", cart)
        self.sql("VACUUM")
        hours = int(self.sql("SELECT extract(epoch FROM now() - min(at))::int / 3600 - 24 FROM events"))
        with self.running(f"--state.event-retention={hours}h"):
            def has_expired():
                self.wait_until_idle()
                return self.sql(f"SELECT min(at) > now() - interval '{hours} hours' FROM events") == "t"
            eventually("the oldest fortnight has expired", has_expired)
            self.measure("retention", self.new_cart())

    def time_restart(self):
        def answers(number):
            with contextlib.suppress(AssertionError):
                return bool(self.ask(f"cart/{number}", "GetCart", deadline=45))
            return False

        for title, first in ("without keys", self.scaled(500_000)), ("with keys", 0):
            with self.start().ready(), concurrent.futures.ThreadPoolExecutor(BUSY_CARTS) as pool:
                self.sql("SELECT pg_stat_statements_reset()")
                began = time.monotonic()
                count = sum(pool.map(answers, range(first, first + BUSY_CARTS)))
                print(f"After a restart, {count} of {BUSY_CARTS} carts {title} have answered in {time.monotonic() - began:.2f} s:",
                      self.counted(FOREGROUND))
            self.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'goakt'")

    def time_commands(self):
        def run(command):
            began = time.monotonic()
            try:
                ending = f"exit code {self.node.try_ctl(*command.split()).returncode}"
            except subprocess.TimeoutExpired:
                ending = "not finished"
            print(f"{command}: {ending} after {time.monotonic() - began:.2f} s: ", end="")

        with self.running():
            for command in COMMANDS:
                cost = self.cost_of(lambda command=command: run(command))
                longest = self.sql(f"SELECT round(max(max_exec_time)) FROM pg_stat_statements WHERE {FOREGROUND}")
                print(f"{cost}; the longest statement took {longest} ms")

    def checksums(self):
        positions = ("events" if self.sql("SELECT to_regclass('feed')") == "" else
                     "(SELECT n, last_position - last_serial + n AS position FROM feed, generate_series(first_serial, last_serial) n) runs")
        return [self.sql(f"SELECT count(*), sum(hash_record_extended(({columns}), 0)) FROM {rows}")
                for rows, columns in (*CONTENTS.items(), (positions, "n, position"))]

    def migrate(self):
        """Kills the first node when it has changed the messages and the events, and has begun to build the large indexes."""
        before, version = self.checksums(), self.sql("SELECT layout FROM meta")
        began = time.monotonic()
        with self.start():
            eventually("the migration is halfway", lambda: self.sql(
                "SELECT pid FROM pg_locks WHERE relation = 'index_entries'::regclass AND mode = 'ShareLock'"), LONG_DEADLINE)
        print(f"The migration was killed after {time.monotonic() - began:.1f} s.")
        assert self.sql("SELECT layout FROM meta") == version, "the kill came too late"
        began = time.monotonic()
        with self.start() as node:
            eventually("the migration", lambda: node.lines("the store has been migrated"), LONG_DEADLINE)
        print(f"The next one took {time.monotonic() - began:.1f} s, with {len(node.lines('migrating the store'))} reports of progress.")
        after = self.checksums()
        assert after == before, (before, after)
        print("Rows and checksums are unchanged:", dict(zip((*CONTENTS, "positions"), after)))

    def print_costs(self):
        print(f"\n| Pages / WAL bytes / statements | {' | '.join(self.costs)} |\n|---|{'---|' * len(self.costs)}")
        for name in self.costs["old"]:
            print(f"| {name} | {' | '.join(str(costs[name]) for costs in self.costs.values())} |")
        print()

    def violations(self):
        """An operation without pages was not measured, for example because a function has been renamed."""
        return [f"{name}, {stage}: {cost} is not within {BUDGET[name]}"
                for stage, costs in self.costs.items() for name, cost in costs.items()
                if name in BUDGET and (cost.pages == 0 or any(count > limit for count, limit in zip(cost, BUDGET[name])))]


def main():
    def absolute(text):
        return pathlib.Path(text).absolute()

    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=absolute, default=build.folder, help="the build folder (default: build/dev)")
    add("--scale", metavar="SHARE", type=float, default=1, help="multiplies the numbers of rows (default: 1)")
    add("--upgrade-from", metavar="DIR", type=absolute,
        help="first fills and measures the store with this build of release 2.0, and then migrates it, with a kill halfway")
    add("--budget", action="store_true", help="checks a small store against the budget, and measures no times")
    options = parser.parse_args()
    sys.stdout.reconfigure(line_buffering=True)
    with (tempfile.TemporaryDirectory(prefix="goakt-") as name, ChildPostgres(folder := pathlib.Path(name), *SETTINGS) as database,
          http.server.ThreadingHTTPServer(("127.0.0.1", 0), Payments) as payments):
        threading.Thread(target=payments.serve_forever, daemon=True).start()
        store = Store(folder, database, payments, BUDGET_SCALE if options.budget else options.scale, options.budget)
        build.folder = options.upgrade_from or options.build
        store.measure_young()
        store.fill()
        if options.upgrade_from:
            store.measure_aged()
            store.print_costs()
            build.folder, store.costs = options.build, {}
            store.migrate()
        store.measure_aged()
        store.print_costs()
    if options.budget and store.violations():
        sys.exit("\n".join(store.violations()))


if __name__ == "__main__":
    main()

#!/usr/bin/python3
"""Counts what whole calls cost PostgreSQL, and compares the tutorial's Add with hand-written SQL.

Requests and round trips are counted on the wire, and commits and bytes in the WAL, so no count depends on how a node words its statements.
aged_store.py shows how the cost of those statements changes with the age of the store. Needs the targets goaktd, rivals_plugin and shop.

--cluster counts the requests of two members from one URL instead. It needs only goaktd, goaktctl and ledger_plugin.
"""
import argparse
import contextlib
import http.server
import itertools
import operator
import pathlib
import queue
import sys
import threading
import time
import typing
import uuid

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series
import usage
from aged_store import BACKGROUND, Session
from counting_proxy import CountingProxy
from support import build
from support.admin import request
from support.cluster import Cluster
from support.node import Node
from support.postgres import ChildPostgres
from support.waiting import DEADLINE, eventually


class Cost(typing.NamedTuple):
    round_trips: int
    requests: int
    commits: int
    wal: int


# Lower a limit when a change saves work.
BUDGET = {
    "counter": Cost(1, 1, 1, 600),
    "add": Cost(1, 1, 1, 1000),
    "first": Cost(2, 2, 2, 1200),
    "send": Cost(1, 1, 1, 1100),
    "step": Cost(1, 1, 1, 480),
    "saga": Cost(5, 5, 5, 3200)}
# Load adds to a count, by a retry or a new connection, so a call is repeated until it is within its budget. A regression never is.
BUDGET_ATTEMPTS = 30
# A cart holds 20 articles.
CARTS, ADDS_PER_CART = 30, 15
TALLY, CLUSTER_CALLS = "ledger.tally/active", 100


class Mark(typing.NamedTuple):
    round_trips: int
    requests: int
    wal_position: str


class Bookings(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.on_booking()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}")


def start_node(folder, url, *flags):
    return Node(folder, f"--plugin={build.plugin('rivals_plugin')}", f"--plugin={build.plugin('shop')}", "--admin.rate=0",
                "--state.engine=postgres", f"--state.postgres.url={url}", f"--state.timeout={DEADLINE}s", *flags)


def unique():
    return uuid.uuid4().hex


def ask(node, grain, message_type, has_key=True, **message):
    body = {"type": message_type, "message": message, "timeoutMs": 30_000}
    status, document = request(node, "POST", f"/v1/grains/{grain}/ask", body, headers={"Idempotency-Key": unique()} if has_key else {})
    assert status in (200, 204), document


class Calls:
    """A node behind the proxy. Each name in BUDGET is a method that makes such a call, and returns its cost."""

    def __init__(self, stack, folder, database):
        self.sql, self.sql_lock = Session(database), threading.Lock()
        self.sql("CREATE EXTENSION pg_walinspect")
        self.proxy = stack.enter_context(CountingProxy(database, BACKGROUND))
        self.numbers, self.bookings = itertools.count(), queue.Queue()
        service = stack.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Bookings))
        service.on_booking = lambda: self.bookings.put(self.mark())
        threading.Thread(target=service.serve_forever, daemon=True).start()
        stack.callback(service.shutdown)
        self.node = stack.enter_context(start_node(folder / "counted", self.proxy.url, f"--rivals.service=http://127.0.0.1:{service.server_port}"))
        self.node.ready()

    def mark(self):
        with self.sql_lock:
            return Mark(self.proxy.round_trips, self.proxy.requests, self.sql("SELECT pg_current_wal_insert_lsn()"))

    def between(self, first, last):
        with self.sql_lock:
            # Only what a commit has flushed can be inspected.
            self.sql("SELECT pg_logical_emit_message(true, '', '')")
            row = self.sql("SELECT count(*) FILTER (WHERE record_type = 'COMMIT'), coalesce(sum(record_length), 0) "
                           f"FROM pg_get_wal_records_info('{first.wal_position}', pg_current_wal_flush_lsn()) "
                           f"WHERE start_lsn < '{last.wal_position}'")
        return Cost(last.round_trips - first.round_trips, last.requests - first.requests, *map(int, row.split("|")))

    def marks_of(self, grain, message_type, bookings=0, **more):
        """Returns the marks before a call, at each of its bookings, and after all work that it has caused."""
        with self.proxy.without_background():
            self.bookings, marks = queue.Queue(), [self.mark()]
            ask(self.node, grain, message_type, **more)
            marks += [self.bookings.get(timeout=DEADLINE) for _ in range(bookings)]
            self.proxy.wait_until_quiet()
            return [*marks, self.mark()]

    def new(self, kind):
        return f"{kind}/{next(self.numbers)}"

    def second_call(self, grain, message_type, **message):
        ask(self.node, grain, message_type, **message)
        return self.between(*self.marks_of(grain, message_type, **message))

    def counter(self):
        return self.second_call(self.new("counter"), "rivals.Add", n=1)

    def add(self):
        return self.second_call(self.new("cart"), "shop.Add", article="tea")

    def first(self):
        return self.between(*self.marks_of(self.new("counter"), "rivals.Add", n=1))

    def relay(self, sends):
        start, arrival, _ = self.marks_of(f"relay/{sends}", "rivals.Baton", bookings=1, sendsLeft=sends)
        return self.between(start, arrival)

    def send(self):
        """What it costs that the baton passes a second grain. An unusually high subtrahend would hide a regression."""
        return Cost(*map(operator.sub, self.relay(1), map(min, self.relay(0), self.relay(0))))

    def book(self):
        return self.marks_of(self.new("saga"), "rivals.Book", bookings=3, has_key=False)

    def step(self):
        *_, second, third, _ = self.book()
        return self.between(second, third)

    def saga(self):
        start, *_, end = self.book()
        return self.between(start, end)

    def costs(self, name):
        """Yields one cost after the other, but not that of the first call, which may connect and prepare statements."""
        call = getattr(self, name)
        eventually(call)
        while True:
            yield eventually(call)


def is_within_budget(calls, name):
    """A count of zero means that nothing was measured."""
    for cost in itertools.islice(calls.costs(name), BUDGET_ATTEMPTS):
        if is_within := all(0 < count <= limit for count, limit in zip(cost, BUDGET[name])):
            break
    print(f"{name:<8}{cost} is {'within' if is_within else 'NOT WITHIN'} {tuple(BUDGET[name])}", flush=True)
    return is_within


def count(calls, options):
    for name in BUDGET:
        costs = itertools.islice(calls.costs(name), len(series.repetitions(options)))
        for field, values in zip(Cost._fields, zip(*costs)):
            yield series.Series(series.OURS, f"calls.{name}.{field.replace('_', '-')}", "B" if field == "wal" else "per call", list(values))


def compare_add(node, database, options):
    """Measures the whole database during additions in sequence, so ours include the node's polls, which publish the events."""
    sql, numbers = Session(database), itertools.count()
    sql((build.SOURCE / "bench/aged_store.sql").read_text("utf-8"))
    sql("PREPARE add AS SELECT add_by_hand($1)")
    adds = {series.OURS: lambda cart: ask(node, f"cart/compared-{cart}", "shop.Add", article="tea"),
            "sql": lambda _: sql(f"EXECUTE add('{unique()}')")}
    versions = {series.OURS: "", "sql": "on PostgreSQL " + sql("SHOW server_version").split()[0]}
    figures = {program: [series.Series(program, *figure, version=versions[program]) for figure in (("add.wal", "B"), ("add.cpu", "ns"))]
               for program in adds}

    def used():
        return int(sql("SELECT pg_current_wal_insert_lsn() - '0/0'")), usage.exact_cpu_nanoseconds(database)

    for program in series.turns(options, list(adds)):
        carts = list(itertools.islice(numbers, CARTS))
        for cart in carts:
            adds[program](cart)
        before = used()
        for cart in carts * ADDS_PER_CART:
            adds[program](cart)
        for figure, total in zip(figures[program], map(operator.sub, used(), before)):
            figure.values.append(total / (CARTS * ADDS_PER_CART))
    return itertools.chain(*figures.values())


def count_in_cluster(folder, database, stack, options):
    """Periodic requests are not held back here, so their rate would show it if calls caused exchanges of the store lease."""
    proxy = stack.enter_context(CountingProxy(database, BACKGROUND))
    cluster = Cluster(folder, 2, f"--database={proxy.url}", f"--plugin={build.plugin('ledger_plugin')}", "--admin.rate=0",
                      "--cluster.grain-rebalance-rate=0")
    cluster.seeds = []
    owner, other = (stack.enter_context(cluster.start(number)).ready() for number in range(2))
    cluster.settled()
    eventually(lambda: ask(owner, TALLY, "ledger.Burst"))
    calls = {"first": lambda: ask(owner, f"ledger.tally/{unique()}", "ledger.Burst"),
             "change": lambda: ask(owner, TALLY, "ledger.Burst"),
             "forwarded": lambda: ask(other, TALLY, "ledger.Burst"),
             "read": lambda: ask(owner, TALLY, "ledger.Read", has_key=False)}
    periodic = series.Series(series.OURS, "cluster.periodic.requests", "per 100 s and node")
    for name, call in calls.items():
        figure = series.Series(series.OURS, f"cluster.{name}.requests", f"per {CLUSTER_CALLS} calls")
        eventually(call)
        for _ in series.repetitions(options):
            proxy.wait_until_quiet()
            requests, background, begin = proxy.requests, proxy.background_requests, time.monotonic()
            for _ in range(CLUSTER_CALLS):
                call()
            proxy.wait_until_quiet()
            figure.values.append(proxy.requests - requests)
            periodic.values.append(100 * (proxy.background_requests - background) / (time.monotonic() - begin) / 2)
        yield figure
    yield periodic


def count_on_one_node(folder, database, stack, options):
    calls = Calls(stack, folder, database)
    if options.budget:
        overruns = [name for name in BUDGET if not is_within_budget(calls, name)]
        sys.exit(f"over budget: {', '.join(overruns)}" if overruns else 0)
    yield from count(calls, options)
    calls.node.stop()
    yield from compare_add(stack.enter_context(start_node(folder / "direct", database.url)).ready(), database, options)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--budget", action="store_true", help="only checks the counts against the budget; works on a busy machine")
    mode.add_argument("--cluster", action="store_true", help="counts the requests of calls in a cluster")
    options = series.parse_options(parser)
    build.folder = options.build
    with contextlib.ExitStack() as stack:
        folder = series.folder_on_disk(stack)
        # Vacuums and checkpoints would make the counts depend on the time.
        database = stack.enter_context(ChildPostgres(folder, "autovacuum=off", "full_page_writes=off"))
        figures = list((count_in_cluster if options.cluster else count_on_one_node)(folder, database, stack, options))
    for figure in figures:
        print(f"{figure.program:<11}{figure.name:<27}{figure.text()} {figure.unit}")
    series.save(options, figures)


if __name__ == "__main__":
    main()

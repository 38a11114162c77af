#!/usr/bin/python3
"""Measures a durable counter and a saga in goakt-cpp, Restate and workerd, with 1 and with 64 connections.

  counter   A call with a new idempotency key adds 1 to one of 1,000 counters.
  saga      A new saga makes three HTTP calls, commits after each, and replies with its outcome.

Each system is one node, and they take turns in each repetition. Needs PostgreSQL, wrk, strace, the targets goaktd and rivals_plugin, and
the peers that `bench/side_by_side.sh --build-only` installs. Exits with 1 if a call fails, a counter is wrong, a repeated key gets another
reply, a booking is missing, or a system synchronizes its files less than once for each call.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import resource
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series
import usage
from support import build
from support.api import Api
from support.node import Node
from support.ports import free_ports, listens
from support.postgres import ChildPostgres
from support.server import Server
from support.waiting import eventually

SOURCES = build.SOURCE / "bench/peers"
# The sagas come last, because their many objects cause work in the background.
WORKLOADS = "counter", "saga"
# The numbers of connections, and what they add to the name of a figure.
CONNECTIONS = {1: ".one", 64: ""}
RUNS = itertools.count()


class Listener(Server):
    def __init__(self, folder, port, *command, **environment):
        super().__init__(list(map(str, command)), folder / f"{port}.log", cwd=folder, env=os.environ | environment)
        self.port = port

    def is_ready(self):
        return listens(self.port)


def in_parallel(function, count):
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        return list(pool.map(function, range(count)))


class System:
    """A running system, and the totals that its counters must have. Subclasses start its processes."""
    program, variant, version = series.OURS, "", ""
    paths = {"counter": "/counter/%s/add", "total": "/counter/%s/get", "saga": "/saga/%s/run"}
    # The share of --warm-up that it gets.
    warm_up = 1

    def __init__(self, name, stack, folder, bookings, options):
        self.name, self.stack, self.folder, self.bookings, self.options = name, stack, folder, bookings, options
        self.port, = free_ports(1)
        self.totals = collections.Counter()
        self.servers = self.start()
        eventually(f"{name} answers", lambda: self.total(0) == 0)

    def start(self):
        """Returns the servers whose CPU time counts."""
        raise NotImplementedError

    def run(self, port, *command, **environment):
        return self.stack.enter_context(Listener(self.folder, port, *command, **environment))

    def installed(self, package, program):
        """Returns the path and the version of a program from npm."""
        folder = next(self.options.peers.glob(f"node_modules/{package}-linux-*"))
        return folder / "bin" / program, json.loads((folder / "package.json").read_bytes())["version"]

    def call(self, path, body, headers=None):
        response = Api(self.port).post(path, body, headers)
        assert response.status == 200, (self.name, path, response.body)
        return response.json()["total"]

    def total(self, counter):
        return self.call(self.paths["total"] % counter, {})

    def add(self, counter, key="first"):
        return self.call(self.paths["counter"] % counter, {"n": 1}, {"Idempotency-Key": f"{key}-{counter}"})

    def create_counters(self):
        in_parallel(self.add, self.options.counters)
        self.totals.update(range(self.options.counters))

    def load(self, workload, connections, seconds):
        """Returns the calls per second, and the CPU time of a call."""
        before = usage.cpu_nanoseconds(*self.servers)
        output = subprocess.check_output(
            ["wrk", "--threads=1", f"--connections={connections}", f"--duration={seconds + 30:.0f}", "--timeout=30",
             f"--script={build.SOURCE}/bench/rivals.lua", f"http://127.0.0.1:{self.port}", "--",
             workload, self.paths[workload], f"run{next(RUNS)}", str(seconds), str(self.options.counters)], text=True)
        used = usage.cpu_nanoseconds(*self.servers) - before
        sent, succeeded, elapsed = map(json.loads, output.split()[-3:])
        assert succeeded == sent > 0, f"{self.name}: {succeeded} of {sent} calls have succeeded"
        if workload == "counter":
            self.totals.update(number % self.options.counters for number in range(1, sent + 1))
        else:
            booked = Api(self.bookings).get("/").json()
            assert booked == 3 * sent, f"{self.name}: {sent} sagas have made {booked} bookings"
        return sent / elapsed, used / sent

    def check_durability(self, calls=20):
        trace, pids = self.folder / "trace", usage.processes(*self.servers)
        with subprocess.Popen(["strace", "--follow-forks", "--trace=fsync,fdatasync", f"--output={trace}",
                               *(f"--attach={pid}" for pid in pids)], stderr=subprocess.PIPE) as tracer:
            try:
                for _ in pids:
                    tracer.stderr.readline()
                for counter in range(calls):
                    self.add(counter, "traced")
            finally:
                tracer.terminate()
                tracer.communicate()
        self.totals.update(range(calls))
        syncs = trace.read_text("utf-8").count("sync(")
        assert syncs >= calls, f"{self.name}: only {syncs} calls of fsync for {calls} additions in sequence"

    def check_counters(self):
        self.check_durability()
        assert set(in_parallel(self.add, 100)) == {1}, f"{self.name}: a repeated key has not got its first reply"
        assert dict(enumerate(in_parallel(self.total, self.options.counters))) == self.totals, f"{self.name}: a counter is wrong"


class Ours(System):
    paths = {"counter": "/v1/grains/counter/%s/ask/rivals.Add", "total": "/v1/grains/counter/%s/ask/rivals.Get",
             "saga": "/v1/grains/saga/%s/ask/rivals.Book"}
    warm_up = 0.1

    def start_node(self, *flags):
        return self.stack.enter_context(Node(self.folder, f"--plugin={build.plugin('rivals_plugin')}", f"--api.listen=127.0.0.1:{self.port}",
                                             f"--rivals.service=http://127.0.0.1:{self.bookings}", *flags)).ready()


class OnSqlite(Ours):
    variant = "-sqlite"

    def start(self):
        return [self.start_node()]


class OnPostgres(Ours):
    def start(self):
        database = self.stack.enter_context(ChildPostgres(self.folder, "shared_buffers=128MB"))
        return [self.start_node("--state.engine=postgres", f"--state.postgres.url={self.route_to(database)}"), database]

    def route_to(self, database):
        return database.url


class OnDistantPostgres(OnPostgres):
    variant = "-4ms"

    def route_to(self, database):
        port, = free_ports(1)
        self.run(port, self.options.peers / "go/delay", port, database.endpoint, "4ms")
        return database.url.replace(database.endpoint, f"127.0.0.1:{port}")


class Restate(System):
    program = "restate"

    def start(self):
        peers, (handlers, admin, internal) = self.options.peers, free_ports(3)
        path, self.version = self.installed("@restatedev/restate-server", "restate-server")
        servers = [self.run(handlers, peers / "node/bin/node", SOURCES / "restate/services.cjs", handlers, self.bookings,
                            NODE_PATH=peers / "node_modules", NODE_ENV="production", RESTATE_LOGGING="ERROR"),
                   self.run(admin, path, f"--config-file={SOURCES}/restate/restate.toml", RESTATE_BIND_PORT=str(internal),
                            RESTATE_ADMIN__BIND_PORT=str(admin), RESTATE_INGRESS__BIND_PORT=str(self.port))]
        eventually("Restate knows the services", lambda: Api(admin).post("/deployments", {"uri": f"http://127.0.0.1:{handlers}"}).status < 300)
        return servers


class Workerd(System):
    program = "workerd"
    warm_up = 0.5

    def start(self):
        path, self.version = self.installed("@cloudflare/workerd", "workerd")
        return [self.run(self.port, path, "serve", SOURCES / "workerd/config.capnp", f"--directory-path=data={self.folder}",
                         f"--socket-addr=http=127.0.0.1:{self.port}", f"--external-addr=bookings=127.0.0.1:{self.bookings}")]


SYSTEMS = {"postgres": OnPostgres, "postgres-4ms": OnDistantPostgres, "sqlite": OnSqlite, "restate": Restate, "workerd": Workerd}


def measure(systems, workload, options):
    """Prints a table, and returns its figures."""
    rows = {}
    for connections, system in itertools.product(options.connections or CONNECTIONS, systems):
        name = workload + system.variant + CONNECTIONS[connections]
        rows[connections, system] = (series.Series(system.program, name, "op/s", version=system.version),
                                     series.Series(system.program, f"{name}.cpu", "ns", version=system.version))
    for system in systems:
        if workload == "counter":
            system.create_counters()
        system.load(workload, max(CONNECTIONS), options.warm_up * system.warm_up)
    for system in series.turns(options, systems):
        usage.wait_until_calm(*(server for each in systems for server in each.servers))
        for connections in options.connections or CONNECTIONS:
            for figure, value in zip(rows[connections, system], system.load(workload, connections, options.seconds)):
                figure.values.append(value)
    if workload == "counter":
        for system in systems:
            system.check_counters()
    print(f"{workload:<16}{'connections':>12}{'calls/s':>28}{'CPU time of a call, µs':>28}")
    for (connections, system), (rate, cpu) in rows.items():
        print(f"  {system.name:<14}{connections:>12}{rate.text():>28}{cpu.text(1e3):>28}", flush=True)
    return list(itertools.chain(*rows.values()))


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--system", choices=SYSTEMS, action="append",
        help="only this system; can be repeated. The first three are goaktd with that store; postgres-4ms adds 4 ms to each round trip")
    add("--workload", choices=WORKLOADS, action="append", help="only this workload")
    add("--connections", choices=CONNECTIONS, type=int, action="append", help="only this number of connections")
    add("--seconds", metavar="N", type=float, default=2, help="the length of each measurement (default: 2)")
    add("--warm-up", metavar="SECONDS", type=float, default=20,
        help="the uncounted load of each workload for Restate; workerd gets half of it, and goaktd a tenth (default: 20)")
    options = series.parse_options(parser, has_peers=True)
    options.counters = 1000
    if options.quick:
        options.counters, options.seconds, options.warm_up = 100, 0.5, 1
    return options


def main():
    options = parse_options()
    build.folder = options.build
    # workerd keeps files open for each object.
    resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
    with contextlib.ExitStack() as stack:
        bookings, = free_ports(1)
        stack.enter_context(Listener(series.folder_on_disk(stack), bookings, options.peers / "node/bin/node", SOURCES / "bookings.mjs", bookings))
        systems = [SYSTEMS[name](name, stack, series.folder_on_disk(stack), bookings, options) for name in options.system or SYSTEMS]
        for workload in options.workload or WORKLOADS:
            series.save(options, measure(systems, workload, options))


if __name__ == "__main__":
    main()

#!/usr/bin/python3
"""Measures a workload that resembles an application, in goakt-cpp and in Pekko.

Three nodes keep 100,000 durable grains in PostgreSQL. Clients call them over HTTP through random nodes, at a fixed rate and with a
skewed popularity. docs/benchmarks.md has the details.

Needs PostgreSQL, the targets goaktd, goaktctl and api_plugin, and the peers that `bench/side_by_side.sh --build-only` builds. Exits
with 1 if a call fails or a grain ends with a wrong value.
"""
import argparse
import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import zipfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series
from support import build
from support.api import Api
from support.cluster import Cluster, three_nodes
from support.ports import free_ports, listens
from support.postgres import PASSWORD, USER, Postgres
from support.server import Server

NODES = 3
# The name of each figure, its unit, its label, and the divisor and the digits with which it is printed.
FIGURES = (("p50", "ns", "median, ms", 1e6, 2), ("p99", "ns", "99th percentile, ms", 1e6, 2), ("cpu", "ns", "CPU time of a call, µs", 1e3, 0),
           ("memory", "B", "memory of all nodes, MB", 1e6, 0), ("max", "op/s", "64 callers, calls/s", 1, 0))


class PekkoNodes(Server):
    def __init__(self, folder, peers, database_url, ports):
        super().__init__([build.SOURCE / "bench/peers/pekko/run", peers / "pekko", "--nodes", database_url, *map(str, ports)], folder / "pekko.log")
        self.ports = ports

    def is_ready(self):
        return all(map(listens, self.ports))


def start_ours(stack, folder, database, ports, _):
    cluster = Cluster(folder, NODES, f"--plugin={build.plugin('api_plugin')}", "--state.engine=postgres", f"--state.postgres.url={database.url}")
    cluster.seeds = cluster.gossip[:1]
    return stack.enter_context(three_nodes(cluster, *([f"--api.listen=127.0.0.1:{port}"] for port in ports)))


def start_pekko(stack, folder, database, ports, peers):
    with zipfile.ZipFile(next(peers.glob("pekko/lib/pekko-persistence-jdbc_*.jar"))) as plugin:
        schema = plugin.read("schema/postgres/postgres-create-schema.sql").decode()
    database.sql(*filter(str.strip, schema.split(";")))
    url = f"jdbc:postgresql://{database.endpoint}/postgres?user={USER}&password={PASSWORD}"
    return [stack.enter_context(PekkoNodes(folder, peers, url, ports))]


# How each program starts, the table of its grains, and the column with their ids.
PROGRAMS = {series.OURS: (start_ours, "goakt.actors", "id"), "pekko": (start_pekko, "durable_state", "persistence_id")}


def store_grains(database, table, key, port, count):
    """Lets a node store one grain with the value 1, and copies its row, because calling each grain would take Pekko minutes."""
    response = Api(port).post("/v1/grains/ledger/original/ask/api.Add", {"amount": 1})
    assert response.status == 200, response.body
    database.sql(f"INSERT INTO {table} SELECT copy.* FROM {table} AS original, generate_series(0, {count - 1}) AS number, "
                 f"jsonb_populate_record(original, jsonb_build_object('{key}', replace(original.{key}, 'original', number::text))) AS copy",
                 "VACUUM ANALYZE", "CHECKPOINT")


def cpu_nanoseconds(pid):
    """Returns the CPU time of a process and of its descendants."""
    ticks = sum(map(int, pathlib.Path(f"/proc/{pid}/stat").read_bytes().rsplit(b") ", 1)[1].split()[11:15]))
    total = ticks * 1e9 / os.sysconf("SC_CLK_TCK")
    for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text("utf-8").split():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            total += cpu_nanoseconds(child)
    return total


def resident_bytes(pid):
    return int(pathlib.Path(f"/proc/{pid}/statm").read_text("utf-8").split()[1]) * os.sysconf("SC_PAGESIZE")


def order(clients, command):
    print(command, file=clients.stdin, flush=True)
    return json.loads(clients.stdout.readline() or sys.exit(f"the clients have failed during '{command}'"))


def measure(program, options):
    """Returns the values of each figure."""
    start, table, key = PROGRAMS[program]
    values = {name: [] for name, *_ in FIGURES}
    # Not in /tmp, which may be in memory: commits must reach a disk.
    with tempfile.TemporaryDirectory(prefix="goakt-", dir="/var/tmp") as name, contextlib.ExitStack() as stack:
        folder, ports = pathlib.Path(name), free_ports(NODES)
        database = stack.enter_context(Postgres(folder, "shared_buffers=128MB"))
        nodes = start(stack, folder, database, ports, options.peers)
        store_grains(database, table, key, ports[0], options.grains)
        clients = stack.enter_context(subprocess.Popen([options.peers / "go/load", *map(str, (options.grains, *ports))],
                                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))

        def used():
            return sum(cpu_nanoseconds(server.process.pid) for server in (database, *nodes))

        order(clients, f"flood {options.warm_up}")
        for _ in series.repetitions(options):
            flood = order(clients, f"flood {options.warm_up // 20}")
            values["max"].append(flood["calls"] / flood["seconds"])
        for _ in series.repetitions(options):
            before = used()
            result = order(clients, f"pace {options.rate} {options.seconds}")
            values["cpu"].append((used() - before) / result["calls"])
            values["p50"].append(result["p50"])
            values["p99"].append(result["p99"])
            values["memory"].append(sum(resident_bytes(node.process.pid) for node in nodes))
        order(clients, "verify")
    return values


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--program", choices=PROGRAMS, action="append", help="only this program; can be repeated (default: both)")
    add("--grains", metavar="N", type=int, default=100_000, help="the number of grains (default: 100000)")
    add("--rate", metavar="N", type=int, default=400, help="the calls per second (default: 400)")
    add("--seconds", metavar="N", type=int, default=4, help="the length of a repetition (default: 4)")
    add("--warm-up", metavar="N", type=int, default=40_000, help="the number of uncounted calls (default: 40000)")
    options = series.parse_options(parser, has_peers=True)
    if options.quick:
        options.grains, options.rate, options.seconds, options.warm_up = options.grains // 100, options.rate // 10, 1, 100
    return options


def version(program, peers):
    if program == series.OURS:
        return ""
    return re.fullmatch(r".*-(.+)\.jar", next(peers.glob("pekko/lib/pekko-actor_*.jar")).name)[1]


def main():
    options = parse_options()
    build.folder = options.build
    for program in options.program or PROGRAMS:
        print(f"{program}: {options.grains:,} durable grains, {options.rate:,} calls per second", flush=True)
        values = measure(program, options)
        for name, unit, label, divisor, digits in FIGURES:
            figure = series.Series(program, f"application.{name}", unit, values[name], version(program, options.peers))
            print(f"  {label:<26}{figure.text(divisor, digits)}", flush=True)
            series.save(options, [figure])


if __name__ == "__main__":
    main()

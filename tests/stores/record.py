#!/usr/bin/python3
"""Lets a release write a small store on each engine, and keeps it as text in tests/stores/RELEASE.

    PYTHONPATH=tests tests/stores/record.py BUILD

BUILD is a build folder of the release with goaktd, goaktctl, durable_plugin, neighbour_plugin and projection_plugin; 1.2.0 has
grain_plugin in place of the last two. A release that changes the schema or another stored format adds its stores, and never changes
those of others. tests/integration/test_stores_of_releases.py opens all of them.

    ENGINE.sql    the whole database, as sqlite3 or pg_dump prints it
    ENGINE-data/  the files of data.dir; the engine `none` is a cluster without a database

The processes believe that it is June 2020, and keys are kept for a century. So, whenever the test runs, all work is due and no
key has expired, and nobody has to edit the rows.
"""
import argparse
import contextlib
import datetime
import os
import pathlib
import re
import shutil
import sqlite3
import subprocess
import tempfile
from collections.abc import Iterator
from typing import Any

from support import activities, build, faketime, projections, stores
from support.admin import request
from support.cluster import Cluster, members
from support.node import Node
from support.postgres import Postgres
from support.waiting import eventually

HOURS_TO_2020 = (datetime.datetime(2020, 6, 1, tzinfo=datetime.UTC) - datetime.datetime.now(datetime.UTC)) // datetime.timedelta(hours=1)
COUNTER = "durable.counter"
WAITING = "SELECT count(*) FROM {} WHERE id IN ('durable.counter/receiver', 'neighbour.ledger/busy0') AND attempts = 0"


def ask(node: Node, path: str, message_type: str, message: Any, key: str | None = None, status: int = 200) -> None:
    body = {"type": message_type, "message": message, "timeoutMs": 30_000}
    got, document = request(node, "POST", f"/v1/{path}/ask", body, headers=key and {"Idempotency-Key": key})
    assert got == status, (path, got, document)


def write_counters(node: Node, release: str) -> None:
    """Leaves states, keys, events and a reminder. In 1.2.0, the transfer waits, because nobody spawns its receiver."""
    were_actors = stores.major(release) == 1
    prefix = "actors" if were_actors else f"grains/{COUNTER}"
    if were_actors:
        for name in ("ann", "x--a_b", stores.TOO_LONG.partition("/")[2]):
            node.ctl("spawn", name, "--kind", COUNTER)
        ask(node, f"actors/{stores.TOO_LONG.partition('/')[2]}", "durable.Add", {"amount": 3}, "added")
        ask(node, "grains/grains.durable/ada@example.com", "grains.Add", {"amount": 4}, "added")
    ask(node, f"{prefix}/ann", "durable.Add", {"amount": 5, "then": "record"}, "added")
    ask(node, f"{prefix}/ann", "durable.Add", {"amount": 9, "then": "reject"}, "refused", status=424)
    ask(node, f"{prefix}/x--a_b", "durable.Add", {"amount": 7, "then": "record"})
    ask(node, f"{prefix}/x--a_b", "durable.Remind", {"name": "later", "delayMs": 3_600_000, "amount": 10})
    ask(node, f"{prefix}/ann", "durable.Transfer", {"to": "receiver", "amount": 2})


def write_features_of_2(node: Node) -> None:
    """Leaves the position of a projection, an index, a recurring reminder, an activity for which this node has no code, and messages."""
    projections.record(node, 20)
    eventually("the projection has the event", lambda: projections.total(node) == 20)
    ask(node, "grains/neighbour.listed/a", "google.protobuf.Field", {"name": "found", "number": 7})
    activities.start(node, "early", "http://service.test/ok", kind="other")
    ask(node, f"grains/{COUNTER}/yearly", "durable.Remind", {"name": "new-year", "cron": "0 0 0 1 1 *", "amount": 1})
    # The node stops while the receiver is busy with the first one.
    ask(node, "grains/neighbour.ledger/sender", "google.protobuf.Struct", {"to": "busy", "receivers": 1, "sends": 3, "pause": 500})


def write_rules(node: Node, release: str, cluster: Cluster) -> None:
    """Releases before 3.0 kept rules and schedules only in memory."""
    if release != "3.0.0":
        with cluster.start(1, "--node.name=n2").ready() as second:
            eventually("both are members", lambda: len(members(node)) == len(members(second)) == 2)
            node.ctl("cluster", "roll", "--exec", "false {node}", "--stable", "0s", "-y", code=1)
            second.stop()
        node.ctl("placement", "set", "--kind", "zoned", "--prefer-node-zone", "a", "--exclude-node-zone", "b", "--force")
    node.ctl("placement", "set", "--kind", "demo.counter", "--strategy", "hash", "--exclude", "n3", "--force")
    node.ctl("node", "set", "n1", "--weight", "50")
    node.ctl("spawn", "sum", "--kind", "demo.counter")
    node.ctl("placement", "pin", "sum", "n1")
    node.ctl("schedule", "create", "sum", "--ref", "often", "--every", "200ms", "--int", "1")
    node.ctl("schedule", "create", "sum", "--ref", "nightly", "--cron", "0 0 3 * * *", "--zone", "Europe/Berlin", "--int", "0")


def write_actors(node: Node) -> None:
    """Leaves a spawned actor with a child, and a declared one, each with its snapshot."""
    node.ctl("spawn", "kept", "--kind", "demo.counter")
    node.ctl("spawn", "inner", "--kind", "demo.counter", "--parent", "kept")
    node.ctl("apply", "-f", "-", "--source", "shop", "-y", stdin="actors: [{name: till, kind: demo.counter}]")
    for name, amount in stores.ACTORS.items():
        node.ctl("ask", name, "--int", str(amount))


def write(release: str, folder: pathlib.Path, database: list[str]) -> None:
    durable = [*stores.plugin_flags(release), *database, f"--state.key-retention={100 * 8766}h"]
    cluster = Cluster(folder, 2, "--remoting.insecure=true", "--demo.kinds=true", *(durable if database else ()))
    cluster.seeds = cluster.gossip[:1]
    cluster.environment = {**faketime.shifted(folder, HOURS_TO_2020), "GRAINS_DURABLE": "1", "NEIGHBOUR_LACKS_OTHER": "1"}
    with cluster.start(0, *(["--node.name=n1"] if stores.major(release) >= 2 else [])).ready() as node:
        if stores.major(release) >= 3:
            write_rules(node, release, cluster)
        if database and stores.major(release) >= 4:
            write_actors(node)
        if database:
            write_counters(node, release)
        if database and stores.major(release) >= 2:
            write_features_of_2(node)
        node.stop()


def dump_sqlite(path: pathlib.Path) -> str:
    with contextlib.closing(sqlite3.connect(path)) as database:
        assert database.execute(WAITING.format("messages")).fetchone()[0] > 0, "all messages were delivered"
        pragmas = [f"PRAGMA {name} = {database.execute(f'PRAGMA {name}').fetchone()[0]};"
                   for name in ("auto_vacuum", "application_id", "user_version", "journal_mode")]
        return "\n".join([*pragmas, *database.iterdump()])


def dump_postgres(server: Postgres) -> str:
    assert int(server.sql(WAITING.format("goakt.messages"))) > 0, "all messages were delivered"
    text = server.run("pg_dump", *server.socket_options(), "--no-owner", "postgres")
    # The headings are a third of the lines, and an older psql does not know \restrict.
    return re.sub(r"^--\n-- .*\n--\n|^\\(un)?restrict .*", "", text, flags=re.MULTILINE).strip()


@contextlib.contextmanager
def postgres_in_2020(folder: pathlib.Path) -> Iterator[Postgres]:
    server = Postgres(folder)
    server.options["env"] = {**os.environ, **faketime.shifted(folder, HOURS_TO_2020)}
    with server:
        yield server


def record(release: str, engine: str, folder: pathlib.Path) -> None:
    script = None
    if engine == "sqlite":
        write(release, folder, stores.sqlite_flags(folder))
        script = dump_sqlite(folder / "state.db")
    elif engine == "postgres":
        with postgres_in_2020(folder) as server:
            write(release, folder, stores.postgres_flags(server))
            script = dump_postgres(server)
    else:
        write(release, folder, [])

    target = stores.STORES / release
    target.mkdir(exist_ok=True)
    if script:
        (target / f"{engine}.sql").write_text(f"-- Written by release {release}; see ../record.py.\n{script}\n", encoding="utf-8")
    shutil.rmtree(target / f"{engine}-data", ignore_errors=True)
    if any(folder.glob("0/data/*")):
        shutil.copytree(folder / "0/data", target / f"{engine}-data")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path)
    build.folder = parser.parse_args().build.resolve()
    [release, *_] = re.findall(r"\d+\.\d+\.\d+", subprocess.check_output([build.goaktd(), "--version"], text=True))
    for engine in ("sqlite", "postgres", "none") if stores.major(release) >= 3 else ("sqlite", "postgres"):
        with tempfile.TemporaryDirectory(prefix="goakt-") as folder:
            record(release, engine, pathlib.Path(folder))


if __name__ == "__main__":
    main()

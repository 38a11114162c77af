"""PYTHONPATH=tests /usr/bin/python3 bench/migration.py [--build DIR] [--count N]

Measures how long a node takes to migrate a store of release 3.1 with many waiting rows, on each engine. A quarter each are sent messages, reminders,
activities and expiries. The first node is killed during its migration, and the second must find all rows. Requires a build with the plugins of the tests.
"""
import argparse
import contextlib
import pathlib
import sqlite3
import tempfile
import time
from collections.abc import Callable, Iterator

from support import build, stores
from support.node import Node
from support.postgres import Postgres
from support.waiting import eventually

LONG_DEADLINE = 1_800
Sql = Callable[[str], str]


@contextlib.contextmanager
def old_store(folder: pathlib.Path, engine: str) -> Iterator[tuple[list[str], Sql]]:
    """Yields the flags of a node, and a function that returns the value of a statement."""
    script = stores.STORES / f"3.1.0/{engine}.sql"
    if engine == "postgres":
        with Postgres(folder) as server:
            stores.restore_postgres(script, server)
            yield stores.postgres_flags(server), lambda statement: server.sql("SET search_path = goakt", statement)
        return

    def sql(statement: str) -> str:
        with contextlib.closing(sqlite3.connect(folder / "state.db", isolation_level=None)) as database:
            return "\n".join(str(row[0]) for row in database.execute(statement))

    stores.restore_sqlite(script, folder / "state.db")
    yield stores.sqlite_flags(folder), sql


def measure(folder: pathlib.Path, engine: str, count: int) -> float:
    sent, due = ("NULL", "'2096-01-01'") if engine == "postgres" else ("''", "1 << 62")
    with old_store(folder, engine) as (database, sql):
        sql(f"WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {count}) "
            "INSERT INTO messages (id, name, schedule, due, body) SELECT 'waiting/' || (n / 4), "
            f"CASE n % 4 WHEN 0 THEN {sent} WHEN 1 THEN 'timeout' WHEN 2 THEN 'activity:pay' ELSE '.expiry' END, "
            f"CASE n % 4 WHEN 3 THEN '3600000' ELSE {sent} END, {due}, '{'x' * 100}' FROM numbers")
        flags = *stores.plugin_flags("3.1.0"), *database
        with Node(folder / "killed", *flags) as node:
            eventually("the migration", lambda: node.lines("migrating the store"))
            time.sleep(1)
            node.kill()
        assert sql("SELECT count(*) FROM messages WHERE id LIKE 'waiting/%' AND name = '.expiry'") == str(count // 4), "the kill came too late"
        began = time.monotonic()
        with Node(folder / "node", *flags) as node:
            eventually("the end of the migration", lambda: node.lines("the store has been migrated"), LONG_DEADLINE)
            seconds = time.monotonic() - began
        assert sql("SELECT count(*) FROM messages WHERE id LIKE 'waiting/%' GROUP BY kind").split() == 4 * [str(count // 4)]
        return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", metavar="DIR", type=pathlib.Path, default=build.folder, help="the build folder (default: build/dev)")
    parser.add_argument("--count", metavar="N", type=int, default=1_000_000, help="the waiting rows, a multiple of 4 (default: 1,000,000)")
    options = parser.parse_args()
    build.folder = options.build.absolute()
    for engine in "sqlite", "postgres":
        with tempfile.TemporaryDirectory(prefix="goakt-") as name:
            print(f"{engine}: {measure(pathlib.Path(name), engine, options.count):.1f} s for {options.count:,} rows", flush=True)


if __name__ == "__main__":
    main()

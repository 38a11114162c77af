"""A node opens a database of release 1.2.0, and its grains continue where the spawned actors of that release have stopped."""
import contextlib
import json
import sqlite3
import time

import pytest

from support import admin, build
from support.cursors import position_of
from support.node import Node
from support.postgres import Postgres
from support.waiting import eventually

DATA = build.SOURCE / "tests/unit/durable/data"
TIMES = {"messages": ("due", "wake"), "events": ("at",), "replies": ("expires",)}
# It was a valid name of an actor, but KIND/NAME is too long for a grain.
TOO_LONG = "durable.counter/" + 240 * "n"


def layout_1(engine, first_row):
    return (DATA / f"{engine}-1.2.0.sql").read_text(encoding="utf-8").partition(first_row)[0]


def fill(database):
    """The rows are two hours old afterwards, so the reminder is due and the keys have not expired."""
    database.executescript(layout_1("sqlite", "INSERT INTO actors") + (DATA / "rows-1.2.0.sql").read_text(encoding="utf-8"))
    shift = time.time_ns() - 7200 * 10**9 - database.execute("SELECT max(at) FROM events").fetchone()[0]
    for table, columns in TIMES.items():
        for column in columns:
            database.execute(f"UPDATE {table} SET {column} = {column} + ?", (shift,))


def copy_to_postgres(database, server):
    def literal(table, column, value):
        if column in TIMES.get(table, ()):
            return f"to_timestamp({value / 1e9})"
        return f"'\\x{value.hex()}'" if isinstance(value, bytes) else "NULL" if value == "" else f"'{value}'"

    statements = [layout_1("postgres", "SELECT goakt.fence(store")]
    for table in ("actors", *TIMES):
        rows = database.execute(f"SELECT * FROM {table}")
        columns = [each[0] for each in rows.description]
        for row in rows:
            values = ", ".join(literal(table, *pair) for pair in zip(columns, row))
            statements.append(f"INSERT INTO goakt.{table} ({', '.join(columns)}) VALUES ({values})")
    server.sql(*statements, "SELECT setval('goakt.messages_n_seq', 2)", "UPDATE goakt.meta SET last_event = 2")


@pytest.fixture(params=["sqlite", "postgres"])
def database_flags(request, folder):
    with contextlib.closing(sqlite3.connect(folder / "state.db", isolation_level=None)) as database, \
            contextlib.ExitStack() as stack:
        fill(database)
        if request.param == "sqlite":
            yield [f"--state.sqlite.path={folder}/state.db"]
        else:
            server = stack.enter_context(Postgres(folder))
            copy_to_postgres(database, server)
            yield ["--state.engine=postgres", f"--state.postgres.url={server.url}"]


@pytest.mark.slow
def test_grains_have_the_states_messages_reminders_keys_and_events_of_release_1_2(folder, database_flags):
    def add(grain, amount, key=None, **more):
        body = {"type": f"{grain.partition('.')[0]}.Add", "message": {"amount": amount, **more}, "timeoutMs": 30_000}
        _, document = admin.request(node, "POST", f"/v1/grains/{grain}/ask", body, headers=key and {"Idempotency-Key": key})
        return document.get("errorType") or document.get("code") or document["message"]["value"]

    def items(path):
        return admin.request(node, "GET", path)[1]["items"]

    plugins = [f"--plugin={build.plugin(name)}" for name in ("durable_plugin", "grain_plugin")]
    with Node(folder, *plugins, *database_flags, environment={"GRAINS_DURABLE": "1"}) as node:
        node.ready()
        eventually("the message and the reminder activate their grains", lambda: items("/v1/state/messages") == [])
        assert add("durable.counter/never-spawned", 0) == 2
        assert add("durable.counter/x--a_b", 0) == 17

        assert add("durable.counter/ann", 5, "added", then="record") == 5
        assert add("durable.counter/ann", 9, "refused", then="reject") == "durable.Refused"
        assert add("durable.counter/ann", 1, "refused") == "idempotency-mismatch"
        assert add("durable.counter/ann", 1, then="record") == 4
        assert [add("grains.durable/ada@example.com", 4, key) for key in ("added", "new")] == [4, 8]

        eventually("the new event has its position", lambda: len(items("/v1/state/events")) == 3)
        assert [(position_of(event["cursor"]), event["actor"].partition("/")[2], event["message"]["amount"])
                for event in items("/v1/state/events")] == [(1, "ann", 5), (2, "x--a_b", 7), (3, "ann", 1)]

        assert "more than 247 bytes" in node.ctl("activate", TOO_LONG, code=2)
        state = json.loads(node.ctl("state", "get", TOO_LONG, "-o", "json"))
        node.ctl("state", "put", "durable.counter/short", json.dumps(state["state"]), "--type", state["type"], "--if-version", "0", "-y")
        node.ctl("state", "delete", TOO_LONG, "-y")
        assert add("durable.counter/short", 0) == 3


@pytest.mark.slow
def test_a_waiting_node_takes_over_the_migration_of_one_that_is_killed(folder):
    def start(name):
        return Node(folder / name, f"--plugin={build.plugin('durable_plugin')}", "--state.engine=postgres",
                    f"--state.postgres.url={server.url}")

    def sleeping_sessions():
        return server.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'")

    with contextlib.closing(sqlite3.connect(":memory:")) as database, Postgres(folder) as server:
        fill(database)
        copy_to_postgres(database, server)
        server.sql("CREATE FUNCTION stall() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN "
                   "PERFORM pg_sleep(3600) WHERE to_regclass('goakt.feed') IS NOT NULL; END $$",
                   "CREATE EVENT TRIGGER halfway ON ddl_command_end EXECUTE FUNCTION stall()")
        with start("first") as first:
            eventually("the migration is halfway", sleeping_sessions)
            server.sql("DROP EVENT TRIGGER halfway")
            assert "1 of" in first.said("migrating the store")[0]["step"]
            with start("second") as second:
                for node in (first, second):
                    node.ready().ctl("health", "--live")
                    node.ctl("health", "--startup")
                eventually("the second node waits", lambda: "being migrated" in second.try_ctl("state", "status").stderr)
                first.kill()
                assert second.said("the store has been migrated")[0]["from"] == 1
                assert not sleeping_sessions()
                assert json.loads(second.ctl("state", "get", TOO_LONG, "-o", "json"))["state"]["value"] == 3


@pytest.mark.slow
def test_an_initial_grain_waits_for_the_migration(folder):
    with contextlib.closing(sqlite3.connect(":memory:")) as database, Postgres(folder) as server, contextlib.ExitStack() as stack:
        fill(database)
        copy_to_postgres(database, server)
        # These are the locks of a node that migrates the store.
        with server.holding("""LOCK goakt.meta; SELECT pg_advisory_xact_lock(hashtext('goakt'), hashtext('"goakt"'))"""):
            node = stack.enter_context(Node(
                folder / "node", f"--plugin={build.plugin('durable_plugin')}", "--state.engine=postgres", "--state.timeout=60s",
                f"--state.postgres.url={server.url}", '--actors={"name": "ann", "kind": "durable.counter"}'))
            node.said("the start waits for the store")
        node.ready()

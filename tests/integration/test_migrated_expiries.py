"""Tests that the expiries in a store of release 3.1, which were reminders with numbers as text, still take effect."""
import contextlib
import sqlite3

import pytest

from support import build, stores
from support.admin import request
from support.node import Node
from support.postgres import Postgres
from support.waiting import becomes

pytestmark = pytest.mark.slow

SECOND = 10**9
IN_2020, IN_2096 = 1_577_836_800, 3_976_214_400
# By grain: when the row is due, its schedule, and when a reminder is due that the grain still owes.
EXPIRIES = {"ended": (IN_2020, "2000", None),
            "lasting": (IN_2096, "3153600000000", None),
            # Without the end of the wait, the reminder would delay the expiry anew. It must become a dead letter without an attempt.
            "overdue": (IN_2020, f"2000 {(IN_2020 - 600) * SECOND} {IN_2020 * SECOND}", IN_2020 - 700)}


def statements(time_of):
    for name, (due, schedule, owed) in EXPIRIES.items():
        grain = f"whole.ticket/{name}"
        yield ("INSERT INTO actors (id, token, version, type, state) "
               f"VALUES ('{grain}', '00000000-0000-4000-8000-000000000000', 1, 'whole.Number', '')")
        yield f"INSERT INTO messages (id, name, due, body, schedule) VALUES ('{grain}', '.expiry', {time_of(due)}, '', '{schedule}')"
        yield f"INSERT INTO wake_ups (id, kind, at) VALUES ('{grain}', 'whole.ticket', {time_of(due)})"
        if owed:
            yield f"INSERT INTO messages (id, name, due, body) VALUES ('{grain}', 'redeem', {time_of(owed)}, '')"


@contextlib.contextmanager
def store_with_expiries(folder, engine):
    script = stores.STORES / f"3.1.0/{engine}.sql"
    if engine == "sqlite":
        stores.restore_sqlite(script, folder / "state.db")
        with contextlib.closing(sqlite3.connect(folder / "state.db")) as database:
            database.executescript(";".join(statements(lambda time: time * SECOND)))
        yield stores.sqlite_flags(folder)
        return
    with Postgres(folder) as server:
        stores.restore_postgres(script, server)
        server.sql("SET search_path = goakt", *statements(lambda time: f"to_timestamp({time})"))
        yield stores.postgres_flags(server)


def tickets(node, path, member):
    items = request(node, "GET", path)[1].get("items", [])
    return [(item[member].removeprefix("whole.ticket/"), item.get("reminder")) for item in items if item[member].startswith("whole.ticket/")]


@pytest.mark.parametrize("engine", ["sqlite", "postgres"])
def test_a_migrated_expiry_erases_its_state(folder, engine):
    plugins = *stores.plugin_flags("3.1.0"), f"--plugin={build.plugin('whole_plugin')}"
    with store_with_expiries(folder, engine) as database, Node(folder / "node", *plugins, *database) as node:
        node.ready()
        becomes(lambda: tickets(node, "/v1/state/actors", "id"), [("lasting", None)], "the other states are erased")
        assert tickets(node, "/v1/state/messages", "to") == [("lasting", ".expiry"), ("overdue", "redeem")]
        assert tickets(node, "/v1/state/messages?dead=true", "to") == [("overdue", "redeem")]

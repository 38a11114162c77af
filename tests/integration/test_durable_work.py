"""Tests that the types of rows in the table `messages` are limited and counted separately, on each engine."""
import contextlib
import json
import sqlite3

import pytest

from support import build
from support.admin import metric
from support.cluster import rows
from support.node import Node
from support.postgres import Postgres
from support.row_kinds import key_values

TOO_MANY_REMINDERS = 'goakt_limit_reached_total{limit="listed_reminders",effect="evicted"}'


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.slow)])
def store(request, folder):
    """Returns the flags of a node, and a function that adds rows which are never due. A # in their name is their number."""
    def statement(table, due, grain, label, count):
        kind, name = key_values(label, request.param == "postgres")
        return (f"WITH RECURSIVE counter (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM counter WHERE i < {count}) "
                f"INSERT INTO {table} (id, kind, name, due, body) "
                f"SELECT '{grain}', {kind}, replace({name}, '#', CAST(i AS text)), {due}, '' FROM counter")

    def add_to_sqlite(*what):
        with contextlib.closing(sqlite3.connect(f"{folder}/state.db", isolation_level=None)) as database:
            database.execute(statement("messages", 4 * 10**18, *what))

    if request.param == "sqlite":
        yield [f"--state.sqlite.path={folder}/state.db"], add_to_sqlite
        return
    with Postgres(folder) as server:
        yield (["--state.engine=postgres", f"--state.postgres.url={server.url}"],
               lambda *what: server.sql(statement("goakt.messages", "'2096-01-01'", *what)))


@contextlib.contextmanager
def node_with(folder, store, *added):
    flags, add = store
    flags = [f"--plugin={build.plugin('durable_plugin')}", *flags]
    with Node(folder / "creator", *flags) as creator:
        creator.ready().ctl("state", "status")
    for what in added:
        add(*what)
    with Node(folder, *flags) as node:
        yield node.ready()


def test_only_reminders_count_against_the_limit_of_reminders_after_a_load(folder, store):
    few, many = "durable.counter/few", "durable.counter/many"
    with node_with(folder, store, (few, "activity:#", 10_000), (few, "z", 1),
                   (many, "activity:#", 20_010), (many, "z#", 10_001)) as node:
        node.ctl("activate", few)
        assert metric(node, TOO_MANY_REMINDERS) == 0
        node.ctl("activate", many)
        assert metric(node, TOO_MANY_REMINDERS) == 1


def test_the_status_and_the_list_of_reminders_tell_the_types_apart(folder, store):
    grain = "durable.counter/a"
    with node_with(folder, store, (grain, "r", 1), (grain, "activity:#", 3), (grain, ".expiry", 1),
                   ("durable.counter/b", ".expiry", 1), ("former/main", ".position", 1)) as node:
        status = json.loads(node.ctl("state", "status", "-o", "json"))
        assert [status.get(name) for name in ("messages", "reminders", "activities", "expiries")] == [0, 1, 3, 2]
        assert [row["reminder"] for row in rows(node, "reminder", "list")[0]] == [".expiry", "r", ".expiry"]


def ids_by_name(node):
    return {row["reminder"]: row["id"] for row in rows(node, "state", "messages")[0]}


def test_no_command_for_messages_changes_the_expiry_of_a_state(folder, store):
    grain = "durable.counter/a"
    with node_with(folder, store, (grain, ".expiry", 1)) as node:
        before = rows(node, "reminder", "list")[0]
        expiry = before[0]["id"]
        for words, code in ((["state", "retry", expiry], 4), (["state", "retry", expiry, "--force"], 4),
                            (["state", "drop", expiry, "-y"], 2), (["reminder", "cancel", grain, ".expiry", "-y"], 2)):
            for flags in [], ["--dry-run"]:
                assert f"goaktctl state delete {grain}" in node.ctl(*words, *flags, code=code)
        assert rows(node, "reminder", "list")[0] == before


def test_a_dry_run_says_what_happens_to_each_type_of_row(folder, store):
    grain = "durable.counter/a"
    with node_with(folder, store, (grain, "r", 1), (grain, "activity:pay", 1), ("former/main", ".position", 1)) as node:
        ids = ids_by_name(node)
        for name, retry in ("r", 'deliver the reminder "r"'), ("activity:pay", "unless it runs"), (".position", "continue from its position"):
            assert retry in node.ctl("state", "retry", ids[name], "--dry-run")
        for name, removal in ("r", 'cancel the reminder "r"'), ("activity:pay", "would get no outcome"):
            assert removal in node.ctl("state", "drop", ids[name], "--dry-run")
            assert removal in node.ctl("reminder", "cancel", grain, name, "--dry-run")
        assert "projection reset" in node.ctl("state", "drop", ids[".position"], "-y", code=2)
        assert "projection reset" in node.ctl("reminder", "cancel", "former/main", ".position", "-y", code=2)
        assert ids_by_name(node) == ids


def test_the_error_for_an_outdated_id_says_how_to_reach_the_row(folder, store):
    grain = "durable.counter/a"
    with node_with(folder, store) as node:
        for words in ["retry"], ["drop", "-y"]:
            error = node.ctl("state", *words, f"{grain}/7", code=3)
            assert "has a new id" in error and f"goaktctl state messages {grain}" in error

"""Tests what operators see of a store that is large, or that keeps dead rows."""
import contextlib
import json
import sqlite3

import pytest

from support import build, projections
from support.admin import metric, request
from support.cluster import rows
from support.findings import check_says
from support.ledger import node_flags
from support.node import Node
from support.postgres import PASSWORD, Postgres
from support.waiting import DEADLINE, becomes

KIND = "durable.counter"
LONG_TIMEOUT = f"--state.timeout={DEADLINE}s"


def test_counts_lists_and_a_prune_continue_over_many_pages(folder):
    with Node(folder, f"--plugin={build.plugin('durable_plugin')}", f"--state.sqlite.path={folder}/state.db", LONG_TIMEOUT) as node:
        node.ready().ctl("ask", f"{KIND}/active", "--type", "durable.Get", "--json", "{}")
        ids = [f"{KIND}/{number:05}" for number in range(10_500)]
        with contextlib.closing(sqlite3.connect(folder / "state.db", timeout=DEADLINE)) as database, database:
            database.executemany("INSERT INTO actors (id, type, token) VALUES (?, ?, '00000000-0000-4000-8000-000000000000')",
                                 [(one, "durable.Count") for one in ids] + [(one + "-crashed", "") for one in ids[:600]])
            database.executemany("INSERT INTO messages (id, kind, name, due, body, attempts) VALUES (?, 4, ?, 1 << 62, x'', ?)",
                                 [(one, "r" * 100, int(one == ids[-1])) for one in ids])

        assert request(node, "GET", "/v1/state")[1]["estimated"]
        assert request(node, "GET", f"/v1/state/actors?kind={KIND}&count=true")[1]["count"] == 10_000
        assert node.ctl("state", "list", KIND, "--total").strip() == "10500"
        assert [one["to"] for one in rows(node, "state", "messages", "--failed")[0]] == ids[-1:]

        assert json.loads(node.ctl("state", "prune", "-y", "-o", "json"))["result"] == {"deletedRows": 600}
        assert request(node, "GET", "/v1/state")[1]["emptyRows"] == 1, "the row of the active grain remains"
        assert request(node, "DELETE", f"/v1/state/actors/{KIND}%2F00001?events=true")[0] == 400


def test_an_erasure_leaves_nothing_in_the_files_of_sqlite(folder):
    def is_in_files():
        return any(b"a secret" in file.read_bytes() for file in folder.glob("state.db*"))

    with Node(folder, projections.plugin_flag(), f"--state.sqlite.path={folder}/state.db", LONG_TIMEOUT) as node:
        projections.record(node.ready(), "a secret" * 2000)
        assert is_in_files()
        node.ctl("state", "erase", "source/a", "-y")
        assert not is_in_files()


@pytest.mark.slow
def test_sequences_that_are_behind_strand_nothing_silently(folder):
    with Postgres(folder) as database:
        flags = (f"--plugin={build.plugin('durable_plugin')}", "--state.engine=postgres", f"--state.postgres.url={database.url}")
        with Node(folder / "first", *flags, LONG_TIMEOUT) as node:
            node.ready().ctl("ask", f"{KIND}/b", "--type", "durable.Add", "--json", '{"amount": 1}')
            database.sql("UPDATE goakt.actors SET fronts = '(1,500,-infinity,500,,)'")
            node.ctl("ask", f"{KIND}/a", "--type", "durable.Transfer", "--json", '{"to": "b", "amount": 2}')
            becomes(lambda: request(node, "GET", f"/v1/state/actors/{KIND}%2Fb")[1]["state"]["value"], 3)
        database.sql("UPDATE goakt.feed_progress SET next_serial = 500")
        # The finding appears when the requests have failed for state.timeout, which must end before the deadline of the wait.
        with Node(folder / "second", *flags, "--state.timeout=10s") as node:
            check_says(node.ready(), {"state-store": "the sequences of the store are behind"})


@pytest.mark.slow
def test_an_unprivileged_role_finds_what_holds_an_old_snapshot(folder):
    with Postgres(folder, "max_prepared_transactions=1") as database:
        database.sql(f"CREATE ROLE app LOGIN PASSWORD '{PASSWORD}'", "CREATE SCHEMA goakt AUTHORIZATION app")
        url = f"postgresql://app:{PASSWORD}@{database.endpoint}/postgres"
        with database.holding("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET application_name = pg_dump; SELECT 1"):
            database.sql("DO $$ BEGIN FOR i IN 1..100000 LOOP PERFORM pg_current_xact_id(); ROLLBACK; END LOOP; END $$")
            with Node(folder / "node", *node_flags(url), LONG_TIMEOUT) as node:
                check_says(node.ready(), {"old-snapshot": "pg_dump"})
                assert metric(node, "goakt_state_old_snapshot") == 1
                assert metric(node, "goakt_state_snapshot_age_transactions") >= 100_000
                assert metric(node, 'goakt_state_table_bytes{table="actors"}') > 0

        database.sql("BEGIN; SELECT pg_current_xact_id(); PREPARE TRANSACTION 'forgotten'")
        holder = "SELECT holder FROM goakt.meta, goakt.oldest_snapshot(ARRAY[store::text, '', layout::text])"
        becomes(lambda: database.sql("SET ROLE app", holder).strip(), "the prepared transaction 'forgotten'")

"""Calls the functions of a PostgreSQL store directly, in situations that a node cannot bring about at will."""
import re

import pytest

from support.ledger import activate, node_flags
from support.node import Node
from support.postgres import Postgres
from support.waiting import DEADLINE, becomes, eventually

CALLER = "(SELECT ARRAY[store::text, '', layout::text] FROM goakt.meta)"
# The receiver k/1 has no row.
ADD_DEAD_LETTER = ("INSERT INTO goakt.messages (id, number, body, due, attempts, dead) "
                   "VALUES ('k/1', setval('goakt.messages_number_seq', 7), '', now(), 1, true)")
RETRY = f"SELECT goakt.retry_unchanged_message({CALLER}, 'k/1', 7, '', true)"


def poll(column, bookmark=""):
    return f"SELECT max({column}) FROM goakt.poll({CALLER}, '{bookmark}', ARRAY['k'], 10, 3600000, (0, 0, 0, 10))"


@pytest.fixture
def store(folder):
    with Postgres(folder, "autovacuum=off") as database:
        with Node(folder, *node_flags(database.url), f"--state.timeout={DEADLINE}s") as node:
            node.ready()
            eventually("the store exists", lambda: activate(node, "a") == 200)
        becomes(lambda: database.sql("SELECT count(*) FROM pg_stat_activity WHERE datname = 'postgres'"), "1")
        yield database


@pytest.mark.slow
def test_no_activation_can_move_its_fronts_past_a_retry_that_has_yet_to_commit(store):
    store.sql(ADD_DEAD_LETTER)
    with store.holding(RETRY), pytest.raises(AssertionError, match="lock timeout"):
        store.sql(f"SELECT goakt.fence({CALLER}, ARRAY['k/1'])")
    store.sql("BEGIN; LOCK goakt.actors; COMMIT")  # Waits for the rollback of the first retry.
    assert store.sql(RETRY, "SELECT count(*) FROM goakt.actors WHERE id = 'k/1'", poll("actor")).split() == ["t", "0", "k/1"]


def test_only_a_transaction_that_has_sent_holds_back_the_fronts(store):
    others = "DO $$ BEGIN FOR i IN 1..300 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$"
    question = "SET search_path = goakt; SELECT has_sender_before(pg_current_xact_id())"
    with store.holding("CREATE TABLE unrelated ()"):
        assert store.sql(others, question) == "f"
        with store.holding("SET search_path = goakt; SELECT send_messages(ARRAY[('k/1', '', 0)::new_message])"):
            assert store.sql(others, question) == "t"


def test_a_bookmark_is_readable_in_any_date_style_and_void_in_a_copy_of_the_database(store):
    store.sql(ADD_DEAD_LETTER, RETRY, "CREATE DATABASE backup TEMPLATE postgres")
    assert store.sql(poll("actor")) == "k/1"
    # PostgreSQL prints this zone as WIB, which it cannot read.
    style = "SET DateStyle = 'SQL, DMY'; SET TimeZone = '<WIB>-7'"
    bookmark = store.sql(style, poll("next_bookmark"))
    assert store.sql(style, poll("actor", bookmark)) == ""
    assert store.sql(r"\connect backup", style, poll("actor", bookmark)) == "k/1"


def test_a_bookmark_does_not_expire(store):
    history, rest = store.sql(poll("next_bookmark")).split(",", 1)
    ancient = history + "," + re.sub(r"\d{4}-\d\d-\d\d", "2001-01-01", rest)
    # Only a poll that reads the queues from their beginnings finds this row.
    store.sql("INSERT INTO goakt.replies (id, key, expires) VALUES ('k/1', 'key', '2000-01-01')")
    count = "SELECT count(*) FROM goakt.replies WHERE id = 'k/1'"
    assert store.sql(poll("actor", ancient), count, poll("actor"), count).split() == ["1", "0"]


def test_saves_that_share_their_statements_keep_their_own_verdicts_and_replies(store):
    def save(name, version, *replies):
        rows = ", ".join(f"('{key}', '{body}', 3600000)" for key, body in replies)
        return (f"('k/{name}', md5('')::uuid, 0, {version}, 't', 'v{version}', '', 0, NULL, NULL, NULL, NULL, NULL, "
                f"ARRAY[{rows}]::goakt.new_reply[], NULL)")

    store.sql("INSERT INTO goakt.actors (id, token) SELECT 'k/' || n, md5('')::uuid FROM generate_series(1, 4) n",
              "UPDATE goakt.actors SET token = gen_random_uuid() WHERE id = 'k/2'",
              "INSERT INTO goakt.replies (id, key, body, expires) VALUES ('k/3', 'a', 'expired', now())")
    saves = ", ".join([save(1, 1, ("a", "locked")), save(2, 1, ("a", "fenced")), save(3, 1, ("a", "renewed")),
                       save(4, 1, ("a", "earlier"), ("b", "other")), save(4, 2, ("a", "later"))])
    with store.holding("SELECT FROM goakt.actors WHERE id = 'k/1' FOR UPDATE"):
        verdicts = store.sql(f"SELECT coalesce(verdict, 'stored') FROM goakt.save({CALLER}, ARRAY[{saves}]::goakt.actor_save[], '{{}}')")
    assert verdicts.split() == ["locked", "fenced", "stored", "stored", "stored"]
    stored = store.sql("SET bytea_output = escape", "SELECT id, state, key, body FROM goakt.actors JOIN goakt.replies USING (id) "
                       "WHERE id ^@ 'k/' AND expires > now() ORDER BY id, key")
    assert stored.split() == ["k/3|v1|a|renewed", "k/4|v2|a|later", "k/4|v2|b|other"]

"""Calls the functions of a PostgreSQL store directly, in situations that a node cannot bring about at will."""
import concurrent.futures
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
    with Postgres(folder, "autovacuum=off", "shared_preload_libraries=pg_stat_statements") as database:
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


def test_due_reminders_take_as_many_statements_for_many_grains_as_for_few(store):
    def statements_for(count):
        ids = [f"k/{count}-{number:02}" for number in range(count)]
        store.sql(f"INSERT INTO goakt.actors (id) SELECT unnest(ARRAY{ids})",
                  f"INSERT INTO goakt.messages (id, kind, name, body, due) SELECT unnest(ARRAY{ids}), 'reminder', 'r', '', now()",
                  f"INSERT INTO goakt.wake_ups (id, kind, at) SELECT unnest(ARRAY{ids}), 'k', now()")
        saves = ("ARRAY(SELECT (id, token, created, 1, 't', '', '', 0, ARRAY[(number, NULL, false)::goakt.handled_message], NULL, NULL, "
                 "NULL, NULL, NULL, NULL)::goakt.actor_save FROM goakt.actors JOIN goakt.messages USING (id) "
                 f"WHERE id = ANY (ARRAY{ids}) ORDER BY id)")
        *counts, statements = store.sql(
            "SET pg_stat_statements.track = 'all'; SELECT FROM pg_stat_statements_reset()",
            f"SELECT count(actor) FROM goakt.poll({CALLER}, '', ARRAY['k'], 100, 3600000, (0, 0, 0, 10))",
            f"SELECT count(new_token) FROM goakt.fence({CALLER}, ARRAY{ids})",
            f"SELECT count(*) FROM goakt.read_actors({CALLER}, ARRAY{ids}, 9, 9, 9, 9, 99999) WHERE part = 'lone'",
            f"SELECT count(*) FROM goakt.save({CALLER}, {saves}, '{{}}') WHERE verdict IS NULL",
            "SELECT sum(calls) FROM pg_stat_statements WHERE NOT toplevel").split()
        assert counts == [str(count)] * 4
        assert store.sql("SELECT id FROM goakt.messages UNION ALL SELECT id FROM goakt.wake_ups") == ""
        return int(statements)

    store.sql("CREATE EXTENSION pg_stat_statements")
    assert 0 < statements_for(3) == statements_for(40)


def test_a_batch_removes_a_handled_reminder_that_a_poll_moves_at_the_same_time(store):
    store.sql("INSERT INTO goakt.messages (id, number, kind, name, due) SELECT 'k/' || n, n, 'reminder', 'r', now() "
              "FROM generate_series(1, 3) n")
    requeue = ("DO $$ BEGIN UPDATE goakt.messages SET due = now() WHERE id = 'k/2'; "
               "WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP; END $$")
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        requeued = pool.submit(store.sql, requeue)
        becomes(lambda: store.sql("SELECT count(*) FROM goakt.messages WHERE xmax <> '0'"), "1")
        store.sql("SET search_path = goakt; SET enable_seqscan = off",
                  "SELECT remove_messages(ARRAY(SELECT (id, number)::message_key FROM messages))")
        requeued.result()
    assert store.sql("SELECT count(*) FROM goakt.messages") == "0"

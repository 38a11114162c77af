"""Tests what durable actors do when PostgreSQL fails. Each test ends with an audit of all calls and events."""
import concurrent.futures
import contextlib
import itertools
import json
import math
import os
import pathlib
import re
import secrets
import signal
import socket
import threading
import time

import pytest

from faults.durable_checker import violations
from support.admin import UnixConnection, get, metric, request, status_of
from support.api import REQUEST_TIMEOUT_MS
from support.certificates import make_loopback_certificate
from support.cluster import Cluster, three_nodes
from support.dnsmasq import NameServer
from support.findings import check_says, check_says_healthy
from support.ledger import KIND, TALLY, Call, Ledger, Outcome, activate, ask, ask_tally, message, node_flags
from support.mounts import small_disk
from support.node import Node, run_goaktd
from support.pgbouncer import PgBouncer
from support.ports import free_ports
from support.postgres import PASSWORD, USER, Postgres, url_of
from support.postgres_proxy import PostgresProxy
from support.waiting import DEADLINE, becomes, eventually, invariant

# For tests that wait until the database counts as unavailable. On a busy machine, any ask can then fail with state-unavailable.
SHORT_TIMEOUT = "--state.timeout=2s"
LONG_TIMEOUT = f"--state.timeout={DEADLINE}s"
# TransactionSize::kMaxEffects
MAX_EFFECTS = 4096


class Bank(Ledger):
    """All transfers go from the account a to the account b."""

    def __init__(self):
        super().__init__("a", "b")

    def transfer(self, node, **options):
        return self.ask(node, "a", self.new_transfer("b"), **options)

    def transfer_once(self, node, **options):
        """Returns the first transfer that is not refused because the database counts as unavailable."""
        return eventually("the actor takes a transfer", lambda: (
            call := self.transfer(node, **options)).problem != "state-unavailable" and call)

    def pay(self, node):
        """Makes transfers until one is acknowledged."""
        eventually("a transfer succeeds", lambda: self.transfer(node).outcome == Outcome.DONE)

    def tell(self, node, count):
        """Sends transfers without waiting for replies, and returns their ids. They move no money, so none is refused."""
        transfers = [self.new_transfer("b", 0) for _ in range(count)]
        self.calls += [Call("a", transfer, time.monotonic(), math.inf, Outcome.UNKNOWN) for transfer in transfers]
        # The spawn of a relocatable actor would have to be stored.
        assert request(node, "POST", "/v1/actors", {"name": "teller", "kind": "ledger.teller", "placement": "local",
                                                    "relocatable": False, "ifAbsent": True})[0] in (200, 201)
        with contextlib.closing(UnixConnection(node)) as connection:
            connection.request("POST", "/v1/messages", "".join(json.dumps({"to": "teller", **message(one)}) + "\n" for one in transfers),
                               {"Content-Type": "application/x-ndjson"})
            assert connection.getresponse().read().count(b'"accepted"') == count
        assert request(node, "POST", "/v1/actors/teller/ask", {**message(None), "timeoutMs": REQUEST_TIMEOUT_MS})[0] == 200
        return {transfer.id for transfer in transfers}

    def wait_until_unavailable(self, node, reason=""):
        """Waits until the health of the node fails for that reason, and checks that a transfer is refused."""
        eventually(f"the health fails with {reason!r}", lambda: (
            health := node.try_ctl("health")).returncode == 11 and "state-store" in health.stdout and reason in health.stdout)
        assert self.transfer(node).problem == "state-unavailable"
        assert status_of(node, "/livez") == 200

    def audit(self, node, database):
        """Checks that each acknowledged transfer is applied once, and no failed one. Returns the ids of those that are."""
        feed, balances = eventually("all credits arrive", lambda: self.final_state(node, database))
        assert violations(self.calls, feed, self.followed, balances) == []
        return {entry.id for entry in feed}


@pytest.fixture
def bank():
    return Bank()


@pytest.fixture
def database(folder):
    with Postgres(folder) as server:
        yield server


@contextlib.contextmanager
def node_with(accounts, folder, url, *flags):
    with Node(folder, *node_flags(url), *flags) as node:
        node.ready()
        for account in accounts:
            eventually(f"{account} is active", lambda account=account: activate(node, account) == 200)
        yield node


@contextlib.contextmanager
def member_with(accounts, folder, url, *flags):
    """A cluster of one node, which has findings."""
    with Cluster(folder, 1, *node_flags(url), *flags).start(0) as node:
        node.ready()
        for account in accounts:
            eventually(f"{account} is active", lambda account=account: activate(node, account) == 200)
        yield node


def check_config(url, *flags):
    return run_goaktd(*node_flags(url), *flags, "--state.create=true", f"--state.timeout={DEADLINE // 2}s", "config", "check", "--connect")


@pytest.mark.slow
def test_while_the_database_is_down_asks_fail_and_tells_wait(folder, database, bank):
    with node_with("ab", folder, database.url, SHORT_TIMEOUT) as node:
        bank.pay(node)
        database.stop()
        bank.wait_until_unavailable(node)
        told = bank.tell(node, 3)
        assert bank.ask(node, "a").problem == "state-unavailable"
        assert ask(node, "inactive", bank.new_transfer("b")).problem == "state-unavailable"
        database.start()
        database.wait_until_ready()
        bank.pay(node)
        letters = eventually("a dead letter", lambda: node.ctl("deadletter", "list", "--to", f"grain/{KIND}/inactive", "-o", "name").split())
        assert "its sender has got the error" in node.try_ctl("deadletter", "replay", *letters).stderr
        assert told < bank.audit(node, database)
        eventually("the node is healthy", lambda: node.try_ctl("health").returncode == 0)


@pytest.mark.slow
def test_a_slow_database_holds_back_replies_and_then_messages(folder, database, bank):
    with PostgresProxy(database) as proxy, node_with("ab", folder, proxy.url, "--state.timeout=10m") as node:
        bank.pay(node)
        with proxy.holding_responses():
            unconfirmed = bank.transfer(node, timeout=1)
            told = bank.tell(node, 1030)
            eventually("1,024 messages are unconfirmed", lambda: request(node, "GET", f"/v1/grains/{KIND}/a")[1]["metrics"]["mailbox"] == 7)
            expired = bank.transfer(node, timeout=1)
            assert unconfirmed.outcome == expired.outcome == Outcome.UNKNOWN
        applied = bank.audit(node, database)
        assert told < applied and expired.transfer.id not in applied
        assert int(database.sql(f"SELECT version FROM goakt.actors WHERE id = '{KIND}/a'")) < 20, "saves are combined"


def test_no_tell_is_lost_while_the_table_is_locked(folder, database, bank):
    with node_with("ab", folder, database.url, LONG_TIMEOUT) as node, concurrent.futures.ThreadPoolExecutor(2) as pool:
        bank.pay(node)
        with database.holding("LOCK goakt.actors"):
            told = bank.tell(node, 100)
            read = pool.submit(bank.ask, node, "b")
            activation = pool.submit(activate, node, "new")
            eventually("a save, a verify and a load fail", lambda: (folder / "postgres.log").read_text().count("lock timeout") >= 3)
        outcomes = read.result().outcome, activation.result()
        assert len(told - bank.audit(node, database)) == 0
        assert outcomes == (Outcome.DONE, 200)
        assert request(node, "GET", "/v1/deadletters")[1]["items"] == []


@pytest.mark.slow
def test_a_locked_row_stops_no_other_actor(folder, database, bank):
    """The statement timeout is shorter than the lock timeout, and the attempts together take longer than state.timeout."""
    with node_with("ab", folder, database.url, SHORT_TIMEOUT, "--state.connections=1") as node:
        bank.pay(node)
        with database.holding(f"SELECT FROM goakt.actors WHERE id = '{KIND}/a' FOR UPDATE"):
            database.configure("statement_timeout", "300ms")
            told = bank.tell(node, 3)
            eventually("seven attempts fail", lambda: (folder / "postgres.log").read_text().count("due to statement timeout") >= 7)
            eventually("the other actor replies", lambda: bank.ask(node, "b").outcome == Outcome.DONE)
            database.sql("SET statement_timeout = 0", "ALTER SYSTEM RESET statement_timeout", "SELECT pg_reload_conf()")
        assert told < bank.audit(node, database)


@contextlib.contextmanager
def bystanders(node, bank, count):
    """Each writes to its own account and activates a new one, in turn. None of their calls may fail.

    A machine that stands still for about state.timeout makes the database count as down, so the test needs the mark `timing`.
    """
    has_ended = threading.Event()

    def call(number):
        calls = []
        for turn in itertools.count():
            account = f"bystander-{number}-{turn // 2}"
            calls.append(ask(node, account, bank.new_transfer("nobody", 0)))
            if has_ended.wait(0.2):
                return calls

    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        tasks = [pool.submit(call, number) for number in range(count)]
        try:
            yield
        finally:
            has_ended.set()
    calls = [call for task in tasks for call in task.result()]
    assert [call for call in calls if call.outcome != Outcome.DONE] == []


def has_database(node):
    return "\ngoakt_state_up 1\n" in get(node, "/metrics")[1]


def wait_until_only_one_is_blocked(node, bank):
    """During an outage, no request counts as blocked."""
    eventually("a request is reported as blocked", lambda: "\ngoakt_state_blocked_requests 1\n" in get(node, "/metrics")[1])
    eventually("another grain commits", lambda: ask(node, "c", bank.new_transfer("nobody", 0)).outcome == Outcome.DONE)


@pytest.mark.timing
def test_a_locked_row_fails_only_the_asks_of_its_grain(folder, database, bank):
    with node_with("ab", folder, database.url) as node:
        with database.holding(f"SELECT FROM goakt.actors WHERE id = '{KIND}/a' FOR UPDATE"), bystanders(node, bank, 4):
            told = bank.tell(node, 3)
            wait_until_only_one_is_blocked(node, bank)
            assert bank.transfer(node, timeout=10).problem == "state-unavailable"
        eventually("the tells are applied", lambda: ask(node, "a").balance == (len(told), 0))


@pytest.mark.timing
def test_large_and_slow_transactions_are_not_combined_and_fail_no_other_grain(folder, database, bank):
    bursts, credits_each = 4, MAX_EFFECTS // 2 + 1
    with node_with("", folder, database.url) as node, concurrent.futures.ThreadPoolExecutor(bursts) as pool:
        assert ask_tally(node, "source") == (0, 0)
        database.sql("CREATE TABLE public.gate AS SELECT", """CREATE FUNCTION dawdle() RETURNS trigger AS $$ BEGIN
                         WHILE EXISTS (SELECT FROM public.gate) LOOP PERFORM pg_sleep(0.2); END LOOP; RETURN NEW;
                     END $$ LANGUAGE plpgsql""",
                     f"CREATE TRIGGER t BEFORE UPDATE ON goakt.actors FOR EACH ROW WHEN (NEW.id = '{TALLY}/source') "
                     "EXECUTE FUNCTION dawdle()")
        sent = [pool.submit(ask_tally, node, "source", "nobody", credits_each, DEADLINE)]
        eventually("the first save has begun", lambda: database.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") != "0")
        sent += [pool.submit(ask_tally, node, "source", "nobody", credits_each, DEADLINE) for _ in range(bursts - 1)]
        with bystanders(node, bank, 2):
            wait_until_only_one_is_blocked(node, bank)
        database.sql("DELETE FROM public.gate")
        # On a slow machine, a burst may have arrived after the grain had begun to refuse its asks.
        applied = sum(each.result() is not None for each in sent)
        assert eventually("the grain replies", lambda: ask_tally(node, "source")).amount == applied * credits_each
        largest = database.sql("SELECT max(n) FROM (SELECT count(*) n FROM goakt.messages GROUP BY xmin::text) t")
        assert int(largest) <= 2 * credits_each


def is_active_on(node, account):
    status, page = request(node, "GET", f"/v1/grains?node=self&kind={KIND}")
    return status == 200 and any(grain["id"] == f"{KIND}/{account}" for grain in page["items"])


@pytest.mark.long(minutes=0.5)
def test_a_node_without_its_database_hands_its_grains_over_and_takes_them_again(folder, database, bank):
    cluster = Cluster(folder, 3, "--state.timeout=3s")
    with PostgresProxy(database) as proxy, three_nodes(cluster, node_flags(proxy.url), *2 * [node_flags(database.url)]) as nodes:
        cut_off, other = nodes[:2]

        def activate_on_first(account):
            for node in nodes:
                request(node, "POST", f"/v1/grains/{KIND}/{account}/deactivate?node=self", {"dryRun": False})
            return activate(cut_off, account) == 200 and is_active_on(cut_off, account)

        for number, fault in enumerate((proxy.refusing, proxy.holding_responses)):
            eventually("the node takes the grain", lambda: activate_on_first("a"))
            with fault():
                eventually("the node lacks its database", lambda: not has_database(cut_off))
                becomes(lambda: status_of(cut_off, "/readyz?traffic=true"), 503, "the others can serve all calls")
                told = bank.tell(cut_off, 3)
                for node in (other, cut_off):
                    bank.pay(node)
                eventually("a new grain starts elsewhere", lambda: ask(cut_off, f"new-{number}").outcome == Outcome.DONE)
                assert not is_active_on(cut_off, "a") and not is_active_on(cut_off, f"new-{number}")
                eventually("the finding", lambda: cluster.id(0) in check_says(other, {"state-store": ""})["state-store"]["nodes"])
                assert told < bank.audit(other, database)
            check_says_healthy(other)


@pytest.mark.slow
def test_an_outage_of_the_database_leaves_all_members_in_the_load_balancer(folder, database, bank):
    cluster = Cluster(folder, 2, SHORT_TIMEOUT, *node_flags(database.url))
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0).ready() as first, cluster.start(1).ready() as second:
        cluster.settled()
        bank.pay(first)
        assert bank.audit(second, database)
        database.stop()
        for node in (first, second):
            becomes(lambda node=node: (status_of(node, "/readyz"), status_of(node, "/readyz?traffic=true")), (503, 200))


@pytest.mark.slow
def test_a_lasting_lock_is_reported_until_it_ends(folder, database, bank):
    with member_with("ab", folder, database.url) as node:
        bank.pay(node)
        eventually("the credit arrives", lambda: bank.final_state(node, database))
        with database.holding("LOCK goakt.actors"):
            told = bank.tell(node, 1)
            assert "lock timeout" in check_says(node, {"state-blocked": f"{KIND}/"})["state-blocked"]["detail"]
            eventually(lambda: metric(node, "goakt_state_blocked_requests") >= 1)
        check_says_healthy(node)
        becomes(lambda: metric(node, "goakt_state_blocked_requests"), 0)
        assert told < bank.audit(node, database)


@pytest.mark.slow
def test_many_blocked_saves_stop_no_other_actor(folder, database, bank):
    writers = [f"w{i}" for i in range(16)]
    with member_with(["a", *writers], folder, database.url) as node, concurrent.futures.ThreadPoolExecutor(len(writers)) as pool:
        with database.holding("LOCK goakt.events"):
            list(pool.map(lambda writer: bank.ask(node, writer, bank.new_transfer("nobody"), timeout=1), writers))
            check_says(node, {"state-blocked": f"and {len(writers) - 1} more"})
            assert {bank.ask(node, "a").outcome for _ in range(10)} == {Outcome.DONE}
        eventually("all are saved", lambda: database.sql("SELECT count(*) FROM goakt.events") == str(len(writers)))


@pytest.mark.privileged
def test_a_save_waits_while_the_disk_is_full(folder, bank):
    """The tables are on a small file system that only the server sees. A full disk for its log would make it crash instead."""
    database = Postgres(folder)
    disk = database.home / "disk"
    disk.mkdir()
    mount = small_disk(disk, "4m", database.owner or pytest.skip("a file system can only be mounted by root"))
    database.options["preexec_fn"] = lambda: (mount(), database.enter())
    with database:
        database.sql(f"CREATE TABLESPACE small LOCATION '{disk}'")
        database.configure("default_tablespace", "small")
        filler = f"{disk}/filler"
        with node_with("abc", folder, database.url, SHORT_TIMEOUT) as node:
            bank.pay(node)
            database.sql(f"COPY (SELECT WHERE false) TO PROGRAM 'cat /dev/zero > {filler} || true'")
            # The event does not fit into the pages that the tables have.
            waiting = bank.transfer_once(node, timeout=2, padding=secrets.token_hex(50_000))
            assert waiting.outcome == Outcome.UNKNOWN
            eventually("the actor refuses asks", lambda: "No space left on device" in str(
                request(node, "POST", f"/v1/grains/{KIND}/a/ask", {**message(None), "timeoutMs": 1000})))
            assert bank.transfer(node).problem == "state-unavailable"
            eventually("the save is reported", lambda: metric(node, "goakt_state_blocked_requests") >= 1)
            eventually("another actor is read", lambda: ask(node, "c").outcome == Outcome.DONE)
            database.sql(f"COPY (SELECT WHERE false) TO PROGRAM 'rm {filler}'")
            bank.pay(node)
            assert waiting.transfer.id in bank.audit(node, database)


@pytest.mark.slow
@pytest.mark.parametrize("hangs_up", [True, False], ids=["closed", "silent"])
def test_a_save_whose_response_is_lost_is_applied_once(folder, database, bank, hangs_up):
    with PostgresProxy(database) as proxy, node_with("ab", folder, proxy.url, LONG_TIMEOUT if hangs_up else "--state.timeout=5s") as node:
        proxy.lose_response(b"transfer-", hangs_up)
        call = bank.transfer_once(node)
        assert (call.outcome, proxy.lost) == (Outcome.DONE, 1)
        assert bank.audit(node, database) == {call.transfer.id}


@pytest.mark.slow
def test_saves_wait_while_the_synchronous_standby_is_missing(folder, database, bank):
    reason = "commits wait for the synchronous standby 'missing'"
    with member_with("ab", folder, database.url, "--state.timeout=3s") as node, concurrent.futures.ThreadPoolExecutor(16) as pool:
        bank.pay(node)
        spares = [f"spare-{number}" for number in range(8)]
        for spare in spares:
            eventually("a state to delete", lambda spare=spare: ask_tally(node, spare, "sink", 1))
        database.configure("synchronous_standby_names", "missing")
        told = bank.tell(node, 3)
        for spare in spares:
            pool.submit(node.try_ctl, "state", "delete", f"{TALLY}/{spare}", "-y", "--retries", "0")
            pool.submit(ask, node, spare, timeout=1)
        check_says(node, {"state-store": reason})
        eventually("a call names the standby", lambda: reason in str(request(node, "POST", f"/v1/grains/{KIND}/new/ask", message(None))))
        pool.shutdown()
        waiting = int(database.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND application_name = 'goakt'"))
        assert 0 < waiting <= 4 + 2 + 1, "the connections of grains, of operators and of the store lease"
        assert bank.transfer(node, timeout=1).outcome != Outcome.DONE
        database.configure("synchronous_commit", "local")
        bank.wait_until_unavailable(node, "synchronous_commit = local")
        database.configure("synchronous_standby_names", "")
        bank.pay(node)
        assert told < bank.audit(node, database)
        assert "discarded its uncommitted changes" not in node.log()


@pytest.mark.slow
def test_an_overdue_vacuum_fails_no_call_and_hides_no_cancelled_wait_for_the_standby(folder, bank):
    database = Postgres(folder, "wal_level=logical", "lc_messages=C.UTF-8", "client_min_messages=error")
    database.options["env"] = {**os.environ, "LANGUAGE": "de"}
    with database, concurrent.futures.ThreadPoolExecutor(1) as pool:
        database.age(2 ** 31 - 20_000_000)
        with node_with("ab", folder, database.url, LONG_TIMEOUT) as node:
            assert bank.transfer(node).outcome == Outcome.DONE
            found = check_says(node, {"wraparound": "2100 million", "database-warning": ""})
            assert "Transaktionen gevacuumt werden" in found["database-warning"]["detail"]
            assert metric(node, "goakt_state_transaction_id_age") > 2_100_000_000
            assert metric(node, "goakt_state_database_warning") == 1

            database.configure("synchronous_standby_names", "missing")
            # Commits wait only after the checkpointer has read the setting.
            database.sql("CHECKPOINT", "CHECKPOINT")
            call = pool.submit(bank.transfer, node)

            def cancel_waits():
                invariant(not call.done(), "a call was answered although the standby lacks its commit")
                return database.sql("SELECT pg_cancel_backend(pid), query FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
            becomes(lambda: (cancel_waits(), database.sql("SELECT count(*) FROM goakt.events WHERE id LIKE '%/a'"))[1], "2")
            for _ in range(2):
                eventually("the node repeats the save", lambda: re.search(r"COMMIT|\.save", cancel_waits()))
            assert not call.done()
            database.configure("synchronous_standby_names", "")
            assert call.result().outcome == Outcome.DONE
            assert len(bank.audit(node, database)) == 2


@pytest.mark.slow
def test_the_warning_of_a_trigger_fails_no_call(folder, database, bank):
    with node_with("ab", folder, database.url, LONG_TIMEOUT) as node:
        database.sql("CREATE FUNCTION complain() RETURNS trigger AS $$ BEGIN RAISE WARNING 'audited'; RETURN NULL; END $$ LANGUAGE plpgsql",
                     "CREATE CONSTRAINT TRIGGER audit AFTER UPDATE ON goakt.actors INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION complain()")
        assert bank.transfer(node).outcome == Outcome.DONE


@pytest.mark.privileged
@pytest.mark.parametrize("source", ["name", "service", "environment"])
def test_the_primary_is_found_behind_a_silent_address_and_a_reader(folder, bank, source):
    # The resolver sorts these in the same order, by the prefix that they share with the source address.
    addresses, [port] = ("127.0.0.1", "127.0.0.2", "127.0.0.4"), free_ports(1)
    (folder / "services").write_text(f"[shop]\nhost={','.join(addresses)}\n", encoding="ascii")
    environment = {"PGSERVICEFILE": str(folder / "services"), "PGHOST": ",".join(addresses) if source == "environment" else "unused.test"}
    url = f"port={port} dbname=postgres user={USER} password={PASSWORD} " + {
        "name": "host=db.test", "service": "service=shop", "environment": "target_session_attrs=read-write"}[source]
    with NameServer(folder, *(f"--host-record=db.test,{address}" for address in addresses)) as names, \
            socket.create_server((addresses[0], port)), Postgres(folder, listen=(addresses[2], port)) as primary, \
            Postgres(folder, name="reader", listen=(addresses[1], port), standby_of=primary) as reader:
        flags = *node_flags(url), "--state.timeout=3s", "--state.create=true"
        eventually("the check finds the primary", lambda: run_goaktd(
            *flags, "config", "check", "--connect", env={**os.environ, **environment}, preexec_fn=names.use).returncode == 0)
        with Node(folder / "node", "--cluster", "--remoting.bind=127.0.0.1", *flags, *(
                f"--{key}={number}" for key, number in zip(("remoting.port", "cluster.discovery-port", "cluster.peers-port"), free_ports(3))),
                  environment=environment, preexec_fn=names.use) as node:
            bank.pay(node.ready())
            bank.audit(node, primary)
            if source == "name":
                reader.catch_up_with(primary)
                primary.stop()
                reader.promote()
                bank.pay(node)
                bank.audit(node, reader)


@pytest.mark.privileged
def test_a_slow_login_may_take_more_than_the_share_of_its_address(folder):
    # The resolver sorts the first address first. The login takes longer than an eighth of the timeout.
    addresses, [port] = [f"127.0.0.{number}" for number in range(1, 9)], free_ports(1)
    url = f"host=db.test port={port} dbname=postgres user={USER} password={PASSWORD} options='-c post_auth_delay=2'"
    with NameServer(folder, *(f"--host-record=db.test,{address}" for address in addresses)) as names, \
            Postgres(folder, listen=(addresses[0], port)):
        result = run_goaktd(*node_flags(url), "--state.timeout=12s", "--state.create=true", "config", "check", "--connect",
                            preexec_fn=names.use)
        assert result.returncode == 0, result.stderr


@pytest.mark.privileged
def test_a_silent_name_server_keeps_a_node_neither_from_the_next_host_nor_from_stopping(folder, database, bank):
    url = f"host=db.test,{database.address} port={database.port} dbname=postgres user={USER} password={PASSWORD}"
    with NameServer(folder) as names:
        names.process.send_signal(signal.SIGSTOP)
        # A lookup then outlasts all deadlines of this test.
        with Node(folder / "node", *node_flags(url), SHORT_TIMEOUT, environment={"RES_OPTIONS": "timeout:30 attempts:5"},
                  preexec_fn=names.use) as node:
            bank.pay(node.ready())
            database.stop()
            bank.wait_until_unavailable(node, "the name server does not respond in time")
            node.stop()


@pytest.mark.slow
def test_a_frozen_host_does_not_keep_the_only_connection_from_the_next_host(folder, database, bank):
    with PostgresProxy(database) as proxy, \
            node_with("ab", folder, url_of(proxy, database), "--state.timeout=3s", "--state.connections=1") as node:
        bank.pay(node)
        with proxy.holding_responses():
            bank.pay(node)
            bank.audit(node, database)


@pytest.mark.slow
def test_transactions_can_be_pooled(folder, database, bank):
    with PgBouncer(folder, database) as pooler, node_with("ab", folder, pooler.url, LONG_TIMEOUT) as node, \
            concurrent.futures.ThreadPoolExecutor(4) as pool:
        assert {call.outcome for call in pool.map(lambda _: bank.transfer(node), range(20))} == {Outcome.DONE}
        transfers = [pool.submit(bank.transfer, node) for _ in range(40)]
        database.crash_and_restart()
        concurrent.futures.wait(transfers)
        bank.pay(node)
        bank.audit(node, database)


@pytest.mark.slow
def test_an_owner_that_was_frozen_neither_replies_nor_writes_after_another_has_loaded(folder, database, bank):
    """The nodes are no cluster, so only the database can tell the first that it has lost the actor."""
    with node_with("a", folder / "first", database.url, LONG_TIMEOUT) as first, \
            node_with("ab", folder / "second", database.url, LONG_TIMEOUT) as second:
        for transfer in (None, bank.new_transfer("b")):
            bank.pay(first)
            # Both nodes activate b for its credits, which causes conflicts, too.
            eventually("the credits arrive", lambda: database.sql("SELECT id FROM goakt.messages") == "")
            conflicts = metric(first, "goakt_state_conflicts_total")
            first.send(signal.SIGSTOP)
            bank.pay(second)
            first.send(signal.SIGCONT)
            assert bank.ask(first, "a", transfer).problem == "state-conflict"
            becomes(lambda: metric(first, "goakt_state_conflicts_total"), conflicts + 1)
        bank.pay(first)
        first.kill()
        bank.audit(second, database)


@pytest.mark.long(minutes=0.5)
@pytest.mark.parametrize("source", ["passfile", "url"])
def test_a_password_is_rotated_without_a_restart_and_never_shown(folder, bank, source):
    passfile, settings, rotated = folder / "pgpass", folder / "node.toml", "rotated-secret"
    passfile.touch(mode=0o600)

    def write(password):
        passfile.write_text(f"*:*:*:{USER}:{password}\n")
        credentials = f"passfile={passfile}" if source == "passfile" else f"password={password}"
        settings.write_text(f'[state]\npostgres.url = "host=127.0.0.1 port={database.port} dbname=postgres user={USER} '
                            f'sslmode=verify-full sslrootcert={database.certificate} {credentials}"\n')

    with Postgres(folder, tls=True) as database:
        write(PASSWORD)
        with node_with("ab", folder, None, f"--config={settings}", "--log.level=debug", SHORT_TIMEOUT) as node:
            bank.pay(node)
            database.sql(f"ALTER ROLE {USER} PASSWORD '{rotated}'")
            database.crash_and_restart()
            bank.wait_until_unavailable(node, "password authentication failed")
            shown = node.ctl("health", code=11)
            write(rotated)
            if source == "url":
                shown += node.ctl("config", "reload")
            bank.pay(node)
            bank.audit(node, database)
            shown += node.ctl("api", "GET", "/v1/nodes/self/config") + node.ctl("api", "GET", "/v1/events")
            node.stop()
            shown += node.log() + node.stderr()
    assert "state.postgres.url" in shown and PASSWORD not in shown and rotated not in shown


@pytest.mark.slow
def test_config_check_says_why_a_server_cannot_be_used(folder):
    def refuses(url, reason):
        result = check_config(url)
        assert result.returncode == 69 and "state.postgres.url" in result.stderr and reason in result.stderr, result.stderr
        assert PASSWORD not in result.stdout + result.stderr

    with Postgres(folder, tls=True) as database:
        verifying = f"{database.url}?sslmode=verify-full&sslrootcert="
        url = f"{verifying}{database.certificate}"
        result = check_config(url)
        assert result.returncode == 0, result.stderr
        refuses(f"{verifying}{make_loopback_certificate(folder, 'other')[0]}", "certificate verify failed")
        refuses(url.replace("127.0.0.1", "another.test") + "&hostaddr=127.0.0.1", "does not match host name")
        refuses(url_of(database, password=f"not-{PASSWORD}"), "password authentication failed")
        database.configure("fsync", "off")
        refuses(url, "fsync = off")
    refuses(url, "Connection refused")


@pytest.mark.slow
def test_a_database_that_was_wiped_or_replaced_is_refused(folder, database, bank):
    with node_with("ab", folder, database.url, SHORT_TIMEOUT, "--system.actor-init-max-retries=1") as node:
        bank.pay(node)
        database.sql("ALTER SCHEMA goakt RENAME TO original")
        bank.wait_until_unavailable(node, "does not exist")
        assert database.sql("SELECT to_regnamespace('goakt')") == "", "the node creates no second store"

        with node_with("c", folder / "other", database.url, LONG_TIMEOUT):
            bank.wait_until_unavailable(node, "the store has the id")
            assert activate(node, "d") in (503, 504)
        assert database.sql("SELECT id FROM goakt.actors") == f"{KIND}/c"

        database.sql("ALTER SCHEMA goakt RENAME TO other", "ALTER SCHEMA original RENAME TO goakt")
        bank.pay(node)
        bank.audit(node, database)


@pytest.mark.slow
def test_a_publication_of_all_tables_stops_nothing(folder, database, bank):
    with node_with("ab", folder, database.url, LONG_TIMEOUT) as node:
        database.sql("CREATE PUBLICATION p FOR ALL TABLES")
        bank.pay(node)
        assert len(bank.audit(node, database)) == 1


# The slow poll outlasts its timeout and the delay of the retry, which therefore skips its rows and succeeds.
@pytest.mark.long
@pytest.mark.parametrize("fault", ["RAISE object_not_in_prerequisite_state", "PERFORM pg_sleep(3.5); RAISE 'late'"], ids=["error", "timeout"])
def test_a_failing_poll_is_reported_and_stops_no_calls(folder, database, bank, fault):
    with member_with("ab", folder, database.url, SHORT_TIMEOUT) as node:
        database.sql(f"CREATE FUNCTION fail() RETURNS trigger AS $$ BEGIN {fault}; END $$ LANGUAGE plpgsql",
                     "CREATE TRIGGER t BEFORE INSERT ON goakt.feed FOR EACH ROW EXECUTE FUNCTION fail()")
        bank.pay(node)
        check_says(node, {"state-poll": "the poll fails"}, only=True)
        becomes(lambda: metric(node, "goakt_state_poll_up"), 0)
        node.said("a background request to the state store keeps failing")
        bank.pay(node)
        database.sql("DROP TRIGGER t ON goakt.feed")
        check_says_healthy(node)
        bank.audit(node, database)


@pytest.mark.slow
def test_a_backlog_that_cannot_be_read_stops_neither_calls_nor_the_feed(folder, database, bank):
    with member_with("ab", folder, database.url, SHORT_TIMEOUT) as node:
        database.sql("ALTER FUNCTION goakt.backlog RENAME TO hidden")
        check_says(node, {"state-poll": "the backlog cannot be read"}, only=True)
        bank.pay(node)
        bank.audit(node, database)


@pytest.mark.slow
def test_a_second_system_needs_its_own_schema_or_a_command(folder, database, bank):
    refusal = 'belongs to the actor system "{}", not to "{}"'.format
    with node_with("ab", folder / "shop", database.url, SHORT_TIMEOUT, "--system.name=shop") as shop:
        bank.pay(shop)
        with node_with("a", folder / "apart", database.url, "--system.name=mail", "--state.postgres.schema=Mail-1") as mail:
            assert Bank().ask(mail, "a").balance == (0, 0)
        for schema in ("pg_mail", "m" * 64, 'a"b'):
            assert check_config(database.url, f"--state.postgres.schema={schema}").returncode == 78
        assert refusal("shop", "mail") in check_config(database.url, "--system.name=mail").stderr

        with member_with("", folder / "mail", database.url, SHORT_TIMEOUT, "--system.name=mail") as mail:
            check_says(mail, {"state-store": refusal("shop", "mail")})
            assert refusal("shop", "mail") in mail.ctl("state", "delete", f"{KIND}/a", "-y", "--retries", "0", code=6)
            assert 'refuse the nodes of \\"shop\\"' in mail.ctl("state", "reassign", "--dry-run", "-o", "json")
            bank.pay(shop)
            mail.ctl("state", "reassign", "-y")
            bank.wait_until_unavailable(shop, "belongs to the actor system")
            for account in "ab":
                eventually("the activation", lambda account=account: activate(mail, account) == 200)
            bank.audit(mail, database)


@pytest.mark.slow
def test_a_promoted_standby_that_lacks_commits_is_reported_as_data_loss(folder, database, bank):
    """It has an older version of a, no row of b, and all of c."""
    with Postgres(folder, name="standby", standby_of=database) as standby:
        url = url_of(database, standby)
        with member_with("ac", folder / "first", url, LONG_TIMEOUT) as node:
            for account in "ac":
                assert bank.ask(node, account, bank.new_transfer("nobody")).outcome == Outcome.DONE
            standby.catch_up_with(database)
            assert standby.sql("SELECT sum(version) FROM goakt.actors") == "2"
            standby.stop()
            assert activate(node, "b") == 200
            for account in "ab":
                assert bank.ask(node, account, bank.new_transfer("nobody")).outcome == Outcome.DONE
            database.stop()
            standby.start()
            standby.wait_until_ready()
            standby.promote()

            check_says(node, {"data-loss": "lacks at least"})
            node.ctl("state", "acknowledge-loss", "-y")
            # The active grains then show which of them have lost a commit.
            becomes(lambda: bank.ask(node, "c").balance, (1, -1))
            status, problem = request(node, "POST", f"/v1/grains/{KIND}/a/ask", message(None))
            assert status == 503 and "has lost committed changes" in problem["detail"], problem
            assert bank.ask(node, "b", bank.new_transfer("nobody")).outcome != Outcome.DONE
            becomes(lambda: (metric(node, "goakt_state_losses_total"), metric(node, "goakt_state_conflicts_total")), (2, 0))
            node.said("data loss: the database lacks a version that it has committed")
            check_says(node, {"data-loss": f"{KIND}/a"})
            assert bank.ask(node, "a").balance == (1, -1)

        # The credits for a kind that no member has would be a finding of their own.
        standby.sql("DELETE FROM goakt.messages", "DELETE FROM goakt.wake_ups")
        with member_with("", folder / "second", url, LONG_TIMEOUT) as node:
            check_says(node, {"data-loss": f"{KIND}/a and 1 more"})
            becomes(lambda: metric(node, "goakt_state_lost_actors"), 2)
            node.ctl("state", "acknowledge-loss", "-y")
            check_says_healthy(node)


@pytest.mark.slow
def test_an_old_snapshot_makes_no_request_expensive(folder, database, bank):
    with node_with("ab", folder, database.url, LONG_TIMEOUT) as node:
        bank.pay(node)
    traffic = (pathlib.Path(__file__).parents[1] / "support/store_traffic.sql").read_text()
    # An automatic ANALYZE would have the measured statements planned again, which reads the catalog.
    database.sql("ALTER SYSTEM SET autovacuum = off", "SELECT pg_reload_conf()")
    with database.holding("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; CREATE TABLE unrelated ()"):
        pages = json.loads(database.sql(traffic, "CALL measure_after(600)"))
        pages |= json.loads(database.sql("SET search_path = public, goakt", "SELECT measure_visits(300)"))
    assert max(pages["poll"], pages["backlog"]) < 50 < pages["poll without bookmark"], pages
    assert pages["save"] <= 3 * pages["by hand"], pages
    assert pages["fetch and save"] < 130, pages
    assert max(pages["fence"], pages["cancel"]) < 20, pages

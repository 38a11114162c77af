"""Tests durable actors with real processes on SQLite."""
import concurrent.futures
import contextlib
import json
import os
import resource
import signal
import sqlite3
import threading

import pytest

from support import build
from support.admin import metric, request, status_of
from support.backlogs import multiply_reminder
from support.certificates import make_certificate, tls_flags
from support.cluster import CRASH_DETECTION, Cluster, start_node, three_nodes
from support.crashes import is_up, verdicts
from support.etcd import SHORT_LEASE
from support.findings import check_says, check_says_healthy, findings
from support.network import PORTS, closed_port
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.sanitizers import OPTIONS
from support.waiting import becomes, eventually, invariant

PLUGIN = f"--plugin={build.plugin('durable_plugin')}"
KIND = "durable.counter"


def shared(folder, name="state.db"):
    return f"--state.sqlite.path={folder / name}"


def configured(*names):
    return [f"--actors={json.dumps({'name': name, 'kind': KIND})}" for name in names]


@contextlib.contextmanager
def running(node):
    """The log of an earlier process continues, so it does not tell whether this one is ready."""
    with node:
        eventually("the node is ready", lambda: request(node, "GET", "/readyz")[0] == 200)
        yield node


def alone(folder, *flags, **more):
    return running(Node(folder, PLUGIN, shared(folder), *flags, **more))


def cluster_of(folder, size, *flags):
    cluster = Cluster(folder, size, PLUGIN, shared(folder), "--remoting.insecure=true", *flags)
    cluster.seeds = cluster.gossip[:1]
    return cluster


def activate(node, name, *flags, code=0):
    """A grain that is not active is activated on the node that is asked."""
    return node.ctl("activate", f"{KIND}/{name}", *flags, code=code)


def deactivate(node, name):
    node.ctl("passivate", f"{KIND}/{name}", "--if-exists")


def active_on(node):
    return [grain["name"] for grain in request(node, "GET", "/v1/grains?node=self")[1]["items"] if grain["state"] == "active"]


def call(node, actor, kind, /, **message):
    """Returns the status and the document of an ask, which is never repeated."""
    while True:
        status, document = request(node, "POST", f"/v1/grains/{KIND}/{actor}/ask",
                                   {"type": f"durable.{kind}", "message": message, "timeoutMs": 30_000})
        if status != 429 or document["code"] != "rate-limited":
            return status, document


def ask(node, actor, kind="Get", /, **message):
    status, document = call(node, actor, kind, **message)
    invariant(status == 200, document)
    return document["message"].get("value", 0)


def wait_for_value(node, actor, value):
    eventually(f"{actor} has {value}", lambda: ask(node, actor) == value)


def sql(folder, statement, *values):
    with contextlib.closing(sqlite3.connect(folder / "state.db", timeout=30, isolation_level=None)) as database:
        return database.execute(statement, values).fetchall()


@contextlib.contextmanager
def locked(folder):
    with contextlib.closing(sqlite3.connect(folder / "state.db", timeout=30, isolation_level=None)) as database:
        database.execute("BEGIN IMMEDIATE")
        yield


def crashing():
    """Arguments of a node that is going to crash. A sanitizer would report that, which fails a test."""
    return {"environment": {name: f"{os.environ[name]}:handle_segv=0" for name in OPTIONS},
            "preexec_fn": lambda: resource.setrlimit(resource.RLIMIT_CORE, (0, 0))}


def test_without_configuration_the_state_is_back_after_a_kill(folder):
    environment = {"STATE_DIRECTORY": str(folder / "data")}
    for expected in (5, 10):
        with running(Node(folder, PLUGIN, environment=environment)) as node:
            assert ask(node, "a", "Add", amount=5) == expected
    assert (folder / "data/state.db").exists()


@pytest.mark.parametrize("flag", ["--state.engine=none", "--state.engine=sqlite", "--state.sqlite.path={}/data/state.db", "--data.dir={}/data"])
def test_a_node_without_durable_kinds_opens_a_database_as_its_settings_say(folder, flag):
    is_expected = flag != "--state.engine=none"
    with running(Node(folder, flag.format(folder))) as node:
        assert (folder / "data/state.db").exists() == is_expected
        assert ("goakt_state_up 1" in node.ctl("api", "GET", "/metrics")) == is_expected


def test_durable_kinds_and_state_init_are_refused_without_an_engine(folder):
    for words in ([PLUGIN], [PLUGIN, "config", "check"], ["state", "init"]):
        result = run_goaktd("--state.engine=none", f"--data.dir={folder}/data", *words)
        assert result.returncode != 0 and 'is "none"' in result.stderr, result.stderr
    assert not (folder / "data/state.db").exists()


def test_a_restart_and_a_deactivation_keep_the_state(folder):
    with alone(folder) as node:
        ask(node, "a", "Add", amount=1)
        assert call(node, "a", "Add", amount=100, then="throw")[0] != 200
        assert ask(node, "a", "Add", amount=1) == 2
        assert request(node, "GET", f"/v1/grains/{KIND}/a")[1]["metrics"]["restarts"] == 1
        deactivate(node, "a")
        assert ask(node, "a") == 2
        becomes(lambda: (metric(node, "goakt_state_batch_size_count"), metric(node, 'goakt_state_batch_size_bucket{le="1"}')), (2, 2))
        becomes(lambda: (metric(node, "goakt_state_pending_bytes"), metric(node, "goakt_state_conflicts_total")), (0, 0))


def test_a_reminder_that_becomes_due_during_an_outage_fires_afterwards(folder):
    with alone(folder) as node:
        ask(node, "a", "Remind", name="later", delayMs=3_600_000, amount=7)
    assert sql(folder, "UPDATE messages SET due = 0 RETURNING name") == [("later",)]
    sql(folder, "UPDATE wake_ups SET at = 0")
    with alone(folder) as node:
        eventually("the reminder activates its grain", lambda: sql(folder, "SELECT id FROM messages") == [])
        assert ask(node, "a") == 7
        ask(node, "a", "Remind", name="soon", delayMs=100, amount=1)
        wait_for_value(node, "a", 8)


@pytest.mark.parametrize("column, value, reason", [("state", b"\xff", "corrupt"), ("type", "other.Type", "other.Type")])
def test_an_actor_with_unreadable_state_does_not_start_and_overwrites_nothing(folder, column, value, reason):
    with alone(folder, "--system.actor-init-max-retries=1") as node:
        ask(node, "a", "Add", amount=1)
        deactivate(node, "a")
        sql(folder, f"UPDATE actors SET {column} = ?", value)
        before = sql(folder, "SELECT version, type, state FROM actors")
        status, problem = request(node, "POST", f"/v1/grains/{KIND}/a/activate", {"dryRun": False})
        assert (status, problem["code"]) == (424, "state-unreadable") and reason in problem["detail"]
        assert active_on(node) == []
        node.stop()
    assert sql(folder, "SELECT version, type, state FROM actors") == before


@pytest.mark.slow
def test_a_grain_whose_durable_message_crashes_a_single_node_twice_is_quarantined(folder):
    with alone(folder, **crashing()) as node:
        call(node, "a", "Transfer", to="b", amount=1, then="crash")
        node.ends(-signal.SIGSEGV)
    with Node(folder, PLUGIN, shared(folder), **crashing()) as node:
        node.ends(-signal.SIGSEGV)
    with alone(folder) as node:
        [entry] = request(node, "GET", "/v1/quarantine")[1]["items"]
        assert (entry["name"], entry["cause"]) == (f"grain/{KIND}/b", "SIGSEGV while handling durable.Add")
        [message] = request(node, "GET", "/v1/state/messages")[1]["items"]
        ask(node, "a", "Transfer", to="b", amount=5)
        node.ctl("state", "drop", message["id"], "-y")
        node.ctl("quarantine", "release", entry["name"])
        wait_for_value(node, "b", 5)


@pytest.mark.slow
def test_a_grain_whose_durable_message_crashes_two_members_is_quarantined(folder, etcd):
    cluster = cluster_of(folder, 3, *etcd.store_flags, SHORT_LEASE)
    cluster.process = crashing()
    cluster.environment = cluster.process.pop("environment")
    with three_nodes(cluster) as (first, *others):
        call(first, "a", "Transfer", to="b", amount=1, then="crash")
        eventually("the first crash", lambda: not all(map(is_up, (first, *others))))
        [number] = [number for number, node in enumerate((first, *others)) if not is_up(node)]
        with cluster.start(number) as again:
            nodes = [again, *filter(is_up, (first, *others))]
            eventually("the second crash", lambda: not all(map(is_up, nodes)), CRASH_DETECTION)
            survivor, _ = filter(is_up, nodes)
            eventually("the quarantine", lambda: verdicts(survivor).get(f"grain/{KIND}/b") == "quarantined")
            eventually("a replies", lambda: (call(survivor, "a", "Get")[1] or {}).get("message") == {"value": -1, "padding": ""}, CRASH_DETECTION)
            assert not [node for node in nodes if "WakeUp" in node.log()], "a lost wake-up is no dead letter"


def test_a_member_without_the_kind_wakes_its_grains_and_cannot_have_one_spawned(folder):
    cluster = Cluster(folder, 2, shared(folder), "--state.engine=sqlite", "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    with running(cluster.start(0, PLUGIN)) as first, running(cluster.start(1)) as second:
        cluster.settled()
        refused = second.try_ctl("spawn", "a", "--kind", KIND, "--placement", "rr")
        assert refused.returncode != 0 and "is a kind of grain, which cannot be spawned" in refused.stderr, refused.stderr

        ask(first, "a", "Remind", name="later", delayMs=3_600_000, amount=7)
        deactivate(first, "a")
        sql(folder, "CREATE TRIGGER no_poll BEFORE INSERT ON wake_ups BEGIN SELECT RAISE(IGNORE); END")
        second.ctl("state", "retry", f"{KIND}/a/1")
        eventually("the reminder activates its grain", lambda: sql(folder, "SELECT id FROM messages") == [])
        assert ask(first, "a") == 7


def waiting(folder, pattern):
    return sql(folder, "SELECT count(*) FROM messages WHERE id LIKE ?", f"{KIND}/{pattern}")[0][0]


def test_first_calls_and_later_reminders_do_not_wait_for_a_backlog_of_reminders(folder):
    with alone(folder) as node:
        ask(node, "many", "Remind", name="r", delayMs=3_600_000, amount=1, then="sleep")
    # These keep both workers busy for four minutes.
    multiply_reminder(lambda statement: sql(folder, statement), f"{KIND}/many", 10_000)
    with alone(folder, "--system.dispatcher-workers=2") as node:
        eventually("the backlog shrinks", lambda: waiting(folder, "many%") < 10_000)
        ask(node, "bystander", "Remind", name="r", delayMs=1, amount=7)
        wait_for_value(node, "bystander", 7)
        assert waiting(folder, "many%") > 5_000


def test_asks_and_reminders_of_a_grain_do_not_wait_for_its_slow_durable_messages(folder):
    with alone(folder) as node:
        ask(node, "a", "Transfer", to="b", amount=1, then="sleep", furtherCopies=3_999)
        eventually("the backlog shrinks", lambda: waiting(folder, "b") < 4_000)
        ask(node, "b", "Remind", name="r", delayMs=1, amount=1_000_000)
        eventually("the reminder fires", lambda: ask(node, "b") > 1_000_000)
        assert waiting(folder, "b") > 2_000


def test_a_good_durable_message_passes_those_that_throw(folder):
    with alone(folder) as node:
        ask(node, "a", "Transfer", to="b", amount=1, then="throw", furtherCopies=99)
        ask(node, "c", "Transfer", to="b", amount=7)
        eventually("the good message is handled", lambda: waiting(folder, "b") == 100)
        assert ask(node, "b") == 7
        becomes(lambda: metric(node, f'goakt_grain_activations_total{{kind="{KIND}"}}'), 3)


def test_messages_for_a_kind_that_no_member_has_are_reported_and_cause_no_writes(folder):
    cluster = cluster_of(folder, 1)
    with running(cluster.start(0)) as node:
        ask(node, "a", "Transfer", to="nobody", amount=1, furtherCopies=999)
        sql(folder, "CREATE TABLE updated (id)")
        sql(folder, "CREATE TRIGGER noted AFTER UPDATE ON messages BEGIN INSERT INTO updated VALUES (old.id); END")
        sql(folder, "CREATE TRIGGER woken AFTER INSERT ON wake_ups BEGIN INSERT INTO updated VALUES (new.id); END")
        # The poll that takes this reminder finds the other wake-up due as well.
        ask(node, "a", "Remind", name="r", delayMs=100, amount=8)
        wait_for_value(node, "a", 7)
        assert sql(folder, "SELECT count(*) FROM updated WHERE id = 'durable.missing/nobody'") == [(0,)]
        check_says(node, {"kind-missing": "durable.missing"})
        eventually("the metric", lambda: metric(node, "goakt_state_missing_kinds") == 1)
        eventually("the warning", lambda: "durable.missing" in node.log())


def test_reminders_of_a_kind_that_only_one_member_has_are_left_to_that_member(folder):
    cluster = Cluster(folder, 3, shared(folder), "--state.engine=sqlite", "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    with three_nodes(cluster, [], [], [PLUGIN]) as (first, second, third):
        for number in range(20):
            ask(third, f"a{number}", "Remind", name="r", delayMs=50 * number, amount=1)
        eventually("the reminders fire", lambda: waiting(folder, "a%") == 0)
        becomes(lambda: [metric(node, "goakt_state_wake_ups_total") > 0 for node in (first, second, third)], [False, False, True])
        check_says_healthy(first)


def test_a_cluster_refuses_a_database_for_each_member(folder):
    for words in ([], ["config", "check"], ["--state.engine=sqlite"]):
        result = run_goaktd(PLUGIN, "--cluster", f"--data.dir={folder}/data", *words)
        assert result.returncode == 78, result.stderr
        assert "must share the database" in result.stderr and "state.sqlite.path" in result.stderr
    assert not (folder / "data/state.db").exists()
    paths = {line for number in "12" for line in run_goaktd("--dev", number, "--cluster", "config", "show").stdout.splitlines()
             if line.startswith("sqlite.path")}
    assert len(paths) == 1 and "state.db" in paths.pop()


def test_a_renamed_system_gets_its_store_by_a_command(folder):
    with running(Node(folder / "old", PLUGIN, shared(folder), "--system.name=old", *configured("a"))) as node:
        assert ask(node, "a", "Add", amount=3) == 3
    renamed = (PLUGIN, shared(folder), "--system.name=new", *configured("a"))
    refused = run_goaktd(*renamed, "--admin.listen=", f"--admin.socket={folder}/admin.sock", f"--data.dir={folder}/data",
                         "--state.timeout=1s", "--system.actor-init-max-retries=1")
    assert refused.returncode != 0 and "goaktctl state reassign" in refused.stderr, refused.stderr
    with Node(folder / "tool", shared(folder), "--state.engine=sqlite", "--system.name=new", "--state.timeout=10m") as node:
        eventually("the node is not ready", lambda: status_of(node.ready(), "/readyz") == 503)
        node.ctl("state", "reassign", "-y")
    with running(Node(folder / "new", *renamed)) as node:
        assert active_on(node) == ["a"]
        assert ask(node, "a") == 3


def test_config_check_tries_the_database(folder):
    check = (PLUGIN, shared(folder), "config", "check")
    missing = run_goaktd(*check, "--connect")
    assert missing.returncode == 69 and "goaktd state init" in missing.stderr
    assert run_goaktd(*check, "--connect", "--state.create=true").returncode == 0 and not (folder / "state.db").exists()
    (folder / "state.db").write_text("something else " * 100)
    assert run_goaktd(*check).returncode == 0
    result = run_goaktd(*check, "--connect")
    assert result.returncode == 69 and "state.sqlite.path" in result.stderr


@pytest.mark.parametrize("url", ["postgresql://user:hunter2@127.0.0.1:{}/db", "postgresql://user:hunter2@[:{}", "port={} hunter2"])
def test_the_password_of_a_database_that_fails_is_never_shown(folder, url):
    (folder / "url").write_text(url.format(*free_ports(1)))
    environment = {"GOAKTD_STATE_ENGINE": "postgres", "GOAKTD_STATE_POSTGRES_URL_FILE": str(folder / "url")}
    check = run_goaktd("config", "check", "--connect", env={**os.environ, **environment})
    assert check.returncode == 69 and "state.postgres.url" in check.stderr
    shown = run_goaktd("config", "show", env={**os.environ, **environment}).stdout
    with Node(folder, "--state.timeout=100ms", environment=environment) as node:
        node.ready().said("a request to the state store has failed")
        eventually("the health fails", lambda: status_of(node, "/readyz") == 503)
        assert status_of(node, "/readyz?traffic=true") == 503, "it has never reached the database"
        shown += check.stderr + node.ctl("health", code=11) + node.ctl("api", "GET", "/v1/nodes/self/config") + node.log() + node.stderr()
    assert "postgres" in shown and "hunter2" not in shown


def test_a_malformed_connection_string_gets_the_reason_of_libpq_without_any_part_of_the_password(folder):
    environment = {**os.environ, "GOAKTD_STATE_ENGINE": "postgres", "GOAKTD_STATE_POSTGRES_URL_FILE": str(folder / "url")}
    for url, reason in {"postgres://h/d?pgbouncer=true": 'invalid URI query parameter: "pgbouncer"',
                        "postgres://u:hunter2@h/d?pgbouncer=true": 'invalid URI query parameter: "pgbouncer"',
                        "hots=h password=hunter2": 'invalid connection option "hots"',
                        "postgres://h/d?password=a&hunter2=b": 'invalid URI query parameter: "..."',
                        "postgres://u:a/b?hunter2=c@h/d": 'invalid URI query parameter: "..."',
                        'postgres://u:="hunter2"%zz@h/d': 'invalid percent-encoded token: "..."',
                        "postgres://u:hunter2@[::1/d": 'matching "]" in IPv6 host address in URI: "..."',
                        "postgres://u:a@hunter2@h/d": "must be percent-encoded",
                        "postgresql+asyncpg://u:hunter2@h/d?a=b": 'invalid connection option "..."',
                        "password = a@b hunter2=c": 'invalid connection option "..."',
                        "password=a hunter2": 'missing "=" after "..."'}.items():
        (folder / "url").write_text(url)
        check = run_goaktd("config", "check", "--connect", env=environment)
        assert reason in check.stderr and "hunter2" not in check.stdout + check.stderr, url


@pytest.mark.slow
def test_durable_messages_and_errors_reach_other_nodes(folder):
    make_certificate(folder, "nodes")
    cluster = cluster_of(folder, 3, *tls_flags(folder, "nodes", authority="nodes"), "--state.max-size=1KiB")
    with three_nodes(cluster) as (first, second, third):
        activate(first, "a")
        activate(second, "b")
        assert ask(third, "a", "Transfer", to="b", amount=1) == -1
        wait_for_value(third, "b", 1)

        # No poll finds these messages, so only the wake-up of the sender's node delivers them.
        sql(folder, "CREATE TRIGGER no_poll BEFORE INSERT ON wake_ups BEGIN SELECT RAISE(IGNORE); END")
        for value, target in ((2, third), (3, second), (4, first)):
            ask(first, "a", "Transfer", to="b", amount=1)
            wait_for_value(third, "b", value)
            deactivate(third, "b")
            activate(target, "b")
        sql(folder, "DROP TRIGGER no_poll")

        status, problem = call(third, "a", "Pad", bytes=2000)
        assert (status, problem["code"], problem["retryable"]) == (424, "state-too-large", False)
        assert call(third, "a", "Add", amount=9, then="reject")[1]["errorType"] == "durable.Refused"
        sql(folder, "UPDATE actors SET token = randomblob(length(token)) WHERE id = ?", f"{KIND}/a")
        status, problem = call(third, "a", "Add", amount=9)
        assert (status, problem["code"], problem["retryable"]) == (503, "state-conflict", True)
        assert ask(third, "a") == -4 and metric(first, "goakt_state_conflicts_total") == 1
        assert all(request(node, "GET", "/v1/deadletters")[1]["items"] == [] for node in (first, second, third))
        check_says_healthy(first)


def test_a_message_of_an_operator_succeeds_only_after_its_commit(folder):
    message = "--type", "durable.Add", "--json", '{"amount": 1}'
    line = {"to": f"grain/{KIND}/a", "type": "durable.Add", "message": {"amount": 1}}
    (folder / "lines").write_text(f"{json.dumps(line)}\n" * 300)
    cluster = cluster_of(folder, 2, "--state.timeout=10m")
    with running(cluster.start(0)) as first, running(cluster.start(1)) as second:
        cluster.settled()
        for name in "ab":
            activate(first, name)
        for node in (first, second):
            with locked(folder):
                sent = node.try_ctl("send", f"{KIND}/b", *message, "--timeout", "500ms")
                assert (sent.returncode, sent.stdout) == (7, "")
                _, result = request(node, "POST", "/v1/messages", {**line, "to": f"grain/{KIND}/b"},
                                    headers={"Request-Timeout": "200"})
                assert result["problem"]["status"] == 504
            assert node.ctl("send", f"{KIND}/a", *message).strip() == "committed"
            assert node.ctl("send", "-f", str(folder / "lines")).count('"status":"committed"') == 300
            assert "refused as ordered" in node.ctl("send", f"{KIND}/a", "--type", "durable.Add", "--json",
                                                    '{"then": "reject"}', code=12)
        second.kill()
        first.kill()
    with alone(folder) as node:
        assert ask(node, "a") == 602


@pytest.mark.parametrize("key", [[], ["--meta", "goaktd-idempotency-key=once"]], ids=["unkeyed", "keyed"])
def test_a_dead_letter_is_kept_until_its_replay_is_committed(folder, key):
    with alone(folder, "--state.timeout=10m", "--system.ask-timeout=1s") as node:
        def letters():
            return [one["id"] for one in request(node, "GET", "/v1/deadletters")[1]["items"] if one["replayable"]]

        ask(node, "a", "Add", amount=1)
        # The tell of this schedule finds the actor fenced.
        sql(folder, "UPDATE actors SET version = version + 5")
        node.ctl("schedule", "create", f"GoAktGrain.{KIND}/a", "--in", "1ms", "--type", "durable.Add", "--json", '{"amount": 10}', *key)
        [letter] = eventually("the dead letter", letters)
        assert ask(node, "a") == 1
        with locked(folder):
            failed = node.try_ctl("deadletter", "replay", letter)
            assert failed.returncode != 0 and "may or may not be committed" in failed.stdout + failed.stderr
            assert letters() == [letter]
        eventually("a replay succeeds", lambda: node.try_ctl("deadletter", "replay", letter).returncode == 0)
        assert (letters(), ask(node, "a")) == ([], 11)


@pytest.mark.slow
def test_findings_and_health_report_the_database_and_its_messages(folder):
    cluster = cluster_of(folder, 2, "--state.timeout=1s")
    with running(cluster.start(0)) as first, running(cluster.start(1)) as second:
        cluster.settled()
        ask(first, "a", "Transfer", to="a", amount=1, then="reject")
        ask(first, "a", "Transfer", to="nobody", amount=1)
        sql(folder, "UPDATE messages SET due = 1 WHERE id = ?", "durable.missing/nobody")
        check_says(second, {"messages-failed": "have failed", "messages-delayed": "has been due"})
        eventually("the metric", lambda: metric(second, "goakt_state_message_delay_seconds") > 60)
        with concurrent.futures.ThreadPoolExecutor(1) as pool, locked(folder):
            pool.submit(call, first, "a", "Add", amount=10)
            eventually("the finding", lambda: "the database blocks the requests" in str(
                [one for one in findings(second) if cluster.id(0) in one["nodes"]]))
            assert status_of(first, "/livez") == 200
            status, problem = call(second, "a", "Add", amount=100)
            assert (status, problem["code"], problem["retryable"]) == (503, "state-unavailable", True)
        eventually("the actor continues", lambda: call(second, "a", "Get")[1].get("message") == {"value": 8, "padding": ""})


def test_a_node_is_not_ready_while_its_disk_is_full(folder):
    """A limit on the size of files stands in for the disk. No call is needed for the node to recover."""
    with alone(folder, "--state.timeout=1s", preexec_fn=lambda: signal.signal(signal.SIGXFSZ, signal.SIG_IGN)) as node:
        eventually("the first write", lambda: call(node, "a", "Get")[0] == 200)
        limits = resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE)
        resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, ((folder / "state.db-wal").stat().st_size, limits[1]))

        def is_reported():
            request(node, "POST", f"/v1/grains/{KIND}/b/ask", {"type": "durable.Get", "message": {}, "timeoutMs": 200})
            health = node.try_ctl("health")
            return (health.returncode == 11 and "writes fail" in health.stdout + health.stderr
                    and any(one["check"] == "state-store" for one in findings(node)))

        eventually("the health and the check report it", is_reported)
        assert status_of(node, "/readyz?traffic=true") == 200, "no other node could do better"
        resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, limits)
        becomes(lambda: status_of(node, "/readyz"), 200)


def test_the_check_inspects_the_durable_state_of_a_standalone_node(folder):
    with running(Node(folder, PLUGIN, shared(folder), "--state.timeout=60s")) as node:
        check_says_healthy(node)
        ask(node, "a", "Transfer", to="a", amount=1, then="reject")
        check_says(node, {"messages-failed": "have failed"})


def test_a_member_with_another_database_loads_nothing_until_all_have_restarted(folder):
    cluster = Cluster(folder, 2, PLUGIN, "--state.timeout=1s", "--system.actor-init-max-retries=1")
    cluster.seeds = cluster.gossip[:1]
    with running(cluster.start(0, shared(folder, "old.db"))) as first, cluster.start(1, shared(folder)) as second:
        second.ready().said("this node runs no durable grains")
        activate(first, "a")
        assert ask(second, "a", "Add", amount=1) == 1
        eventually("a new grain starts on the other member", lambda: call(second, "b", "Get")[0] == 200)
        assert "uses another one" in second.ctl("health", code=11)
        assert "uses another one" in second.ctl("state", "get", f"{KIND}/a", "--retries", "0", code=6)
        assert check_says(first, {"state-store": cluster.id(0)})["state-store"]["nodes"] == [cluster.id(1)]
        assert sql(folder, "SELECT id FROM actors") == []
    accepted = shared(folder), "--state.store-id=" + sql(folder, "SELECT store FROM meta")[0][0]
    with running(cluster.start(0, *accepted)) as first, running(cluster.start(1, *accepted)) as second:
        activate(second, "a")
        assert ask(first, "a") == 0


@pytest.mark.long
@pytest.mark.parametrize("database", ["state.db", "other.db"])
def test_a_member_uses_no_database_until_the_others_have_reported_theirs(folder, network, database):
    hosts = network.hosts[:2]
    flags = (PLUGIN, "--cluster.split-brain.strategy=off", "--state.timeout=3s")
    with start_node(folder, hosts, 0, flags=(*flags, shared(folder))) as first, contextlib.ExitStack() as stack:
        activate(first.ready(), "a")
        with closed_port(hosts[0], hosts[1:], PORTS["remoting"]), closed_port(hosts[1], hosts[:1], PORTS["remoting"]):
            second = stack.enter_context(start_node(folder, hosts, 1, flags=(*flags, shared(folder, database)))).ready()
            eventually("the health fails", lambda: "has not reported which database it uses" in second.try_ctl("health").stdout)
            assert ask(first, "a", "Add", amount=1) == 1
        if database == "state.db":
            eventually("the database is used", lambda: status_of(second, "/readyz") == 200)
            activate(second, "b")
        else:
            second.said("this node runs no durable grains")
        assert ask(first, "a", "Add", amount=1) == 2


def test_of_members_that_start_together_with_different_databases_one_is_refused(folder):
    cluster = Cluster(folder, 2, PLUGIN, "--cluster.minimum-peers-quorum=2")
    with cluster.start(0, shared(folder, "0.db")) as first, cluster.start(1, shared(folder, "1.db")) as second:
        nodes = [first.ready(), second.ready()]
        [refused] = eventually("the refusal", lambda: [node for node in nodes if node.lines("this node runs no durable grains")])
        nodes.remove(refused)
        activate(nodes[0], "a")


def test_a_key_is_recognized_through_other_nodes_and_after_a_kill(folder):
    def add(node, key, amount, route="ask", **more):
        body = {"type": "durable.Add", "message": {"amount": amount, **more}, **({"timeoutMs": 30_000} if route == "ask" else {})}
        status, document = request(node, "POST", f"/v1/grains/{KIND}/a/{route}", body, headers={"Idempotency-Key": key})
        return document.get("message", {}).get("value") or document.get("errorType") or document.get("code") or status

    def add_in_batch(node, key, amount, **more):
        line = {"to": f"grain/{KIND}/a", "type": "durable.Add", "message": {"amount": amount},
                "meta": {"goaktd-idempotency-key": key}, **more}
        (folder / "line").write_text(json.dumps(line) + "\n")
        return json.loads(node.ctl("send", "-f", str(folder / "line")).splitlines()[0])

    cluster = cluster_of(folder, 2)
    with running(cluster.start(0)) as first, running(cluster.start(1)) as second:
        cluster.settled()
        activate(second, "a")
        assert [add(first, "k1", 1), add(second, "k1", 1)] == [1, 1]
        assert add_in_batch(first, "k1", 1, ask=30_000)["message"] == {"value": 1, "padding": ""}
        add_in_batch(first, "k2", 10)
        wait_for_value(second, "a", 11)
        assert add(first, "k3", 100, "messages") == 202
        wait_for_value(second, "a", 111)
        assert add(first, "k4", 5, then="reject") == "durable.Refused"
        second.kill()
        first.kill()
    with alone(folder) as node:
        assert [add(node, "k2", 10), add(node, "k3", 100), add(node, "k1", 1)] == [11, 111, 1]
        assert add(node, "k4", 5) == "idempotency-mismatch"
        assert ask(node, "a") == 111 and request(node, "GET", "/v1/state")[1]["idempotencyKeys"] == 4


def test_keys_expire_after_the_configured_time(folder):
    with alone(folder, *configured("a"), "--state.key-retention=1ms") as node:
        node.ctl("ask", f"{KIND}/a", "--type", "durable.Add", "--json", '{"amount": 1}')
        assert sql(folder, "SELECT version FROM actors") == [(1,)]
        eventually("the key is removed", lambda: sql(folder, "SELECT key FROM replies") == [])


def test_deactivations_a_drain_and_a_stop_under_load_fail_no_call(folder):
    cluster = cluster_of(folder, 3)
    names = ["a", "b", "c"]
    with three_nodes(cluster) as (first, second, third), concurrent.futures.ThreadPoolExecutor() as pool:
        done = threading.Event()

        def count_up(name):
            value = 0
            while not done.wait(0.01):
                value += 1
                assert ask(first, name, "Add", amount=1) == value
            return value

        for name, node in zip(names, (second, third, second)):
            activate(node, name)
        callers = [pool.submit(count_up, name) for name in names]
        try:
            for name in 2 * names:
                deactivate(second, name)
            second.ctl("drain", "self", "-y")
            third.stop()
        finally:
            done.set()
        assert [caller.result() for caller in callers] == [ask(second, name) for name in names]


@pytest.mark.slow
def test_an_eager_grain_is_activated_with_its_state_after_a_kill(folder, etcd):
    cluster = cluster_of(folder, 2, *etcd.store_flags, SHORT_LEASE)
    with running(cluster.start(0)) as first, running(cluster.start(1)) as second:
        activate(second, "a")
        assert ask(first, "a", "Add", amount=3) == 3
        second.kill()
        eventually("the activation", lambda: "a" in active_on(first), CRASH_DETECTION)
        assert ask(first, "a") == 3

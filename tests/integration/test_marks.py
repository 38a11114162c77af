"""A node serves all commits that were acknowledged, or waits and names the command that applies."""
import contextlib
import json
import os
import shutil

import pytest

from support import build
from support.activities import outcome, start
from support.admin import get, request, status_of
from support.findings import check_says, check_says_healthy
from support.node import Node, run_goaktd
from support.pgbouncer import PgBouncer
from support.ports import free_ports
from support.postgres import Postgres, url_of
from support.service import Service
from support.waiting import becomes, eventually, holds_for, invariant

PLUGINS = f"--plugin={build.plugin('durable_plugin')},{build.plugin('neighbour_plugin')}"
COUNTER = "/v1/grains/durable.counter/a"
# The nodes of most other tests create their stores themselves.
DEFAULTS = {"GOAKTD_STATE_CREATE": "false"}
LACKS_ONE = "lacks at least 1 acknowledged commit"


def init(*flags, folder):
    return run_goaktd("state", "init", f"--data.dir={folder}/installer", *flags)


def start_node(folder, *flags):
    """It has the disk of the previous node in that folder, but a new log."""
    (folder / "node.log").unlink(missing_ok=True)
    return Node(folder, PLUGINS, *flags, environment=DEFAULTS)


def node_on(folder, url, *flags):
    return start_node(folder, f"--database={url}", *flags)


def member_on(folder, url, *flags):
    gossip, peers, remoting = free_ports(3)
    return node_on(folder, url, "--cluster", f"--cluster.discovery-port={gossip}", f"--cluster.peers-port={peers}",
                   f"--remoting.port={remoting}", "--remoting.trust-loopback=true", *flags)


def try_ask(node, message_type, headers=None, **message):
    """Returns the value of the counter, or None."""
    body = {"type": f"durable.{message_type}", "message": message, "timeoutMs": 2000}
    status, document = request(node, "POST", f"{COUNTER}/ask", body, headers=headers)
    return int(document["message"].get("value", 0)) if status == 200 else None


def add(node, amount, total):
    becomes(lambda: try_ask(node, "Add", {"Idempotency-Key": str(total)}, amount=amount), total)


def reads(total, *nodes):
    """Waits for an answer of each node. Any other value fails at once."""
    def answers(node):
        value = try_ask(node, "Get")
        invariant(value in (None, total), f"the node has served {value} instead of {total}")
        return value is not None
    for node in nodes:
        eventually("the node answers", lambda node=node: answers(node))


def has_raised(node, gauge):
    return f"{gauge} 1" in get(node, "/metrics")[1].splitlines()


def refuses(*nodes, reason=LACKS_ONE):
    def says_why(node):
        invariant(try_ask(node, "Get") is None, "the node has served from an outdated database")
        return any(reason in line["reason"] and "goaktctl state acknowledge-loss" in line["reason"]
                   for line in node.lines("this node refuses its database"))
    for node in nodes:
        eventually("the refusal", lambda node=node: says_why(node))
        check_says(node.ready(), {"data-loss": reason})
        assert status_of(node, "/readyz?traffic=true") == 503
        assert status_of(node, "/readyz") == 503 and has_raised(node, "goakt_state_lacks_commits")


def deactivate(node):
    eventually("the deactivation", lambda: request(node, "POST", f"{COUNTER}/deactivate", {})[0] in (200, 204, 404))


@pytest.fixture
def primary(folder):
    with Postgres(folder) as server:
        assert init(f"--database={server.url}", folder=folder).stdout.startswith("created the store ")
        yield server


@pytest.fixture
def replica(folder, primary):
    with Postgres(folder, name="replica", standby_of=primary) as server:
        yield server


def restart(server):
    server.start()
    server.wait_until_ready()


def fail_over(primary, replica):
    replica.catch_up_with(primary)
    primary.stop()
    replica.promote()


def lose_the_last_commit(node, primary, replica):
    """The sum is 110, of which the promoted replica has 100. The grain is not active."""
    add(node, 100, 100)
    replica.catch_up_with(primary)
    replica.stop()
    add(node, 10, 110)
    deactivate(node)
    primary.stop()
    restart(replica)
    replica.promote()


@contextlib.contextmanager
def running(folder, url, size, *flags):
    """Yields a single node, or the members of a cluster."""
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context((member_on if size > 1 else node_on)(folder / f"n{number}", url, *flags)) for number in range(size)]
        for node in nodes:
            node.ready()
        if size > 1:
            becomes(lambda: [request(node, "GET", "/v1/cluster")[1]["members"]["active"] for node in nodes], [size] * size)
        yield nodes


SIZES = [pytest.param(1, id="alone"), pytest.param(2, id="cluster")]


@pytest.mark.slow
@pytest.mark.parametrize("size", SIZES)
def test_nodes_that_restart_beside_the_former_primary_use_its_successor_or_wait(folder, primary, replica, size):
    url = url_of(primary, replica)
    with running(folder, url, size) as nodes:
        add(nodes[0], 100, 100)
        fail_over(primary, replica)
        add(nodes[0], 10, 110)
        for node in nodes:
            node.stop()
    restart(primary)
    replica.stop()
    with running(folder, url, size) as nodes:
        refuses(*nodes, reason="lacks at least")
        restart(replica)
        reads(110, *nodes)
        check_says_healthy(nodes[0])
        for node in nodes:
            node.stop()
    # Even machines without a memory compare the two servers.
    with running(folder / "new", url, 1) as nodes:
        reads(110, *nodes)


@pytest.mark.slow
@pytest.mark.parametrize("size", SIZES)
def test_a_failover_that_loses_a_commit_waits_for_an_operator(folder, primary, replica, size):
    with running(folder, url_of(primary, replica), size) as nodes:
        lose_the_last_commit(nodes[0], primary, replica)
        refuses(*nodes)
        assert LACKS_ONE in nodes[-1].ctl("state", "acknowledge-loss", "--dry-run")
        refuses(nodes[-1])
        said = nodes[-1].ctl("state", "acknowledge-loss", "--yes")
        assert LACKS_ONE in said and "acknowledged commits: 1" in said
        reads(100, *nodes)
        check_says_healthy(*nodes)


@pytest.mark.slow
def test_a_setting_continues_after_a_loss_and_the_finding_stays(folder, primary, replica):
    flags = "--state.accept-loss=true", "--state.timeout=1s"
    with running(folder, url_of(primary, replica), 1, *flags) as [node]:
        lose_the_last_commit(node, primary, replica)
        reads(100, node)
    with running(folder / "new", replica.url, 1) as [node]:
        check_says(node, {"data-loss": "lost at least 1 acknowledged commit"})
        node.ctl("state", "acknowledge-loss", "--yes")
        check_says_healthy(node)


@pytest.mark.slow
def test_a_pooler_that_leads_an_open_session_to_an_outdated_server_is_noticed(folder, primary, replica):
    with PgBouncer(folder, primary) as pooler, running(folder, pooler.url, 1) as [node]:
        add(node, 100, 100)
        fail_over(primary, replica)
        pooler.lead_to(replica)
        add(node, 10, 110)
        deactivate(node)
        restart(primary)
        pooler.lead_to(primary)
        replica.stop()
        refuses(node, reason="lacks at least")
        restart(replica)
        pooler.lead_to(replica)
        reads(110, node)


@pytest.mark.slow
def test_a_restored_backup_needs_one_command_even_if_a_start_hook_needs_the_store(folder, primary):
    config = folder / "goaktd.toml"
    config.write_text('[[actors]]\nname = "a"\nkind = "durable.counter"\n')
    with running(folder, primary.url, 1) as [node]:
        add(node, 100, 100)
        backup = primary.dump()
        add(node, 10, 110)
        node.stop()
    primary.sql("DROP SCHEMA goakt CASCADE")
    primary.restore(backup)
    check = run_goaktd("config", "check", "--connect", f"--database={primary.url}", f"--data.dir={node.folder}/data")
    assert check.returncode == 69 and LACKS_ONE in check.stderr, check.stderr
    with node_on(node.folder, primary.url, f"--config={config}") as node:
        node.said("this node refuses its database")
        assert LACKS_ONE in eventually(lambda: node.ctl("state", "acknowledge-loss", "--yes"))
        reads(100, node.ready())


@pytest.mark.slow
def test_a_drill_beside_production_answers_reads_and_repeats_no_work(folder, primary):
    with Service() as service, running(folder, primary.url, 2) as [production, _], Postgres(folder, name="spare") as spare:
        add(production, 100, 100)
        start(production, "charge", f"{service.url}/held")
        eventually("the activity runs", lambda: service.seen("/held"))
        assert try_ask(production, "Remind", name="later", amount=1, delayMs=3_600_000) == 100
        [marks] = eventually("the node has written its marks", lambda: list(production.folder.glob("data/marks-*.json")))
        (folder / "clone/n0/data").mkdir(parents=True)
        shutil.copy(marks, folder / "clone/n0/data")
        spare.restore(primary.dump())
        spare.sql("UPDATE goakt.messages SET due = now(), postponed_to = NULL", "UPDATE goakt.wake_ups SET at = now()")
        before = spare.sql("SELECT id, version, state FROM goakt.actors WHERE type <> '' ORDER BY id", "SELECT count(*) FROM goakt.messages")

        for machine in "drill", "drill", "clone", "clone":
            with running(folder / machine, spare.url, 1) as [drill]:
                reads(100, drill)
                assert '"value":100' in drill.ctl("ask", "durable.counter/a", "--type", "durable.Get").replace(" ", "")
                refused = drill.try_ctl("ask", "durable.counter/a", "--type", "durable.Add", "--json", '{"amount": 1}', "--retries", "0")
                assert refused.returncode != 0 and "goaktctl state reassign" in refused.stderr, refused.stderr
                assert request(drill, "POST", "/v1/grains/neighbour.caller/charge/activate", {})[0] == 200
                check_says(drill, {"state-copy": "is taken for a copy"})
                holds_for(1, "no work runs", lambda drill=drill: len(service.seen("/held")) == 1 and try_ask(drill, "Get") in (100, None))
                drill.stop()
        assert spare.sql("SELECT id, version, state FROM goakt.actors WHERE type <> '' ORDER BY id",
                         "SELECT count(*) FROM goakt.messages") == before
        check_says_healthy(production)

        # The work was only held: it runs when an operator accepts the copy.
        with running(folder / "drill", spare.url, 1) as [drill]:
            reads(100, drill)
            assert "would run, even if the original has run them" in drill.ctl("state", "reassign", "--yes")
            becomes(lambda: try_ask(drill, "Get"), 101)
            service.release()
            assert outcome(drill, "charge") == "ok"
            assert len(service.seen("/held")) == 2


@pytest.mark.slow
def test_the_ordinary_cases_need_no_step(folder, primary, replica):
    total = 0

    def serves(machine, url):
        nonlocal total
        with running(folder / machine, url, 1) as [node]:
            reads(total, node)
            total += 1
            add(node, 1, total)
            check_says_healthy(node)
            node.stop()

    url = url_of(primary, replica)
    serves("first", url)
    primary.crash_and_restart()
    serves("first", url)
    primary.crash_and_restart()
    serves("new machine", url)
    fail_over(primary, replica)
    serves("new machine after a failover", url)
    replica.upgrade()
    serves("new machine after pg_upgrade", url)
    with Postgres(folder, name="moved") as moved:
        moved.restore(replica.dump())
        serves("first", moved.url)
        with PgBouncer(folder, moved) as pooler:
            serves("new machine and a new pooler", pooler.url)


@pytest.mark.slow
def test_a_copy_of_data_dir_does_not_end_the_node_that_has_the_original(folder, primary):
    with running(folder, primary.url, 2) as nodes:
        add(nodes[0], 100, 100)
        shutil.copytree(nodes[0].folder / "data", folder / "clone/data", ignore=shutil.ignore_patterns("*.json.*"))
        with member_on(folder / "clone", primary.url) as clone:
            reads(100, clone.ready())
            assert len(primary.sql("SELECT unnest(members) FROM goakt.meta").split()) == 3
        assert not nodes[0].lines("this node has lost the store lease")


@pytest.mark.slow
def test_the_data_dir_of_another_cluster_is_refused_and_stops_nothing(folder, primary):
    with running(folder / "other", primary.url, 1, "--state.postgres.schema=other", "--state.create=true") as [other]:
        add(other, 7, 7)
        other.stop()
    with running(folder, primary.url, 1) as [node]:
        add(node, 100, 100)
        with node_on(other.folder, primary.url) as stranger:
            check_says(stranger.ready(), {"state-store": "accept this store with --state.store-id="})
            assert try_ask(stranger, "Get") is None
        add(node, 10, 110)


@pytest.mark.slow
def test_a_database_without_a_store_is_refused_until_state_init(folder, primary):
    primary.sql("CREATE DATABASE other")
    wrong = primary.url.removesuffix("/postgres") + "/other"
    assert init(f"--database={primary.url}", folder=folder).stdout.endswith(" exists already\n")
    with running(folder, primary.url, 1) as [node]:
        add(node, 100, 100)
    remembering = run_goaktd("state", "init", f"--database={wrong}", f"--data.dir={node.folder}/data")
    assert remembering.returncode == 69 and "so no other one is created" in remembering.stderr, remembering.stderr

    with running(folder / "new", wrong, 1) as [node]:
        check_says(node, {"state-store": "goaktd state init"})
        assert try_ask(node, "Get") is None and status_of(node, "/readyz") == 503
        assert init(f"--database={wrong}", folder=folder).stdout.startswith("created the store ")
        reads(0, node)


def on_file(folder, path):
    return start_node(folder, f"--state.sqlite.path={path}")


def test_a_misspelt_sqlite_path_creates_no_store(folder):
    assert init(f"--state.sqlite.path={folder}/bank.db", folder=folder).returncode == 0
    with on_file(folder / "first", folder / "bank.db") as node:
        add(node.ready(), 100, 100)
    with on_file(folder / "new", folder / "bnak.db") as node:
        node.ends(74)
        assert "goaktd state init" in node.stderr() and not (folder / "bnak.db").exists()
    with on_file(folder / "own", folder / "own/data/bank.db") as node:
        reads(0, node.ready())


def test_an_sqlite_backup_is_a_copy_elsewhere_and_a_loss_in_place(folder):
    with start_node(folder / "production") as node:
        add(node.ready(), 100, 100)
        node.ctl("state", "backup", str(folder / "backup.db"))
        add(node, 10, 110)
        node.stop()
    with on_file(folder / "drill", folder / "backup.db") as drill:
        reads(100, drill.ready())
        assert try_ask(drill, "Add", amount=1) is None
        assert "is taken for a copy" in drill.ctl("state", "delete", "durable.counter/a", "--yes", "--retries", "0", code=6)
        check_says(drill, {"state-copy": "production/data/state.db"})
        assert has_raised(drill, "goakt_state_is_copy")
        drill.stop()

    shutil.copyfile(folder / "backup.db", node.folder / "data/state.db")
    with start_node(node.folder) as node:
        refuses(node)
        node.ctl("state", "acknowledge-loss", "--yes")
        reads(100, node)
        add(node, 1, 101)


def test_damaged_marks_are_reported_and_replaced(folder):
    with start_node(folder) as node:
        add(node.ready(), 100, 100)
        node.stop()
    [marks] = folder.glob("data/marks-*.json")
    marks.write_text(marks.read_text()[:20])
    with start_node(folder) as node:
        node.said("the marks in data.dir cannot be read, so this node starts like a new machine")
        add(node, 10, 110)
        node.stop()
    assert sum(counter["commits"] for counter in json.loads(marks.read_text())["counters"]) == 2


@pytest.mark.privileged
@pytest.mark.skipif(os.geteuid() != 0, reason="mounting a file system needs root")
@pytest.mark.parametrize("fault", ["size=4k,nr_inodes=1", "ro"], ids=["full", "read-only"])
def test_a_node_that_cannot_keep_its_marks_still_refuses_a_loss_and_says_so(folder, primary, replica, fault):
    data = folder / "node/data"
    data.mkdir(parents=True)
    command = f'mount -t tmpfs -o {fault} tmpfs {data} && exec {build.goaktd()} "$@"'
    wrapper = folder / "goaktd"
    wrapper.write_text(f"#!/bin/sh\nexec unshare --mount sh -c '{command}' goaktd \"$@\"\n")
    wrapper.chmod(0o755)
    with Node(folder / "node", PLUGINS, f"--database={url_of(primary, replica)}", program=wrapper) as node:
        check_says(node.ready(), {"data-dir": "could accept an outdated database"})
        assert has_raised(node, "goakt_state_marks_unwritten")
        lose_the_last_commit(node, primary, replica)
        refuses(node)


@pytest.mark.slow
@pytest.mark.parametrize("is_pooled", [False, True], ids=["direct", "pooled"])
def test_requests_set_their_own_isolation_level(folder, primary, is_pooled):
    """With one snapshot for a whole transaction, a receiver can pass a message whose sender commits late."""
    primary.sql("CREATE TABLE public.levels (level text)",
                "CREATE FUNCTION note_level() RETURNS trigger AS $$ BEGIN "
                "INSERT INTO public.levels VALUES (current_setting('transaction_isolation')); RETURN NULL; END $$ LANGUAGE plpgsql",
                *(f"CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON goakt.{table} EXECUTE FUNCTION note_level()"
                  for table in ("actors", "messages", "wake_ups", "lease_exchanges", "meta")),
                "ALTER DATABASE postgres SET default_transaction_isolation = 'repeatable read'")
    with PgBouncer(folder, primary) if is_pooled else contextlib.nullcontext(primary) as server, running(folder, server.url, 2) as nodes:
        reads(0, *nodes)
        for number in range(18):
            body = {"type": "durable.Transfer", "message": {"to": "a", "amount": 1}}
            assert request(nodes[number % 2], "POST", f"/v1/grains/durable.counter/sender-{number}/ask", body)[0] == 200
        becomes(lambda: try_ask(nodes[0], "Get"), 18)
    assert primary.sql("SELECT DISTINCT level FROM public.levels") == "read committed"

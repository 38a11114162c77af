"""With a database, spawned actors outlast all nodes."""

import concurrent.futures
import contextlib
import itertools
import json
import signal
import sqlite3
import threading

import pytest

from faults.cluster import NOT_DRAINED
from support import build
from support.admin import create_actor, post, request
from support.cluster import Cluster, members
from support.findings import check_says, check_says_healthy
from support.node import Node
from support.postgres import Postgres
from support.waiting import eventually

pytestmark = pytest.mark.slow


def plugin_flag():
    return f"--plugin={build.plugin('stored_plugin')}"


def add(node, path, number=0):
    status, reply = post(node, f"/v1/actors/{path.replace('/', '%2F')}/ask", {"type": "google.protobuf.Int64Value", "message": number})
    assert status == 200, reply
    return int(reply["message"])


def sums(node, *paths):
    return eventually("the actors run", lambda: [add(node, path) for path in paths])


def running(node):
    """Returns the names of the actors of all members, each as often as it runs."""
    return sorted(node.ctl("ls", "-o", "name").replace("actor/", "").split())


@contextlib.contextmanager
def single_node(folder, *flags, **environment):
    """Each call is another process with the same data directory."""
    (folder / "node.log").unlink(missing_ok=True)
    with Node(folder, plugin_flag(), f"--data.dir={folder}/data", *flags, environment=environment) as node:
        yield node.ready()


@contextlib.contextmanager
def all_nodes(folder, database, size=3):
    """Each call has new addresses, and kills the nodes at its end."""
    cluster = Cluster(folder, size, plugin_flag(), "--state.engine=postgres", f"--state.postgres.url={database.url}", "--shutdown.linger=1ms")
    for log in folder.glob("*/node.log"):
        log.unlink()
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(cluster.start(number)) for number in range(size)]
        for node in nodes:
            node.ready()
        eventually("all are members", lambda: all(len(members(node)) == size for node in nodes))
        yield nodes


def test_a_tree_and_a_singleton_return_after_all_nodes_have_stopped(folder):
    paths = ("site", "site/pump", "site/pump/valve", "boss")
    with Postgres(folder) as database:
        with all_nodes(folder, database) as nodes:
            create_actor(nodes[0], {"name": "site", "kind": "stored.sum"})
            nodes[1].ctl("spawn", "pump", "--parent", "site", "--kind", "stored.sum")
            nodes[1].ctl("spawn", "valve", "--parent", "site/pump", "--kind", "stored.sum")
            create_actor(nodes[2], {"name": "boss", "kind": "stored.sum", "singleton": True})
            for number, path in enumerate(paths, 1):
                add(nodes[0], path, number)
            for node in nodes:
                node.send(signal.SIGTERM)
            for node in nodes:
                node.ends(0)
        with all_nodes(folder, database) as nodes:
            assert sums(nodes[2], *paths) == [1, 2, 3, 4]
            operations = json.loads(nodes[0].ctl("op", "list", "-o", "json"))["items"]
            assert [one for one in operations if one["state"] == "failed"] == []
            assert request(nodes[0], "GET", "/v1/actors/boss")[1]["singleton"]
            eventually("the leader has learnt of the starts", lambda: nodes[0].try_ctl("cluster", "check").returncode == 0)


def test_what_was_acknowledged_holds_after_all_nodes_are_killed(folder):
    spawned, stopping, stopped = set(), set(), set()
    enough = threading.Event()

    def operate(node, caller):
        """Stops every other actor that it has spawned, until its node is gone."""
        for number in itertools.count():
            name = f"a{caller}-{number}"
            if request(node, "POST", "/v1/actors", {"name": name, "kind": "stored.sum", "placement": "random"})[0] == 201:
                spawned.add(name)
                if number % 2:
                    stopping.add(name)
                    if request(node, "DELETE", f"/v1/actors/{name}")[0] == 204:
                        stopped.add(name)
            if node.process.returncode is not None:
                return
            if len(stopped) >= 30:
                enough.set()

    def has_checkpoint():
        return database.sql("SELECT count(*) FROM goakt.stored_actors WHERE name = 'gauge' AND position('\\x082a' IN state) > 0") == "1"

    with Postgres(folder) as database:
        with concurrent.futures.ThreadPoolExecutor(6) as pool, all_nodes(folder, database) as nodes:
            create_actor(nodes[0], {"name": "gauge", "kind": "stored.gauge"})
            add(nodes[1], "gauge", 42)
            eventually("the checkpoint", has_checkpoint)
            callers = [pool.submit(operate, nodes[caller % 3], caller) for caller in range(6)]
            eventually("enough stops", enough.is_set)
            for node in nodes:
                node.process.kill()
        for caller in callers:
            caller.result()
        with all_nodes(folder, database) as nodes:
            assert sums(nodes[0], "gauge") == [42]
            eventually("all run", lambda: spawned - stopping <= set(running(nodes[1])))
            names = running(nodes[1])
            assert len(names) == len(set(names)) and not stopped & set(names)


def test_without_the_database_actors_continue_and_operators_are_refused(folder):
    with Postgres(folder) as database, all_nodes(folder, database, size=2) as nodes:
        create_actor(nodes[0], {"name": "old", "kind": "stored.sum"})
        add(nodes[0], "old", 5)
        database.stop()
        assert "new could not be stored" in nodes[0].ctl(
            "spawn", "new", "--kind", "stored.sum", "--node", request(nodes[1], "GET", "/v1/nodes/self")[1]["id"], code=6
        )
        assert "old continues" in nodes[1].ctl("stop", "--yes", "old", code=6)
        create_actor(nodes[0], {"name": "code", "kind": "stored.spawner"})
        add(nodes[0], "code", 2)
        assert sums(nodes[1], "old", "code-1") == [5, 2]
        database.start()
        eventually(
            "they are stored", lambda: database.sql("SELECT string_agg(name, ' ' ORDER BY name) FROM goakt.stored_actors") == "code-0 code-1 old"
        )


def test_a_single_node_stores_what_operators_spawn_and_uses_a_snapshot_once(folder):
    with single_node(folder) as node:
        for name, kind in (("site", "stored.sum"), ("gone", "stored.sum"), ("code", "stored.spawner")):
            node.ctl("spawn", name, "--kind", kind)
        node.ctl("spawn", "pump", "--parent", "site", "--kind", "stored.sum")
        for number, path in enumerate(("site", "site/pump", "code"), 1):
            add(node, path, number)
        node.ctl("stop", "--yes", "gone")
        node.stop()
    for expected in ([1, 2], [0, 0]):
        with single_node(folder) as node:
            assert [add(node, path) for path in ("site", "site/pump")] == expected
            assert running(node) == ["site", "site/pump"]


def test_a_start_hook_takes_the_place_of_a_stored_actor(folder):
    with single_node(folder) as node:
        node.ctl("spawn", "hooked", "--kind", "stored.sum")
        add(node, "hooked", 7)
        node.stop()
    for expected in (8, 9):
        with single_node(folder, STORED_HOOK="1") as node:
            assert add(node, "hooked", 1) == expected
            node.stop()


def listed(*entries):
    """Returns the flag for these entries of [[actors]], whose default kind is stored.sum."""
    return "--actors=" + ", ".join(json.dumps({"kind": "stored.sum", **entry}) for entry in entries)


def has_a_stash(node, path):
    return request(node, "GET", f"/v1/actors/{path.replace('/', '%2F')}")[1]["stash"]["enabled"]


def stored_names(folder):
    with contextlib.closing(sqlite3.connect(folder / "data/state.db")) as database:
        return [name for (name,) in database.execute("SELECT name FROM stored_actors ORDER BY name")]


def test_a_single_node_stores_the_children_of_operators_below_listed_and_hooked_actors(folder):
    site, pump, gone = {"name": "site"}, {"name": "pump", "parent": "site"}, {"name": "gone", "parent": "site"}
    paths = ("site/meter", "site/pump/valve", "hooked/guest")
    with single_node(folder, listed(site, pump, gone), STORED_HOOK="1") as node:
        for number, path in enumerate(paths, 1):
            parent, name = path.rsplit("/", 1)
            create_actor(node, {"name": name, "parent": "/" + parent, "kind": "stored.sum", "stash": True})
            add(node, path, number)
        node.stop()
    # The file decides which of its actors exist, and their options.
    for expected, has_stash in (([1, 2, 3], True), ([1, 2, 3], False), ([0, 0, 0], False)):
        with single_node(folder, listed({**site, "stash": has_stash}, {**pump, "stash": has_stash}), STORED_HOOK="1") as node:
            assert sums(node, *paths) == expected
            assert running(node) == sorted(("hooked", "site", "site/pump", *paths))
            assert [has_a_stash(node, path) for path in ("site", "site/pump", *paths)] == [has_stash] * 2 + [True] * 3
            if has_stash:  # The other processes are killed.
                node.stop()


def test_the_stored_children_of_an_actor_that_is_no_longer_listed_wait_for_it(folder):
    names = ("kept", "discarded", "emptied", "replaced")
    with single_node(folder, listed(*({"name": name} for name in names))) as node:
        for name in names:
            node.ctl("spawn", "pump", "--parent", name, "--kind", "stored.sum")
            add(node, f"{name}/pump", 7)
        node.ctl("stop", "--yes", "emptied/pump")
        node.stop()
    with single_node(folder, listed({"name": "replaced", "kind": "stored.gauge"})) as node:
        assert running(node) == ["replaced"]
        assert "replaced by one of another kind" in node.log_path.read_text()
        assert "its stored children wait" in str(check_says(node, {"waiting": "2 actors"}))
        node.ctl("stop", "--yes", "discarded")
        node.stop()
    assert stored_names(folder) == ["kept"]
    with single_node(folder, listed({"name": "kept"})) as node:
        assert sums(node, "kept/pump") == [7]
        check_says_healthy(node)
        node.stop()
    with single_node(folder) as node:
        assert running(node) == []


def test_an_empty_apply_starts_a_listed_actor_that_was_stopped_before_a_restart(folder):
    with single_node(folder, listed({"name": "site"})) as node:
        node.ctl("stop", "--yes", "site")
        node.stop()
    with single_node(folder, listed({"name": "site"})) as node:
        assert running(node) == []
        assert "echo {} | goaktctl apply --source none -f -" in node.said("actor not started")[0]["reason"]
        node.ctl("apply", "--source", "none", "-f", "-", stdin="{}\n")
        eventually("it runs again", lambda: running(node) == ["site"])


def test_a_node_starts_although_a_listed_actor_cannot_read_its_snapshot(folder):
    entry = '--actors={"name": "listed", "kind": "stored.sum"}'
    with Postgres(folder) as database:
        cluster = Cluster(folder, 1, plugin_flag(), "--state.engine=postgres", f"--state.postgres.url={database.url}", entry)

        def start(**environment):
            (folder / "0/node.log").unlink(missing_ok=True)
            return cluster.start(0, environment=environment).ready()

        with start() as node:
            add(node, "listed", 7)
            node.stop()
        with start(STORED_UNREADABLE="1") as node:
            eventually("the reason", lambda: "unknown format" in node.try_ctl("cluster", "check").stdout)
            node.stop()
        with start() as node:
            assert sums(node, "listed") == [7]


def one_member(folder, database, *flags):
    """Returns a function that starts the only member of a cluster."""
    cluster = Cluster(folder, 1, plugin_flag(), "--state.engine=postgres", f"--state.postgres.url={database.url}", *flags)

    def start():
        (folder / "0/node.log").unlink(missing_ok=True)
        return cluster.start(0)

    return start


def test_a_member_is_ready_only_when_its_stored_actors_are_known(folder):
    with Postgres(folder) as database:
        start = one_member(folder, database)
        with start().ready() as node:
            create_actor(node, {"name": "site", "kind": "stored.sum"})
            node.stop()
        with start().ready() as node:
            status, reply = post(node, "/v1/actors/site/ask", {"type": "google.protobuf.Int64Value", "message": 0})
            assert status == 200 or reply["retryable"], reply


def test_a_tree_that_starts_during_an_outage_gets_the_snapshots_of_its_children_afterwards(folder):
    with Postgres(folder) as database:
        start = one_member(folder, database, "--demo.kinds=true", '--actors={"name": "site", "kind": "demo.echo"}')
        with start().ready() as node:
            node.ctl("spawn", "pump", "--parent", "site", "--kind", "stored.sum")
            add(node, "site/pump", 7)
            node.stop()
        database.stop()
        with start().ready() as node:
            assert request(node, "GET", "/v1/actors/site")[0] == 200
            database.start()
            assert sums(node, "site/pump") == [7]


def test_a_tree_that_also_moves_during_an_outage_gets_the_snapshots_of_its_children_afterwards(folder):
    declared = '--actors={"name": "site", "kind": "demo.echo"}'
    with Postgres(folder) as database:
        cluster = Cluster(folder, 2, plugin_flag(), "--demo.kinds=true", "--state.engine=postgres", f"--state.postgres.url={database.url}")
        with cluster.start(0, declared).ready() as node:
            node.ctl("spawn", "pump", "--parent", "site", "--kind", "stored.sum")
            add(node, "site/pump", 7)
            node.stop()
        node.log_path.unlink()
        database.stop()
        with cluster.start(0, declared).ready() as source, cluster.start(1).ready() as target:
            cluster.settled()
            source.ctl("move", "site", "--to", cluster.id(1), "--yes")
            database.start()
            assert sums(target, "site/pump") == [7]


def test_a_shutdown_stores_a_snapshot_that_no_other_member_can_read(folder):
    with Postgres(folder) as database:
        cluster = Cluster(folder, 2, plugin_flag(), "--state.engine=postgres", f"--state.postgres.url={database.url}", "--shutdown.linger=1ms")
        with cluster.start(0) as old, cluster.start(1, environment={"STORED_UNREADABLE": "1"}) as new:
            cluster.settled()
            create_actor(old, {"name": "site", "kind": "stored.sum", "node": cluster.id(0)})
            add(old, "site", 7)
            old.send(signal.SIGTERM)
            old.ends(NOT_DRAINED)
            eventually("the reason", lambda: "unknown format" in new.try_ctl("cluster", "check").stdout)
            (old.folder / "node.log").unlink()
            with cluster.start(0) as again:
                assert sums(again.ready(), "site") == [7]


def test_an_unreadable_snapshot_is_kept_until_an_operator_discards_it(folder):
    with single_node(folder) as node:
        for name in ("kept", "discarded"):
            node.ctl("spawn", name, "--kind", "stored.sum")
            add(node, name, 7)
        node.stop()
    with single_node(folder, STORED_UNREADABLE="1") as node:
        assert "unknown format" in str(check_says(node, {"waiting": "2 actors"}))
        assert 'goakt_failures_total{kind="stored.sum",type="actor",cause="restore",' in node.ctl("api", "GET", "/metrics")
        assert "goaktctl stop kept" in node.try_ctl("spawn", "kept", "--kind", "stored.sum").stderr
        node.ctl("stop", "--yes", "discarded")
        node.ctl("spawn", "discarded", "--kind", "stored.sum")
        node.stop()
    with single_node(folder) as node:
        assert [add(node, name) for name in ("kept", "discarded")] == [7, 0]
        check_says_healthy(node)
    with contextlib.closing(sqlite3.connect(folder / "data/state.db")) as database:
        assert database.execute("SELECT count(*), sum(length(state)) FROM stored_actors").fetchone() == (2, 0)

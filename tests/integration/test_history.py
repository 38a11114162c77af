"""Tests what a cluster remembers beyond the end of its nodes: operations, failed members and crashes."""
import contextlib
import json
import sqlite3
import time

import pytest

from support import build
from support.admin import create_actor, request
from support.cluster import CRASH_DETECTION, Cluster, failed_members, rows
from support.crashes import is_ready, verdicts
from support.node import Node
from support.postgres import Postgres
from support.waiting import becomes, eventually

FLAGS = ("--demo.kinds=true", "--shutdown.linger=1ms")
FORMER_CRASH_LOG = "goakt.registry/goakt/goaktd.crashes"


def start(stack, cluster, *numbers):
    nodes = [stack.enter_context(cluster.start(number, f"--node.name=n{number}")) for number in numbers]
    cluster.settled()
    return nodes


def operations(node, kind):
    return rows(node, "op", "list", "--type", kind)[0]


def lost(operation):
    return {(loss["what"], item["name"]) for loss in operation["result"]["losses"] for item in loss["items"]}


def test_operations_and_the_losses_of_a_shutdown_outlast_all_nodes(folder):
    cluster = Cluster(folder, 2, *FLAGS, "--cluster.minimum-peers-quorum=1")
    with contextlib.ExitStack() as stack:
        [first] = start(stack, cluster, 0)
        [second] = start(stack, cluster, 1)
        for node, name in ((first, "last"), (second, "bound")):
            create_actor(node, {"name": name, "kind": "demo.counter", "relocatable": False})
        bundle = second.ctl("api", "POST", "/v1/debug/bundle", "-d", "{}", "--jq", ".id").strip()
        first.ctl("op", "get", "--wait", bundle)
        assert [one["node"] for one in operations(first, "debug.bundle")] == ["n1"], "it is listed once"
        second.stop()
        becomes(lambda: [one["state"] for one in operations(first, "node.drain")], ["succeeded"])
        first.stop()

        [again] = start(stack, cluster, 0)
        [drain], [stop] = operations(again, "node.drain"), operations(again, "node.shutdown")
        assert (drain["node"], drain["by"], lost(drain)) == ("n1", "shutdown", {("stopped", "bound")})
        assert (stop["node"], stop["state"], lost(stop)) == ("n0", "failed", {("stopped", "last")})
        found = json.loads(again.ctl("op", "get", "--wait", bundle, "-o", "json"))
        assert (found["state"], found["by"], found["node"]) == ("succeeded", "socket", "n1")
        assert request(again, "POST", f"/v1/operations/{bundle}/cancel", {})[0] == 409
        assert [one["id"] for one in rows(again, "op", "list", "--node", "self")[0]] == [stop["id"]]


def test_an_operation_whose_process_has_died_has_an_unknown_result(folder):
    def alone():
        return Node(folder, f"--plugin={build.plugin('durable_plugin')}", f"--state.sqlite.path={folder}/state.db", "--system.ask-timeout=5m")

    with alone() as node:
        node.ready().ctl("schedule", "create", "GoAktGrain.durable.counter/a", "--in", "1ms", "--type", "durable.Add", "--json", '{"then":"reject"}')
        [letter] = eventually("the dead letter", lambda: node.ctl("deadletter", "list", "-o", "name").split())
        (folder / "hold-rejections").touch()
        replay = node.ctl("deadletter", "replay", letter, "--detach").strip()
        with contextlib.closing(sqlite3.connect(folder / "state.db")) as database:
            eventually("the record", lambda: any(replay in line or replay.encode().hex().upper() in line for line in database.iterdump()))
        node.kill()
    with alone() as node:
        eventually("the node is ready", lambda: is_ready(node))
        [operation] = operations(node, "deadletter.replay")
        assert (operation["id"], operation["state"], operation["by"], operation["cancellable"]) == (replay, "unknown", "socket", False)
        assert "the result is unknown" in node.ctl("op", "get", "--wait", replay, code=7)
        node.ctl("wait", f"op/{replay}", "--for", "succeeded", code=9)
        assert rows(node, "op", "list", "--running")[0] == []


def crashes_of_3_1(actor):
    """Returns a crash log as that release has stored it, in which the actor is quarantined."""
    now = time.time_ns()
    return json.dumps([{"node": "127.0.0.1:1", "birthdate": now - number, "sequence": 1, "time": now - number, "ended": True, "actor": actor,
                        "kind": "demo.echo", "cause": "SIGSEGV"} for number in (1, 2)])


@pytest.mark.slow
def test_the_quarantines_of_release_3_1_become_records(folder, etcd):
    etcd.put(FORMER_CRASH_LOG, crashes_of_3_1("in-etcd"))
    both = {"in-etcd": "quarantined", "in-file": "quarantined"}
    cluster = Cluster(folder, 2, *FLAGS, *etcd.store_flags)
    (folder / "data").mkdir()
    (folder / "data" / "crashes-goakt.json").write_text(crashes_of_3_1("in-file"), encoding="utf-8")
    with cluster.start(0, f"--data.dir={folder}/data") as node:
        assert verdicts(node.ready()) == both
        becomes(lambda: etcd.keys(FORMER_CRASH_LOG), [])
    # This node has neither a file nor a peer.
    with cluster.start(1) as node:
        assert verdicts(node.ready()) == both


@pytest.mark.slow
def test_failures_and_releases_spread_while_the_database_is_down(folder):
    (folder / "data").mkdir()
    (folder / "data" / "crashes-goakt.json").write_text(crashes_of_3_1("poison"), encoding="utf-8")
    with Postgres(folder) as database, contextlib.ExitStack() as stack:
        cluster = Cluster(folder, 3, *FLAGS, f"--state.postgres.url={database.url}")
        stack.enter_context(cluster.start(0, "--node.name=n0", f"--data.dir={folder}/data"))
        second, third = start(stack, cluster, 1, 2)
        first = cluster.started[0]
        becomes(lambda: verdicts(second), {"poison": "quarantined"})
        database.stop()

        first.ctl("quarantine", "release", "poison")
        assert verdicts(second) == {}
        step = request(first, "POST", "/v1/cluster/roll/step", {"run": "first", "first": True})[1]
        assert step["code"] == "state-unavailable", "no roll begins in an outage"
        third.kill()
        for node in (first, second):
            eventually("the failure", lambda node=node: "n2" in failed_members(node), CRASH_DETECTION)
        first.ctl("node", "forget", "n2")
        assert not failed_members(first)
        eventually("it is forgotten everywhere", lambda: not failed_members(second))

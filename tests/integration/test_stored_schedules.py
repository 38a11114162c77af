"""The schedules of operators belong to the cluster, and those that end with their node are named."""
import contextlib
import json

import pytest

from support import build
from support.admin import create_actor, post, request
from support.cluster import Cluster, rows
from support.node import Node
from support.waiting import becomes, eventually

HOUR = 3_600_000


def add(node, target, **fields):
    return post(node, "/v1/schedules", {"target": target, "type": "google.protobuf.Int64Value", "message": 1, **fields})[0]


def schedules(node):
    return sorted((one["ref"], one["stored"], one["paused"]) for one in rows(node, "schedule", "list")[0])


def count(node, actor="sum"):
    return int(json.loads(node.ctl("ask", actor, "--int", "0")))


def test_schedules_outlive_their_node_and_a_restart_of_all_nodes(folder):
    cluster = Cluster(folder, 2, "--demo.kinds=true")
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        first, second = (stack.enter_context(cluster.start(number)).ready() for number in range(2))
        cluster.settled()
        create_actor(first, {"name": "sum", "kind": "demo.counter"})
        first.ctl("spawn", "part", "--kind", "demo.counter", "--parent", "sum")
        assert add(second, "sum", ref="tick", everyMs=200) == 201
        assert add(first, "sum", ref="tick", everyMs=HOUR) == 409
        assert add(second, "sum", ref="held", inMs=HOUR) == 201
        assert add(second, "sum/part", ref="child", everyMs=200) == 201
        assert add(second, "sum", ref="brief", everyMs=HOUR, stored=False) == 201
        assert add(second, "sum", ref="zoned", cron="0 0 9 1 1 ? 2100", zone="Asia/Kathmandu") == 201
        first.ctl("schedule", "pause", "held")
        stored = [("child", True, False), ("held", True, True), ("tick", True, False)]
        for node in (first, second):
            becomes(lambda node=node: schedules(node), [("brief", False, False), *stored, ("zoned", True, False)])
        [zoned] = [one for one in rows(first, "schedule", "list")[0] if one["ref"] == "zoned"]
        assert zoned["zone"] == "Asia/Kathmandu" and zoned["next"].startswith("2100-01-01T03:1")

        assert "1 schedule would end with the node" in second.ctl("drain", "self", "--dry-run")
        second.stop()
        assert [line["schedule"] for line in second.lines("a schedule ends with this node")] == ["brief"]
        before = count(first)
        eventually("further runs", lambda: count(first) > before + 1)
        first.stop()

    (folder / "0" / "node.log").unlink()
    with cluster.start(0, environment={"TZDIR": str(folder / "no-zones")}) as node:
        create_actor(node.ready(), {"name": "sum", "kind": "demo.counter"})
        eventually("a run after the restart", lambda: count(node) > 0)
        node.ctl("spawn", "part", "--kind", "demo.counter", "--parent", "sum")
        eventually("a run for the new child", lambda: count(node, "sum/part") > 0)
        assert schedules(node) == stored
        # The node lacks the time zone, and keeps the schedule for members that have it.
        node.said("this node cannot run a schedule")
        assert "Asia/Kathmandu" in node.ctl("placement", "get", "-o", "yaml")
        node.ctl("schedule", "resume", "held")
        node.ctl("schedule", "cancel", "tick", "child", "-y")
        assert schedules(node) == [("held", True, False)]


@pytest.mark.parametrize("engine", ["sqlite", "none"])
def test_a_standalone_node_keeps_its_schedules_in_its_database(folder, engine):
    flags, is_stored = ("--demo.kinds=true", f"--state.engine={engine}"), engine == "sqlite"
    with Node(folder, *flags) as node:
        node.ready().ctl("spawn", "sum", "--kind", "demo.counter")
        assert add(node, "sum", ref="tick", everyMs=200) == 201
        assert schedules(node) == [("tick", is_stored, False)]
        node.stop()
    with Node(folder, *flags) as node:
        node.said("goaktd ready", 2)
        assert schedules(node) == ([("tick", True, False)] if is_stored else [])
        if is_stored:
            before = count(node)
            eventually("a run after the restart", lambda: count(node) > before)


@pytest.mark.parametrize("topology", ["standalone", "cluster"])
def test_a_schedule_uses_utc_whatever_the_time_zone_of_the_node(folder, topology):
    def hour_of_next_run(*flags):
        schedule = json.loads(node.ctl("schedule", "create", "sum", "--cron", "0 30 9 * * ?", "--int", "1", "-o", "json", *flags))
        return schedule["zone"], schedule["next"][11:13]

    tokyo = {"TZ": "Asia/Tokyo"}
    with (Node(folder, "--demo.kinds=true", environment=tokyo) if topology == "standalone"
          else Cluster(folder, 1, "--demo.kinds=true").start(0, environment=tokyo)) as node:
        create_actor(node.ready(), {"name": "sum", "kind": "demo.counter"})
        assert hour_of_next_run() == ("utc", "09")
        assert hour_of_next_run("--zone", "local") == ("Asia/Tokyo", "00")


def test_the_local_zone_of_a_stored_schedule_is_that_of_the_node_that_stores_it(folder):
    def create(node, name, **expected):
        return node.ctl("schedule", "create", "sum", "--cron", "0 30 9 1 1 ? 2100", "--zone", "local", "--int", "1", "--ref", name, **expected)

    def apply(node, **expected):
        rule = {"target": "sum", "cron": "0 30 9 1 1 ? 2100", "zone": "local", "type": "google.protobuf.Int64Value"}
        return node.ctl("placement", "apply", "-f", "-", stdin=json.dumps({"schedules": {"applied": rule}}), **expected)

    def first_runs(node):
        return {one["ref"]: (one["zone"], one["next"][:13]) for one in request(node, "GET", "/v1/schedules")[1]["items"]}

    (folder / "localtime").symlink_to("/usr/share/zoneinfo/America/New_York")
    zones = ["Asia/Tokyo", f":{folder}/localtime", "CET-1CEST"]
    cluster = Cluster(folder, len(zones), "--demo.kinds=true")
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(cluster.start(number, environment={"TZ": zone})) for number, zone in enumerate(zones)]
        tokyo, new_york, nameless = (node.ready() for node in nodes)
        cluster.settled()
        create_actor(tokyo, {"name": "sum", "kind": "demo.counter"})
        apply(new_york)
        create(tokyo, "created")
        for node in nodes:
            becomes(lambda node=node: first_runs(node),
                    {"applied": ("America/New_York", "2100-01-01T14"), "created": ("Asia/Tokyo", "2100-01-01T00")})
        assert "such as Europe/Berlin" in create(nameless, "refused", code=2)
        assert "has no name" in apply(nameless, code=2)


def test_five_fields_of_cron_are_stored_as_six(folder):
    flags = ("--demo.kinds=true", f"--plugin={build.plugin('durable_plugin')}", f"--state.sqlite.path={folder}/state.db")
    with Cluster(folder, 1, *flags).start(0) as node:
        create_actor(node.ready(), {"name": "sum", "kind": "demo.counter"})
        node.ctl("placement", "apply", "-f", "-",
                 stdin="schedules: {applied: {target: sum, cron: 0 3 * * 0, type: google.protobuf.Int64Value}}")
        node.ctl("schedule", "create", "sum", "--cron", "30 9 * * 1-5", "--int", "1", "--ref", "created")
        stored = request(node, "GET", "/v1/placement-rules")[1]["schedules"]
        assert {name: one["cron"] for name, one in stored.items()} == {"applied": "0 0 3 * * SUN", "created": "0 30 9 * * MON-FRI"}
        assert add(node, "sum", ref="own", cron="0 0 * * 6,7", stored=False) == 201
        assert request(node, "GET", "/v1/schedules/own")[1]["expression"] == "0 0 0 * * SUN,SAT"
        node.ctl("ask", "durable.counter/a", "--type", "durable.Remind", "--json", '{"name": "weekly", "cron": "0 8 * * 1"}')
        assert "0 0 8 * * MON UTC" in node.ctl("reminder", "list", "-o", "json")
        assert "match either field" in node.ctl("schedule", "create", "sum", "--cron", "0 9 1 * 1", "--int", "1", code=2)
        for backward in ("0 3 * * 6-1", "0 0 6-1/2 * * *"):
            assert "the range 6-1 ends before it begins" in node.ctl("schedule", "create", "sum", "--cron", backward, "--int", "1", code=2)

"""No part of the placement rules takes the room of another, and members do not read unchanged rules again."""
import base64
import json
import re
import subprocess

import pytest

from support import build
from support.admin import create_actor, post
from support.cluster import Cluster
from support.findings import check_says, findings
from support.postgres import Postgres
from support.postgres_proxy import PostgresProxy
from support.server import requires
from support.waiting import eventually

MESSAGE = "x" * 40_000
# The same as a StringValue, and as the stored rules have it.
STORED_SCHEDULE = {"target": "sum", "at_ms": 7_000_000_000_000, "type": "google.protobuf.StringValue",
                   "raw": base64.b64encode(b"\x0a\xc0\xb8\x02" + MESSAGE.encode()).decode()}
# Of the schedules that fill_with_schedules() adds, at least.
LARGE_RULES = 7 * len(STORED_SCHEDULE["raw"])


def add_schedule(node, reference, message=MESSAGE):
    return post(node, "/v1/schedules", {"target": "echo", "ref": reference, "inMs": 3_600_000,
                                        "type": "google.protobuf.StringValue", "message": message})


def fill_with_schedules(node):
    create_actor(node, {"name": "echo", "kind": "demo.echo"})
    for number in range(7):
        assert add_schedule(node, f"large{number}")[0] == 201


def operate(node):
    node.ctl("placement", "set", "--kind", "demo.echo", "--strategy", "random")
    node.ctl("placement", "rebalance", "-y")
    node.ctl("cordon", "self")
    node.ctl("uncordon", "self")


def start_with_rules(folder, **rules):
    """Starts a node that restores these rules, as one of release 3.0 or a merge may have left them."""
    (folder / "0/data").mkdir(parents=True)
    (folder / "0/data/placement-goakt.json").write_text(json.dumps({"revision": 1, **rules}))
    return Cluster(folder, 1, "--demo.kinds=true").start(0)


def test_schedules_leave_room_for_the_other_rules(folder):
    with Cluster(folder, 1, "--demo.kinds=true").start(0) as node:
        create_actor(node.ready(), {"name": "echo", "kind": "demo.echo"})
        number = 0
        for size in (40_000, 4_000, 400, 1):
            while (response := add_schedule(node, f"s{number}", "x" * size))[0] == 201:
                number += 1
        operate(node)
        status, problem = response
        assert status == 400 and "the stored schedules would have" in problem["detail"], problem
        assert "schedule cancel" in problem["hint"]
        node.ctl("schedule", "cancel", "s0", "-y")
        assert add_schedule(node, "again")[0] == 201


def test_a_cluster_with_too_many_schedules_is_reported_and_can_be_operated(folder):
    with start_with_rules(folder, schedules={f"s{number}": STORED_SCHEDULE for number in range(10)}) as node:
        operate(node.ready())
        assert "schedule cancel" in check_says(node, {"limit": "the stored schedules have"})["limit"]["detail"]
        node.ctl("schedule", "pause", "s9")
        node.ctl("schedule", "resume", "s9")
        node.ctl("schedule", "cancel", "s0", "s1", "s2", "-y")
        eventually("the finding has ended", lambda: all(one["check"] != "limit" for one in findings(node)))


def test_pins_leave_room_for_schedules_and_cordons(folder):
    with start_with_rules(folder, pins={f"{number:0200}": "n9" for number in range(1_100)}) as node:
        fill_with_schedules(node.ready())
        node.ctl("cordon", "self")
        refusal = node.ctl("placement", "set", "--kind", "demo.echo", "--strategy", "random", "--force", code=2)
        assert "the pins and policies would have" in refusal and "placement unpin" in refusal


def received_bytes(ports):
    """Returns what each end of the connections to these ports has received."""
    selection = " or ".join(f"sport = :{port} or dport = :{port}" for port in ports)
    sockets = subprocess.check_output(["ss", "-HtinO", selection], text=True)
    return {ends: int(count) for ends, count in re.findall(r"(\S+:\d+ +\S+:\d+) .*bytes_received:(\d+)", re.sub(" +", " ", sockets))}


@pytest.mark.slow
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_members_do_not_read_unchanged_rules_again(folder, store, request):
    """They look at the rules every second, and before each run of a schedule."""
    requires("ss", "apt-get install iproute2")
    etcd = request.getfixturevalue("etcd") if store == "etcd" else None
    cluster = Cluster(folder, 2, "--demo.kinds=true", *(etcd.store_flags if etcd else ()))
    ports = [etcd.endpoint.rpartition(":")[2]] if etcd else cluster.peers

    def traffic_of(action):
        before = received_bytes(ports)
        action()
        return sum(count - before.get(ends, 0) for ends, count in received_bytes(ports).items())

    def runs():
        return int(json.loads(first.ctl("ask", "sum", "--int", "0")))

    def await_three_runs():
        before = runs()
        eventually("three runs", lambda: runs() >= before + 3)

    def change_weight():
        first.ctl("node", "set", "self", "--weight", "7")
        # The copy follows the member's own reads of the registry.
        copy = folder / "1/data/placement-goakt.json"
        eventually("the other member has it", lambda: copy.exists() and json.loads(copy.read_text())["weights"])

    with cluster.start(0) as first, cluster.start(1):
        cluster.settled()
        create_actor(first, {"name": "sum", "kind": "demo.counter"})
        fill_with_schedules(first)
        first.ctl("schedule", "create", "sum", "--every", "1s", "--int", "1")
        assert traffic_of(change_weight) > LARGE_RULES
        # The first attempt may still see copies of that change.
        assert any(traffic_of(await_three_runs) < LARGE_RULES for _ in range(3))


@pytest.mark.long(minutes=1)
def test_an_unchanged_copy_in_the_database_is_not_read_again(folder):
    """A member checks its copy once a minute."""
    def checks():
        return database.log.read_text().count("= 'goaktd.placement/goakt'")

    with Postgres(folder, "log_statement=all", "log_parameter_max_length=100") as database, PostgresProxy(database) as proxy:
        flags = (f"--plugin={build.plugin('durable_plugin')}", f"--state.postgres.url={proxy.url}", "--demo.kinds=true")
        with Cluster(folder, 1, *flags).start(0) as node:
            fill_with_schedules(node.ready())
            eventually("the copy", lambda: int(database.sql("SELECT max(length(state)) FROM goakt.actors")) > LARGE_RULES)
            checks_before, bytes_before = checks(), proxy.response_bytes
            eventually("the next check", lambda: checks() > checks_before, deadline=180)
            node.stop()
        assert proxy.response_bytes - bytes_before < LARGE_RULES

"""The schedules of operators survive drains and rolling restarts, and the others are named."""
import contextlib
import datetime
import itertools
import json
import time

import pytest

from support.admin import create_actor, post, request
from support.cluster import PATIENT_MAP, Cluster, rows
from support.etcd import Etcd
from support.waiting import eventually, invariant

HOUR = 3_600_000


def add(node, target, **fields):
    status, schedule = post(node, "/v1/schedules", {"target": target, "type": "google.protobuf.Int64Value", "message": 1, **fields})
    assert status == 201
    return schedule


def schedules(node):
    """Returns the schedules of all members by reference and node."""
    return {(one["ref"], one["node"]): one for one in rows(node, "schedule", "list")[0]}


def find(node, reference):
    [found] = [one for one in schedules(node).values() if one["ref"] == reference]
    return found


class Seconds:
    """A schedule that counts each second. It has no reference of its own, so no claim in the store hides a repeated run."""

    def __init__(self, node):
        names = (f"seconds-{number}" for number in itertools.count())

        def create():
            self.counter = next(names)
            create_actor(node, {"name": self.counter, "kind": "demo.counter"})
            self.first = int(time.time()) + 1
            self.reference = add(node, self.counter, cron="* * * * * *")["ref"]
            if time.time() < self.first:
                return True
            request(node, "DELETE", f"/v1/schedules/{self.reference}")
            return False

        eventually("a schedule whose first run is known", create)

    def check(self, node):
        """Waits for a further run, and until the counter has exactly the runs so far."""
        def runs():
            due = datetime.datetime.fromisoformat(find(node, self.reference)["next"].replace("Z", "+00:00"))
            return round(due.timestamp()) - self.first

        def count():
            return int(json.loads(node.ctl("ask", self.counter, "--int", "0")))

        before = runs()
        eventually("a further run", lambda: runs() > before)

        def is_exact():
            counted, made = count(), runs()
            invariant(counted <= made, "a run was repeated")
            return counted == made

        eventually("no run is missing", is_exact)


@pytest.mark.slow
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_schedules_survive_a_drain_and_a_rolling_restart(folder, store):
    with contextlib.ExitStack() as stack:
        flags = stack.enter_context(Etcd(folder)).store_flags if store == "etcd" else PATIENT_MAP
        cluster = Cluster(folder, 3, "--remoting.insecure=true", "--demo.kinds=true", *flags)
        ids = [cluster.id(number) for number in range(3)]

        def start(number):
            (folder / str(number) / "node.log").unlink(missing_ok=True)
            return stack.enter_context(cluster.start(number)).ready()

        def settle():
            cluster.settled()
            for node in nodes:
                node.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")

        cluster.seeds = cluster.gossip[:1]
        nodes = [start(number) for number in range(3)]
        cluster.seeds = cluster.gossip
        settle()
        last = nodes[2]
        create_actor(last, {"name": "sum", "kind": "demo.counter"})
        create_actor(last, {"name": "fixed", "kind": "demo.counter", "relocatable": False})
        seconds = Seconds(last)
        add(last, "fixed", ref="bound", everyMs=HOUR)
        add(last, "sum", ref="paused", inMs=HOUR)
        delay = post(last, "/v1/schedules/paused/pause", {})[1]["dueInMs"]
        for node in nodes:
            add(node, "sum", ref="shared", cron="0 0 0 1 1 ? 2090")
        for node in (nodes[0], last):
            add(node, "sum", ref="taken", everyMs=HOUR)

        text = last.ctl("drain", "self", "--dry-run")
        assert "would hand over 4 schedules; 1 schedule would end with the node" in text
        assert "its target is not relocatable" in text
        staying = {"ref": "bound", "target": "fixed", "reason": "its target is not relocatable"}
        assert post(last, "/v1/nodes/self/drain?dryRun=true", {})[1]["detail"]["schedules"][0] == staying

        drained = last.try_ctl("drain", "self", "-y", "-o", "json")
        assert drained.returncode == 0, drained.stderr
        outcomes = json.loads(drained.stdout)["result"]["schedules"]
        assert outcomes[0] == staying
        assert {one["ref"]: one["to"] for one in outcomes[1:]} == {
            seconds.reference: ids[0], "paused": ids[0], "shared": ids[0], "taken": ids[1]}
        assert [reference for reference, node in schedules(last) if node == ids[2]] == ["bound"]
        seconds.check(nodes[0])

        # Now both other members have the reference, so the schedule keeps the node from leaving.
        add(last, "sum", ref="taken", everyMs=HOUR)
        assert "has another schedule with this reference" in last.ctl("node", "leave", "self", "-y", code=9)
        assert ("taken", ids[2]) in schedules(last)
        last.ctl("schedule", "cancel", "taken", "-y")
        add(last, "sum", ref="late", everyMs=HOUR)

        for number in (2, 1, 0):
            if number == 1:
                nodes[number].ctl("node", "leave", "self", "-y")
                nodes[number].ends(0)
            else:
                nodes[number].stop()
            ended = [(line["schedule"], line["reason"]) for line in nodes[number].lines("a schedule ends with this node")]
            assert ended == ([("bound", staying["reason"])] if number == 2 else [])
            nodes[number] = start(number)
            settle()

        seconds.check(nodes[0])
        assert sorted(reference for reference, _ in schedules(nodes[0])) == sorted([seconds.reference, "late", "paused", "shared"])
        paused = find(nodes[0], "paused")
        assert (paused["paused"], paused["dueInMs"], paused["target"]) == (True, delay, "sum")


def test_a_node_without_other_members_logs_the_schedules_that_end(folder):
    with Cluster(folder, 1, "--demo.kinds=true").start(0) as node:
        create_actor(node.ready(), {"name": "sum", "kind": "demo.counter"})
        add(node, "sum", ref="hourly", everyMs=HOUR)
        node.stop()
        [line] = node.lines("a schedule ends with this node")
        assert (line["schedule"], line["reason"]) == ("hourly", "no other goaktd member can take it")

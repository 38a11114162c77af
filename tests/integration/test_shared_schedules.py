"""Many runs of shared cron schedules that are due at the same time."""
import contextlib
import datetime
import json
import time

import pytest

from support.admin import create_actor, metric, post
from support.cluster import Cluster, wait_for_members
from support.waiting import eventually

SCHEDULES = 1000


@pytest.mark.long
def test_runs_that_are_due_together_fire_once_and_share_their_leases(folder, etcd):
    cluster = Cluster(folder, 2, *etcd.store_flags)
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(cluster.start(number)).ready() for number in range(2)]
        wait_for_members(nodes[0], [cluster.id(0), cluster.id(1)])
        create_actor(nodes[0], {"name": "clock", "kind": "demo.echo"})
        nodes[0].ctl("spawn", "runs", "--kind", "demo.counter", "--parent", "clock")

        def schedule(node, reference, at):
            cron = f"{at.second} {at.minute} {at.hour} {at.day} {at.month} ? {at.year}"
            return post(node, "/v1/schedules", {"target": "clock/runs", "ref": reference, "cron": cron, "zone": "utc", "stored": False,
                                                "type": "google.protobuf.Int64Value", "message": 1})[0]

        def after(seconds):
            return datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=seconds)

        # The runs must be due after all schedules exist, and the speed of the machine decides when that is.
        begin = time.monotonic()
        for number in range(100):
            assert schedule(nodes[number % 2], f"tomorrow-{number}", after(86_400)) == 201
        due = after(2 + (time.monotonic() - begin) / 100 * 2 * SCHEDULES * 2)
        made = {number for number in range(SCHEDULES) for node in nodes if schedule(node, f"run-{number}", due) == 201}
        assert len(made) > SCHEDULES / 10

        def fired():
            return int(json.loads(nodes[0].ctl("ask", "clock/runs", "--int", "0")))

        eventually("all runs have fired", lambda: fired() >= len(made), deadline=120 + max(0, (due - after(0)).total_seconds()))
        assert len(etcd.ctl("lease", "list").stdout.splitlines()) < 20
        for node in nodes:
            eventually("all claims have ended", lambda node=node: metric(node, "goakt_schedule_runs_waiting") == 0)
            assert metric(node, "goakt_schedule_runs_skipped_total") == 0
        assert fired() == len(made)

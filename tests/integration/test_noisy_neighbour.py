"""The guarantee of bench/noisy_neighbour.py, with small workloads and without its goals for times."""
import asyncio
import contextlib
import os

import pytest

from support.bystander import Plan, observe
from support.etcd import SHORT_LEASE
from support.neighbours import BLOCKING_THREADS, WORKLOADS
from support.shared_cluster import NODES, SharedCluster
from support.waiting import DEADLINE


@pytest.mark.skipif(os.geteuid() != 0, reason="PostgreSQL and the clients use network namespaces; run as root")
def test_a_bystander_gets_no_error_beside_all_hostile_workloads_and_its_actors_fail_over(folder):
    with contextlib.ExitStack() as stack:
        cluster = SharedCluster(stack, folder, "etcd", (SHORT_LEASE, "--state.timeout=20s"))
        plan = Plan(duration=1.5, limit=DEADLINE, load=0.02, rate=30, timeout=DEADLINE / 2)
        outcome = asyncio.run(observe(cluster, WORKLOADS.values(), plan))
    assert outcome.violations() == []
    assert all(each.calls for each in outcome.rounds)
    assert outcome.tally["blocked threads"] == len(NODES) * BLOCKING_THREADS
    assert all(outcome.tally.get(what) for what in ("tells", "calls given up", "runs fired", "api 400", "admin 400")), outcome.tally

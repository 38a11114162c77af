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

# Each of their units is an activation, a row or a connection, so they are scaled down further.
COSTLY = "reminders", "backlog", "transactions", "names", "reconnects", "queries", "waiting-callers"


def small(name):
    return lambda cluster, load, tally: WORKLOADS[name].run(cluster, load / 20 if name in COSTLY else load, tally)


@pytest.mark.privileged
@pytest.mark.slow(minutes=0.5)
@pytest.mark.skipif(os.geteuid() != 0, reason="PostgreSQL and the clients use network namespaces; run as root")
def test_a_bystander_gets_no_error_beside_all_hostile_workloads_and_its_actors_fail_over(folder):
    with contextlib.ExitStack() as stack:
        plugins = [flag for workload in WORKLOADS.values() for flag in workload.plugin_flags()]
        # Fewer callers fill a smaller quota.
        flags = (SHORT_LEASE, "--state.timeout=20s", "--cluster.grain-rebalance-rate=0", "--cluster.balance-work=false",
                 "--api.max-calls=512", *plugins)
        cluster = SharedCluster(stack, folder, "etcd", flags)
        plan = Plan(duration=1.5, limit=DEADLINE, load=0.02, rate=30, timeout=DEADLINE / 2)
        # test_crashing_actors.py has the request that ends a node.
        workloads = [small(name) for name, workload in WORKLOADS.items() if workload.fault == plan.fault]
        outcome = asyncio.run(observe(cluster, workloads, plan))
    assert outcome.violations() == []
    assert all(each.calls and not each.refused for each in outcome.rounds)
    assert outcome.tally["blocked threads"] == len(NODES) * BLOCKING_THREADS
    assert all(outcome.tally.get(what) for what in ("tells", "calls given up", "runs fired", "api 400", "admin 400", "reminders due",
                                                    "messages queued", "large transactions", "calls to the locked row", "new names",
                                                    "followers that stall", "followers that reconnect", "slow requests", "replays",
                                                    "queries 200", "waits beyond the share", "streams 200", "streams beyond the share",
                                                    "tops beyond the share", "probes")), outcome.tally

"""Random faults hit five real nodes while clients use their actors. checker.py says what must hold.

A run consists of rounds. Each has one or two faults, and ends when the cluster has recovered from them.
"""
import contextlib
import time

import pytest

from faults.checker import Checker
from faults.cluster import FaultyCluster
from faults.runs import announce, keeping_evidence, seed_of, wait_for_none
from faults.schedule import KINDS, NODES, rounds
from faults.workload import Workload
from support.etcd import Etcd
from support.network import Network


def check_history(cluster, checker):
    checker.add_messages(cluster.new_messages())
    if checker.violations:
        pytest.fail("\n".join(checker.violations.values()), pytrace=False)


def settle(cluster, checker):
    """Waits until the promises for the time after the faults hold, and returns the names that run."""
    survey = None

    def find_problems():
        nonlocal survey
        problems = cluster.obstacles()
        if not problems:
            survey = cluster.survey()
            problems = checker.unsettled(survey) if survey else ["a node does not list its actors"]
            problems = problems or cluster.findings()
        check_history(cluster, checker)
        return problems

    wait_for_none(find_problems)
    cluster.note_recovery()
    return list(survey.hosts)


def run(cluster, checker, workload, schedule, seconds):
    wait_for_none(cluster.obstacles)
    workload.populate()
    names = settle(cluster, checker)
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        faults = next(schedule)
        announce(faults)
        with workload.running(names):
            cluster.run_round(faults)
            wait_for_none(cluster.obstacles)
        names = settle(cluster, checker)


@pytest.mark.faults
@pytest.mark.timeout(0)  # The duration is an option, and each wait has a deadline.
@pytest.mark.parametrize("store", KINDS)
def test_each_name_has_one_owner_whatever_fails(folder, pytestconfig, store):
    seed = seed_of(pytestconfig)
    kinds = [kind for kind in KINDS[store] if kind in (pytestconfig.getoption("fault_kind") or KINDS[store])]
    if not kinds:
        pytest.skip(f"with {store}, --fault-kind must be one of {', '.join(KINDS[store])}")
    print(f"\nto repeat these faults, add: -k {store} --fault-seed={seed}", flush=True)
    with Network(len(NODES) + 1) as network, \
            Etcd(folder, host=network.hosts[-1]) if store == "etcd" else contextlib.nullcontext() as etcd:
        checker = Checker()
        cluster = FaultyCluster(folder, network.hosts, etcd, checker.periods)
        workload = Workload(cluster, checker, seed)
        try:
            with keeping_evidence(folder, f"{store}-{seed}"):
                run(cluster, checker, workload, rounds(seed, store, kinds), pytestconfig.getoption("fault_seconds"))
        finally:
            print(workload.summary(), checker.summary(), sep="\n")
    for action, status in (("spawn", 201), ("ask", 200), ("stop", 204), ("move", 202)):
        assert workload.statuses[action][status] > 0, f"no {action} has succeeded, so the run proves little"

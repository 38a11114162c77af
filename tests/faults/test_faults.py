"""Random faults hit five real nodes while clients use their actors. checker.py says what must hold.

A run consists of rounds. Each has one or two faults, and ends when the cluster has recovered from them.
"""
import contextlib
import random
import shutil
import time

import pytest

from faults.checker import Checker
from faults.cluster import FaultyCluster
from faults.schedule import KINDS, NODES, rounds
from faults.workload import Workload
from support import build
from support.etcd import Etcd
from support.network import Network
from support.waiting import DEADLINE

# No promise is this slow. It only keeps the result from depending on the speed of the machine.
RECOVERY = 2 * DEADLINE


def wait_for_none(find_problems):
    """Waits until the function returns no problems, and otherwise fails with the last ones."""
    __tracebackhide__ = True
    end = time.monotonic() + RECOVERY
    while problems := find_problems():
        if time.monotonic() > end:
            pytest.fail("\n".join([f"not recovered within {RECOVERY} s:", *problems]), pytrace=False)
        time.sleep(0.5)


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
        print(f"{time.monotonic():.3f} ({time.strftime('%T', time.gmtime())} UTC)", *faults, sep="\n    ", flush=True)
        with workload.running(names):
            cluster.run_round(faults)
            wait_for_none(cluster.obstacles)
        names = settle(cluster, checker)


@pytest.mark.faults
@pytest.mark.timeout(0)  # The duration is an option, and each wait has a deadline.
@pytest.mark.parametrize("store", KINDS)
def test_each_name_has_one_owner_whatever_fails(folder, pytestconfig, store):
    seed = pytestconfig.getoption("fault_seed") or random.SystemRandom().randrange(1, 10**9)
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
            run(cluster, checker, workload, rounds(seed, store, kinds), pytestconfig.getoption("fault_seconds"))
        except BaseException:
            # A seed repeats the faults but not the races, so these files may be the only evidence.
            kept = shutil.copytree(folder, build.folder / f"faults/{store}-{seed}", dirs_exist_ok=True,
                                   ignore=shutil.ignore_patterns("*.sock", "data", "etcd", "snapshot"))
            print(f"the history, the calls and the logs are in {kept}")
            raise
        finally:
            print(workload.summary(), checker.summary(), sep="\n")
    for action, status in (("spawn", 201), ("ask", 200), ("stop", 204), ("move", 202)):
        assert workload.statuses[action][status] > 0, f"no {action} has succeeded, so the run proves little"

"""Random faults hit three real nodes and their database while clients transfer money. durable_checker.py says what must hold."""
import collections
import concurrent.futures
import contextlib
import os
import random
import threading
import time

import pytest

from faults.durable_checker import violations
from faults.durable_cluster import ACCOUNTS, ACTOR_FAULTS, KINDS, NODES, SINK, SOURCE, DurableCluster, locked_account, rounds
from faults.runs import RECOVERY, announce, keeping_evidence, seed_of, wait_for_none
from support.ledger import Ledger, Outcome, activate, ask_tally, read_feed
from support.network import Network
from support.postgres import Postgres
from support.waiting import eventually

CLIENTS_PER_NODE = 3
# The mean time between two calls of a client, and the time after which it gives up a call.
PAUSE, TIMEOUT = 0.05, 2


@contextlib.contextmanager
def clients(cluster, ledger, seed):
    """Runs clients that call the accounts through all nodes, and a reader of the feed."""
    has_ended = threading.Event()

    def call(number, chance):
        while not has_ended.wait(chance.uniform(0, 2 * PAUSE)):
            account, other = chance.sample(ACCOUNTS, 2)
            transfer = ledger.new_transfer(other, chance.randint(1, 60)) if chance.random() < 0.6 else None
            ledger.ask(cluster.nodes[number], account, transfer, timeout=TIMEOUT)

    def follow(chance):
        while not has_ended.wait(2 * PAUSE):
            read_feed(chance.choice(cluster.nodes), ledger.followed, TIMEOUT)

    with concurrent.futures.ThreadPoolExecutor(CLIENTS_PER_NODE * len(NODES) + 1) as pool:
        tasks = [pool.submit(call, number, random.Random(f"{seed} client {number} {each}"))
                 for number in NODES for each in range(CLIENTS_PER_NODE)]
        tasks.append(pool.submit(follow, random.Random(f"{seed} reader")))
        try:
            yield
        finally:
            has_ended.set()
    for task in tasks:
        task.result()


def silent_accounts(cluster, ledger):
    return [f"through node {number}: {call}" for number in NODES for account in ACCOUNTS
            if not (call := ledger.ask(cluster.nodes[number], account, timeout=TIMEOUT)).balance]


def check_bystanders(faults, calls):
    """Without a fault of a node or of the database, only an account whose row is locked may be unavailable."""
    if all(fault.kind in ACTOR_FAULTS for fault in faults):
        excused = set(map(locked_account, faults))
        assert [call for call in calls if call.problem == "state-unavailable" and call.account not in excused] == []


def run(cluster, ledger, seed, kinds, seconds):
    """The accounts begin on all nodes. After each round, each must reply through each node."""
    wait_for_none(cluster.obstacles)
    for number, account in enumerate(ACCOUNTS):
        node = cluster.nodes[number % len(NODES)]
        eventually(f"{account} is active", lambda node=node, account=account: activate(node, account) == 200)
    for tally in (SOURCE, SINK):
        eventually(f"{tally} has a row", lambda tally=tally: ask_tally(cluster.nodes[0], tally))
    occurred, schedule, end = collections.Counter(), rounds(seed, kinds), time.monotonic() + seconds
    with clients(cluster, ledger, seed):
        while time.monotonic() < end or len(occurred) < len(kinds):
            faults = next(schedule)
            announce(faults)
            first_call = len(ledger.calls)
            cluster.run_round(faults)
            check_bystanders(faults, ledger.calls[first_call:])
            occurred.update(fault.kind for fault in faults)
            wait_for_none(lambda: cluster.obstacles() or silent_accounts(cluster, ledger))
    print(f"faults: {dict(occurred)}")


def report(ledger, folder):
    for name, is_transfer in (("transfers", True), ("reads", False)):
        counts = collections.Counter(call.problem if not call.balance else call.outcome.name.lower()
                                     for call in ledger.calls if bool(call.transfer) == is_transfer)
        print(f"{name}: {dict(counts.most_common())}")
    for name, lines in (("calls", ledger.calls), ("history", ledger.followed)):
        (folder / name).write_text("".join(f"{line}\n" for line in lines))


@pytest.mark.faults
@pytest.mark.timeout(0)  # The duration is an option, and each wait has a deadline.
@pytest.mark.skipif(os.geteuid() != 0, reason="other users are root in their network namespaces, which PostgreSQL refuses")
def test_durable_accounts_apply_each_transfer_once_whatever_fails(folder, pytestconfig):
    seed = seed_of(pytestconfig)
    kinds = [kind for kind in KINDS if kind in (pytestconfig.getoption("fault_kind") or KINDS)]
    if not kinds:
        pytest.skip(f"with durable actors, --fault-kind must be one of {', '.join(KINDS)}")
    print(f"\nto repeat these faults, add: -k durable --fault-seed={seed}", flush=True)
    with Network(len(NODES) + 2) as network, Postgres(folder, name="first", host=network.hosts[-2]) as primary, \
            Postgres(folder, name="second", host=network.hosts[-1], standby_of=primary) as standby, \
            keeping_evidence(folder, f"durable-{seed}"):
        cluster, ledger = DurableCluster(folder, network.hosts, primary, standby), Ledger(*ACCOUNTS)
        try:
            run(cluster, ledger, seed, kinds, pytestconfig.getoption("fault_seconds"))
            feed, balances = eventually("all credits arrive", lambda: ledger.final_state(cluster.nodes[0], cluster.primary), RECOVERY)
            source, sink = (eventually(f"{tally} replies", lambda tally=tally: ask_tally(cluster.nodes[0], tally))
                            for tally in (SOURCE, SINK))
        finally:
            report(ledger, folder)
        found = violations(ledger.calls, feed, ledger.followed, balances)
        print(f"credits of large transactions and backlogs: {source.amount}")
        if sink.count != source.amount:
            found.append(f"{source.amount} credits were sent to the sink, which has applied {sink.count}")
        applied = {entry.id for entry in feed}
        unknown = [call.transfer.id in applied for call in ledger.calls if call.transfer and call.outcome == Outcome.UNKNOWN]
        print(f"events: {len(feed)}; applied transfers: {len(applied)}, including {sum(unknown)} of the {len(unknown)} with an "
              f"unknown outcome; violations: {len(found)}")
        if found:
            pytest.fail("\n".join(found[:20]), pytrace=False)
    outcomes = {call.outcome for call in ledger.calls if call.transfer}
    assert outcomes >= {Outcome.DONE, Outcome.REFUSED}, "the run proves little"

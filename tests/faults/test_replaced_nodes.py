"""Clients call durable grains over HTTP while all nodes are replaced. They repeat a call with its key until it has a result."""
import asyncio
import collections
import functools
import itertools
import json
import random
import re
import time
import typing

import pytest

from faults.durable_checker import violations
from faults.runs import RECOVERY, keeping_evidence, wait_for_none
from support import build, ledger
from support.admin import NO_RESPONSE, NOT_SENT, request
from support.api import grain_path
from support.cluster import PATIENT_MAP, Cluster
from support.connections import Connections
from support.ledger import Call, Outcome
from support.ports import free_ports
from support.postgres import Postgres
from support.waiting import DEADLINE, eventually

# Each slot is a port of api.listen, which a node takes over from its predecessor.
SLOTS = range(3)
CLIENTS = 128
RETRY_PAUSE = 0.05
# The clients saturate the machine, and a request that times out for that reason would cause a retry.
LONG_TIMEOUTS = *PATIENT_MAP, "--state.timeout=20s"


class Retry(typing.NamedTuple):
    """An attempt that had to be repeated. `status` is that of HTTP, NOT_SENT or NO_RESPONSE."""
    slot: int
    status: typing.Union[int, str]
    problem: str
    detail: str


def detail_of(problem):
    """Returns one line without the name of the grain, so that equal problems can be counted."""
    return re.sub(r"user-\d+", "user-N", problem["detail"]).replace("\n", ": ") if problem else ""


class Service:
    """Three nodes at a time. A successor has addresses of its own in the cluster, as a new pod has."""

    def __init__(self, folder, database):
        self.database, self.ports = database, free_ports(len(SLOTS))
        self.cluster = Cluster(folder, 2 * len(SLOTS), *ledger.node_flags(database.url), *LONG_TIMEOUTS,
                               "--cluster.minimum-peers-quorum=2")
        self.numbers = itertools.count()
        # The slot whose node has got SIGTERM in this phase.
        self.stopping = None
        # The remoting address of the node that was killed.
        self.killed = None
        self.nodes = [self.start(slot) for slot in SLOTS]
        self.wait_until_settled()

    def start(self, slot):
        return self.cluster.start(next(self.numbers), f"--api.listen=127.0.0.1:{self.ports[slot]}")

    def replace(self, slot, is_graceful):
        self.stopping = slot if is_graceful else None
        if is_graceful:
            self.nodes[slot].stop()
        else:
            self.nodes[slot].kill()
            self.killed = f"127.0.0.1:{self.cluster.remoting[slot]}"
        self.nodes[slot] = self.start(slot).ready()

    def wait_until_settled(self):
        for node in self.nodes:
            node.ready()
        wait_for_none(self.obstacles)

    def obstacles(self):
        found = []
        for slot, node in enumerate(self.nodes):
            assert node.process.poll() is None, f"the node of slot {slot} has ended: {node.stderr()}"
            status, cluster = request(node, "GET", "/v1/cluster")
            if status != 200 or request(node, "GET", "/readyz")[0] != 200:
                found.append(f"the node of slot {slot} is not ready")
            elif cluster["members"]["active"] != len(SLOTS) or not cluster["partitions"]["owned"] or cluster["partitions"]["moving"]:
                found.append(f"the node of slot {slot} has {cluster['members']} and {cluster['partitions']}")
        return found


class Phase:
    """Clients that call the slots in turn, without knowing which of them has a node."""

    def __init__(self, name, service):
        self.name, self.service = name, service
        self.connections = [Connections(port) for port in service.ports]
        self.slots = itertools.cycle(SLOTS)
        self.calls, self.retries = [], collections.Counter()

    async def was_applied(self, transfer):
        return transfer and await asyncio.to_thread(self.service.database.sql,
                                                    f"SELECT 1 FROM goakt.replies WHERE key = '{transfer.id}'")

    async def call(self, account, transfer):
        path, body = grain_path(f"{ledger.KIND}/{account}") + "/ask", json.dumps(ledger.message(transfer)).encode()
        headers = {"Request-Timeout": 1000 * DEADLINE // 2, **({"Idempotency-Key": transfer.id} if transfer else {})}
        begin = time.monotonic()
        for slot in self.slots:
            status, document = await self.connections[slot].post(path, headers, body)
            outcome, balance, problem = ledger.interpret(status, document)
            if outcome in (Outcome.DONE, Outcome.REFUSED):
                self.calls.append(Call(account, transfer, begin, time.monotonic(), outcome, balance, problem))
                return
            assert status in (NOT_SENT, NO_RESPONSE, 503, 504) and time.monotonic() < begin + RECOVERY, \
                f"{transfer or 'a read'} of {account} has failed at slot {slot}: {status} {document}"
            if status == NO_RESPONSE and self.service.stopping == slot:
                problem = "applied" if await self.was_applied(transfer) else "not applied"
            self.retries[Retry(slot, status, problem, detail_of(document))] += 1
            await asyncio.sleep(RETRY_PAUSE)

    async def make(self, calls):
        """The calls are pairs of an account and a transfer, or None for a read."""
        async def client():
            for call in calls:
                await self.call(*call)

        await asyncio.gather(*(client() for _ in range(CLIENTS)))

    async def make_during(self, event, transfers):
        """Makes calls without a pause. The last ones meet a registry whose partitions are moving to the new node."""
        def calls():
            yield from itertools.islice(transfers, 2 * CLIENTS)
            running = asyncio.get_running_loop().run_in_executor(None, event)
            while not running.done():
                yield next(transfers)
            running.result()
            yield from itertools.islice(transfers, 8 * CLIENTS)

        await self.make(calls())

    def run(self, work):
        async def run_and_close():
            try:
                await work
            finally:
                for connections in self.connections:
                    connections.close()

        begin = time.monotonic()
        asyncio.run(run_and_close())
        print(f"{self.name}: {len(self.calls)} calls in {time.monotonic() - begin:.1f} s, the slowest in "
              f"{max(call.end - call.begin for call in self.calls):.1f} s; {self.retries.total()} retries", flush=True)
        for retry, count in self.retries.most_common():
            print(f"    {count} at slot {retry.slot}: {retry.status}, {retry.problem} {retry.detail}")


def is_harmless(retry, service):
    """A node that stops can close an idle connection just as a request is sent, but it must respond to each call that it has begun."""
    # Nodes cache locations for a few seconds, so a call can still meet the crash of the previous phase.
    if retry.status == 503 and f"connect to {service.killed}: Connection refused" in retry.detail:
        return True
    return retry.slot == service.stopping and (retry.status in (NOT_SENT, 503) or retry.problem == "not applied")


@pytest.mark.faults
def test_no_call_fails_and_none_is_applied_twice_while_all_nodes_are_replaced(folder):
    accounts = [f"user-{number}@example.com" for number in range(1_000 if build.is_sanitized() else 10_000)]
    chance, numbers = random.Random(1), itertools.count()
    transfers = ((account, ledger.Transfer(f"transfer-{next(numbers)}", chance.choice(accounts), chance.randint(1, 60)))
                 for account in itertools.cycle(accounts))
    with Postgres(folder) as database, keeping_evidence(folder, "replaced-nodes"):
        service = Service(folder, database)
        first = Phase("activation", service)
        first.run(first.make(itertools.islice(transfers, len(accounts))))
        assert not first.retries
        calls = list(first.calls)
        for slot, is_graceful in zip(SLOTS, (True, False, True)):
            phase = Phase(f"{'SIGTERM' if is_graceful else 'SIGKILL'} at slot {slot}", service)
            phase.run(phase.make_during(functools.partial(service.replace, slot, is_graceful), transfers))
            service.wait_until_settled()
            calls += phase.calls
            assert any(retry.slot == slot for retry in phase.retries), "no call has met the replacement"
            if is_graceful:
                assert [retry for retry in phase.retries if not is_harmless(retry, service)] == []

        eventually("all credits arrive", lambda: not database.sql(
            "SELECT id FROM goakt.messages UNION SELECT id FROM goakt.events WHERE position IS NULL LIMIT 1"), RECOVERY)
        last, feed = Phase("final reads", service), []
        last.run(last.make((account, None) for account in accounts))
        assert not last.retries
        assert ledger.read_feed(service.nodes[0], feed)
        if found := violations(calls + last.calls, feed, feed, {read.account: read.balance for read in last.calls}):
            pytest.fail("\n".join(found[:20]), pytrace=False)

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
from support import build, ledger, shop
from support.admin import NO_RESPONSE, NOT_SENT, request
from support.api import grain_path
from support.cluster import Cluster
from support.connections import Connections
from support.cursors import UNPUBLISHED
from support.ledger import Call, Outcome
from support.ports import free_ports
from support.postgres import Postgres
from support.tokens import SERVICE_TOKEN, service_flag
from support.waiting import DEADLINE, eventually

# Each slot is a port of api.listen, which a node takes over from its predecessor.
SLOTS = range(3)
CLIENTS = 128
RETRY_PAUSE = 0.05
# The clients saturate the machine, and a request that times out for that reason would cause a retry.
LONG_TIMEOUT = "--state.timeout=20s"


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

    def __init__(self, folder, database, *flags):
        # The flags of the nodes that start from now on.
        self.flags = flags
        self.database, self.ports = database, free_ports(len(SLOTS))
        self.cluster = Cluster(folder, 2 * len(SLOTS), LONG_TIMEOUT, service_flag(folder), "--cluster.minimum-peers-quorum=2",
                               "--remoting.trust-loopback=true")
        self.numbers = itertools.count()
        # The slot whose node has got SIGTERM in this phase.
        self.stopping = None
        # The remoting address of the node that was killed.
        self.killed = None
        self.nodes = [self.start(slot) for slot in SLOTS]
        self.wait_until_settled()

    def start(self, slot):
        return self.cluster.start(next(self.numbers), *self.flags, f"--api.listen=127.0.0.1:{self.ports[slot]}")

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
        self.calls, self.durations, self.retries = [], [], collections.Counter()

    async def was_applied(self, key):
        return key and await asyncio.to_thread(self.service.database.sql, f"SELECT 1 FROM goakt.replies WHERE key LIKE '%\t{key}'")

    async def ask(self, grain, message, key=None):
        """Retries as the guide advises. Returns the status and the document of the final response."""
        path, body = grain_path(grain) + "/ask", json.dumps(message).encode()
        headers = {"Authorization": f"Bearer {SERVICE_TOKEN}", "Request-Timeout": 1000 * DEADLINE // 2,
                   **({"Idempotency-Key": key} if key else {})}
        begin = time.monotonic()
        for slot in self.slots:
            status, document = await self.connections[slot].post(path, headers, body)
            if status not in (NOT_SENT, NO_RESPONSE, 503, 504):
                self.durations.append(time.monotonic() - begin)
                return status, document
            assert time.monotonic() < begin + RECOVERY, f"{message} to {grain} has failed at slot {slot}: {status} {document}"
            problem = document["code"] if document else str(status)
            if status == NO_RESPONSE and self.service.stopping == slot:
                problem = "applied" if await self.was_applied(key) else "not applied"
            self.retries[Retry(slot, status, problem, detail_of(document))] += 1
            await asyncio.sleep(RETRY_PAUSE)

    async def call(self, account, transfer):
        begin = time.monotonic()
        status, document = await self.ask(f"{ledger.KIND}/{account}", ledger.message(transfer), transfer and transfer.id)
        outcome, balance, problem = ledger.interpret(status, document)
        assert outcome in (Outcome.DONE, Outcome.REFUSED), f"{transfer or 'a read'} of {account} has failed: {status} {document}"
        self.calls.append(Call(account, transfer, begin, time.monotonic(), outcome, balance, problem))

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
        print(f"{self.name}: {len(self.durations)} calls in {time.monotonic() - begin:.1f} s, the slowest in "
              f"{max(self.durations):.1f} s; {self.retries.total()} retries", flush=True)
        for retry, count in self.retries.most_common():
            print(f"    {count} at slot {retry.slot}: {retry.status}, {retry.problem} {retry.detail}")


def is_harmless(retry, service):
    """A node that stops can close an idle connection just as a request is sent, but it must respond to each call that it has begun."""
    # Nodes cache locations until they notice a failure, so a call can still meet the crash of the previous phase.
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
        service = Service(folder, database, *ledger.node_flags(database.url))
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
            f"SELECT id FROM goakt.messages UNION {UNPUBLISHED} LIMIT 1"), RECOVERY)
        last, feed = Phase("final reads", service), []
        last.run(last.make((account, None) for account in accounts))
        assert not last.retries
        assert ledger.read_feed(service.nodes[0], feed)
        if found := violations(calls + last.calls, feed, feed, {read.account: read.balance for read in last.calls}):
            pytest.fail("\n".join(found[:20]), pytrace=False)


class Shoppers:
    """The load of a rolling update of tests/integration/shop_plugin, and what its grains must have afterwards."""

    def __init__(self, size):
        self.carts = [f"{shop.CART}/user-{number}" for number in range(size)]
        self.wishlists = [f"{shop.WISHLIST}/user-{number}" for number in range(size)]
        self.totals, self.labeled = collections.Counter(), set()
        self.chance, self.keys = random.Random(1), itertools.count()
        # Set when the first node with the second version is ready.
        self.use_new_features = False

    async def ask(self, phase, grain, message_type, **message):
        status, document = await phase.ask(grain, {"type": f"shop.{message_type}", "message": message}, f"key-{next(self.keys)}")
        assert status == 200, f"{message_type} to {grain} has failed: {status} {document}"
        return document["message"]

    async def add(self, phase, grain):
        before = self.totals[grain]
        total = await self.ask(phase, grain, "Add", amount=1)
        assert total["value"] > before, f"{grain} has lost a change"
        self.totals[grain] += 1

    async def act(self, phase):
        cart, choice = self.chance.choice(self.carts), self.chance.random()
        if not self.use_new_features or choice < 0.7:
            await self.add(phase, cart)
        elif choice < 0.8:
            assert (await self.ask(phase, cart, "SetLabel", label=cart))["label"] == cart
            self.labeled.add(cart)
        else:
            await self.add(phase, self.chance.choice(self.wishlists))

    async def shop_during(self, phase, event):
        """Each client makes a call at least. They leave time between their calls, so that the machine is not saturated."""
        running = asyncio.get_running_loop().run_in_executor(None, event)

        async def client():
            while True:
                await self.act(phase)
                if running.done():
                    return
                await asyncio.sleep(0.05)

        await asyncio.gather(running, *(client() for _ in range(8)))

    @staticmethod
    async def for_each(grains, visit):
        async def client(remaining):
            for grain in remaining:
                await visit(grain)

        remaining = iter(grains)
        await asyncio.gather(*(client(remaining) for _ in range(8)))


def without_defaults(events):
    return [(event["id"], {key: value for key, value in event["message"].items() if value}) for event in events]


@pytest.mark.faults
@pytest.mark.timeout(3600)
def test_a_rolling_update_with_new_types_fails_no_call_and_ends_with_even_shares(folder, pytestconfig):
    is_long = pytestconfig.getoption("update_seconds") is not None
    pause = pytestconfig.getoption("update_seconds") or 2
    shoppers = Shoppers(3_001 if is_long else 301)
    reminded = shoppers.carts[::10]
    with Postgres(folder) as database, keeping_evidence(folder, "rolling-update"):
        def flags(version):
            return *shop.node_flags(version, database), *(() if is_long else ("--cluster.grain-rebalance-delay=1s",))

        def run(name, work):
            phase = Phase(name, service)
            phase.run(work(phase))

        def update(slot):
            begin = time.time()
            service.replace(slot, is_graceful=True)
            restarts.append((begin, time.time()))
            shoppers.use_new_features = True
            service.wait_until_settled()
            time.sleep(pause)
            # The node of the last slot has the old version until the last step.
            if slot != SLOTS[-1]:
                shop.read_events(service.nodes[-1], through_old_node)

        def shares():
            return {kind: shop.grain_counts(service.nodes, kind) for kind in (shop.CART, shop.WISHLIST)}

        service, restarts, through_old_node = Service(folder, database, *flags(1)), [], []
        run("activation", lambda phase: shoppers.for_each(shoppers.carts, functools.partial(shoppers.add, phase)))
        run("reminders", lambda phase: shoppers.for_each(
            reminded, lambda cart: shoppers.ask(phase, cart, "Remind", delayMs=2_000, repeats=1_000_000)))
        service.flags = flags(2)
        for slot in SLOTS:
            run(f"update of slot {slot}", lambda phase, slot=slot: shoppers.shop_during(phase, functools.partial(update, slot)))

        async def check(phase, grain):
            total = await shoppers.ask(phase, grain, "Get")
            assert (total["value"], total["version"], total["label"]) == (
                shoppers.totals[grain], 2, grain if grain in shoppers.labeled else ""), grain

        run("spreading", lambda phase: shoppers.shop_during(phase, lambda: wait_for_none(
            lambda: [] if all(map(shop.is_even, shares().values())) else [f"the grains are {shares()}"])))
        print(f"the grains are {shares()}")
        run("final reads", lambda phase: shoppers.for_each(shoppers.carts + shoppers.wishlists, functools.partial(check, phase)))

        feed = []

        def has_all_events():
            shop.read_events(service.nodes[0], feed)
            recent = {event["actor"] for event in feed if int(event["message"].get("dueMs", 0)) > 1000 * restarts[-1][1]}
            return recent == set(reminded) and sum("amount" in event["message"] for event in feed) >= shoppers.totals.total()

        eventually("each reminder fires after the update", has_all_events, RECOVERY)
        assert sum("amount" in event["message"] for event in feed) == shoppers.totals.total()
        assert any(event["message"].get("currency") for event in through_old_node), "no old node has served a new event"
        assert without_defaults(through_old_node) == without_defaults(feed[:len(through_old_node)])

        delays = {False: [0], True: [0]}
        for message in (event["message"] for event in feed if "dueMs" in event["message"]):
            due, late = int(message["dueMs"]) / 1000, int(message["lateMs"]) / 1000
            delays[any(begin <= due + late and due <= end for begin, end in restarts)].append(late)
        print(f"{len(delays[False]) - 1} reminders were at most {max(delays[False]):.2f} s late, "
              f"and {len(delays[True]) - 1} during restarts at most {max(delays[True]):.2f} s")
        # Only an idle machine can keep this promise.
        assert not is_long or max(delays[False]) <= 1

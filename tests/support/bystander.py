"""An application that behaves well, and what it observes beside hostile workloads and a failing node."""
import asyncio
import collections
import dataclasses
import itertools
import math
import time
import typing

from support.shared_cluster import NODES, VICTIM
from support.waiting import DEADLINE

# The ways to call. "told" is a tell from an actor to a plain grain, followed by an ask that confirms its arrival.
PLAIN, DURABLE, TOLD, NAMED = WAYS = "plain", "durable", "told", "named"
# The guarantee excuses the activations that nodes refuse for lack of memory.
REFUSED = "503 overloaded"


class Target(typing.NamedTuple):
    """`home` is the node on which it starts."""
    way: str
    name: str
    home: int


@dataclasses.dataclass
class Call:
    """A call has either an `error`, or the node that has replied in `host`. Times are of time.monotonic()."""
    target: Target
    through: int
    begin: float
    end: float
    error: str = ""
    host: typing.Optional[int] = None


@dataclasses.dataclass(frozen=True)
class Plan:
    """Times are in seconds."""
    # The length of the first round, and of the second one after the failover.
    duration: float
    # The second round ends this long after the fault, even without a failover.
    limit: float
    # A method of SharedCluster.
    fault: str = "kill"
    # The factor by which the workloads are scaled.
    load: float = 1
    # The bystander's calls per second, and their timeout.
    rate: float = 100
    timeout: float = 2


@dataclasses.dataclass
class Round:
    """Leaves out the calls that the guarantee excuses. `errors` counts by way and cause, without the `refused` activations."""
    calls: int
    errors: dict
    refused: int
    p99: float
    findings: list

    @staticmethod
    def of(calls, findings):
        latencies = sorted(call.end - call.begin for call in calls) or [0]
        errors = collections.Counter(f"{call.target.way}: {call.error}" for call in calls if call.error not in ("", REFUSED))
        refused = sum(call.error == REFUSED for call in calls)
        return Round(len(calls), dict(errors), refused, latencies[math.ceil(0.99 * len(latencies)) - 1], findings)


@dataclasses.dataclass
class Outcome:
    """Times are in seconds after the fault."""
    rounds: list
    duplicates: list
    pauses: int
    crashes: int
    # When the last of the failed node's actors and grains replied from another node; None if one never did.
    failover: typing.Optional[float]
    # The latest begin and end of a failed call through a healthy node, even an excused one.
    last_error_begin: float
    last_error_end: float
    # What the workloads have counted.
    tally: dict

    def violations(self, with_errors=True):
        found = [f"round {number}: {count} calls failed, {error}" for number, each in enumerate(self.rounds, 1)
                 for error, count in each.errors.items() if with_errors or number == 1]
        found += [f"{name} ran twice" for name in self.duplicates]
        others = {"a healthy node paused": self.pauses, "a healthy node ended": self.crashes, "no failover": self.failover is None}
        return found + [text for text, has_happened in others.items() if has_happened]


class Bystander:
    """Calls each of its residents through each healthy node in turn. Every tenth call activates a new grain instead."""

    def __init__(self, cluster, timeout):
        self.cluster, self.timeout = cluster, timeout
        self.residents = [Target(way, f"{way}-{home}", home) for home in NODES for way in WAYS]
        self.turns = itertools.cycle(itertools.product(NODES, self.residents))
        self.tokens = itertools.count()
        self.calls, self.in_flight = [], set()

    async def settle_in(self):
        await self.cluster.spawn_on_each("relay", "bystander.relay")
        for target in self.residents:
            if target.way == NAMED:
                await self.cluster.spawn(target.home, target.name, "faults.witness", dependencies=[{"type": "faults.Origin", "text": "-"}])
            # The store can be too slow just after a join.
            end = time.monotonic() + DEADLINE
            while (call := await self.call(target, target.home)).error and time.monotonic() < end:
                await asyncio.sleep(0.1)
            assert call.host == target.home, call

    async def call(self, target, through):
        if target.way == TOLD:
            order = {"grain": f"bystander.plain/{target.name}", "token": next(self.tokens)}
            question = f"actors/relay-{through}", "google.protobuf.Struct", order
        else:
            folder = "actors" if target.way == NAMED else f"grains/bystander.{target.way}"
            question = f"{folder}/{target.name}", "google.protobuf.Empty", {}
        begin = time.monotonic()
        status, reply = await self.cluster.ask(through, *question, self.timeout)
        if status == 200:
            return Call(target, through, begin, time.monotonic(), host=int(reply.partition("/")[0]))
        return Call(target, through, begin, time.monotonic(), error=f"{status} {reply.get('errorType', reply['code'])}" if reply else str(status))

    async def next_call(self, count):
        if count % 10 == 9:
            through = self.cluster.healthy[count // 20 % len(self.cluster.healthy)]
            target = Target((PLAIN, DURABLE)[count // 10 % 2], f"new-{count}", through)
        else:
            through, target = next(turn for turn in self.turns if turn[0] in self.cluster.healthy)
        self.in_flight.add(count)
        self.calls.append(await self.call(target, through))
        self.in_flight.remove(count)

    async def wait_for_calls_in_flight(self):
        begun = set(self.in_flight)
        while begun & self.in_flight:
            await asyncio.sleep(0.02)

    def victims(self, fault):
        """Returns the residents that were on the victim at the time of the fault. Grains move when they are evicted or rebalanced."""
        hosts = {target: target.home for target in self.residents}
        hosts.update((call.target, call.host) for call in self.calls
                     if call.target in hosts and not call.error and (call.end < fault or call.host == VICTIM))
        return {target for target, host in hosts.items() if host == VICTIM}

    def failover_time(self, fault):
        """Returns when the last resident of the victim first replied from another node, or infinity."""
        return max(min((call.end for call in self.calls if call.end >= fault and call.target == target and call.host not in (None, VICTIM)),
                       default=math.inf) for target in self.victims(fault))

    def recovery_time(self, fault):
        """Returns the time of the failover, or that of a later error of a call to a resident of the victim."""
        victims = self.victims(fault)
        return max([self.failover_time(fault), *(call.end for call in self.calls if call.error not in ("", REFUSED) and call.target in victims)])


async def observe(cluster, workloads, plan):
    """Runs the bystander beside the workloads for a first round, and for a second one that begins with the fault."""
    bystander, tally = Bystander(cluster, plan.timeout), collections.Counter()
    running = [workload(cluster, plan.load, tally) for workload in workloads]

    async def advance_workloads():
        for workload in running:
            await anext(workload, None)

    async with cluster.clients():
        await bystander.settle_in()
        await advance_workloads()
        calling = cluster.repeat(plan.rate, bystander.next_call)
        await asyncio.sleep(plan.duration / 2)
        first_findings, _ = await asyncio.gather(cluster.findings(), asyncio.sleep(plan.duration / 2))
        # The fault would excuse a call that hangs because of the workload.
        await bystander.wait_for_calls_in_flight()

        await advance_workloads()
        fault = time.monotonic()
        getattr(cluster, plan.fault)()
        while time.monotonic() < min(bystander.recovery_time(fault) + plan.duration, fault + plan.limit):
            await asyncio.sleep(0.25)
        calling.cancel()
        second_findings = await cluster.findings()
        await bystander.wait_for_calls_in_flight()
        await advance_workloads()

    failover, victims = bystander.failover_time(fault), bystander.victims(fault)
    first = [call for call in bystander.calls if call.end < fault]
    second = [call for call in bystander.calls if call.end >= fault and call.through != VICTIM]
    unexcused = [call for call in second if call.target not in victims or call.begin > failover]
    failed = [call for call in second if call.error]
    return Outcome([Round.of(first, first_findings), Round.of(unexcused, second_findings)], cluster.duplicates(), cluster.pauses(),
                   cluster.crashes(), None if failover == math.inf else failover - fault,
                   max([fault, *(call.begin for call in failed)]) - fault, max([fault, *(call.end for call in failed)]) - fault, dict(tally))

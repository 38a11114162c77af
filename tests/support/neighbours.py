"""Hostile workloads for a SharedCluster.

A workload is an asynchronous generator. It starts its load and yields for the first round. It is resumed just before the fault,
and, if it yields again, after the second round. Its background work continues until then in any case. It scales its size by
`load`, and counts in `tally` what shows that it has run. To add one, write such a function and list it in WORKLOADS.
"""
import asyncio
import itertools
import json
import math
import time

from support.shared_cluster import NODES, VICTIM
from support.waiting import DEADLINE

# The default of system.blocking-threads.
BLOCKING_THREADS = 64
# Just below the default of api.max-body.
BODY_SIZE = 1_000_000


async def nothing(_cluster, _load, _tally):
    yield


async def flood(cluster, load, tally):
    """The second node sends 200 tells per second to each of 25 actors on the victim, which handle one and have room for 16."""
    receivers = math.ceil(25 * load)
    for number in range(receivers):
        await cluster.spawn(VICTIM, f"slow-{number}", "neighbour.slow")
    await cluster.spawn_on_each("producer", "neighbour.producer")

    async def produce(_):
        tally.update({"tells": await cluster.order(1, "producer", receivers=receivers, tells=20)})
    cluster.repeat(10, produce)
    yield


async def blocking_pool(cluster, _load, tally):
    """All threads of the blocking pool of each node are in calls that do not return, and as many calls wait."""
    await cluster.spawn_on_each("blocker", "neighbour.blocker")
    async with asyncio.timeout(DEADLINE):
        for number in NODES:
            await cluster.order(number, "blocker", calls=2 * BLOCKING_THREADS)
            while (running := await cluster.order(number, "blocker", calls=0)) < BLOCKING_THREADS:
                await asyncio.sleep(0.05)
            tally["blocked threads"] += running
    yield


async def retries(cluster, load, tally):
    """A grain on the first node gets 100 calls per second. It handles ten, and its callers give up after 200 ms."""
    grain = "grains/grains.counter/busy"

    async def call(count):
        through = cluster.healthy[count % len(cluster.healthy)]
        status, _ = await cluster.ask(through, grain, "grains.Add", {"pauseMs": round(100 / load)}, timeout=0.2)
        tally["calls answered" if status == 200 else "calls given up"] += 1
    await cluster.ask(0, grain, "grains.Add", {})
    cluster.repeat(100 * load, call)
    yield


async def cron(cluster, load, tally):
    """5,000 schedules that all nodes share are due at the begin of each round."""
    async def plan(**order):
        tally.update({"runs fired": sum(await asyncio.gather(*(cluster.order(number, "planner", **order) for number in cluster.healthy)))})

    await cluster.spawn_on_each("planner", "neighbour.planner")
    schedules = math.ceil(5000 * load)
    for _ in range(2):
        due = round(time.time()) + 2
        await plan(schedules=schedules, cron=time.strftime("%S %M %H * * ?", time.gmtime(due)))
        await asyncio.sleep(due - 0.2 - time.time())
        # The count of the victim would be lost with it.
        await plan(schedules=0)
        tally["runs due"] += schedules
        yield
    await plan(schedules=0)


def invalid_messages():
    """Returns texts for an api.Sample. The mistake is at the end if possible, so that all of the text is read."""
    keys = ",".join(f'"{number:07}":1' for number in range(BODY_SIZE // 12))
    return ['{"firstName":"' + "x" * BODY_SIZE,
            '{"extra":{' + keys + '},"unknown":1}',
            '{"parts":[' + "{}," * (BODY_SIZE // 3) + "1]}",
            '{"extra":{"deep":' + "[" * (BODY_SIZE // 2) + "]" * (BODY_SIZE // 2) + "}}",
            json.dumps({"any": {"@type": "type.googleapis.com/google.protobuf.FieldMask", "value": "a(" * (BODY_SIZE // 2)}}),
            '{"big":' + "9" * BODY_SIZE + "}"]


async def hostile_bodies(cluster, load, tally):
    """On each HTTP port of the first node, four clients that may call grains send invalid bodies of 1 MB, 50 ms apart."""
    bodies = [f'{{"type":"api.Sample","message":{text}}}'.encode() for text in invalid_messages()]

    async def send(port, connections):
        for body in itertools.cycle(bodies):
            status, _ = await connections.post("/v1/grains/tally/hostile/ask", {"Content-Type": "application/json"}, body)
            tally[f"{port} {status}"] += 1
            await asyncio.sleep(0.05 / load)
    for _ in range(math.ceil(4 * load)):
        cluster.in_background(send("api", cluster.api[0]))
        cluster.in_background(send("admin", cluster.admin[0]))
    yield


WORKLOADS = {"none": nothing, "flood": flood, "blocking-pool": blocking_pool, "retries": retries, "cron": cron, "bodies": hostile_bodies}

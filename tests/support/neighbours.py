"""Hostile workloads for a SharedCluster.

A workload is an asynchronous generator. It starts its load and yields for the first round. It is resumed just before the fault,
and, if it yields again, after the second round. Its background work continues until then in any case. It scales its size by
`load`, and counts in `tally` what shows that it has run. To add one, write such a function and list it in WORKLOADS.
"""
import asyncio
import contextlib
import itertools
import json
import math
import pathlib
import resource
import sys
import time
import typing

from support import build
from support.activities import CALLER, order_of
from support.admin import request
from support.backlogs import multiply_grains, multiply_reminder
from support.cursors import position_of
from support.service import Service
from support.shared_cluster import API_PORT, NODES, VICTIM, VIEWER_TOKEN
from support.waiting import DEADLINE

# The default of system.blocking-threads.
BLOCKING_THREADS = 64
# Just below the default of api.max-body.
BODY_SIZE = 1_000_000
LEDGER = "neighbour.ledger"
LISTED = "neighbour.listed"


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


async def work(cluster, number, name, pause_ms=0, timeout=DEADLINE):
    """Makes a ledger change its state through a node, and returns the status."""
    return (await cluster.ask(number, f"grains/{LEDGER}/{name}", "google.protobuf.Int32Value", pause_ms, timeout))[0]


async def spread(cluster, name, **order):
    """Makes a ledger on the first node send durable messages in one transaction. Returns their number, or 0 after an error."""
    status, reply = await cluster.ask(0, f"grains/{LEDGER}/{name}", "google.protobuf.Struct", order)
    return reply if status == 200 else 0


async def count_waiting(cluster, prefix):
    """Returns the number of durable messages and reminders for the ledgers whose names begin with `prefix`."""
    table = "goakt.messages" if cluster.database else "messages"
    return int((await asyncio.to_thread(cluster.sql, f"SELECT count(*) FROM {table} WHERE id LIKE '{LEDGER}/{prefix}%'"))[0][0])


async def reminders(cluster, load, tally):
    """The reminders of 100,000 inactive grains are due at once."""
    count = math.ceil(100_000 * load)
    status, problem = await cluster.ask(0, f"grains/{LEDGER}/reminded", "google.protobuf.Empty", {})
    assert status == 204, problem
    await asyncio.to_thread(multiply_reminder, cluster.sql, f"{LEDGER}/reminded", count, on_postgres=bool(cluster.database))
    tally["reminders due"] = count
    yield
    yield
    tally["reminders left"] = await count_waiting(cluster, "reminded_")  # any character, so not the original


async def backlog(cluster, load, tally):
    """100,000 durable messages wait for one grain, which needs 20 ms for each."""
    for _ in range(10):
        tally["messages queued"] += await spread(cluster, "backlog", to="behind", receivers=1, sends=math.ceil(10_000 * load), pause=20)
    assert tally["messages queued"], "no transaction has succeeded"
    yield
    yield
    tally["messages left"] = await count_waiting(cluster, "behind")


async def large_transactions(cluster, load, tally):
    """A grain commits one transaction after another, each with 10,000 durable messages for 100 grains."""
    async def commit():
        sent = await spread(cluster, "sender", to="sink", receivers=100, sends=math.ceil(10_000 * load), pause=0)
        tally["large transactions" if sent else "large transactions failed"] += 1

    async def keep_committing():
        while True:
            await asyncio.sleep(0.001 / load)
            await commit()
    await commit()
    assert tally["large transactions"], "the first transaction has failed"
    cluster.in_background(keep_committing())
    yield


async def locked_row(cluster, load, tally):
    """Another client of PostgreSQL has locked the row of a grain that gets 50 calls per second."""
    async def call(count):
        tally["calls to the locked row"] += 1
        await work(cluster, cluster.healthy[count % len(cluster.healthy)], "locked", timeout=2)
    assert await work(cluster, 0, "locked") == 200
    with cluster.database.holding(f"SELECT FROM goakt.actors WHERE id = '{LEDGER}/locked' FOR UPDATE"):
        cluster.repeat(max(50 * load, 1), call)
        yield
        yield


async def new_names(cluster, load, tally):
    """An actor on each node tells 30,000 new grains per second to keep 16 KiB, until they have told a million."""
    async def invent(number):
        for _ in range(100):
            begin = time.monotonic()
            if number in cluster.healthy:
                tally.update({"new names": await cluster.order(number, "namer", names=math.ceil(10_000 / len(NODES) * load), bytes=16_384)})
            await asyncio.sleep(begin + 1 / 9 - time.monotonic())
    await cluster.spawn_on_each("namer", "neighbour.namer")
    for number in NODES:
        cluster.in_background(invent(number))
    yield


async def crashing_request(cluster, _load, tally):
    """A request aborts the process of a grain on the victim. Its caller retries it at the other nodes, ten times per second."""
    async def retry(count):
        status = await work(cluster, cluster.healthy[count % len(cluster.healthy)], "crasher", pause_ms=-1, timeout=2)
        tally[f"retries {status}"] += 1
    assert await work(cluster, VICTIM, "crasher") == 200
    yield
    cluster.repeat(10, retry)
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


async def crowd(cluster, tally, behaviour, count, events_per_second, size):
    """Followers of one grain, on the first node. They have a process of their own, so that they do not slow the bystander's."""
    grain = f"grains/{LEDGER}/{behaviour}"
    clients = await asyncio.create_subprocess_exec(
        sys.executable, "-m", "support.followers", str(API_PORT), f"/v1/{grain}/events?last=0", str(count), behaviour,
        cwd=pathlib.Path(__file__).parents[1], stdout=asyncio.subprocess.PIPE, preexec_fn=cluster.hosts[0].enter)

    async def count_connections():
        try:
            while line := await clients.stdout.readline():
                tally[f"followers that {behaviour}"] += int(line)
            raise AssertionError("the followers have failed")
        finally:
            with contextlib.suppress(ProcessLookupError):
                clients.kill()
            await clients.wait()

    async def record(_):
        await cluster.ask(1, grain, "google.protobuf.StringValue", "x" * size)
    counting = cluster.in_background(count_connections())
    await record(0)
    while not tally[f"followers that {behaviour}"] and not counting.done():
        await asyncio.sleep(0.05)
    cluster.repeat(events_per_second, record)


async def stalled_followers(cluster, load, tally):
    """100 clients follow a grain that records 2 MB per second, and never read."""
    await crowd(cluster, tally, "stall", math.ceil(100 * load), 20, math.ceil(100_000 * load))
    yield


async def reconnecting_followers(cluster, load, tally):
    """10,000 clients follow a grain that records an event per second. They reconnect at once, a second after the last has connected."""
    await crowd(cluster, tally, "reconnect", math.ceil(10_000 * load), 1, 100)
    yield


async def until(condition):
    async with asyncio.timeout(DEADLINE):
        while not condition():
            await asyncio.sleep(0.05)


async def slow_service(cluster, load, tally):
    """Grains on all nodes start 200 activities per second, whose service takes five seconds, so 1,000 are in flight."""
    async def call(count):
        order = order_of(f"{service.url}/slow/5", count=math.ceil(20 * load))
        await cluster.ask(cluster.healthy[count % len(cluster.healthy)], f"grains/{CALLER}/{count}", "google.protobuf.Struct", order)
        tally["slow requests"] = len(service.requests)
    with Service(cluster.hosts[0].address, cluster.hosts[0].socket) as service:
        cluster.repeat(10, call)
        await until(lambda: tally["slow requests"] >= 1000 * load / 2)
        yield
        yield


async def projection_replay(cluster, load, tally):
    """A projection replays a feed of 200,000 events, and is reset whenever it has caught up."""
    events = math.ceil(10_000 * load)
    for number in range(20):
        status, problem = await cluster.ask(0, f"grains/source/{number}", "google.protobuf.UInt32Value", events)
        assert status == 204, problem
    position = 0

    async def keep_replaying():
        nonlocal position
        while True:
            status, seen = await asyncio.to_thread(request, cluster.nodes[0], "GET", "/v1/projections/sum")
            position = position_of(seen["cursor"]) if status == 200 else position
            if status == 200 and position >= 20 * events:
                status, _ = await asyncio.to_thread(request, cluster.nodes[0], "POST", "/v1/projections/sum/reset", {"force": False})
                tally["replays"] += status == 200
            await asyncio.sleep(0.1 if load >= 1 else 1)
    replaying = cluster.in_background(keep_replaying())
    # How long a replay takes depends on the other workloads, so only a standstill has a deadline.
    while not tally["replays"] and not replaying.done():
        before = position
        await until(lambda: position != before or tally["replays"] or replaying.done())
    yield


async def queries(cluster, load, tally):
    """On each node, four clients query 200,000 grains without a pause. Each condition matches half of them, and both match none."""
    for number, name in enumerate(("even", "odd")):
        status, problem = await cluster.ask(0, f"grains/{LISTED}/{name}", "google.protobuf.Field", {"name": name, "number": number})
        assert status in (200, 204), problem
    await asyncio.to_thread(multiply_grains, cluster.sql, LISTED, math.ceil(100_000 * load), on_postgres=bool(cluster.database))

    async def keep_querying(number):
        for parameters in itertools.cycle(("number=1&count=true", "number.gte=1&states=true", "number=1")):
            if number not in cluster.healthy:
                return
            status, _ = await cluster.api[number].get(f"/v1/grains/{LISTED}?name=even&{parameters}")
            tally[f"queries {status}"] += 1
            await asyncio.sleep(0.001 / load)
    for number, _ in itertools.product(NODES, range(math.ceil(4 * load))):
        cluster.in_background(keep_querying(number))
    await until(lambda: tally["queries 200"])
    yield


async def waiting_callers(cluster, load, tally):
    """On the first node, `api.max-calls` callers (4,096) wait for deferred replies that never come, which exceeds their share.

    Each disconnects after ten seconds, and calls again. With less load, up to 32 of them wait for the same reply.
    """
    _, settings = await asyncio.to_thread(request, cluster.nodes[0], "GET", "/v1/nodes/self/config")
    callers = next(int(one["value"]) for one in settings["items"] if one["key"] == "api.max-calls")
    grains = math.ceil(callers * max(load, 1 / 32))

    async def keep_waiting(number):
        await asyncio.sleep(number / 1000)
        while True:
            tally["waits begun"] += 1
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(10):
                    status, problem = await cluster.api[0].post(f"/v1/grains/till/{number % grains}/ask/api.Add",
                                                                {"Request-Timeout": 60_000, "Idempotency-Key": "wait"}, b"{}")
                    is_beyond_share = status == 429 and "wait for deferred replies" in problem["detail"]
                    tally["waits beyond the share" if is_beyond_share else f"waits {status}"] += 1
                    await asyncio.Future()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    for number in range(callers):
        cluster.in_background(keep_waiting(number))
    await until(lambda: tally["waits begun"] >= callers and tally["waits beyond the share"])
    yield


async def viewers(cluster, _load, tally):
    """A viewer wants 16 streams and 72 requests for the `top` of all nodes on the first node, whose probes must succeed.

    Its shares are 8 and 64.
    """
    admin = cluster.admin[0]

    async def keep_open(what, path, refusal):
        while True:
            reader, writer = await admin.take()
            with contextlib.closing(writer):
                # Without Via, the caller would also have the role of loopback.
                writer.write(f"GET {path} HTTP/1.1\r\nHost: localhost\r\nVia: 1.1 proxy\r\n"
                             f"Authorization: Bearer {VIEWER_TOKEN}\r\nConnection: close\r\n\r\n".encode())
                status = int((await reader.readline()).split()[1])
                tally[f"{what} {status}"] += 1
                rest = await reader.read()
                if status == 429 and refusal in rest:
                    tally[f"{what} beyond the share"] += 1
            await asyncio.sleep(0.1 if status == 200 else 1)

    async def probe(_):
        status, problem = await admin.get("/startupz?verbose")
        assert status == 200, (status, problem)
        tally["probes"] += 1
    cluster.repeat(2, probe)
    # The streams come first, because they can be opened only while the viewer may have further requests.
    for what, path, count, refusal in (("streams", "/v1/events?follow", 16, b"streams"),
                                       ("tops", "/v1/top?windowMs=5000&nodes=all", 72, b"requests are in progress")):
        for _ in range(count):
            cluster.in_background(keep_open(what, path, refusal))
        await until(lambda: tally[f"{what} beyond the share"] and tally["probes"])
    yield


class Workload(typing.NamedTuple):
    run: typing.Callable
    # The method of SharedCluster that begins the second round.
    fault: str = "kill"
    engines: tuple = ("sqlite", "postgres")
    # Further flags of the nodes.
    flags: tuple = ()
    # Further plugins of the nodes.
    plugins: tuple = ()

    def plugin_flags(self):
        return [f"--plugin={build.plugin(name)}" for name in self.plugins]


WORKLOADS = {
    "none": Workload(nothing),
    "flood": Workload(flood),
    "blocking-pool": Workload(blocking_pool),
    "reminders": Workload(reminders),
    "backlog": Workload(backlog),
    "transactions": Workload(large_transactions),
    "locked-row": Workload(locked_row, engines=("postgres",)),
    "retries": Workload(retries),
    # The limit stands for that of a container.
    "names": Workload(new_names, flags=("--system.memory.limit=512MiB",)),
    "cron": Workload(cron),
    "bodies": Workload(hostile_bodies),
    "stalled-followers": Workload(stalled_followers),
    "reconnects": Workload(reconnecting_followers),
    "slow-service": Workload(slow_service),
    "projection-replay": Workload(projection_replay, plugins=("projection_plugin",)),
    "queries": Workload(queries),
    "waiting-callers": Workload(waiting_callers),
    "viewers": Workload(viewers),
    "crash": Workload(crashing_request, fault="expect_crash"),
}

#!/usr/bin/python3
"""Measures how the costs of a member depend on the size of its cluster. Requires root, and a build with the plugins of the tests.

members  Nodes with TLS join one by one, from the URL of one database. The figures are for each node: its connections while the
         cluster is idle, the cost of a call while each node has a follower of a silent grain, the size of its batches under load,
         and its traffic in the minute after one member hangs.
joins    The same nodes join beside 3,000 active grains, which are then called through all nodes. The figures are for the whole
         cluster: the time and the CPU time until the last node has joined, and the connections to the three ports after the calls.
check    The time and the memory of `goaktctl cluster check`, on three nodes with a million grains and some duplicates. Requires wrk.

Each figure is measured once. The exit code is 1 if one of them misses its goal.
"""
import argparse
import asyncio
import contextlib
import itertools
import math
import pathlib
import random
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import million_grains
import series
import usage
from support import build
from support.admin import metric, request
from support.anchored import wait_until_united
from support.connections import Connections
from support.findings import findings
from support.map_client import MapClient
from support.metered_cluster import KIND, MeteredCluster, open_connections, traffic
from support.network import PORTS
from support.shared_cluster import API_PORT, NODES, SharedCluster

SIZES = 3, 12, 30
CALLERS, CALLS, DUPLICATES, ACTIVE_GRAINS = 64, 1000, 5, 3000
# All in seconds. Nodes repeat some checks for a minute after a change of the members, and the map's table is sent once a minute.
SETTLING, OBSERVATION, SAMPLE, LOAD = 65, 60, 5, 10
# The default timeout of goaktctl.
CHECK_TIMEOUT = 10


def figure(name, value, unit, goal=math.inf):
    """The goal is the highest acceptable value."""
    return series.Series(series.OURS, name, unit, [value]), goal


async def keep_calling(nodes, seconds):
    """Each caller has a grain of its own."""
    async def caller(number, connections):
        while time.monotonic() < end:
            await connections.post(f"/v1/grains/{KIND}/caller-{number}/ask/google.protobuf.StringValue", {}, b'"a"')

    end = time.monotonic() + seconds
    with contextlib.ExitStack() as stack:
        pools = [stack.enter_context(contextlib.closing(Connections(API_PORT, node.host.socket))) for node in nodes]
        await asyncio.gather(*map(caller, range(CALLERS), itertools.cycle(pools)))


def saves_per_batch(cluster, seconds):
    def totals():
        return cluster.total("goakt_state_batch_size_sum"), cluster.total("goakt_state_batch_size_count")

    before = totals()
    asyncio.run(keep_calling(cluster.nodes, seconds))
    saves, batches = (new - old for old, new in zip(before, totals(), strict=True))
    return saves / batches


def measure_size(cluster, name, scale):
    begin = time.monotonic()
    cluster.form_one_by_one()
    yield figure(f"{name}.formation", time.monotonic() - begin, "s", 60)

    time.sleep(scale * SETTLING)
    idle = traffic(cluster.nodes, scale * OBSERVATION)
    yield figure(f"{name}.idle.new-connections", idle.connections, "per second", 3)
    yield figure(f"{name}.idle.open-connections", statistics.mean(map(open_connections, cluster.nodes)), "connections")
    yield figure(f"{name}.idle.traffic", idle.bytes / 1000, "kB/s")

    rows, announcements = cluster.costs_beside_followers(round(scale * CALLS))
    yield figure(f"{name}.followers.feed-rows", rows, "per call", 2)
    yield figure(f"{name}.followers.announcements", announcements, "per call", 1)
    yield figure(f"{name}.batch", saves_per_batch(cluster, scale * LOAD), "saves")

    time.sleep(scale * LOAD)
    *others, victim = cluster.nodes
    victim.freeze()
    # These include the failover, in which each member gets the map's table twice.
    ratios = [traffic(others, SAMPLE).bytes / idle.bytes for _ in range(OBSERVATION // SAMPLE)]
    yield figure(f"{name}.hang.traffic", statistics.mean(ratios), "times that of an idle node", 2)
    yield figure(f"{name}.hang.peak", max(ratios), "times that of an idle node")


def measure_members(stack, options):
    for size in options.size or SIZES:
        with MeteredCluster(series.folder_on_disk(stack), size) as cluster:
            yield from measure_size(cluster, f"size.{size}", 0.2 if options.quick else 1)


async def call_at_random(nodes, numbers):
    """Calls the grains with these numbers, each through any node. Returns the number of calls that have failed."""
    async def caller(pools):
        paths = (f"/v1/grains/{KIND}/active-{number}/ask/google.protobuf.StringValue" for number in numbers)
        return sum([(await random.choice(pools).post(path, {}, b'"a"'))[0] != 204 for path in paths])

    with contextlib.ExitStack() as stack:
        pools = [stack.enter_context(contextlib.closing(Connections(API_PORT, node.host.socket))) for node in nodes]
        return sum(await asyncio.gather(*(caller(pools) for _ in range(CALLERS))))


def measure_joins_of(cluster, name, scale):
    grains = round(scale * ACTIVE_GRAINS)
    wait_until_united(cluster.add_member())
    assert asyncio.run(call_at_random(cluster.nodes, iter(range(grains)))) == 0
    begin = time.monotonic()
    while len(cluster.nodes) < len(cluster.hosts):
        cluster.add_member()
    wait_until_united(*cluster.nodes)
    yield figure(f"{name}.formation", time.monotonic() - begin, "s", 60)
    yield figure(f"{name}.cpu", usage.cpu_nanoseconds(*cluster.nodes) / 1e9, "s")

    end = time.monotonic() + scale * LOAD
    numbers = (random.randrange(grains) for _ in iter(lambda: time.monotonic() < end, False))
    yield figure(f"{name}.failed-calls", asyncio.run(call_at_random(cluster.nodes, numbers)), "calls", 0)
    counts = cluster.connections()
    pairs = len(cluster.nodes) * (len(cluster.nodes) - 1)
    for port, count in counts.items():
        yield figure(f"{name}.connections.{port}", count / pairs, "from each member to each other")
    yield figure(f"{name}.connections", counts.total(), "connections", 3 * pairs)


def measure_joins(stack, options):
    for size in options.size or SIZES:
        with MeteredCluster(series.folder_on_disk(stack), size, moves_grains=True) as cluster:
            yield from measure_joins_of(cluster, f"joins.{size}", 0.2 if options.quick else 1)


def plant_duplicate(cluster, grain):
    """Deletes the record of a grain of the first node, and calls it on the second. It takes the nodes some seconds to notice that."""
    with MapClient(PORTS["map"], cluster.hosts[0]) as client:
        assert client.ask("dm.del", "goakt.dmap", f"grains::{grain}") == 1
    assert request(cluster.nodes[1], "POST", f"/v1/grains/{grain}/ask", {"type": "google.protobuf.Empty", "message": {}})[0] == 200


def measure_check(stack, options):
    cluster = SharedCluster(stack, series.folder_on_disk(stack), "map", engine="sqlite")
    grains = 30_000 if options.quick else options.grains
    million_grains.activate(cluster, grains)
    time.sleep(SETTLING)
    memory = [million_grains.memory_of(node, "VmRSS") for node in cluster.nodes]
    for node in cluster.nodes:
        pathlib.Path(f"/proc/{node.process.pid}/clear_refs").write_text("5", encoding="ascii")  # Resets the peak.
    for number in range(DUPLICATES):
        plant_duplicate(cluster, f"{million_grains.KIND}/idle-0-{grains // len(NODES) // 2 + number}")

    cluster.nodes[0].environment["GOAKTCTL_TIMEOUT"] = "1m"  # A miss is a figure, too.
    begin = time.monotonic()
    found = sum(finding["check"] == "duplicate" for finding in findings(cluster.nodes[0]))
    yield figure("check.time", time.monotonic() - begin, "s", CHECK_TIMEOUT)
    added = max(million_grains.memory_of(node, "VmHWM") - before for node, before in zip(cluster.nodes, memory, strict=True))
    yield figure("check.memory", added / 1e6, "MB", 50)
    remaining = DUPLICATES - sum(metric(node, "goakt_duplicates_stopped_total") for node in cluster.nodes)
    assert found or remaining, "the nodes have stopped all duplicates before the check could find one"
    yield figure("check.missed", max(0, remaining - found), f"of {max(found, remaining):.0f} duplicates", 0)


WORKLOADS = {"members": measure_members, "joins": measure_joins, "check": measure_check}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--only", choices=WORKLOADS, action="append", help="only this workload; can be repeated (default: all)")
    add("--size", metavar="N", type=int, action="append", help="the number of members; can be repeated (default: 3, 12 and 30)")
    add("--grains", metavar="N", type=int, default=1_000_000, help="the number of grains for the check (default: a million)")
    options = series.parse_options(parser)
    build.folder = options.build
    has_missed = False
    for name in options.only or WORKLOADS:
        with contextlib.ExitStack() as stack:
            for measured, goal in WORKLOADS[name](stack, options):
                has_missed |= measured.median > goal
                print(f"{measured.name:<38}{measured.text(digits=2)} {measured.unit}",
                      f"(MISSED: the goal is {goal})" if measured.median > goal else "", flush=True)
                series.save(options, [measured])
    return int(has_missed)


if __name__ == "__main__":
    sys.exit(main())

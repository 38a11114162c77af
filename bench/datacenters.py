#!/usr/bin/python3
"""Measures two datacenters that share a store, 40 ms apart. Requires root, and a build with the plugins of the tests.

Each has one node and a server of PostgreSQL. Replication is asynchronous, so that it is no part of any call.

calls       The median time of a call that commits: without a standby, beside one, and through it.
evacuation  The time of `dc drain --to` with --count active grains, and the time until a call first succeeds in the target.
promotion   A datacenter is lost, and the other server is promoted. The time from then until the first call succeeds, and the part
            of it that follows the end of the lease, which is when the store names the new datacenter.
"""
import argparse
import asyncio
import concurrent.futures
import contextlib
import json
import pathlib
import statistics
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series
from support import build, ledger, shop
from support.connections import Connections
from support.ledger import KIND, TALLY, Transfer
from support.standby import API_PORT, World, api_of_a_service
from support.tokens import SERVICE_TOKEN
from support.waiting import eventually

CLIENTS, WARM_UP = 128, 20
# In seconds.
POLL, GIVE_UP = 0.05, 600


def new_world(stack):
    return stack.enter_context(World(series.folder_on_disk(stack), is_synchronous=False))


def median_call(datacenter, count):
    """Returns milliseconds. The account pays nothing, so it can do that any number of times."""
    body = json.dumps(ledger.message(Transfer("", "bob", 0)))
    with datacenter.hosts[0].entered(), contextlib.closing(api_of_a_service().connect()) as connection:
        def call():
            begin = time.monotonic()
            connection.request("POST", f"/v1/grains/{KIND}/alice/ask", body.encode(), {"Content-Type": "application/json"})
            response = connection.getresponse()
            text = response.read()
            assert response.status == 200, text
            return 1000 * (time.monotonic() - begin)
        eventually("the account works", call)
        return statistics.median([call() for _ in range(WARM_UP + count)][WARM_UP:])


def measure_calls(stack, options):
    world, count = new_world(stack), 30 if options.quick else 500
    fra, nyc = world.datacenters
    fra.start()
    alone = median_call(fra, count)
    nyc.start()
    world.wait_until_served_by(fra)
    beside, through = median_call(fra, count), median_call(nyc, count)
    return {"call.alone": (alone, "ms"), "call.beside-standby": (beside, "ms"), "call.through-standby": (through, "ms"),
            "call.through-standby.added": ((through - beside) / (1000 * world.round_trip), "round trips")}


async def activate(host, count):
    async def client():
        for number in numbers:
            while (await connections.post(f"/v1/grains/{KIND}/{number}/ask", headers, body))[0] != 200:
                await asyncio.sleep(0.1)

    numbers, body = iter(range(count)), json.dumps(ledger.message(None)).encode()
    headers = {"Authorization": f"Bearer {SERVICE_TOKEN}"}
    with contextlib.closing(Connections(API_PORT, host.socket)) as connections:
        await asyncio.gather(*(client() for _ in range(CLIENTS)))


def moment_of(condition):
    """eventually() would look less often as time passes."""
    end = time.monotonic() + GIVE_UP
    while not condition():
        assert time.monotonic() < end
        time.sleep(POLL)
    return time.monotonic()


def commits(node):
    return ledger.ask_tally(node, "probe", "other", 1, timeout=1)


def run_to_end(node, *words):
    subprocess.run([build.goaktctl(), *words, "--yes"], env=node.environment, stdout=subprocess.DEVNULL, timeout=GIVE_UP, check=True)
    return time.monotonic()


def measure_evacuation(stack, options):
    world, count = new_world(stack), min(options.count, 1000) if options.quick else options.count
    fra, nyc = world.start()
    asyncio.run(activate(fra.hosts[0], count))
    assert (active := shop.grain_counts(fra.nodes, KIND)) == [count], f"only {active} grains are still active"
    with concurrent.futures.ThreadPoolExecutor() as pool:
        begin = time.monotonic()
        command = pool.submit(run_to_end, fra.node, "dc", "drain", "fra", "--to", "nyc")
        served = moment_of(lambda: (command.done() and not command.result()) or (commits(nyc.node) and nyc.grains(TALLY)))
        return {"evacuation": (command.result() - begin, "s"), "evacuation.first-call": (served - begin, "s")}


def measure_promotion(stack, _options):
    world = new_world(stack)
    fra, nyc = world.start()
    eventually("a call succeeds", lambda: commits(nyc.node))
    nyc.database.catch_up_with(fra.database)
    fra.lose()
    # No operator is faster, and the node has noticed the loss by then.
    time.sleep(10)
    world.promote_database(nyc)
    begin = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        command = pool.submit(run_to_end, nyc.node, "dc", "promote", "nyc")
        served = pool.submit(moment_of, lambda: (command.done() and not command.result()) or commits(nyc.node))
        taken = moment_of(lambda: served.done() or world.primary.sql("SELECT datacenter FROM goakt.meta") == "nyc")
        return {"promotion.first-call": (served.result() - begin, "s"), "promotion.first-call.after-lease": (served.result() - taken, "s")}


WORKLOADS = {"calls": measure_calls, "evacuation": measure_evacuation, "promotion": measure_promotion}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=WORKLOADS, action="append", help="only this workload; can be repeated (default: all)")
    parser.add_argument("--count", metavar="N", type=int, default=100_000, help="the number of grains to evacuate (default: 100000)")
    options = series.parse_options(parser)
    build.folder = options.build
    for workload in options.only or WORKLOADS:
        figures = {}
        for _ in series.repetitions(options):
            with contextlib.ExitStack() as stack:
                for name, (value, unit) in WORKLOADS[workload](stack, options).items():
                    figures.setdefault(name, series.Series(series.OURS, f"datacenters.{name}", unit)).values.append(value)
        for figure in figures.values():
            print(f"{figure.name:<48}{figure.text(digits=2)} {figure.unit}", flush=True)
        series.save(options, figures.values())


if __name__ == "__main__":
    main()

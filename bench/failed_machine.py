#!/usr/bin/python3
"""Measures what the failure of machines costs a cluster on PostgreSQL. Requires root, and a build with the plugins of the tests.

calls       The time from the failure of the oldest nodes until the last error. Clients call a durable grain of each node, and a new one,
            through a survivor. A call fails unless it succeeds within a second.
membership  The requests with which an idle member renews the store lease and finds the others.
reminders   How soon the reminders of a failed machine's grains run again. One of three nodes has all grains. It is frozen just before
            their reminders become due, so it closes no connection.
"""
import argparse
import asyncio
import concurrent.futures
import contextlib
import itertools
import json
import pathlib
import signal
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series
from support import build, shop
from support.anchored import AnchoredCluster, Machine
from support.cluster import Cluster
from support.connections import Connections
from support.ledger import ask_tally
from support.ports import free_ports
from support.postgres import Postgres
from support.waiting import eventually

FAULTS = {"kill": Machine.kill, "freeze": Machine.freeze, "power-off": Machine.power_off}
# The nodes that fail, the size of the cluster, and its flags. The others are compared with the first.
LOSSES = {"keep-majority": (1, 3, "--cluster.split-brain.strategy=keep-majority"), "1-of-3": (1, 3), "1-of-2": (1, 2), "2-of-3": (2, 3),
          "4-of-5": (4, 5)}
# All in seconds. The failover is over when no call has failed for QUIET.
CALL_INTERVAL, CALL_TIMEOUT, QUIET, GIVE_UP, IDLE = 0.1, 1, 8, 120, 30


def seconds_until_last_error(fault, lost, size, *flags):
    def call(grain):
        if not ask_tally(nodes[-1], grain, timeout=CALL_TIMEOUT):
            errors.append(time.monotonic() - failure)

    with contextlib.ExitStack() as stack:
        nodes = stack.enter_context(AnchoredCluster(series.folder_on_disk(stack), *flags)).form(size)
        for node in nodes:
            eventually("the grain is active", lambda node=node: ask_tally(node, node.name) and ask_tally(nodes[-1], node.name))
        time.sleep(QUIET)
        errors, failure = [0], time.monotonic()
        for node in nodes[:lost]:
            fault(node)
        # No call waits for another one, so that the load is steady.
        with concurrent.futures.ThreadPoolExecutor(100) as pool:
            while (elapsed := time.monotonic() - failure) < max(errors) + QUIET:
                assert elapsed < GIVE_UP, "the calls keep failing"
                pool.map(call, [*(node.name for node in nodes), f"new-{time.monotonic_ns()}"])
                time.sleep(CALL_INTERVAL)
        # This tells an outage from a few slow calls on a busy machine.
        print("failed calls in each second:", *(sum(int(each) == second for each in errors[1:]) for second in range(int(max(errors)) + 1)),
              file=sys.stderr)
        return max(errors)


def measure_calls(_stack, options):
    reference = None
    for fault, loss in itertools.product(options.fault or FAULTS, [each for each in LOSSES if each in (options.loss or LOSSES)]):
        figure = series.Series(series.OURS, f"failover.{fault}.{loss}", "s",
                               [seconds_until_last_error(FAULTS[fault], *LOSSES[loss]) for _ in series.repetitions(options)])
        yield figure
        if loss == "keep-majority":
            reference = figure.median
        elif reference is not None:
            yield series.Series(series.OURS, f"{figure.name}.added", "s", [value - reference for value in figure.values])


def measure_membership(stack, _options):
    def last_requests():
        """Returns the number and the time of each node's last request. Whole intervals lie between two such results."""
        query = "SELECT json_agg(ARRAY[serial, extract(epoch FROM seen_at)] ORDER BY process) FROM goakt.lease_exchanges"
        return json.loads(cluster.database.sql(query))

    cluster = stack.enter_context(AnchoredCluster(series.folder_on_disk(stack)))
    cluster.form(3)
    time.sleep(QUIET)
    first = last_requests()
    time.sleep(IDLE)
    rates = [(after - before) / (end - begin) for (before, begin), (after, end) in zip(first, last_requests(), strict=True)]
    yield series.Series(series.OURS, "membership.requests", "per node and second", rates)


async def set_reminders(port, count, due):
    async def remind(number):
        assert time.time() < due, f"only {number} reminders were set within --lead"
        body = json.dumps({"type": "shop.Remind", "message": {"delayMs": int(1000 * (due - time.time()))}}).encode()
        return (await connections.post(f"/v1/grains/{shop.CART}/{number}/ask", {}, body))[0] == 200

    async def client():
        for number in numbers:
            while not await remind(number):
                await asyncio.sleep(0.1)

    numbers = iter(range(count))
    with contextlib.closing(Connections(port)) as connections:
        await asyncio.gather(*(client() for _ in range(128)))


def measure_reminders(stack, options):
    folder = series.folder_on_disk(stack)
    database = stack.enter_context(Postgres(folder))
    cluster = Cluster(folder, 3, *shop.node_flags(1, database), "--remoting.insecure=true", "--cluster.grain-rebalance-rate=0",
                      "--cluster.balance-work=false")
    ports = free_ports(3)
    *survivors, victim = [stack.enter_context(cluster.start(number, f"--api.listen=127.0.0.1:{port}")).ready()
                          for number, port in enumerate(ports)]
    cluster.settled()
    failure = time.time() + options.lead
    asyncio.run(set_reminders(ports[-1], options.count, failure + 0.5))
    assert time.time() < failure, "setting the reminders has taken longer than --lead"
    assert shop.grain_counts([victim], shop.CART) == [options.count]
    time.sleep(failure - time.time())
    victim.send(signal.SIGSTOP)

    # Each reminder commits one event.
    for name, count in (("first", 1), ("half", options.count // 2), ("all", options.count)):
        eventually(name, lambda count=count: int(database.sql("SELECT count(*) FROM goakt.events")) >= count, deadline=600)
        yield series.Series(series.OURS, f"failover.reminders.{name}", "s", [time.time() - failure])
    print(f"the survivors have {shop.grain_counts(survivors, shop.CART)} grains")


WORKLOADS = {"calls": measure_calls, "membership": measure_membership, "reminders": measure_reminders}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--only", choices=WORKLOADS, action="append", help="only this workload; can be repeated (default: all)")
    add("--fault", choices=FAULTS, action="append", help="only this fault in the workload calls; can be repeated (default: all)")
    add("--loss", choices=LOSSES, action="append", help="only this loss in the workload calls; can be repeated (default: all)")
    add("--count", metavar="N", type=int, default=10_000, help="the number of grains with reminders (default: 10000)")
    add("--lead", metavar="SECONDS", type=float, default=60, help="the time for setting the reminders (default: 60)")
    options = series.parse_options(parser)
    build.folder = options.build
    for name in options.only or WORKLOADS:
        with contextlib.ExitStack() as stack:
            for figure in WORKLOADS[name](stack, options):
                print(f"{figure.name:<38}{figure.text(digits=2)} {figure.unit}", flush=True)
                series.save(options, [figure])


if __name__ == "__main__":
    main()

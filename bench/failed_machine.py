"""PYTHONPATH=tests /usr/bin/python3 bench/failed_machine.py [--build DIR] [--count N] [--lead SECONDS]

Measures how soon the reminders of a failed machine's grains run again. One of three nodes on PostgreSQL has all grains. It is frozen just
before their reminders become due, so it closes no connection. Requires a build with the plugins of the tests.
"""
import argparse
import asyncio
import contextlib
import json
import pathlib
import signal
import tempfile
import time

from support import build, shop
from support.cluster import Cluster
from support.connections import Connections
from support.ports import free_ports
from support.postgres import Postgres
from support.waiting import eventually

# The documented time until the others take over, and the goal from then on.
TAKEOVER, GOAL = 6, 15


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


def measure(stack, folder, options):
    database = stack.enter_context(Postgres(folder))
    cluster = Cluster(folder, 3, *shop.node_flags(1, database), "--remoting.insecure=true", "--cluster.grain-rebalance-rate=0")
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
    for name, count in (("the first reminder", 1), ("half of the reminders", options.count // 2), (f"all {options.count}", options.count)):
        eventually(name, lambda count=count: int(database.sql("SELECT count(*) FROM goakt.events")) >= count, deadline=600)
        print(f"{name}: {time.time() - failure:.1f} s after the failure")
    print(f"the goal is {TAKEOVER + GOAL} s; the survivors have {shop.grain_counts(survivors, shop.CART)} grains")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=lambda text: pathlib.Path(text).absolute(), default=build.folder,
        help="the build folder (default: build/dev)")
    add("--count", metavar="N", type=int, default=10_000, help="the number of grains (default: 10000)")
    add("--lead", metavar="SECONDS", type=float, default=60, help="the time for setting the reminders (default: 60)")
    options = parser.parse_args()
    build.folder = options.build
    with tempfile.TemporaryDirectory(prefix="goakt-") as folder, contextlib.ExitStack() as stack:
        measure(stack, pathlib.Path(folder), options)


if __name__ == "__main__":
    main()

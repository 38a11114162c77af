"""PYTHONPATH=tests /usr/bin/python3 bench/due_reminders.py [--build DIR] [--count N] [--nodes N] [--postgres] [--cores FRACTION]

Measures how long a cluster takes for reminders of inactive grains that are all due at once, and what a bystander sees meanwhile:
the time of its first calls to new grains, and how late its own reminders are. Requires a build with the plugins of the tests.
"""
import argparse
import contextlib
import itertools
import pathlib
import signal
import sqlite3
import tempfile
import threading
import time

from support import build
from support.admin import metric, request
from support.backlogs import multiply_reminder
from support.cluster import Cluster, wait_for_members, wait_for_partitions
from support.postgres import Postgres
from support.shared_cluster import PAUSE_MESSAGES

KIND = "durable.counter"


def call(node, name, kind, /, **message):
    """Returns the status and the value of the reply."""
    status, document = request(node, "POST", f"/v1/grains/{KIND}/{name}/ask",
                               {"type": f"durable.{kind}", "message": message, "timeoutMs": 5_000})
    return status, document["message"].get("value", 0) if status == 200 else None


def throttle(stack, nodes, cores):
    """Lets the nodes run for that share of each 100 ms, as a CPU quota does."""
    def run():
        while not ended.is_set():
            for number, share in ((signal.SIGSTOP, 1 - cores), (signal.SIGCONT, cores)):
                for node in nodes:
                    node.send(number)
                time.sleep(share / 10)
    ended, thread = threading.Event(), threading.Thread(target=run)
    thread.start()
    stack.callback(thread.join)
    stack.callback(ended.set)


def watch(nodes, ended, seen):
    """Sets a reminder at one new grain after the other, and waits for it."""
    for number in itertools.count():
        node, began = nodes[number % len(nodes)], time.monotonic()
        if ended.is_set():
            return
        if call(node, f"bystander{number}", "Remind", name="r", delayMs=100, amount=1)[0] != 200:
            seen["errors"].append(number)
            continue
        committed = time.monotonic()
        seen["calls"].append(committed - began)
        while call(node, f"bystander{number}", "Get")[1] != 1 and not ended.wait(0.05):
            pass
        seen["lateness"].append(time.monotonic() - committed - 0.1)


def open_store(stack, folder, on_postgres):
    """Returns the flags of the nodes, and a function that runs a statement."""
    if on_postgres:
        server = stack.enter_context(Postgres(folder))
        return (("--state.engine=postgres", f"--state.postgres.url={server.url}"),
                lambda statement: [line.split("|") for line in server.sql(statement).splitlines()])
    database = stack.enter_context(contextlib.closing(sqlite3.connect(folder / "state.db", timeout=60, isolation_level=None)))
    return (f"--state.sqlite.path={folder}/state.db",), lambda statement: database.execute(statement).fetchall()


def measure(stack, folder, options):
    flags, run = open_store(stack, folder, options.postgres)
    messages = "goakt.messages" if options.postgres else "messages"
    cluster = Cluster(folder, options.nodes, f"--plugin={build.plugin('durable_plugin')}", "--remoting.insecure=true", *flags)
    cluster.seeds = cluster.gossip[:1]
    nodes = [stack.enter_context(cluster.start(number)).ready() for number in range(options.nodes)]
    wait_for_members(nodes[0], [cluster.id(number) for number in range(options.nodes)])
    wait_for_partitions(*nodes)
    assert call(nodes[0], "many", "Remind", name="r", delayMs=3_600_000, amount=1)[0] == 200
    multiply_reminder(run, f"{KIND}/many", options.count, options.postgres)
    if options.cores < 1:
        throttle(stack, nodes, options.cores)

    began, ended, seen = time.monotonic(), threading.Event(), {"calls": [], "lateness": [], "errors": []}
    bystander = threading.Thread(target=watch, args=(nodes, ended, seen))
    bystander.start()
    backlog = f"FROM {messages} WHERE id > '{KIND}/many' AND id < '{KIND}/manz'"
    while run(f"SELECT 1 {backlog} LIMIT 1") and time.monotonic() - began < options.limit:
        time.sleep(0.25)
    took, left = time.monotonic() - began, int(run(f"SELECT count(*) {backlog}")[0][0])
    ended.set()
    bystander.join()
    print(f"{options.count - left} of {options.count} reminders in {took:.1f} s")
    print("active grains of each node:", *(int(metric(node, f'goakt_grains{{kind="{KIND}"}}')) for node in nodes))
    print(f"bystander: {len(seen['calls'])} first calls, the slowest in {max(seen['calls'], default=0):.2f} s; {len(seen['errors'])} errors; "
          f"reminders at most {max(seen['lateness'], default=0):.2f} s late")
    print("pauses:", sum(len(node.lines(message)) for node in nodes for message in PAUSE_MESSAGES))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--build", metavar="DIR", type=lambda text: pathlib.Path(text).absolute(), default=build.folder,
        help="the build folder (default: build/dev)")
    add("--count", metavar="N", type=int, default=100_000, help="the number of reminders (default: 100000)")
    add("--nodes", metavar="N", type=int, default=2, help="the number of nodes (default: 2)")
    add("--postgres", action="store_true", help="uses PostgreSQL instead of SQLite")
    add("--cores", metavar="FRACTION", type=float, default=1, help="stops the nodes for the rest of each 100 ms")
    add("--limit", metavar="SECONDS", type=float, default=600, help="gives up after this time (default: 600)")
    options = parser.parse_args()
    build.folder = options.build
    with tempfile.TemporaryDirectory(prefix="goakt-") as folder, contextlib.ExitStack() as stack:
        measure(stack, pathlib.Path(folder), options)


if __name__ == "__main__":
    main()

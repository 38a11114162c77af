"""PYTHONPATH=tests /usr/bin/python3 bench/live_clients.py [--build DIR] [--followers N] [--samples N] [--postgres]

Measures the push of events to HTTP clients in a cluster of two nodes: the grains run on the first, and their followers are connected
to the second. Requires a build with the plugins of the tests, and a hard limit of 20,000 open files. The exit code is 1 if a follower
has missed an event, has got one twice, or was refused.
"""
import argparse
import contextlib
import os
import pathlib
import re
import statistics
import sys
import tempfile
import time

from support import build
from support.admin import metric
from support.api import Api, grain_path
from support.cluster import Cluster, wait_for_members, wait_for_partitions
from support.followers import Crowd, Follower
from support.ports import free_ports
from support.postgres import Postgres
from support.waiting import eventually

KIND = "neighbour.ledger"
IDLE_SECONDS = 15


def row(what, value):
    print(f"| {what} | {value} |", flush=True)


def resident(node):
    return 1024 * int(re.search(r"VmRSS:\s*(\d+)", pathlib.Path(f"/proc/{node.process.pid}/status").read_text(encoding="ascii"))[1])


def cpu_seconds(node):
    fields = pathlib.Path(f"/proc/{node.process.pid}/stat").read_text(encoding="ascii").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def reads(node):
    return int(metric(node, "goakt_api_event_reads_total"))


def requests(node):
    """Returns the number of all requests that the node has sent to its database."""
    return reads(node) + metric(node, "goakt_state_request_seconds_count")


def say(connection, name):
    connection.request("POST", f"/v1/grains/{KIND}/{name}/ask/google.protobuf.StringValue", '"hello"', {"Content-Type": "application/json"})
    response = connection.getresponse()
    assert (response.status, response.read()) == (204, b"")


def measure_latency(writer, api, samples):
    """The commit lies between the request and its response, so the time from the request is an upper bound."""
    from_request, from_response = [], []
    with Follower(api, f"{KIND}/latency") as follower:
        for number in range(1, samples + 1):
            time.sleep(0.02)
            begin = time.perf_counter()
            say(writer, "latency")
            responded = time.perf_counter()
            assert follower.numbers(1) == [number]
            from_request.append(time.perf_counter() - begin)
            from_response.append(time.perf_counter() - responded)
    for since, times in (("request", from_request), ("response", from_response)):
        row(f"From the {since} of the call to the event on another node: median, 99th percentile",
            f"{1000 * statistics.median(times):.1f} ms, {1000 * statistics.quantiles(times, n=100)[98]:.1f} ms")


@contextlib.contextmanager
def following(node, api, names):
    crowd = Crowd(api.port, [f"{grain_path(f'{KIND}/{name}')}/events" for name in names])
    crowd.connect()
    yield crowd
    crowd.close()
    eventually("the followers have gone", lambda: metric(node, "goakt_api_followers") == 0)
    assert crowd.failures == 0, f"{crowd.failures} attempts to connect have failed"


def measure_idle(node, what):
    time.sleep(3)
    before, cpu = requests(node), cpu_seconds(node)
    time.sleep(IDLE_SECONDS)
    row(f"{what}: requests to the database, CPU",
        f"{(requests(node) - before) / IDLE_SECONDS:.1f}/s, {100 * (cpu_seconds(node) - cpu) / IDLE_SECONDS:.1f} %")


def measure_crowds(writer, node, api, count):
    with following(node, api, ["quiet"]):
        measure_idle(node, "1 idle follower")
    before = resident(node)
    with following(node, api, [f"quiet{number}" for number in range(count)]):
        measure_idle(node, f"{count:,} idle followers of as many grains")
        row("Memory of the process for each of them", f"{(resident(node) - before) / count / 1000:.1f} kB")
    with following(node, api, ["popular"] * count) as crowd:
        measure_idle(node, f"{count:,} idle followers of one grain")
        writer.close()
        before, begin = reads(node), time.perf_counter()
        say(writer, "popular")
        crowd.read_until(lambda client: client.numbers == [1])
        row("One event to all of them: time until the last has it, reads", f"{time.perf_counter() - begin:.2f} s, {reads(node) - before}")
        crowd.close()
        eventually("the followers have gone", lambda: metric(node, "goakt_api_followers") == 0)
        say(writer, "popular")
        before, begin = reads(node), time.perf_counter()
        crowd.connect()
        crowd.read_until(lambda client: client.numbers == [1, 2])
        row("All reconnect at once: time until the last has caught up, reads", f"{time.perf_counter() - begin:.2f} s, {reads(node) - before}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", metavar="DIR", type=lambda text: pathlib.Path(text).absolute(), default=build.folder,
                        help="the build folder (default: build/dev)")
    parser.add_argument("--followers", metavar="N", type=int, default=10_000, help="the size of the crowds (default: 10000)")
    parser.add_argument("--samples", metavar="N", type=int, default=500, help="the events whose latency is measured (default: 500)")
    parser.add_argument("--postgres", action="store_true", help="uses PostgreSQL instead of a shared SQLite file")
    options = parser.parse_args()
    build.folder = options.build
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="goakt-")))
        store = (("--state.engine=postgres", f"--state.postgres.url={stack.enter_context(Postgres(folder)).url}") if options.postgres else
                 (f"--state.sqlite.path={folder}/state.db",))
        # Without rebalancing, a grain stays on the node of its first call.
        cluster = Cluster(folder, 2, f"--plugin={build.plugin('neighbour_plugin')}", *store, "--remoting.insecure=true",
                          "--cluster.grain-rebalance-rate=0", "--cluster.balance-work=false")
        cluster.seeds = cluster.gossip[:1]
        apis = [Api(port) for port in free_ports(2)]
        nodes = [stack.enter_context(cluster.start(number, f"--api.listen=127.0.0.1:{api.port}")).ready() for number, api in enumerate(apis)]
        for node in nodes:
            wait_for_members(node, [cluster.id(0), cluster.id(1)])
        wait_for_partitions(*nodes)
        writer = stack.enter_context(contextlib.closing(apis[0].connect()))
        print("| Measurement | Result |\n| --- | --- |")
        measure_latency(writer, apis[1], options.samples)
        measure_crowds(writer, nodes[1], apis[1], options.followers)
        assert metric(nodes[1], "goakt_state_batch_size_count") == 0, "a grain has run on the node of its followers"


if __name__ == "__main__":
    sys.exit(main())

"""Nodes with one worker each, and callers that keep the kinds grains.busy and grains.worker of tests/integration/grain_plugin busy."""
import asyncio
import collections
import contextlib
import http.client
import json
import threading
import time
import uuid

from support import build
from support.api import Api
from support.cluster import Cluster
from support.ports import free_ports
from support.waiting import DEADLINE, invariant

GRAIN, ACTOR = "grains.busy", "grains.worker"


class BusyCluster(Cluster, contextlib.ExitStack):
    """Its nodes serve the API for applications at the ports `api`, and end with it."""

    def __init__(self, folder, size, database, *flags):
        contextlib.ExitStack.__init__(self)
        Cluster.__init__(self, folder, size, f"--plugin={build.plugin('grain_plugin')}", "--system.dispatcher-workers=1",
                         "--remoting.insecure=true", "--state.engine=postgres", f"--state.postgres.url={database.url}", *flags)
        self.environment = {"GRAINS_BUSY": "1"}
        self.seeds = self.gossip[:1]
        self.api = free_ports(size)

    def grow(self, size):
        """Starts nodes until it has so many, and returns all of them."""
        for number in range(len(self.started), size):
            self.enter_context(self.start(number, f"--api.listen=127.0.0.1:{self.api[number]}")).ready()
        self.settled()
        return list(self.started.values())

    def number_of(self, reply):
        """Returns the number of the node that has handled a call."""
        return self.remoting.index(int(reply["node"].rpartition(":")[2]))


def grain(name):
    return f"/v1/grains/{GRAIN}/{name}/ask/grains.Work"


def actor(name):
    return f"/v1/actors/{name}/ask/grains.Work"


def call(connection, path, body, failures):
    """Repeats a call with the same idempotency key until it succeeds, and returns the reply. Appends other statuses to `failures`."""
    headers = {"Content-Type": "application/json"}
    if path.startswith("/v1/grains/"):
        headers["Idempotency-Key"] = str(uuid.uuid4())
    end = time.monotonic() + DEADLINE
    while True:
        try:
            connection.request("POST", path, json.dumps(body).encode(), headers)
            response = connection.getresponse()
            status, text = response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            status, text = 503, error
        if status == 200:
            return json.loads(text)
        invariant(status in (429, 503, 504) and time.monotonic() < end, f"{path}: {status} {text}")
        failures.append(status)
        time.sleep(0.01)


Outcome = collections.namedtuple("Outcome", "sent status seconds path key")


def offer(ports, choose_path, body, rate, is_over, timeout_ms=5000):
    """Starts so many calls with keys each second, whatever becomes of the earlier ones, until is_over(seconds, outcomes).

    Returns an Outcome for each, with times in seconds.
    """
    outcomes, idle, text = [], {port: [] for port in ports}, json.dumps(body)

    async def one_call(port, begin):
        sent, path, key = time.monotonic(), choose_path(), str(uuid.uuid4())
        reader, writer = idle[port].pop() if idle[port] else await asyncio.open_connection("127.0.0.1", port)
        writer.write(f"POST {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nIdempotency-Key: {key}\r\n"
                     f"Request-Timeout: {timeout_ms}\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
        head = (await reader.readuntil(b"\r\n\r\n")).lower()
        await reader.readexactly(int(head.partition(b"content-length:")[2].split()[0]))
        outcomes.append(Outcome(sent - begin, int(head.split()[1]), time.monotonic() - sent, path, key))
        idle[port].append((reader, writer))

    async def run():
        begin, tasks = time.monotonic(), []
        while not is_over(time.monotonic() - begin, outcomes):
            while len(tasks) < rate * (time.monotonic() - begin):
                tasks.append(asyncio.create_task(one_call(ports[len(tasks) % len(ports)], begin)))
            await asyncio.sleep(0.005)
        await asyncio.gather(*tasks)
        for connections in idle.values():
            for _, writer in connections:
                writer.close()
    asyncio.run(run())
    return outcomes


class Callers:
    """Threads that make one call after the other. At the end of `with`, the replies of each grain must have been 1, 2, 3 and so on."""

    def __init__(self):
        # The time, the path and the reply of each call.
        self.calls = []
        # The last reply for each path.
        self.latest = {}
        # The statuses of the attempts that were repeated.
        self.failures = []
        self.threads, self.errors = [], []
        self.is_stopping = False

    def __enter__(self):
        return self

    def __exit__(self, error, *_):
        self.stop()
        if error:
            return
        values = collections.defaultdict(list)
        for _, path, reply in self.calls:
            if path.startswith("/v1/grains/"):
                values[path].append(reply["value"])
        for path, counts in values.items():
            assert sorted(counts) == list(range(1, len(counts) + 1)), f"a call to {path} was lost or applied twice"

    def call(self, connection, path, body):
        reply = self.latest[path] = call(connection, path, body, self.failures)
        self.calls.append((time.monotonic(), path, reply))
        return reply

    def call_once(self, port, paths, body):
        """Returns the replies."""
        with contextlib.closing(Api(port).connect()) as connection:
            return [self.call(connection, path, body) for path in paths]

    def start(self, port, choose_path, body):
        def run():
            try:
                with contextlib.closing(Api(port).connect()) as connection:
                    while not self.is_stopping:
                        self.call(connection, choose_path(), body)
            except AssertionError as error:
                self.errors.append(error)
        self.threads.append(threading.Thread(target=run, daemon=True))
        self.threads[-1].start()

    def keep_busy(self, ports, paths, body):
        """Starts a caller for each path. They take the ports in turn."""
        for number, path in enumerate(paths):
            self.start(ports[number % len(ports)], lambda path=path: path, body)

    def stop(self):
        self.is_stopping = True
        while self.threads:
            self.threads.pop().join()
        self.is_stopping = False
        assert not self.errors, self.errors

    def division(self, cluster, paths):
        """Returns how many of these each node has, according to their last replies."""
        invariant(not self.errors, self.errors)
        counts = collections.Counter(cluster.number_of(self.latest[path]) for path in paths)
        return [counts[number] for number in range(len(cluster.api))]

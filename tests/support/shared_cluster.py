"""The cluster that a bystander shares with its noisy neighbours."""
import asyncio
import contextlib
import itertools
import json
import signal
import sqlite3
import time

from support import build
from support.admin import NO_RESPONSE, create_actor, request
from support.cluster import wait_for_partitions
from support.connections import Connections
from support.etcd import Etcd
from support.findings import flattened
from support.history import overlap
from support.network import PORTS, Network
from support.node import Node
from support.postgres import Postgres
from support.tokens import token_file_flag
from support.waiting import DEADLINE, eventually

NODES = range(3)
# The youngest node is the one that fails.
VICTIM = NODES[-1]
API_PORT, ADMIN_PORT = 8080, 4258
VIEWER_TOKEN = "token-of-a-viewer"
PLUGINS = "api_plugin", "faults_plugin", "grain_plugin", "neighbour_plugin"
PAUSE_MESSAGES = "the actor registry does not respond; actors wait until it does", "the cluster is split; actors are paused"


class SharedCluster:
    """Three nodes on hosts of their own, and a fourth host with PostgreSQL and etcd. Requires root. `stack` stops them all.

    With the engine "sqlite", the nodes share one file, and `database` is None. There are hosts for `spares` further nodes.
    """

    def __init__(self, stack, folder, store, flags=(), engine="postgres", spares=0):
        self.folder, self.history = folder, folder / "history"
        self.history.touch()
        *self.hosts, servers = stack.enter_context(Network(len(NODES) + spares + 1)).hosts
        self.database = stack.enter_context(Postgres(folder, host=servers)) if engine == "postgres" else None
        self.engine_flags = (f"--state.engine={engine}", f"--state.postgres.url={self.database.url}" if self.database else
                             f"--state.sqlite.path={folder}/state.db")
        store_flags = stack.enter_context(Etcd(folder, host=servers)).store_flags if store == "etcd" else ()
        viewer_flag = token_file_flag(folder / "viewer.tokens", {"viewer:neighbour": VIEWER_TOKEN})
        self.stack, self.flags, self.nodes = stack, (viewer_flag, *store_flags, *flags), []
        for _ in NODES:
            self.add_node().ready()
        eventually("the cluster has formed", lambda: all(
            request(node, "GET", "/v1/cluster")[1]["members"]["active"] == len(NODES) for node in self.nodes))
        wait_for_partitions(*self.nodes)
        self.api, self.admin = ([Connections(port, host.socket) for host in self.hosts] for port in (API_PORT, ADMIN_PORT))
        # The nodes that no fault has hit.
        self.healthy = list(NODES)
        self.tasks = set()

    def add_node(self):
        """Starts a node on the next host, and does not wait for it."""
        self.nodes.append(self.stack.enter_context(self.start(len(self.nodes), *self.flags)))
        return self.nodes[-1]

    def start(self, number, *flags):
        seeds = ",".join(f"{host.address}:{PORTS['gossip']}" for host in self.hosts[:number + 1])
        return Node(self.folder / str(number), *(f"--plugin={build.plugin(name)}" for name in PLUGINS), "--cluster.enabled=true",
                    f"--remoting.bind={self.hosts[number].address}", "--remoting.insecure=true", f"--discovery.static.hosts={seeds}",
                    *self.engine_flags, f"--api.listen=127.0.0.1:{API_PORT}", "--api.loopback-role=caller",
                    f"--admin.listen=127.0.0.1:{ADMIN_PORT}", "--admin.loopback-role=operator", *flags,
                    environment={"FAULTS_HISTORY": str(self.history), "FAULTS_NODE": str(number)}, preexec_fn=self.hosts[number].enter)

    # The faults. None of them ends.

    def kill(self):
        self.healthy.remove(VICTIM)
        self.nodes[VICTIM].send(signal.SIGKILL)

    def freeze(self):
        self.healthy.remove(VICTIM)
        self.nodes[VICTIM].send(signal.SIGSTOP)

    def power_off(self):
        self.hosts[VICTIM].unplug()
        self.kill()

    def expect_crash(self):
        """The workload ends the victim itself."""
        self.healthy.remove(VICTIM)

    # What clients do.

    def sql(self, statement):
        """Returns the rows of the result. Blocks."""
        if self.database:
            return [line.split("|") for line in self.database.sql(statement).splitlines()]
        with contextlib.closing(sqlite3.connect(self.folder / "state.db", timeout=DEADLINE, isolation_level=None)) as file:
            return file.execute(statement).fetchall()

    async def spawn(self, number, name, kind, **options):
        await asyncio.to_thread(create_actor, self.nodes[number], {"name": name, "kind": kind, "ifAbsent": True, **options})

    async def spawn_on_each(self, name, kind):
        """Spawns NAME-0 on the first node, and so on. These actors end with their nodes."""
        for number in NODES:
            await self.spawn(number, f"{name}-{number}", kind, relocatable=False)

    async def ask(self, number, receiver, message_type, message, timeout=DEADLINE):
        """Asks "actors/NAME" or "grains/KIND/NAME" through a node. Returns the status, and the reply or the problem."""
        call = self.api[number].post(f"/v1/{receiver}/ask/{message_type}", {"Request-Timeout": round(1000 * timeout)},
                                     json.dumps(message).encode())
        try:
            return await asyncio.wait_for(call, timeout + 1)
        except asyncio.TimeoutError:
            return NO_RESPONSE, None

    async def order(self, number, name, **order):
        """Gives an order to the actor NAME-NUMBER of the neighbours' plugin. Returns its reply, or 0 if there is none."""
        status, reply = await self.ask(number, f"actors/{name}-{number}", "google.protobuf.Struct", order)
        return reply if status == 200 else 0

    def in_background(self, coroutine):
        """Runs the coroutine until it ends or clients() does."""
        task = asyncio.create_task(coroutine)
        self.tasks.add(task)
        # A task that has failed stays, so that clients() raises its exception.
        task.add_done_callback(lambda _: task.cancelled() or task.exception() or self.tasks.remove(task))
        return task

    def repeat(self, rate, call):
        """Starts call(0), call(1) and so on, `rate` times per second. No call waits for another, so the load is steady."""
        async def start_calls():
            begin = time.monotonic()
            for count in itertools.count():
                await asyncio.sleep(begin + count / rate - time.monotonic())
                self.in_background(call(count))
        return self.in_background(start_calls())

    @contextlib.asynccontextmanager
    async def clients(self):
        """Its end stops all background work, and closes the connections."""
        try:
            yield
        finally:
            tasks = list(self.tasks)
            # In Python 3.11, a timeout that ends at the same moment can swallow a cancellation.
            while running := [task for task in tasks if task.cancel()]:
                await asyncio.wait(running, timeout=1)
            outcomes = await asyncio.gather(*tasks, return_exceptions=True)
            for connections in self.api + self.admin:
                connections.close()
        for outcome in outcomes:
            if isinstance(outcome, Exception):
                raise outcome

    # What can be seen.

    async def findings(self):
        """Returns the kinds of the findings of `cluster check`."""
        status, report = await asyncio.to_thread(request, self.nodes[0], "GET", "/v1/cluster/check", timeout=15)
        return sorted({finding["check"] for finding in flattened(report["findings"])}) if status == 200 else ["(no report)"]

    def duplicates(self):
        """Returns the names of the bystander's actors and grains of which an instance has run after its successor."""
        handled = {}
        for line in self.history.read_text(encoding="utf-8").rpartition("\n")[0].splitlines():
            nanoseconds, name, _, instance = line.split()
            handled.setdefault(name, []).append((int(nanoseconds), instance))
        return sorted(name for name, messages in handled.items() if overlap(messages))

    def pauses(self):
        """Returns how often healthy nodes have paused their actors."""
        return sum(len(self.nodes[number].lines(message)) for number in self.healthy for message in PAUSE_MESSAGES)

    def crashes(self):
        """Returns the number of healthy nodes that have ended."""
        return sum(self.nodes[number].process.poll() is not None for number in self.healthy)

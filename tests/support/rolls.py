"""Runs `goaktctl cluster roll` with a command that waits for the test, which plays the service manager."""
import contextlib
import itertools
import json
import os
import subprocess
import threading
import time

from support import build
from support.admin import create_actor, request
from support.cluster import Cluster
from support.waiting import DEADLINE, eventually, invariant

COMMAND = "echo {node} >>asked; read code <reply; exit $code"


class RolledCluster(Cluster, contextlib.ExitStack):
    """The nodes n0, n1 and so on, of which n0 is the oldest. goaktctl has their `endpoints`, at first only that of n0."""

    def __init__(self, folder, size, *flags):
        Cluster.__init__(self, folder, size, "--remoting.insecure=true", "--demo.kinds=true", "--shutdown.linger=1ms", *flags)
        contextlib.ExitStack.__init__(self)
        self.endpoints, self.commands, self.stable = [0], 0, "200ms"
        (folder / "asked").touch()
        os.mkfifo(folder / "reply")

    def launch(self, number, *flags, **more):
        return self.enter_context(self.start(number, f"--node.name=n{number}", *flags, **more))

    def launch_all(self):
        for number in range(len(self.gossip)):
            self.seeds = self.gossip[:number + 1]
            self.launch(number).ready()
        self.seeds = self.gossip
        self.settled()

    def roll(self, *flags, command=COMMAND):
        """Starts goaktctl, and returns its process."""
        endpoints = ",".join(self.started[number].environment["GOAKTCTL_ENDPOINTS"] for number in self.endpoints)
        errors = self.folder / f"roll-{len(list(self.folder.glob('roll-*')))}.log"
        with open(errors, "wb") as file:
            process = self.enter_context(subprocess.Popen(
                [build.goaktctl(), "cluster", "roll", "--exec", command, f"--stable={self.stable}", "--yes", "-o", "json", *flags], cwd=self.folder,
                env={**self.started[0].environment, "GOAKTCTL_ENDPOINTS": endpoints}, stdout=subprocess.PIPE, stderr=file))
        self.callback(process.kill)
        process.errors = lambda: errors.read_text(encoding="utf-8")
        return process

    def asked(self):
        """Returns the nodes for which the command has been started."""
        return (self.folder / "asked").read_text(encoding="utf-8").split()

    def await_command(self, roll, number):
        """Waits for the next command, which must be for that node. It must be drained, and all others must be ready."""
        def has_started():
            invariant(roll.poll() is None, f"the roll has ended: {roll.errors()}")
            return self.asked()[self.commands:]
        assert eventually("the command", has_started) == [f"n{number}"]
        self.commands += 1
        for each, node in self.started.items():
            own = request(node, "GET", "/v1/nodes/self")[1]
            assert own["state"] == "drained" if each == number else own["ready"], own

    def end_command(self, code=0):
        (self.folder / "reply").write_text(f"{code}\n", encoding="utf-8")

    def replace(self, number, *flags, **more):
        self.started[number].stop()
        self.launch(number, *flags, **more)

    def restart_when_asked(self, roll, numbers, *flags, **more):
        for number in numbers:
            self.await_command(roll, number)
            self.replace(number, *flags, **more)
            self.end_command()


def result_of(roll, code=0):
    """Waits for the end of goaktctl, and returns what it says about each node."""
    output = roll.communicate(timeout=DEADLINE)[0]
    assert roll.returncode == code, roll.errors()
    return {node["name"]: node["roll"] for node in json.loads(output)["items"]} if output else None


class Traffic(contextlib.AbstractContextManager):
    """Spawns actors of the two kinds of rolled_plugin on n0, and calls them in turn. `calls` has time, actor and status of each."""

    def __init__(self, cluster, each=10):
        self.cluster, self.calls, self.is_done = cluster, [], threading.Event()
        self.actors = [f"{kind}{number}" for number in range(each) for kind in ("faulty", "sound")]
        for name in self.actors:
            create_actor(cluster.started[0], {"name": name, "kind": "rolled." + name.rstrip("0123456789")})
        self.thread = threading.Thread(target=self.call_all)

    def __enter__(self):
        self.thread.start()
        eventually("the old version has had calls", lambda: len(self.calls) >= 10 * len(self.actors))
        return self

    def __exit__(self, *_):
        self.is_done.set()
        self.thread.join()

    def ask(self, name, type_name, message):
        return request(self.cluster.started[0], "POST", f"/v1/actors/{name}/ask", {"type": f"google.protobuf.{type_name}", "message": message})

    def call_all(self):
        for number in itertools.count(1):
            for name in self.actors:
                self.calls.append((time.monotonic(), name, self.ask(name, "Int64Value", number)[0]))
                if self.is_done.wait(0.002):
                    return

    def assert_nothing_is_lost(self):
        """Each actor has counted all calls that have succeeded, and no more than were made."""
        for name in self.actors:
            statuses = [status for _, called, status in self.calls if called == name]
            status, reply = self.ask(name, "Empty", {})
            assert status == 200 and statuses.count(200) <= reply["message"]["calls"] <= len(statuses), name

    def failed_share(self, since):
        statuses = [status for moment, _, status in self.calls if moment >= since]
        return sum(status != 200 for status in statuses) / len(statuses)

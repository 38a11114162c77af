"""The steps that prepare a scene, wait for an effect, or combine other steps."""

import concurrent.futures
import contextlib
import dataclasses
import json
import os
import re
import signal
import threading

from support.backlogs import multiply_reminder
from support.cluster import wait_for_partitions
from support.network import Network
from support.node import Node
from wide.clients import Batch, Ctl, Http, Step
from wide.scene import Failure, Scene, poll
from wide.sites import PATIENCE


class Steps(Step):
    """Runs its parts in order. The first part is the one that an entry measures."""

    parts: tuple[Step, ...]

    def __init__(self, *parts: Step) -> None:
        super().__init__()
        self.parts = parts

    @property
    def way(self) -> str:
        return self.parts[0].way

    def open(self, scene: Scene) -> None:
        self.parts[0].open(scene)

    def __call__(self, scene: Scene) -> str:
        outputs = [part.run(scene) for part in self.parts]
        return outputs[0]


@dataclasses.dataclass(frozen=True)
class Until(Step):
    """Repeats a step until it succeeds."""

    step: Step

    def __call__(self, scene: Scene) -> str:
        return poll(lambda: self.step.run(scene), patience=60)


@dataclasses.dataclass(frozen=True)
class Crash(Step):
    """Makes a request that ends the first node, and starts that again."""

    step: Step

    def __call__(self, scene: Scene) -> str:
        with contextlib.suppress(Failure):
            self.step.run(scene)
        return Steps(Signal(scene.site.first), Launch(scene.site.first)).run(scene)


@dataclasses.dataclass(frozen=True)
class Pick(Step):
    """Makes the matches of a regular expression in the output of a step the targets."""

    step: Step
    pattern: str = r'"id":"?([^",]+)'

    def __call__(self, scene: Scene) -> str:
        output = self.step.run(scene)
        scene.names = re.findall(self.pattern, output)[: scene.count]
        if len(scene.names) < scene.count:
            raise Failure(f"{self}: fewer than {scene.count} matches: {output[:500]}")
        return output


@dataclasses.dataclass(frozen=True)
class File(Step):
    """Writes a file for goaktctl: the head, and the line for each target."""

    name: str
    line: object
    head: str = ""
    repeats: bool = True

    def __call__(self, scene: Scene) -> str:
        lines = scene.each(self.line, self.repeats)
        (scene.site.folder / scene.fill(self.name)).write_text(self.head + "\n".join(lines) + "\n", encoding="utf-8")
        return ""


@dataclasses.dataclass(frozen=True)
class Follow(Step):
    """Opens a stream, and reads one message for each target. `cause` sends them, with the text $word."""

    source: Ctl | Http
    cause: Http

    @property
    def way(self) -> str:
        return self.source.way

    def __call__(self, scene: Scene) -> str:
        is_open = threading.Event()

        def send(count: int, word: str) -> None:
            with Scene(scene.site, scene.prefix, count) as own:
                dataclasses.replace(self.cause, body=json.dumps(self.cause.body).replace("$word", word)).run(own)

        def feed() -> None:
            # Only its first message shows that the stream is open.
            while not is_open.wait(0.005):
                send(1, "early")
            send(scene.count, "counted")

        lines = []
        with concurrent.futures.ThreadPoolExecutor(1) as thread, self.source.stream(scene) as stream:
            fed = thread.submit(feed)
            try:
                for line in stream:
                    if b"early" in line:
                        is_open.set()
                    lines += [line.decode()] * (b"counted" in line)
                    if len(lines) == scene.count:
                        break
            finally:
                is_open.set()
        fed.result()
        if len(lines) < scene.count:
            raise Failure(f"{self.source}: the stream has ended after {len(lines)} of {scene.count} messages")
        return "".join(lines)


@dataclasses.dataclass(frozen=True)
class DueReminders(Step):
    """Gives each of the inactive grains durable.counter/$p1, $p2 and so on a copy of the reminder of durable.counter/$p, due now."""

    def __call__(self, scene: Scene) -> str:
        database = scene.site.database
        assert database
        multiply_reminder(
            lambda sql: [row.split("|") for row in database.sql(sql).splitlines()], f"durable.counter/{scene.prefix}", scene.count, True
        )
        scene.names = [f"{scene.prefix}{number + 1}" for number in range(scene.count)]
        return ""


@dataclasses.dataclass(frozen=True)
class Signal(Step):
    """Unless the signal is SIGSTOP, waits until the node has ended. With 0, it only waits."""

    node: str
    number: int = 0

    def __call__(self, scene: Scene) -> str:
        node = scene.site.nodes[self.node]
        node.send(self.number)
        if self.number != signal.SIGSTOP:
            node.process.wait(PATIENCE)
        return ""


@dataclasses.dataclass(frozen=True)
class Launch(Step):
    node: str
    without: str | None = None

    def __call__(self, scene: Scene) -> str:
        scene.site.launch(self.node, self.without)
        for connection in scene.connections.values():
            connection.close()
        return ""


class Settled(Step):
    """Waits until all nodes see each other, and have their partitions."""

    def __call__(self, scene: Scene) -> str:
        for name, node in scene.site.nodes.items():
            Until(Http("GET /v1/cluster", at=name, has=rf'"active":{len(scene.site.nodes)}\b')).run(scene)
            wait_for_partitions(node)
        return ""


@dataclasses.dataclass(frozen=True)
class Roll(Ctl):
    """Plays the service manager for a command that writes the name of a node to the pipe $p.asked, and then reads $p.done."""

    def __call__(self, scene: Scene) -> str:
        asked, done = (scene.site.folder / f"{scene.prefix}.{name}" for name in ("asked", "done"))
        os.mkfifo(asked)
        os.mkfifo(done)
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            roll = thread.submit(self.finish, self.start(scene))
            roll.add_done_callback(lambda _: threading.Thread(target=asked.write_text, args=[""], daemon=True).start())
            while node := asked.read_text(encoding="utf-8").strip():
                Steps(Signal(node, signal.SIGTERM), Launch(node)).run(scene)
                done.write_text("\n", encoding="utf-8")
        return roll.result()


@dataclasses.dataclass(frozen=True)
class Daemon(Step):
    """Starts goaktd, until it is ready. The ports of --dev are fixed, so the node is on the host of a preceding Isolate."""

    flags: str

    @property
    def way(self) -> str:
        return "goaktd"

    def __call__(self, scene: Scene) -> str:
        assert scene.host
        home = scene.site.folder / scene.prefix
        environment = dict.fromkeys(("TMPDIR", "XDG_RUNTIME_DIR", "RUNTIME_DIRECTORY"), str(home))
        node = scene.enter_context(Node(home, *self.flags.split(), environment=environment, preexec_fn=scene.host.enter))
        scene.site.nodes[scene.prefix] = node
        scene.callback(scene.site.nodes.pop, scene.prefix)
        return Until(Http("GET /readyz", at=scene.prefix)).run(scene)


@dataclasses.dataclass(frozen=True)
class Isolate(Step):
    def __call__(self, scene: Scene) -> str:
        scene.host = scene.enter_context(Network(1)).hosts[0]
        return ""


def line(to: str, kind: str, message: object, ask: bool = False) -> dict[str, object]:
    """Returns a line for `send -f` or a batch. A kind without a package is one of protobuf's own types."""
    return {"to": to, **body(kind, message), **({"ask": 60_000} if ask else {})}


def body(kind: str, message: object) -> dict[str, object]:
    return {"type": kind if "." in kind else f"google.protobuf.{kind}", "message": message}


def tell(to: str, kind: str, message: object, at: str | None = None) -> Batch:
    return Batch("POST /v1/messages", line(to, kind, message), at)


def ask(to: str, kind: str, message: object, at: str | None = None, has: str = "") -> Batch:
    return Batch("POST /v1/messages", line(to, kind, message, ask=True), at, has=has, each=bool(has))

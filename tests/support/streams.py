"""Streams of numbers between nodes, through the kind interop.streamer of the interop plugin."""
import concurrent.futures
import contextlib
import os

from support import build
from support.admin import create_actor, post
from support.api import REQUEST_TIMEOUT_MS
from support.node import Node
from support.waiting import eventually

# GOAKT_STREAM_ELEMENTS=1000000 gives the tests of long streams their full size.
LONG = int(os.environ.get("GOAKT_STREAM_ELEMENTS", 10_000))
ENDLESS = 2 ** 62


class Streamer:
    """The results of read() and write() are futures: "COUNT OUTCOME" and "OUTCOME", which is "ok" or "CODE: MESSAGE"."""

    def __init__(self, node, pool, name="streamer"):
        self.node, self.pool, self.name = node, pool, name
        self.place = node.ready().lines("goaktd ready")[0]["node"]
        create_actor(node, {"name": name, "kind": "interop.streamer", "placement": "local"})

    def order(self, *words):
        body = {"type": "google.protobuf.StringValue", "message": " ".join(map(str, words)), "timeoutMs": REQUEST_TIMEOUT_MS}
        status, reply = post(self.node, f"/v1/actors/{self.name}/ask", body)
        assert status == 200, reply
        return reply["message"]

    def offer(self, count, option=""):
        return self.order("offer", "-", count, option)

    def accept(self):
        return self.order("accept")

    def read(self, ref="accepted", limit=-1):
        return self.pool.submit(self.order, "read", ref, limit)

    def write(self, ref, count, option=""):
        return self.pool.submit(self.order, "write", ref, count, option)

    def await_progress(self, count):
        eventually("elements arrive", lambda: int(self.order("progress")) == count)


@contextlib.contextmanager
def streamer(folder, name, *flags):
    with concurrent.futures.ThreadPoolExecutor(4) as pool, \
            Node(folder / name, f"--system.name={name}", "--remoting.port=0",
                 f"--plugins.load={build.plugin('interop_plugin')}", *flags) as node:
        yield Streamer(node, pool)

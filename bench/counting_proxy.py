"""A proxy in front of PostgreSQL that counts requests, and how many of them were made in sequence."""
import contextlib
import dataclasses
import re
import threading
import time

from support.postgres_proxy import PostgresProxy, shut_down

# Responses are delayed, so that requests which do not wait for each other overlap.
LATENCY = 0.005
# The longest time for which the periodic work of a node is held back. A call that needs it is only slower.
HOLD_SECONDS = 2


def messages(stream):
    """Yields the type and the bytes of each message of PostgreSQL's protocol."""
    while len(head := stream.read(5)) == 5:
        yield head[:1], head + stream.read(int.from_bytes(head[1:], "big") - 4)


@dataclasses.dataclass
class Conversation:
    """One connection. Its request is all that the client sends before the server has answered it, with any number of transactions."""
    prepared: dict = dataclasses.field(default_factory=dict)
    # The messages ReadyForQuery that the server owes. The first one ends the login.
    owed: int = 1
    # The length of the sequence that the request ends, or 0 if it is not counted.
    depth: int = 0

    def statement_of(self, kind, message):
        """Returns the SQL that a message executes, if any."""
        first, second, *_ = (message[5:] + b"\0").split(b"\0", 2)
        if kind == b"P":
            self.prepared[first] = second
        return first if kind == b"Q" else self.prepared.get(second, b"") if kind == b"B" else b""


class CountingProxy(PostgresProxy):
    """A request follows all those that were answered before it began. `round_trips` is the length of the longest such sequence.

    Requests whose SQL matches the pattern `background` are counted only in `background_requests`.
    """

    def __init__(self, database, background):
        super().__init__(database)
        self.url += "?sslmode=disable&gssencmode=disable"
        self.background, self.admits_background = re.compile(background.encode()), threading.Event()
        self.admits_background.set()
        self.conversations = {}
        self.requests = self.round_trips = self.background_requests = 0

    @contextlib.contextmanager
    def without_background(self):
        self.admits_background.clear()
        try:
            self.wait_until_quiet()
            yield
        finally:
            self.admits_background.set()

    def wait_until_quiet(self):
        while True:
            before = self.requests, self.round_trips
            time.sleep(4 * LATENCY)
            with self.lock:
                if before == (self.requests, self.round_trips) and not any(each.owed for each in self.conversations.values()):
                    return

    def forward_requests(self, client, server, _):
        with self.lock:
            conversation = self.conversations[client] = Conversation()
        with contextlib.suppress(OSError), client.makefile("rb") as stream:
            size = stream.read(4)
            server.sendall(size + stream.read(max(int.from_bytes(size, "big") - 4, 0)))
            held = sql = b""
            for kind, message in messages(stream):
                held, sql = held + message, sql + conversation.statement_of(kind, message)
                if kind in b"QS":
                    self.admit(conversation, sql)
                # Parse, Bind, Describe, Execute, Close and Flush wait for their Sync, which a node sends at once.
                if kind not in b"PBDECH":
                    server.sendall(held)
                    held = sql = b""
        with self.lock:
            del self.conversations[client]
        shut_down(server)

    def admit(self, conversation, sql):
        is_background = self.background.search(sql)
        if is_background and not conversation.owed:
            self.admits_background.wait(HOLD_SECONDS)
        with self.lock:
            if not conversation.owed:
                self.requests += not is_background
                self.background_requests += bool(is_background)
                conversation.depth = 0 if is_background else self.round_trips + 1
            conversation.owed += 1

    def forward_responses(self, server, client, _):
        with server.makefile("rb") as stream:
            for kind, message in messages(stream):
                if kind == b"Z":
                    time.sleep(LATENCY)
                    self.answered(client)
                client.sendall(message)

    def answered(self, client):
        with self.lock:
            if conversation := self.conversations.get(client):
                conversation.owed -= 1
                if not conversation.owed:
                    self.round_trips = max(self.round_trips, conversation.depth)

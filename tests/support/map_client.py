"""Talks to the distributed map of a member."""
import socket

from support.waiting import DEADLINE


class MapClient:
    """A connection to a member. Sends requests in RESP."""

    def __init__(self, port, host=None):
        """Connects to loopback, or to a Host of a Network."""
        self.socket = host.socket() if host else socket.socket()
        self.socket.settimeout(DEADLINE)
        self.socket.connect((host.address if host else "127.0.0.1", port))
        self.input = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()

    def send(self, *words):
        request = b"*%d\r\n" % len(words)
        for word in words:
            data = word if isinstance(word, bytes) else word.encode()
            request += b"$%d\r\n%s\r\n" % (len(data), data)
        self.socket.sendall(request)

    def reply(self):
        line = self.input.readline()
        assert line, "the member has closed the connection"
        kind, text = line[:1], line[1:-2].decode()
        if kind in b"+-":
            return text
        if kind == b":":
            return int(text)
        if kind == b"$":
            return None if text == "-1" else self.input.read(int(text) + 2)[:-2]
        return [self.reply() for _ in range(int(text))]

    def ask(self, *words):
        self.send(*words)
        return self.reply()

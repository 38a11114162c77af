"""Requests to the admin API of a node, through its socket."""
import contextlib
import http.client
import json
import socket

from support.waiting import DEADLINE, eventually


class UnixConnection(http.client.HTTPConnection):
    """A connection to the admin API, which is faster than a process for each request."""

    def __init__(self, node):
        super().__init__("localhost", timeout=DEADLINE)
        self.path = f"{node.folder}/admin.sock"

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(DEADLINE)
        self.sock.connect(self.path)

    def ask(self, method, path):
        self.request(method, path)
        response = self.getresponse()
        return response.status, response.read().decode()


def admin_of(node):
    """Returns a connection to the admin API as soon as the node is ready."""
    def connect():
        connection = UnixConnection(node)
        try:
            return connection if connection.ask("GET", "/readyz")[0] == 200 else None
        except OSError:
            return None
    return eventually("the admin API answers", connect)


def get(node, path):
    with contextlib.closing(UnixConnection(node)) as connection:
        return connection.ask("GET", path)


def status_of(node, path):
    return get(node, path)[0]


def post(node, path, body):
    """Returns status and document of the response. Faster than goaktctl, and never repeats the request."""
    connection = UnixConnection(node)
    connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
    response = connection.getresponse()
    return response.status, json.loads(response.read())


def metric(node, line):
    text = admin_of(node).ask("GET", "/metrics")[1]
    for each in text.splitlines():
        if each.startswith(line + " "):
            return float(each[len(line):])
    raise AssertionError(f"no {line} in {text}")

"""Requests to the API for applications."""
import contextlib
import dataclasses
import http.client
import json
import urllib.parse

from support.waiting import DEADLINE

# Shorter than the timeout of the socket, so that the status 504 does not race with it.
REQUEST_TIMEOUT_MS = 1000 * (DEADLINE - 10)


@dataclasses.dataclass
class Response:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self):
        return json.loads(self.body)

    def problem(self):
        """Returns the status and the code of a problem document."""
        assert self.headers["Content-Type"] == "application/problem+json", (self.status, self.body)
        return self.status, self.json()["code"]


@dataclasses.dataclass
class Api:
    """A client that makes a connection for each request, and never repeats one."""
    port: int
    token: str = ""
    tls: object = None
    address: str = "127.0.0.1"
    timeout: float = DEADLINE

    def connect(self):
        if self.tls:
            return http.client.HTTPSConnection(self.address, self.port, timeout=self.timeout, context=self.tls)
        return http.client.HTTPConnection(self.address, self.port, timeout=self.timeout)

    def send(self, method, path, body=None, headers=None):
        """Returns the connection, without waiting for the response. A body that is not bytes is sent as JSON."""
        usual = {"Content-Type": "application/json", "Request-Timeout": str(REQUEST_TIMEOUT_MS)}
        if self.token:
            usual["Authorization"] = f"Bearer {self.token}"
        connection = self.connect()
        connection.request(method, path, body if body is None or isinstance(body, bytes) else json.dumps(body),
                           {**usual, **(headers or {})})
        return connection

    def request(self, method, path, body=None, headers=None):
        return response_on(self.send(method, path, body, headers))

    def get(self, path):
        return self.request("GET", path)

    def post(self, path, body, headers=None):
        return self.request("POST", path, body, headers)

    def ask(self, grain, message_type, headers=None, **message):
        return self.post(f"{grain_path(grain)}/ask", {"type": message_type, "message": message}, headers)


def response_on(connection):
    with contextlib.closing(connection):
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())


def grain_path(grain):
    kind, name = grain.split("/", 1)
    return f"/v1/grains/{kind}/{urllib.parse.quote(name, safe='')}"

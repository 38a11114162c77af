"""The steps that use the product: commands and requests. Each raises Failure unless it succeeds and its output matches `has`."""

import contextlib
import dataclasses
import http.client
import json
import os
import re
import shlex
import subprocess
import threading
import urllib.parse
from collections.abc import Iterator
from typing import IO

from support import build
from support.webhooks import signed
from wide.scene import Failure, Scene, poll
from wide.sites import PATIENCE, TOKENS, WEBHOOK_KEY

LINES_OF_A_BATCH = 1000


@dataclasses.dataclass(frozen=True)
class Step:
    """`has` is a regular expression. With `each`, the output must have as many matches as there are targets."""

    has: str = dataclasses.field(default="", kw_only=True)
    each: bool = dataclasses.field(default=False, kw_only=True)

    @property
    def way(self) -> str:
        """The interface that it uses, as results name it."""
        return "http"

    def __call__(self, scene: Scene) -> str:
        """Returns the output."""
        raise NotImplementedError

    def open(self, scene: Scene) -> None:
        """Makes the connection, which a client that sends many requests would have already."""

    def check(self, scene: Scene, output: str) -> str:
        pattern = scene.fill(self.has)
        if not (len(re.findall(pattern, output)) >= scene.count if self.each else re.search(pattern, output)):
            raise Failure(f"{self}: the output lacks {pattern!r}: {output[:500]}")
        return output

    def run(self, scene: Scene) -> str:
        return self.check(scene, self(scene))


@dataclasses.dataclass(frozen=True)
class Ctl(Step):
    """goaktctl, over TLS with a token, or through the socket of the node `at`. A word with $name is repeated for each target."""

    line: str
    code: int = 0
    at: str | None = None

    @property
    def way(self) -> str:
        return "cli"

    def start(self, scene: Scene) -> subprocess.Popen[bytes]:
        site = scene.site
        environment = {"PATH": os.environ["PATH"], "HOME": str(site.folder), "GOAKTCTL_YES": "1", "GOAKTCTL_TIMEOUT": f"{PATIENCE}s"}
        if self.at:
            environment["GOAKTCTL_ENDPOINTS"] = site.nodes[self.at].environment["GOAKTCTL_ENDPOINTS"]
        else:
            environment["GOAKTCTL_ENDPOINTS"] = f"https://127.0.0.1:{site.admin_port}"
            environment |= {"GOAKTCTL_CACERT": str(site.certificate), "GOAKTCTL_TOKEN": next(site.tokens)}
        words = [each for word in shlex.split(self.line) for each in scene.each(word)]
        pipe = subprocess.PIPE
        process = subprocess.Popen([build.goaktctl(), *words], cwd=site.folder, env=environment, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe)
        # A timeout of communicate() would make it poll for the exit.
        watchdog = threading.Timer(PATIENCE, process.kill)
        watchdog.start()
        scene.enter_context(process)
        scene.callback(watchdog.cancel)
        scene.callback(process.kill)
        return process

    def finish(self, process: subprocess.Popen[bytes]) -> str:
        output = b"".join(process.communicate()).decode()
        if process.returncode != self.code:
            raise Failure(f"goaktctl {self.line}: exit code {process.returncode}: {output[-500:]}")
        return output

    def __call__(self, scene: Scene) -> str:
        return self.finish(self.start(scene))

    @contextlib.contextmanager
    def stream(self, scene: Scene) -> Iterator[IO[bytes]]:
        process = self.start(scene)
        assert process.stdout
        yield process.stdout
        process.terminate()
        process.wait()


@dataclasses.dataclass(frozen=True)
class Http(Step):
    """A request to the admin API, through the socket of the node `at`, or one for each target if it names one or `repeats`.

    If it starts an operation, the step lasts until that has succeeded, unless it is `detached`.
    """

    request: str
    body: object = None
    at: str | None = None
    detached: bool = False
    repeats: bool = False

    def connect(self, scene: Scene) -> http.client.HTTPConnection:
        return scene.site.admin_connection(self.at)

    def open(self, scene: Scene) -> None:
        self.exchange(scene, "GET /livez")

    def check(self, scene: Scene, output: str) -> str:
        if "nodes=all" in self.request and re.search(r'"node":"\w+","problem":', output):
            raise Failure(f"{self.request}: a member has not responded: {output[:500]}")
        return super().check(scene, output)

    def headers(self, body: bytes) -> dict[str, str]:
        return {"Content-Type": "application/json"} if body else {}

    def send(self, connection: http.client.HTTPConnection, request: str, body: str) -> http.client.HTTPResponse:
        method, path = request.split()
        try:
            connection.request(method, path, body.encode() or None, self.headers(body.encode()))
            response = connection.getresponse()
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            raise Failure(f"{request}: {error!r}") from error
        if response.status // 100 != 2:
            raise Failure(f"{request}: status {response.status}: {response.read(500).decode()}")
        return response

    def exchange(self, scene: Scene, request: str, body: str = "") -> str:
        connection = scene.connection(f"{self.way} {self.at}", lambda: self.connect(scene))
        response = self.send(connection, request, body)
        output = response.read().decode(errors="replace")
        if response.status == 202 and '"Operation"' in output and not self.detached:
            return self.await_operation(scene, json.loads(output)["id"])
        return output

    def await_operation(self, scene: Scene, operation: str) -> str:
        def ended() -> str:
            output = self.exchange(scene, f"GET /v1/operations/{operation}")
            if json.loads(output)["state"] in ("pending", "running"):
                raise Failure(f"{self.request}: the operation has not ended: {output[:500]}")
            return output

        if json.loads(output := poll(ended))["state"] != "succeeded":
            raise Failure(f"{self.request}: {output[:1000]}")
        return output

    def requests(self, scene: Scene) -> list[list[str]]:
        body = "" if self.body is None else scene.fill(self.body)
        return [text.split("\n", 1) for text in scene.each(f"{self.request}\n{body}", self.repeats)]

    def __call__(self, scene: Scene) -> str:
        return "".join(self.exchange(scene, *request) for request in self.requests(scene))

    @contextlib.contextmanager
    def stream(self, scene: Scene) -> Iterator[IO[bytes] | http.client.HTTPResponse]:
        with contextlib.closing(self.connect(scene)) as connection, self.send(connection, *self.requests(scene)[0]) as response:
            yield response


class App(Http):
    """The same for the API for applications, over TLS with a token."""

    @property
    def way(self) -> str:
        return "app"

    def connect(self, scene: Scene) -> http.client.HTTPConnection:
        return scene.site.application_connection()

    def headers(self, body: bytes) -> dict[str, str]:
        return {**super().headers(body), "Authorization": f"Bearer {TOKENS[0]}"}


class Webhook(App):
    def headers(self, body: bytes) -> dict[str, str]:
        return {"Content-Type": "application/json", **signed(WEBHOOK_KEY, os.urandom(8).hex(), body)}


@dataclasses.dataclass(frozen=True)
class Pages(Http):
    """Reads all pages of a list, from the node `at` or from each of `nodes`."""

    nodes: tuple[str, ...] = ()
    parameter: str = "page"

    def __call__(self, scene: Scene) -> str:
        if self.nodes:
            return "".join(dataclasses.replace(self, at=node, nodes=())(scene) for node in self.nodes)
        request = scene.fill(self.request)
        pages = [self.exchange(scene, request)]
        while '"hasMore":false' not in pages[-1] and (found := re.search(r'"next":"([^"]+)"', pages[-1])):
            pages.append(self.exchange(scene, f"{request}&{self.parameter}={urllib.parse.quote(found[1], safe='')}"))
        return "".join(pages)


class Changes(Http):
    """Sends the body as a request of a batch for each target. A batch may end early, so the rest is sent again."""

    def __call__(self, scene: Scene) -> str:
        rest, output = scene.each(self.body), ""
        while rest:
            text = self.exchange(scene, self.request, f'{{"requests":[{",".join(rest[:LINES_OF_A_BATCH])}]}}')
            if not (statuses := [item["status"] for item in json.loads(text)["items"]]) or any(status // 100 != 2 for status in statuses):
                raise Failure(f"{self}: {text[:500]}")
            rest, output = rest[len(statuses) :], output + text
        return output


class Batch(Http):
    """Sends the body as a line of NDJSON for each target, and fails if the response has a problem."""

    def headers(self, body: bytes) -> dict[str, str]:
        return {"Content-Type": "application/x-ndjson"}

    def __call__(self, scene: Scene) -> str:
        lines = scene.each(self.body, repeats=True)
        parts = ("\n".join(lines[begin : begin + LINES_OF_A_BATCH]) for begin in range(0, len(lines), LINES_OF_A_BATCH))
        output = "".join(self.exchange(scene, self.request, part + "\n") for part in parts)
        if (position := output.find('"problem"')) >= 0 or output.count("\n") != len(lines):
            raise Failure(f"{self}: {output[max(position, 0) :][:500]}")
        return output

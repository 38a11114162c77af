"""Streamed replies over HTTP, on both ports."""
import base64
import contextlib
import json
import select
import subprocess
import time

import pytest

from support import build
from support.api import Api
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.tokens import Issuer
from support.waiting import DEADLINE, eventually

FOUNTAIN = "/v1/grains/fountain/f"
COMPLETED = "end", {"type": "end", "reason": "completed"}
OUTCOME_UNKNOWN, ACTOR_ERROR = 7, 12  # exit codes of goaktctl


@contextlib.contextmanager
def serving(folder, *flags):
    (port,) = free_ports(1)
    with Node(folder, f"--plugin={build.plugin('api_plugin')}", f"--api.listen=127.0.0.1:{port}", *flags) as node:
        yield node.ready(), Api(port)


def events_of(response):
    """Yields the type and the data of each server-sent event."""
    assert (response.status, response.headers["Content-Type"]) == (200, "text/event-stream; charset=utf-8"), response.read()
    kind, end = None, time.monotonic() + DEADLINE
    for line in response:
        assert time.monotonic() < end, "only heartbeats arrive"
        if line.startswith(b"event: "):
            kind = line[7:].strip().decode()
        elif line.startswith(b"data: ") and line.endswith(b"\n"):
            yield kind, json.loads(line[6:])
            kind, end = None, time.monotonic() + DEADLINE


@contextlib.contextmanager
def streamed(api, body, verb="ask/api.List", headers=None):
    with contextlib.closing(api.send("POST", f"{FOUNTAIN}/{verb}", body, headers)) as connection, connection.getresponse() as response:
        yield events_of(response)


def whole(*request):
    with streamed(*request) as events:
        return list(events)


def sources(api):
    return api.post(f"{FOUNTAIN}/ask/api.GetSources", {}).json()


def test_an_application_gets_the_elements_and_then_the_status(folder):
    with serving(folder) as (_, api):
        one, two = ({"number": number, "padding": ""} for number in (1, 2))
        assert whole(api, {"count": 2}) == [(None, one), (None, two), COMPLETED]
        assert whole(api, {}) == [COMPLETED]
        assert whole(api, {"type": "api.List", "message": {"count": 1}}, "ask") == [(None, {"type": "api.Item", "message": one}), COMPLETED]
        assert whole(api, b"\x08\x01", "ask/api.List", {"Content-Type": "application/x-protobuf"}) == [
            (None, {"type": "api.Item", "raw": base64.b64encode(b"\x08\x01").decode()}), COMPLETED]

        element, (kind, end) = whole(api, {"count": 1, "then": "fail"})
        assert (element, kind, end["reason"], end["problem"]["errorType"]) == ((None, one), "end", "failed", "api.Refused")
        assert api.post(f"{FOUNTAIN}/ask/api.List?maxAge=x", {"count": 1}).problem() == (400, "invalid-argument")
        assert api.post(f"{FOUNTAIN}/messages", {"type": "api.List", "message": {"count": 1}}).status == 204

        response = api.get("/v1/openapi.json").json()["paths"]["/v1/grains/fountain/{name}/ask/api.List"]["post"]["responses"]["200"]
        assert response["content"] == {"text/event-stream": {"schema": {"$ref": "#/components/schemas/api.Item"}}}


def test_a_caller_cannot_supply_the_reference_that_the_port_follows(folder):
    with serving(folder) as (_, api):
        # No list of exposed types applies, because the node knows no kind for this name.
        path = "/v1/actors/unknown/ask/goaktd.v1.StreamRef"
        for response in (api.post(path, {"name": "src-ref-0123abcd", "host": "127.0.0.1", "port": 9}),
                         api.post(path, b"", {"Content-Type": "application/x-protobuf"})):
            assert response.problem() == (403, "forbidden") and "a reference to a stream" in response.json()["detail"]


@pytest.mark.slow
def test_a_slow_client_slows_the_source_and_its_disconnection_cancels_it(folder):
    with serving(folder) as (_, api):
        with streamed(api, {"count": 2**31 - 1, "padding": 4096}) as events:
            assert next(events)[1]["number"] == 1
            time.sleep(7)  # The client pauses. Any other response is given up after 5 seconds.
            now = sources(api)
            assert now["open"] == 1 and now["lastNumber"] < (32 << 20) / 4096
            for expected in range(2, now["lastNumber"] + 2):
                assert next(events)[1]["number"] == expected
        eventually("the endless source is cancelled", lambda: sources(api)["open"] == 0)

        with streamed(api, {"count": 1, "then": "wait"}) as events:
            assert next(events)[1]["number"] == 1 and sources(api)["open"] == 1
        eventually("the idle source is cancelled", lambda: sources(api)["open"] == 0)


def test_a_stream_beyond_the_limit_is_refused_and_a_stop_ends_the_others(folder):
    with serving(folder, "--api.max-connections=16") as (node, api), contextlib.ExitStack() as stack:
        streams = [stack.enter_context(streamed(api, {"count": 1, "then": "wait"})) for _ in range(11)]
        assert [next(events)[1]["number"] for events in streams] == [1] * 11
        refusal = api.post(f"{FOUNTAIN}/ask/api.List", {"count": 1})
        assert refusal.status == 504 and "the message was handled" in refusal.json()["detail"]
        node.stop()
        for ((kind, end),) in streams:
            # The node may cancel the source before it closes the port.
            assert kind == "end" and end["reason"] in ("node-leaving", "failed")


def test_goaktctl_prints_the_elements_as_they_arrive(folder):
    def ask(**message):
        return "ask", "fountain/f", "--type", "api.List", "--json", json.dumps(message), "--ask-timeout", "50s"

    with serving(folder) as (node, api):
        assert node.ctl(*ask(count=2)) == '{"number":1,"padding":""}\n{"number":2,"padding":""}\n'
        assert json.loads(node.ctl(*ask(count=1), "-o", "ndjson")) == {"type": "api.Item", "message": {"number": 1, "padding": ""}}
        failed = node.try_ctl(*ask(count=1, then="fail"))
        assert (failed.returncode, failed.stdout) == (ACTOR_ERROR, '{"number":1,"padding":""}\n') and "refused as ordered" in failed.stderr
        line = json.dumps({"to": "grain/fountain/f", "type": "api.List", "ask": 50_000})
        assert "its reply is a stream" in node.try_ctl("send", "-f", "-", stdin=line).stdout

        with subprocess.Popen([build.goaktctl(), *ask(count=1, then="wait")], env=node.environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as waiting:
            try:
                assert select.select([waiting.stdout], [], [], DEADLINE)[0], "the first element"
                assert waiting.stdout.readline() == '{"number":1,"padding":""}\n' and sources(api)["open"] == 1
            finally:
                node.kill()
            assert "before the end of the stream" in waiting.communicate(timeout=DEADLINE)[1]
            assert waiting.returncode == OUTCOME_UNKNOWN


def test_open_streams_end_when_authorize_refuses_their_caller(folder):
    issuer, token_file, club = Issuer(folder), f"--admin.token-file={folder}/tokens", "/v1/grains/club/c"
    token = run_goaktd(token_file, "token", "new", "--role", "caller", "--name", "shop").stdout.strip()
    with serving(folder, token_file, *issuer.flags) as (_, anonymous), contextlib.ExitStack() as stack:
        shop, mallory = Api(anonymous.port, token), Api(anonymous.port, issuer.token("mallory"))

        def follow(api, *request):
            connection = stack.enter_context(contextlib.closing(api.send(*request, headers={"Accept": "text/event-stream"})))
            events = (event for event in events_of(connection.getresponse()) if event[0] != "heartbeat")
            assert next(events)[0] is None
            return events

        assert shop.ask("club/c", "api.Bump").status == 204
        admitted = follow(shop, "GET", f"{club}/events")
        banned = [follow(mallory, "GET", f"{club}/events"), follow(mallory, "POST", f"{club}/ask/api.List", {})]
        assert shop.ask("club/c", "api.Fail").status == 204
        assert shop.ask("club/c", "api.Bump").status == 204
        assert next(admitted)[1]["messageType"] == "api.Bump"
        for events in banned:
            assert next(events) == ("end", {"type": "end", "reason": "unauthenticated"})
        assert mallory.get(f"{club}/events").problem() == (403, "forbidden")

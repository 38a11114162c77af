"""Tests webhooks with real processes. The class Hook of api_plugin says what the query and the headers of a request mean."""
import base64
import concurrent.futures
import contextlib
import signal
import sqlite3
import time

from support import build
from support.admin import metric, request
from support.api import REQUEST_TIMEOUT_MS, Api, response_on
from support.node import Node
from support.ports import free_ports
from support.tokens import SERVICE_TOKEN, service_flag
from support.waiting import becomes
from support.webhooks import signed

KEY = b"first"
REFUSED = "a webhook has refused a request"


def set_key(folder, key):
    (folder / "secret").write_bytes(b"whsec_" + base64.b64encode(key))


@contextlib.contextmanager
def serving(folder, *flags):
    """Yields the node, a stranger, and a service. No call is possible without credentials."""
    (port,) = free_ports(1)
    set_key(folder, KEY)
    with Node(folder, f"--plugin={build.plugin('api_plugin')}", f"--api.listen=127.0.0.1:{port}", f"--state.sqlite.path={folder}/state.db",
              "--api.loopback-role=none", service_flag(folder), f"--system.ask-timeout={REQUEST_TIMEOUT_MS}ms", "--state.timeout=60s", *flags,
              environment={"GOAKTD_HOOK_SECRET_FILE": str(folder / "secret")}) as node:
        yield node.ready(), Api(port), Api(port, SERVICE_TOKEN)


def send(api, grain, event_id, body=b'{"amount": 1}', key=KEY, age=0, name="adds", **headers):
    headers = {header.replace("_", "-"): value for header, value in headers.items()}
    return api.send("POST", f"/v1/webhooks/{name}?{grain}", body, {**signed(key, event_id, body, age), **headers})


def post(*arguments, **options):
    return response_on(send(*arguments, **options))


def value_of(service, grain):
    return service.ask(grain, "api.Add").json()["message"]["value"]


def test_a_verified_event_is_applied_once_and_others_activate_nothing(folder):
    with serving(folder) as (node, stranger, service):
        for forged in ({"key": b"guessed"}, {"age": 3600}, {"Webhook_Signature": ""}, {"behave": "throw in verify"},
                       {"name": "unset", "key": b""}, {"key": b"guessed", "Authorization": f"Bearer {SERVICE_TOKEN}"}):
            response = post(stranger, "ledger/a", "1", **forged)
            assert response.problem() == (403, "forbidden") and response.json()["detail"] == "the request could not be verified", forged
        assert post(stranger, "ledger/a", "1", behave="ignore").status == 204
        for grain, event_id, body in (("ledger/a", "1", b"amount=1"), ("ledger/", "1", b"{}"), ("ledger/a", "k" * 129, b"{}")):
            assert post(stranger, grain, event_id, body).problem() == (400, "invalid-message"), (grain, event_id)
        assert post(stranger, "ledger/a", "1", behave="empty key").json()["detail"] == "the idempotency key is empty"
        assert "nested deeper" in post(stranger, "desk/a", "1", b"\x0b" * 81 + b"\x0c" * 81, behave="binary").json()["detail"]
        thrown = post(stranger, "ledger/a", "1", behave="throw in route")
        assert thrown.problem() == (500, "internal") and b"as ordered" not in thrown.body
        assert post(stranger, "tally/a", "1").problem() == (400, "invalid-argument"), "a plain grain cannot honour the key"
        assert request(node, "GET", "/v1/grains?node=self")[1]["items"] == []

        # Each sort of failure is logged, although another has just been.
        reasons = [line["error"] for line in node.said(REFUSED, 4)]
        for reason in ("does not match", "the secret is empty", "not a valid api.Add", "thrown as ordered"):
            assert any(reason in logged for logged in reasons), reasons

        # The signature covers the exact bytes, whatever the headers say about them.
        body = '{ "amount" :5,\r\n "new": {"é": [null]}}\n'.encode()
        first, again = (post(stranger, "ledger/a", "1", body, Content_Type="text/plain", Authorization="Basic eDp5", Host="shop.example",
                             Idempotency_Key=key) for key in ("a", "b"))
        assert (first.status, first.body, again.status, again.headers["Idempotency-Replayed"]) == (204, b"", 204, "true")
        assert post(stranger, "ledger/a", "1").problem() == (422, "idempotency-mismatch")
        assert service.ask("ledger/a", "api.Add", {"Idempotency-Key": "1"}, amount=1).json()["message"] == {"value": 6}, "keys belong to callers"
        rejected = post(stranger, "ledger/a", "2", behave="fail")
        assert (rejected.status, rejected.json()["errorType"]) == (424, "api.Refused")
        assert post(stranger, "tally/a", "1", behave="no key").status == 204
        assert value_of(service, "tally/a") == 1

        # The kind does not expose the message, and its `authorize` admits only one service.
        assert post(stranger, "desk/a", "1", behave="bump").status == 204

        set_key(folder, b"second")
        node.send(signal.SIGHUP)
        becomes(lambda: post(stranger, "ledger/a", "3", key=b"second").status, 204)
        assert post(stranger, "ledger/a", "4").status == 403

        operation = service.get("/v1/openapi.json").json()["paths"]["/v1/webhooks/adds"]["post"]
        assert operation["security"] == [] and {"204", "403"} <= set(operation["responses"])
        assert stranger.get("/v1/openapi.json").status == stranger.post("/v1/webhooks/other", {}).status == 401

        # The response waits for the commit, which waits for this lock.
        with contextlib.closing(sqlite3.connect(folder / "state.db", timeout=60, isolation_level=None)) as database:
            database.execute("BEGIN IMMEDIATE")
            waiting = send(stranger, "ledger/a", "5", key=b"second")
            becomes(lambda: metric(node, "goakt_api_calls_in_flight"), 1)
            database.execute("ROLLBACK")
            (expires_ms,) = database.execute("SELECT min(expires) FROM replies WHERE instr(key, 'webhook:adds')").fetchone()
            assert expires_ms / 1000 - time.time() > 6.9 * 86_400, "the key must outlast the retries of a provider"
        assert response_on(waiting).status == 204
        node.kill()
        node.log_path.unlink()
    with serving(folder) as (_, stranger, service):
        assert post(stranger, "ledger/a", "5").headers["Idempotency-Replayed"] == "true"
        assert value_of(service, "ledger/a") == 8


def test_strangers_use_up_only_the_places_of_their_webhook(folder):
    places = 3  # for one address, of the four that these connections allow
    with serving(folder, "--api.max-connections=128", "--api.max-calls=1") as (node, stranger, service):
        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            flood = [pool.submit(post, stranger, "ledger/a", "1", key=b"guessed", Wait_For=str(folder / "go")) for _ in range(30)]
            try:
                becomes(lambda: sum(each.done() for each in flood), len(flood) - places)
                assert value_of(service, "ledger/a") == 0
                assert post(stranger, "ledger/a", "1", name="unset").status == 403
                assert stranger.get("/readyz").status == 200
            finally:
                (folder / "go").touch()
        assert sorted(each.result().status for each in flood) == [403] * places + [429] * (len(flood) - places)

        # A verified event counts as a call.
        waiting = service.send("POST", "/v1/grains/tally/a/ask/api.Wait", {"file": str(folder / "done")})
        becomes(lambda: metric(node, "goakt_api_calls_in_flight"), 1)
        assert post(stranger, "ledger/a", "1").problem() == (429, "rate-limited")
        (folder / "done").touch()
        assert response_on(waiting).status == 200
        assert post(stranger, "ledger/a", "1").status == 204

        for _ in range(100):
            assert post(stranger, "ledger/a", "1", key=b"guessed").status == 403
        node.stop()
        assert 0 < len(node.lines(REFUSED)) < 20 and not node.lines("the text of an error was withheld from a client")

"""Tests `exposes`, `authorize`, `ctx.caller()` and the keys of callers on the API for applications, with two nodes."""
import contextlib
import dataclasses
import json

import pytest

from support import build
from support.admin import create_actor, request
from support.api import Api
from support.cluster import Cluster
from support.node import run_goaktd
from support.ports import free_ports
from support.tokens import Issuer
from support.waiting import eventually

FORBIDDEN = (403, "forbidden")


@dataclasses.dataclass
class Setting:
    nodes: list
    ports: list
    issuer: Issuer
    tokens: dict

    def user(self, node, subject, *desks):
        return Api(self.ports[node], self.issuer.token(subject, desks=desks))

    def service(self, node, name="shop"):
        return Api(self.ports[node], self.tokens[name])


@pytest.fixture(name="setting")
def two_nodes(folder):
    issuer, ports, token_file = Issuer(folder), free_ports(2), f"--admin.token-file={folder}/tokens"
    tokens = {name: run_goaktd(token_file, "token", "new", "--role", "caller", "--name", name).stdout.strip() for name in ("shop", "audit")}
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('api_plugin')}", f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s",
                      token_file, *issuer.flags, "--api.jwt.rate=0", "--cluster.grain-rebalance-rate=0", "--remoting.trust-loopback=true")
    cluster.seeds = cluster.gossip[:1]
    cluster.environment = {"MALLOC_CONF": "junk:free", "MALLOC_PERTURB_": "90"}  # Freed memory is overwritten.
    with contextlib.ExitStack() as running:
        nodes = [running.enter_context(cluster.start(number, f"--api.listen=127.0.0.1:{ports[number]}")).ready() for number in range(2)]
        cluster.settled()
        yield Setting(nodes, ports, issuer, tokens)


def settled(call):
    """Repeats a call while it is not applied, as it may be while the actor registry is slow."""
    return eventually("a status other than 503", lambda: (response := call()).status != 503 and response)


def check_refusals(setting):
    alice, shop = setting.user(0, "alice", "a"), setting.service(0)
    for api, grain, message in ((alice, "desk/b", "api.Add"), (alice, "desk/a", "api.Bump"), (shop, "desk/a", "api.Bump"),
                                (alice, "desk/a", "api.Nothing"), (alice, "ledger/a", "api.Add"), (alice, "nothing/a", "api.Add"),
                                (alice, "vault/a", "api.Add"), (shop, "vault/a", "api.Add"), (setting.service(0, "audit"), "desk/a", "api.Add")):
        assert api.ask(grain, message).problem() == FORBIDDEN, (grain, message)
        assert api.post(f"/v1/grains/{grain}/messages", {"type": message}).problem() == FORBIDDEN
        assert api.post(f"/v1/grains/{grain}/ask/{message}", b"", {"Content-Type": "application/x-protobuf"}).problem() == FORBIDDEN
    assert "exposes = goakt::messages" in shop.ask("vault/a", "api.Add").json()["hint"]
    assert "misspelled" in alice.ask("desk/a", "api.Ad").json()["detail"]
    for path in ("/v1/state/events", "/v1/state/events?actor=desk/a", "/v1/grains/desk/b/events", "/v1/grains/ledger/a/events",
                 "/v1/grains/fountain/a/events?limit=1", "/v1/grains/nothing/a/events"):
        assert alice.get(path).problem() == FORBIDDEN, path
    assert shop.get("/v1/grains/nothing/a/events?limit=1").problem() == (404, "kind-not-found")
    assert settled(lambda: alice.post("/v1/actors/nobody/ask", {"type": "api.Add"})).problem() == FORBIDDEN
    active = setting.nodes[0].try_ctl("ls", "--grains", "-o", "name")
    assert (active.returncode, active.stdout) == (0, "")


def check_the_description(setting):
    by_user, by_service = (api.get("/v1/openapi.json").json()["paths"] for api in (setting.user(0, "alice"), setting.service(0)))
    for paths in (by_user, by_service):
        assert "/v1/grains/desk/{name}/ask/api.Add" in paths and "/v1/grains/desk/{name}/ask/api.Bump" not in paths
        assert "/v1/grains/desk/{name}/events" in paths and "/v1/grains/parcel/{name}/events" not in paths
    for path in ("/v1/grains/ledger/{name}/ask/api.Add", "/v1/grains/ledger/{name}/events", "/v1/state/events"):
        assert path in by_service and path not in by_user
    assert request(setting.nodes[0], "GET", "/v1/kinds/desk")[1]["exposes"] == ["api.Add", "api.Fail", "api.List", "api.Sample"]
    assert "/v1/grains/fountain/{name}/ask/api.List" in by_user and not any("vault" in path for path in by_service)
    for api, has_comments in ((setting.user(0, "alice"), False), (setting.service(0), True)):
        document = api.get("/v1/openapi.json").body.decode()
        assert [comment in document for comment in ("Adds the amount", "bytes in each item", "grass")] == [has_comments] * 3
    audiences = dict(line.split() for line in setting.nodes[0].ctl("kinds", "--columns", "NAME,AUDIENCE").splitlines())
    assert audiences.items() >= {"vault": "none", "ledger": "services", "desk": "authorized", "fountain": "public"}.items()


def check_identities_and_keys(setting):
    forged = {"goaktd-caller": "10:user\t\tboss"}
    for node in (0, 1):
        for api, expected in ((setting.user(node, "alice", "a"), "alice a"), (setting.service(node), "token:shop ")):
            assert settled(lambda: api.ask("desk/a", "api.Sample", forged)).json()["message"]["firstName"] == expected
        # Such a token has about 27 KB. One of the two nodes passes all its claims on.
        many = setting.user(node, "alice", *(f"{number:064}" for number in range(300)), "a")
        assert settled(lambda: many.ask("desk/a", "api.Sample")).json()["message"]["firstName"] == "alice " + "0" * 64

    def outcome(api, key, message, **fields):
        response = settled(lambda: api.ask("desk/a", message, {"Idempotency-Key": key}, **fields))
        value = response.json()["message"]["value"] if response.status == 200 else response.status
        return value, response.headers["Idempotency-Replayed"]

    # Each user has a new token for each call.
    for node, replayed in ((1, None), (1, "true"), (0, "true")):
        callers = (setting.user(node, "alice", "a"), setting.user(node, "bob", "a", str(node)), setting.service(node))
        assert [outcome(api, "k", "api.Add", amount=1) for api in callers] == [(1, replayed), (2, replayed), (3, replayed)]
        assert outcome(callers[0], "rejected", "api.Fail") == (424, replayed)
    assert outcome(setting.service(1), "k", "api.Add", amount=2) == (422, None)


def check_the_texts_of_errors(setting):
    def texts(problem):
        return [problem[member] for member in ("detail", "errorType", "hint", "errors") if member in problem]

    hidden, rejected = ["the message could not be handled"], ["refused as ordered", "api.Refused"]
    # One of the nodes forwards each call, and the second gets a stored result if there is one.
    for node in (0, 1):
        alice = setting.user(node, "alice", "a")
        for error, expected in (("", rejected), ("wrap", rejected), ("pass on", hidden), ("invalid_argument", hidden), ("throw", hidden)):
            problem = settled(lambda: alice.ask("desk/a", "api.Fail", {"Idempotency-Key": f"text-{error}"}, error=error)).json()
            assert texts(problem) == expected, error
        eventually("the exception is in the log", lambda: any(
            problem["requestId"] in line and "thrown as ordered" in line for line in setting.nodes[node].log().splitlines()))
        assert "thrown as ordered" in settled(lambda: setting.service(node).ask("desk/a", "api.Fail", error="throw")).json()["detail"]
        for then, expected in (("fail", rejected), ("throw", ["the request has failed"])):
            end = settled(lambda: alice.ask("fountain/a", "api.List", then=then)).body.rsplit(b"data: ", 1)[1]
            assert texts(json.loads(end)["problem"]) == expected, then
        assert "amuont" in alice.ask("desk/a", "api.Add", amuont=1).json()["detail"]


def check_trace_headers(setting):
    headers = {"traceparent": f"00-{'1' * 32}-{'2' * 16}-01", "tracestate": "a=b", "baggage": "c=d", "X-Request-Id": "chosen"}

    def effects(api):
        response = settled(lambda: api.ask("desk/a", "api.Sample", headers))
        return response.json()["message"]["firstName"].split(), response.headers["X-Request-Id"] == "chosen"

    assert effects(setting.service(0)) == (["token:shop", "traceparent", "tracestate"], True)
    assert effects(setting.user(0, "alice", "a")) == (["alice", "a"], False)
    assert Api(setting.ports[0]).ask("desk/a", "api.Sample", headers).json()["requestId"] != "chosen"


def check_captured_callers(setting):
    """One of the two nodes does not have the grain."""
    for node in (0, 1):
        for subject, items in (("alice", 3), ("bobby", 0)):
            response = settled(lambda: setting.user(node, subject, "a").ask("desk/a", "api.List", count=3))
            assert (response.status, response.body.count(b'"number"')) == (200, items)


def check_the_feed(setting):
    assert settled(lambda: setting.service(0).ask("ledger/a", "api.Bump")).status == 204

    def actors(name):
        return [event["actor"] for event in settled(lambda: setting.service(1, name).get("/v1/state/events")).json()["items"]]

    eventually("all events", lambda: actors("shop") == ["desk/a"] * 3 + ["ledger/a"])
    assert actors("audit") == ["ledger/a"]
    assert setting.service(1, "audit").get("/v1/state/events?actor=DESK/a").problem() == FORBIDDEN
    assert setting.service(1, "audit").get("/v1/grains/desk%2Fa/b/events").problem() == (400, "invalid-argument")
    assert len(settled(lambda: setting.user(1, "carol", "a").get("/v1/grains/desk/a/events?limit=9")).json()["items"]) == 3


def check_named_actors(setting):
    def status(api, message):
        return settled(lambda: api.post("/v1/actors/a/ask", {"type": message})).status

    # The second actor takes the name while the other node has the first one's kind in its cache.
    create_actor(setting.nodes[0], {"name": "a", "kind": "api.sink"})
    assert status(setting.user(1, "alice", "a"), "api.Add") == 403
    assert status(setting.service(1), "api.Bump") == 200
    setting.nodes[0].ctl("stop", "a", "--yes")
    create_actor(setting.nodes[0], {"name": "a", "kind": "api.teller"})
    for node in (1, 0):
        assert status(setting.service(node), "api.Bump") == 403
        assert status(setting.user(node, "alice", "a"), "api.Sample") == 200
        assert status(setting.user(node, "bob", "b"), "api.Sample") == 403
    # The kind in the cache admits no end user, so the call is not sent to whoever has the name now.
    setting.nodes[0].ctl("stop", "a", "--yes")
    assert status(setting.user(1, "alice", "a"), "api.Sample") == 403


def test_callers_reach_what_a_kind_allows_them_through_any_node(setting):
    for check in (check_refusals, check_the_description, check_identities_and_keys, check_the_feed, check_named_actors,
                  check_trace_headers, check_the_texts_of_errors, check_captured_callers):
        check(setting)

"""Tests that no caller of either HTTP port takes everything. docs/reference/limits.md has the quotas."""
import contextlib
import select
import socket

import pytest

from support import build
from support.admin import metric, request
from support.api import REQUEST_TIMEOUT_MS, Api, response_on
from support.cluster import Cluster
from support.findings import check_says
from support.node import Node
from support.ports import free_ports
from support.tokens import SERVICE_TOKEN, Issuer, service_flag, token_file_flag
from support.waiting import DEADLINE, becomes, eventually
from support.webhooks import signed

IN_FLIGHT = "goakt_api_calls_in_flight"
# Each quota has 4 MiB, and the node does not act on the memory that it really uses.
SMALL_MEMORY = "--system.memory.limit=64MiB", "--system.memory.refuse-percent=0", "--system.memory.evict-percent=0"


@contextlib.contextmanager
def serving(folder, *flags):
    (port,) = free_ports(1)
    (folder / "secret").write_text("whsec_a2V5", encoding="ascii")
    with Node(folder, f"--plugin={build.plugin('api_plugin')}", f"--api.listen=127.0.0.1:{port}", f"--state.sqlite.path={folder}/state.db",
              f"--system.ask-timeout={REQUEST_TIMEOUT_MS}ms", "--state.timeout=60s", *flags,
              environment={"GOAKTD_HOOK_SECRET_FILE": str(folder / "secret")}) as node:
        yield node.ready(), Api(port)


def bump_by_webhook(api, grain):
    return api.post(f"/v1/webhooks/adds?{grain}", b"{}", {**signed(b"key", "1", b"{}", 0), "Behave": "bump"}).status


def readable(sockets):
    return len(select.select(sockets, [], [], 0)[0])


def test_waits_leave_room_for_calls_and_end_with_their_clients(folder):
    issuer = Issuer(folder)
    with serving(folder, *issuer.flags, service_flag(folder), "--api.max-calls=4", "--api.jwt.max-open=2") as (node, stranger):
        service = Api(stranger.port, SERVICE_TOKEN)
        ann, bob = (Api(service.port, issuer.token(name)) for name in ("ann", "bob"))
        waits = [api.send("POST", f"/v1/grains/lobby/{number}/ask/api.Add", {}) for number, api in enumerate((ann, ann, bob, service))]
        check_says(node, {"limit": "the quota api_waits is exhausted"})
        becomes(lambda: [request(node, "GET", f"/v1/state/actors/lobby%2F{number}")[0] for number in range(4)], [200] * 4)
        assert bob.ask("lobby/other", "api.Add").problem() == (429, "rate-limited")
        assert service.ask("tally/a", "api.Add").status == 200
        assert bump_by_webhook(stranger, "lobby/3") == 204
        assert response_on(waits.pop()).status == 200

        for connection in waits:
            connection.close()
        becomes(lambda: metric(node, IN_FLIGHT), 0)
        assert ann.ask("lobby/0", "api.Bump").status == 204
        assert 'code="504"' not in node.ctl("api", "/metrics"), "the waits have ended only with their timeouts"


def post_with_rest(api, path, rest):
    """Sends a call, and further bytes behind it. Returns the socket."""
    client = socket.create_connection(("127.0.0.1", api.port), DEADLINE)
    client.sendall(f"POST {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {api.token}\r\nContent-Length: 2\r\n\r\n{{}}".encode() + rest)
    return client


def test_a_wait_ends_with_its_client_whatever_that_has_sent_meanwhile(folder):
    with serving(folder, service_flag(folder)) as (node, stranger):
        api = Api(stranger.port, SERVICE_TOKEN)
        for number, (at_once, later) in enumerate(((b"P", b""), (b"", b"P"), (b"", b"P" * 200_000))):
            with post_with_rest(api, f"/v1/grains/lobby/{number}/ask/api.Add", at_once) as client:
                becomes(lambda: metric(node, IN_FLIGHT), 1)
                client.sendall(later)
            becomes(lambda: metric(node, IN_FLIGHT), 0)
        assert 'code="504"' not in node.ctl("api", "/metrics"), "the waits have ended only with their timeouts"


def test_a_request_behind_a_wait_is_served_unless_it_is_too_long_to_keep(folder):
    with serving(folder, service_flag(folder)) as (node, stranger):
        api = Api(stranger.port, SERVICE_TOKEN)
        for size, responses in ((10, 2), (200_000, 1)):
            with post_with_rest(api, f"/v1/grains/lobby/{size}/ask/api.Add", b"") as client:
                becomes(lambda: request(node, "GET", f"/v1/state/actors/lobby%2F{size}")[0], 200)
                client.sendall(b"GET /livez HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nPadding: %s\r\n\r\n" % (b"x" * size))
                assert api.ask(f"lobby/{size}", "api.Bump").status == 204
                received = b"".join(iter(lambda: client.recv(4096), b""))
            assert (received.count(b"HTTP/1.1 "), received.count(b"HTTP/1.1 200")) == (responses, responses), received


def test_the_limit_of_a_parsed_message_follows_from_the_memory(folder):
    issuer = Issuer(folder)
    with serving(folder, *issuer.flags, service_flag(folder), *SMALL_MEMORY) as (_, stranger):
        for token, text, parts, limit in ((SERVICE_TOKEN, 1_000_000, 20_000, 2 << 20), (issuer.token("ann", desks=["a"]), 65_000, 2_000, 256 << 10)):
            api, grain = Api(stranger.port, token), "tally/a" if token == SERVICE_TOKEN else "desk/a"
            assert api.ask(grain, "api.Sample", firstName="x" * text).status == 200
            refused = api.ask(grain, "api.Sample", parts=[{}] * parts)
            assert refused.status == 400 and f"{limit} bytes of memory" in refused.json()["detail"]


def test_an_end_user_gets_a_sixteenth_of_the_waits_for_large_messages(folder):
    issuer = Issuer(folder)
    with serving(folder, *issuer.flags, *SMALL_MEMORY) as (node, stranger), contextlib.ExitStack() as stack:
        # Four of these fit into 256 KiB.
        large = {"firstName": "x" * 60_000}
        for count, name in enumerate(("ann", "bob", "eve"), 1):
            user = Api(stranger.port, issuer.token(name))
            for number in range(4):
                stack.callback(user.send("POST", f"/v1/grains/lobby/{name}-{number}/ask/api.Sample", large).close)
                becomes(lambda: request(node, "GET", f"/v1/state/actors/lobby%2F{name}-{number}")[0], 200)
            assert metric(node, IN_FLIGHT) == 4 * count
            refused = user.post("/v1/grains/lobby/other/ask/api.Sample", large, {"Request-Timeout": "5000"})
            assert refused.status == 429 and "wait for deferred replies" in refused.json()["detail"]


def test_probes_are_not_subject_to_the_rate_limit(folder):
    (port,) = free_ports(1)
    local = Api(port)
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", "--admin.rate=1") as node:
        node.ready()
        for path in ("/v1/version", "/v1/openapi.yaml"):
            eventually("the limit is reached", lambda: local.get(path).status == 429)
        assert [local.get(path).status for path in ("/livez", "/readyz", "/healthz", "/startupz") * 3] == [200] * 12


def test_a_service_leaves_calls_to_others_and_webhooks_have_a_reserve(folder):
    tokens = token_file_flag(folder / "tokens", {"caller:shop": "shop", "caller:other": "other"})
    with serving(folder, tokens, "--api.max-calls=4") as (node, stranger):
        service, calls = Api(stranger.port, "shop"), []
        for api, count in ((service, 3), (Api(service.port, "other"), 1)):
            calls += [api.send("POST", "/v1/grains/tally/a/ask/api.Wait", {"file": str(folder / "go")}) for _ in range(count)]
            becomes(lambda: metric(node, IN_FLIGHT), len(calls))
            assert api.ask("tally/b", "api.Add").status == 429
        assert bump_by_webhook(stranger, "ledger/a") == 204
        (folder / "go").touch()
        assert [response_on(call).status for call in calls] == [200] * 4


def test_incomplete_bodies_get_a_sixteenth_of_the_memory(folder):
    head = b"POST /v1/webhooks/adds HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1048576\r\n\r\n"
    with serving(folder, *SMALL_MEMORY) as (node, api), contextlib.ExitStack() as stack:
        clients = [stack.enter_context(socket.create_connection(("127.0.0.1", api.port), DEADLINE)) for _ in range(24)]
        for client in clients:
            with contextlib.suppress(ConnectionError):
                client.sendall(head + bytes(512 << 10))
        eventually("at most 4 MiB are left", lambda: readable(clients) >= 16)
        assert metric(node, 'goakt_limit_reached_total{limit="http_incomplete_requests",effect="refused"}') >= 16
        assert bump_by_webhook(api, "ledger/a") == 204


@pytest.mark.slow
def test_viewers_keep_out_neither_probes_nor_operators_on_any_node(folder):
    tokens = token_file_flag(folder / "tokens", {"viewer:ann": "ann", "viewer:bob": "bob", "admin:root": "root"})
    cluster = Cluster(folder, 2, tokens, "--remoting.insecure=true", "--admin.rate=10000")
    cluster.seeds = cluster.gossip[:1]
    (port,) = free_ports(1)
    ann, bob, root = (Api(port, token) for token in ("ann", "bob", "root"))
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(cluster.start(0, f"--admin.listen=127.0.0.1:{port}")).ready()
        other = stack.enter_context(cluster.start(1))
        cluster.settled()
        name = request(other, "GET", "/v1/nodes/self")[1]["name"]

        def hold(api, path, count):
            return [stack.enter_context(contextlib.closing(api.send("GET", path))) for _ in range(count)]

        for api, share in ((ann, 8), (bob, 4), (root, 4)):
            statuses = [stream.getresponse().status for stream in hold(api, "/v1/events?follow", 16)]
            assert sorted(statuses) == [200] * share + [429] * (16 - share)
        # These wait on both nodes.
        tops = [top.sock for api in (ann, bob) for top in hold(api, f"/v1/top?windowMs=10000&node={name}", 64)]
        eventually("the viewers have all that they can get", lambda: readable(tops) >= 32)

        assert Api(port).get("/livez").status == 200
        assert root.get(f"/v1/actors?node={name}").status == 200
        assert root.post(f"/v1/nodes/{name}/cordon", {}).status == 200
        node.ctl("uncordon", name, "--retries=0")
        node.ctl("api", "/v1/events?follow&maxAge=1ms", "--retries=0")
        check_says(node, {"limit": "the quota admin_streams is exhausted"})
        # A stop would wait for the measurements.
        for each in (node, other):
            each.kill()

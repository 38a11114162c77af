"""Tests what both HTTP ports do for strangers and for proxies."""
import contextlib
import http.client
import json
import socket

import pytest

from support import build
from support.admin import metric, request
from support.api import Api
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.tokens import SERVICE_TOKEN, Issuer, service_flag
from support.waiting import DEADLINE


@contextlib.contextmanager
def both_ports(folder, *flags):
    admin, api = free_ports(2)
    with Node(folder, f"--plugin={build.plugin('api_plugin')}", f"--state.sqlite.path={folder}/state.db",
              f"--admin.listen=127.0.0.1:{admin}", f"--api.listen=127.0.0.1:{api}", *flags) as node:
        yield node.ready(), Api(admin), Api(api)


@pytest.mark.slow
@pytest.mark.parametrize("role, status", [("none", 401), ("viewer", 403)])
def test_a_request_is_refused_before_its_body_is_sent(folder, role, status):
    with both_ports(folder, f"--admin.loopback-role={role}", "--api.loopback-role=none") as (_, admin, api):
        for port, path, wanted in ((admin.port, "/v1/actors", status), (api.port, "/v1/grains/tally/a/ask", 401)):
            for expect in ("", "Expect: 100-continue\r\n"):
                with socket.create_connection(("127.0.0.1", port), DEADLINE) as client:
                    client.sendall(f"POST {path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                                   f"Content-Length: 1000000\r\n{expect}\r\n".encode())
                    assert client.recv(12, socket.MSG_WAITALL) == f"HTTP/1.1 {wanted}".encode()
        # A client that reads only after it has sent everything gets the response, too.
        keys = {f"key-{number}": 0 for number in range(800_000)}
        assert admin.post("/v1/actors", keys).status == status


def test_only_direct_local_requests_are_served_without_credentials(folder):
    def status_behind_nginx(port, path):
        """Sends what a bare proxy_pass of nginx 1.22 sends."""
        with socket.create_connection(("127.0.0.1", port), DEADLINE) as client:
            client.sendall(f"GET {path} HTTP/1.0\r\nHost: 127.0.0.1:{port}\r\nConnection: close\r\n\r\n".encode())
            return int(client.recv(12, socket.MSG_WAITALL)[-3:])

    shop = "https://shop.example"
    with both_ports(folder, service_flag(folder), "--admin.loopback-role=viewer", "--api.loopback-role=caller",
                    f"--api.allowed-origins={shop}") as (node, admin, api):
        for client, path in ((api, "/v1/state/events"), (admin, "/v1/actors")):
            assert client.get(path).status == 200
            assert [status_behind_nginx(client.port, one) for one in (path, "/livez")] == [401, 200]
            for sign in ("Forwarded", "X-Forwarded-For", "x-forwarded-proto", "X-Real-IP", "Via"):
                refusal = client.request("GET", path, None, {"Host": "localhost", sign: ""})
                assert refusal.status == 401 and "proxy" in refusal.json()["detail"], sign
        assert request(node, "GET", "/v1/actors", headers={"Via": "1.1 proxy"})[0] == 401, "on the unix socket"
        assert Api(api.port, SERVICE_TOKEN).ask("room/a", "api.Add", {"Via": "1.1 proxy"}).status == 200
        # The rule of a room admits everybody who is no end user.
        assert (api.ask("room/a", "api.Add").status, api.get("/v1/grains/room/a/events?limit=1").status) == (403, 403)
        # A page does not get the rights of the browser's address.
        assert (api.ask("tally/a", "api.Add").status, api.ask("tally/a", "api.Add", {"Origin": shop}).status) == (200, 403)


def test_with_tokens_a_local_user_has_only_the_health_checks(folder):
    with both_ports(folder, service_flag(folder)) as (node, admin, api):
        assert Api(api.port, SERVICE_TOKEN).ask("ledger/a", "api.Bump").status == 204
        for refusal in (api.ask("ledger/a", "api.Bump"), api.get("/v1/state/events"), admin.get("/v1/actors"), admin.get("/metrics")):
            assert refusal.problem() == (401, "unauthenticated") and "token" in refusal.json()["hint"]
        assert [port.get(path).status for port in (admin, api) for path in ("/livez", "/readyz")] == [200] * 4
        assert "ledger/a" in node.ctl("ls", "--grains", "-o", "name"), "on the unix socket"


def test_a_development_node_trusts_local_users_despite_its_tokens(folder):
    with both_ports(folder, service_flag(folder), "--dev=1", f"--data.dir={folder}/data") as (_, admin, api):
        assert (api.ask("ledger/a", "api.Bump").status, admin.get("/v1/actors").status) == (204, 200)


def test_a_cluster_with_tokens_needs_tls_even_on_loopback(folder):
    flags = "--cluster", "--peer=127.0.0.1:3322", f"--data.dir={folder}/data", service_flag(folder)
    refused = run_goaktd(*flags, "config", "check")
    assert refused.returncode == 78 and "--admin.token-file: every local user could bypass" in refused.stderr
    assert run_goaktd(*flags, "--remoting.trust-loopback=true", "config", "check").returncode == 0


def test_a_node_with_end_users_cannot_trust_loopback(folder):
    refused = run_goaktd("--api.listen=127.0.0.1:4259", *Issuer(folder).flags, "--api.loopback-role=caller", "config", "check")
    assert refused.returncode == 78 and "api.loopback-role: must be none" in refused.stderr


@pytest.mark.slow
def test_strangers_cannot_fill_the_audit_log(folder):
    requests, audit = 3000, folder / "audit.log"
    with both_ports(folder, "--admin.loopback-role=none", f"--admin.audit-file={audit}") as (node, admin, _):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", admin.port, timeout=DEADLINE)) as connection:
            for number in range(requests):
                connection.request("POST", f"/{number}/" + "a" * 7900)
                response = connection.getresponse()
                assert response.read() and response.status in (401, 429)
        unaudited = metric(node, "goakt_admin_unaudited_refusals_total")
        node.stop()
    assert audit.stat().st_size < 500_000
    lines = [json.loads(line) for line in audit.read_text(encoding="utf-8").splitlines()]
    assert unaudited == sum(line.get("count", 0) for line in lines) == requests - sum("path" in line for line in lines)


def test_streams_ask_proxies_not_to_buffer(folder):
    with both_ports(folder) as (_, admin, api):
        for client, path in ((api, "/v1/state/events?follow"), (admin, "/v1/events?follow"), (admin, "/v1/deadletters?follow")):
            with contextlib.closing(client.send("GET", path)) as connection:
                headers = connection.getresponse().headers
                assert (headers.get_all("X-Accel-Buffering"), headers.get_all("Cache-Control")) == (["no"], ["no-store"])


def test_the_work_for_a_query_is_bounded(folder):
    with both_ports(folder) as (_, admin, _):
        assert admin.get("/v1/actors?fields=" + ",".join(["name"] * 64)).status == 200
        assert admin.get("/v1/actors?fields=" + ",".join(["name"] * 65)).problem() == (400, "invalid-argument")

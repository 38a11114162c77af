"""Tests the URLs of endpoints and collectors: default ports, paths and queries."""
import subprocess

from support import build
from support.api import Api
from support.collector import REPLIES, Collector
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.service import Service
from support.waiting import DEADLINE, eventually


def ctl(endpoint, *words):
    return subprocess.run([build.goaktctl(), "--endpoint", endpoint, *words], capture_output=True, text=True, timeout=DEADLINE, check=False)


def test_an_endpoint_without_a_port_has_that_of_its_scheme():
    assert "https://127.0.0.99:443" in ctl("https://127.0.0.99", "ls").stderr


def test_goaktctl_sends_its_requests_below_the_path_of_an_ingress():
    with Service() as ingress:
        ctl(f"{ingress.url}/teams/shop/", "ls")
        assert "/teams/shop/v1/actors" in [request.path.partition("?")[0] for request in ingress.requests]


def test_the_tracing_endpoint_needs_no_port(folder):
    checked = run_goaktd("config", "check", "--tracing.endpoint=https://collector.example", f"--data.dir={folder}/data", cwd=folder)
    assert checked.returncode == 0, checked.stderr


def test_spans_reach_a_collector_whose_url_has_a_host_name_and_a_token(folder):
    (port,) = free_ports(1)
    with Collector("unavailable") as collector, Node(folder, f"--api.listen=127.0.0.1:{port}", "--tracing.sample-ratio=1",
                                                     f"--tracing.endpoint=http://localhost:{collector.server_port}/otlp?token=abc") as node:
        node.ready()
        Api(port).post("/v1/actors/absent/ask/google.protobuf.StringValue", "hello")
        assert "token" not in str(node.said("the collector does not accept spans"))
        collector.reply = REPLIES["accepted"]
        assert eventually("the spans arrive", lambda: collector.requests)[0][0] == "/otlp/v1/traces?token=abc"


def test_a_wrong_path_does_not_mean_that_an_object_is_gone(folder):
    (port,) = free_ports(1)
    with Service() as proxy, Node(folder, f"--admin.listen=127.0.0.1:{port}", f"--admin.socket={folder}/admin.sock", admin_flags=False) as node:
        node.ready()
        for endpoint, code in (f"http://127.0.0.1:{port}", 3), (f"{proxy.url}/status/404", 1), (f"http://127.0.0.1:{port}/wrong", 13):
            assert ctl(endpoint, "wait", "actor/a", "--for", "gone").returncode == code, endpoint


def test_a_name_that_a_proxy_could_change_is_not_sent():
    with Service() as proxy:
        for name in "x/../victim", "./victim", "victim/", "/victim":
            refused = ctl(f"{proxy.url}/p", "ask", f"grain/demo.tally/{name}", "--int", "1")
            assert refused.returncode == 2 and "a proxy could" in refused.stderr, name
        assert not [request for request in proxy.requests if "victim" in request.path]


def test_a_tail_fails_when_its_endpoint_revokes_the_credentials():
    with Service() as endpoint:
        tail = ctl(f"{endpoint.url}/end/unauthenticated", "topic", "tail", "news")
        assert tail.returncode == 5 and "no longer valid" in tail.stderr

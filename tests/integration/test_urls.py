"""Tests the URLs of endpoints and collectors: default ports, paths and queries."""
import subprocess

from support import build
from support.api import Api
from support.collector import Collector
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.service import Service
from support.waiting import DEADLINE, eventually


def list_actors(endpoint):
    return subprocess.run([build.goaktctl(), "--endpoint", endpoint, "ls"], capture_output=True, text=True, timeout=DEADLINE, check=False)


def test_an_endpoint_without_a_port_has_that_of_its_scheme():
    assert "https://127.0.0.99:443" in list_actors("https://127.0.0.99").stderr


def test_goaktctl_sends_its_requests_below_the_path_of_an_ingress():
    with Service() as ingress:
        list_actors(f"{ingress.url}/teams/shop/")
        assert "/teams/shop/v1/actors" in [request.path.partition("?")[0] for request in ingress.requests]


def test_the_tracing_endpoint_needs_no_port(folder):
    checked = run_goaktd("config", "check", "--tracing.endpoint=https://collector.example", f"--data.dir={folder}/data", cwd=folder)
    assert checked.returncode == 0, checked.stderr


def test_spans_reach_a_collector_whose_url_has_a_host_name_and_a_token(folder):
    (port,) = free_ports(1)
    with Collector(503) as collector, Node(folder, f"--api.listen=127.0.0.1:{port}", "--tracing.sample-ratio=1",
                                           f"--tracing.endpoint=http://localhost:{collector.server_port}/otlp?token=abc") as node:
        node.ready()
        Api(port).post("/v1/actors/absent/ask/google.protobuf.StringValue", "hello")
        assert "token" not in str(node.said("the collector does not accept spans"))
        collector.status = 200
        assert eventually("the spans arrive", lambda: collector.requests)[0][0] == "/otlp/v1/traces?token=abc"

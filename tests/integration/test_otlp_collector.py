"""Tests the export of spans against the OpenTelemetry Collector, and against its recorded replies."""

import contextlib
import http.client
import json
import subprocess

import pytest

from support.admin import metric
from support.api import Api
from support.collector import REPLIES, Collector
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.server import Server, requires
from support.waiting import DEADLINE, becomes, eventually

# A request with one span, whose name is "x". The receiver does not pass an empty one to its pipeline.
ONE_SPAN = bytes.fromhex("0a07120512032a0178")
REFUSALS = {
    "unavailable": "HTTP status 503: the queue is full",
    "throttled": "HTTP status 429: too many spans",
    "invalid": "HTTP status 400: unknown tenant",
    "permanent": "HTTP status 500: Permanent error: no exporter takes traces",
}


class RealCollector(Server):
    """The header X-Outcome of a request chooses what happens to its spans."""

    def __init__(self, folder):
        requires("otlp-collector", "`scripts/test conda` builds it")
        (self.port,) = free_ports(1)
        self.url = f"http://127.0.0.1:{self.port}"
        super().__init__(["otlp-collector", f"127.0.0.1:{self.port}"], folder / "collector.log")

    def reply_to(self, outcome):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=DEADLINE)) as connection:
            connection.request("POST", "/v1/traces", ONE_SPAN, {"Content-Type": "application/x-protobuf", "X-Outcome": outcome})
            reply = connection.getresponse()
            headers = {name: value for name, value in reply.getheaders() if name not in ("Date", "Content-Length")}
            return {"status": reply.status, "headers": headers, "body": reply.read().hex()}

    def is_ready(self):
        return self.reply_to("invalid")


@contextlib.contextmanager
def node_with_a_span(folder, collector, *flags):
    (port,) = free_ports(1)
    with Node(folder, f"--api.listen=127.0.0.1:{port}", f"--tracing.endpoint={collector.url}", "--tracing.sample-ratio=1", *flags) as node:
        node.ready()
        Api(port).post("/v1/actors/absent/ask/google.protobuf.StringValue", "hello")
        yield node


@pytest.mark.conda
def test_the_recorded_replies_are_those_of_the_collector(folder):
    with RealCollector(folder) as collector:
        replies = {outcome: collector.reply_to(outcome) for outcome in ("accepted", *REFUSALS)}
    partial = subprocess.run(["otlp-collector"], stdout=subprocess.PIPE, timeout=DEADLINE, check=True).stdout
    replies["partial"] = {**replies["accepted"], "body": partial.hex()}
    assert replies == REPLIES, f"collector_replies.json must be:\n{json.dumps(replies, indent=2)}"


@pytest.mark.conda
def test_the_collector_reads_the_spans_of_a_node(folder):
    with RealCollector(folder) as collector, node_with_a_span(folder, collector) as node:
        becomes(lambda: metric(node, 'goakt_spans_total{result="exported"}'), 1)
    (source,) = json.loads(collector.log.read_text().splitlines()[0])["resourceSpans"]
    assert [span["name"] for span in source["scopeSpans"][0]["spans"]] == ["POST /v1/actors/{name}/ask/{type}"]


@pytest.mark.parametrize("is_real", [False, pytest.param(True, marks=pytest.mark.conda)], ids=["recorded", "real"])
@pytest.mark.parametrize("outcome", REFUSALS)
def test_the_reason_of_a_collector_for_a_failure_is_logged(folder, outcome, is_real):
    with (
        RealCollector(folder) if is_real else Collector(outcome) as collector,
        node_with_a_span(folder, collector, f"--tracing.headers=X-Outcome={outcome}") as node,
    ):
        assert node.said("the collector does not accept spans")[0]["error"] == REFUSALS[outcome]
        becomes(lambda: metric(node, 'goakt_spans_total{result="dropped"}'), int(outcome in ("invalid", "permanent")))


@pytest.mark.slow
@pytest.mark.parametrize("outcome, pauses", [("throttled", [3]), ("unavailable", [1, 1.5, 2.5])], ids=["told", "backoff"])
def test_the_export_of_spans_waits_as_told_and_otherwise_backs_off(folder, outcome, pauses):
    with Collector(outcome) as collector, node_with_a_span(folder, collector):
        eventually("the node retries", lambda: len(collector.times) > len(pauses))
        assert all(collector.times[n + 1] - collector.times[n] >= pause for n, pause in enumerate(pauses)), collector.times


@pytest.mark.parametrize(
    "reply, warning",
    [
        (REPLIES["partial"], "the collector has rejected some spans"),
        ({"status": 200, "headers": {"Content-Type": "text/html"}, "body": b"<html>Sign in".hex()}, "the collector does not accept spans"),
    ],
    ids=["partial", "page-of-a-proxy"],
)
def test_a_span_that_is_rejected_with_status_200_counts_as_dropped(folder, reply, warning):
    with Collector() as collector:
        collector.reply = reply
        with node_with_a_span(folder, collector) as node:
            becomes(lambda: metric(node, 'goakt_spans_total{result="dropped"}'), 1)
            node.said(warning)


def test_a_header_that_no_export_could_send_stops_the_start():
    checked = run_goaktd("config", "check", "--tracing.headers=Transfer-Encoding=chunked")
    assert checked.returncode == 78 and "Transfer-Encoding must be left to the client" in checked.stderr

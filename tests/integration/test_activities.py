"""Tests activities and their HTTP client with real nodes, and a service that misbehaves."""
import contextlib
import resource
import signal
import ssl

import pytest

from support import build
from support.activities import CALLER, ask, outcome, outcomes, start, thread_count
from support.admin import metric
from support.certificates import make_certificate, make_loopback_certificate
from support.cluster import CRASH_DETECTION, Cluster, rows, three_nodes
from support.node import Node
from support.ports import free_ports
from support.service import Service
from support.waiting import becomes, eventually

PLUGIN = f"--plugin={build.plugin('neighbour_plugin')}"
# The limit of the kind "patient".
ATTEMPTS = 3
# Responses that go wrong after the status 200, and their errors.
BROKEN_SUCCESSES = {"truncated": "bytes remaining", "two-lengths": "two different lengths",
                    "endless-body": "longer than 1048576 bytes; raise http-client.max-body",
                    "endless-headers": "longer than 64 KiB", "endless-line": "longer than 64 KiB"}


@pytest.fixture(name="service")
def service_fixture():
    with Service() as service:
        yield service


@pytest.fixture(name="node")
def node_fixture(folder):
    # A proxy of the environment must not get the requests.
    with Node(folder, PLUGIN, "--log.level=debug", environment={"http_proxy": "http://127.0.0.1:1", "no_proxy": "", "NO_PROXY": ""}) as node:
        yield node.ready()


def call(node, name, url, **order):
    start(node, name, url, **order)
    return outcome(node, name)


def keys(requests):
    return {each.key for each in requests}


def test_requests_have_their_body_key_and_trace_and_share_a_connection(node, service):
    trace = "4bf92f3577b34da6a3ce929d0e0e4736"
    start(node, "traced", f"{service.url}/ok", {"traceparent": f"00-{trace}-00f067aa0ba902b7-01", "tracestate": "vendor=1"})
    assert outcome(node, "traced") == "ok"
    assert call(node, "raw", f"{service.url}/echo", method="PUT", body="a\0b") == "418 PUT a\0b"
    assert call(node, "empty", f"{service.url}/echo", method="GET", body="") == "418 GET "
    assert call(node, "flaky", f"{service.url}/flaky") == "ok"

    traced, raw, empty, *flaky = service.requests
    assert (traced.method, traced.headers["content-type"]) == ("POST", "application/json") and b'"kind":"patient"' in traced.body
    assert traced.headers["traceparent"].startswith(f"00-{trace}-") and traced.headers["tracestate"] == "vendor=1"
    assert not {"traceparent", "content-type"} & set(raw.headers) and "content-length" not in empty.headers
    assert len(flaky) == 3 and len(keys(flaky)) == 1 and len(keys(service.requests)) == 4
    assert service.connections == 1


def test_a_retry_that_meets_its_running_predecessor_is_retried_again(node, service):
    assert call(node, "slow", f"{service.url}/running") == "ok"
    assert len(service.requests) == 3 and len(keys(service.requests)) == 1


def test_each_failure_is_retried_or_final_and_has_a_clear_error_without_secrets(node, service):
    base = service.url.replace("://", "://user:hunter2@")
    [unused] = free_ports(1)
    retried = {**{f"{base}/status/{code}": f"the response has status {code}" for code in (408, 429, 500, 503)},
               f"{base}/garbage": "not valid HTTP", f"{base}/closed": f"POST {service.url}: ", f"{base}/endless-interim": "longer than 64 KiB",
               f"http://127.0.0.1:{unused}/": "Failed to connect", f"http://{'x' * 70}.invalid/": "the host name was not resolved"}
    final = {**{f"{base}/status/{code}": f"POST {service.url}: the response has status {code}" for code in (302, 402, 404, 409)},
             "file:///etc/passwd": "it must begin with http:// or https://", "127.0.0.1/": "the URL of the request is not valid",
             f"{base}/ok HTTP/1.1\r\n": "must be percent-encoded"}
    cases = [(url, {}, text, attempts) for group, attempts in ((retried, ATTEMPTS), (final, 1)) for url, text in group.items()]
    cases += [(f"{base}/{path}", {"method": "GET"}, text, ATTEMPTS) for path, text in BROKEN_SUCCESSES.items()]
    cases += [(f"{base}/ok", order, text, 1) for order, text in (
        ({"value": "hunter2\r\nX-Admin: 1"}, "the header Authorization has a control character"),
        ({"header": "A: hunter2\r\nB"}, "the name of a header is not valid"),
        ({"header": "transfer-encoding"}, "must be left to the client"),
        ({"method": "GET /hunter2 HTTP/1.1\r\n", "body": ""}, "the method of the request is not valid"))]

    for number, (url, order, _, _) in enumerate(cases):
        start(node, number, f"{url}?token=hunter2", **{"header": "Authorization", "value": "Bearer hunter2", **order})
    for number, (url, order, text, attempts) in enumerate(cases):
        failure = outcome(node, number)
        assert text in failure["error"] and "hunter2" not in failure["error"] and failure["attempts"] == attempts, (url, order, failure)
        assert "/status/" not in url or failure["type"] == f"http.{url[-3:]}"
    assert not any(each.path.startswith("/ok") for each in service.requests), "a redirect or an invalid request was sent"
    node.stop()
    assert "hunter2" not in node.log()


def test_an_accepted_request_is_sent_once_and_its_grain_gets_the_status_and_the_body(node, service):
    bodies = {"truncated": '"o', "endless-body": " " * 65536}
    cases = [("empty/202", {}, 202, "", "the response is empty"), ("empty/204", {}, 204, "", "the response is empty"),
             ("number/201", {"wants": "string"}, 201, "7", "expected a string"), ("not-json", {}, 200, "<html>hunter2", "it is not JSON")]
    cases += [(path, order, 200, bodies.get(path, ""), reason)
              for path, reason in BROKEN_SUCCESSES.items() for order in ({}, {"method": "PATCH"})]
    for number, (path, order, status, body, reason) in enumerate(cases):
        notice = call(node, number, f"{service.url}/{path}", **order)
        assert len(service.requests) == number + 1, path
        assert (notice["status"], notice["body"]) == (status, body), path
        assert reason in notice["reason"] and "hunter2" not in notice["reason"]
    becomes(lambda: metric(node, 'goakt_activity_attempts_total{kind="patient",outcome="accepted"}'), len(cases))
    node.stop()
    assert "hunter2" not in node.log()


def test_a_timeout_and_a_cancellation_abort_the_request(node, service):
    start(node, "cancelled", f"{service.url}/held/cancelled")
    [held] = eventually("the request arrives", lambda: service.seen("/held/cancelled"))
    ask(node, "cancelled", "StringValue", "0")
    eventually("the cancelled request is aborted", lambda: held.is_abandoned)

    start(node, "late", f"{service.url}/held/late", kind="hasty")
    eventually("the request is aborted and repeated", lambda: len(seen := service.seen("/held/late")) > 1 and seen[0].is_abandoned)
    service.release()
    assert outcome(node, "late") == "ok"
    assert len(keys(service.seen("/held/late"))) == 1
    eventually(lambda: metric(node, 'goakt_activity_attempts_total{kind="hasty",outcome="timed_out"}') >= 1)
    eventually(lambda: metric(node, 'goakt_activity_attempt_seconds_count{kind="hasty"}') >= 2)
    assert 'goakt_failures_total{kind="hasty",type="activity",cause="handler",' in node.ctl("api", "GET", "/metrics")
    assert outcomes(node, "cancelled") == {} and service.seen("/held/cancelled") == [held]


def test_slow_requests_hold_no_thread_delay_no_other_and_do_not_keep_the_node_from_stopping(node, service):
    count = 300
    assert call(node, "first", f"{service.url}/ok", kind="other") == "ok"
    threads = thread_count(node)
    start(node, "slow", f"http://localhost:{service.port}/held", count=count)
    eventually("all requests arrive", lambda: len(service.seen("/held")) == count)
    assert thread_count(node) <= threads + 10
    assert outcomes(node, "slow") == {}
    assert call(node, "second", f"{service.url}/ok", kind="other") == "ok"
    node.stop()


def test_requests_beyond_the_share_of_a_server_wait_and_leave_room_for_other_servers(folder, service):
    with Node(folder, PLUGIN, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (400, 400))).ready() as node, Service() as other:
        start(node, "many", f"{service.url}/held", count=50)
        eventually("four fifths of 50 requests arrive", lambda: len(service.seen("/held")) == 40)
        eventually("the last ten are postponed more often than they may fail",
                   lambda: metric(node, 'goakt_activity_attempts_total{kind="patient",outcome="postponed"}') > 10 * ATTEMPTS)
        eventually(lambda: metric(node, 'goakt_limit_reached_total{limit="outgoing_requests",effect="refused"}') > 10 * ATTEMPTS)
        assert call(node, "other", f"{other.url}/ok", kind="other") == "ok"
        assert outcomes(node, "many") == {} and len(service.seen("/held")) == 40
        service.release()
        eventually("all succeed", lambda: list(outcomes(node, "many").values()) == [["ok"]] * 50)


def test_an_attempt_sends_its_request_once_although_a_reused_connection_ends(node, service):
    assert call(node, "first", f"{service.url}/ok") == "ok"
    assert call(node, "closed", f"{service.url}/closed")["type"] == "connection_lost"
    assert len(service.seen("/closed")) == ATTEMPTS


def test_only_a_trusted_certificate_for_the_right_host_gets_a_request(folder):
    certificates = {"trusted": make_loopback_certificate(folder, "trusted"), "unknown": make_loopback_certificate(folder, "unknown"),
                    "misnamed": make_certificate(folder, "misnamed")}
    (folder / "ca.pem").write_bytes(certificates["trusted"][0].read_bytes() + certificates["misnamed"][0].read_bytes())
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(Node(folder, PLUGIN, f"--http-client.ca={folder}/ca.pem")).ready()
        for name, files in certificates.items():
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(*files)
            service = stack.enter_context(Service(tls=tls))
            result = call(node, name, f"{service.url}/ok")
            if name == "trusted":
                assert result == "ok"
            else:
                assert "is not trusted (see http-client.ca)" in result["error"] and service.requests == []


def test_an_activity_waits_for_a_node_that_has_its_kind(folder, service):
    flags = PLUGIN, f"--state.sqlite.path={folder}/state.db"
    with Node(folder / "old", *flags, environment={"NEIGHBOUR_LACKS_OTHER": "1"}).ready() as node:
        start(node, "early", f"{service.url}/ok", kind="other")
        [failed] = eventually("the activity is reported", lambda: rows(node, "state", "messages", "--failed")[0])
        assert 'no kind of activity "other"' in failed["error"]
        assert outcomes(node, "early") == {}
        node.stop()
    with Node(folder / "new", *flags).ready() as node:
        assert outcome(node, "early") == "ok"


def test_another_node_repeats_an_attempt_after_a_crash_and_a_drain(folder, service):
    cluster = Cluster(folder, 3, PLUGIN, f"--state.sqlite.path={folder}/state.db", "--remoting.insecure=true",
                      "--cluster.grain-rebalance-rate=0", "--shutdown.linger=1ms")
    cluster.seeds = cluster.gossip[:1]
    with three_nodes(cluster) as (first, second, third):
        # A grain is activated on the node that is asked. Nothing asks it again until another node has made the next attempt.
        for node, name, kind in ((third, "crash", "hasty"), (second, "drain", "patient")):
            node.ctl("activate", f"{CALLER}/{name}")
            start(node, name, f"{service.url}/held/{name}", kind=kind)
            eventually("the request arrives", lambda name=name: service.seen(f"/held/{name}"))

        def repeated_elsewhere(name):
            return len({each.headers["x-process"] for each in service.seen(f"/held/{name}")}) > 1
        third.send(signal.SIGKILL)
        eventually("the attempt of the killed node is repeated", lambda: repeated_elsewhere("crash"), CRASH_DETECTION)
        second.stop()
        eventually("the attempt of the drained node is repeated", lambda: repeated_elsewhere("drain"))
        service.release()
        for name in ("crash", "drain"):
            assert outcome(first, name) == "ok"
            assert len(keys(service.seen(f"/held/{name}"))) == 1


def test_the_limit_on_the_body_of_a_response_is_a_setting(folder, service):
    with Node(folder, PLUGIN, "--http-client.max-body=2KiB") as node:
        assert "longer than 2048 bytes" in call(node.ready(), "endless", f"{service.url}/endless-body")["reason"]

"""Tests what a node offers to an application: settings, extensions, hooks, readiness checks, metrics, serializers and traces."""
import contextlib
import json
import signal

import pytest

from support import build
from support.admin import create_actor, get, metric, status_of
from support.api import REQUEST_TIMEOUT_MS, Api
from support.cluster import Cluster
from support.collector import REPLIES, Collector
from support.findings import check_says
from support.go_peers import string
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.waiting import becomes, eventually

PLUGIN = f"--plugin={build.plugin('application_plugin')}"
PATIENT = f"--system.ask-timeout={REQUEST_TIMEOUT_MS}ms", "--state.timeout=60s", "--plugins.stop-timeout=60s"
TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"
CALLER = "00f067aa0ba902b7"
SAMPLED = {"traceparent": f"00-{TRACE}-{CALLER}-01"}


def start(folder, *flags):
    return Node(folder, PLUGIN, "--app.dsn=db", *PATIENT, *flags)


def journal(node):
    return (node.folder / "journal").read_text(encoding="utf-8").splitlines()


def write_settings(folder, text):
    (folder / "node.toml").write_text(f"[app]\n{text}\n", encoding="utf-8")
    return folder / "node.toml"


@contextlib.contextmanager
def two_nodes(folder, *flags, first=(), second=(), **process):
    cluster = Cluster(folder, 2, *PATIENT, *flags)
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0, *first, **process) as one:
        one.ready()
        with cluster.start(1, *second, **process) as other:
            cluster.settled()
            yield one, other


def front_and_back(folder, *flags, first=()):
    return two_nodes(folder, PLUGIN, "--app.dsn=db", f"--state.sqlite.path={folder}/state.db", *flags,
                     first=["--cluster.roles=front", *first], second=["--cluster.roles=back"])


def add(api, amount, headers=None):
    return api.post("/v1/grains/front/a/ask/google.protobuf.Int64Value", str(amount), headers)


def test_settings_come_from_files_variables_and_flags_and_are_reloaded(folder):
    values = 'verbose = true\nshare = 0.00001\ntags = ["a", "b"]\nowners = {car = "ada"}\n'
    path = write_settings(folder, values + "limit = 20")
    (folder / "secret").write_text("hunter2\n", encoding="utf-8")
    with Node(folder, "-c", path, PLUGIN, "--app.delay", "2s", environment={"GOAKTD_APP_DSN_FILE": f"{folder}/secret"}) as node:
        assert string(node.ready(), "clerk", "show") == "hunter2 20 0.000010 2000 a b car:ada"
        shown = {one["key"]: one["value"] for one in json.loads(get(node, "/v1/nodes/self/config")[1])["items"]}
        assert (shown["app.dsn"], shown["app.limit"]) == ("<masked>", "20")

        write_settings(folder, values.replace("0.00001", "1") + "limit = 30")
        node.send(signal.SIGHUP)
        [line] = node.said("configuration reloaded")
        assert (line["changed"], line["needsRestart"]) == ("app.limit", "app.share")
        assert string(node, "clerk", "show") == "hunter2 30 0.000010 2000 a b car:ada"
        becomes(lambda: metric(node, "app_limit"), 30, "set by the reload hook")

        write_settings(folder, "limit = 13")
        node.send(signal.SIGHUP)
        assert "a limit of 13 needs verbose" in node.said("configuration not reloaded")[0]["error"]
        assert string(node, "clerk", "show").startswith("hunter2 30 ")
        assert "hunter2" not in node.log()


def test_wrong_settings_are_reported_with_their_places(folder):
    for text, error in (('dsn = "db"\nlimit = 0', 'node.toml:3:1: app.limit: "0" must be a whole number from 1 to 1000'),
                        ('dsn = "db"\nlimt = 5', "node.toml:3:1: unknown setting app.limt; did you mean app.limit?"),
                        ('dsn = "db"\nlimit = 13', "[app]: a limit of 13 needs verbose"),
                        ("limit = 5", "app.dsn: must be set")):
        for words in ((), ("config", "check")):
            result = run_goaktd(*words, PLUGIN, "-c", write_settings(folder, text))
            assert (result.returncode, error in result.stderr) == (78, True), result.stderr
    for words in (["--app.dns", "hunter2"], ["--app.dns=hunter2"]):
        result = run_goaktd(PLUGIN, *words)
        assert (result.returncode, result.stderr) == (64, "goaktd: unknown flag --app.dns; did you mean --app.dsn?\n")
    assert "app.limit; no loaded plugin has the section [app]" in run_goaktd("-c", write_settings(folder, "limit = 5")).stderr
    result = run_goaktd(PLUGIN, "--app.limit", "5", "-c", write_settings(folder, "limit ="))
    assert (result.returncode, "node.toml:2:" in result.stderr) == (78, True), result.stderr
    result = run_goaktd("--plugin=./missing.so", "--app.limit", "5")
    assert (result.returncode, "missing.so: cannot read it" in result.stderr) == (65, True), result.stderr


def test_commands_know_the_settings_of_plugins(folder):
    path = write_settings(folder, 'dsn = "hunter2"')
    assert "`goaktd config defaults` describes all settings" in run_goaktd(PLUGIN, "--help").stdout
    assert '# dsn = ""\n' in run_goaktd(PLUGIN, "config", "defaults").stdout.split("[app]")[1]
    assert "# limit = 10\n" in run_goaktd(PLUGIN, "config", "defaults").stdout
    assert '[app]\ndsn = "<secret>"\n' in run_goaktd(PLUGIN, "-c", path, "config", "show", "--changed").stdout
    assert run_goaktd("config", "check", "--app.limit", "5", PLUGIN, path).returncode == 0
    assert run_goaktd("-c", path, f"--admin.token-file={folder}/tokens", "token", "new", "--role=viewer", "--name=a").returncode == 0


def test_hooks_and_extensions_have_a_defined_order(folder):
    with start(folder, "--app.verbose=true") as node:
        node.ready().stop()
        assert journal(node) == ["extension", "start", "stop", "caller stopped", "clerk stopped", "after-stop", "cache closed", "database closed"]


@pytest.mark.slow
@pytest.mark.parametrize("fault, error", [
    ("extension-throws", "plugin app: its extension could not be created: exception: as configured"),
    ("extension-hangs", "plugin app: its extension could not be created: it has not returned within 10s"),
    ("start-throws", "plugin app: its start hook failed: exception: as configured"),
    ("start-hangs", "plugin app: its start hook failed: it has not returned within 10s")])
def test_a_start_that_fails_ends_the_node_and_undoes_what_has_started(folder, fault, error):
    with start(folder, "--app.verbose=true", f"--app.fault={fault}", *(["--plugins.start-timeout=10s"] if "hangs" in fault else [])) as node:
        node.ends(1)
        assert error in node.stderr()
        assert "stop" not in journal(node), "its start hook has not succeeded"
        assert ("caller stopped" in journal(node)) == fault.startswith("start")


def test_a_signal_ends_the_wait_for_an_extension(folder):
    with start(folder, "--app.fault=extension-hangs") as node:
        eventually("the extension is being created", (folder / "journal").exists)
        node.stop()
        node.said("goaktd stopped before it was ready")


@pytest.mark.slow
def test_a_signal_ends_the_wait_for_a_start_hook(folder):
    with start(folder, "--app.fault=start-hangs", "--plugins.stop-timeout=10s") as node:
        eventually("the hook runs", lambda: (folder / "journal").exists() and "start" in journal(node))
        node.stop(80)
        assert node.said("goaktd stopped uncleanly")[0]["error"] == "a start hook has not returned"


@pytest.mark.slow
@pytest.mark.parametrize("fault, error", [("stop-throws", "exception: as configured"), ("stop-hangs", "it has not returned within 10s")])
def test_a_stop_hook_that_fails_does_not_prevent_the_stop(folder, fault, error):
    with start(folder, "--app.verbose=true", f"--app.fault={fault}", *(["--plugins.stop-timeout=10s"] if "hangs" in fault else [])) as node:
        node.ready().stop(80)
        assert f"plugin app: its stop hook failed: {error}" in node.said("goaktd stopped uncleanly")[0]["error"]
        assert journal(node)[2:] == ["stop", "caller stopped", "clerk stopped", "after-stop"]


@pytest.mark.slow
def test_a_readiness_check_that_fails_or_hangs_is_reported_and_messages_keep_flowing(folder):
    with front_and_back(folder, "--remoting.trust-loopback=true") as (node, other):
        create_actor(node, {"name": "clerk", "kind": "app.clerk"})
        for file, reason in (("down", "exception: it is down"), ("hang", "it has not returned for more than 5 s")):
            eventually("it is ready", lambda: status_of(node, "/readyz") == 200)
            (node.folder / file).touch()
            eventually(reason, lambda text=f"the readiness check database fails: {reason}": text in get(node, "/readyz")[1])
            assert status_of(node, "/readyz") == 503
            assert status_of(node, "/livez") == 200
            check_says(other, {"application": reason})
            assert string(other, "clerk", "show").startswith("db ")
            (node.folder / file).unlink()
        eventually("it is ready", lambda: status_of(node, "/readyz") == 200)


def test_metrics_of_the_application_are_exposed_and_bounded(folder):
    with start(folder, "--app.verbose=true") as node:
        for user in ("ada", "ada", 'a"b"c'):
            string(node.ready(), "clerk", f"visit {user}")
        becomes(lambda: metric(node, 'app_visits_total{user="ada"}'), 2)
        becomes(lambda: metric(node, r'app_visits_total{user="a\"b\"c"}'), 1)
        becomes(lambda: [metric(node, f'app_name_bytes_bucket{{le="{end}"}}') for end in (2, 4, "+Inf")], [0, 2, 3])
        becomes(lambda: (metric(node, "app_name_bytes_sum"), metric(node, "app_name_bytes_count")), (11, 3))
        string(node, "clerk", "flood")
        assert get(node, "/metrics")[1].count("\napp_visits_total{") == 1001
        becomes(lambda: metric(node, 'app_visits_total{user="__overflow__"}'), 5000 - 998)


def test_structs_and_types_with_serializers_cross_nodes(folder):
    with front_and_back(folder) as (node, _):
        create_actor(node, {"name": "clerk", "kind": "app.clerk"})
        assert string(node, "clerk", "spawn other") == "remote"
        assert string(node, "clerk", "order other") == "o-1 -5"
        assert "the serializer of app.note has thrown: it is broken" in node.try_ctl("ask", "clerk", "--string", "note broken").stderr
        assert string(node, "clerk", "note hello") == "re:hello"


@pytest.mark.go
def test_one_trace_leads_from_an_http_call_through_two_nodes_to_a_commit(folder):
    (port,) = free_ports(1)
    with Collector() as collector, front_and_back(folder, f"--tracing.endpoint={collector.url}", "--tracing.headers=x-key=secret",
                                                  "--tracing.sample-ratio=0", first=[f"--api.listen=127.0.0.1:{port}"]) as nodes:
        assert add(Api(port), 5, SAMPLED).json() == "5"
        for ignored in ({}, {"traceparent": f"00-{'1' * 32}-{CALLER}-00"}, {"traceparent": "nonsense"}):
            assert add(Api(port), 1, ignored).status == 200
        assert add(Api(port), -1, {"traceparent": f"00-{'2' * 32}-{CALLER}-01"}).status == 424
        assert [line.get("traceId") for line in nodes[1].said("adding", 4)] == [TRACE, None, "1" * 32, None]
        for node, count in zip(nodes, (7, 4)):
            eventually("all spans", lambda one=node, spans=count: metric(one, 'goakt_spans_total{result="exported"}') == spans)
    assert {(path, headers["x-key"]) for path, headers, _ in collector.requests} == {("/v1/traces", "secret")}
    spans = collector.spans()
    assert {span["traceId"] for span in spans} == {TRACE, "2" * 32}

    def tree(parent):
        children = sorted((span for span in spans if (span["traceId"], span["parentSpanId"]) == (TRACE, parent)), key=lambda span: span["name"])
        return [(span["name"], instances.index(span["attributes"]["service.instance.id"]), tree(span["spanId"])) for span in children]

    instances = list(dict.fromkeys(span["attributes"]["service.instance.id"] for span in sorted(spans, key=lambda span: span["startTimeUnixNano"])))
    value = "google.protobuf.Int64Value"
    assert tree(CALLER) == [("POST /v1/grains/{kind}/{name}/ask/{type}", 0, [
        ("activate front", 0, []),
        (f"handle {value}", 0, [(f"ask {value}", 0, [("activate back", 1, []), (f"handle {value}", 1, [("commit back", 1, [])])])])])]
    assert all(span["startTimeUnixNano"] <= span["endTimeUnixNano"] for span in spans)
    assert sorted(span["name"] for span in spans if "status" in span) == [f"ask {value}", f"handle {value}", f"handle {value}"]


def test_spans_wait_for_a_collector_that_is_down_and_messages_keep_flowing(folder):
    (port,) = free_ports(1)
    with Collector("unavailable") as collector, start(folder, "--app.verbose=true", f"--api.listen=127.0.0.1:{port}",
                                                      f"--tracing.endpoint={collector.url}", "--tracing.sample-ratio=1") as node:
        node.ready()
        for _ in range(3):
            assert Api(port).post("/v1/actors/clerk/ask/google.protobuf.StringValue", "show").status == 200
        node.said("the collector does not accept spans")
        collector.reply = REPLIES["accepted"]
        eventually("a request and a handler for each call", lambda: metric(node, 'goakt_spans_total{result="exported"}') == 6)
        node.said("the collector accepts spans again")
        collector.reply = REPLIES["unavailable"]
        assert Api(port).post("/v1/actors/clerk/ask/google.protobuf.StringValue", "show").status == 200
        node.stop()


@pytest.mark.slow
def test_a_program_with_a_node_of_its_own_is_operated_like_goaktd(folder):
    ports = free_ports(2)
    with two_nodes(folder, "--quota.limit=3", first=[f"--quota.port={ports[0]}"], second=[f"--quota.port={ports[1]}"],
                   program=build.built("bin/quota")) as (first, second):
        eventually("grains can be activated", lambda: all(Api(port).post(f"/hits/{port}", b"").status != 503 for port in ports))
        responses = [Api(port).post("/hits/ada", b"") for port in ports * 2]
        assert [(one.status, one.body) for one in responses] == [(200, b"1\n"), (200, b"2\n"), (200, b"3\n"), (429, b"try again later\n")]
        becomes(lambda: metric(second, 'quota_responses_total{status="429"}'), 1)
        assert "ada" in first.ctl("ls", "--grains")
        assert "demo.echo" not in first.ctl("kinds")
        second.ctl("drain", "self", "--yes")
        assert Api(ports[1]).post("/hits/bob", b"").status == 200, "a drained node still calls the others"
        second.stop()
        assert Api(ports[0]).post("/hits/bob", b"").body == b"2\n"
        first.stop()

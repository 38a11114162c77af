"""Tests commands that reach all members of a cluster through one endpoint."""
import concurrent.futures
import json
import signal
import urllib.parse

import pytest

from support import build
from support.admin import UnixConnection, admin_openapi, request
from support.cluster import CRASH_DETECTION, NO_DRAIN, Cluster, members, rows, three_nodes, wait_for_members
from support.findings import report
from support.waiting import eventually, invariant


@pytest.mark.slow(minutes=0.5)
def test_a_node_that_was_frozen_does_not_report_its_former_actors_as_missing(folder):
    with three_nodes(Cluster(folder, 3)) as (first, _, third):
        first.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        third.spawn_here("one", "demo.counter")
        third.send(signal.SIGSTOP)
        eventually("the relocation", lambda: first.lines("relocation finished"), CRASH_DETECTION)
        third.send(signal.SIGCONT)

        def is_found_elsewhere():
            status, body = UnixConnection(third).ask("GET", "/v1/actors/one")
            invariant(status != 404, f"a running actor is missing: {body}")
            return status == 200 and json.loads(body)["node"] != json.loads(third.ctl("members", "self", "-o", "json"))["id"]
        eventually("it finds the actor", is_found_elsewhere, CRASH_DETECTION)


@pytest.mark.slow
def test_an_actor_that_is_stopping_after_a_lost_split_is_not_reported_as_missing(folder):
    cluster = Cluster(folder, 3, f"--plugin={build.plugin('cli_plugin')}")
    stopping = folder / "stopping"
    cluster.environment = {"PING_STOPPING": str(stopping)}
    with three_nodes(cluster) as (first, _, third):
        first.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        third.spawn_here("one", "ping.lingerer")
        third.send(signal.SIGSTOP)
        eventually("the relocation", lambda: first.lines("relocation finished"), CRASH_DETECTION)
        third.send(signal.SIGCONT)
        eventually("its stop", stopping.exists, CRASH_DETECTION)
        for method, path in (("GET", "/v1/actors/one"), ("DELETE", "/v1/actors/one?ifExists=true&dryRun=true")):
            status, body = UnixConnection(third).ask(method, path)
            assert status != 404 and "does not exist" not in body, f"{method} reports a running actor as missing: {body}"


@pytest.mark.slow
def test_a_singleton_that_is_stopping_for_another_node_is_not_reported_as_missing(folder):
    cluster = Cluster(folder, 3, f"--plugin={build.plugin('cli_plugin')}", "--remoting.insecure=true", NO_DRAIN)
    stopping = folder / "stopping"
    cluster.environment = {"PING_STOPPING": str(stopping)}
    with three_nodes(cluster) as (first, second, _):
        first.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        first.ctl("spawn", "one", "--kind", "ping.lingerer", "--singleton")
        first.send(signal.SIGTERM)
        eventually("its stop", stopping.exists)
        status, body = UnixConnection(second).ask("GET", "/v1/actors/one")
        assert status != 404, f"the singleton is missing: {body}"


def test_without_trust_a_plan_for_another_member_hides_no_descendants(folder):
    cluster = Cluster(folder, 2)
    with cluster.start(0) as first, cluster.start(1) as second:
        cluster.settled()
        second.spawn_here("shop", "demo.echo")
        assert first.ctl("stop", "shop", "--dry-run") == f"would stop shop at {cluster.id(1)}\n"
        for name in ("till", "stock"):
            second.ctl("spawn", name, "--kind", "demo.counter", "--parent", "shop")
        rest = " with all descendants; the plan is incomplete"
        assert ", and its 2 children" + rest in first.ctl("stop", "shop", "--dry-run")
        assert ", and may stop its 2 children" + rest in first.ctl("restart", "shop", "--dry-run")
        second.ctl("suspend", "shop")
        assert rest in first.ctl("stop", "shop", "--dry-run")


def test_without_trust_a_child_on_another_member_gets_its_role(folder):
    cluster = Cluster(folder, 2)
    with cluster.start(0) as first, cluster.start(1, "--cluster.roles=modem") as second:
        cluster.settled()
        second.spawn_here("site", "demo.echo")
        child = ("spawn", "line", "--kind", "demo.echo", "--parent", "site", "--role")
        for dry_run in ((), ("--dry-run",)):
            assert "does not have the role gpu" in first.ctl(*child, "gpu", *dry_run, code=3)
        first.ctl(*child, "modem")
        assert request(second, "GET", "/v1/actors/site%2Fline")[1]["role"] == "modem"


def test_a_member_that_remoting_cannot_reach_fails_the_check(folder):
    cluster = Cluster(folder, 2)
    # The duplex protocol would agree on no compression.
    with cluster.start(0) as first, cluster.start(1, "--remoting.protocol=legacy", "--remoting.compression=zstd"):
        cluster.settled()
        assert f"{cluster.id(1)} does not respond to remoting" in first.ctl("cluster", "check", code=11)


@pytest.mark.long(minutes=0.5)
def test_one_endpoint_reaches_all_nodes(folder):
    cluster = Cluster(folder, 3)
    ids = [cluster.id(number) for number in range(3)]
    with cluster.start(0) as first, cluster.start(1) as second, cluster.start(2) as third:
        cluster.settled()
        second.spawn_here("till", "demo.counter")
        third.spawn_here("shop", "demo.counter")

        place = json.loads(first.ctl("api", "/v1/partitions/lookup?actor=till"))["items"]
        assert [(one["name"], one["node"], one["actorKind"]) for one in place] == [("till", ids[1], "demo.counter")]
        assert "actor-not-found" in first.ctl("api", "/v1/partitions/lookup?actor=nobody", code=3)
        version = json.loads(first.ctl("version", "-o", "json"))["server"]["version"]
        for one in members(first).values():
            assert one["version"] == version, f"version of {one['id']}"
            assert {"load", "actors", "mailbox", "uptimeSeconds"} <= set(one), f"incomplete member: {one}"
        assert json.loads(first.ctl("cluster", "check", "--min-members", "3", "-o", "json")) == {"healthy": True, "findings": []}
        assert first.ctl("cluster", "check").strip() == "healthy", "text in a pipe"
        assert "fewer than 4" in first.ctl("cluster", "check", "--min-members", "4", code=11)

        listed, _ = rows(first, "ls", "--sort", "name")
        assert [(one["name"], one["node"]) for one in listed] == [("shop", ids[2]), ("till", ids[1])]
        assert {one["node"] for one in rows(first, "tree")[0]} == set(ids)
        top, _ = rows(first, "top")
        assert {(one["name"], one["node"]) for one in top} == {("till", ids[1]), ("shop", ids[2])}
        assert {one["node"] for one in rows(first, "events", "--node", f"{ids[1]},{ids[2]}")[0]} == set(ids[1:])
        assert "till" in first.ctl("ls", "--node", ids[1]), "another node"
        assert "gives other nodes the role viewer" in first.ctl("logs", "--node", ids[1], code=5), "log without TLS"
        assert "node-not-found" in first.ctl("tree", "--node", "nobody", code=3), "no member"

        for words in (("tree",), ("top",), ("events",)):
            third.send(signal.SIGSTOP)
            found, missing = rows(first, *words, code=10)
            third.send(signal.SIGCONT)
            wait_for_members(first, ids)
            assert ids[1] in {one["node"] for one in found}, f"{words}: no rows of {ids[1]}: {found}"
            assert missing == f"no response from {ids[2]} in time (node-timeout)"
        third.send(signal.SIGSTOP)
        # The node that waits for the frozen one says so before goaktctl gives up.
        with concurrent.futures.ThreadPoolExecutor() as pool:  # Both must begin before gossip gives the node up.
            read, change = pool.map(lambda words: first.ctl(*words, "--node", ids[2], "--timeout", "5s", code=7),
                                    (["ls"], ["send", "shop", "--int", "1"]))
        assert f"no response from {ids[2]} in time" in read, "frozen node"
        assert f"no response from {ids[2]} in time" in change, "frozen node"
        assert ids[1] in first.ctl("members", "--endpoint", f"unix://{third.folder}/admin.sock", "--endpoint",
                                   f"unix://{first.folder}/admin.sock", "--timeout", "5s"), "frozen endpoint"
        eventually("the finding", lambda: {("responds", ids[2]), ("failed", ids[2])} & {(one["check"], one["subject"]) for one in report(first)})


def test_the_events_of_an_actor_are_those_of_all_nodes(folder):
    cluster = Cluster(folder, 2)
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0) as first, cluster.start(1) as second:
        cluster.settled()
        second.spawn_here("sum", "demo.counter")
        for words in (("events", "--actor", "sum"), ("events", "--actor", "sum"),
                      ("events", "--actor", "sum")):
            found, _ = rows(first, *words)
            assert [(one["type"], one["node"]) for one in found] == [("actor.started", ids[1])]


def check_keys_and_audit_cover_the_query(first, second, ids):
    def post(query, headers):
        return request(first, "POST", f"/v1/actors?{query}", {"name": "keyed", "kind": "demo.echo"}, headers=headers)[0]

    def audited_query(node, request_id):
        return eventually("the audit log", lambda: [line for line in node.lines("request") if line["requestId"] == request_id])[0]["query"]
    for misspelt in (f"nod={ids[1]}", "dryrun=true", "dryRn=true"):
        assert post(misspelt, {}) == 400, misspelt
    key, there = {"Idempotency-Key": "k"}, f"node={ids[1]}&force=true"
    assert post(there, {**key, "X-Request-Id": "first"}) == post(f"force=true&dryRun=false&node={ids[1]}", key) == 201
    for query in (f"node={ids[0]}&force=true", f"node={ids[1]}", f"{there}&dc=nyc"):
        assert post(query, key) == 422, query
    assert post(there, {**key, "If-Match": '"1"'}) == 422
    assert [audited_query(node, "first") for node in (first, second)] == [f"force=true&node={ids[1]}", "force=true&node=self"]

    post("access_token=sesame&node=n1?token=sesame&sesame", {"X-Request-Id": "secret"})
    assert audited_query(first, "secret") == "<masked>&node=<masked>&<masked>"
    of_changes = {parameter["name"] for item in admin_openapi()["paths"].values() for method in ("post", "put", "patch", "delete")
                  for parameter in item.get(method, {}).get("parameters", []) if parameter.get("in") == "query"}
    query = "&".join(f"{name}=1" for name in sorted(of_changes | {"dc", "dryRun"}))
    post(query, {"X-Request-Id": "all"})
    assert audited_query(first, "all") == query, "kChangeParameters lacks a parameter of docs/openapi.yaml"


def test_trusted_members_change_each_other(folder):
    cluster = Cluster(folder, 2, "--remoting.insecure=true", "--demo.kinds=true")
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0) as first, cluster.start(1) as second:
        first.ready(), second.ready()
        wait_for_members(first, ids)
        cluster.settled()
        first.ctl("node", "set", ids[1], "--log-level", "debug")
        assert json.loads(second.ctl("members", "self", "-o", "json"))["logLevel"] == "debug", "log level"
        assert "would" in first.ctl("config", "reload", "--node", ids[1], "--dry-run"), "dry run"
        first.cache_stack_frames(), second.cache_stack_frames()
        bundle = first.complete_bundle("--node", "all", "-y", "-f", f"{folder}/all.tar.zst")
        assert bundle.returncode == 0, bundle.stderr
        path = "/v1/nodes/" + urllib.parse.quote(ids[1], safe="")
        audited = eventually("the audit log", lambda: [line for line in second.lines("request") if line["path"] == path])
        assert [(line["caller"], line["method"], line["status"]) for line in audited] == [("socket", "PATCH", 200)]
        check_keys_and_audit_cover_the_query(first, second, ids)


@pytest.mark.slow
@pytest.mark.parametrize("trusts", [("true", "true"), ("true", "false"), ("false", "false")], ids="-".join)
def test_an_actor_is_changed_through_another_member(folder, trusts):
    """Only a member that trusts its peers runs the whole request. Any other gets a command of remoting."""
    cluster = Cluster(folder, 2)
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0, f"--remoting.trust-loopback={trusts[0]}") as first, \
            cluster.start(1, f"--remoting.trust-loopback={trusts[1]}") as second:
        cluster.settled()
        first.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        first.ctl("spawn", "shop", "--kind", "demo.counter", "--node", ids[1])
        first.ctl("spawn", "till", "--kind", "demo.counter", "--parent", "shop")
        plans = [UnixConnection(node).ask("DELETE", "/v1/actors/shop?dryRun=true") for node in (first, second)]
        not_utf8 = [UnixConnection(node).ask("GET", "/v1/actors/shop?x=%ff")[0] for node in (first, second)]
        assert not_utf8 == [200, 200]
        first.ctl("restart", "shop/till")
        first.ctl("stop", "shop", "-y")
        second.ctl("get", "shop", code=3)

        def callers():
            return [line["caller"] for line in second.lines("request") if line["status"] in (201, 204)]
        if trusts[1] == "true":
            assert plans[0] == plans[1] and "and its child" in plans[0][1]
            eventually("the audit log", lambda: callers() == ["socket"] * 3)
        else:
            assert plans[0][0] == 200 and not callers()


def test_commands_find_the_actors_of_other_nodes(folder, etcd):
    cluster = Cluster(folder, 2, *etcd.store_flags, "--demo.kinds=true")
    with cluster.start(0, f"--plugin={build.plugin('cli_plugin')}") as first, cluster.start(1) as second:
        ids = [cluster.id(0), cluster.id(1)]
        cluster.settled()
        second.spawn_here("sum", "demo.counter")
        first.ctl("spawn", "part", "--kind", "demo.echo", "--parent", "sum")
        children, _ = rows(first, "ls", "--parent", "sum")
        assert [(one["name"], one["actorKind"], one["node"]) for one in children] == [("part", "demo.echo", ids[1])]
        assert "exists" in first.ctl("spawn", "part", "--kind", "demo.echo", "--parent", "sum", code=4), "taken name"
        assert "part" in first.ctl("spawn", "part", "--kind", "demo.echo", "--parent", "sum", "--if-absent"), "existing child"

        first.ctl("schedule", "create", "sum", "--in", "1ms", "--int", "7")
        eventually("the scheduled message", lambda: second.ctl("ask", "sum", "--int", "0").strip() == '"7"')
        assert json.loads(first.ctl("schedule", "create", "sum/part", "--every", "1h", "--string", "x", "--ref", "tick", "-o",
                                    "json"))["node"] == ids[0]
        first.ctl("schedule", "cancel", "tick", "-y")
        assert f"{ids[1]} gives other nodes the role viewer only" in first.ctl("trace", "sum", "--duration", "1s", code=5)
        assert "gives other nodes the role viewer only" in first.ctl("trace", "GoAktGrain.cart/inactive", code=5)

        # A kind is found on any node, and has all that have registered it.
        def nodes_of(kind):
            return json.loads(second.ctl("kinds", kind, "-o", "json"))["nodes"]
        assert sorted(nodes_of("demo.counter")) == sorted(ids), "nodes of a common kind"
        assert nodes_of("ping.narrow") == [ids[0]], "nodes of a kind of the other node"


def test_each_member_says_why_an_actor_has_stopped(folder):
    # Otherwise another member has the role viewer, which may not read the text of the error.
    cluster = Cluster(folder, 2, NO_DRAIN, "--remoting.insecure=true")
    with cluster.start(0) as first, cluster.start(1) as second:
        cluster.settled()
        second.spawn_here("kitchen", "demo.crasher", "--supervisor", '{"directives": [{"error": "*", "directive": "stop"}]}')
        second.ctl("ask", "kitchen", "--string", "burnt", code=12)
        for node in (first, second):
            eventually("the cause", lambda: "ago) after a failure: panic: burnt" in node.ctl("get", "kitchen", code=3))

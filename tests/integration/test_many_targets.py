"""Tests that commands with many targets or messages need few requests, and that commands do not wait for nothing."""
import contextlib
import json
import re
import signal
import time

import pytest

from support import build
from support.admin import create_actor, metric, request
from support.api import Api
from support.cluster import Cluster
from support.node import Node
from support.ports import free_ports
from support.tokens import token_file_flag
from support.waiting import becomes, eventually


def requests_of(node, *words, code=0, stdin=None):
    """Runs goaktctl, and returns its output, its errors and the requests that it has sent."""
    done = node.try_ctl(*words, "-v", stdin=stdin)
    assert done.returncode == code, done.stderr
    return done.stdout, done.stderr, re.findall(r"^\* ((?:GET|POST|DELETE) \S+)$", done.stderr, re.MULTILINE)


def changes_of(node, batches, *words, **more):
    """The same for a command whose targets fill that many batches. On a busy machine, one may end after each quarter of a second."""
    begin = time.monotonic()
    out, errors, sent = requests_of(node, *words, **more)
    changes = [one for one in sent if not one.startswith("GET")]
    assert set(changes[:-1] or changes) == {"POST /v1/batch"} and len(changes) <= batches + (time.monotonic() - begin) / 0.25
    return out, errors, sent


def spawn_many(node, names, kind="demo.counter"):
    left = [{"method": "POST", "path": "/v1/actors", "body": {"name": name, "kind": kind, "placement": "local"}} for name in names]
    while left:
        results = request(node, "POST", "/v1/batch", {"requests": left[:1000]})[1]["items"]
        assert {one["status"] for one in results} == {201}, results
        left = left[len(results):]


def audited_targets(node):
    return [one for line in node.lines("batch") for one in line["requests"].split("; ")]


@contextlib.contextmanager
def node_on_tcp(folder, *flags, **more):
    """Yields a node, and a function that returns the flags with which goaktctl uses its port as the holder of a role."""
    (port,) = free_ports(1)
    roles = "viewer", "operator", "admin"
    for role in roles:
        (folder / role).write_text(role, encoding="ascii")
    tokens = token_file_flag(folder / "tokens", {f"{role}:{role}": role for role in roles})
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", tokens, "--demo.kinds=true", *flags, **more) as node:
        node.port = port
        yield node.ready(), lambda role: (f"--endpoint=http://127.0.0.1:{port}", f"--token-file={folder / role}")


@contextlib.contextmanager
def two_members(folder):
    cluster = Cluster(folder, 2, "--demo.kinds=true", "--remoting.trust-loopback=true")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0).ready() as first, cluster.start(1) as second:
        cluster.settled()
        yield first, second


def durable_flags(folder):
    return f"--plugin={build.plugin('durable_plugin')}", f"--state.sqlite.path={folder}/state.db"


def test_many_stops_are_few_requests_and_few_audit_lines_that_name_each_actor(folder):
    names = [f"a-{number}" for number in range(1200)]
    with node_on_tcp(folder) as (node, as_role):
        spawn_many(node, names)
        becomes(lambda: len(audited_targets(node)), len(names))
        lines_before = len(node.log().splitlines())
        given = [*names[:600], "none", *names[600:], names[0]]
        out, errors, sent = changes_of(node, 2, "stop", "-y", "-f", "-", *as_role("operator"), code=10, stdin="\n".join(given))
        assert out.splitlines() == [f"stopped {name}" for name in names]
        assert "2 of 1202 actors failed" in errors
        assert "status 429" not in errors
        expected = [f"DELETE /v1/actors/{name} 204" for name in given]
        expected[600], expected[-1] = "DELETE /v1/actors/none 404", "DELETE /v1/actors/a-0 404"
        # A last request may have been sent alone.
        eventually("the audit", lambda: audited_targets(node)[len(names):] in (expected, expected[:-1]))
        assert len(node.log().splitlines()) - lines_before <= 3 * len(sent) + 10


def test_the_audit_log_names_the_actor_of_a_spawn(folder):
    with Node(folder, "--demo.kinds=true") as node:
        node.ready().ctl("spawn", "shop", "--kind", "demo.echo")
        node.ctl("spawn", "till", "--kind", "demo.echo", "--parent", "shop")
        assert request(node, "POST", "/v1/actors", {"name": "no kind"})[0] == 400
        becomes(lambda: [(line["actor"], line["status"]) for line in node.lines("request")], [("shop", 201), ("shop/till", 201), ("", 400)])
        spawn_many(node, "ab")
        becomes(lambda: audited_targets(node), ["POST /v1/actors a 201", "POST /v1/actors b 201"])


def test_each_request_of_a_batch_needs_its_own_role(folder):
    with node_on_tcp(folder, *durable_flags(folder)) as (node, as_role):
        spawn_many(node, "ab")
        stop_a, stop_b = ({"method": "DELETE", "path": f"/v1/actors/{name}"} for name in "ab")
        batch = {"requests": [stop_a, {"method": "POST", "path": "/v1/nodes/self/reload"}, stop_b]}
        assert Api(node.port, "viewer").post("/v1/batch", batch).status == 403
        assert Api(node.port, "operator").post("/v1/batch", batch).status == 200
        assert node.ctl("ls", "-o", "name") == "actor/b\n"
        for role in ("viewer", "operator"):
            said = node.ctl("state", "delete", "durable.counter/a", "durable.counter/b", "-y", *as_role(role), code=5)
            assert "needs the role admin" in said and "1 were not tried" in said


@pytest.mark.parametrize("invalid", [
    {"method": "GET", "path": "/v1/actors"}, {"path": "/v1/actors/a"}, {"method": "POST", "path": "/v1/batch"},
    {"method": "POST", "path": "/v1/trace"}, {"method": "POST", "path": "/v1/actors/a/ask"}, {"method": "POST", "path": "/v1/topics/news/messages/"},
    {"method": "DELETE", "path": "/v1/actors/a 204; DELETE /v1/actors/b"}, {"method": "DELETE", "path": "/v1/actors/a", "query": ""}, 7])
def test_a_batch_with_an_invalid_request_changes_nothing(folder, invalid):
    with Node(folder, "--demo.kinds=true") as node:
        spawn_many(node.ready(), "a")
        status, problem = request(node, "POST", "/v1/batch", {"requests": [{"method": "DELETE", "path": "/v1/actors/a"}, invalid]})
        assert (status, problem["errors"][0]["pointer"][:11]) == (400, "/requests/1")
        assert request(node, "GET", "/v1/actors/a")[0] == 200


def test_the_refusal_of_a_batch_names_its_fault(folder):
    stop = {"method": "DELETE", "path": "/v1/actors/a"}
    with Node(folder) as node:
        node.ready()
        for batch, text in (
                ({"dryRun": False}, "needs the member requests"), ({"requests": []}, "at least one"), ({"requests": [stop] * 1001}, "at most"),
                ({"requests": [stop], "other": 1}, "only the member"),
                ({"requests": [{"method": "POST", "path": "v1/actors"}]}, "must begin with /"),
                ({"requests": [{"method": "POST", "path": "/v1/topics/news/messages"}]}, "must not publish")):
            status, problem = request(node, "POST", "/v1/batch", batch)
            assert status == 400 and text in json.dumps(problem)


def test_a_request_cannot_undo_the_dry_run_of_its_batch(folder):
    with Node(folder, "--demo.kinds=true") as node:
        spawn_many(node.ready(), "a")
        batch = {"requests": [{"method": "DELETE", "path": "/v1/actors/a?dryRun=false", "body": {"dryRun": False}}]}
        assert request(node, "POST", "/v1/batch?dryRun=true", batch)[1]["detail"]["items"][0]["body"]["summary"] == "would stop a"
        assert request(node, "GET", "/v1/actors/a")[0] == 200


@pytest.mark.timing
def test_a_stop_that_hangs_leaves_only_its_own_actor_in_doubt(folder):
    with Node(folder, "--demo.kinds=true", f"--plugin={build.plugin('cli_plugin')}", "--system.dispatcher-workers=2",
              environment={"PING_STOPPING": str(folder / "stopping")}) as node:
        spawn_many(node.ready(), "abcd")
        node.ctl("spawn", "slow", "--kind", "ping.lingerer")
        done = node.try_ctl("stop", "a", "b", "slow", "c", "d", "-y", "--timeout=2s", "-o", "json")
        results = [one.get("state") or one["problem"]["code"] for one in json.loads(done.stdout)["items"]]
        assert (done.returncode, results) == (10, ["stopped", "stopped", "node-timeout", "stopped", "stopped"])
        eventually("the audit of the stops before it", lambda: "DELETE /v1/actors/b 204" in audited_targets(node))
        (folder / "stopping").unlink()
        eventually("its audit entry", lambda: "DELETE /v1/actors/slow 204" in audited_targets(node))


def test_many_grains_need_no_lookup_each_and_a_deletion_activates_none(folder):
    ids = [f"durable.counter/{number}" for number in range(100)]
    lines = "".join(json.dumps({"to": f"grain/{one}", "type": "durable.Add", "message": {"amount": 1}}) + "\n" for one in ids)
    with node_on_tcp(folder, *durable_flags(folder)) as (node, as_role):
        node.ctl("send", "-f", "-", stdin=lines)
        out, _, sent = changes_of(node, 1, "passivate", *ids[1:], *as_role("operator"))
        assert out.splitlines() == [f"deactivated {one}" for one in ids[1:]]
        assert sum(one.startswith("GET") for one in sent) == 2
        assert node.ctl("ls", "--grains", "-o", "name") == f"grain/{ids[0]}\n"
        node.ctl("state", "delete", *ids[1:], ids[0], "-y", *as_role("admin"))
        # The active one notices the deletion. Its wake-up comes after any of the others.
        becomes(lambda: node.ctl("ask", ids[0], "--type", "durable.Add", "--json", "{}", "--jq", ".message.value"), "0\n")
        assert node.ctl("ls", "--grains", "-o", "name") == f"grain/{ids[0]}\n"


def test_the_copies_of_a_message_and_the_lines_of_a_file_are_few_requests(folder):
    with node_on_tcp(folder) as (node, as_role):
        spawn_many(node, ["sum"])
        out, _, sent = requests_of(node, "send", "sum", "--int", "1", "--count", "5000", *as_role("operator"))
        assert out == "accepted\n" and len(sent) <= 6
        _, errors, sent = requests_of(node, "send", "sum", "--int", "1", "--count", "200", "--rate", "400", *as_role("operator"))
        assert len(sent) <= 11 and "status 429" not in errors
        assert "warning: the rate was" in node.ctl("send", "sum", "--int", "1", "--count", "100000", "--rate", "1000000000")
        assert node.ctl("ask", "sum", "--int", "0") == '"105200"\n'


def test_copies_with_a_key_are_applied_once_if_the_command_is_repeated(folder):
    with Node(folder, *durable_flags(folder)) as node:
        add = "durable.counter/a", "--type", "durable.Add", "--json"
        for count in ("20", "30"):
            assert node.ready().ctl("send", *add, '{"amount": 1}', "--count", count, "--idempotency-key", "k") == "committed\n"
        assert node.ctl("ask", *add, "{}", "--jq", ".message.value") == "30\n"


def test_lines_names_and_stops_of_the_actors_of_another_member(folder):
    names = [f"a-{number}" for number in range(300)]
    with two_members(folder) as (first, second):
        create_actor(second, {"name": "ready", "kind": "demo.counter"})
        spawn_many(second, names)
        before = metric(first, "goakt_remoting_requests_total")
        lines = [json.dumps({"to": name, "type": "google.protobuf.Int64Value", "message": 2}) for name in [*names, "none", *names]]
        # Only the kind of the receiver shows that it does not handle this type.
        lines.append(json.dumps({"to": names[0], "type": "google.protobuf.StringValue", "message": "x"}))
        answers = [json.loads(line) for line in first.try_ctl("send", "-f", "-", stdin="\n".join(lines)).stdout.splitlines()]
        assert [one.get("status") or one["problem"]["code"] for one in answers] == [
            *["accepted"] * 300, "actor-not-found", *["accepted"] * 300, "unhandled-message"]
        assert metric(first, "goakt_remoting_requests_total") - before < len(names) / 2
        becomes(lambda: first.ctl("ask", names[-1], "--int", "0"), '"4"\n')

        documents = [one["document"] for one in request(first, "GET", "/v1/actors?nodes=all&fields=name&prefix=ready")[1]["items"]]
        assert sorted(len(one["items"]) for one in documents) == [0, 1] and {"name": "ready"} in documents[0]["items"] + documents[1]["items"]
        out, _, sent = requests_of(first, "ls", "a-", "-o", "name")
        assert sorted(out.split()) == sorted(f"actor/{name}" for name in names) and "fields=name" in sent[-1]

        changes_of(first, 1, "stop", "-y", "-f", "-", stdin=out)
        assert first.ctl("ls", "-o", "name") == "actor/ready\n"


@pytest.mark.slow
def test_a_settled_cluster_is_asked_once_and_a_change_begins_the_wait_again(folder):
    with two_members(folder) as (first, second):
        first.ctl("wait", "cluster", "--for", "settled")
        for target, count in (("cluster", 1), ("nodes", 2)):
            assert len(requests_of(first, "wait", target, "--for", "settled")[2]) == count
        before = request(first, "GET", "/v1/cluster")[1]["unchangedMs"]
        assert before >= 3000
        second.send(signal.SIGTERM)
        eventually("the change", lambda: request(first, "GET", "/v1/cluster")[1]["unchangedMs"] < before)

"""Tests what the check, the members and the kinds say about an application whose handlers fail."""
import json

from support.admin import create_actor, metric, post, request
from support.cluster import Cluster, members
from support.findings import check_says, findings, wait_until_announced
from support.node import Node
from support.waiting import becomes

FLAGS = "--demo.kinds=true", "--admin.rate=0"
KIND = "demo.crasher"
STOPS = {"directives": [{"error": "*", "directive": "stop"}]}
RESTARTS = {"directives": [{"error": "*", "directive": "restart"}]}


def ask(node, name, message_type, message):
    body = {"type": f"google.protobuf.{message_type}", "message": message, "timeoutMs": 30_000}
    return post(node, f"/v1/actors/{name}/ask", body)


def throw(node, name):
    assert "a bad release" in json.dumps(ask(node, name, "StringValue", "a bad release")[1])


def succeed(node, name):
    assert ask(node, name, "Empty", {})[0] == 200


def of_application(node):
    names = {"kind-broken", "kind-failing", "restart-loop", "suspended"}
    return {one["check"] for one in findings(node)} & names


def test_a_version_whose_handlers_all_throw_fails_the_check_until_it_succeeds(folder):
    cluster = Cluster(folder, 3, *FLAGS, "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0, "--cluster.app-version=1").ready() as old, cluster.start(1, "--cluster.app-version=2").ready() as new, \
            cluster.start(2, "--cluster.app-version=2").ready() as other:
        cluster.settled()
        create_actor(old, {"name": "sound", "kind": KIND})
        succeed(old, "sound")
        for node, name in ((new, "a"), (new, "b"), (other, "c")):
            create_actor(node, {"name": name, "kind": KIND, "supervisor": STOPS})
            throw(node, name)
            becomes(lambda node=node, name=name: request(node, "GET", f"/v1/actors/{name}")[0], 404)

        found = check_says(old, {"kind-broken": f"the kind {KIND} of version 2 "})["kind-broken"]
        assert found["severity"] == "critical" and "a bad release" in found["detail"]
        wait_until_announced(new, "kind-broken", 1)
        assert metric(new, f'goakt_failures_total{{kind="{KIND}",type="actor",cause="handler",app_version="2"}}') == 2
        becomes(lambda: old.ctl("kinds", KIND, "--no-headers", "--columns", "FAILED").strip(), "1: 0%, 2: 100%")
        becomes(lambda: [members(old)[cluster.id(number)].get("outcomes", {}).get("failureRatio") for number in range(3)], [None, 1, 1])

        create_actor(other, {"name": "d", "kind": KIND})
        succeed(other, "d")
        becomes(lambda: of_application(old), set())


def test_refusals_and_a_few_failures_are_no_finding_and_bad_messages_only_a_warning(folder):
    with Node(folder, *FLAGS) as node:
        node.ready()
        create_actor(node, {"name": "strict", "kind": "demo.counter"})
        assert ask(node, "strict", "Int64Value", str(2**62))[0] == 200
        for _ in range(20):
            assert ask(node, "strict", "Int64Value", str(2**62))[0] != 200, "the sum overflows"
        for name in "abc":
            create_actor(node, {"name": name, "kind": KIND, "supervisor": RESTARTS})
        for name in "abc" * 4:
            for _ in range(3):
                succeed(node, name)
            throw(node, name)
        assert of_application(node) == set()

        for name in "abc" * 10:
            throw(node, name)
        becomes(lambda: of_application(node), {"kind-failing", "restart-loop"})
        node.ctl("cluster", "check")
        for name in "abc" * 30:
            succeed(node, name)
        becomes(lambda: of_application(node), set())

"""The names of nodes: what shows them, what accepts them, and names that are missing or shared."""
import json
import re
import socket

import pytest

from support import build
from support.admin import get, request
from support.cli_help import Tree
from support.cluster import Cluster, events, members, rows, three_nodes, wait_for_members
from support.findings import check_says
from support.network import CLONE_NEWUTS, Network
from support.node import Node, run_goaktd
from support.processes import LIBC, call
from support.waiting import becomes, eventually

NAMES = ["n1", "n2", "n3"]
TREE = Tree(build.goaktctl())
# For each argument and flag that names a node, a command in which it does. The actor sum runs on n2.
LINES_WITH_NODE = {
    ("members", "NODE"): "{} --columns NODE",
    ("node ping", "NODE"): "{} --count 1 --jq .node",
    ("node set", "NODE"): "{} --weight 50 --dry-run",
    ("node forget", "NODE"): "{} --dry-run",
    ("cordon", "NODE"): "{} n3 --dry-run",
    ("uncordon", "NODE"): "{} --dry-run",
    ("drain", "NODE"): "{} --leave --no-move --accept-losses --dry-run",
    ("drain", "--to"): "n3 --to {},n1 --dry-run",
    ("move", "--from"): "--from {} --to n3 --dry-run",
    ("move", "--to"): "other --to {} --dry-run",
    ("placement set", "--exclude"): "--exclude {},n3 --dry-run",
    ("placement pin", "NODE"): "sum {} --dry-run",
    ("config show", "--node"): "--node {} --changed",
    ("config reload", "--node"): "--node {} --dry-run",
    ("wait", "TARGET"): "node/{} --for exists --quiet --jq .name",
}
# The commands that merge the responses of several nodes, and the flags that make their output the same in each run.
MERGING = {
    "ls": "--columns NAME,NODE", "tree": "--jq [..|.node?|strings]|unique", "top": "--once --interval 100ms --jq [.items[].node]|unique",
    "events": "--jq [.items[].node]|unique", "logs": "--limit 10000 --jq [.items[].node]|unique", "health": "", "version": "",
    "data list": "", "schedule list": "", "deadletter list": "", "deadletter stats": "--jq .nodes", "topic list": "", "op list": "",
    "config reload": "", "debug bundle": "--no-logs -f bundle.tar.zst --yes --quiet --jq .nodes", "cluster partitions": "--jq [.items[].owner]|unique"}


def check_shown(cluster, first):
    assert {id: one["name"] for id, one in members(first).items()} == {cluster.id(number): NAMES[number] for number in range(3)}
    becomes(lambda: set(events(first, "node.joined")), {"n2", "n3"})
    assert {line["node"]: line["id"] for line in first.said("member joined", 2)} == {"n2": cluster.id(1), "n3": cluster.id(2)}
    assert request(first, "GET", "/v1/cluster")[1]["leader"] == "n1"
    assert f'node="n1",id="{cluster.id(0)}"' in get(first, "/metrics?names=goakt_node_info")[1]
    for words in (["members"], ["ls"], ["top"], ["cluster", "check", "--summary"], ["cluster", "partitions"],
                  ["cluster", "upgrade-order"], ["health", "--node", "all"], ["events", "--type", "node.joined"],
                  ["drain", "n2", "--dry-run"], ["move", "sum", "--to", "n3", "--dry-run"], ["stop", "sum", "--dry-run"]):
        text = first.ctl(*words)
        assert "127.0.0.1" not in text, words


def check_accepted(cluster, first):
    for spelling in ("n2", cluster.id(1), f"127.0.0.1:{cluster.remoting[1]}"):
        assert [(one["name"], one["node"]) for one in rows(first, "ls", "--node", spelling)[0]] == [("sum", "n2")]
    assert sorted(first.ctl("members", "-o", "name").split()) == [f"node/{name}" for name in NAMES]
    assert "n3" in first.ctl("__complete", "drain", "n")
    offered = first.ctl("__complete", "cordon", "n2", "n")
    assert "n3\t" in offered and "n2\t" not in offered
    first.ctl("stop", "sum", "--node", "n3", "-y", code=3)
    moved = first.ctl("move", "sum", "--to", "n3", "-o", "json")
    assert '"from": "n2"' in moved and '"to": "n3"' in moved, moved


def check_described(first):
    """Requires that the actor sum runs on n3."""
    assert "no node was changed" in first.ctl("cordon", "n2", "n9", code=3)
    assert first.ctl("members", "n2", "--jq", ".state") == "active\n"
    changed = json.loads(first.ctl("cordon", "n2", "n3", "node/n2", "--reason", "new rack", "-o", "json"))["items"]
    assert [(one["name"], one["state"]) for one in changed] == [("n2", "cordoned"), ("n3", "cordoned")]
    third = json.loads(first.ctl("members", "n3", "-o", "json"))
    assert (third["kinds"], third["singletons"]) == ([{"name": "demo.counter", "type": "actor", "count": 1}], [])
    assert ("n3", "node.state", "cordoned") in [(one["node"], one["type"], one.get("reason")) for one in third["events"]]
    eventually("the reason", lambda: "new rack (by " in first.ctl("members", "n3"))
    assert json.loads(first.ctl("uncordon", "n2", "-o", "json"))["state"] == "active", "one node is no list"
    first.ctl("uncordon", "n2", "n3")

    first.ctl("spawn", "clock", "--kind", "demo.echo", "--singleton")
    assert json.loads(first.ctl("members", "n1", "-o", "json"))["singletons"] == [{"name": "clock", "actorKind": "demo.echo"}]
    first.ctl("stop", "clock", "-y")
    # A busy machine can miss the deadline of a completion.
    eventually("the actor of another member", lambda: "sum\tdemo.counter" in first.ctl("__complete", "get", "su"))


def check_shared_name(cluster, first):
    with cluster.start(3, "--node.name=n3") as twin:
        ids = [cluster.id(number) for number in range(4)]
        wait_for_members(twin.ready(), ids)
        found = wait_for_members(first, ids)
        twins = ids[2:]
        assert [found[id]["name"] for id in twins] == twins
        for words in (["cordon", "n3"], ["ls", "--node", "n3"], ["ls", "--node", "n1,n3"], ["move", "sum", "--to", "n3"]):
            refusal = first.ctl(*words, code=4)
            assert "several members have the name" in refusal and all(id in refusal for id in twins), words
        assert "several members have the name" in twin.ctl("cordon", "n3", code=4), "its own name"
        assert check_says(first, {"node-name": 'several members have the name "n3"'})["node-name"]["severity"] == "warning"
        twin.stop()
    eventually("the name is unique again", lambda: members(first)[cluster.id(2)]["name"] == "n3")


@pytest.mark.slow
def test_members_are_shown_and_found_by_their_names(folder):
    cluster = Cluster(folder, 4, "--remoting.trust-loopback=true")
    cluster.seeds = cluster.gossip[:3]
    with three_nodes(cluster, *([f"--node.name={name}"] for name in NAMES)) as (first, second, _):
        first.ctl("spawn", "sum", "--kind", "demo.counter", "--node", "n2")
        check_shown(cluster, first)
        check_accepted(cluster, first)
        check_described(first)
        check_shared_name(cluster, first)
        second.stop()
        eventually("the event of the leave", lambda: "n2" in events(first, "node.left"))


def test_the_tables_have_all_commands_that_take_a_node():
    places = {(path, name) for path, command in TREE.commands.items()
              for name, value in (*command.flags.items(), *zip(command.arguments, command.arguments)) if value == "NODE"}
    assert places | {("wait", "TARGET")} == {*LINES_WITH_NODE, *((path, "--node") for path in MERGING)}


@pytest.mark.slow
def test_all_commands_accept_the_same_forms_of_a_node_and_show_its_name(folder, monkeypatch):
    monkeypatch.chdir(folder)  # for the debug bundles
    cluster = Cluster(folder, 3, "--remoting.trust-loopback=true", "--admin.rate=0")
    with three_nodes(cluster, *([f"--node.name={name}"] for name in NAMES)) as (first, second, third):
        second.cache_stack_frames(), third.cache_stack_frames()
        first.ctl("spawn", "sum", "--kind", "demo.counter", "--node", "n2")
        first.ctl("spawn", "other", "--kind", "demo.counter", "--node", "n3")
        forms = ["node/n2", cluster.id(1), f"127.0.0.1:{cluster.remoting[1]}"]

        def result(line):
            words = line.replace("node/node/", "node/").split()  # A target of `wait` always has the prefix.
            done = first.complete_bundle(*words[2:]) if words[:2] == ["debug", "bundle"] else first.try_ctl(*words)
            return done.returncode, done.stdout, done.stderr

        for (path, _), line in LINES_WITH_NODE.items():
            expected = result(f"{path} {line}".format("n2"))
            assert expected[0] == (4 if path == "node forget" else 0), (path, expected)  # Only a failed node can be forgotten.
            assert result(f"{path} {line}".format("n9") + " --wait-timeout 100ms" * (path == "wait"))[0] != expected[0], path
            for form in forms:
                assert result(f"{path} {line}".format(form)) == expected, (path, form)

        for path, flags in MERGING.items():
            expected = result(f"{path} {flags} --node n2,n3")
            assert expected[0] == 0, (path, expected)
            assert result(f"{path} {flags} --node n2,n9")[0] == 3, path
            for form in forms:
                assert result(f"{path} {flags} --node {form},node/n3") == expected, (path, form)
        assert sorted(first.ctl("health", "--node", "all").splitlines()) == [f"{name}: ok" for name in NAMES]


@pytest.mark.slow
def test_commands_find_an_actor_summarize_the_cluster_and_leave_without_moves(folder):
    cluster = Cluster(folder, 3, "--remoting.trust-loopback=true")
    with three_nodes(cluster, *([f"--node.name={name}"] for name in NAMES)) as (first, _, _):
        first.ctl("spawn", "sum", "--kind", "demo.counter", "--node", "n2")
        first.ctl("spawn", "part", "--kind", "demo.counter", "--parent", "sum")
        assert first.ctl("get", "sum", "--jq", ".node") == "n2\n"
        assert "an actor of that name runs on n2" in first.ctl("get", "part", code=3)

        assert re.search(r"^leader:   n1 .*\n\nhealthy", first.ctl("cluster", "check", "--summary"), re.M | re.S)
        assert first.ctl("cluster", "check", "--summary", "--min-members", "4", "--jq", ".cluster.leader", code=11).strip() == "n1"

        plan = ["--dry-run", "-o", "json"]
        assert first.ctl("drain", "n2", "--leave", "--no-move", "--accept-losses", *plan) != first.ctl("drain", "n2", "--leave", *plan)
        first.ctl("drain", "n2", "--leave", "--no-move", "--accept-losses", "--detach", "-y")
        wait_for_members(first, [cluster.id(0), cluster.id(2)])


@pytest.mark.privileged
def test_the_default_name_is_the_host_name_except_on_loopback(folder):
    with Network(1) as network:
        (host,) = network.hosts

        def enter():
            host.enter()
            call(LIBC.unshare, CLONE_NEWUTS)
            socket.sethostname("web-1")

        for address, name in ((host.address, "web-1"), ("127.0.0.1", "127.0.0.1:50052")):
            with Node(folder / address, f"--remoting.bind={address}", "--remoting.insecure=true", preexec_fn=enter) as node:
                assert json.loads(node.ready().ctl("members", "-o", "json"))["items"][0]["name"] == name
                assert node.said("goaktd ready")[0]["node"] == name
                node.ctl("ls", "--node", name)


@pytest.mark.parametrize("name", ["leader", "10.0.0.4:3320", "n" * 64])
def test_an_invalid_name_is_refused(name):
    done = run_goaktd("config", "check", f"--node.name={name}")
    assert done.returncode == 78 and "must consist of at most 63 letters" in done.stdout + done.stderr

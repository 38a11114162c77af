"""The cluster runs what was declared through the admin API or in the setting `actors`."""

import concurrent.futures
import contextlib
import json
import pathlib

import pytest

from support import build
from support.admin import request
from support.cluster import Cluster, three_nodes
from support.findings import check_says, check_says_healthy, findings
from support.node import Node
from support.postgres import Postgres
from support.waiting import becomes, eventually, holds_for

DEMO = "--demo.kinds=true"
NO_DATABASE = "--state.engine=none"
STOPS_ON_FAILURE = {"directives": [{"error": "*", "directive": "stop"}]}
ONE = {"type": "google.protobuf.Int64Value", "message": "1"}
GET = {"type": "google.protobuf.Empty", "message": {}}


def echo(name, **more):
    return {"name": name, "kind": "demo.echo", **more}


def counter(name, **more):
    return {"name": name, "kind": "demo.counter", **more}


def put(node, *actors, query="", source="shop", **sections):
    return request(node, "PUT", f"/v1/declarations/{source}?{query}", {"actors": actors, **sections})


def status(node):
    return request(node, "GET", "/v1/declared-actors")[1]


def differences(node):
    return {one["actor"]: one for item in status(node)["items"] for one in item["differences"]}


def await_agreement(node):
    def agrees():
        assert (found := status(node))["agrees"], found

    eventually(agrees)


def apply(node, *actors, **more):
    code, reply = put(node, *actors, **more)
    assert code == 200, reply
    await_agreement(node)
    return reply


def diff(node, *actors, query="", **more):
    code, reply = put(node, *actors, query="dryRun=true&" + query, **more)
    assert code == 200, reply
    return reply["detail"]


def steps(reply):
    return [(one["action"], one["name"], one["losesState"]) for one in reply["actors"]]


def refused(reply):
    assert reply[0] == 400, reply
    return {one["pointer"]: one["detail"] for one in reply[1]["errors"]}


def actor(node, path):
    code, document = request(node, "GET", "/v1/actors/" + path.replace("/", "%2F"))
    return document if code == 200 else None


def names(node):
    return sorted(one["name"] for one in request(node, "GET", "/v1/actors?limit=1000")[1]["items"])


def ask(node, path, message):
    return request(node, "POST", f"/v1/actors/{path.replace('/', '%2F')}/ask", message)


def count_of(node, path):
    code, reply = ask(node, path, GET)
    assert code == 200, reply
    return int(reply["message"])


def crash(node, path):
    ask(node, path, {"type": "google.protobuf.StringValue", "message": "boom"})


def listed(*entries):
    return [f"--actors={json.dumps(entry)}" for entry in entries]


def restart(folder, *flags):
    (folder / "node.log").unlink()
    return Node(folder, *flags)


def test_a_single_node_follows_its_declarations_and_asks_before_a_loss(folder):
    tree = counter("g", count=3, children=[echo("pool")])
    with Node(folder, DEMO, NO_DATABASE) as node:
        node.ready().ctl("spawn", "mine", "--kind", "demo.echo")
        node.ctl("spawn", "found", "--kind", "demo.echo")
        assert ("adopt", "found", False) in steps(diff(node, tree, echo("found")))
        assert names(node) == ["found", "mine"], "a dry run changes nothing"
        apply(node, tree, echo("found"))
        assert actor(node, "g-2/pool") and ask(node, "g-0", ONE)[0] == 200
        assert not diff(node, tree, echo("found"))["differs"]

        fewer = {**tree, "count": 2}
        plan = diff(node, fewer)
        assert (steps(plan), plan["unpruned"]) == ([("stop", "g-2", True)], ["found"])
        assert plan["declarations"] == [{"action": "change", "name": "g", "fields": ["count"]}]
        code, problem = put(node, fewer)
        assert (code, "g-2" in problem["detail"], "--accept-losses" in problem["hint"]) == (409, True, True)
        assert actor(node, "g-2")
        apply(node, fewer, query="acceptLosses=true&prune=true")
        assert (actor(node, "g-2"), actor(node, "found"), count_of(node, "g-0")) == (None, None, 1) and actor(node, "mine")

        other_child = {**fewer, "children": [echo("pool", stash=True)]}
        assert steps(apply(node, other_child)) == [("restart", "g-0/pool", False), ("restart", "g-1/pool", False)]
        assert count_of(node, "g-0") == 1
        assert steps(apply(node, {**other_child, "stash": True}, query="acceptLosses=true"))[0] == ("restart", "g-0", True)
        assert count_of(node, "g-0") == 0
        node.stop()
    with restart(folder, DEMO, NO_DATABASE) as node:
        await_agreement(node.ready())
        assert actor(node, "g-1/pool") and not actor(node, "g-2")


def test_the_printed_declarations_have_all_options_and_change_nothing(folder):
    reader = {
        "name": "r",
        "kind": "ping.reader",
        "relocatable": False,
        "stash": True,
        "init-timeout": "90s",
        "passivate-after": "1h",
        "supervisor": {"strategy": "one-for-all", "maxRetries": 3, "windowMs": 500, **STOPS_ON_FAILURE},
        "dependencies": [{"type": "ping.Note", "raw": "bWlsaw=="}],
        "children": [echo("c", count=2, **{"long-lived": True})],
    }
    actors = [counter("n", singleton=True), echo("p", **{"each-node": True}), reader]
    tick = {"name": "tick", "target": "n", "every": "20ms", **ONE}
    with Node(folder, DEMO, f"--plugin={build.plugin('cli_plugin')}") as node:
        apply(node.ready(), *actors, schedules=[tick])
        assert "milk" in node.ctl("ask", "r", "--json", "{}")
        eventually("the schedule runs", lambda: count_of(node, "n") >= 2)
        printed = request(node, "GET", "/v1/declarations/shop")[1]
        assert printed["actors"] == actors
        assert not diff(node, *printed["actors"], schedules=printed["schedules"], query="prune=true")["differs"]
        assert request(node, "GET", "/v1/declarations")[1]["items"] == [{"source": "shop", "actors": 5, "rules": 1}]
        assert [one["ref"] for one in request(node, "GET", "/v1/schedules")[1]["items"]] == ["tick"]
        assert [one["rule"] for one in apply(node, *actors, query="prune=true")["rules"]] == ["schedule/tick"]


def test_bad_input_is_refused_with_its_path_and_changes_nothing(folder):
    with Cluster(folder, 1, DEMO, *listed(echo("listed"))).start(0) as node:
        apply(node.ready(), echo("theirs"), source="other", placement={"pins": {"theirs": request(node, "GET", "/v1/nodes/self")[1]["name"]}})
        node.ctl("spawn", "spawned", "--kind", "demo.counter")
        before = request(node, "GET", "/v1/placement-rules")[1]
        rest = {
            "schedules": [{"name": "tick", "target": "fine", "every": "1h", **ONE}],
            "placement": {"policies": {"demo.echo": {"strategy": "hash"}}},
        }
        for entries, pointer, text in (
            ([{"name": "a", "kind": "demo.ecko"}], "/actors/1/kind", "did you mean demo.echo?"),
            ([echo("a", children=[echo("b", cont=2)])], "/actors/1/children/0/cont", "did you mean count?"),
            ([echo("a", role="edge")], "/actors/1/role", 'the role "edge"'),
            ([echo("a", node="n9")], "/actors/1/node", "not a present member"),
            ([echo("a", **{"passivate-after": "soon"})], "/actors/1/passivate-after", "soon"),
            ([echo("a b")], "/actors/1/name", "is invalid"),
            ([echo("fine")], "/actors/1/name", "twice"),
            ([echo("a", count=2), echo("a-1")], "/actors/2/name", "declares the actor a-1"),
            ([echo("theirs")], "/actors/1/name", "the source other"),
            ([echo("listed")], "/actors/1/name", "the source configuration"),
            ([echo("spawned")], "/actors/1/kind", "demo.counter"),
            ([echo("a", count=200_001)], "/actors/1/count", "200000"),
            ([echo("a", count=1_000, children=[echo("b", count=1_000)])], "/actors/1/children/0/count", "200000"),
            ([echo("a", count=2, singleton=True)], "/actors/1/count", "singleton"),
            (["a"], "/actors/1", "must be an object"),
        ):
            errors = refused(put(node, echo("fine"), *entries, **rest))
            assert list(errors) == [pointer] and text in errors[pointer], errors
        for sections, pointer in (
            ({"schedules": [{"name": "a/b", "target": "fine", "cron": "never", **ONE}]}, "/schedules/0/cron"),
            ({"schedules": [{"name": "t", "target": "fine", "every": "1s", **ONE, "message": "one"}]}, "/schedules/0/message"),
            ({"placement": {"weights": {"n9": 1}}}, "/placement/weights/n9"),
            ({"placement": {"pins": {"theirs": before["pins"]["theirs"]}}}, "/placement/pins/theirs"),
            ({"actor": []}, "/actor"),
        ):
            assert list(refused(put(node, echo("fine"), **sections))) == [pointer]
        assert list(refused(put(node, source="other", query="prune=true"))) == [""]
        assert put(node, echo("fine"), source="configuration")[0] == 400
        assert request(node, "GET", "/v1/placement-rules")[1] == before
        assert [one["name"] for one in status(node)["items"]] == ["listed", "theirs"]


def test_a_single_node_refuses_an_unknown_node_and_an_unknown_target(folder):
    def tick(target):
        return [{"name": "tick", "target": target, "every": "1h", **ONE}]

    with Node(folder, DEMO) as node:
        node.ready().ctl("spawn", "spawned", "--kind", "demo.counter")
        assert list(refused(put(node, echo("a", node="n9")))) == ["/actors/0/node"]
        assert list(refused(put(node, counter("g", count=2), schedules=tick("g")))) == ["/schedules/0/target"]
        for target in ("g-1", "spawned"):
            assert diff(node, counter("g", count=2), schedules=tick(target))["differs"]
        assert diff(node, schedules=tick("later"), query="force=true")["differs"]


def test_a_listed_actor_that_has_failed_returns_and_one_that_was_stopped_does_not(folder):
    flags = (
        DEMO,
        NO_DATABASE,
        *listed({"name": "frail", "kind": "demo.crasher", "supervisor": STOPS_ON_FAILURE}, echo("child", parent="frail"), echo("unwanted")),
    )
    with Node(folder, *flags) as node:
        await_agreement(node.ready())
        assert ask(node, "frail", GET)[0] == 200
        crash(node, "frail")
        becomes(lambda: ask(node, "frail", GET)[1].get("message"), "1", "a new actor")
        eventually("its child", lambda: actor(node, "frail/child"))
        assert "until the next apply" in node.ctl("stop", "unwanted", "--dry-run")
        node.ctl("stop", "unwanted", "-y")
        node.stop()
    with restart(folder, *flags) as node:
        assert differences(node.ready())["unwanted"]["state"] == "stopped"
        holds_for(0.5, "it stays stopped", lambda: not actor(node, "unwanted"))
        check_says_healthy(node)
        assert steps(apply(node)) == [("start", "unwanted", False)]
        node.stop()
    with restart(folder, DEMO, NO_DATABASE) as node:
        becomes(lambda: status(node.ready())["items"], [], "an entry that was removed is no longer declared")
        assert names(node) == []


def test_an_actor_that_keeps_ending_is_started_with_a_back_off_and_is_a_finding(folder):
    frail = {"name": "frail", "kind": "demo.crasher", "supervisor": STOPS_ON_FAILURE}
    with Node(folder, DEMO) as node:
        apply(node.ready(), frail, echo("idle", **{"passivate-after": "10ms"}))

        def is_failing():
            crash(node, "frail")
            return differences(node).get("frail", {}).get("state") == "failing"

        eventually("it is failing", is_failing)

        def is_a_finding():
            crash(node, "frail")
            return any(one["check"] == "declared" for one in request(node, "GET", "/v1/cluster/findings")[1]["items"])

        eventually("it is a finding", is_a_finding)
        assert request(node, "DELETE", "/v1/actors/frail")[0] == 204, "also between two starts"
        becomes(lambda: {name: one["state"] for name, one in differences(node).items()}, {"frail": "stopped", "idle": "passivated"})
        # The failures of its kind are remembered for longer.
        becomes(lambda: {one["check"] for one in findings(node)} - {"kind-failing"}, set())


def has_thread_for_declarations(node):
    for path in pathlib.Path(f"/proc/{node.process.pid}/task").glob("*/comm"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if "goakt-declared" in path.read_text():
                return True
    return False


@pytest.mark.slow
def test_a_cluster_places_declared_actors_explains_what_it_cannot_and_then_rests(folder):
    actors = [
        echo("g", count=12, spread="zone"),
        echo("one", singleton=True),
        echo("probe", role="edge", **{"each-node": True}),
        echo("fixed", node="n2"),
    ]
    flags = (["--node.name=n0", "--node.zone=a"], ["--node.name=n1", "--node.zone=b", "--cluster.roles=edge"], ["--node.name=n2", "--node.zone=b"])
    with three_nodes(Cluster(folder, 3, DEMO), *flags) as nodes:
        assert [one["rule"] for one in apply(nodes[2], *actors)["rules"]] == ["kind/demo.echo"]
        assert sum(name.startswith("g-") for name in names(nodes[0])) == 6
        assert "probe-n1" in names(nodes[1]) and "fixed" in names(nodes[2]) and sum(len(names(node)) for node in nodes) == 15
        assert not diff(nodes[1], *actors)["differs"]

        assert put(nodes[1], *actors, echo("gpu", role="gpu"), query="force=true")[0] == 200
        reason = check_says(nodes[2], {"declared": "gpu"})["declared"]["detail"]
        assert all(f"n{number}: the node lacks the role" in reason for number in range(3)), reason
        assert differences(nodes[2])["gpu"]["state"] == "unplaced"
        assert steps(apply(nodes[1], *actors, query="prune=true")) == [("stop", "gpu", False)]

        eventually("no thread is left for the declarations", lambda: not any(has_thread_for_declarations(node) for node in nodes))


@pytest.mark.parametrize("is_clustered", [False, True])
def test_only_an_actor_that_has_the_declared_options_is_adopted(folder, is_clustered):
    with Cluster(folder, 1, DEMO).start(0) if is_clustered else Node(folder, DEMO, NO_DATABASE) as node:
        node.ready().ctl("spawn", "sum", "--kind", "demo.counter", "--stash", "--supervisor", json.dumps(STOPS_ON_FAILURE))
        assert ask(node, "sum", ONE)[0] == 200
        same = counter("sum", stash=True, supervisor=STOPS_ON_FAILURE)
        assert steps(diff(node, same)) == [("adopt", "sum", False)]
        for other in (counter("sum", stash=True), {**same, "relocatable": False}, {**same, "stash": False}):
            assert steps(diff(node, other)) == [("restart", "sum", True)], other
        assert (put(node, other)[0], count_of(node, "sum")) == (409, 1)
        assert steps(apply(node, other, query="acceptLosses=true")) == [("restart", "sum", True)]
        assert count_of(node, "sum") == 0 and not diff(node, other)["differs"]


def test_a_cluster_finds_the_running_actors_of_few_and_of_many_declared_names(folder):
    with Cluster(folder, 1, DEMO).start(0) as node:
        node.ready().ctl("spawn", "found", "--kind", "demo.echo")
        # A few names are looked up one by one, and many in a listing of the registry.
        for new in (echo("new", count=2), echo("new", count=300)):
            assert [step for step in steps(diff(node, new, echo("found"))) if step[0] != "start"] == [("adopt", "found", False)]
            assert "differs from demo.echo" in refused(put(node, new, counter("found"), query="dryRun=true"))["/actors/1/kind"]


@pytest.mark.slow
def test_listed_actors_and_their_children_outlast_their_node_and_a_stop_outlasts_a_restart(folder):
    cluster = Cluster(folder, 3, DEMO, *listed(echo("bound", relocatable=False), echo("child", parent="bound"), echo("unwanted")))
    with three_nodes(cluster) as (first, second, third):
        third.ctl("stop", "unwanted", "-y")
        assert actor(first, "bound/child") and "bound" in names(first)
        first.stop()
        eventually("the child runs again", lambda: actor(second, "bound/child"))
        (first.folder / "node.log").unlink()
        with cluster.start(0) as again:
            assert {name: one["state"] for name, one in differences(again.ready()).items()} == {"unwanted": "stopped"}


@pytest.mark.slow
def test_of_two_applies_that_race_one_takes_effect_whole(folder):
    with three_nodes(Cluster(folder, 3, DEMO)) as nodes, concurrent.futures.ThreadPoolExecutor() as pool:

        def send(number, source, prefix):
            return put(
                nodes[number],
                echo(prefix, count=3 + number),
                echo(f"{prefix}only{number}"),
                source=source,
                query="prune=true&acceptLosses=true",
                placement={"pins": {f"{prefix}only{number}": first_name}},
            )[0]

        first_name = request(nodes[0], "GET", "/v1/nodes/self")[1]["name"]
        assert sorted(pool.map(lambda number: send(number, f"s{number}", "a"), (1, 2))) == [200, 400], "two sources want one name"
        assert list(pool.map(lambda number: send(number, "shop", "b"), (1, 2))) == [200, 200]
        await_agreement(nodes[0])
        running = {name for node in nodes for name in names(node)}
        pins = request(nodes[0], "GET", "/v1/placement-rules")[1]["pins"]
        for prefix in "ab":
            [winner] = [number for number in (1, 2) if f"{prefix}only{number}" in pins]
            assert {name for name in running if name[0] == prefix} == {f"{prefix}only{winner}", *(f"{prefix}-{i}" for i in range(3 + winner))}


@pytest.mark.slow
def test_while_the_database_is_down_an_apply_is_refused_and_declared_actors_are_still_started(folder):
    frail = {"name": "frail", "kind": "demo.crasher", "supervisor": STOPS_ON_FAILURE}
    with Postgres(folder) as database, Cluster(folder, 1, DEMO, f"--database={database.url}").start(0) as node:
        node.ready()
        eventually("the node has read its records", lambda: put(node, frail)[0] == 200)
        apply(node, frail)
        assert ask(node, "frail", GET)[0] == 200
        database.stop()
        code, problem = put(node, frail, echo("new"))
        assert (code, problem["code"]) == (503, "state-unavailable"), problem
        crash(node, "frail")
        eventually("it runs again", lambda: ask(node, "frail", GET)[0] == 200)
        assert names(node) == ["frail"]


def test_the_plan_does_not_call_the_child_of_an_adopted_actor_new(folder):
    with Node(folder, DEMO, NO_DATABASE) as node:
        node.ready().ctl("spawn", "shop", "--kind", "demo.echo")
        node.ctl("spawn", "stock", "--kind", "demo.counter", "--parent", "shop")
        assert ask(node, "shop/stock", ONE)[0] == 200
        shop = echo("shop", children=[counter("stock")])
        assert [step["reason"] for step in diff(node, shop)["actors"]] == ["it is running", "unless it is running already"]
        apply(node, shop)
        assert count_of(node, "shop/stock") == 1

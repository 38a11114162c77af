"""Tests cordons, drains, moves and rebalances."""
import collections
import concurrent.futures
import contextlib
import json
import signal
import threading
import time

import pytest

from support import build
from support.actors import actors_of, spawn_busy, spawned
from support.admin import UnixConnection, create_actor, post
from support.cluster import CRASH_DETECTION, NO_SPREAD, Cluster, members, rows, three_nodes
from support.etcd import SHORT_LEASE, Etcd
from support.frames import frame, tell_at
from support.waiting import DEADLINE, eventually

ANY_AGE = ("--min-age", "0s")


def trio(folder, *flags):
    """Returns a cluster whose members may change each other, and their ids."""
    cluster = Cluster(folder, 3, NO_SPREAD, "--remoting.insecure=true", "--demo.kinds=true", *flags)
    cluster.seeds = cluster.gossip[:1]  # so that the first node waits for no other
    return cluster, [cluster.id(number) for number in range(3)]


def spawn(node, prefix, count, **options):
    """Spawns counters, and returns the node of each by name."""
    made = {}
    for name in (f"{prefix}{number}" for number in range(count)):
        actor = create_actor(node, {"name": name, "kind": "demo.counter", **options})
        made[name] = actor["node"]
    return made


def document(node, *words, code=0):
    return json.JSONDecoder().raw_decode(node.ctl(*words, "-o", "json", code=code))[0]


def outcomes(operation):
    return {actor["name"]: actor["outcome"] for actor in operation["result"]["actors"]}


def actors(node):
    return set(actors_of(node))


def state(node, member):
    return next(one["state"] for one in rows(node, "members")[0] if one["id"] == member)


def settle(*nodes):
    """Waits until the distributed map can lose a member."""
    for node in nodes:
        node.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")


class Load:
    """Increments counters through each node. Checks at the end that each ask has succeeded and was counted once."""

    def __init__(self, nodes, names):
        self.names = list(names)
        self.replies = []
        self.is_done = False
        self.threads = [threading.Thread(target=self.run, args=(node,)) for node in nodes]

    def run(self, node):
        body = {"type": "google.protobuf.Int64Value", "message": "1", "timeoutMs": 30_000}
        while True:
            is_last_round = self.is_done
            for name in self.names:
                try:
                    self.replies.append((name, *post(node, f"/v1/actors/{name}/ask", body)))
                except OSError as error:
                    self.replies.append((name, 0, error))
            if is_last_round:
                return

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        eventually("the load", lambda: len({reply[0] for reply in self.replies}) == len(self.names))

    def __exit__(self, failure, *_):
        self.is_done = True
        for thread in self.threads:
            thread.join()
        if failure:
            return
        assert [reply for reply in self.replies if reply[1] != 200][:5] == [], "failed asks"
        for name in self.names:
            sums = sorted(int(reply["message"]) for each, _, reply in self.replies if each == name)
            assert sums == list(range(1, len(sums) + 1)), f"sums of {name}"
        print(f"     {len(self.replies)} asks, none failed")


def test_a_drain_moves_a_tree_with_its_state(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as (first, second, _):
        first.ctl("spawn", "shop", "--kind", "demo.counter", "--node", ids[1])
        paths = ["shop/stock", "shop/till", "shop/stock/north", "shop/stock/south"]
        for number, path in enumerate(paths, 1):
            parent, name = path.rsplit("/", 1)
            second.ctl("spawn", name, "--kind", "demo.counter", "--parent", parent)
            second.ctl("ask", path, "--int", str(number))
        assert "would stop shop and its 4 descendants" in second.ctl("stop", "shop", "--dry-run")
        assert "would stop shop/stock/north" in second.ctl("stop", "shop/stock/north", "--dry-run")
        for listing in (("ls",), ("tree",), ("tree", "shop/stock")):
            assert "actor/shop/stock/north" in second.ctl(*listing, "-o", "name").split()
        assert "shop/stock/north" in second.ctl("api", "GET", "/v1/actors?prefix=shop/stock/n", "--jq", ".items[0].path")
        assert "and keep its 2 children" in second.ctl("restart", "shop/stock", "--dry-run")

        second.ctl("drain", ids[1], "--yes")
        assert "shop" not in actors(second)
        assert [int(first.ctl("ask", path, "--int", "0", "--jq", ".message")) for path in paths] == [1, 2, 3, 4]


def test_a_tree_moves_beside_one_of_its_shape_with_its_timers_and_all_tells(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as (first, second, third):
        for node, member, top in ((first, ids[0], "order2"), (second, ids[1], "order1")):
            node.ctl("spawn", top, "--kind", "demo.counter", "--node", member)
            node.ctl("spawn", "items", "--kind", "demo.pinger", "--parent", top)
            node.ctl("spawn", "first", "--kind", "demo.counter", "--parent", f"{top}/items")
        second.ctl("ask", "order1/items", "--type", "google.protobuf.Duration", "--json", '"0.02s"')
        tell = json.dumps({"to": "order1/items/first", "type": "google.protobuf.Int64Value", "message": "1"}) + "\n"

        def number(*words):
            return int(first.ctl("ask", *words, "--jq", ".message"))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sending = pool.submit(third.ctl, "send", "-f", "-", stdin=tell * 3000)
            eventually("the first tells", lambda: number("order1/items/first", "--int", "0") > 0)
            assert "losses" not in document(second, "drain", ids[1], "--to", ids[0], "--require-lossless", "-y")["result"]
            sending.result()
        eventually("all tells", lambda: number("order1/items/first", "--int", "0") == 3000)
        assert number("order2/items/first", "--int", "0") == 0

        # The question counts as a ping too.
        def pings():
            return number("order1/items", "--type", "google.protobuf.Empty", "--json", "{}")

        eventually("a tick of the timer", lambda: abs(pings() - pings()) > 1)


def test_a_drain_says_what_it_loses_and_can_refuse_that(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as (first, second, _):
        first.ctl("spawn", "oak", "--kind", "demo.tree", "--node", ids[1])
        second.ctl("ask", "oak", "--int", "3")
        lost = "the state of 4 actors: oak, oak/oak-1, oak/oak-2 and 1 more"
        children = "3 children, unless their parents spawn them again"
        for command in (("drain", ids[1]), ("drain", ids[1], "--leave"), ("move", "oak")):
            plan = first.ctl(*command, "--accept-losses", "--dry-run")
            assert "would move 1 actor with 3 descendants" in plan
            assert f"would lose {lost}" in plan and f"may lose {children}" in plan
            assert f"would lose {lost}" in first.ctl(*command, "--require-lossless", "-y", code=4)
        plan = first.ctl("drain", ids[1], "--leave", "--no-move", "--accept-losses", "--dry-run")
        assert "would lose the state of 1 actor: oak" in plan and "would lose 3 actors that stop with the node" in plan
        first.ctl("drain", ids[1], "--require-lossless", "--force", "--leave", "-y", code=4)
        assert state(second, ids[1]) == "active"
        assert int(second.ctl("ask", "oak", "--int", "0", "--jq", ".message")) == 3

        drain = first.try_ctl("drain", ids[1], "--accept-losses", "-y", "-o", "json")
        assert drain.returncode == 0, drain.stderr
        losses = json.loads(drain.stdout)["result"]["losses"]
        assert [(loss["what"], loss["count"], loss["certain"]) for loss in losses] == [("state", 4, True)]
        assert f"lost {lost}" in drain.stderr and "may have lost" not in drain.stderr


@pytest.mark.slow
def test_cordons_and_rules_decide_where_actors_start(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster, *[[f"--cluster.app-version={each}"] for each in ("1.10", "1.10", "1.9")]) as nodes:
        first, second, third = nodes
        for node in nodes:
            eventually("versions", lambda node=node: all("appVersion" in one for one in members(node).values()))
        assert set(spawn(third, "new", 4, placement="rr").values()) == set(ids[:2]), "the newest version"
        assert rows(second, "cluster", "upgrade-order")[0][-1]["id"] == ids[0], "last to upgrade"
        assert first.ctl("cluster", "upgrade-order", "--app-version", "1.10", "-o", "name") == f"node/{ids[2]}\n"

        first.ctl("cordon", ids[1], "--reason", "new disk")
        for node in nodes:
            eventually("the cordon", lambda node=node: state(node, ids[1]) == "cordoned")
            assert members(node)[ids[1]]["cordon"]["reason"] == "new disk"
        second.ctl("health")
        for placement in ("rr", "random", "least-load"):
            assert set(spawn(third, placement, 3, placement=placement).values()) == {ids[0]}, placement
        assert spawn(second, "via", 1, placement=None) == {"via0": ids[0]}, "through the cordoned node"
        for node in (first, second):
            assert "is cordoned" in node.ctl("spawn", "x", "--kind", "demo.echo", "--node", ids[1], code=4), "by id"
            node.ctl("spawn", "via0", "--kind", "demo.counter", "--node", ids[1], "--if-absent")
        assert "no-eligible-node" in first.ctl("move", "via0", "--to", ids[1], code=4)
        first.ctl("uncordon", ids[1])
        first.ctl("node", "set", "self", "--weight", "1000")
        eventually("the end of the cordon", lambda: state(first, ids[1]) == "active")

        version = document(first, "placement", "set", "--kind", "demo.counter", "--strategy", "weighted")["version"]
        assert set(spawn(first, "heavy", 3, placement=None).values()) == {ids[0]}, "12 of 1000 are less than 2 of 100"
        change = ("placement", "set", "--kind", "demo.counter", "--strategy", "rr", "--exclude", ids[0], "--if-version", str(version))
        first.ctl(*change)
        assert "version-mismatch" in third.ctl(*change, code=4), "second change"
        first.ctl("placement", "pin", "ruled0", ids[2])
        assert spawn(first, "ruled", 3, placement=None) == {"ruled0": ids[2], "ruled1": ids[1], "ruled2": ids[1]}
        eventually("the rules spread", lambda: "rules" in second.ctl("spawn", "x", "--kind", "demo.counter", "--dry-run"))
        assert [rule["scope"] for rule in rows(second, "placement", "get")[0]] == ["demo.counter", "actor/ruled0", f"weight/{ids[0]}"]
        assert "the policy excludes its node" in second.ctl("placement", "rebalance", "--dry-run", *ANY_AGE)
        assert "it is pinned" in first.ctl("move", "ruled0", code=4)
        first.ctl("placement", "unpin", "ruled0")
        first.ctl("placement", "unset", "--kind", "demo.counter")
        first.ctl("node", "set", "self", "--weight", "100")
        assert rows(second, "placement", "get")[0] == []

        for path in ("nodes/self/cordon", "nodes/self/drain", "nodes/self/leave", "actors/via0/move", "placement/move",
                     "placement/rebalance"):
            for body in ([], {"to": 7}, {"concurrency": 0}, {"tolerance": "-1"}, {"reason": "x" * 501}):
                assert post(first, f"/v1/{path}", body)[0] == 400, f"{path} with {body}"
        first.ctl("move", "nobody", code=3)
        first.ctl("drain", "self", "--to", "nowhere", "-y", code=3)


def test_rules_decide_where_actors_continue_after_a_crash(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as (first, second, third):
        settle(first, second, third)
        names = set(spawn(third, "n", 6))
        first.ctl("placement", "set", "--kind", "demo.counter", "--exclude", ids[0])
        first.ctl("placement", "pin", "n3", ids[0])
        third.process.kill()
        eventually("the relocation", lambda: actors(first) | actors(second) == names, CRASH_DETECTION)
        assert actors(first) == {"n3"}, "on the excluded node"


def check_moves_under_load(cluster, ids):
    with three_nodes(cluster) as (first, second, third):
        settle(first, second, third)
        names = set(spawn(first, "n", 20))
        spawn(first, "bound", 1, relocatable=False)
        spawn(first, "single", 1, singleton=True)
        with Load([third], names | {"single0"}):
            assert outcomes(document(second, "move", "n0", "--to", ids[2])) == {"n0": "moved"}
            assert actors(third) == {"n0"}
            second.ctl("move", "--from", ids[2], "--to", ids[0], "-y")
            assert "would move 21 actors; 1 would stay" in second.ctl("drain", ids[0], "--dry-run")

            drain = second.try_ctl("drain", ids[0], "--concurrency", "4", "-y", "-o", "json")
            assert drain.returncode == 0, drain.stderr
            assert outcomes(json.loads(drain.stdout)) == {**dict.fromkeys(names, "moved"), "bound0": "stayed", "single0": "moved"}
            assert drain.stderr.splitlines() == [f"1 actor has not moved from {ids[0]}", "  bound0: it is not relocatable"]
            assert actors(first) == {"bound0"}
            assert sorted(len(actors(node)) for node in (second, third)) == [10, 11]
            assert "the node is drained" in first.ctl("health", code=11)
            third.ctl("wait", f"node/{ids[0]}", "--for", "drained")
            second.ctl("drain", ids[0], "--leave", "-y")
            first.ends(0)
            second.stop()
        assert actors(third) == names | {"single0"}, "actors of the last node"
        assert "no other member is active" in third.ctl("drain", "self", "-y", code=4), "last node"


@pytest.mark.slow
def test_no_ask_fails_while_nodes_are_drained_and_leave(folder):
    check_moves_under_load(*trio(folder))


@pytest.mark.slow
def test_no_ask_fails_while_nodes_are_drained_with_etcd(folder, etcd):
    check_moves_under_load(*trio(folder, *etcd.store_flags))


@pytest.mark.slow
def test_commands_reach_an_actor_whose_former_node_is_cached(folder):
    cluster, _ = trio(folder)
    with three_nodes(cluster) as (first, second, third):
        settle(first, second, third)
        for command in ("restart", "stop"):
            second.spawn_here(command, "demo.counter")
            first.ctl("ask", command, "--int", "1")
            second.ctl("stop", command, "-y")
            eventually("the name is free", lambda name=command: spawned(third, name))
            third.ctl("ask", command, "--int", "1")
            first.ctl(command, command, *(["-y"] if command == "stop" else []))
        assert actors_of(third) == ["restart"]
        assert json.loads(third.ctl("get", "restart", "-o", "json"))["metrics"]["restarts"] == 1


@pytest.mark.slow
def test_an_actor_that_moves_is_never_reported_as_missing(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as nodes:
        settle(*nodes)
        nodes[0].spawn_here("one", "demo.counter")
        paths = ("/v1/actors/one", "/v1/tree?root=one", "/v1/partitions/lookup?actor=one")
        has_ended = threading.Event()

        def read(node, path):
            responses = []
            while not has_ended.is_set():
                responses.append(UnixConnection(node).ask("GET", path))
            return responses

        with concurrent.futures.ThreadPoolExecutor(len(nodes) * len(paths)) as pool:
            readers = [pool.submit(read, node, path) for node in nodes for path in paths]
            try:
                for number in range(1, 21):
                    nodes[0].ctl("move", "one", "--to", ids[number % 3], "-y")
            finally:
                has_ended.set()
        responses = [response for reader in readers for response in reader.result()]
        assert 200 in {status for status, _ in responses}
        assert [body for status, body in responses if status == 404][:3] == []
        assert "not found" in nodes[0].ctl("get", "one/missing", code=3), "error for a missing child"


@pytest.mark.slow
def test_an_operator_takes_all_nodes_out_of_service_through_one_endpoint(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as (first, second, third):
        settle(first, second, third)
        spawn(third, "n", 1)
        first.ctl("schedule", "create", "n0", "--every", "50ms", "--int", "1")
        drain = document(first, "drain", ids[2], "-y", "--to", ids[1])["id"]
        assert [each["id"] for each in rows(first, "op", "list")[0]] == [drain]
        third.kill()
        eventually("the failure", lambda: state(first, ids[2]) == "failed", CRASH_DETECTION)

        def ticks():
            return int(document(second, "ask", "n0", "--int", "0")["message"])

        before = ticks()
        eventually("the schedule follows the actor", lambda: ticks() > before + 3)

        for member in ids[:2]:
            first.ctl("cordon", member)
        eventually("the finding", lambda: "all members are cordoned" in first.ctl("cluster", "check", code=11))
        assert "exclude each other" in first.ctl("send", "-f", "/dev/null", "--rate", "1", code=2)


@pytest.mark.slow
def test_a_drain_that_meets_obstacles_names_every_actor(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster, [f"--plugin={build.plugin('cli_plugin')}"], [], []) as (first, second, third):
        settle(first, second, third)
        first.spawn_here("rare", "ping.ponger")
        assert "rare cannot move: no target has the kind" in first.ctl("drain", "self", "-y", code=4), "missing kind"
        assert state(first, ids[0]) == "active"
        first.ctl("stop", "rare", "-y")

        # Actors move in the order of their names, so this one delays the others.
        spawn_busy(first, "busy")
        names = set(spawn(first, "n", 4))
        slowly = ("drain", ids[0], "--concurrency", "1", "-y")
        late = document(first, *slowly, "--deadline", "300ms", "--leave", "--no-keep-cordoned", code=9)
        assert "deadline" in late["problem"]["detail"]
        assert (set(outcomes(late)), actors(first)) == (names | {"busy"},) * 2
        assert state(first, ids[0]) == "active"

        second.ctl(*slowly, "--actor-grace", "3s", "--to", ids[1], "--detach")
        eventually("the drain", lambda: state(third, ids[0]) == "draining")
        for path in (f"nodes/{ids[0]}/drain", f"nodes/{ids[0]}/uncordon"):
            assert post(third, f"/v1/{path}", {})[1]["code"] == "drain-in-progress", path
        assert "is being drained" in third.ctl("cluster", "check", "--no-drains", code=11)
        # A rebalance can run meanwhile, and the draining member takes no part in it.
        rebalance = document(third, "placement", "rebalance", "-y", *ANY_AGE)
        assert rebalance["state"] == "succeeded" and "busy" not in outcomes(rebalance)
        cancelled = document(third, "drain", ids[0], "--cancel")
        third.ctl("uncordon", ids[0])
        assert (cancelled["state"], set(outcomes(cancelled))) == ("cancelled", names | {"busy"})
        assert state(first, ids[0]) == "active"

        # A target fails after the plan was made.
        spawn(first, "o", 4)
        names = actors(first) - {"busy"}
        drain = first.ctl(*slowly, "--actor-grace", "1s", "--leave", "--detach").strip()
        first.ctl("wait", f"op/{drain}", "--for", "progress.total>0")
        third.process.kill()
        assert outcomes(document(second, "op", "get", "--wait", drain, code=10)) == {**dict.fromkeys(names, "moved"), "busy": "failed"}
        assert (state(first, ids[0]), actors(first)) == ("cordoned", {"busy"}), "the node stays"
        eventually("all others run", lambda: names <= actors(second))


@pytest.mark.slow
def test_drains_at_once_leave_a_member_and_a_failed_source_loses_no_actor(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as nodes:
        first, second, third = nodes
        settle(*nodes)
        threads = [threading.Thread(target=post, args=(node, "/v1/nodes/self/drain", {})) for node in nodes]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        eventually("the drains end", lambda: not any(rows(node, "op", "list", "--running")[0] for node in nodes))
        assert "active" in [state(node, own) for node, own in zip(nodes, ids)]
        for node in nodes:
            node.ctl("uncordon", "self")

        names = {*spawn(third, "a", 2), "busy", *spawn(third, "n", 4)}
        spawn_busy(third, "busy")
        spawn(third, "bound", 1, relocatable=False)
        first.ctl("cordon", "self")
        drain = first.ctl("drain", ids[2], "--concurrency", "1", "--actor-grace", "5m", "--detach", "-y").strip()
        first.ctl("wait", f"op/{drain}", "--for", "progress.done=2")
        third.process.kill()
        result = document(first, "op", "get", "--wait", drain, code=9)
        assert f"{ids[2]} has failed during the operation" in result["problem"]["detail"]
        assert outcomes(result) == {**dict.fromkeys(names, "restarted"), "a0": "moved", "a1": "moved", "bound0": "lost"}
        assert {each["name"] for each in result["result"]["actors"] if each.get("to") == ids[1]} == names
        eventually("relocation to the active node", lambda: actors(second) == names)


@pytest.mark.slow
def test_a_move_and_a_restarted_node_report_the_actors_of_a_failed_source(folder):
    cluster, ids = trio(folder)
    with three_nodes(cluster) as (first, second, third):
        settle(first, second, third)
        spawn(first, "early", 1)
        finished = document(third, "move", "early0", "--to", ids[1])["id"]
        names = {"busy", *spawn(third, "n", 260)}  # more than one entry of the journal holds
        spawn_busy(third, "busy")
        drain = first.ctl("drain", ids[2], "--concurrency", "1", "--actor-grace", "5m", "--detach", "-y").strip()
        first.ctl("wait", f"op/{drain}", "--for", "progress.total>0")
        third.kill()
        with cluster.start(2) as again:
            again.said("goaktd ready", times=2)
            assert outcomes(document(again, "op", "get", "--wait", drain, code=9)) == dict.fromkeys(names, "restarted")
            assert outcomes(document(again, "op", "get", "--wait", finished)) == {"early0": "moved"}

            settle(first, second, again)
            spawn_busy(again, "slow")
            move = post(first, "/v1/actors/slow/move", {"graceMs": 300_000})[1]["id"]
            first.ctl("wait", f"op/{move}", "--for", "progress.total>0")
            again.process.kill()
            assert outcomes(document(first, "op", "get", "--wait", move, code=9)) == {"slow": "restarted"}


def increment_at(port, name, count):
    tell_at("orders", f"127.0.0.1:{port}", name, frame("google.protobuf.Int64Value", b"\x08\x01"), count)


@contextlib.contextmanager
def first_drained_to_third(folder, count):
    """Yields a cluster and its three nodes. The first one forwards to `count` actors that have moved to the third."""
    cluster, ids = trio(folder, "--system.name=orders")
    with three_nodes(cluster) as (first, second, third):
        settle(first, second, third)
        spawn(first, "n", count)
        first.ctl("drain", "self", "--to", ids[2], "-y")
        yield cluster, first, second, third


@pytest.mark.slow
def test_a_former_node_keeps_messages_until_their_actor_has_been_relocated(folder):
    with first_drained_to_third(folder, 2) as (cluster, first, second, third):
        first.ctl("stop", "n1", "-y")
        increment_at(cluster.remoting[0], "n1", 1)
        eventually("the dead letter of an actor that has ended", lambda: "n1" in first.ctl("deadletter", "list", "--node", "self"))

        third.send(signal.SIGSTOP)
        increment_at(cluster.remoting[0], "n0", 1000)
        third.process.kill()
        eventually("the relocation", lambda: actors(second) == {"n0"}, CRASH_DETECTION)
        eventually("all messages", lambda: second.ctl("ask", "n0", "--int", "0").strip() == '"1000"')


def test_a_former_node_sends_no_message_to_a_process_that_has_just_been_killed(folder):
    with first_drained_to_third(folder, 1) as (cluster, first, second, third):
        increment_at(cluster.remoting[0], "n0", 1)
        eventually("a forwarded message", lambda: third.ctl("ask", "n0", "--int", "0").strip() == '"1"')

        healthy = state(first, cluster.id(2))
        third.process.kill()
        eventually("the suspicion", lambda: state(first, cluster.id(2)) != healthy, CRASH_DETECTION)
        increment_at(cluster.remoting[0], "n0", 1000)
        eventually("the relocation", lambda: actors(second) == {"n0"}, CRASH_DETECTION)
        eventually("all messages", lambda: second.ctl("ask", "n0", "--int", "0").strip() == '"1000"')


@pytest.mark.slow
def test_the_drain_of_a_signal_ends_at_its_timeout_or_with_a_second_signal(folder):
    cluster, _ = trio(folder, "--system.shutdown-timeout=1s")
    hasty = ["--shutdown.drain-timeout=200ms", "--shutdown.actor-grace=1h"]
    with three_nodes(cluster, [], hasty, ["--shutdown.linger=1h"]) as (first, second, third):
        settle(first, second, third)
        spawn(third, "n", 1)
        third.send(signal.SIGTERM)
        eventually("it lingers", lambda: state(third, cluster.id(2)) == "leaving")
        assert "the node is leaving" in third.ctl("ask", "n0", "--int", "1", code=6)
        time.sleep(1)  # signals within a second count as one
        third.stop()

        spawn_busy(second, "busy")
        second.send(signal.SIGTERM)
        second.process.wait(DEADLINE)
        eventually("the rest is relocated", lambda: actors(first) == {"n0", "busy"})


def test_a_shutdown_says_how_many_actors_its_drain_has_left(folder):
    cluster, _ = trio(folder, "--shutdown.linger=1ms")
    with cluster.start(0).ready() as first, cluster.start(1, "--shutdown.drain-timeout=1ms", "--cluster.roles=db") as second:
        settle(first, second.ready())
        spawn(second, "n", 99)
        # On a busy machine, the others may all have moved before the node notices its timeout.
        second.spawn_here("stays", "demo.counter", "--role", "db")
        second.send(signal.SIGTERM)
        second.ends(81)
        [line] = second.lines("the drain has ended before all actors have moved")
        assert line["level"] == "warn"
        assert line["remaining"] == 100 - line["moved"] > 0


@pytest.mark.slow
def test_a_signal_does_not_wait_for_the_grace_period_of_other_operations(folder):
    cluster, ids = trio(folder, "--system.shutdown-timeout=1s", "--shutdown.actor-grace=100ms", "--shutdown.linger=1ms")
    with three_nodes(cluster, [], [], []) as (first, second, third):
        settle(first, second, third)
        spawn_busy(second, "busy")
        spawn(second, "n", 1)
        second.ctl("send", "n0", "--int", "7")
        drain = second.ctl("drain", "self", "--to", ids[0], "--concurrency", "1", "--actor-grace", "10m", "--detach", "-y").strip()
        second.ctl("wait", f"op/{drain}", "--for", "progress.total>0")
        second.send(signal.SIGTERM)
        second.process.wait(DEADLINE)
        assert first.ctl("ask", "n0", "--int", "0").strip() == '"7"', "the state has moved"


def test_an_actor_that_ends_during_a_drain_does_not_fail_it(folder):
    cluster, _ = trio(folder)
    with cluster.start(0) as first, cluster.start(1) as second:
        settle(first.ready(), second.ready())
        spawn_busy(first, "busy")
        drain = first.ctl("drain", "self", "--actor-grace", "10m", "--detach", "-y").strip()
        first.ctl("wait", f"op/{drain}", "--for", "progress.total>0", "--stable", "200ms")
        first.ctl("stop", "busy", "-y")
        assert outcomes(document(first, "op", "get", "--wait", drain)) == {"busy": "gone"}
        assert state(first, cluster.id(0)) == "drained"


@pytest.mark.slow
def test_a_rebalance_spares_young_and_busy_actors(folder):
    cluster, _ = trio(folder)
    with cluster.start(0) as first:
        first.ready().spawn_here("idle", "demo.sleeper")
        spawn_busy(first, "swamped")
        with cluster.start(1) as second:
            settle(second.ready(), first)
            assert outcomes(document(second, "placement", "rebalance", "-y")) == {"swamped": "stayed"}
            assert "swamped" in second.ctl("placement", "rebalance", "--dry-run", "--min-age", "1ms"), "with few messages"
            first.ctl("send", "swamped", "--json", '"3600s"', "--count", "1001")
            assert outcomes(document(second, "placement", "rebalance", "-y", "--min-age", "1ms")) == {"idle": "moved"}


@pytest.mark.slow
def test_a_rebalance_fills_a_new_node_and_survives_the_leader(folder):
    cluster, ids = trio(folder)
    with cluster.start(0) as first:
        names = set(spawn(first.ready(), "n", 120))
        with cluster.start(1) as second:
            settle(second.ready(), first)
            first.ctl("placement", "rebalance", "-y", *ANY_AGE)
            assert [len(actors(node)) for node in (first, second)] == [63, 57]
            with cluster.start(2) as third:
                settle(third.ready(), second, first)
                planned = document(third, "placement", "rebalance", "--dry-run", *ANY_AGE)["detail"]["moves"]
                assert collections.Counter(move["to"] for move in planned) == {ids[2]: 38}
                assert document(third, "placement", "rebalance", "-y", "--limit", "5", *ANY_AGE)["progress"]["done"] == 5
                third.ctl("placement", "rebalance", "-y", *ANY_AGE)
                assert [len(actors(node)) for node in (first, second, third)] == [41, 41, 38]

                first.ctl("drain", "self", "--to", ids[1], "-y")
                first.ctl("move", "--from", ids[2], "-y")
                # Its pin keeps the rebalance busy until the leader is killed.
                spawn_busy(second, "busy")
                first.ctl("placement", "pin", "busy", ids[2])
                assert post(first, "/v1/placement/rebalance", {"concurrency": 1, "minAgeMs": 0})[0] == 202
                assert f"is running on {ids[0]}" in post(third, "/v1/placement/rebalance", {})[1]["detail"], "a second one"
                first.send(signal.SIGKILL)
                resumed = eventually("the next leader continues", lambda: [
                    each for each in rows(second, "op", "list", "--node", "self")[0] if each["by"] == "socket"], CRASH_DETECTION)
                assert resumed[0]["type"] == "placement.rebalance"
                eventually("spread", lambda: len(actors(third)) >= 57)
                eventually("each actor runs once", lambda: sorted([*actors(second), *actors(third)]) == sorted(names | {"busy"}))


@pytest.mark.slow
def test_another_member_continues_a_lossless_rebalance(folder):
    hangs = folder / "client.hangs"
    with Etcd(folder) as etcd:
        cluster, ids = trio(folder, *etcd.store_flags, SHORT_LEASE, f"--plugin={build.plugin('cli_plugin')}")
        cluster.environment = {"PING_DATABASE": str(folder)}

        with three_nodes(cluster) as (first, second, owner):
            second.spawn_here("client", "ping.client")
            first.ctl("placement", "pin", "client", ids[0])
            # Its start on the target keeps the rebalance running.
            hangs.touch()
            assert post(owner, "/v1/placement/rebalance", {"minAgeMs": 0, "requireLossless": True})[0] == 202
            first.said("the database hangs")
            owner.kill()
            hangs.unlink()

            eventually("a successor", lambda: any(rows(node, "op", "list", "--node", "self")[0] for node in (first, second)), CRASH_DETECTION)

"""Tests that a roll rejects a broken release, and no other."""
import time

import pytest

from support import build
from support.admin import create_actor, request
from support.api import grain_path
from support.cluster import NO_SPREAD, rows
from support.rolls import COMMAND, RolledCluster, Traffic, result_of
from support.waiting import eventually, invariant

NEW = "--cluster.app-version=2"


def two_nodes(folder, *flags):
    return RolledCluster(folder, 2, f"--plugin={build.plugin('rolled_plugin')}", "--admin.rate=0", NO_SPREAD, *flags)


def state_of(node):
    return request(node, "GET", "/v1/nodes/self")[1]["state"]


@pytest.mark.parametrize("fault, text", [
    pytest.param("throw", "the total is wrong", marks=pytest.mark.slow), pytest.param("start", "a setting is missing", marks=pytest.mark.long),
    pytest.param("snapshot", "the format is unknown", marks=pytest.mark.long)])
def test_a_broken_release_is_stopped_at_its_first_node_and_can_be_undone(folder, fault, text):
    with two_nodes(folder) as cluster:
        cluster.launch_all()
        with Traffic(cluster) as traffic:
            roll = cluster.roll()
            cluster.restart_when_asked(roll, [1], NEW, environment={"ROLLED_FAULT": fault})
            started = time.monotonic()
            assert result_of(roll, 11) == {"n1": "unfinished", "n0": "pending"}
        assert "rolled.faulty" in roll.errors() and text in roll.errors() and "rolled.sound" not in roll.errors()
        assert traffic.failed_share(started) <= 0.1
        assert state_of(cluster.started[1]) == "drained"
        traffic.assert_nothing_is_lost()

        [unfinished] = rows(cluster.started[0], "op", "list", "--type=cluster.roll")[0]
        assert unfinished["node"] == "n1" and text in cluster.started[0].ctl("op", "get", unfinished["id"])

        again = cluster.roll()
        assert result_of(again, 4) is None and "--undo-exec" in again.errors()
        undo = cluster.roll(f"--undo-exec={COMMAND}")
        cluster.restart_when_asked(undo, [1])
        assert result_of(undo, 15) == {"n1": "undone", "n0": "pending"}
        assert state_of(cluster.started[1]) == "active"


def call(node, name, number=1):
    return request(node, "POST", f"/v1/actors/{name}/ask", {"type": "google.protobuf.Int64Value", "message": number})[0]


def calls_of(node, name):
    status, reply = request(node, "POST", f"/v1/actors/{name}/ask", {"type": "google.protobuf.Empty", "message": {}})
    return status == 200 and reply["message"].get("calls")


def names_on(node, kind="rolled.fragile"):
    return [actor["name"] for actor in request(node, "GET", f"/v1/actors?kind={kind}")[1]["items"]]


def roll_to_verification(cluster, kind="rolled.fragile", **environment):
    """Gives n1 the actor `a` as its share, after one call. Returns the roll, whose verification is waiting for end_command()."""
    cluster.launch_all()
    old = cluster.started[0]
    create_actor(old, {"name": "a", "kind": kind, "node": "n0"})
    assert call(old, "a") == 200
    roll = cluster.roll(f"--verify={COMMAND}")
    cluster.restart_when_asked(roll, [1], NEW, environment=environment)
    eventually("the verification", lambda: cluster.asked() == ["n1", "n1"])
    cluster.commands += 1
    eventually("the share", lambda: names_on(cluster.started[1], kind) == ["a"])
    return roll


@pytest.mark.slow
def test_an_actor_that_fails_in_a_rejected_version_returns_with_its_state(folder):
    with two_nodes(folder) as cluster:
        roll = roll_to_verification(cluster, ROLLED_FAULT="throw")
        old, new = cluster.started[0], cluster.started[1]
        for name in "bcd":
            create_actor(new, {"name": name, "kind": "rolled.fragile", "placement": None})
        assert names_on(new) == ["a"]
        assert call(old, "a") != 200
        cluster.end_command(1)
        assert result_of(roll, 11) == {"n1": "unfinished", "n0": "pending"} and "not taken back" not in roll.errors()
        assert call(old, "a") == 200 and calls_of(old, "a") == 2


@pytest.mark.long
def test_an_actor_that_has_recovered_before_the_verdict_moves_with_its_new_state(folder):
    with two_nodes(folder) as cluster:
        roll = roll_to_verification(cluster, "rolled.restarting", ROLLED_FAULT="flaky")
        old, new = cluster.started[0], cluster.started[1]
        assert call(new, "a", 5) != 200
        eventually("the restart", lambda: call(new, "a") == 200)
        assert call(new, "a") == 200
        calls = calls_of(new, "a")
        assert calls >= 2
        new.ctl("move", "a", "--to", "n0", "--yes")
        assert names_on(old, "rolled.restarting") == ["a"] and calls_of(old, "a") == calls
        cluster.end_command()
        roll.kill()


@pytest.mark.long
def test_the_supervisor_stops_an_actor_when_its_version_has_passed(folder):
    with two_nodes(folder) as cluster:
        roll = roll_to_verification(cluster, ROLLED_FAULT="throw")
        assert call(cluster.started[0], "a") != 200
        assert names_on(cluster.started[1]) == ["a"]
        cluster.end_command()
        eventually("the actor has stopped", lambda: names_on(cluster.started[1]) == [])
        roll.kill()


@pytest.mark.slow
def test_a_version_that_has_stored_a_new_type_or_field_is_not_undone(folder):
    def ask_new_node(type_name, **message):
        status, reply = request(cluster.started[1], "POST", f"{grain_path('shop.cart/a')}/ask", {"type": f"shop.{type_name}", "message": message})
        return status == 200 and reply["message"]

    with RolledCluster(folder, 2, f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s", NO_SPREAD) as cluster:
        cluster.seeds = cluster.gossip[:1]
        for number in range(2):
            cluster.launch(number, f"--plugin={build.plugin('shop_v1')}", "--cluster.app-version=1").ready()
        cluster.settled()
        roll = cluster.roll(f"--verify={COMMAND}", "--undo-exec=touch undone-{node}")
        cluster.restart_when_asked(roll, [1], f"--plugin={build.plugin('shop_v2')}", NEW)
        eventually("the verification", lambda: cluster.asked() == ["n1", "n1"])
        eventually("a state of the new type", lambda: ask_new_node("SetLabel", label="x"))
        eventually("an event with a new field", lambda: ask_new_node("Add", amount=1))
        eventually("it is in the feed", lambda: request(cluster.started[1], "GET", "/v1/state")[1]["lastEvent"])
        cluster.end_command(1)
        assert result_of(roll, 11) == {"n1": "unfinished", "n0": "pending"}
        assert "not taken back: events with the new field shop.Added.currency, for example of shop.cart/a" in roll.errors()
        assert "shop.Add.coupon" not in roll.errors() and "grams" not in roll.errors(), "one is not stored, and the other is accepted"
        assert "not taken back: states of the new type shop.LabeledCart, for example of shop.cart/a" in roll.errors()
        assert not (folder / "undone-n1").exists() and state_of(cluster.started[1]) == "active"
        assert eventually("the new node serves the rest", lambda: ask_new_node("GetLabel")) == {"label": "x"}


@pytest.mark.long(minutes=0.5)
def test_a_release_that_hangs_is_rejected(folder):
    with two_nodes(folder, "--state.engine=sqlite", f"--state.sqlite.path={folder}/state.db") as cluster:
        cluster.launch_all()
        with Traffic(cluster) as traffic:
            roll = cluster.roll(f"--undo-exec={COMMAND}")
            cluster.restart_when_asked(roll, [1], NEW, environment={"ROLLED_FAULT": "hang"})
            eventually("the undo command", lambda: cluster.asked() == ["n1", "n1"] or invariant(roll.poll() is None, roll.errors()))
            (hanging,) = (actor["name"] for actor in request(cluster.started[1], "GET", "/v1/actors")[1]["items"] if actor["name"] in traffic.actors)
            cluster.started[1].kill()
            cluster.launch(1)
            cluster.end_command()
            assert result_of(roll, 15) == {"n1": "undone", "n0": "pending"}
        assert "handlers of the kind rolled.faulty hang" in roll.errors() and "not taken back" not in roll.errors()
        assert f'what hangs on n1 loses its messages and unsaved state at a restart: {hanging}"' in roll.errors()
        eventually("the actor has failed over", lambda: calls_of(cluster.started[0], hanging))
        traffic.assert_nothing_is_lost()


@pytest.mark.long
def test_an_updated_node_that_crashes_later_is_rolled_back(folder):
    with two_nodes(folder) as cluster:
        cluster.launch_all()
        roll = cluster.roll("--canary=1")
        cluster.restart_when_asked(roll, [1], NEW)
        assert result_of(roll)["n1"] == "restarted"
        cluster.started[1].kill()
        cluster.launch(1, NEW).ready()
        cluster.settled()
        roll = cluster.roll(f"--undo-exec={COMMAND}")
        cluster.restart_when_asked(roll, [1])
        assert result_of(roll, 15) == {"n1": "undone", "n0": "pending"} and "n1 has crashed" in roll.errors()


@pytest.mark.slow
def test_the_exit_code_says_that_a_rollback_has_failed(folder):
    with two_nodes(folder) as cluster:
        cluster.launch_all()
        roll = cluster.roll("--verify=exit 7", "--undo-exec=false {node}")
        cluster.restart_when_asked(roll, [1], NEW)
        assert result_of(roll, 1) == {"n1": "unfinished", "n0": "pending"}
        assert "the verification for n1 has exited with 7; the rollback has failed too" in roll.errors()


@pytest.mark.long
@pytest.mark.parametrize("fault", ["flaky", "refuse", "outage"])
def test_what_both_versions_have_is_no_alarm(folder, fault):
    with two_nodes(folder) as cluster:
        cluster.environment = {"ROLLED_FAULT": fault}
        cluster.launch_all()
        with Traffic(cluster) as traffic:
            eventually("a call has failed", lambda: traffic.failed_share(0) > 0)
            roll = cluster.roll()
            cluster.restart_when_asked(roll, (1, 0), NEW)
            assert set(result_of(roll).values()) == {"restarted"}
        assert "nothing was tested" not in roll.errors()

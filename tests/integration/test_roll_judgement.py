"""Tests that a roll rejects a broken release, and no other."""
import time

import pytest

from support import build
from support.admin import request, status_of
from support.cluster import NO_SPREAD
from support.rolls import COMMAND, RolledCluster, Traffic, result_of
from support.waiting import eventually

NEW = "--cluster.app-version=2"


def two_nodes(folder):
    return RolledCluster(folder, 2, f"--plugin={build.plugin('rolled_plugin')}", "--admin.rate=0", NO_SPREAD)


def state_of(node):
    return request(node, "GET", "/v1/nodes/self")[1]["state"]


def assert_nothing_is_lost(traffic):
    for name in traffic.actors:
        statuses = [status for _, called, status in traffic.calls if called == name]
        status, reply = traffic.ask(name, "Empty", {})
        assert status == 200 and statuses.count(200) <= reply["message"]["calls"] <= len(statuses), name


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
        assert_nothing_is_lost(traffic)

        again = cluster.roll()
        assert result_of(again, 4) is None and "--undo-exec" in again.errors()
        undo = cluster.roll(f"--undo-exec={COMMAND}")
        cluster.restart_when_asked(undo, [1])
        assert result_of(undo, 15) == {"n1": "undone", "n0": "pending"}
        assert state_of(cluster.started[1]) == "active"


@pytest.mark.long(minutes=0.5)
def test_a_release_that_hangs_is_rejected(folder):
    with two_nodes(folder) as cluster:
        cluster.launch_all()
        with Traffic(cluster):
            roll = cluster.roll()
            cluster.restart_when_asked(roll, [1], NEW, environment={"ROLLED_FAULT": "hang"})
            assert result_of(roll, 11)["n0"] == "pending"
        assert "handlers of the kind rolled.faulty hang" in roll.errors()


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


@pytest.mark.slow
def test_a_pod_with_a_worse_version_is_not_ready_until_it_is_the_last(folder):
    with two_nodes(folder) as cluster:
        cluster.environment = {"KUBERNETES_SERVICE_HOST": "127.0.0.1"}
        cluster.seeds = cluster.gossip[:1]
        old = cluster.launch(0, "--cluster.app-version=1").ready()
        new = cluster.launch(1, NEW, environment={"ROLLED_FAULT": "throw"}).ready()
        cluster.settled()
        with Traffic(cluster):
            assert status_of(new, "/readyz") == 200
            old.ctl("move", "faulty0", "--to", "n1", "--yes")
            eventually("the new pod is not ready", lambda: status_of(new, "/readyz") == 503)
            assert status_of(old, "/readyz") == 200
            assert "new-version" in old.try_ctl("cluster", "check", "-o", "json").stdout
        old.stop()
        eventually("the last pod is ready", lambda: status_of(new, "/readyz") == 200)

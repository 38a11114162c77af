"""Tests that a node which Kubernetes has updated is judged as in a roll. The tests play the controller of the StatefulSet."""
import contextlib

import pytest

from support import build
from support.admin import create_actor, request
from support.cluster import NO_SPREAD
from support.rolls import RolledCluster, Traffic, result_of
from support.waiting import becomes, eventually, invariant


@contextlib.contextmanager
def pods(folder, size):
    with RolledCluster(folder, size, f"--plugin={build.plugin('rolled_plugin')}", "--admin.rate=0", NO_SPREAD) as cluster:
        # The nodes only check that it is set.
        cluster.environment = {"KUBERNETES_SERVICE_HOST": "127.0.0.1"}
        cluster.seeds = cluster.gossip[:1]
        yield cluster


def start(cluster, number, version, fault=""):
    return cluster.launch(number, f"--cluster.app-version={version}", environment={"ROLLED_FAULT": fault}).ready()


def is_ready(node):
    return request(node, "GET", "/readyz?traffic=true&verbose=true")[0] == 200


def await_ready(node):
    eventually("the pod is ready", lambda: is_ready(node))
    return node


def kinds_on(node):
    return sorted(actor["actorKind"] for actor in request(node, "GET", "/v1/actors")[1]["items"])


def await_rejection(old, new):
    """Returns when the new pod, which must never be ready, has given its share back."""
    def has_given_back():
        invariant(is_ready(old) and not is_ready(new), "only the old pod is ready")
        drains = request(new, "GET", "/v1/operations?type=node.drain")[1]["items"]
        return ("rollout", "succeeded") in [(one["by"], one["state"]) for one in drains]
    eventually("the way back", has_given_back)
    eventually("the drain has ended", lambda: request(old, "GET", "/v1/nodes?state=active")[1]["items"][1:])
    assert not kinds_on(new) and not is_ready(new)


@pytest.mark.parametrize("fault, text", [
    pytest.param("throw", "the total is wrong", marks=pytest.mark.slow), pytest.param("snapshot", "the format is unknown", marks=pytest.mark.long)])
def test_the_first_broken_pod_of_two_is_never_ready_and_can_be_rolled_back(folder, fault, text):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        with Traffic(cluster, each=3) as traffic:
            new = start(cluster, 1, 2, fault)
            await_rejection(old, new)
        traffic.assert_nothing_is_lost()
        [finding] = [one for one in request(old, "GET", "/v1/cluster/check")[1]["findings"] if one["subject"] == "new-version"]
        assert "rolled.faulty" in finding["detail"] and text in finding["detail"]
        create_actor(old, {"name": "later", "kind": "rolled.sound", "placement": None})
        assert not kinds_on(new)

        new.stop()
        await_ready(start(cluster, 1, 1))


@pytest.mark.slow
def test_a_rejected_pod_has_no_drain_to_undo_afterwards_and_keeps_that_of_an_operator(folder):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        with Traffic(cluster, each=3):
            new = start(cluster, 1, 2, "throw")
            await_rejection(old, new)
        new.ctl("drain", "self", "--yes")
        becomes(lambda: [(line["state"], line["by"] == "rollout") for line in new.lines("node state changed")],
                [("draining", True), ("active", True), ("draining", False), ("drained", False)])


@pytest.mark.slow
def test_a_rejected_pod_takes_over_from_the_last_old_one(folder):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        with Traffic(cluster, each=3) as traffic:
            new = start(cluster, 1, 2, "throw")
            await_rejection(old, new)
        old.stop()
        await_ready(new)
        cluster.started[0] = new
        traffic.assert_nothing_is_lost()


@pytest.mark.slow
def test_a_rejection_outlasts_the_restart_of_the_last_old_pod_but_not_its_cordon(folder):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        with Traffic(cluster, each=3):
            new = start(cluster, 1, 2, "throw")
            await_rejection(old, new)
        old.stop()
        assert kinds_on(await_ready(new))
        cluster.seeds = cluster.gossip[1:2]
        old = await_ready(start(cluster, 0, 1))
        eventually("the second rejection", lambda: not is_ready(new) and not kinds_on(new))
        old.ctl("cordon", "self")
        await_ready(new)


def restart(cluster, number, version, fault=""):
    """The container restarts, and the pod keeps its volumes."""
    cluster.started[number].stop()
    cluster.started[number].log_path.unlink()
    return start(cluster, number, version, fault)


def await_reason(old, new, text):
    """Waits until the new pod, which must have no work meanwhile, is rejected for that reason."""
    def is_reported():
        invariant(not is_ready(new) and not kinds_on(new), "the new pod is not ready, and has no share")
        findings = request(old, "GET", "/v1/cluster/check")[1]["findings"]
        return any(one["subject"] == "new-version" and text in one["detail"] for one in findings)
    eventually("the rejection", is_reported)


@pytest.mark.slow
def test_a_pod_that_restarts_during_its_trial_is_rejected_until_it_is_replaced(folder):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        for name in "abc":
            create_actor(old, {"name": name, "kind": "rolled.sound"})
        assert kinds_on(await_ready(start(cluster, 1, 2))) == ["rolled.sound"]
        for _ in range(2):
            new = restart(cluster, 1, 2)
            await_reason(old, new, "has crashed or was restarted")
        new.stop()
        (new.folder / "admin.sock.trial").unlink()
        assert kinds_on(await_ready(start(cluster, 1, 2))) == ["rolled.sound"]


@pytest.mark.slow
def test_a_pod_that_restarts_as_the_last_old_one_goes_is_not_rejected(folder):
    with pods(folder, 3) as cluster:
        old = await_ready(start(cluster, 0, 1))
        await_ready(start(cluster, 1, 2))
        new = await_ready(start(cluster, 2, 2))
        trial = new.folder / "admin.sock.trial"
        new.stop()
        new.log_path.unlink()
        assert trial.exists()
        old.stop()
        cluster.seeds = cluster.gossip[1:2]
        new = await_ready(start(cluster, 2, 2))
        assert not trial.exists()
        await_ready(start(cluster, 0, 1))
        assert is_ready(new), "a rollback finds no rejection"


@pytest.mark.slow
def test_another_build_with_the_same_version_inherits_no_rejection(folder):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        for name in "abc":
            create_actor(old, {"name": name, "kind": "rolled.sound"})
        await_ready(start(cluster, 1, 2))
        new = restart(cluster, 1, 2)
        await_reason(old, new, "has crashed or was restarted")
        new.stop()
        new.log_path.unlink()
        other = cluster.launch(1, "--cluster.app-version=2", f"--plugin={build.plugin('cli_plugin')}").ready()
        assert kinds_on(await_ready(other)) == ["rolled.sound"]


@pytest.mark.slow
def test_a_rejected_pod_keeps_its_reason_after_a_restart_and_still_takes_over(folder):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        with Traffic(cluster, each=3):
            await_rejection(old, start(cluster, 1, 2, "throw"))
        new = restart(cluster, 1, 2, "throw")
        await_reason(old, new, "the total is wrong")
        old.stop()
        assert kinds_on(await_ready(new))


@pytest.mark.slow
def test_without_traffic_an_update_scaling_and_a_rollback_all_end_ready(folder):
    with pods(folder, 3) as cluster:
        old = await_ready(start(cluster, 0, 1))
        for name in "abc":
            create_actor(old, {"name": name, "kind": "rolled.sound"})
        new = await_ready(start(cluster, 1, 2))
        assert kinds_on(new) == ["rolled.sound"], "it has had its share"
        cluster.seeds = cluster.gossip[1:2]
        old.stop()
        for number, version in ((0, 2), (2, 1)):
            assert not kinds_on(await_ready(start(cluster, number, version))), "it has no older member to be compared with"
        assert len(kinds_on(new)) == 3 and is_ready(new)


@pytest.mark.slow
def test_a_pod_that_fails_after_it_has_passed_gives_its_work_back(folder):
    with pods(folder, 2) as cluster:
        old = await_ready(start(cluster, 0, 1))
        new = await_ready(start(cluster, 1, 2, "throw"))
        with Traffic(cluster, each=3) as traffic:
            old.ctl("move", "faulty0", "--to", "n1", "--yes")
            eventually("the rejection", lambda: not is_ready(new))
            await_rejection(old, new)
        traffic.assert_nothing_is_lost()


@pytest.mark.long
@pytest.mark.parametrize("fault", ["", "flaky", "refuse", "outage"])
def test_a_pod_that_is_no_worse_becomes_ready(folder, fault):
    with pods(folder, 2) as cluster:
        await_ready(start(cluster, 0, 1, fault))
        with Traffic(cluster):
            assert kinds_on(await_ready(start(cluster, 1, 2, fault))) == ["rolled.faulty", "rolled.sound"]


@pytest.mark.long
def test_a_pod_that_a_roll_restarts_is_left_to_that_roll(folder):
    with pods(folder, 2) as cluster:
        for number in range(2):
            await_ready(start(cluster, number, 1))
        cluster.settled()
        with Traffic(cluster, each=3):
            roll = cluster.roll("--ignore=comparison", "--canary=1")
            cluster.restart_when_asked(roll, [1], "--cluster.app-version=2", environment={"ROLLED_FAULT": "throw"})
            assert result_of(roll)["n1"] == "restarted"
            assert is_ready(cluster.started[1]) and not kinds_on(cluster.started[1])

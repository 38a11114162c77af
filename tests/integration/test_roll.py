"""Tests `goaktctl cluster roll`."""
import concurrent.futures
import itertools
import json
import signal
import threading
import time

import pytest

from support import build
from support.actors import spawn_busy
from support.admin import NO_RESPONSE, NOT_SENT, create_actor, request
from support.cluster import rows
from support.rolls import RolledCluster, result_of
from support.waiting import DEADLINE, eventually, invariant


def cordons(node):
    return request(node, "GET", "/v1/placement-rules")[1]["cordons"]


def progress(node):
    return request(node, "GET", "/v1/cluster/roll")[1]


def is_clean(node):
    return cordons(node) == {} and "node" not in progress(node)


def states(node):
    return {one["name"]: one["state"] for one in rows(node, "members")[0]}


def test_a_roll_restarts_each_node_and_keeps_snapshots_and_cordons(folder):
    """The only endpoint is restarted too."""
    with RolledCluster(folder, 3) as cluster:
        cluster.launch_all()
        nodes = cluster.started
        create_actor(nodes[2], {"name": "sum", "kind": "demo.counter"})
        nodes[0].ctl("ask", "sum", "--int", "42")
        nodes[0].ctl("cordon", "n1", "--reason", "new disk")
        before = cordons(nodes[0])

        plan = json.loads(nodes[0].ctl("cluster", "roll", "--exec", "touch {node}@{host}", "--dry-run", "-o", "json"))["detail"]["nodes"]
        assert [step["command"] for step in plan] == [f"touch n{number}@127.0.0.1" for number in (2, 1, 0)]
        assert "would move 1 actor" in plan[0]["drain"]
        assert (cordons(nodes[0]), states(nodes[2])["n2"]) == (before, "active"), "a dry run changes nothing"

        roll = cluster.roll()
        cluster.await_command(roll, 2)
        assert (progress(nodes[1])["node"], cordons(nodes[0])) == ("n2", before), "the roll is not among the rules"
        rules = request(nodes[0], "GET", "/v1/placement-rules")[1]
        assert request(nodes[0], "PUT", "/v1/placement-rules", rules)[0] == 200
        cluster.replace(2)
        cluster.end_command()
        cluster.restart_when_asked(roll, (1, 0))
        assert result_of(roll) == {"n0": "restarted", "n1": "restarted", "n2": "restarted"}
        assert cordons(nodes[0]) == before
        assert states(nodes[0]) == {"n0": "active", "n1": "cordoned", "n2": "active"}
        assert nodes[0].ctl("ask", "sum", "--int", "0") == '"42"\n'
        assert ("node.drain", "n2") in [(one["type"], one["target"]) for one in rows(nodes[0], "op", "list", "--actor", "sum")[0]]
        assert rows(nodes[0], "op", "list", "--actor", "other")[0] == []


def test_only_the_latest_run_takes_steps_and_a_step_can_be_repeated(folder):
    with RolledCluster(folder, 1) as cluster:
        node = cluster.launch(0).ready()

        def step(**body):
            return request(node, "POST", "/v1/cluster/roll/step", body)[1]

        assert progress(node) == {"kind": "Roll", "revision": 0}
        assert step(first=True)["code"] == step(run="a", speed=1)["code"] == "invalid-argument"
        eventually("the roll begins", lambda: step(run="a", first=True).get("state") == "checking")
        draining = eventually("the first command", lambda: (found := step(run="a"))["state"] == "draining" and found)
        assert step(run="a") == draining, "the command has not been reported"
        assert step(run="a", revision=draining["revision"] + 1_000_000_000)["code"] == "cluster-unavailable"
        assert step(run="b", first=True)["state"] == "checking"
        assert step(run="a", reportedTurn=draining["turn"])["refusal"]["code"] == "roll-conflict"
        assert request(node, "DELETE", "/v1/cluster/roll")[1]["state"] == "cancelled"
        assert is_clean(node)
        eventually("the audit log", lambda: "DELETE" in [line["method"] for line in node.lines("request")])
        audited = [line["status"] for line in node.lines("request") if line["path"] == "/v1/cluster/roll/step"]
        assert audited[-4:] == [200, 503, 200, 200], "a beginning, an error, a take-over and a refusal, but no step in between"


@pytest.mark.timing
def test_the_restart_of_a_node_is_no_critical_finding(folder):
    def is_healthy_until(condition):
        def look():
            report = request(cluster.started[0], "GET", "/v1/cluster/check")[1]
            invariant(report["healthy"], report)
            return condition()
        eventually("the restart goes on", look)

    with RolledCluster(folder, 3) as cluster:
        cluster.launch_all()
        cluster.started[2].process.terminate()
        is_healthy_until(lambda: cluster.started[2].process.poll() is not None)
        node = cluster.launch(2)
        is_healthy_until(lambda: request(node, "GET", "/readyz?verbose=true")[0] == 200)


def rolls_in_history(node):
    return [one for one in rows(node, "op", "list")[0] if one["type"] == "cluster.roll"]


@pytest.mark.slow
def test_a_roll_keeps_the_drain_of_an_operator_and_cancels_only_its_own(folder):
    with RolledCluster(folder, 3) as cluster:
        cluster.launch_all()
        nodes = cluster.started
        nodes[0].ctl("drain", "n2", "--reason", "bad disk", "-y")
        roll = cluster.roll()
        assert result_of(roll, 11) is None and "n2 is drained" in roll.errors()
        nodes[0].ctl("uncordon", "n2")

        nodes[0].ctl("cordon", "n2", "--reason", "new disk")
        assert result_of(cluster.roll(command="false {node}"), 1) == {"n2": "unfinished", "n1": "pending", "n0": "pending"}
        assert states(nodes[0])["n2"] == "drained"
        assert "a roll is unfinished at n2" in nodes[0].try_ctl("cluster", "check").stdout
        [running] = rolls_in_history(nodes[0])
        assert request(nodes[1], "GET", f"/v1/operations/{running['id']}")[1]["phase"] == "stopped"

        nodes[0].ctl("cluster", "roll", "--cancel")
        assert states(nodes[1]) == {"n0": "active", "n1": "active", "n2": "cordoned"} and list(cordons(nodes[0])) == ["n2"]
        assert "a roll is unfinished" not in nodes[0].try_ctl("cluster", "check").stdout
        eventually("the history", lambda: request(nodes[1], "GET", f"/v1/operations/{running['id']}")[1].get("state") == "cancelled")


@pytest.mark.slow
def test_a_pending_node_that_has_restarted_gets_its_command_after_the_canary(folder):
    with RolledCluster(folder, 3) as cluster:
        cluster.launch_all()
        flags = ("--canary=1", "--verify=echo {node} >>verified")
        roll = cluster.roll(*flags)
        cluster.restart_when_asked(roll, [2])
        assert result_of(roll) == {"n2": "restarted", "n1": "pending", "n0": "pending"}
        cluster.replace(1)
        roll = cluster.roll(*flags)
        cluster.restart_when_asked(roll, (1, 0))
        assert set(result_of(roll).values()) == {"restarted"} and "nothing was tested" in roll.errors()
        assert (folder / "verified").read_text().split() == ["n2", "n1", "n0"]
        assert [(one["state"], one["progress"]["done"]) for one in rolls_in_history(cluster.started[0])] == [("succeeded", 3)]


@pytest.mark.long
def test_a_roll_names_a_member_that_is_down_and_returns_its_node_to_service(folder):
    with RolledCluster(folder, 3) as cluster:
        cluster.launch_all()
        nodes = cluster.started
        assert result_of(cluster.roll(command="false {node}"), 1)["n2"] == "unfinished"
        nodes[1].stop()
        assert states(nodes[0])["n2"] == "drained"
        roll = cluster.roll("--amend", "--take-over")
        eventually("the roll names it", lambda: "n1 is down" in roll.errors())
        eventually("n2 serves", lambda: states(nodes[0])["n2"] == "active")
        cluster.launch(1)
        cluster.restart_when_asked(roll, (2, 1, 0))
        assert set(result_of(roll).values()) == {"restarted"}


@pytest.mark.slow
def test_a_roll_stops_at_each_fault_and_can_be_continued(folder):
    with RolledCluster(folder, 3) as cluster:
        cluster.launch_all()
        nodes = cluster.started
        at_first = {"n2": "unfinished", "n1": "pending", "n0": "pending"}

        def refused(roll, code, text, result=None):
            assert result_of(roll, code) == result and text in roll.errors(), roll.errors()

        nodes[0].ctl("drain", "n1", "-y")
        roll = cluster.roll()
        refused(roll, 11, "n1 is drained")
        assert "goaktctl uncordon n1" in roll.errors()
        assert is_clean(nodes[0])
        nodes[0].ctl("uncordon", "n1")
        cluster.settled()

        bound = {"name": "bound", "kind": "demo.counter", "relocatable": False}
        create_actor(nodes[2], bound)
        refused(cluster.roll(), 4, "such as bound: it is not relocatable")
        assert is_clean(nodes[0])
        nodes[2].ctl("stop", "bound", "-y")

        create_actor(nodes[2], {"name": "pinned", "kind": "demo.counter"})
        nodes[2].ctl("placement", "pin", "pinned", "n2")
        refused(cluster.roll(), 4, "placement explain pinned, or add --force")
        nodes[2].ctl("placement", "unpin", "pinned")
        nodes[2].ctl("stop", "pinned", "-y")

        spawn_busy(nodes[2], "busy")
        refused(cluster.roll("--actor-grace=50ms"), 9, "drain-failed", at_first)
        nodes[0].ctl("stop", "busy", "-y")
        cluster.settled()
        create_actor(nodes[2], {**bound, "name": "late"})
        refused(cluster.roll(), 4, "such as late: it is not relocatable", at_first)
        nodes[2].ctl("stop", "late", "-y")
        nodes[0].ctl("cluster", "roll", "--cancel")
        assert is_clean(nodes[0])

        # A command that has failed may still act.
        failing = "echo {node} is down; exit 3"
        roll = cluster.roll(command=failing)
        refused(roll, 1, "has exited with 3", at_first)
        assert "add --take-over" in roll.errors()
        refused(cluster.roll("--wait-timeout=100ms", command=failing), 8, "the timeout of an earlier command", at_first)
        nodes[0].ctl("cluster", "roll", "--cancel")
        assert is_clean(nodes[0]) and states(nodes[0])["n2"] == "active"

        # The record keeps the size of the cluster, and identifies the command.
        for flags in (["--members=4"], []):
            refused(cluster.roll("--wait-timeout=100ms", *flags, command=failing), 8, "only 3 of 4 members", at_first)
        assert "is down" not in str(progress(nodes[0]))
        refused(cluster.roll(command="true {node}"), 4, "add --amend")

        # This fault shows only at the timeout. On a busy machine, a short one kills the command instead.
        for seconds in (1, 5, 25):
            roll = cluster.roll("--amend", "--members=3", f"--exec-timeout={seconds}s", command="true {node}")
            if roll.wait(DEADLINE + seconds) != 8:
                break
        refused(roll, 9, "has not restarted n2", at_first)
        assert "add --take-over" not in roll.errors(), "the timeout has passed"
        refused(cluster.roll("--amend", "--exec-timeout=2s", command="flock {node}.lock sleep 600 & wait"), 8, "was killed", at_first)
        roll = cluster.roll("--amend", command="flock {node}.lock false")
        assert result_of(roll, 1) == at_first, "the timeout has ended all its processes"

        # Of two rolls, the one whose command runs continues.
        first = cluster.roll("--amend", "--take-over")
        cluster.await_command(first, 2)
        second = cluster.roll()
        eventually("the second roll waits", lambda: "--take-over" in second.errors())
        cluster.replace(2)
        cluster.end_command()
        refused(second, 4, "roll-conflict")

        # The command outlasts goaktctl, so the next run waits for it.
        cluster.await_command(first, 1)
        first.send_signal(signal.SIGINT)
        refused(first, 130, "the roll has stopped at n1")
        at_second = {"n2": "restarted", "n1": "unfinished", "n0": "pending"}
        refused(cluster.roll("--wait-timeout=100ms"), 8, "the timeout of an earlier command", at_second)
        nodes[1].stop()
        cluster.end_command()
        eventually("n1 has left", lambda: "n1" not in states(nodes[0]))

        # Nobody has seen that command succeed, so it runs again.
        first = cluster.roll("--take-over")
        eventually("the command", lambda: cluster.asked() == ["n2", "n1", "n1"])
        cluster.commands += 1
        cluster.end_command()
        eventually("the first roll waits", lambda: "waiting for a new process" in first.errors())

        # Between commands, the later roll continues.
        refused(cluster.roll("--wait-timeout=1s"), 8, "start n1", at_second)
        refused(first, 4, "roll-conflict")
        cluster.endpoints = [2]
        second = cluster.roll()
        cluster.launch(1)
        cluster.restart_when_asked(second, [0])
        assert set(result_of(second).values()) == {"restarted"}
        assert cluster.asked() == ["n2", "n1", "n1", "n0"]
        assert is_clean(nodes[0]) and set(states(nodes[0]).values()) == {"active"}


@pytest.mark.long
def test_a_cluster_of_one_is_rolled_only_by_force(folder):
    with RolledCluster(folder, 1) as cluster:
        cluster.launch_all()
        create_actor(cluster.started[0], {"name": "sum", "kind": "demo.counter"})
        refused = cluster.roll()
        assert result_of(refused, 4) is None and "no other member is active" in refused.errors()
        roll = cluster.roll("--force")
        eventually("the command", cluster.asked)
        cluster.replace(0)
        cluster.end_command()
        assert result_of(roll) == {"n0": "restarted"}
        assert is_clean(cluster.started[0])


def add_with_retries(cluster, grain, key):
    """Retries with the same key and at another node, as docs/develop/http-api.md says. Returns the new sum."""
    body = {"type": "durable.Add", "message": {"amount": 1}}
    numbers = itertools.count(key)

    def attempt():
        node = cluster.started[next(numbers) % len(cluster.started)]
        status, reply = request(node, "POST", f"/v1/grains/durable.counter/{grain}/ask", body, headers={"Idempotency-Key": str(key)})
        invariant(status in (200, 429, 502, 503, 504, NOT_SENT, NO_RESPONSE), f"{status}: {reply}")
        return status == 200 and reply["message"]["value"]
    return eventually(f"call {key} of {grain}", attempt)


@pytest.mark.long(minutes=0.5)
def test_a_roll_of_five_nodes_under_load_loses_nothing(folder):
    with RolledCluster(folder, 5, f"--plugin={build.plugin('durable_plugin')}", f"--state.sqlite.path={folder}/state.db",
                       "--admin.rate=0") as cluster:
        cluster.launch_all()
        cluster.endpoints = range(5)
        names = []
        for number, node in cluster.started.items():
            tree = f"tree-{number}"
            node.spawn_here(tree, "demo.counter")
            node.ctl("spawn", "child", "--kind", "demo.counter", "--parent", tree)
            node.ctl("spawn", f"grandchild-{number}", "--kind", "demo.counter", "--parent", f"{tree}/child")
            node.ctl("spawn", f"single-{number}", "--kind", "demo.counter", "--singleton")
            names += [tree, f"{tree}/child", f"{tree}/child/grandchild-{number}", f"single-{number}"]
        sums = {name: f'"{number}"\n' for number, name in enumerate(names, 1)}
        assert {name: cluster.started[0].ctl("ask", name, "--int", str(number)) for number, name in enumerate(names, 1)} == sums
        is_done = threading.Event()

        def client(grains):
            """Returns the duration of each call. Each sum shows that all earlier calls were applied once."""
            seconds = []
            for key in itertools.count(1):
                for grain in grains:
                    begin = time.monotonic()
                    assert add_with_retries(cluster, grain, key) == key, grain
                    seconds.append(time.monotonic() - begin)
                if is_done.wait(0.02):
                    return seconds

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            clients = [pool.submit(client, [f"{each}-{number}" for number in range(5)]) for each in "abcd"]
            try:
                roll = cluster.roll()
                cluster.restart_when_asked(roll, (4, 3, 2, 1, 0), "--cluster.app-version=2")
                assert set(result_of(roll).values()) == {"restarted"}
            finally:
                is_done.set()
            seconds = [one for each in clients for one in each.result(DEADLINE)]
        print(f"{len(seconds)} keyed calls, none failed; the slowest took {max(seconds):.2f} s")
        assert {name: cluster.started[0].try_ctl("ask", name, "--int", "0").stdout for name in names} == sums, "the snapshots"

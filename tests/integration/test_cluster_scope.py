"""Tests that commands cover all members of a cluster unless --node narrows them."""
import concurrent.futures
import contextlib
import json
import os
import re
import signal
import subprocess
import time

import pytest

from support import build
from support.admin import get, schedule_on_node
from support.cluster import Cluster, rows, three_nodes
from support.network import Network
from support.waiting import DEADLINE, eventually

TRUSTED = "--remoting.trust-loopback=true"


def nodes_of(node, *words, code=0):
    return sorted(one["node"] for one in rows(node, *words, code=code)[0])


@contextlib.contextmanager
def output_of(node, *words):
    """Runs a command that does not end, and yields a function that returns what it has printed."""
    path = node.folder / "followed"
    with open(path, "wb") as out, subprocess.Popen([build.goaktctl(), *words], env=node.environment, stdout=out) as process:
        try:
            yield lambda: path.read_text(encoding="utf-8")
        finally:
            process.kill()
            process.wait(DEADLINE)


@pytest.mark.slow
def test_lists_cover_all_members_unless_a_node_is_chosen(folder):
    cluster = Cluster(folder, 3, TRUSTED)
    ids = sorted(cluster.id(number) for number in range(3))
    with three_nodes(cluster) as nodes:
        first, other = nodes[0], cluster.id(2)
        for number, node in enumerate(nodes):
            node.spawn_here(f"sum-{number}", "demo.counter")
            node.ctl("send", f"sum-{number}", "--int", str(2**62), "--count", "2")  # The second one overflows.
            node.ctl("spawn", "part", "--kind", "demo.counter", "--parent", f"sum-{number}")
            schedule_on_node(node, f"sum-{number}/part", ref="tick", everyMs=3_600_000)
        eventually("the dead letters", lambda: nodes_of(first, "deadletter", "list") == ids)
        for words in (["ls"], ["tree"], ["top"], ["deadletter", "list"], ["schedule", "list"],
                      ["events", "--type", "actor.started"], ["events", "--type", "actor.started"]):
            assert sorted(set(nodes_of(first, *words))) == ids, words
            assert set(re.findall(r'"node": "([^"]*)"', first.ctl(*words, "--node", other, "-o", "json"))) == {other}, words
        assert first.ctl("deadletter", "stats", "--jq", ".total") == "3\n"
        assert first.ctl("deadletter", "stats", "--jq", ".total", "--node", other) == "1\n"

        replays, _ = rows(first, "deadletter", "replay", *first.ctl("deadletter", "list", "-o", "name").split())
        assert sorted((one["target"], one["state"]) for one in replays) == [(id, "succeeded") for id in ids]
        assert nodes_of(first, "op", "list") == ids

        first.ctl("spawn", "only", "--kind", "demo.counter", "--singleton")
        assert nodes[1].ctl("ls", "--singleton", "-o", "name") == "actor/only\n"
        header, *lines = (line.split() for line in nodes[1].ctl("members").splitlines())
        assert [line[0] for line in lines if line[header.index("LEADER")] == "yes"] == [cluster.id(0)]


@pytest.mark.slow
def test_a_shared_cron_schedule_is_paused_and_cancelled_on_all_members(folder):
    with three_nodes(Cluster(folder, 3, TRUSTED)) as nodes:
        first = nodes[0]
        first.spawn_here("clock", "demo.counter")
        first.ctl("spawn", "ticks", "--kind", "demo.counter", "--parent", "clock")
        for node in nodes:
            schedule_on_node(node, "clock/ticks", ref="tick", cron="* * * * * *")
        first.ctl("schedule", "create", "clock", "--cron", "* * * * * *", "--int", "1")

        def count(actor):
            return int(json.loads(first.ctl("ask", actor, "--int", "0")))

        def fires():
            """Returns true if the schedule fires twice while another one fires three times. One may be on its way."""
            ticks, clock = count("clock/ticks"), count("clock")
            eventually("the other schedule fires", lambda: count("clock") >= clock + 3)
            return count("clock/ticks") > ticks + 1

        nodes[1].ctl("schedule", "pause", "tick", "--node", "self")
        assert sorted(one["paused"] for one in rows(first, "schedule", "get", "tick")[0]) == [False, False, True]
        assert len(rows(first, "schedule", "pause", "tick")[0]) == 2, "copies that were paused now"
        assert not fires()
        assert len(rows(first, "schedule", "resume", "tick")[0]) == 3
        eventually("it fires again", fires)

        nodes[2].send(signal.SIGSTOP)
        assert "node-timeout" in first.ctl("schedule", "cancel", "tick", "-y", "--timeout", "5s", code=10), "a copy remains"
        nodes[2].send(signal.SIGCONT)
        eventually("only its copy is left", lambda: first.try_ctl("schedule", "get", "tick", "-o", "name").stdout == "schedule/tick\n")
        eventually("the last copy is cancelled", lambda: first.try_ctl("schedule", "cancel", "tick", "-y").returncode == 0)
        assert "schedule-not-found" in first.ctl("schedule", "get", "tick", code=3)


@pytest.mark.slow
def test_health_logs_and_reload_take_several_nodes(folder):
    cluster = Cluster(folder, 3, TRUSTED)
    ids = sorted(cluster.id(number) for number in range(3))
    with three_nodes(cluster) as nodes:
        first, drained = nodes[0], cluster.id(2)
        assert sorted(first.ctl("health", "--node", "all").splitlines()) == [f"{id}: ok" for id in ids]
        first.ctl("drain", drained, "-y")
        assert "the node is drained" in first.ctl("health", "--node", drained, code=11)
        reports, _ = rows(first, "health", "--node", "all", code=11)
        assert [one["node"] for one in reports if one["status"] != "ok"] == [drained]
        assert 'goakt_node_state{state="drained"} 1' in first.ctl("metrics", "--prometheus", "--node", drained)

        with output_of(first, "logs", "-f", "--node", "all", "-o", "ndjson") as followed:
            eventually("the stored lines", lambda: followed().count("goaktd ready") == 3)
            assert nodes_of(first, "config", "reload", "--node", "all") == ids
            eventually("the new lines", lambda: followed().count("configuration reloaded") == 3)
            assert followed().count("goaktd ready") == 3, "repeated lines"
        assert sorted(one["loggedBy"] for one in rows(first, "logs", "--node", "all", "--grep", "reloaded")[0]) == ids


def test_a_silent_member_delays_neither_the_own_part_of_a_request_nor_the_result_of_a_check(folder):
    cluster = Cluster(folder, 2)
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0).ready() as first, cluster.start(1).ready() as second, concurrent.futures.ThreadPoolExecutor() as pool:
        cluster.settled()

        def own_clock(nodes):
            own = json.loads(get(first, f"/livez?verbose&nodes={nodes}")[1])["items"][-1]
            return own["document"]["checks"][0]["sinceMs"]

        second.send(signal.SIGSTOP)
        before = own_clock("self")
        own_part = pool.submit(own_clock, f"{cluster.id(1)},self")
        begin = time.monotonic()
        check = first.try_ctl("cluster", "check", "--timeout", "2s")
        assert cluster.id(1) in check.stdout or time.monotonic() - begin >= 6, f"it has given up early: {check.stderr}"
        assert own_part.result() - before < 5000, "less than the wait for the silent member"


@pytest.mark.slow
def test_a_change_that_other_members_refuse_is_partial(folder):
    with three_nodes(Cluster(folder, 3)) as nodes:
        results, _ = rows(nodes[1], "config", "reload", "--node", "all", code=10)
        assert sorted(one.get("problem", {}).get("code", "") for one in results) == ["", "forbidden", "forbidden"]


@pytest.mark.privileged
def test_the_nodes_of_a_dev_cluster_are_found_and_drain_each_other(folder):
    """The ports of --dev are fixed, so the nodes get a network of their own."""
    (folder / "goaktd").mkdir(mode=0o700)
    environment = {**os.environ, "HOME": folder, "TMPDIR": folder, "XDG_RUNTIME_DIR": folder, "RUNTIME_DIRECTORY": folder / "goaktd"}
    with Network(1) as network:
        host = network.hosts[0]

        def ctl(*words):
            result = subprocess.run([build.goaktctl(), *words], env=environment, preexec_fn=host.enter, capture_output=True,
                                    text=True, timeout=DEADLINE, check=False)
            assert result.returncode == 0, result.stderr
            return result.stdout

        for number in (1, 2):
            process = subprocess.Popen([build.goaktd(), "--dev", str(number), "--cluster", f"--log.file={folder}/{number}.log"],
                                       env=environment, cwd=folder, preexec_fn=host.enter)
            network.callback(process.wait, DEADLINE)
            network.callback(process.kill)
            eventually("its socket", (folder / "goaktd" / f"admin-dev-{number}.sock").exists)
            ctl("wait", f"node/n{number}", "--for", "ready")
        # The first has not waited for its absent seeds, and the second has found it.
        assert [(folder / f"{number}.log").read_text().count("continues alone") for number in (1, 2)] == [1, 0]
        assert "waiting for other members" not in (folder / "1.log").read_text()
        ctl("spawn", "sum", "--kind", "demo.counter", "--node", "n2")
        ctl("drain", "n2", "-y")
        assert ctl("ls", "--jq", ".items[].node") == "n1\n"


def test_trust_in_loopback_does_not_extend_to_other_addresses(folder):
    cluster = Cluster(folder, 2, TRUSTED)
    with cluster.start(0, "--remoting.bind=10.7.0.1") as node:
        node.ends(78)
        assert "reachable from other machines" in node.stderr()

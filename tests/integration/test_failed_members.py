"""Tests what operators see of a member that has failed, and how that ends."""
import contextlib
import json

import pytest

from support.admin import metric
from support.cluster import CRASH_DETECTION, Cluster, events, failed_members, rows, wait_for_members, wait_for_partitions
from support.etcd import SHORT_LEASE
from support.findings import check_says, check_says_healthy
from support.waiting import becomes, eventually


class Members(contextlib.ExitStack):
    """Starts the nodes n0, n1 and so on of a cluster, one after the other."""

    def __init__(self, cluster):
        super().__init__()
        self.cluster = cluster
        self.running = {}

    def start(self, number, name=None):
        node = self.enter_context(self.cluster.start(number, f"--node.name={name or f'n{number}'}")).ready()
        self.running[number] = node
        self.settle()
        wait_for_partitions(*self.running.values())
        return node

    def settle(self):
        for node in self.running.values():
            wait_for_members(node, [self.cluster.id(number) for number in self.running])

    def stop(self, number):
        self.running.pop(number).stop()
        self.settle()

    def kill(self, number):
        self.running.pop(number).kill()
        for node in self.running.values():
            eventually("the failure", lambda node=node: f"n{number}" in failed_members(node), CRASH_DETECTION)


def check_commands_name_the_failed_member(node, name):
    for words, code in ((("health", "--node", "all"), 10),
                        (("debug", "bundle", "--node", "all", "-y", "-f", str(node.folder / "all.tar.zst")), 10),
                        (("ls",), 0), (("tree",), 0), (("events", "-q"), 0), (("deadletter", "list", "-q"), 0),
                        (("schedule", "list", "-q"), 0), (("ls", "--node", f"self,{name}"), 10),
                        (("ls", "--node", name), 6), (("ls", "--grains", "--node", name), 6), (("metrics", "--node", name), 6),
                        (("logs", "--node", name), 6), (("cordon", name), 6), (("node", "ping", name), 6)):
        result = node.try_ctl(*words)
        assert (result.returncode, f"{name} is unreachable: it failed at 20" in result.stderr) == (code, True), f"{words}: {result.stderr}"
    for words in (("events",), ("deadletter", "list"), ("schedule", "list")):
        assert json.loads(node.try_ctl(*words, "-o", "json").stdout)["missing"] == [{"node": name, "problem": "node-failed"}]


@pytest.mark.long
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_a_failed_member_outlasts_its_witnesses_until_it_is_forgotten(folder, store, request):
    flags = (*request.getfixturevalue("etcd").store_flags, SHORT_LEASE) if store == "etcd" else (f"--cluster.store={store}",)
    with Members(Cluster(folder, 5, *flags)) as nodes:
        first, second, _ = (nodes.start(number) for number in range(3))
        nodes.kill(2)
        eventually("both have the same time", lambda: failed_members(first)["n2"]["since"] == failed_members(second)["n2"]["since"])
        since = failed_members(first)["n2"]["since"]
        check_says(first, {"failed": "n2"})
        # The survivors are not ready for a moment after a crash.
        eventually(lambda: check_commands_name_the_failed_member(first, "n2"))
        assert [one["node"] for one in rows(first, "version", "--node", "all", code=10)[0] if "problem" in one] == ["n2"]
        assert f"failed at {since}" in first.ctl("members")
        failed = json.loads(first.ctl("members", "n2", "-o", "json"))
        assert "kinds" not in failed and f"failed at {since}" in failed["unavailable"]["kinds"]
        eventually("the event of the failure", lambda: "node.failed" in first.ctl("members", "n2"))
        assert "1 of 2 nodes failed" in first.ctl("uncordon", "n2", "self", "--dry-run", code=10)
        assert "2 active, 1 failed" in first.try_ctl("cluster", "check", "--summary").stdout
        for spelling in (nodes.cluster.id(2), f"127.0.0.1:{nodes.cluster.remoting[2]}"):
            assert "would forget n2" in first.ctl("node", "forget", spelling, "--dry-run")

        # A rolling update replaces the members that have left, and not the one that has failed.
        for old, new in ((1, 3), (0, 4)):
            nodes.stop(old)
            node = nodes.start(new)
            eventually("the list is passed on", lambda node=node: failed_members(node).get("n2", {}).get("since") == since)
            becomes(lambda: metric(node, 'goakt_cluster_members{state="failed"}'), 1)
        third, fourth = nodes.running.values()

        assert "n4 has not failed" in third.ctl("node", "forget", "n4", code=4)
        assert "would forget n2" in third.ctl("node", "forget", "n2", "--dry-run")
        assert list(failed_members(third)) == ["n2"]
        assert json.loads(third.ctl("node", "forget", "n2", "-o", "json"))["state"] == "forgotten"
        becomes(lambda: events(third, "node.forgotten"), ["n2"])
        eventually("the audit log", lambda: [line for line in third.lines("request") if line["path"] == "/v1/nodes/n2/forget"])
        eventually("it is forgotten everywhere", lambda: not failed_members(fourth))
        third.ctl("node", "forget", "n2", code=3)
        assert "is not a member" in third.ctl("metrics", "--node", nodes.cluster.id(2), code=3)
        check_says_healthy(fourth)
        fourth.ctl("health", "--node", "all")


@pytest.mark.slow
def test_a_new_member_takes_the_place_of_a_failed_one(folder):
    with Members(Cluster(folder, 4)) as nodes:
        first, second, _ = (nodes.start(number) for number in range(3))
        nodes.kill(2)
        third = nodes.start(3)
        for node in (first, second, third):
            eventually("the replacement", lambda node=node: not failed_members(node))
        check_says_healthy(third)


def test_all_threads_of_a_member_report_their_stacks(folder):
    with Cluster(folder, 1).start(0) as node:
        node.ready()
        for name in ("goakt-admin", "goakt-gossip", "goakt-map"):
            # On a busy machine, a thread may miss its turn.
            eventually(f"the stack of {name}", lambda name=name: any(
                f'"{name}"' in stack and "#0" in stack for stack in node.stacks()))

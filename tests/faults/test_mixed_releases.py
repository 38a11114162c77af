"""A cluster of release 3.0.0 is updated to the current build and rolled back, under load, and a mixed one meets faults.

build_old_release.sh builds that release.
"""
import asyncio
import functools
import itertools
import json
import os
import random

import pytest

from faults.bank import busy_bank, commits
from faults.durable_checker import violations
from faults.runs import RECOVERY, keeping_evidence
from faults.test_replaced_nodes import SLOTS, Phase
from support import build, ledger
from support.actors import actors_of
from support.admin import create_actor, post, request
from support.anchored import AnchoredCluster, cut_off, wait_until_united
from support.cluster import Cluster, members, rows
from support.findings import check_says_healthy
from support.ports import free_ports
from support.postgres import Postgres
from support.tokens import service_flag
from support.waiting import eventually, holds_for

ACCOUNTS = [f"user-{number}" for number in range(24)]
# The clients pause between their calls, because the nodes have the default timeouts, which a saturated machine would miss.
CLIENTS, PAUSE = 8, 0.05
# More seconds than the store lease lasts.
LONG = 8

pytestmark = pytest.mark.mixed_releases


@pytest.fixture
def old(pytestconfig):
    path = pytestconfig.getoption("old_build").absolute()
    assert (path / "plugins/ledger_plugin.so").exists(), f"{path} is not built; run tests/faults/build_old_release.sh, or use --old-build"
    return path


class MixedCluster(Cluster):
    """The nodes find each other through the database, and keep their names and ports. Each gets the goaktctl of the other release."""
    # Phase reads this to find the calls that a stopping node has not answered. Here, any call may need a retry.
    stopping = None

    def __init__(self, folder, database, old, new):
        super().__init__(folder, len(SLOTS), f"--database={database.url}", service_flag(folder))
        self.seeds, self.ports = [], free_ports(len(SLOTS))
        self.other, self.releases = {old: new, new: old}, {}

    def join(self, slot, release):
        self.releases[slot] = release
        node = self.start(slot, f"--node.name=n{slot}", f"--api.listen=127.0.0.1:{self.ports[slot]}",
                          f"--plugin={release}/plugins/ledger_plugin.so", program=release / "bin/goaktd")
        node.goaktctl = self.other[release] / "bin/goaktctl"
        self.settled()
        check_says_healthy(*self.started.values())

    def replace(self, slot):
        """Takes the steps of `goaktctl cluster roll` for one node."""
        self.started[slot].ctl("drain", "self", "-y")
        self.started[slot].stop()
        self.join(slot, self.other[self.releases[slot]])

    def crash(self, slot):
        """The node is restarted at once, so it meets its predecessor among the members and in the store lease."""
        self.started[slot].kill()
        self.join(slot, self.releases[slot])

    def crash_leader(self, slot):
        """The node is restarted only when the others have taken over."""
        leader, successor = self.started[slot], self.started[(slot + 1) % len(SLOTS)]
        assert members(successor)[self.id(slot)]["leader"]
        leader.kill()
        self.settled()
        for account in ACCOUNTS:
            eventually(f"{account} replies", lambda account=account: ledger.ask(successor, account).balance)
        self.join(slot, self.releases[slot])


async def call_during(phase, event, transfers):
    running = asyncio.get_running_loop().run_in_executor(None, event)

    async def client():
        while not running.done():
            await phase.call(*next(transfers))
            await asyncio.sleep(PAUSE)

    await asyncio.gather(running, *(client() for _ in range(CLIENTS)))


async def retry(phase, calls):
    """A node must find the reply that a node of the other release has stored for the key."""
    for call in calls:
        await phase.call(call.account, call.transfer)
        assert (phase.calls[-1].outcome, phase.calls[-1].balance) == (call.outcome, call.balance), f"the retry of {call}"


def test_no_write_is_lost_or_doubled_while_a_cluster_is_updated_and_rolled_back(folder, old):
    chance = random.Random(1)
    transfers = ((account, ledger.Transfer(f"transfer-{number}", chance.choice(ACCOUNTS), chance.randint(1, 60)))
                 for number, account in enumerate(itertools.cycle(ACCOUNTS)))
    with Postgres(folder) as database, keeping_evidence(folder, "mixed-releases"):
        cluster, bank = MixedCluster(folder, database, old, build.folder), ledger.Ledger(*ACCOUNTS)
        for slot in SLOTS:
            cluster.join(slot, old)
        # The leader is the oldest member. When it crashes, it is the last node of its release.
        steps = (cluster.replace, 0), (cluster.crash, 0), (cluster.replace, 1), (cluster.crash_leader, 2), (cluster.replace, 2)
        for direction, (step, slot) in itertools.product(("update", "rollback"), steps):
            name = f"{direction}, {step.__name__} n{slot}"
            phase, retries = Phase(name, cluster), Phase(f"{name}, earlier keys", cluster)
            phase.run(call_during(phase, functools.partial(step, slot), transfers))
            assert any(each.slot == slot for each in phase.retries), "no call has met the restart"
            bank.calls += phase.calls
            retries.run(retry(retries, chance.choices(bank.calls, k=2 * len(ACCOUNTS))))

        feed, balances = eventually("all credits arrive", lambda: bank.final_state(cluster.started[0], database), RECOVERY)
        if found := violations(bank.calls, feed, bank.followed, balances):
            pytest.fail("\n".join(found[:20]), pytrace=False)
    assert {call.outcome for call in bank.calls if call.transfer} == {ledger.Outcome.DONE, ledger.Outcome.REFUSED}, "the run proves little"


def test_a_singleton_stays_on_the_oldest_member_until_the_last_one_of_the_old_release_has_left(folder, old):
    cluster = Cluster(folder, 3, "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0) as first:
        first.ready()
        with cluster.start(1) as second, cluster.start(2, program=old / "bin/goaktd") as outdated:
            cluster.settled()
            first.ctl("placement", "set", "--kind", "demo.counter", "--exclude", cluster.id(0))
            for node in (first, outdated):
                node.ctl("spawn", "single", "--kind", "demo.counter", "--singleton")
            assert "release 3.0" in first.ctl("move", "single", code=4)
            assert "release 3.0" in first.ctl("placement", "pin", "single", cluster.id(1), code=4)
            drain = first.try_ctl("drain", "self", "-y")
            assert drain.returncode == 0 and "release 3.0" in drain.stderr, drain.stderr
            assert actors_of(first) == ["single"]

            first.ctl("uncordon", "self")
            outdated.stop()
            cluster.settled()
            first.ctl("drain", "self", "-y")
            assert (actors_of(first), actors_of(second)) == ([], ["single"])


def test_the_old_release_keeps_rules_about_node_zones(folder, old):
    cluster = Cluster(folder, 2, "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0) as current:
        current.ready()
        with cluster.start(1, program=old / "bin/goaktd") as outdated:
            cluster.settled()
            spread = ("placement", "set", "--kind", "demo.counter", "--spread-node-zones")
            assert "release 3.0" in current.ctl(*spread, code=13)
            current.ctl(*spread, "--force")
            outdated.ctl("placement", "set", "--kind", "demo.counter", "--strategy", "random")
            outdated.ctl("spawn", "one", "--kind", "demo.counter", "--placement", "rr")
            assert "node-zone/spread" in outdated.ctl("placement", "get")
            [policy] = json.loads(current.ctl("placement", "get", "-o", "json"))["items"]
            assert (policy["strategy"], policy["exclude"], policy["spreadNodeZones"]) == ("random", [], True)


def test_only_the_parent_moves_to_the_old_release(folder, old):
    cluster = Cluster(folder, 2, "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0) as current:
        current.ready()
        current.ctl("spawn", "shop", "--kind", "demo.counter")
        current.ctl("spawn", "till", "--kind", "demo.counter", "--parent", "shop")
        current.ctl("ask", "shop", "--int", "7")
        with cluster.start(1, program=old / "bin/goaktd") as outdated:
            cluster.settled()
            assert "shop/till" in current.ctl("drain", "self", "--require-lossless", "-y", code=4)
            drain = current.try_ctl("drain", "self", "-y")
            assert drain.returncode == 0 and "lost 1 child: shop/till" in drain.stderr, drain.stderr
            assert (actors_of(current), actors_of(outdated)) == ([], ["shop"])
            assert int(outdated.ctl("ask", "shop", "--int", "0", "--jq", ".message")) == 7


@pytest.mark.skipif(os.geteuid() != 0, reason="other users are root in their network namespaces, which PostgreSQL refuses")
@pytest.mark.parametrize("fault", ["freeze", "partition"])
@pytest.mark.parametrize("releases", ["old-new-new", "new-old-old"])
def test_a_mixed_cluster_continues_without_its_oldest_member_and_takes_it_back(folder, old, releases, fault):
    with AnchoredCluster(folder) as cluster:
        for release in releases.split("-"):
            cluster.start(release=old if release == "old" else build.folder)
            wait_until_united(*cluster.nodes)
        oldest, *others = cluster.nodes
        with busy_bank(cluster, cluster.nodes) as bank:
            if fault == "freeze":
                oldest.freeze()
                bank.wait_until_served_by(*others)
                oldest.resume()
            else:
                with cut_off(oldest.host, others):
                    bank.wait_until_served_by(*others)
                    holds_for(LONG, "the loser commits nothing", lambda: not commits(oldest))
        check_says_healthy(*cluster.nodes)


def test_a_member_of_the_old_release_reads_and_keeps_a_full_budget_of_schedules(folder, old):
    def add(message):
        return post(new_node, "/v1/schedules", {"target": "echo", "cron": "30 9 * * 1-5", "type": "google.protobuf.StringValue",
                                                "message": message})[0]

    def schedules(node):
        return request(node, "GET", "/v1/placement-rules")[1]["schedules"]

    cluster = Cluster(folder, 2, "--demo.kinds=true")
    with cluster.start(0, program=old / "bin/goaktd") as old_node, cluster.start(1) as new_node:
        cluster.settled()
        create_actor(new_node, {"name": "echo", "kind": "demo.echo"})
        for size in (40_000, 4_000):
            while add("x" * size) == 201:
                pass
        created = schedules(new_node)
        assert [one["expression"] for one in rows(old_node, "schedule", "list")[0]] == ["0 30 9 * * MON-FRI"] * len(created)
        old_node.ctl("cordon", "self")
        copy = folder / "1/data/placement-goakt.json"
        eventually("the new member notices it", lambda: copy.exists() and json.loads(copy.read_text())["cordons"])
        assert schedules(old_node) == schedules(new_node) == created != {}

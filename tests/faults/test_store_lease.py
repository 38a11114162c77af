"""One cluster serves a store, and the store decides which. No test needs an operator, except for the runbook of a restore.

Those that rely on the default timeouts or take long have the mark `whole`, so that only `scripts/test full` runs them.
"""
import collections
import os
import time

import pytest

from faults.bank import Bank, busy_bank, commits
from faults.runs import RECOVERY
from support.admin import create_actor, request
from support.anchored import AnchoredCluster, Machine, cut_off, wait_until_united
from support.cluster import NO_SPREAD, wait_for_partitions
from support.findings import check_says
from support.history import overlap
from support.network import Host
from support.waiting import becomes, eventually, holds_for

pytestmark = [pytest.mark.privileged,
              pytest.mark.skipif(os.geteuid() != 0, reason="other users are root in their network namespaces, which PostgreSQL refuses")]

PAUSED = "the cluster is split; actors are paused"
# More seconds than both the lease and cluster.split-brain.stable-after.
LONG = 25


@pytest.fixture
def cluster(folder):
    # A move would look like a restart of the actors of Witnesses.
    with AnchoredCluster(folder, NO_SPREAD) as empty:
        yield empty


def spawn_witness(node, name, **options):
    create_actor(node, {"name": name, "kind": "faults.witness", "dependencies": [{"type": "faults.Origin", "text": "-"}], **options})


class Witnesses:
    """Each of the nodes begins with one spawned actor, which records five times in a second that it runs."""

    def __init__(self, cluster, nodes):
        self.history, self.names = cluster.history, [node.name for node in nodes]
        for node in nodes:
            spawn_witness(node, node.name)

    def handled(self):
        found = collections.defaultdict(list)
        for line in self.history.read_text(encoding="utf-8").rpartition("\n")[0].splitlines():
            nanoseconds, name, _, instance = line.split()
            found[name].append((int(nanoseconds), instance))
        return found

    def check(self, undisturbed):
        """All must run, none may have overlapped with its successor, and those of the `undisturbed` nodes must have kept their state."""
        now = time.monotonic_ns()
        for name in self.names:
            eventually(f"the actor of {name} runs", lambda name=name: self.handled()[name][-1][0] > now, RECOVERY)
            assert overlap(self.handled()[name]) is None
        for node in undisturbed:
            assert len({instance for _, instance in self.handled()[node.name]}) == 1, f"the actor of {node.name} has restarted"


def waits_for(node, serving):
    """Returns true if the node is not ready, and names a node of the cluster that has the store."""
    status, health = request(node, "GET", "/readyz")
    return status == 503 and serving.name in str(health).partition("another cluster serves the store")[2]


@pytest.mark.slow(minutes=0.5)
def test_the_survivor_of_three_continues_with_replacements_at_new_addresses(cluster):
    *lost, _ = nodes = cluster.form(3)
    with busy_bank(cluster, nodes):
        for node in lost:
            node.power_off()
        for _ in lost:
            cluster.start()


@pytest.mark.slow(minutes=0.5)
def test_the_younger_of_two_continues_while_the_older_is_frozen(cluster):
    older, younger = nodes = cluster.form(2)
    with busy_bank(cluster, nodes) as bank:
        older.freeze()
        bank.wait_until_served_by(younger)
        older.resume()


@pytest.mark.slow
def test_a_second_cluster_commits_nothing_until_the_first_has_stopped(cluster):
    def start_alone(*flags):
        """Its only seed is itself."""
        host = cluster.network.add_host()
        return cluster.start(f"--remoting.bind={host.address}", f"--discovery.static.hosts={host.address}:3322", *flags, host=host)

    # This lease outlasts the test, so only a clean stop can free the store.
    first = start_alone("--cluster.split-brain.strategy=lease", "--cluster.split-brain.timeout=10m")
    bank = Bank([first])
    second = start_alone()
    eventually("the second cluster says why it waits", lambda: waits_for(second, first))
    assert bank.is_refused_by(second)
    bank.wait_until_served_by(first)
    first.stop()
    bank.wait_until_served_by(second)
    bank.audit(second, cluster.database)


@pytest.mark.whole
@pytest.mark.parametrize("end", [Machine.power_off, Machine.kill], ids=["power-off", "kill"])
def test_five_nodes_start_at_once_on_an_empty_database_and_one_survives_them(cluster, end):
    hosts = [cluster.network.add_host() for _ in range(5)]
    *lost, _ = nodes = [cluster.start(host=host) for host in hosts]
    wait_until_united(*nodes)
    with busy_bank(cluster, nodes):
        for node in lost:
            end(node)


@pytest.mark.whole
def test_the_lease_shrinks_when_the_node_with_a_long_timeout_has_left(cluster):
    def lease_seconds():
        return int(cluster.database.sql("SELECT lease_nanoseconds FROM goakt.meta")) / 1e9

    nodes = cluster.form(2)
    usual = lease_seconds()
    with busy_bank(cluster, nodes):
        patient = cluster.start("--cluster.split-brain.timeout=10m")
        wait_until_united(*nodes, patient)
        becomes(lease_seconds, 15 * 60)
        patient.stop()
        becomes(lease_seconds, usual)
        for node in nodes:
            node.power_off()
        cluster.start()


@pytest.mark.whole
@pytest.mark.parametrize("size", [3, 5])
def test_only_one_end_of_a_broken_link_gives_way(cluster, size):
    def ready():
        return [node for node in nodes if node.is_ready()]

    oldest, *bystanders, youngest = nodes = cluster.form(size)
    witnesses = Witnesses(cluster, nodes)
    with busy_bank(cluster, nodes) as bank, cut_off(oldest.host, [youngest]):
        check_says(bystanders[0], {"port": ""})
        eventually("one end is no member", lambda: request(bystanders[0], "GET", "/v1/cluster")[1]["members"]["active"] == size - 1)
        rest = eventually("all others are ready", lambda: len(found := ready()) == size - 1 and found)
        assert set(bystanders) < set(rest)
        bank.wait_until_served_by(*rest)
        holds_for(2 * LONG, "the same nodes stay ready", lambda: ready() == rest)
    witnesses.check(undisturbed=rest)


@pytest.mark.whole
def test_a_frozen_cluster_that_resumes_gives_way_to_its_successor(cluster):
    [former] = cluster.form(1)
    with busy_bank(cluster, [former]) as bank:
        former.freeze()
        with cut_off(host := cluster.network.add_host(), [former]):
            successor = cluster.start(host=host)
            bank.wait_until_served_by(successor)
            witnesses = Witnesses(cluster, [successor])
            former.resume()
            assert bank.is_refused_by(former)
            holds_for(LONG, "only the successor commits", lambda: commits(successor) and not commits(former))
    witnesses.check(undisturbed=[successor])


@pytest.mark.whole
@pytest.mark.parametrize("unreachable", ["peers", "database"])
def test_a_new_node_waits_while_it_cannot_reach(cluster, unreachable):
    nodes = cluster.form(2)
    witnesses, host = Witnesses(cluster, nodes), cluster.network.add_host()
    with busy_bank(cluster, nodes), cut_off(host, nodes if unreachable == "peers" else [cluster.database]):
        new = cluster.start(host=host)
        holds_for(LONG, "only the cluster serves", lambda: commits(nodes[0]) and not new.is_ready() and not commits(new))
        assert unreachable == "database" or waits_for(new, nodes[0])
    witnesses.check(undisturbed=nodes)


@pytest.mark.whole
@pytest.mark.parametrize("count", [1, 3])
def test_members_that_lack_only_the_database_keep_their_actors(cluster, count):
    nodes = cluster.form(3)
    witnesses = Witnesses(cluster, nodes)
    with busy_bank(cluster, nodes) as bank, cut_off(cluster.database.host, nodes[:count]):
        holds_for(LONG, "all remain members", lambda: request(nodes[-1], "GET", "/v1/cluster")[1]["members"]["active"] == len(nodes))
        witnesses.check(undisturbed=nodes)
        bank.wait_until_served_by(*nodes[count:])
    witnesses.check(undisturbed=nodes)
    assert [node.name for node in nodes if node.lines(PAUSED)] == []


@pytest.mark.whole
def test_a_node_that_restarts_without_the_database_rejoins_and_serves_its_part_of_the_map(cluster):
    *others, crashed = nodes = cluster.form(3)
    witnesses = Witnesses(cluster, nodes)
    with busy_bank(cluster, nodes):
        cluster.database.stop()
        crashed.kill()
        # Without the lease, nothing proves the crash until a new process has that address.
        for node in others:
            node.said(PAUSED)
        # It has no seeds, but the others remember its address.
        restarted = cluster.start(host=crashed.host)
        restarted.said("goaktd started, but is not ready")
        witnesses.check(undisturbed=others)
        wait_for_partitions(*others, restarted)
        # The spawn of a relocatable actor would need the database.
        for number, node in enumerate([*others, restarted] * 10):
            spawn_witness(node, f"new-{number}", relocatable=False)
        cluster.database.start()
    witnesses.check(undisturbed=others)


@pytest.mark.whole
@pytest.mark.parametrize("commit_delay", ["0", "700ms"], ids=["fast", "slow"])
def test_the_larger_side_wins_a_partition(cluster, commit_delay):
    cluster.database.require_standby(standby := cluster.add_standby())
    cluster.database.configure("synchronous_commit", "remote_apply")
    oldest, *others = nodes = cluster.form(3)
    witnesses = Witnesses(cluster, nodes)
    with busy_bank(cluster, nodes) as bank:
        standby.configure("recovery_min_apply_delay", commit_delay)
        with cut_off(oldest.host, others):
            bank.wait_until_served_by(*others)
            standby.configure("recovery_min_apply_delay", "0")
            assert bank.is_refused_by(oldest)
            witnesses.check(undisturbed=others)
    witnesses.check(undisturbed=others)


@pytest.mark.whole
def test_a_partition_without_the_database_pauses_both_sides_until_it_returns(cluster):
    oldest, *others = nodes = cluster.form(3)
    witnesses = Witnesses(cluster, nodes)
    with busy_bank(cluster, nodes) as bank:
        cluster.database.stop()
        with cut_off(oldest.host, others):
            for node in nodes:
                node.said(PAUSED)
            holds_for(LONG, "no side wins", lambda: not any(node.is_ready() for node in nodes))
            cluster.database.start()
            bank.wait_until_served_by(*others)
            assert bank.is_refused_by(oldest)
    witnesses.check(undisturbed=others)


@pytest.mark.whole
@pytest.mark.parametrize("moment", ["before-the-decision", "after-the-decision"])
def test_the_database_fails_over_during_a_partition(cluster, moment):
    cluster.database.require_standby(standby := cluster.add_standby())
    oldest, *others = nodes = cluster.form(3)
    witnesses = Witnesses(cluster, nodes)
    with busy_bank(cluster, nodes) as bank, cut_off(oldest.host, others):
        if moment == "after-the-decision":
            bank.wait_until_served_by(*others)
        else:
            # The primary gets a decision that it can never confirm.
            standby.host.drop(cluster.database.host)
            oldest.said(PAUSED)
        cluster.database.stop()
        standby.promote()
        cluster.database = standby
        bank.wait_until_served_by(*others)
        holds_for(LONG, "the loser commits nothing", lambda: not commits(oldest))
    witnesses.check(undisturbed=others)


@pytest.mark.whole
def test_a_restore_during_a_partition_does_not_bring_the_loser_back(cluster):
    oldest, *others = nodes = cluster.form(3)
    database, bank, witnesses = cluster.database, Bank(nodes), Witnesses(cluster, nodes)
    bank.audit(oldest, database)
    backup = database.dump()
    with cut_off(oldest.host, others):
        oldest.said(PAUSED)
        eventually("the takeover", lambda: not witnesses.handled()[oldest.name][-1][1].startswith(oldest.name))
        eventually("the winners commit what the restore loses", lambda: all(map(commits, others)))
        # It can be the victim of a deadlock with a request.
        eventually(lambda: database.sql("DROP SCHEMA goakt CASCADE"))
        database.restore(backup)
        eventually(lambda: "lacks at least" in others[0].ctl("state", "acknowledge-loss", "--yes"))
        holds_for(LONG, "the loser commits nothing", lambda: not commits(oldest))
        eventually("the winners commit", lambda: all(map(commits, others)))
        witnesses.check(undisturbed=others)

        # The runbook follows. The backup lists three members that will never respond.
        for node in nodes:
            node.power_off()
    database.crash_and_restart()
    database.sql("DROP SCHEMA goakt CASCADE")
    database.restore(backup)
    successors = cluster.form(2)
    bank.wait_until_served_by(*successors)
    bank.audit(successors[0], database)


@pytest.mark.whole
def test_one_side_commits_although_a_firewall_rejects_the_connections_between_two_nodes(cluster):
    nodes = cluster.form(2)
    with busy_bank(cluster, nodes), cut_off(nodes[0].host, nodes[1:], Host.reject):
        eventually("one side gives way", lambda: sum(node.is_ready() for node in nodes) == 1)
        [winner] = eventually("the other one commits", lambda: list(filter(commits, nodes)))
        holds_for(LONG, "the winner stays the same", lambda: list(filter(commits, nodes)) == [winner])


@pytest.mark.slow(minutes=0.5)
def test_no_actor_runs_twice_if_a_firewall_rejects_a_node_s_connections_to_its_peers_and_the_database(cluster):
    rejected, *others = nodes = cluster.form(3)
    witnesses = Witnesses(cluster, nodes)
    with cut_off(rejected.host, [*others, cluster.database], Host.reject):
        eventually("its actor runs elsewhere", lambda: len({instance for _, instance in witnesses.handled()[rejected.name]}) == 2)
        witnesses.check(others)
        assert rejected.lines(PAUSED) and not rejected.is_ready()
    wait_until_united(*nodes)
    witnesses.check(others)

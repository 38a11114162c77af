"""Tests that placement follows the work. tests/simulation/goaktd/work_scenarios.cc has the cases in which nothing may move for a long time."""
import json

import pytest

from support import busy
from support.admin import create_actor, request
from support.findings import check_says, check_says_healthy
from support.postgres import Postgres
from support.waiting import eventually

# Long handlers need few calls to saturate a node.
WORK = {"ms": 40}
# They are too few to be spread by their counts.
NAMES = [f"busy-{number}" for number in range(6)]
GRAINS = [busy.grain(name) for name in NAMES]


@pytest.fixture
def database(folder):
    with Postgres(folder) as server:
        yield server


def moves(*nodes):
    return [event for node in nodes for event in request(node, "GET", "/v1/events?type=grain.moved")[1]["items"]]


@pytest.mark.slow
def test_busy_grains_are_spread_without_an_operator_and_keyed_calls_stay_exact(folder, database):
    with busy.BusyCluster(folder, 3, database, "--cluster.grain-rebalance-delay=1s") as cluster, busy.Callers() as callers:
        nodes = cluster.grow(3)
        callers.call_once(cluster.api[0], GRAINS, {})
        assert callers.division(cluster, GRAINS) == [6, 0, 0]
        callers.keep_busy(cluster.api, GRAINS, WORK)

        def each_node_has_work_and_each_move_an_event():
            division = callers.division(cluster, GRAINS)
            assert min(division) >= 1 and max(division) <= 3, division
            events = moves(*nodes)
            for name, path in zip(NAMES, GRAINS):
                if cluster.number_of(callers.latest[path]) != 0:
                    assert any(event["actor"].endswith(name) and event["reason"] for event in events), (name, events)
        eventually(each_node_has_work_and_each_move_an_event, deadline=120)

        moved = moves(*nodes)[0]["actor"]
        for name in moved, moved.removeprefix("grain/"):
            assert moved in nodes[-1].ctl("events", "--type", "grain.moved", "--actor", name)


# The finding requires a minute of saturation.
@pytest.mark.long(minutes=1.5)
def test_the_check_names_a_grain_that_saturates_its_node_alone(folder, database):
    with busy.BusyCluster(folder, 2, database, "--cluster.grain-rebalance-delay=1s") as cluster, busy.Callers() as callers:
        nodes = cluster.grow(2)
        callers.call_once(cluster.api[0], GRAINS, {})
        # With several callers, the grain always has a message waiting.
        callers.keep_busy(cluster.api, GRAINS[:1] * 4, WORK)
        finding = check_says(nodes[1], {"saturated": f"{busy.GRAIN}/{NAMES[0]}"}, deadline=180)["saturated"]
        assert finding["severity"] == "warning"
        assert callers.division(cluster, GRAINS) == [6, 0]
        assert not moves(*nodes)
        callers.stop()
        check_says_healthy(nodes[1])


@pytest.mark.slow
def test_without_balancing_only_an_operator_moves_work_and_that_includes_spawned_actors(folder, database):
    with busy.BusyCluster(folder, 2, database, "--cluster.balance-work=false") as cluster, busy.Callers() as callers:
        first, second = cluster.grow(2)
        # The idle actors make the counts equal.
        for number in range(4):
            create_actor(first, {"name": f"busy-{number}", "kind": busy.ACTOR, "placement": "local"})
            create_actor(second, {"name": f"idle-{number}", "kind": busy.ACTOR, "placement": "local"})
        actors = [busy.actor(f"busy-{number}") for number in range(4)]
        callers.call_once(cluster.api[0], actors, {})
        callers.keep_busy(cluster.api, actors, WORK)
        eventually("the first node has published that it is saturated", lambda: any(
            member["work"]["utilization"] >= 0.8 for member in request(second, "GET", "/v1/nodes")[1]["items"]))

        # With balancing, `local` placement would now yield.
        callers.call_once(cluster.api[0], GRAINS, {})
        assert callers.division(cluster, actors + GRAINS) == [10, 0]
        assert not moves(first, second)

        first.ctl("placement", "rebalance", "--by", "work", "--min-age", "0s", "-y")
        eventually("the second node has busy actors", lambda: callers.division(cluster, actors)[1] in (1, 2))


@pytest.mark.slow
def test_a_plan_by_work_names_its_grains(folder, database):
    with busy.BusyCluster(folder, 2, database, "--cluster.balance-work=false") as cluster, busy.Callers() as callers:
        _, second = cluster.grow(2)
        callers.call_once(cluster.api[0], GRAINS, {})
        callers.keep_busy(cluster.api, GRAINS, WORK)

        def planned():
            output = second.ctl("placement", "rebalance", "--by", "work", "--dry-run", "-o", "json")
            return {move["name"] for move in json.JSONDecoder().raw_decode(output)[0]["detail"]["moves"] if "to" in move}
        assert eventually("the plan has moves", planned) <= {f"grain/{busy.GRAIN}/{name}" for name in NAMES}

"""Tests that active grains are spread over the members. tests/unit/testkit/grain_spread_test.cc has the details."""
import json
import re

import pytest

from support import build, shop
from support.admin import request
from support.cluster import Cluster, three_nodes, wait_for_members
from support.postgres import Postgres
from support.waiting import eventually

CARTS = [f"{shop.CART}/{number}" for number in range(30)]
COUNTER = "grains.counter"


def ask(node, grain, message_type, **message):
    status, document = request(node, "POST", f"/v1/grains/{grain}/ask", {"type": message_type, "message": message, "timeoutMs": 30_000})
    assert status == 200, document
    return document["message"]


@pytest.mark.slow
def test_a_rebalance_includes_grains_but_discards_no_state_without_consent(folder):
    with Postgres(folder) as database:
        cluster = Cluster(folder, 3, *shop.node_flags(1, database), f"--plugin={build.plugin('grain_plugin')}",
                          "--cluster.grain-rebalance-rate=0")
        with three_nodes(cluster) as nodes:
            first, _, third = nodes

            def rebalance(*flags):
                return json.JSONDecoder().raw_decode(first.ctl("placement", "rebalance", *flags, "-y", "-o", "json"))[0]

            for cart in CARTS:
                ask(third, cart, "shop.Add", amount=7)
            for number in range(6):
                ask(third, f"{COUNTER}/{number}", "grains.Add", amount=1)
            eventually("the plan", lambda: "would move 0 actors and 20 grains; 4 grains would stay" in first.ctl("placement", "rebalance", "--dry-run"))
            assert shop.grain_counts(nodes, shop.CART) == [0, 0, 30]

            assert rebalance("--limit", "5")["result"]["grains"] == 5
            operation = rebalance()
            assert (operation["state"], operation["result"]["grains"]) == ("succeeded", 15)
            assert [operation["progress"][key] for key in ("total", "done", "skipped")] == [19, 15, 4]
            eventually("the carts are spread", lambda: shop.grain_counts(nodes, shop.CART) == [10, 10, 10])
            assert {ask(first, cart, "shop.Get")["value"] for cart in CARTS} == {7}
            assert shop.grain_counts(nodes, COUNTER) == [0, 0, 6]

            assert "moved 4 grains" in first.ctl("placement", "rebalance", "--kind", COUNTER, "--accept-losses", "-y")
            assert first.ctl("placement", "rebalance", "--dry-run") == "would move 0 actors\n"

            header, *lines = (line.split() for line in first.ctl("cluster", "upgrade-order").splitlines())
            assert (header[-1], [line[-1] for line in lines]) == ("APP", ["1.0"] * 3)


@pytest.mark.slow
def test_a_new_member_gets_its_share_of_the_grains(folder):
    with Postgres(folder) as database:
        cluster = Cluster(folder, 2, *shop.node_flags(1, database), "--cluster.grain-rebalance-delay=1s")
        cluster.seeds = cluster.gossip[:1]
        with cluster.start(0) as first:
            for cart in CARTS:
                ask(first.ready(), cart, "shop.Add", amount=7)
            with cluster.start(1) as second:
                wait_for_members(second.ready(), [cluster.id(0), cluster.id(1)])
                eventually("the carts are spread", lambda: shop.grain_counts((first, second), shop.CART) == [15, 15])
                assert {ask(second, cart, "shop.Get")["value"] for cart in CARTS} == {7}

                def each_move_is_counted_in_an_event():
                    reasons = [event["reason"] for event in request(first, "GET", "/v1/events?type=grain.moved")[1]["items"]
                               if "actor" not in event]
                    pattern = rf"from {cluster.id(0)} to {cluster.id(1)}: (\d+) of kind {shop.CART}, to spread the grains by count"
                    # A grain that has missed its target moves again.
                    assert sum(int(re.fullmatch(pattern, reason)[1]) for reason in reasons) >= 15, reasons
                eventually(each_move_is_counted_in_an_event)

"""A node refuses the calls that would time out in its queues."""
import concurrent.futures
import itertools
import threading

import pytest

from support import busy
from support.admin import metric
from support.api import Api
from support.findings import check_says, wait_until_announced
from support.postgres import Postgres
from support.waiting import eventually

WORK = {"ms": 100}


def flood(port, paths, node, subject):
    """Calls at ten times the capacity of a node until it reports that subject, and returns the calls that were refused."""
    has_reported = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        load = pool.submit(busy.offer, [port], paths.__next__, WORK, 100, lambda *_: has_reported.is_set())
        try:
            check_says(node, {"congested": subject})
            wait_until_announced(node, "congested", 1)
        finally:
            has_reported.set()
    assert {one.status for one in load.result()} <= {200, 429, 504}
    return [one for one in load.result() if one.status == 429]


@pytest.fixture(name="cluster")
def cluster_of_two(folder):
    with Postgres(folder) as database, busy.BusyCluster(folder, 2, database, "--cluster.balance-work=false") as cluster:
        cluster.grow(2)
        yield cluster


@pytest.mark.slow
def test_a_flooded_grain_refuses_calls_through_another_member_and_their_keys_stay_unused(cluster):
    owner, through = cluster.started[0], Api(cluster.api[1])
    hot, quiet = busy.grain("hot"), busy.grain("quiet")
    for path in hot, quiet:
        assert Api(cluster.api[0]).post(path, {}).status == 200

    refused = flood(through.port, itertools.cycle([hot] * 49 + [quiet]), owner, f"{busy.GRAIN}/hot")

    assert {one.path for one in refused} == {hot}
    assert metric(owner, 'goakt_limit_reached_total{limit="call_wait",effect="refused"}') >= len(refused)

    def value(headers=None):
        response = through.post(hot, {}, headers)
        assert response.status == 200
        return response.json()["value"]
    before = eventually(value)
    key = {"Idempotency-Key": refused[0].key}
    assert [value(key), value(key)] == [before + 1, before + 1]


@pytest.mark.slow
def test_a_node_refuses_calls_that_would_wait_too_long_for_its_worker(cluster):
    new_grains = (busy.grain(f"one-{number}") for number in itertools.count())
    refused = flood(cluster.api[0], new_grains, cluster.started[0], "refuses calls, because")

    def is_answered():
        response = Api(cluster.api[0]).post(refused[0].path, {})
        assert response.status == 200 and response.json()["value"] == 1
    eventually(is_answered)

"""Random faults hit three real nodes and their database while sagas call a service. saga_checker.py says what must hold."""
import collections
import concurrent.futures
import functools
import math
import os
import random
import time

import pytest

from faults import trips
from faults.durable_cluster import DATABASE_FAULTS, NODE_FAULTS, NODES, DurableCluster, rounds
from faults.runs import RECOVERY, announce, keeping_evidence, seed_of, wait_for_none
from faults.saga_checker import Query, violations
from support import build
from support.cursors import UNPUBLISHED
from support.network import Network
from support.postgres import Postgres, url_of
from support.waiting import eventually

KINDS = *NODE_FAULTS, *DATABASE_FAULTS
TRIPS_PER_ROUND, CLIENTS = 2000, 48
# The time after which a client tries another node, and the time that each call of the service takes, so that faults interrupt many.
TIMEOUT, SERVICE_DELAY = 2, 0.2


class TripsCluster(DurableCluster):
    def __init__(self, folder, hosts, primary, standby, service):
        self.service = service
        super().__init__(folder, hosts, primary, standby)

    def application_flags(self):
        return (f"--plugin={build.plugin('trips')}", f"--trips.service={self.service.url}", "--state.engine=postgres",
                f"--state.postgres.url={url_of(self.primary, self.standby)}")


def book(cluster, trip, moment):
    """Orders the trip until that is acknowledged. For a tenth of the trips, it then checks that a query sees it at once.

    Returns true if that query was answered.
    """
    time.sleep(max(0, moment - time.monotonic()))
    eventually(f"{trip} is acknowledged", lambda: trips.book(random.choice(cluster.nodes), trip, TIMEOUT), RECOVERY)
    if trip.departure % 10 != 0:
        return False
    query = Query(customer=trip.customer, departures=range(trip.departure, trip.departure + 1))
    answer = trips.answer(random.choice(cluster.nodes), query, TIMEOUT)
    assert answer in (None, (query, [trip.name], 1)), "a query has missed an acknowledged change"
    return answer is not None


def run_round(cluster, faults, batch):
    """The trips begin at even intervals until the last fault ends. Returns the number of queries that were answered."""
    announce(faults)
    begin, interval = time.monotonic(), max(fault.end for fault in faults) / len(batch)
    pool = concurrent.futures.ThreadPoolExecutor(CLIENTS)
    try:
        orders = [pool.submit(book, cluster, trip, begin + number * interval) for number, trip in enumerate(batch)]
        cluster.run_round(faults)
        wait_for_none(cluster.obstacles)
        return sum(order.result() for order in orders)
    finally:
        pool.shutdown(cancel_futures=True)


def unfinished_work(cluster):
    """A saga that has not ended has a stored activity or result."""
    messages = cluster.primary.sql("SELECT id, name, due, attempts, error FROM goakt.messages WHERE id LIKE 'trip/%' LIMIT 10")
    return cluster.obstacles() or messages.splitlines()


def final_totals(cluster):
    """Returns the totals of the projection if it has passed the last event, so that no event can still be counted twice."""
    if cluster.primary.sql(f"{UNPUBLISHED} LIMIT 1"):
        return None
    last = int(cluster.primary.sql("SELECT last_position FROM goakt.feed_progress"))
    return trips.position_of_projection(cluster.nodes[0]) >= last and trips.read_totals(cluster.nodes[0], TIMEOUT)


def final_answers(cluster, count):
    departures = range(trips.FIRST_DEPARTURE + count // 4, trips.FIRST_DEPARTURE + count // 2)
    queries = [Query(), Query(departures=departures), Query("BOOKED", departures=departures), *map(Query, trips.STATUSES),
               *(Query(status, customer) for status in (None, "CANCELLED") for customer in trips.CUSTOMERS)]
    return [eventually(f"{query} is answered", functools.partial(trips.answer, cluster.nodes[number % len(NODES)], query, RECOVERY))
            for number, query in enumerate(queries)]


@pytest.mark.faults
@pytest.mark.timeout(0)  # The number of sagas is an option, and each wait has a deadline.
@pytest.mark.skipif(os.geteuid() != 0, reason="other users are root in their network namespaces, which PostgreSQL refuses")
def test_sagas_end_booked_or_compensated_whatever_fails(folder, pytestconfig):
    seed, count = seed_of(pytestconfig), pytestconfig.getoption("sagas")
    kinds = [kind for kind in KINDS if kind in (pytestconfig.getoption("fault_kind") or KINDS)]
    if not kinds:
        pytest.skip(f"with sagas, --fault-kind must be one of {', '.join(KINDS)}")
    print(f"\nto repeat these faults, add: -k sagas --sagas={count} --fault-seed={seed}", flush=True)
    ordered, round_count = trips.random_trips(random.Random(f"{seed} trips"), count), math.ceil(count / TRIPS_PER_ROUND)
    with Network(len(NODES) + 3) as network, Postgres(folder, name="first", host=network.hosts[-2]) as primary, \
            Postgres(folder, name="second", host=network.hosts[-1], standby_of=primary) as standby, \
            keeping_evidence(folder, f"sagas-{seed}"):
        with network.hosts[-3].entered():
            service = trips.Service((network.hosts[-3].address, 0))
        service.delay = SERVICE_DELAY
        with service:
            cluster = TripsCluster(folder, network.hosts, primary, standby, service)
            wait_for_none(cluster.obstacles)
            try:
                answered = sum(run_round(cluster, faults, ordered[number::round_count])
                               for number, faults in zip(range(round_count), rounds(seed, kinds)))
                wait_for_none(lambda: unfinished_work(cluster))
            finally:
                (folder / "calls").write_text("".join(f"{call}\n" for call in list(service.calls)))
            totals = eventually("the projection has caught up", lambda: final_totals(cluster), RECOVERY)
            answers, scan = final_answers(cluster, count), trips.full_scan(cluster.primary)
        found = violations(ordered, scan, service.calls, service.reserved, answers, totals)
        print(f"trips: {dict(collections.Counter(row.status for row in scan.values()))}, of which the service has refused "
              f"{sum(bool(trip.refused) for trip in ordered)}; calls of the service: {len(service.calls)}, including "
              f"{len(service.calls) - len(set(service.calls))} retries; queries: {answered} during the faults, {len(answers)} afterwards; "
              f"violations: {len(found)}")
        if found:
            pytest.fail("\n".join(found[:20]), pytrace=False)
    assert answered > 0, "no query was answered during the faults, so the run proves little"
    # No fault hits the service, so hardly any step can have used up its attempts.
    assert totals["booked"] >= 0.9 * sum(not trip.refused for trip in ordered), "too many possible trips were cancelled"
    if round_count >= len(NODE_FAULTS) and "kill" in kinds:
        assert len(set(service.calls)) < len(service.calls), "no fault has interrupted an attempt, so the run proves little"

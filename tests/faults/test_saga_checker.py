"""The checker of the sagas must reject each broken promise, and accept what may happen."""
import pytest

from faults.saga_checker import STEPS, Answer, Query, Row, Trip, violations

TRIPS = [Trip("a", "ann", 10, 100), Trip("b", "bob", 20, 200, refused="hotel"), Trip("c", "ann", 30, 300)]
SCAN = {"a": Row("BOOKED", "ann", 10, 100), "b": Row("CANCELLED", "bob", 20, 200), "c": Row("CANCELLED", "ann", 30, 300)}
CALLS = [("/reserve", "a", "flight", "1"), ("/reserve", "a", "flight", "1"), ("/reserve", "b", "flight", "2"), ("/cancel", "b", "flight", "3")]
RESERVED = {("a", step) for step in STEPS}
ANSWERS = [Answer(Query(), ["a", "b", "c"], 3), Answer(Query("CANCELLED", "ann"), ["c"], 1), Answer(Query(departures=range(10, 30)), ["b", "a"], 2)]
TOTALS = {"booked": 1, "cancelled": 2, "revenue": 100}


def check(**replaced):
    correct = {"trips": TRIPS, "scan": SCAN, "calls": CALLS, "reserved": RESERVED, "answers": ANSWERS, "totals": TOTALS}
    return "\n".join(violations(**{**correct, **replaced}))


def with_row(name, **fields):
    return {"scan": {**SCAN, name: SCAN[name]._replace(**fields)}}


def test_retries_and_the_cancellation_of_a_possible_trip_are_accepted():
    assert check() == ""


@pytest.mark.parametrize("replaced, complaint", [
    ({"trips": [*TRIPS, Trip("d", "ann", 40, 1)]}, "stored as None"),
    ({"trips": TRIPS[:2]}, "c is stored, but was never ordered"),
    (with_row("c", price=1), "was acknowledged, but is stored as"),
    (with_row("c", status="BOOKING"), "has ended as BOOKING"),
    (with_row("b", status="STUCK"), "has ended as STUCK"),
    (with_row("b", status="BOOKED"), "has ended as BOOKED"),
    ({"reserved": RESERVED - {("a", "hotel")}}, "a is booked without its hotel"),
    ({"reserved": RESERVED | {("b", "flight")}}, "the flight of b is reserved"),
    ({"calls": [*CALLS, ("/cancel", "b", "flight", "4")]}, "several ids"),
    ({"calls": [*CALLS, ("/reserve", "a", "hotel", "1")]}, "several steps have had the id 1"),
    ({"answers": [Answer(Query(customer="ann"), ["a"], 2)]}, "they differ in ['c']"),
    ({"answers": [Answer(Query("BOOKED"), ["a", "b"], 1)]}, "they differ in ['b']"),
    ({"answers": [Answer(Query("BOOKED"), ["a", "a"], 1)]}, "order or repetitions"),
    ({"answers": [Answer(Query(departures=range(10, 30)), ["a", "b"], 2)]}, "order or repetitions"),
    ({"answers": [Answer(Query("BOOKED"), ["a"], 2)]}, "has counted 2 trips"),
    ({"totals": {**TOTALS, "cancelled": 1}}, "the projection has"),
    ({"totals": {**TOTALS, "revenue": 200}}, "the projection has"),
])
def test_a_broken_promise_is_rejected(replaced, complaint):
    assert complaint in check(**replaced)

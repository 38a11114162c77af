"""Judges a run with the sagas of examples/trips, after they have ended. It uses no clock and no process.

- Each trip is stored as it was ordered, and is booked or cancelled. One with an item that the service refuses is cancelled.
- The service holds all reservations of the booked trips, and no others.
- All calls for one step of a trip, or for its compensation, have had the same id, which no other step has had.
- Each query, and the totals of the projection, agree with a full scan of the table of states.
"""
import collections
import typing

STEPS = "flight", "hotel", "payment"


class Trip(typing.NamedTuple):
    """`departure` is in seconds since 1970, and differs between any two trips. `refused` is the step that must fail, if any."""
    name: str
    customer: str
    departure: int
    price: int
    refused: typing.Optional[str] = None


class Row(typing.NamedTuple):
    status: str
    customer: str
    departure: int
    price: int


class Query(typing.NamedTuple):
    """With `departures`, the latest trip comes first. Otherwise trips are ordered by name."""
    status: typing.Optional[str] = None
    customer: typing.Optional[str] = None
    departures: typing.Optional[range] = None

    def names_in(self, scan):
        names = sorted(name for name, row in scan.items() if self.status in (None, row.status) and self.customer in (None, row.customer)
                       and (self.departures is None or row.departure in self.departures))
        return names if self.departures is None else sorted(names, key=lambda name: -scan[name].departure)


class Answer(typing.NamedTuple):
    query: Query
    names: list
    count: int


def violations(trips, scan, calls, reserved, answers, totals):
    """`scan` has the Row of each name. The service has recorded `calls`, as (path, trip, step, id), and `reserved`, as (trip, step)."""
    return [*check_ends(trips, scan), *check_reservations(scan, reserved), *check_ids(calls), *check_answers(scan, answers),
            *check_totals(scan, totals)]


def check_ends(trips, scan):
    for name in sorted(scan.keys() - {trip.name for trip in trips}):
        yield f"{name} is stored, but was never ordered"
    for trip in trips:
        row = scan.get(trip.name)
        if row is None or (row.customer, row.departure, row.price) != (trip.customer, trip.departure, trip.price):
            yield f"{trip} was acknowledged, but is stored as {row}"
        # Any trip is cancelled if the faults use up the attempts of a step.
        elif row.status not in (("CANCELLED",) if trip.refused else ("BOOKED", "CANCELLED")):
            yield f"{trip} has ended as {row.status}"


def check_reservations(scan, reserved):
    needed = {(name, step) for name, row in scan.items() if row.status == "BOOKED" for step in STEPS}
    for name, step in sorted(needed - reserved):
        yield f"{name} is booked without its {step}"
    for name, step in sorted(reserved - needed):
        yield f"the {step} of {name} is reserved, but the trip is not booked"


def check_ids(calls):
    ids, steps = collections.defaultdict(set), collections.defaultdict(set)
    for path, name, step, key in calls:
        ids[path, name, step].add(key)
        steps[key].add((path, name, step))
    yield from (f"{step} has had several ids: {sorted(keys)}" for step, keys in ids.items() if len(keys) > 1)
    yield from (f"several steps have had the id {key}: {sorted(users)}" for key, users in steps.items() if len(users) > 1)


def check_answers(scan, answers):
    for query, names, count in answers:
        expected = query.names_in(scan)
        if names != expected:
            difference = sorted(set(names) ^ set(expected))[:5] or "their order or repetitions"
            yield f"{query} has found {len(names)} trips and the scan {len(expected)}; they differ in {difference}"
        if count != len(expected):
            yield f"{query} has counted {count} trips and the scan {len(expected)}"


def check_totals(scan, totals):
    booked = [row for row in scan.values() if row.status == "BOOKED"]
    expected = {"booked": len(booked), "cancelled": sum(row.status == "CANCELLED" for row in scan.values()),
                "revenue": sum(row.price for row in booked)}
    if totals != expected:
        yield f"the projection has {totals}, and the scan {expected}"

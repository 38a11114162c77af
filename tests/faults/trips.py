"""Books and reads the trips of examples/trips. Each function that returns None after a failed request can be retried."""
import runpy
import time
import urllib.parse

from faults.saga_checker import STEPS, Answer, Row, Trip
from support import build
from support.admin import request
from support.cursors import position_of

Service = runpy.run_path(str(build.SOURCE / "examples/trips/service.py"))["Service"]
STATUSES = "NEW", "BOOKING", "BOOKED", "CANCELLING", "CANCELLED", "STUCK"
CUSTOMERS = [f"customer-{number}" for number in range(20)]
FIRST_DEPARTURE = 1_800_000_000


def random_trips(chance, count):
    """The service refuses about a third of them."""
    return [Trip(f"trip-{number}", chance.choice(CUSTOMERS), FIRST_DEPARTURE + offset, chance.randint(1, 1000),
                 chance.choice(STEPS) if chance.random() < 0.3 else None)
            for number, offset in enumerate(chance.sample(range(count), count))]


def timestamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def ask(node, grain, message_type, message, timeout):
    status, reply = request(node, "POST", f"/v1/grains/{grain}/ask",
                            {"type": message_type, "message": message, "timeoutMs": 1000 * timeout}, 2 * timeout)
    assert status not in (400, 404, 424), reply
    return reply["message"] if status == 200 else None


def book(node, trip, timeout):
    """A trip that has begun ignores a repetition of its order."""
    order = {"customer": trip.customer, "departure": timestamp(trip.departure), "price": trip.price,
             "flight": "full" if trip.refused == "flight" else "LH400", "hotel": "full" if trip.refused == "hotel" else "Plaza",
             "card": "declined" if trip.refused == "payment" else "4242"}
    return ask(node, f"trip/{trip.name}", "trip.Book", order, timeout)


def read_totals(node, timeout):
    totals = ask(node, "sales/main", "trip.GetTotals", {}, timeout)
    return None if totals is None else {name: int(totals.get(name, 0)) for name in ("booked", "cancelled", "revenue")}


def position_of_projection(node):
    status, projection = request(node, "GET", "/v1/projections/sales")
    return position_of(projection["cursor"]) if status == 200 else 0


def get_states(node, query, timeout, **options):
    conditions = {"where.status": query.status, "where.customer": query.customer}
    if query.departures is not None:
        conditions |= {"where.departure.gte": timestamp(query.departures.start), "where.departure.lt": timestamp(query.departures.stop)}
    parameters = {name: value for name, value in {"kind": "trip", **conditions, **options}.items() if value}
    status, document = request(node, "GET", f"/v1/state/actors?{urllib.parse.urlencode(parameters)}", timeout=timeout)
    assert status not in (400, 404), document
    return document if status == 200 else None


def answer(node, query, timeout):
    """Reads all pages of the query, and its count."""
    names, cursor = [], None
    while page := get_states(node, query, timeout, limit=97, page=cursor, order=query.departures and "-departure"):
        names += [item["id"].removeprefix("trip/") for item in page["items"]]
        if not (cursor := page.get("next")):
            counted = get_states(node, query, timeout, count="true")
            return counted and Answer(query, names, counted["count"])
    return None


def fields_of(data):
    """Decodes a protobuf message that has only varints and fields with a length. Returns the values by their numbers."""
    stream, fields = iter(data), {}

    def varint():
        value = 0
        for place, byte in enumerate(stream):
            value |= (byte & 0x7f) << 7 * place
            if byte < 0x80:
                break
        return value

    while tag := varint():
        value = varint()
        fields[tag >> 3] = bytes(next(stream) for _ in range(value)) if tag & 7 == 2 else value
    return fields


def full_scan(database):
    """Returns the Row of each trip. No code of the nodes takes part."""
    scan = {}
    for line in database.sql("SELECT id, encode(state, 'hex') FROM goakt.actors WHERE id LIKE 'trip/%' AND state <> ''").splitlines():
        stored_id, state = line.split("|")
        fields = fields_of(bytes.fromhex(state))
        scan[stored_id.removeprefix("trip/")] = Row(STATUSES[fields[1]], fields[2].decode(), fields_of(fields[3])[1], fields[4])
    return scan

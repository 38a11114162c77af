"""Tests GET /v1/grains/{kind}/{name}/events, which pushes the events of a grain to clients."""
import contextlib
import http.client
import json
import re
import signal
import sqlite3

from support import build
from support.admin import metric
from support.api import Api, grain_path
from support.cluster import NO_DRAIN, Cluster, three_nodes
from support.followers import Crowd, Follower
from support.node import Node
from support.ports import free_ports
from support.postgres import Postgres
from support.waiting import DEADLINE, eventually

PLUGIN = f"--plugin={build.plugin('neighbour_plugin')}"
ROOM = "neighbour.ledger/room"
READS = "goakt_api_event_reads_total"


@contextlib.contextmanager
def serving(folder, name, *flags):
    """The nodes of one folder share their database."""
    (port,) = free_ports(1)
    with Node(folder / name, PLUGIN, f"--api.listen=127.0.0.1:{port}", f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s",
              *flags) as node:
        yield node.ready(), Api(port)


def say(api, text, grain=ROOM):
    """Records one event. The texts of a grain must differ in their first 20 characters."""
    def attempt():
        return api.post(f"{grain_path(grain)}/ask/google.protobuf.StringValue", text, {"Idempotency-Key": text[:20]}).status == 204
    eventually("the event is committed", attempt)


def test_followers_on_any_node_get_each_event_once_and_in_order(folder):
    cluster = Cluster(folder, 2, PLUGIN, f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s", "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    here, there = map(Api, free_ports(2))
    with cluster.start(0, f"--api.listen=127.0.0.1:{here.port}") as first:
        first.ready()
        with cluster.start(1, f"--api.listen=127.0.0.1:{there.port}") as second:
            cluster.settled()
            with Follower(here, ROOM) as near, Follower(there, ROOM) as far:
                say(there, "other", "neighbour.ledger/other")
                say(there, "one")
                for follower in (near, far):
                    event = follower.next()
                    assert (event["number"], event["actor"], event["message"], event["cursor"]) == (1, ROOM, "one", follower.last_id)
                second.send(signal.SIGTERM)
                assert (far.next(), far.next()) == ({"type": "end", "reason": "node-leaving"}, None)
                say(here, "two")
                with Follower(here, ROOM, "after=0", far.last_id) as resumed:
                    say(here, "three")
                    assert near.numbers(2) == resumed.numbers(2) == [2, 3]


def test_the_poll_finds_events_that_no_node_has_announced(folder):
    with serving(folder, "reader") as (_, reader), serving(folder, "writer") as (_, writer), Follower(reader, ROOM) as follower:
        # The first event may be found by the reads with which a follower begins.
        for number in (1, 2, 3):
            say(writer, str(number))
            assert follower.numbers(1) == [number]


def test_followers_of_a_silent_grain_add_nothing_to_the_cost_of_other_grains(folder):
    calls, apis = 30, list(map(Api, free_ports(3)))
    with Postgres(folder, "shared_preload_libraries=pg_stat_statements") as database, contextlib.ExitStack() as stack:
        database.sql("CREATE EXTENSION pg_stat_statements")
        cluster = Cluster(folder, 3, PLUGIN, f"--database={database.url}", "--state.timeout=60s", "--shutdown.linger=1ms", NO_DRAIN)
        cluster.seeds = []
        nodes = stack.enter_context(three_nodes(cluster, *([f"--api.listen=127.0.0.1:{api.port}"] for api in apis)))
        followers = [stack.enter_context(Follower(api, ROOM)) for api in apis]
        for number in range(calls):
            say(apis[0], str(number), "neighbour.ledger/other")

        # This is what a node leaves that is killed between its commit and its announcement.
        # Only a poll that has passed the other events finds it.
        database.sql(f"INSERT INTO goakt.events (id, number, at, type, body) VALUES ('{ROOM}', 1, now(), 'google.protobuf.Empty', '')")
        assert [follower.numbers(1) for follower in followers] == [[1]] * 3

        # Besides its events, each query returns a row with a cursor.
        events_read = int(database.sql("SELECT sum(rows - calls) FROM pg_stat_statements WHERE query LIKE '%.list_events($%'"))
        assert len(followers) <= events_read <= 2 * calls
        assert 0 < sum(metric(node, "goakt_state_event_announcements_total") for node in nodes) <= calls


def test_the_followers_of_many_grains_share_their_reads(folder):
    grains = [f"{ROOM}{index}" for index in range(100)]
    with serving(folder, "node") as (node, api), contextlib.closing(sqlite3.connect(folder / "state.db", timeout=DEADLINE)) as database:
        crowd = Crowd(api.port, [f"{grain_path(grain)}/events" for grain in grains])
        crowd.connect()

        def reads_for_event(number):
            before = metric(node, READS)
            with database:
                database.executemany("INSERT INTO events (id, number, at, type, body) VALUES (?, ?, 0, 'google.protobuf.Empty', x'')",
                                     [(grain, number) for grain in grains])
            crowd.read_until(lambda client: client.numbers == list(range(1, number + 1)))
            return metric(node, READS) - before

        # The first event may be found by the reads with which the followers begin.
        reads_for_event(1)
        assert reads_for_event(2) < 10
        crowd.close()


def test_requests_and_their_errors(folder):
    with serving(folder, "node", "--api.max-connections=16") as (node, api), contextlib.ExitStack() as stack:
        path = f"{grain_path(ROOM)}/events"
        for text in ("one", "two"):
            say(api, text)
        assert [event["message"] for event in api.get(f"{path}?limit=9").json()["items"]] == ["one", "two"]
        assert api.get(f"{path}?maxAge=1ms").headers["Content-Type"] == "text/event-stream; charset=utf-8"
        for query in ("after=x", "after=-1", "folow", "kind=a", "actor=a/b"):
            assert api.get(f"{path}?{query}").problem() == (400, "invalid-argument"), query
        assert api.get("/v1/grains/a%20b/c/events").status == 400
        assert api.get(f"{path}?after=3&follow").status == 410
        with Follower(api, ROOM, "last=1&maxAge=1ms") as brief:
            assert (brief.next()["message"], brief.next()) == ("two", {"type": "end", "reason": "max-age"})
        # A client that has had no event yet still learns where it is.
        with Follower(api, ROOM, "last=0&maxAge=1ms") as empty:
            assert (empty.next()["type"], empty.last_id) == ("end", brief.last_id)

        # Followers leave connections for calls.
        eventually("the streams are free", lambda: metric(node, "goakt_api_followers") == 0)
        followers = [stack.enter_context(Follower(api, ROOM, "last=0")) for _ in range(11)]
        assert api.get(f"{path}?follow").problem() == (429, "too-many-streams")
        say(api, "three")
        assert [follower.numbers(1) for follower in followers] == [[3]] * 11

        # A restore gives the number 3 to another event.
        with contextlib.closing(sqlite3.connect(folder / "state.db", timeout=DEADLINE, isolation_level=None)) as database:
            database.execute("UPDATE events SET tag = (tag + 1) % 1000 WHERE number = 3")
        say(api, "four")
        end = followers[0].next()
        assert (end["reason"], end["problem"]["status"], followers[0].next()) == ("failed", 410, None)


def test_the_bytes_of_streams_suit_all_readers(folder):
    """tests/clients has the readers themselves."""
    with serving(folder, "node") as (_, api):
        path, text = f"{grain_path(ROOM)}/events", "a text that has all ends of lines: \n\r\v\f\x1c\x85\u2028\u2029\u2028 Å"
        say(api, text)
        # A generated client accepts all formats, and gets the page.
        page = api.request("GET", f"{path}?maxAge=1ms", None, {"Accept": "application/json, application/x-ndjson, text/event-stream"})
        (event,) = page.json()["items"]
        cursor, end = event["cursor"], {"type": "end", "reason": "max-age"}
        assert event["message"] == text
        for last, first, event_type in ((1, event, ""), (0, {"type": "heartbeat", "id": cursor}, "event: heartbeat\n")):
            lines = api.get(f"{path}?last={last}&maxAge=1ms&follow").body.decode().splitlines()
            assert list(map(json.loads, lines)) == [first, end]
            frames = api.get(f"{path}?last={last}&maxAge=1ms").body.decode()
            assert re.sub(r"^retry: \d+\n", "", frames) == f"id: {cursor}\n{event_type}data: {lines[0]}\n\nevent: end\ndata: {lines[1]}\n\n"


def test_an_event_is_read_once_for_all_followers_and_a_slow_one_catches_up_alone(folder):
    count, large = 200, 40
    with serving(folder, "node") as (node, api):
        crowd = Crowd(api.port, [f"{grain_path(ROOM)}/events"] * count)
        crowd.connect()
        before = metric(node, READS)
        say(api, "one")
        crowd.read_until(lambda client: client.numbers == [1])
        assert 1 <= metric(node, READS) - before < 10
        crowd.close()
        say(api, "two")
        crowd.connect()
        crowd.read_until(lambda client: client.numbers == [1, 2])
        crowd.close()
        eventually("the followers have gone", lambda: metric(node, "goakt_api_followers") == 0)

        # These are more than the kernel and the node store for a client.
        with Follower(api, ROOM, "last=0") as slow, Follower(api, ROOM, "last=0") as fast:
            for number in range(3, 3 + large):
                say(api, f"{number:020}".ljust(200_000, "x"))
                assert fast.numbers(1) == [number]
            numbers, last_id = [], ""
            # The node may have closed the connection meanwhile, so the client is prepared to reconnect.
            with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
                while len(numbers) < large and (event := slow.next()):
                    numbers.append(event["number"])
                    last_id = event["cursor"]
        with Follower(api, ROOM, "after=2", last_id) as again:
            assert numbers + again.numbers(large - len(numbers)) == list(range(3, 3 + large))

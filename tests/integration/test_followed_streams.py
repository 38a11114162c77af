"""A client that follows a stream of the admin API gets each object once and in order, or a gap in its place."""
import concurrent.futures
import contextlib
import json
import os

import pytest

from support import build
from support.admin import UnixConnection, admin_of, metric, post
from support.node import Node
from support.waiting import becomes

TEXT = "google.protobuf.StringValue"


def follow(stack, node, path, body=None):
    """Opens the stream, and returns an iterator over its objects."""
    connection = stack.enter_context(contextlib.closing(UnixConnection(node)))
    connection.request("POST" if body else "GET", path, body and json.dumps(body), {"Content-Type": "application/json"})
    response = connection.getresponse()
    assert response.status == 200, response.read()
    return (each for each in map(json.loads, response) if each.get("type") != "heartbeat")


def check_sequence(objects, count, number_of):
    """Reads until the stream has accounted for the numbers below `count`."""
    expected = 0
    for each in objects:
        assert each["type"] != "end", f"the stream has stalled at {expected}"
        if each["type"] == "gap":
            expected += each["missed"]
        else:
            assert number_of(each) == expected, "an object is repeated, or missing without a gap"
            expected += 1
        if expected >= count:
            break
    assert expected == count


@pytest.fixture
def node(folder):
    with Node(folder, "--demo.kinds=true", "--log.level=warn", "--admin.max-streams=100",
              f"--plugins.load={build.plugin('load_plugin')}") as running:
        admin_of(running).close()
        yield running


def test_followers_of_40000_dead_letters_get_each_once_or_a_gap(node):
    count = 40_000
    # The source sends the numbers from 0 on. All but the first overflow the sum, and become dead letters and events.
    node.ctl("spawn", "source", "--kind", "load.source")
    node.ctl("spawn", "sink", "--kind", "demo.counter")
    node.ctl("ask", "sink", "--int", str(2**63 - 1))
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(6) as pool:
        letters = [follow(stack, node, "/v1/deadletters?follow&maxAge=2m") for _ in range(4)]
        trace = follow(stack, node, "/v1/trace", {"actor": "sink", "bodies": True, "max": count + 1, "forMs": 120_000})
        events = follow(stack, node, "/v1/events?follow&since=1h&maxAge=2m")
        readers = [pool.submit(check_sequence, each, count, lambda letter: int(letter["message"]) - 1) for each in letters]
        readers.append(pool.submit(check_sequence, trace, count + 1, lambda traced: int(traced["message"])))
        readers.append(pool.submit(check_sequence, events, count, lambda event: int(event["id"].rsplit("-")[1]) - 1))
        node.ctl("send", "source", "--int", str(count + 1))
        for reader in readers:
            reader.result()


def test_a_follower_of_a_topic_gets_each_message_once(node):
    with contextlib.ExitStack() as stack:
        messages = follow(stack, node, "/v1/topics/news/stream?maxAge=2m")
        for number in range(50):
            assert post(node, "/v1/topics/news/messages", {"type": TEXT, "message": str(number)})[0] == 202
        assert sorted(int(next(messages)["message"]) for _ in range(50)) == list(range(50))


def test_followers_have_no_threads_of_their_own(node):
    def threads():
        return len(os.listdir(f"/proc/{node.process.pid}/task"))

    before = threads()
    with contextlib.ExitStack() as stack:
        for path in 25 * ["/v1/events?follow", "/v1/logs?follow", "/v1/deadletters?follow", "/v1/topics/news/stream"]:
            follow(stack, node, path)
        becomes(lambda: metric(node, "goakt_admin_streams"), 100)
        assert threads() - before < 25

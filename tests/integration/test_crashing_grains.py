"""Tests grains and messages that crash their process, or end it without a signal."""
import contextlib
import json
import signal

import pytest

from support import build
from support.admin import metric, request
from support.cluster import CRASH_DETECTION, events, three_nodes
from support.crashes import COUNTER, call_counter, cluster_of_counters, crash_environment, is_ready, is_up, no_core, verdicts
from support.etcd import SHORT_LEASE
from support.findings import check_says
from support.node import Node
from support.waiting import becomes, eventually

BAD = f"grain/{COUNTER}/bad"
ADD = f"message/{COUNTER}/durable.Add"
HELD_OFF = (503, "held-off")
QUARANTINED = (409, "quarantined")


def alone(folder, plugin="durable_plugin"):
    return Node(folder / "node", f"--plugin={build.plugin(plugin)}", environment=crash_environment(folder), preexec_fn=no_core)


@contextlib.contextmanager
def ready(node):
    with node:
        eventually("the node is ready", lambda: is_ready(node))
        yield node


@pytest.mark.slow
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_a_request_that_crashes_its_grain_and_is_retried_everywhere_never_takes_two_nodes_at_once(folder, request, store):
    cluster = cluster_of_counters(folder, *((*request.getfixturevalue("etcd").store_flags, SHORT_LEASE) if store == "etcd" else ()))

    def poison(node, name="bad"):
        return call_counter(node, name, "Add", then="crash")

    with three_nodes(cluster) as (first, second, third):
        eventually("the first crash", lambda: poison(third)[0] != 503)
        third.ends(-signal.SIGSEGV)
        for node in (first, second):
            eventually("the grain is held off", lambda node=node: poison(node) == HELD_OFF or not is_up(node))
            assert is_up(first) and is_up(second)
            eventually("so is its message for a new grain", lambda node=node: poison(node, "new") == HELD_OFF or not is_up(node))
            eventually("other messages are handled", lambda node=node: call_counter(node, "good", "Add", amount=1)[0] == 200)
            assert verdicts(node) == {BAD: "held-off", ADD: "held-off"}
        check_says(first, {"quarantine": BAD})

        with cluster.start(2) as again:
            nodes = [first, second, again]
            eventually("the end of the hold-off", lambda: is_ready(again) and not any(map(verdicts, nodes)), CRASH_DETECTION)
            eventually("the second crash", lambda: poison(second) == QUARANTINED or not all(map(is_up, nodes)))
            eventually("the end of its process", lambda: not all(map(is_up, nodes)))
            survivors = list(filter(is_up, nodes))
            for node in survivors:
                eventually("the quarantine", lambda node=node: poison(node) == QUARANTINED)
                eventually("the other grain", lambda node=node: call_counter(node, "good", "Add", amount=1)[0] == 200, CRASH_DETECTION)
                eventually("the event", lambda node=node: events(node, "actor.quarantined") == [BAD])
                becomes(lambda: metric(node, "goakt_actors_quarantined"), 1)
            assert sum(map(is_up, nodes)) == 2

            assert f"released {BAD}" in survivors[0].ctl("quarantine", "release", BAD)
            eventually("the grain runs", lambda: call_counter(survivors[1], "bad", "Get")[0] == 200)


def test_a_grain_with_a_reminder_that_aborts_in_pre_start_is_quarantined_and_can_be_repaired(folder):
    with ready(alone(folder)) as node:
        assert call_counter(node, "bad", "Remind", name="later", delayMs=3_600_000, amount=7)[0] == 200
        (folder / "bad.at-start").touch()
        node.ctl("passivate", f"{COUNTER}/bad")
        [reminder] = request(node, "GET", "/v1/state/messages")[1]["items"]
        node.try_ctl("state", "retry", reminder["id"])
        node.ends(-signal.SIGABRT)
    with alone(folder) as node:
        node.ends(-signal.SIGABRT)
    with ready(alone(folder)) as node:
        assert call_counter(node, "bad", "Get") == QUARANTINED
        assert call_counter(node, "good", "Add", amount=1)[0] == 200
        (folder / "bad.at-start").unlink()
        node.ctl("quarantine", "release", BAD)
        eventually("the reminder fires", lambda: request(node, "GET", "/v1/state/messages")[1]["items"] == [])
        assert json.loads(node.ctl("state", "get", f"{COUNTER}/bad", "-o", "json"))["state"]["value"] == 7
    with ready(alone(folder)) as node:
        assert verdicts(node) == {}, "the release is stored"


def test_a_type_that_crashes_two_grains_is_refused_until_it_is_released(folder):
    for name in ("a", "b"):
        with ready(alone(folder)) as node:
            call_counter(node, name, "Add", then="crash")
            node.ends(-signal.SIGSEGV)
    with ready(alone(folder)) as node:
        assert verdicts(node) == {ADD: "held-off"}
        assert call_counter(node, "c", "Get")[0] == 200
        assert call_counter(node, "c", "Add", amount=1) == HELD_OFF
        assert call_counter(node, "c", "Transfer", to="d", amount=1)[0] == 200
        # Each activation begins with a fetch, and a durable message goes before the second call.
        assert [call_counter(node, "d", "Get")[0] for _ in range(2)] == [200, 200]
        assert [one["attempts"] for one in request(node, "GET", "/v1/state/messages")[1]["items"]] == [0]
        becomes(lambda: metric(node, "goakt_message_types_held_off"), 1)
        node.ctl("quarantine", "release", ADD)
        assert call_counter(node, "c", "Add", amount=1)[0] == 200
        eventually("the durable message arrives", lambda: request(node, "GET", "/v1/state/messages")[1]["items"] == [])


def test_crashes_in_the_constructor_and_in_post_stop_count_for_the_grain(folder):
    plugin, grain = "cli_plugin", "ping.crashing-grain/bad"
    with ready(alone(folder, plugin)) as node:
        (folder / "constructor").touch()
        node.try_ctl("activate", grain, "--retries", "0")
        node.ends(-signal.SIGSEGV)
    (folder / "constructor").rename(folder / "bad.at-stop")
    with ready(alone(folder, plugin)) as node:
        node.ctl("activate", grain)
        node.try_ctl("passivate", grain, "--retries", "0")
        node.ends(-signal.SIGSEGV)
    with ready(alone(folder, plugin)) as node:
        assert "quarantined" in node.ctl("activate", grain, code=4)


@pytest.mark.parametrize("is_published", [True, False])
def test_a_crash_counts_once_whether_or_not_the_dying_process_can_publish_its_note(folder, is_published):
    plugin, grain = "cli_plugin", "ping.crashing-grain/bad"
    crash_log = folder / "node" / "data" / "crashes-goakt.pb"

    def crash(node):
        node.try_ctl("activate", grain, "--retries", "0")
        node.ends(-signal.SIGSEGV)

    (folder / "bad.at-start").touch()
    with ready(alone(folder, plugin)) as node:
        # A directory cannot be replaced, so only what the signal handler itself writes remains, as after a crash inside malloc.
        if not is_published:
            crash_log.mkdir(parents=True)
        crash(node)
    if not is_published:
        crash_log.rmdir()
    assert crash_log.exists() == is_published
    with ready(alone(folder, plugin)) as node:
        assert not verdicts(node) and not crash_log.with_suffix(".signal").exists()
        crash(node)
    with ready(alone(folder, plugin)) as node:
        assert verdicts(node) == {f"grain/{grain}": "quarantined"}


@pytest.mark.slow
def test_a_durable_message_that_ends_the_process_without_a_signal_is_found_and_its_neighbours_are_handled(folder):
    with ready(alone(folder)) as node:
        for number in range(3):
            call_counter(node, f"good{number}", "Remind", name="soon", delayMs=1000, amount=1)
        call_counter(node, "sender", "Transfer", to="bad", amount=1, then="exit")
        node.ends(137)
    # The first two ends blame no grain. On a node that stands still, an attempt can also expire before its handler has run.
    for _ in range(7):
        with alone(folder) as node:
            eventually("the end of the process, or the quarantine", lambda node=node: verdicts(node) or not is_up(node))
            if is_up(node):
                assert verdicts(node) == {BAD: "quarantined"}
                eventually("the other messages", lambda node=node: [
                    one["to"] for one in request(node, "GET", "/v1/state/messages")[1]["items"]] == [f"{COUNTER}/bad"])
                return
    pytest.fail("each start has ended")

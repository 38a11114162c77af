"""Tests projections with real processes."""
import contextlib
import json
from urllib.parse import quote

import pytest

from support import build
from support.admin import metric, request
from support.cluster import Cluster, members, three_nodes, wait_for_members, wait_for_partitions
from support.crashes import is_up, verdicts
from support.cursors import position_of
from support.findings import check_says
from support.node import Node
from support.postgres import Postgres
from support.projections import NAME, NEWER, ask, plugin_flag, record, record_ones, status, total, wait_for_position
from support.waiting import becomes, eventually


@pytest.fixture(params=["sqlite", "postgres"])
def database_flags(request, folder):  # pylint: disable=redefined-outer-name
    if request.param == "sqlite":
        yield [f"--state.sqlite.path={folder}/state.db"]
    else:
        with Postgres(folder) as server:
            yield ["--state.engine=postgres", f"--state.postgres.url={server.url}"]


def cluster_of(folder, size, *flags):
    cluster = Cluster(folder, size, plugin_flag(), "--remoting.insecure=true", "--state.timeout=60s",
                      "--cluster.grain-rebalance-rate=0", *flags)
    cluster.seeds = cluster.gossip[:1]
    return cluster


def host_among(nodes):
    def runs_it(node):
        return any(NAME in grain["id"] and grain["state"] == "active" for grain in request(node, "GET", "/v1/grains?node=self")[1]["items"])
    return eventually("the projection is active", lambda: next(filter(runs_it, nodes), None))


def wait_for_failure(node, position):
    return eventually(f"the projection stops at {position}", lambda: (
        failure := status(node).get("failure")) and position_of(failure["cursor"]) == position and failure)


@pytest.mark.slow
def test_a_projection_starts_by_itself_and_counts_each_event_once_across_a_drain_and_a_kill(folder, database_flags):
    with three_nodes(cluster_of(folder, 3, *database_flags)) as started:
        nodes, events = list(started), 0
        code, problem = request(nodes[0], "POST", f"/v1/grains/{NAME}/other/ask", {"type": "google.protobuf.Empty", "message": {}})
        assert code == 400 and f"{NAME}/main" in problem["detail"], problem
        for fault in (lambda node: node.ctl("drain", "self", "-y"), lambda node: node.kill()):
            host = host_among(nodes)
            nodes.remove(host)
            # The fault meets the projection while it has a backlog, or at least while it is about to get one.
            record_ones(nodes[0], 3000, source=f"before-{events}")
            fault(host)
            record_ones(nodes[0], 1000, source=f"after-{events}")
            events += 4000
            wait_for_position(nodes[0], events)
            assert total(nodes[0]) == events


@pytest.mark.slow
def test_a_projection_stops_at_an_event_until_an_operator_skips_it_and_a_reset_replays_the_feed(folder, database_flags):
    with cluster_of(folder, 1, *database_flags).start(0) as node:
        node.ready()
        for value in (5, "passed over", -1, 7):
            record(node, value)
        failure = wait_for_failure(node, 3)
        assert failure["eventType"] == "google.protobuf.Int32Value" and "a negative number" in failure["error"]
        eventually("a retry", lambda: status(node)["failure"]["attempts"] > 1)
        check_says(node, {"projection-stopped": f"{NAME} has stopped at event p00000003 (google.protobuf.Int32Value)"})
        becomes(lambda: metric(node, "goakt_projections_stopped"), 1)
        eventually("the lag", lambda: metric(node, f'goakt_projection_lag_events{{projection="{NAME}"}}') == 2)
        node.said("a projection has stopped, and will retry")
        assert f'goakt_failures_total{{kind="{NAME}",type="projection",cause="handler",' in node.ctl("api", "GET", "/metrics")
        assert total(node) == 5

        # No caller can pass a message off as an event.
        def refusal(message_type):
            code, problem = request(node, "POST", f"/v1/grains/{NAME}/main/ask", {"type": message_type, "message": 100})
            return code, problem["code"]
        assert refusal("google.protobuf.Int32Value") == (424, "unhandled-message")
        assert refusal("Recorded<google.protobuf.Int32Value>") == (400, "invalid-message")

        # The position is a reminder that can be retried, but not removed. Each retry gives it a new number.
        def change_position(method, suffix=""):
            [row] = request(node, "GET", f"/v1/state/messages?to={NAME}/main")[1]["items"]
            answer = request(node, method, f"/v1/state/messages/{quote(row['id'], safe='')}{suffix}")
            return answer[0] != 404 and answer
        for code, problem in (eventually("the answer to a drop", lambda: change_position("DELETE")),
                              request(node, "DELETE", f"/v1/state/actors/{NAME}%2Fmain/reminders/.position")):
            assert code == 400 and "projection skip" in problem["hint"]
        assert eventually("the answer to a retry", lambda: change_position("POST", "/retry"))[0] == 204

        node.ctl("projection", "skip", NAME, "p00000004", "-y", code=4)
        node.ctl("projection", "skip", NAME, "p00000003", "-y")
        wait_for_position(node, 4)
        assert total(node) == 12
        node.ctl("projection", "skip", NAME, "p00000003", "-y", code=4)

        node.ctl("projection", "reset", NAME, "-y")
        wait_for_failure(node, 3)
        assert total(node) == 5


def test_expired_events_stop_a_projection_and_a_reset_must_be_forced(folder):
    with Node(folder, plugin_flag(), f"--state.sqlite.path={folder}/state.db", "--state.event-max-age=2s") as node:
        node.ready()
        eventually("the projection runs", lambda: status(node)["status"] == "running")
        record(node, -1)
        eventually("its event expires", lambda: "have expired" in status(node).get("failure", {}).get("error", ""))
        node.ctl("projection", "reset", NAME, "-y", code=4)
        for verb in ("delete", "erase"):
            assert "projection reset" in node.ctl("state", verb, f"{NAME}/main", "-y", code=2)
        assert "skip 1 lost event" in node.ctl("projection", "skip", NAME, "p00000001", "--dry-run")
        assert json.loads(node.try_ctl("projection", "skip", NAME, "p00000001", "-y", "-o", "json").stdout)["cursor"] == "p00000001"
        node.ctl("projection", "reset", NAME, "--force", "-y")
        eventually("the projection runs again", lambda: status(node)["status"] == "running")


def test_a_projection_that_no_node_has_retains_its_events_until_it_is_dropped(folder):
    flags = ("--state.engine=sqlite", f"--state.sqlite.path={folder}/state.db", "--state.event-retention=1s")
    with Node(folder / "before", plugin_flag(), *flags) as node:
        node.ready()
        eventually("the projection runs", lambda: status(node)["status"] == "running")
        record(node, -1)
        wait_for_failure(node, 1)
        assert "would start it again" in node.ctl("projection", "drop", NAME, "-y", code=4)
    with Node(folder / "after", *flags) as node:
        check_says(node.ready(), {"retention-blocked": NAME})
        becomes(lambda: metric(node, "goakt_projections_blocking_retention"), 1)
        assert status(node)["status"] == "abandoned"
        assert "dropped" in node.ctl("projection", "drop", NAME, "-y")
        node.ctl("projection", "drop", NAME, "-y", code=3)
        becomes(lambda: metric(node, "goakt_projections_blocking_retention"), 0)


@pytest.mark.slow
def test_a_projection_that_ends_the_process_without_a_signal_is_quarantined(folder):
    def start():
        return Node(folder / "node", plugin_flag(), f"--state.sqlite.path={folder}/state.db")

    with start() as node:
        node.ready()
        record(node, 5)
        wait_for_position(node, 1)
        request(node, "POST", "/v1/grains/source/a/ask", {"type": "google.protobuf.Int32Value", "message": -137})
        node.ends(137)
    # On a node that stands still, an attempt can expire before its handler has run.
    for _ in range(7):
        with start() as node:
            eventually("the end of the process, or the quarantine", lambda node=node: verdicts(node) or not is_up(node))
            if is_up(node):
                assert verdicts(node) == {f"grain/{NAME}/main": "quarantined"}
                record(node, 1)
                assert position_of(status(node)["cursor"]) == 1
                return
    pytest.fail("each start has ended")


@pytest.mark.parametrize("has_versions", [pytest.param(True, marks=pytest.mark.slow), False])
def test_an_old_node_leaves_the_events_that_only_a_newer_version_handles_to_it(folder, has_versions):
    cluster = cluster_of(folder, 2, f"--state.sqlite.path={folder}/state.db")

    def start(number, **options):
        return cluster.start(number, *([f"--cluster.app-version={number + 1}.0"] if has_versions else []), **options)

    with contextlib.ExitStack() as stack:
        old = stack.enter_context(start(0)).ready()
        record(old, 5)
        wait_for_position(old, 1)
        new = stack.enter_context(start(1, environment=NEWER)).ready()
        wait_for_members(old, [cluster.id(0), cluster.id(1)])
        becomes(lambda: {one.get("appGeneration") for one in members(old).values()}, {1, 2})
        wait_for_partitions(old, new)
        assert host_among([old, new]) is old
        record(old, "abc")
        wait_for_position(old, 2)
        assert total(old) == 8
        assert host_among([old, new]) is new


@pytest.mark.slow
def test_after_a_rollback_a_projection_waits_at_an_event_that_only_the_newer_build_knows(folder):
    def start(plugin):
        return Node(folder / "node", f"--plugin={build.plugin(plugin)}", f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s")

    with start("projection_plugin") as old:
        record(old.ready(), 100)
        wait_for_position(old, 1)
    with start("projection_next") as new:
        record(new.ready(), -1)  # It holds the projection before the event of the new type.
        ask(new, "tips/a", "Int64Value", 10)
        wait_for_failure(new, 2)
    with start("projection_plugin") as old:
        old.ready().ctl("projection", "skip", NAME, wait_for_failure(old, 2)["cursor"], "-y")
        failure = wait_for_failure(old, 3)
        assert failure["eventType"] == "google.protobuf.Int64Value" and "only a newer version" in failure["error"]
        check_says(old, {"projection-stopped": f"{NAME} has stopped at event p00000003"})
        assert total(old) == 100
    with start("projection_next") as new:
        wait_for_position(new.ready(), 3)
        assert total(new) == 110


@pytest.mark.slow
def test_a_projection_can_keep_the_deepest_document_that_is_accepted(folder):
    def start():
        return Node(folder / "node", plugin_flag(), f"--state.sqlite.path={folder}/state.db", environment={"PROJECTION_KEEPS_DOCUMENTS": "1"})

    def is_accepted(document):
        return request(node, "POST", "/v1/grains/source/a/ask", {"type": "google.protobuf.Struct", "message": document})[0] != 400

    with start() as node:
        node.ready()
        deepest = next(filter(is_accepted, ({"a": json.loads("[" * depth + "]" * depth)} for depth in range(50, 30, -1))))
        wait_for_position(node, 1)
    with start() as node:
        assert ask(node.ready(), f"{NAME}/main", "Empty", {}) == [deepest]

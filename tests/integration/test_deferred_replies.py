"""Tests calls whose replies a durable grain defers, with real processes."""
import contextlib
import json
import signal
import sqlite3

from support import build
from support.admin import metric
from support.api import REQUEST_TIMEOUT_MS, Api, response_on
from support.cluster import CRASH_DETECTION, Cluster
from support.ports import free_ports
from support.waiting import becomes, eventually

TILL = "/v1/grains/till/a"


def stored_keys(folder):
    with contextlib.closing(sqlite3.connect(folder / "state.db", timeout=30)) as database:
        return database.execute("SELECT count(*) FROM replies").fetchone()[0]


def begin_add(api, key, amount=5, timeout_ms=REQUEST_TIMEOUT_MS):
    """Returns the connection of the call."""
    return api.send("POST", f"{TILL}/ask/api.Add", {"amount": amount}, {"Idempotency-Key": key, "Request-Timeout": str(timeout_ms)})


def wait_on(node, api, key):
    connection = begin_add(api, key)
    becomes(lambda: metric(node, "goakt_api_calls_in_flight"), 1)
    return connection


def test_a_retry_waits_for_the_outcome_through_any_node_and_after_a_kill(folder):
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('api_plugin')}", f"--state.sqlite.path={folder}/state.db",
                      "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    ports = free_ports(2)
    api, api_of_owner = map(Api, ports)
    with cluster.start(0, f"--api.listen=127.0.0.1:{ports[0]}") as node:
        node.ready()
        with cluster.start(1, f"--api.listen=127.0.0.1:{ports[1]}") as owner:
            cluster.settled()
            owner.ctl("activate", "till/a")

            # Tells end with the commit, and a later ask with their key gets the outcome.
            for _ in range(2):
                told = api.post(f"{TILL}/messages", {"type": "api.Add", "message": {"amount": 5}}, {"Idempotency-Key": "told"})
                assert told.status == 204
            assert response_on(begin_add(api, "told", timeout_ms=100)).problem() == (504, "ask-timeout")
            assert response_on(begin_add(api_of_owner, "told", amount=6)).problem() == (422, "idempotency-mismatch")
            waiting = wait_on(node, api, "told")
            assert api_of_owner.ask("till/a", "api.Fail").status == 204
            rejected = response_on(waiting)
            assert (rejected.status, rejected.json()["errorType"], rejected.json()["retryable"]) == (424, "api.Refused", False)

            add = "till/a", "--type", "api.Add", "--json", '{"amount": 5}', "--idempotency-key", "operator"
            node.ctl("send", *add)
            node.ctl("ask", *add, "--ask-timeout", "100ms", code=7)
            node.ctl("send", "till/a", "--type", "api.Bump", "--json", "{}")
            assert json.loads(node.ctl("ask", *add, "-o", "json"))["message"] == {"value": 10}

            waiting = begin_add(api, "booking")
            becomes(lambda: stored_keys(folder), 3)
            owner.ctl("passivate", "till/a")
            assert response_on(waiting).problem() == (504, "state-outcome-unknown")

            owner.ctl("activate", "till/a")
            waiting = wait_on(node, api, "booking")
            owner.kill()
            assert response_on(waiting).status in (503, 504)

        eventually("the failover", lambda: node.try_ctl("activate", "till/a").returncode == 0, CRASH_DETECTION)
        waiting = wait_on(node, api, "booking")
        assert api.ask("till/a", "api.Bump").status == 204
        for response in (response_on(waiting), response_on(begin_add(api, "booking"))):
            assert (response.json(), response.headers["Idempotency-Replayed"]) == ({"value": 15}, "true")

        # A node that stops does not wait until such a call has timed out.
        waiting = begin_add(api, "last")
        becomes(lambda: stored_keys(folder), 4)
        node.send(signal.SIGTERM)
        assert response_on(waiting).problem() == (504, "state-outcome-unknown")
        node.ends(0)

"""Tests the commands for grains in a cluster and with durable grains. cli/grain.txt has the forms of the commands."""
import contextlib
import json

import jsonschema

from support import build
from support.api import REQUEST_TIMEOUT_MS
from support.cluster import Cluster, members, rows
from support.columns import column_paths
from support.waiting import eventually
from support.admin import UnixConnection, admin_openapi

PLAIN, DURABLE = "grains.counter/ada@example.com/cart 1", "grains.durable/ada@example.com/cart 1"


def document(node, *words):
    return json.JSONDecoder().raw_decode(node.ctl(*words, "-o", "json"))[0]


def add(node, grain, *flags):
    return document(node, "ask", grain, "--type", "grains.Add", "--json", '{"amount": 1}', "--ask-timeout", f"{REQUEST_TIMEOUT_MS}ms",
                    *flags)["message"]["value"]


def check_schema(name, value):
    api = admin_openapi()
    jsonschema.validate(value, {"$ref": f"#/components/schemas/{name}", "components": api["components"]})


def test_any_member_serves_the_grains_of_all(folder):
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('grain_plugin')}", f"--state.sqlite.path={folder}/state.db",
                      "--remoting.insecure=true")
    cluster.environment = {"GRAINS_DURABLE": "1"}
    ids = [cluster.id(0), cluster.id(1)]
    with cluster.start(0) as first, cluster.start(1) as second:
        cluster.settled()
        assert add(first, PLAIN) == 1
        second.ctl("send", PLAIN, "--json", '{"amount": 1}')
        assert add(second, PLAIN) == 3
        assert document(second, "activate", PLAIN)["node"] == ids[0]
        assert document(first, "activate", "grains.counter/b", "--node", ids[1])["node"] == ids[1]
        assert "no member has the kind cart" in second.ctl("send", "grain/cart/1", "--string", "x", code=3)

        grain = document(second, "get", PLAIN)
        assert (grain["id"], grain["node"], grain["source"]) == (PLAIN, ids[0], "live")
        second.ctl("get", PLAIN, "--node", "self", code=3)
        listed = rows(second, "ls", "--grains")[0]
        assert {one["id"]: one["node"] for one in listed} == {PLAIN: ids[0], "grains.counter/b": ids[1]}
        check_schema("GrainList", {"items": [grain, *listed]})
        for column in column_paths("Grain"):
            assert column.split(".")[0] in grain, column
        assert [one["grains"] for one in members(second).values()] == [1, 1]
        with contextlib.closing(UnixConnection(second)) as tracer:
            trace = {"actor": grain["address"].split("/", 3)[3], "bodies": True, "max": 2, "forMs": 600_000}
            tracer.request("POST", "/v1/trace", json.dumps(trace), {"Content-Type": "application/json"})
            stream = tracer.getresponse()
            assert (stream.status, add(first, PLAIN), add(first, PLAIN)) == (200, 4, 5)
            *traced, end = (each for each in map(json.loads, stream) if each["type"] != "heartbeat")
            assert ([each["message"] for each in traced], end["reason"]) == ([{"amount": 1, "pauseMs": 0}] * 2, "max")
        second.ctl("trace", PLAIN, "--duration", "10ms")
        assert document(first, "api", "GET", "/v1/cluster/names?cursor=" + document(first, "api", "GET", "/v1/cluster/names")["next"])[
            "items"] == [grain["address"].split("/", 3)[3]]

        second.ctl("passivate", PLAIN)
        for node in (first, second):
            node.ctl("get", PLAIN, code=3)
            node.ctl("passivate", PLAIN, code=3)

        second.ctl("schedule", "create", "grains.counter/c", "--every", "1h", "--json", '{"amount": 1}', "--ref", "hourly")
        assert "would deactivate 1 grain" in first.ctl("drain", ids[1], "--accept-losses", "--dry-run", "-y")
        drain = document(first, "drain", ids[1], "--accept-losses", "-y")
        result = drain["result"]
        assert (result["grains"], drain["progress"]["done"], drain["progress"]["total"]) == (1, 1, 1)
        assert "schedules" not in result
        assert [(one["target"], one["stored"]) for one in rows(first, "schedule", "list")[0]] == [("grain/grains.counter/c", True)]
        first.ctl("get", "grains.counter/b", code=3)

        # A schedule activates its grain.
        first.ctl("schedule", "create", "grains.counter/d", "--in", "1ms", "--json", '{"amount": 1}')
        eventually("the grain of the schedule", lambda: first.try_ctl("get", "grains.counter/d").returncode == 0)
        first.ctl("passivate", "grains.counter/d")

        # The key holds at another member, and the id names the stored state.
        assert [add(node, DURABLE, "--idempotency-key", "once") for node in (first, second)] == [1, 1]
        version = document(second, "state", "get", DURABLE)["version"]
        second.ctl("state", "put", f"grain/{DURABLE}", '{"value": 70}', "--if-version", str(version), "-y")
        first.ctl("passivate", DURABLE, "--if-exists")
        assert add(first, DURABLE) == 71

        # A busy grain does not hold a drain beyond its deadline.
        first.ctl("send", PLAIN, "--json", '{"pauseMs": 600000}')
        first.said("grain pauses")
        drain = first.try_ctl("drain", ids[0], "--force", "--accept-losses", "--deadline", "200ms", "--actor-grace", "10m", "-y", "-o", "json")
        assert drain.returncode in (9, 10) and "grains.counter" in [one["id"] for one in json.loads(drain.stdout)["failures"]]

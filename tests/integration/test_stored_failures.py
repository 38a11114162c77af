"""Tests that the failures of durable grains are stored and logged with the request that has caused them."""
import contextlib
import json
import re
import shutil
import subprocess

from support import build
from support.activities import CALLER, order_of
from support.admin import request
from support.cluster import Cluster
from support.node import Node
from support.service import Service
from support.waiting import eventually

COUNTER = "durable.counter"
LINE = "a durable grain has had a failure"
TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"


def call(node, grain, message_type, message, request_id):
    body = {"type": message_type, "message": message, "timeoutMs": 30_000, "meta": {"traceparent": f"00-{TRACE}-00f067aa0ba902b7-00"}}
    return request(node, "POST", f"/v1/grains/{grain}/ask", body, headers={"X-Request-Id": request_id})[0]


def failures(node, grain):
    status, timeline = request(node, "GET", f"/v1/state/actors/{grain.replace('/', '%2F')}/timeline")
    assert status == 200, timeline
    return [item["failure"] for item in timeline["items"] if "failure" in item]


def function_at(place):
    file, address = place.split()[0].split("+")
    return subprocess.run(["addr2line", "-Cfie", build.plugin(file.removesuffix(".so")), address], check=True, capture_output=True,
                          text=True).stdout


def test_failures_name_a_request_to_another_node_and_survive_a_restart_of_all(folder):
    flags = *(f"--plugin={build.plugin(name)}" for name in ("durable_plugin", "neighbour_plugin")), f"--state.sqlite.path={folder}/state.db"
    cluster = Cluster(folder, 2, *flags, "--remoting.insecure=true", "--cluster.grain-rebalance-rate=0", "--shutdown.linger=1ms")
    cluster.seeds = cluster.gossip[:1]
    grains = {"thrown": f"{COUNTER}/a", "sent": f"{COUNTER}/b", "called": f"{CALLER}/a"}
    with contextlib.ExitStack() as stack:
        service = stack.enter_context(Service())
        owner = stack.enter_context(cluster.start(0)).ready()
        entrance = stack.enter_context(cluster.start(1))
        cluster.settled()
        for grain in grains.values():
            owner.ctl("activate", grain)
        assert call(entrance, grains["thrown"], "durable.Add", {"then": "throw"}, "thrown") != 200
        assert call(entrance, grains["thrown"], "durable.Transfer", {"to": "b", "then": "reject", "maxAttempts": 1}, "sent") == 200
        url = service.url.replace("://", "://user:secret1@") + "/status/422?token=secret2"
        assert call(entrance, grains["called"], "google.protobuf.Struct", order_of(url, header="Authorization", value="secret3"), "called") < 300
        for grain in grains.values():
            eventually(f"the failure of {grain} is stored", lambda grain=grain: failures(entrance, grain))
        lines = {line["requestId"]: line for line in owner.said(LINE, 3)}
        assert "hunter2" not in owner.log() and "secret2" not in owner.log()

    with Node(folder / "restarted", *flags).ready() as node:
        stored = {name: failures(node, grain) for name, grain in grains.items()}
        for name, [failure] in stored.items():
            assert (failure["requestId"], failure["traceId"]) == (name, TRACE)
        [thrown], [sent], [called] = stored.values()
        assert "thrown as ordered" in thrown["error"] and "Counter::add" in function_at(thrown["place"])
        assert "Counter::" in thrown["place"]
        assert lines["thrown"]["place"] == thrown["place"] and thrown["stack"].startswith(thrown["place"])
        assert (sent["of"], sent["errorType"]) == ("dead-letter", "durable.Refused")
        assert (called["httpRequest"], called["httpStatus"], called["httpBody"]) == (f"POST {service.url}/status/422", 422, '"hunter2"')
        assert (lines["called"]["request"], lines["called"]["status"]) == (called["httpRequest"], 422)
        assert "secret" not in json.dumps(stored)

        with Service() as silent:
            assert call(node, f"{CALLER}/b", "google.protobuf.Struct", order_of(f"{silent.url}/held?token=secret2", "hasty"), "held") < 300
            eventually("a timeout names its request", lambda: any(
                "timed out" in each["error"] and each.get("httpRequest") == f"POST {silent.url}/held" for each in failures(node, f"{CALLER}/b")))
            assert f"; POST {silent.url}/held" in node.ctl("state", "history", f"{CALLER}/b")

        node.ctl("state", "delete", grains["thrown"], "--yes")
        assert failures(node, grains["thrown"]) == []


def test_frames_have_names_unless_the_plugin_is_stripped_and_are_grouped_alike(folder):
    plugin = folder / "durable_plugin.so"

    def failure_after(count):
        with Node(folder / str(count), f"--plugin={plugin}", f"--state.sqlite.path={folder}/state.db") as node:
            assert call(node.ready(), f"{COUNTER}/a", "durable.Add", {"then": "throw with a line"}, str(count)) != 200
            eventually("the failure is stored", lambda: any(one["requestId"] == str(count) for one in failures(node, f"{COUNTER}/a")))
            [failure] = failures(node, f"{COUNTER}/a")
            return failure

    shutil.copy(build.plugin("durable_plugin"), plugin)
    named = failure_after(1)
    address, line = named["place"].split()[0], re.search(r"in line (\d+)", named["error"])[1]
    assert re.fullmatch(rf"durable_plugin\.so\+0x\w+ throw_own_line\(\).* at located_throw\.cc:{line}", named["place"])
    assert "(anonymous namespace)::Counter::" in named["stack"]

    subprocess.run(["strip", plugin], check=True)
    assert failure_after(2)["place"] == address

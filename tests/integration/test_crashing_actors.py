"""Tests actors that crash their process: the log, the quarantine, and what operators do about it."""
import contextlib
import ctypes
import json
import os
import re
import resource
import signal

import pytest

from support import build
from support.actors import actors_of, places, wait_until_relocated
from support.admin import metric
from support.certificates import make_certificate, tls_flags
from support.cluster import NO_DRAIN, Cluster, events, rows, three_nodes, wait_for_members
from support.etcd import SHORT_LEASE
from support.node import Node
from support.sanitizers import OPTIONS
from support.waiting import eventually

PLUGIN = f"--plugin={build.plugin('cli_plugin')}"


def no_core():
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def crash_environment(folder):
    """A sanitizer would report the crash after the node has, which fails a test."""
    return {"PING_CRASHES": str(folder), **{name: f"{os.environ[name]}:handle_segv=0" for name in OPTIONS}}


def crashing_cluster(folder, size, *flags):
    cluster = Cluster(folder, size, PLUGIN, "--demo.kinds=true", "--remoting.insecure=true", *flags)
    cluster.seeds = cluster.gossip[:1]
    cluster.environment = crash_environment(folder)
    cluster.process = {"preexec_fn": no_core}
    return cluster


def crash(node, actor, how):
    node.try_ctl("ask", actor, "--type", "cliping.Ping", "--json", json.dumps({"text": how}), "--retries", "0")


def quarantined(node):
    return {actor["name"]: actor for actor in rows(node, "quarantine", "list")[0]}


def not_started(leader):
    """Returns the last reason that the leader has logged for each actor that it cannot relocate."""
    return {line["actor"]: line["reason"] for line in leader.lines("an actor of a node that has left could not be started")}


@pytest.mark.parametrize("kind, how, number", [
    ("ping.crasher", "null", signal.SIGSEGV), ("ping.crasher", "jump", signal.SIGSEGV),
    ("ping.crasher", "abort", signal.SIGABRT), ("ping.crasher", "overflow", signal.SIGSEGV),
    ("ping.blocking-crasher", "overflow", signal.SIGSEGV)])
def test_a_crash_is_logged_and_the_process_dies_of_its_signal(folder, kind, how, number):
    with Node(folder, PLUGIN, environment=crash_environment(folder), preexec_fn=no_core) as node:
        node.ready()
        node.ctl("spawn", "shop", "--kind", "ping.ponger")
        node.ctl("spawn", "till", "--kind", kind, "--parent", "shop")
        crash(node, "shop/till", how)
        node.ends(-number)
        [line] = node.lines("goaktd crashed")
        assert (line["signal"], line["actor"], line["kind"], line["messageType"]) == (number.name, "shop/till", kind, "cliping.Ping")
        assert "cli_plugin.so+0x" in line["stack"]


def test_a_crash_is_logged_as_text(folder):
    (folder / "early.at-start").touch()
    with Node(folder, PLUGIN, "--log.format=text", '--actors={"name": "early", "kind": "ping.crasher"}',
              environment=crash_environment(folder), preexec_fn=no_core) as node:
        node.ends(-signal.SIGSEGV)
        assert re.search(r'^[\d:.]{12} FATAL  goaktd crashed  signal="SIGSEGV" actor="early" kind="ping.crasher"\n  #0 ',
                         node.log(), re.MULTILINE)


def test_a_signal_of_another_process_blames_no_actor(folder):
    with Node(folder, PLUGIN, environment=crash_environment(folder), preexec_fn=no_core) as node:
        node.ready()
        node.ctl("spawn", "stuck", "--kind", "ping.stuck")
        node.ctl("send", "stuck", "--json", "{}")
        stacks = eventually("the actor is in its handler", lambda: [
            one for one in node.ctl("debug", "stacks").split("\n\n") if "cli_plugin.so+" in one])
        assert ctypes.CDLL(None).tgkill(node.process.pid, int(re.search(r"thread (\d+)", stacks[0])[1]), signal.SIGSEGV) == 0
        node.ends(-signal.SIGSEGV)
        [line] = node.lines("goaktd crashed")
        assert "cli_plugin.so+" in line["stack"] and "actor" not in line


@pytest.mark.slow
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_an_actor_that_crashes_two_nodes_is_quarantined_and_the_others_run_on(folder, request, store):
    flags = (*request.getfixturevalue("etcd").store_flags, SHORT_LEASE) if store == "etcd" else ("--cluster.replica-count=3",)
    make_certificate(folder, "nodes")
    cluster = crashing_cluster(folder, 4, *flags, *(tls_flags(folder, "nodes", authority="nodes") if store == "etcd" else ()))
    with contextlib.ExitStack() as stack:
        leader = stack.enter_context(cluster.start(0)).ready()
        others = [stack.enter_context(cluster.start(number, "--cluster.roles=work")) for number in (1, 2, 3)]
        innocent = []
        for number, node in enumerate(others):
            wait_for_members(node.ready(), [cluster.id(each) for each in range(4)])
            innocent += [f"innocent{number}"]
            node.ctl("spawn", innocent[-1], "--kind", "demo.counter")
        # The first crash comes after the response to the spawn, the second one by itself.
        others[0].ctl("spawn", "poison", "--kind", "ping.crasher", "--role", "work")
        (folder / "poison.soon").touch()
        crash(others[0], "poison", "null")

        eventually("the quarantine", lambda: set(events(leader, "actor.quarantined")) == {"poison"}, 120)
        eventually("two nodes have ended", lambda: sum(node.process.poll() is None for node in others) < 2)
        [survivor] = [node for node in others if node.process.poll() is None]
        for node in set(others) - {survivor}:
            node.ends(-signal.SIGSEGV)
            assert [line["actor"] for line in node.lines("goaktd crashed")] == ["poison"]
        wait_until_relocated(leader, innocent, [cluster.id(0), cluster.id(1 + others.index(survivor))])
        assert quarantined(survivor)["poison"]["cause"].startswith("SIGSEGV while handling ")
        for column in rows(survivor, "schema", "QuarantinedActor", "--table")[0]:
            assert quarantined(survivor)["poison"][column["path"]], column
        eventually("the metric", lambda: metric(leader, "goakt_actors_quarantined") == 1)
        eventually("the report", lambda: "quarantined" in not_started(leader).get("poison", ""))
        assert "quarantined" in survivor.ctl("ask", "poison", "--json", "{}", code=4)
        assert "quarantined" in survivor.ctl("spawn", "poison", "--kind", "ping.crasher", code=4)
        assert "quarantined" in survivor.ctl("spawn", "poison", "--kind", "ping.crasher", "--singleton", code=4)

        (folder / "poison.soon").unlink()
        survivor.ctl("quarantine", "release", innocent[0], code=3)
        assert "released poison" in leader.ctl("quarantine", "release", "poison", "nobody", code=10)
        eventually("the actor runs", lambda: "poison" in actors_of(survivor))
        assert not quarantined(survivor)
        eventually("the metric", lambda: metric(leader, "goakt_actors_quarantined") == 0)


@pytest.mark.slow
def test_a_quarantine_outlasts_restarts_until_the_actor_is_removed(folder, etcd):
    cluster = crashing_cluster(folder, 1, *etcd.store_flags, SHORT_LEASE)
    cluster.environment["PING_START"] = "crasher"
    (folder / "hooked.at-start").touch()
    for _ in range(2):
        with cluster.start(0) as node:
            node.ends(-signal.SIGSEGV)
    with cluster.start(0, '--actors={"name": "hooked", "kind": "ping.crasher"}') as node:
        node.ready()
        assert len(node.lines("goaktd crashed")) == 2
        assert node.lines("a start hook has ended at a quarantined actor")
        assert [line["reason"] for line in node.lines("actor not started")] == ["it is quarantined"]
        assert "would remove hooked" in node.ctl("kill", "hooked", "--dry-run")
        assert node.ctl("quarantine", "list", "-o", "name").split() == ["actor/hooked"]
        node.ctl("kill", "hooked", "-y")
        assert not quarantined(node) and "hooked" not in etcd.actor_names()
        node.ctl("spawn", "hooked", "--kind", "demo.echo")


def test_an_actor_that_waits_for_a_node_with_its_role_can_be_stopped(folder):
    cluster = crashing_cluster(folder, 3, NO_DRAIN)
    with three_nodes(cluster, [], [], ["--cluster.roles=db"]) as (first, second, third):
        for name in ("kept", "removed"):
            third.ctl("spawn", name, "--kind", "demo.counter", "--role", "db")
        third.stop()
        eventually("both wait", lambda: set(not_started(first)) == {"kept", "removed"})
        second.ctl("kill", "removed", "-y")
        second.ctl("kill", "removed", "-y", code=3)
        with cluster.start(2, "--cluster.roles=db") as again:
            again.said("goaktd ready", 2)  # The log of the first process continues.
            eventually("the other actor runs", lambda: "kept" in actors_of(again))
            eventually("no start is open", lambda: metric(first, "goakt_actors_waiting") == 0)
            assert places(first, ["kept", "removed"]) == [("kept", cluster.id(2))]

#!/usr/bin/env python3
"""mixed_drain.py GOAKTD GOAKTCTL PLUGIN.so: tests cordons, drains and a rolling update among GoAkt (Go) members."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import signal
import sys
import time

import goakt_nodes
from goakt_nodes import daemon
from mixed_cluster import GoMember, actors_here, cluster
from run import Failed, Node, contains, equal, eventually, free_ports

sys.path.append(str(goakt_nodes.INTEGRATION))
from remoting.run import field, frame, tell_at  # noqa: E402


def ask_during(work, go, names):
    """The Go node asks the actors by name while work() runs. Returns the errors, and the longest time between two replies."""
    errors, longest, ended = [], 0, []
    replied = dict.fromkeys(names, time.monotonic())
    with concurrent.futures.ThreadPoolExecutor() as pool:
        working = pool.submit(work)
        working.add_done_callback(lambda _: ended.append(time.monotonic()))
        # An actor may still be unavailable when the work has ended.
        while not ended or (min(replied.values()) < ended[0] and time.monotonic() < ended[0] + daemon.DEADLINE):
            for name in names:
                try:
                    go.asks("ask", name, "hi", event="answer")
                except Failed as error:
                    errors.append(str(error))
                    continue
                longest = max(longest, time.monotonic() - replied[name])
                replied[name] = time.monotonic()
        working.result()
    return errors, longest


def settle(node):
    node.ctl("wait", "cluster", "--for", "settled", "--stable", "1s")


def test_a_goaktd_is_drained_to_a_go_node(folder):
    with cluster(folder, "goaktd", "--cluster.state-sync-interval=2s") as (node, go):
        settle(node)
        names = [f"a{i}" for i in range(10)]
        for name in names:
            node.ctl("spawn", name, "--kind", "main.echo")
        node.ctl("cordon", "self")
        for i in range(4):
            contains("redirected spawn", go.asks("spawn", f"placed{i}", "round-robin", event="spawned")["address"], go.place)

        errors, _ = ask_during(lambda: node.ctl("drain", "self", "-y"), go, names)
        # As in a relocation of GoAkt, a name has no record while a Go node starts the actor.
        equal("other errors", [error for error in errors if "not found" not in error], [])
        equal("actors that remain", actors_here(node), [])
        for name in names:
            contains("place", go.finds(name), go.place)
            equal("reply", go.asks("ask", name, "hi", event="answer")["text"], "re:hi")

        theirs = json.loads(node.ctl("members", "--impl", "go", "-o", "json"))["items"][0]["id"]
        contains("drain of a Go node", node.ctl("drain", theirs, "-y", code=13), "peer-unsupported")
        node.ctl("uncordon", "self")
        contains("live move", node.ctl("actor", "move", "a0", code=13), "--allow-stop-start")
        node.ctl("actor", "move", "a0", "--allow-stop-start")
        equal("moved back", actors_here(node), ["a0"])


def test_tells_to_the_former_address_reach_a_go_node_in_order(folder):
    with cluster(folder, "goaktd") as (node, go):
        settle(node)
        node.ctl("spawn", "moved", "--kind", "main.echo")
        former = go.finds("moved").split("@")[1].split("/")[0]
        node.ctl("drain", "self", "-y")
        # More than a forwarder sends between two flushes.
        for text in ("first", "second"):
            tell_at("mixed", former, "moved", frame("google.protobuf.StringValue", field(1, text.encode())), 300)
        equal("received", [go.wait("received")["text"] for _ in range(600)], 300 * ["first"] + 300 * ["second"])


def test_three_goaktd_are_replaced_among_two_go_nodes(folder):
    ports = free_ports(11)
    seeds = [f"127.0.0.1:{port}" for port in ports[:3]]
    with contextlib.ExitStack() as stack:
        def start(number, version, seed=0):
            home = pathlib.Path(folder) / f"{number}-{version}"
            home.mkdir()
            return stack.enter_context(Node(
                home, "--system.name=mixed", f"--plugins.load={daemon.PLUGIN}", "--cluster.enabled=true",
                f"--cluster.app-version={version}", "--shutdown.linger=100ms", f"--discovery.static.hosts={seeds[seed]}",
                f"--cluster.discovery-port={ports[number]}", f"--cluster.peers-port={ports[3 + number]}",
                f"--remoting.port={ports[6 + number]}", "--cluster.state-sync-interval=2s")).ready()

        def update():
            for number in (2, 1, 0):
                nodes[number].send(signal.SIGTERM)
                nodes[number].ends(0)
                nodes[number] = start(number, 2, seed=(number + 1) % 3)
                if number != 0:  # a Go node leads then, which confirms moved partitions only once a minute
                    settle(nodes[number])

        nodes = [start(number, 1) for number in range(3)]
        go, _ = [stack.enter_context(GoMember(seeds[0], port)) for port in ports[9:]]
        nodes[0].ctl("wait", "nodes", "--for", "members=5")
        settle(nodes[0])
        names = [f"a{i}" for i in range(9)]
        for number, name in enumerate(names):
            nodes[number % 3].ctl("spawn", name, "--kind", "main.echo")
        nodes[0].ctl("spawn", "single", "--kind", "main.echo", "--singleton")
        names.append("single")

        errors, longest = ask_during(update, go, names)
        print(f"     {len(errors)} asks of the Go node failed; no actor was unavailable for more than {longest:.2f} s", *errors[:5],
              sep="\n     ")
        # GoAkt reuses a pooled connection without checking it, so its first request to a restarted node can fail.
        equal("EOF more than once for each restart", [error for error in errors if "EOF" in error][len(nodes):], [])
        equal("actors", sorted(name for node in nodes for name in actors_here(node)), names)
        for name in names:
            eventually(f"the Go node finds {name}", lambda name=name: go.finds(name))


if __name__ == "__main__":
    if not os.access(goakt_nodes.PEER, os.X_OK):
        print("SKIPPED: there is no real GoAkt to test with; ctest -R interop.goakt-peer says why")
        sys.exit(77)
    daemon.run_tests(globals(), "goakt-mixed-drain-")

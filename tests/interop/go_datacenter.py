#!/usr/bin/env python3
"""go_datacenter.py GOAKTD GOAKTCTL PLUGIN.so: tests a datacenter of goaktd nodes with one of GoAkt (Go) nodes.
GOAKT_PEER, or else GOAKT_BUILT_PEER, is the program of the Go node (see goakt-peer/); without it, the tests are skipped.
"""
import contextlib
import os
import sys

import goakt_nodes
from goakt_nodes import Peer, daemon, string
from run import contains, equal, eventually, free_ports

sites = goakt_nodes.servers.load("sites", goakt_nodes.INTEGRATION / "datacenters" / "run.py")


class GoNode(Peer):
    """A member of the datacenter `go`."""

    def __init__(self, plane, gossip, seed, *flags):
        remoting, peers = free_ports(2)
        super().__init__("-name", "theirs", "-port", str(remoting), "-cluster", f"{gossip},{peers},127.0.0.1:{seed}",
                         "-datacenter", f"go,{plane.url}", *flags)

    def endpoints_of(self, datacenter):
        return self.does("endpoints", "cluster:0", datacenter, event="listed")["endpoints"].split()

    def spawn_in(self, name, datacenter):
        """Returns the address of the new actor, or the error."""
        return self.does("spawn-in", "cluster:0", name, datacenter, event="placed")["result"]


def start_go_nodes(stack, plane, *flags):
    """Returns the leader and another node: GoAkt registers a datacenter only when its members change."""
    ports = free_ports(2)
    return [stack.enter_context(GoNode(plane, port, ports[0], *flags)) for port in ports]


def spawn_on_each_other(node, go, suffix):
    node.ctl("spawn", f"theirs-{suffix}", "--kind", "main.echo", "--dc-label", "language=go")
    for name in (f"theirs-{suffix}", f"theirs-{suffix}@go"):
        eventually("the Go node has registered the name", lambda name=name: sites.status_of(node, f"/v1/actors/{name}") == 200)
        equal("asked by goaktd", string(node, name, "hi"), "re:hi")
    eventually("GoAkt spawns here", lambda: go.spawn_in(f"ours-{suffix}", "cpp").startswith("goakt://goakt@"))
    equal("it is here", string(node, f"ours-{suffix}@cpp", "hi"), "re:hi")
    equal("asked by GoAkt", go.does("ask", "cluster:0", f"ours-{suffix}", "hi", event="answer")["text"], "re:hi")


def check_both_datacenters(folder, stack, plane):
    ours = sites.Site(folder, stack, plane, "cpp", 2, "--system.name=goakt", *sites.LONG_LEASES)
    leader, follower = ours.start_all()
    # A leader of GoAkt reads the records only once, and sends no heartbeats.
    sites.wait_for(follower, cpp=2)
    go_leader, go_follower = start_go_nodes(stack, plane, "-lease", "10m")
    sites.wait_for(follower, cpp=2, go=2)
    equal("implementation", sites.view(follower)["go"]["impl"], "go")
    spawn_on_each_other(follower, go_leader, "first")

    sites.stop(leader)
    sites.wait_for(follower, cpp=1, go=2)
    equal("read by GoAkt", go_leader.endpoints_of("cpp"), [f"127.0.0.1:{ours.remoting[1]}"])
    spawn_on_each_other(follower, go_leader, "second")

    go_leader.does("leave", "cluster:0", "-")
    sites.wait_for(follower, cpp=1, go=1)
    spawn_on_each_other(follower, go_follower, "third")

    contains("GoAkt does not keep a drain", follower.ctl("dc", "drain", "go", "-y"), "peer-may-reset")
    follower.ctl("dc", "drain", "cpp", "-y")
    equal("not active for GoAkt", go_follower.endpoints_of("cpp"), [])


def test_datacenters_of_both_kinds_work_together_through_etcd(folder):
    with contextlib.ExitStack() as stack:
        check_both_datacenters(folder, stack, stack.enter_context(sites.EtcdPlane(folder)).started())


def test_datacenters_of_both_kinds_work_together_through_nats(folder):
    with contextlib.ExitStack() as stack:
        check_both_datacenters(folder, stack, stack.enter_context(sites.NatsPlane(folder)).started())


def test_the_bucket_has_the_same_parameters_as_that_of_goakt(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(sites.NatsPlane(folder)).started()
        [node] = sites.Site(folder, stack, plane, "cpp", 1, "--datacenter.nats.bucket=ours").start_all()
        [port] = free_ports(1)
        stack.enter_context(GoNode(plane, port, port))
        sites.wait_for(node, cpp=1)
        ours, theirs = (plane.request(f"$JS.API.STREAM.INFO.KV_{name}")["config"] for name in ("ours", "goakt_datacenters"))
        equal("maximum age", ours["max_age"], 30 * 10**9)
        equal("differences", {key for key in {*ours, *theirs} if ours.get(key) != theirs.get(key)}, {"name", "subjects"})


if __name__ == "__main__":
    if not os.access(goakt_nodes.PEER, os.X_OK):
        print("SKIPPED: there is no real GoAkt to test with; ctest -R interop.goakt-peer says why")
        sys.exit(77)
    daemon.run_tests(globals(), "goakt-go-dc-")

"""Tests what a node does when one of its tables is full (docs/operations/limits.md)."""
import contextlib
import resource
import socket

from support import build
from support.admin import create_actor, metric, post
from support.certificates import make_loopback_certificate, tls_flags
from support.cluster import PATIENT_MAP, Cluster, wait_for_members
from support.findings import check_says, check_says_healthy


def test_a_full_map_refuses_new_names_until_actors_stop(folder):
    cluster = Cluster(folder, 2, "--cluster.partition-count=1", "--cluster.max-map-size=16KiB",
                      f"--plugin={build.plugin('grain_plugin')}", *PATIENT_MAP)
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0).ready() as node, cluster.start(1).ready() as other:
        wait_for_members(node, [cluster.id(0), cluster.id(1)])
        for name in "first", *(f"spare-{number}" for number in range(5)):
            create_actor(node, {"name": name, "kind": "demo.counter"})
        spawns = (post(node, "/v1/actors", {"name": f"actor-{number}", "kind": "demo.counter"}) for number in range(500))
        refusal = next(document for status, document in spawns if status != 201 and "cluster.max-map-size" in str(document))
        assert (refusal["status"], refusal["retryable"]) == (503, True)
        for _ in range(2):  # once on each node
            assert "cluster.max-map-size" in node.ctl("spawn", "late", "--kind", "demo.counter", "--placement", "rr", code=6)
        assert "cluster.max-map-size" in node.ctl("grain", "ask", "grains.counter/a", "--type", "grains.Add", "--json", "{}", code=6)
        assert check_says(other, {"limit": "map_size"})["limit"]["subject"] == "map_size"
        assert any(metric(one, 'goakt_limit_reached_total{limit="map_size",effect="refused"}') for one in (node, other))
        node.ctl("ask", "first", "--int", "1")
        node.ctl("health")
        for number in range(5):
            node.ctl("kill", f"spare-{number}", "-y")
        create_actor(node, {"name": "last", "kind": "demo.counter"})
        check_says_healthy(node)


def test_connections_without_a_certificate_do_not_keep_members_out(folder):
    files = 256
    make_loopback_certificate(folder, "nodes")
    cluster = Cluster(folder, 2, *tls_flags(folder, "nodes", authority="nodes"))
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(
            cluster.start(0, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))))
        node.ready()
        create_actor(node, {"name": "bystander", "kind": "demo.counter"})
        for port in (cluster.remoting[0], cluster.gossip[0], cluster.peers[0]):
            for _ in range(files):
                stack.enter_context(socket.create_connection((cluster.host, port)))
        newcomer = stack.enter_context(cluster.start(1))
        wait_for_members(newcomer.ready(), [cluster.id(0), cluster.id(1)])
        newcomer.ctl("ask", "bystander", "--int", "1")
        # The flood ends by itself when the handshakes time out, which must not be what let the member in.
        assert "Too many open files" not in node.log()
        assert metric(node, 'goakt_limit_reached_total{limit="inbound_connections",effect="refused"}') >= files

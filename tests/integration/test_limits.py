"""Tests what a node does when one of its tables is full (docs/operations/limits.md)."""
from support.admin import create_actor, metric, post
from support.cluster import Cluster


def test_a_full_map_refuses_new_names_until_actors_stop(folder):
    cluster = Cluster(folder, 1, "--cluster.partition-count=1", "--cluster.max-map-size=16KiB")
    with cluster.start(0) as node:
        node.ready()
        create_actor(node, {"name": "first", "kind": "demo.counter"})
        spawns = (post(node, "/v1/actors", {"name": f"actor-{number}", "kind": "demo.counter"}) for number in range(500))
        refusal = next((document for status, document in spawns if status != 201), None)
        assert "cluster.max-map-size" in str(refusal)
        assert metric(node, 'goakt_limit_reached_total{limit="map_size",effect="refused"}') >= 1
        node.ctl("ask", "first", "--int", "1")
        node.ctl("health")
        for number in range(5):
            node.ctl("kill", f"actor-{number}", "-y")
        create_actor(node, {"name": "last", "kind": "demo.counter"})

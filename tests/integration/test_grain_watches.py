"""Tests the death watch of grains on other nodes."""
import pytest

from support import build
from support.admin import create_actor, post
from support.cluster import Cluster
from support.waiting import becomes


def ask(node, receiver, message_type, message):
    status, document = post(node, f"/v1/{receiver}/ask", {"type": message_type, "message": message, "timeoutMs": 30_000})
    assert status == 200, document
    return document.get("message")


@pytest.mark.slow
def test_terminated_arrives_although_the_grain_is_activated_again_before_its_watch(folder):
    grains = 60
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('neighbour_plugin')}", f"--state.sqlite.path={folder}/state.db")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0).ready() as here, cluster.start(1).ready() as there:
        cluster.settled()
        create_actor(here, {"name": "mourner", "kind": "neighbour.mourner", "placement": "local"})
        for number in range(grains):
            ask(there, f"grains/neighbour.mortal/m{number}", "google.protobuf.Int32Value", 0)
            ask(here, "actors/mourner", "google.protobuf.StringValue", f"m{number}")
        becomes(lambda: ask(here, "actors/mourner", "google.protobuf.Empty", {}), grains)

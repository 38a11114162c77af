"""Tests that the API for applications reveals nothing of a kind that exposes nothing."""
import json

import pytest

from support import build
from support.api import Api
from support.cluster import Cluster
from support.node import Node
from support.ports import free_ports
from support.tokens import SERVICE_TOKEN, service_flag
from support.waiting import eventually

PLUGIN = f"--plugin={build.plugin('api_plugin')}"
SECRET = "Atlantis"


def store_secret(node):
    node.ctl("send", "safe/a", "--type", "api.Parcel.Address", "--json", json.dumps({"city": SECRET}))


def test_a_caller_cannot_read_a_kind_that_exposes_nothing(folder):
    (port,) = free_ports(1)
    api = Api(port, SERVICE_TOKEN)
    with Node(folder, PLUGIN, f"--api.listen=127.0.0.1:{port}", service_flag(folder), "--state.timeout=60s") as node:
        store_secret(node.ready())
        assert api.ask("ledger/a", "api.Bump").status == 204
        assert SECRET in node.ctl("api", "/v1/state/events?kind=safe"), "an operator reads it"

        for path in ("/v1/grains/safe?states=true", "/v1/grains/SAFE?city=Bern&count=true", "/v1/grains/safe/a/events",
                     "/v1/grains/Safe/a/events?limit=1", "/v1/state/events?actor=safe/a", "/v1/state/events?kind=ledger,Safe",
                     "/v1/state/events?kind=safe&follow"):
            refusal = api.get(path)
            assert refusal.problem() == (403, "forbidden") and "exposes = goakt::messages<>()" in refusal.json()["hint"], path
        assert [event["actor"] for event in api.get("/v1/state/events").json()["items"]] == ["ledger/a"]
        followed = api.get("/v1/state/events?after=0&follow&maxAge=1ms").body.decode()
        assert "ledger/a" in followed and SECRET not in followed
        assert not any("/safe" in path for path in api.get("/v1/openapi.json").json()["paths"])


@pytest.mark.slow
def test_a_node_that_lacks_such_a_kind_does_not_serve_its_events(folder):
    (port,) = free_ports(1)
    api = Api(port)
    cluster = Cluster(folder, 2, f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0, PLUGIN).ready() as owner, cluster.start(1, f"--api.listen=127.0.0.1:{port}", "--state.engine=sqlite"):
        cluster.settled()
        store_secret(owner)
        eventually("a kind that exposes messages is served", lambda: api.get("/v1/grains/ledger/a/events?limit=1").status == 200)
        for path in ("/v1/grains/safe/a/events?limit=1", "/v1/state/events", "/v1/state/events?kind=safe"):
            assert api.get(path).problem() == (404, "kind-not-found"), path

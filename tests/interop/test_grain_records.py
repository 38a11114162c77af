"""Tests that goaktctl shows the grains of a GoAkt (Go) member, of which it has only the records."""
import contextlib
import json

import pytest

from support.api import REQUEST_TIMEOUT_MS
from support.cluster import Cluster, members, rows
from support.go_peers import GO_REPLICAS, GoMember
from support.ports import free_ports
from support.waiting import eventually

pytestmark = pytest.mark.go


def test_the_grains_of_a_go_member_are_listed_from_their_records(folder):
    cluster = Cluster(folder, 1, "--system.name=mixed", GO_REPLICAS)
    with cluster.start(0) as node, contextlib.ExitStack() as stack:
        node.ready()
        go = stack.enter_context(GoMember(f"127.0.0.1:{cluster.gossip[0]}", free_ports(1)[0]))
        eventually("both have joined", lambda: len(members(node)) == 2)
        node.ctl("wait", "cluster", "--for", "settled", "--stable", "1s", "--wait-timeout", f"{REQUEST_TIMEOUT_MS}ms")
        go_id = next(iter(set(members(node)) - {cluster.id(0)}))
        for name in "abc":
            eventually(lambda name=name: go.asks("grain", name, "hi"))
        # A list can omit the entries that the map is moving.
        grains = eventually("all are listed", lambda: len(listed := rows(node, "ls", "--grains")[0]) == 3 and listed)
        assert [(one["name"], one["node"], one["impl"]) for one in grains] == [(name, go_id, "go") for name in "abc"]

        first = json.loads(node.ctl("ls", "--grains", "--node", go_id, "--limit", "2", "-o", "json"))
        rest = rows(node, "ls", "--grains", "--node", go_id, "--page", first["next"])[0]
        assert first["items"] + rest == grains
        second = "grain/" + grains[1]["id"]  # No goaktd has its kind.
        assert json.loads(node.ctl("get", second, "-o", "json")) == grains[1]
        node.ctl("get", second + "x", code=3)
        node.ctl("passivate", second, code=13)

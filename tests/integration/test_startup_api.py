"""Tests the admin API of a node that has not joined its cluster yet."""
import contextlib
import http.client
import json

from support.admin import get, status_of
from support.cluster import Cluster
from support.ports import free_ports
from support.waiting import DEADLINE, eventually


def wait_until_it_says(node, text):
    eventually(text, lambda: text in node.try_ctl("health", "--retries", "0").stdout)


def test_a_node_says_that_it_waits_for_other_members(folder):
    cluster = Cluster(folder, 2, "--cluster.minimum-peers-quorum=2", "--cluster.bootstrap-timeout=5m")
    with cluster.start(0) as first:
        waits = "the node is starting and waits for other members: 1 present, 2 required"
        wait_until_it_says(first, waits)
        assert [status_of(first, path) for path in ("/livez", "/readyz", "/startupz")] == [200, 503, 503]
        for words in (["members"], ["ls"], ["spawn", "early", "--kind", "demo.echo"]):
            assert waits in first.ctl(*words, "--retries", "0", code=6)
        assert "(starting)" in first.ctl("health", "--live", "--node", cluster.id(1), "--retries", "0", code=11), "another node"
        assert waits in first.ctl("wait", "endpoint", "--wait-timeout", "100ms", "--retries", "0", code=8)
        assert "other members are not included" in first.ctl("events", "--retries", "0", code=10)
        eventually("its log", lambda: "waiting for other members" in first.ctl("logs"))
        with cluster.start(1):
            first.ctl("wait", "endpoint", "-q")
            first.ctl("spawn", "late", "--kind", "demo.echo")


def test_a_node_says_that_it_waits_for_etcd_and_stops_on_request(folder):
    etcd, admin = free_ports(2)
    cluster = Cluster(folder, 1, "--cluster.store=etcd", f"--etcd.endpoints=http://127.0.0.1:{etcd}", "--cluster.etcd.ttl=1m")
    with cluster.start(0, f"--admin.listen=127.0.0.1:{admin}", "--admin.loopback-role=none") as node:
        wait_until_it_says(node, "waits for the actor registry: ")
        status, body = get(node, "/v1/actors")
        assert (status, json.loads(body)["code"]) == (503, "starting")
        for path in ("/readyz", "/v1/actors"):
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", admin, timeout=DEADLINE)) as anonymous:
                anonymous.request("GET", path)
                assert json.load(anonymous.getresponse())["detail"] == "the node is starting", "without a role"
        node.stop()
        assert not (node.folder / "admin.sock").exists()


def test_a_node_whose_discovery_fails_can_be_diagnosed(folder):
    (etcd,) = free_ports(1)
    cluster = Cluster(folder, 1, "--cluster.minimum-peers-quorum=2", "--cluster.bootstrap-timeout=5m")
    with cluster.start(0, "--discovery.providers=etcd", f"--etcd.endpoints=http://127.0.0.1:{etcd}") as node:
        wait_until_it_says(node, "the discovery provider etcd fails: ")
        assert str(etcd) in node.ctl("cluster", "discovery", "--jq", '.items[] | select(.state == "failing").lastError')
        itself = json.loads(node.ctl("members", "self", "-o", "json"))
        assert (itself["state"], itself["ready"], itself["leader"]) == ("starting", False, False)
        for words in (["version"], ["config", "show"], ["events", "--node", "self"], ["logs", "--node", itself["name"]]):
            node.ctl(*words, "--retries", "0")
        node.cache_stack_frames()
        bundle = node.try_ctl("debug", "bundle", "-f", str(folder / "bundle"), "--retries", "0", "-o", "json")
        assert {"health.json", "discovery.json", "stacks.txt"} <= {name.split("/")[-1] for name in json.loads(bundle.stdout)["files"]}
        assert status_of(node, "/metrics") == 503, "an alert depends on it"

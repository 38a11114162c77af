"""Tests that goaktd and GoAkt (Go) nodes find each other through servers."""
import pytest

from support.cluster import wait_for_members
from support.consul import Consul
from support.discovery import DiscoveringCluster, providers
from support.go_peers import GO_REPLICAS, Peer
from support.kubernetes import KubeServer
from support.nats import Nats

pytestmark = pytest.mark.go


def find_each_other(folder, url, *flags, add=lambda port: None, **process):
    """goaktd finds a Go node, and a second Go node finds goaktd. `add` lists a node that does not publish itself."""
    cluster = DiscoveringCluster(folder, 3, "--system.name=mixed", GO_REPLICAS, *flags)

    def start_go_node(number):
        add(cluster.gossip[number])
        return Peer("-name", "mixed", "-port", str(cluster.remoting[number]),
                    "-cluster", f"{cluster.gossip[number]},{cluster.peers[number]},{url}", **process)

    with start_go_node(0), cluster.start(1, **process) as node:
        add(cluster.gossip[1])
        node.ready().said("member joined")
        assert f"127.0.0.1:{cluster.gossip[0]}" in providers(node)[0]["addresses"], "found by goaktd"
        with start_go_node(2) as last:
            assert f"127.0.0.1:{cluster.gossip[1]}" in last.discovered, "found by GoAkt"
            wait_for_members(node, [cluster.id(number) for number in range(3)])


def test_nodes_find_each_other_through_etcd(folder, etcd):
    find_each_other(folder, etcd.endpoint, "--discovery.providers=etcd", f"--etcd.endpoints={etcd.endpoint}")


@pytest.mark.conda
def test_nodes_find_each_other_through_consul(folder):
    with Consul(folder) as consul:
        find_each_other(folder, f"consul://{consul.address}", *consul.flags)


@pytest.mark.conda
def test_nodes_find_each_other_through_kubernetes(folder, etcd):
    with KubeServer(folder, etcd) as server:
        server.allow_discovery()
        find_each_other(folder, "kubernetes://shop", "--discovery.providers=kubernetes",
                        "--discovery.kubernetes.pod-labels=app=orders", add=server.add, **server.pod_options())


def test_nodes_find_each_other_through_nats(folder):
    with Nats(folder) as nats:
        find_each_other(folder, nats.url, "--discovery.providers=nats", f"--nats.servers={nats.url}")

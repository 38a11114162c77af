"""Tests discovery with a real avahi-daemon."""
import pytest

from support.avahi import Avahi
from support.discovery import DiscoveringCluster, check_three_nodes, finds, one_node
from support.waiting import eventually

pytestmark = pytest.mark.privileged


def mdns_flags(avahi):
    return "--discovery.providers=mdns", f"--remoting.bind={avahi.local.address}", "--remoting.insecure=true"


def mdns_node(folder, avahi, *flags):
    return one_node(folder, *mdns_flags(avahi), *flags, preexec_fn=avahi.local.enter)


@pytest.mark.long(minutes=3)
def test_avahi_shares_its_port_with_three_nodes(folder):
    with Avahi(folder) as avahi:
        avahi.start(avahi.local)
        cluster = DiscoveringCluster(folder, 3, *mdns_flags(avahi))
        cluster.host, cluster.process = avahi.local.address, {"preexec_fn": avahi.local.enter}
        check_three_nodes(cluster)


def test_avahi_finds_a_node_until_it_stops(folder):
    with Avahi(folder) as avahi, mdns_node(folder, avahi) as node:
        address = f"{avahi.local.address}:{node.port}"
        finds(node, address)
        # The next announcement is a minute away, so the node must respond to the questions of avahi.
        avahi.start(avahi.remote)
        assert eventually("avahi finds the node", avahi.services, 30) == {address: {"txtv=0", "lo=1", "la=2", "cluster=orders"}}
        node.stop()
        # Without the goodbye, the records would remain for three minutes.
        eventually("avahi removes the node", lambda: not avahi.services())


@pytest.mark.slow(minutes=0.5)
def test_avahi_publishes_nodes_of_two_systems_with_ipv4_and_ipv6(folder):
    with Avahi(folder) as avahi:
        avahi.start(avahi.remote)
        avahi.add(1, avahi.remote.address)
        avahi.add(2, "fd00::2")
        avahi.add(3, avahi.remote.address, "payments")
        for ipv6, more in (("false", []), ("true", ["[fd00::2]:2"])):
            with mdns_node(folder, avahi, f"--discovery.mdns.ipv6={ipv6}") as node:
                finds(node, f"{avahi.local.address}:{node.port}", f"{avahi.remote.address}:1", *more)


def test_avahi_finds_a_node_under_the_configured_service_and_name(folder):
    with Avahi(folder) as avahi, mdns_node(folder, avahi, "--discovery.mdns.service=_shop._tcp", "--discovery.mdns.service-name=till"):
        avahi.start(avahi.remote)
        eventually("avahi finds the node", lambda: ";till;_shop._tcp;" in avahi.browse().stdout)

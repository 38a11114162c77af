"""Tests that TLS does not slow down the gossip between goaktd nodes."""
import contextlib
import time

import pytest

from support.admin import metric
from support.certificates import make_certificate, tls_flags
from support.cluster import start_node, wait_for_members
from support.network import PORTS
from support.waiting import eventually


def start_nodes(stack, folder, hosts):
    make_certificate(folder, "nodes")
    flags = tls_flags(folder, "nodes", authority="nodes")
    nodes = [stack.enter_context(start_node(folder, hosts, number, flags=flags)) for number in range(len(hosts))]
    for node in nodes:
        wait_for_members(node.ready(), [f"{host.address}:3320" for host in hosts])
    return nodes


def probes(node):
    return metric(node, "goakt_gossip_probes_total")


@pytest.mark.long
def test_idle_members_keep_their_connections(folder, network):
    with contextlib.ExitStack() as stack:
        node = start_nodes(stack, folder, network.hosts[:3])[0]

        host = network.hosts[0]
        host.count_connections()

        def handshakes():
            # The link monitor opens and closes a connection to each port, without TLS.
            return host.connections_to(PORTS["gossip"]) - host.connections_to(PORTS["map"])

        def handshakes_during_probes(count):
            before, first = handshakes(), probes(node)
            eventually("probes", lambda: probes(node) >= first + count)
            return handshakes() - before
        # A push/pull has a connection of its own. With one for each packet, there would be more than ten.
        eventually("probes without new connections", lambda: handshakes_during_probes(4) <= 1)


@pytest.mark.timing
@pytest.mark.slow
def test_a_lost_host_is_detected_as_fast_as_without_tls_and_can_return(folder, network):
    hosts = network.hosts[:3]
    with contextlib.ExitStack() as stack:
        first, second, lost = start_nodes(stack, folder, hosts)
        hosts[2].unplug()
        begin = time.monotonic()
        for node in (first, second):
            node.said("member failed")
        lost.said("the cluster is split; actors are paused")
        # It takes about 6 s. With GoAkt's timings for TLS, a probe and the suspicion alone take 25 s.
        assert time.monotonic() - begin < 20
        hosts[2].plug_in()
        lost.said("the split is resolved; this node continues")
        wait_for_members(first, [f"{host.address}:3320" for host in hosts])

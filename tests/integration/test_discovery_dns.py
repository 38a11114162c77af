"""Tests discovery with a real dnsmasq."""
import signal

import pytest

from support.cluster import members
from support.discovery import fails, finds, one_node
from support.dnsmasq import NameServer
from support.waiting import eventually

pytestmark = pytest.mark.privileged


def dns_node(folder, server, domain, *flags):
    return one_node(folder, "--discovery.providers=dns", f"--discovery.dns.domain={domain}", "--cluster.bootstrap-timeout=1s",
                    *flags, preexec_fn=server.use)


@pytest.mark.slow
def test_dnsmasq_has_the_addresses_of_nodes_with_the_same_port(folder):
    with NameServer(folder, "--host-record=all.test,127.0.0.1,::1", "--host-record=all.test,127.0.0.2") as server:
        # The second node exits if it has not checked its links to the first one within its timeout.
        with dns_node(folder, server, "all.test") as first, dns_node(
                folder, server, "all.test", "--remoting.bind=127.0.0.2", f"--cluster.discovery-port={first.port}",
                "--cluster.bootstrap-timeout=30s"):
            finds(first, "127.0.0.1", "127.0.0.2", "::1")
            eventually("both nodes are members", lambda: len(members(first)) == 2)
        with dns_node(folder, server, "all.test", "--discovery.dns.ipv6=true") as node:
            finds(node, "::1")


@pytest.mark.slow
def test_dnsmasq_is_chosen_as_the_name_server(folder):
    with NameServer(folder, "--port=5399", "--host-record=all.test,127.0.0.1,::1") as server:
        server.serve({1})
        chosen = f"--discovery.dns.server={server.address}:5399"
        for domain, addresses in (("all.test", ["127.0.0.1", "::1"]), (server.SERVICE, ["127.0.0.1:1"])):
            with dns_node(folder, server, domain, chosen) as node:
                finds(node, *addresses)
        with dns_node(folder, server, "unknown.test", chosen) as node:
            fails(node, "Unknown host")


def test_dnsmasq_has_more_records_than_fit_into_a_datagram(folder):
    with NameServer(folder) as server:
        server.serve(set(range(200, 350)))
        with dns_node(folder, server, server.SERVICE) as node:
            finds(node, *(f"node.orders.test:{port}" for port in server.ports))


def test_a_chosen_dnsmasq_has_more_than_200_addresses_for_a_name(folder):
    addresses = [f"127.1.0.{number}" for number in range(1, 251)]
    with NameServer(folder, *(f"--host-record=all.test,{address}" for address in addresses)) as server, \
            dns_node(folder, server, "all.test", f"--discovery.dns.server={server.address}:53") as node:
        finds(node, *addresses)


def test_an_srv_record_without_a_target_is_no_node(folder):
    with NameServer(folder, f"--srv-host={NameServer.SERVICE}") as server, dns_node(folder, server, server.SERVICE) as node:
        fails(node, "the SRV record names no host")
        server.serve({1})
        finds(node, "node.orders.test:1")


def test_a_refused_query_is_an_error_if_it_is_for_the_version_of_ip_that_the_node_uses(folder):
    # Without a server to forward to, dnsmasq refuses the query for the other version.
    with NameServer(folder, "--address=/four.example/127.0.0.1", "--address=/six.example/::1") as server:
        chosen = f"--discovery.dns.server={server.address}:53"
        with dns_node(folder, server, "four.example", chosen) as node:
            finds(node, "127.0.0.1")
        with dns_node(folder, server, "six.example", chosen) as node:
            fails(node, "six.example: Host name lookup failure")


def test_the_host_of_an_srv_record_is_not_looked_for_in_the_search_domains(folder):
    with NameServer(folder, "--host-record=node.orders.test.other.test,127.0.0.2") as server:
        server.serve({1})
        with one_node(folder, "--discovery.providers=dns", f"--discovery.dns.domain={server.SERVICE}", "--cluster.bootstrap-timeout=1s",
                      f"--discovery.dns.server={server.address}:53", environment={"LOCALDOMAIN": "other.test", "RES_OPTIONS": "ndots:5"}) as node:
            finds(node, "127.0.0.1:1")


@pytest.mark.slow
def test_dnsmasq_does_not_have_a_name_or_refuses_it_or_hangs(folder):
    with NameServer(folder) as server:
        for domain, error in (("unknown.test", "not known"), (server.SERVICE, "Unknown host"),
                              ("refused.example", "Temporary failure")):
            with dns_node(folder, server, domain) as node:
                fails(node, f"{domain}.*{error}")
        server.process.send_signal(signal.SIGSTOP)
        with dns_node(folder, server, "node.orders.test") as node:
            fails(node, "Temporary failure")
            server.process.send_signal(signal.SIGCONT)
            finds(node, "127.0.0.1")

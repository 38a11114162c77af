#!/usr/bin/env python3
"""run.py GOAKTD GOAKTCTL PLUGIN.so: tests discovery with the real consul, kube-apiserver, dnsmasq and avahi-daemon.

A test is skipped if its server is not in PATH. The tests with dnsmasq and avahi require root.
"""
import contextlib
import importlib.util
import itertools
import pathlib
import re
import signal
import tempfile
import time

FOLDER = pathlib.Path(__file__).resolve().parent.parent
spec = importlib.util.spec_from_file_location("discovery", FOLDER / "discovery" / "run.py")
discovery = importlib.util.module_from_spec(spec)
spec.loader.exec_module(discovery)

import certificates  # noqa: E402
import run as daemon  # noqa: E402
from avahi_server import Avahi  # noqa: E402
from consul_server import Consul  # noqa: E402
from kube_server import PODS, KubeServer  # noqa: E402
from name_server import NameServer  # noqa: E402
from run import contains, equal, eventually  # noqa: E402

Cluster, Etcd, check_three_nodes = discovery.Cluster, discovery.Etcd, discovery.check_three_nodes
# A node that the server does not notify of changes waits at least this many seconds between two searches.
MIN_SEARCH_INTERVAL = 7.5


class ListedCluster(Cluster):
    """Nodes that do not publish themselves: the test lists them in the server while they run."""

    def __init__(self, server, folder, *flags, **process):
        super().__init__(folder, 3, *flags)
        self.server, self.process = server, process

    @contextlib.contextmanager
    def start(self, number):
        self.server.add(self.gossip[number])
        with super().start(number, **self.process) as node:
            yield node
        self.server.remove(self.gossip[number])


@contextlib.contextmanager
def one_node(folder, *flags, **process):
    """Starts a node of the system `orders`, whose gossip port is `node.port`."""
    cluster = Cluster(tempfile.mkdtemp(dir=folder), 1, "--system.name=orders", *flags)
    with cluster.start(0, **process) as node:
        node.port = cluster.gossip[0]
        node.ready()
        yield node


def status(node):
    return discovery.providers(node)[0]


def finds(node, *addresses):
    """Waits until the provider works and lists exactly these addresses."""
    wanted = ("active", sorted(addresses))
    try:
        eventually(f"the node finds {addresses}", lambda: ((now := status(node))["state"], sorted(now["addresses"])) == wanted)
    except daemon.Failed as error:
        raise daemon.Failed(f"{error}: {status(node)}") from error


def fails(node, pattern):
    """Waits until the node logs a matching error of its provider, and returns that line of the log."""
    def errors():
        return node.complete_lines("discovery fails, trying again")
    try:
        return eventually(f"the error {pattern!r}", lambda: [line for line in errors() if re.search(pattern, line["error"])])[0]
    except daemon.Failed as error:
        raise daemon.Failed(f"{error}: {errors()}") from error


def check_changes_are_found_at_once(node, server):
    """Two changes in a row are found faster than periodic searches could. A busy machine gets several attempts."""
    ports = itertools.count(100)

    def is_fast():
        begin = time.monotonic()
        for port in itertools.islice(ports, 2):
            server.add(port)
            eventually("the newcomer is found", lambda: f"127.0.0.1:{port}" in status(node)["addresses"])
        return time.monotonic() - begin < MIN_SEARCH_INTERVAL
    eventually("changes are found at once", is_fast)


def test_consul_connects_three_nodes(folder):
    with Consul(folder) as consul:
        check_three_nodes(Cluster(folder, 3, *consul.flags), consul)


def test_consul_has_the_record_of_a_node_while_it_runs(folder):
    with Consul(folder) as consul, one_node(folder, *consul.flags) as node:
        def records():
            return [[each[key] for key in ("ID", "Service", "Tags", "Address", "Port")]
                    for each in consul.call("GET", "agent/services").values()]
        wanted = [[f"127.0.0.1:{node.port}", "orders", ["orders"], "127.0.0.1", node.port]]
        eventually("the node is registered", lambda: records() == wanted)
        consul.stop()
        consul.start()
        eventually("the node is registered again", lambda: records() == wanted)
        node.send(signal.SIGTERM)
        node.ends(0)
        equal("records", records(), [])


def test_consul_lists_the_services_with_the_name_and_the_tag_of_the_system(folder):
    with Consul(folder) as consul, one_node(folder, *consul.flags) as node:
        consul.add(1, Name="payments")
        consul.add(2, Tags=["payments"])
        consul.add(3, Address="::1")
        consul.call("PUT", "catalog/register", {
            "Node": "other", "Address": "127.0.0.4", "Service": {"Service": "orders", "Tags": ["orders"], "Port": 4}})
        finds(node, f"127.0.0.1:{node.port}", "[::1]:3", "127.0.0.4:4")


def test_consul_reports_newcomers_at_once(folder):
    with Consul(folder) as consul, one_node(folder, *consul.flags) as node:
        check_changes_are_found_at_once(node, consul)


def test_consul_that_hangs_is_an_error_until_it_responds_again(folder):
    with Consul(folder) as consul, one_node(folder, *consul.flags, "--discovery.consul.timeout=2s") as node:
        consul.process.send_signal(signal.SIGSTOP)
        fails(node, "timed out")
        consul.process.send_signal(signal.SIGCONT)
        finds(node, f"127.0.0.1:{node.port}")


def test_consul_requires_rights_for_the_service_and_for_nodes(folder):
    tokens = {"master": Consul.ADMIN_TOKEN, "agent": Consul.ADMIN_TOKEN}
    with Consul(folder, primary_datacenter="dc1", acl={"enabled": True, "default_policy": "deny", "tokens": tokens}) as consul:
        service, nodes = 'service "orders" { policy = "write" }\n', 'node_prefix "" { policy = "read" }\n'
        for token, error in (("unknown-token", "403 .*ACL not found"),
                             (consul.create_token("nodes", nodes), "403 Permission denied"),
                             (consul.create_token("service", service), "has no nodes, not even this one")):
            with one_node(folder, *consul.flags, f"--discovery.consul.token={token}") as node:
                contains("hint", fails(node, error)["hint"], "discovery.consul.token")
                equal("the token in the log", token in node.log(), False)
                node.send(signal.SIGTERM)
                node.ends(0)
        with one_node(folder, *consul.flags, f"--discovery.consul.token={consul.create_token('both', service + nodes)}") as node:
            finds(node, f"127.0.0.1:{node.port}")


def test_consul_and_the_node_verify_the_certificates_of_each_other(folder):
    (server, server_key), (client, client_key) = (certificates.make(folder, name) for name in ("server", "client"))
    [port] = daemon.free_ports(1)
    flags = ("--discovery.providers=consul", f"--discovery.consul.address=https://127.0.0.1:{port}", "--cluster.bootstrap-timeout=1s")
    authority = f"--discovery.consul.tls.ca={server}"
    identity = (f"--discovery.consul.tls.cert={client}", f"--discovery.consul.tls.key={client_key}")
    with Consul(folder, port, cert_file=server, key_file=server_key, ca_file=client, verify_incoming_https=True):
        with one_node(folder, *flags, *identity) as node:
            fails(node, "certificate")
        with one_node(folder, *flags, authority) as node:
            fails(node, "certificate")
        with one_node(folder, *flags, authority, *identity) as node:
            finds(node, f"127.0.0.1:{node.port}")


def test_consul_searches_another_data_center(folder):
    with Consul(folder, datacenter="west") as west, Consul(folder, datacenter="east", retry_join_wan=[west.wan_address]) as east:
        west.add(1)
        east.add(2)
        with one_node(folder, *east.flags, "--discovery.consul.datacenter=west") as node:
            finds(node, "127.0.0.1:1")


def test_consul_leaves_out_failing_nodes_on_request(folder):
    with Consul(folder) as consul:
        consul.add(1, Check={"TTL": "1h", "Status": "critical"})
        for only_passing, more in (("false", ["127.0.0.1:1"]), ("true", [])):
            with one_node(folder, *consul.flags, f"--discovery.consul.only-passing={only_passing}",
                          "--discovery.consul.allow-stale=true", "--cluster.bootstrap-timeout=1s") as node:
                finds(node, f"127.0.0.1:{node.port}", *more)
                node.send(signal.SIGTERM)
                node.ends(0)


def test_consul_agents_replace_those_that_are_down_or_hang(folder):
    with Consul(folder) as first, Consul(folder) as second, one_node(
            folder, "--discovery.providers=consul", "--discovery.consul.timeout=2s",
            f"--discovery.consul.address=127.0.0.1:1, {first.address},{second.address}") as node:
        second.add(2)
        finds(node, f"127.0.0.1:{node.port}")
        first.process.send_signal(signal.SIGSTOP)
        finds(node, f"127.0.0.1:{node.port}", "127.0.0.1:2")
        node.send(signal.SIGTERM)
        node.ends(0)
        equal("records", list(second.call("GET", "agent/services")), ["node-2"])


def test_kubernetes_lists_the_endpoint_slices_of_a_service(folder):
    with KubeServer(folder, Etcd(folder)) as server:
        def add_slice(name, service, family, conditions):
            server.call("POST", "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices", {
                "metadata": {"name": name, "labels": {"kubernetes.io/service-name": service}}, "addressType": family,
                "ports": [{"name": "http", "port": 80}, {"name": "discovery-port", "port": 1}],
                "endpoints": [{"addresses": [ip], "conditions": each} for ip, each in conditions.items()]})
        # Slices cannot have loopback addresses; these are reserved for documentation.
        add_slice("a", "orders", "IPv4", {"203.0.113.1": {"ready": False}, "203.0.113.2": {"terminating": True}})
        add_slice("b", "orders", "IPv6", {"2001:db8::1": {}})
        add_slice("c", "payments", "IPv4", {"203.0.113.3": {}})
        flags = [flag for flag in server.flags if "pod-labels" not in flag]
        with one_node(folder, *flags, "--discovery.kubernetes.service=orders", "--discovery.kubernetes.ip-family=ipv4",
                      "--cluster.bootstrap-timeout=1s") as node:
            contains("hint", fails(node, "403")["hint"], "endpointslices")
            server.allow_discovery("discovery.k8s.io", "endpointslices")
            finds(node, "203.0.113.1:1")


def test_kubernetes_connects_three_nodes(folder):
    with KubeServer(folder, Etcd(folder)) as server:
        server.allow_discovery()
        check_three_nodes(ListedCluster(server, folder, *server.flags), server)


def test_kubernetes_lists_running_pods_with_an_address_and_the_named_port_on_all_pages(folder):
    with KubeServer(folder, Etcd(folder)) as server:
        server.allow_discovery()
        # Pods are listed in the order of their names, so these fill the first page, except for one place.
        for port in range(1000, 1499):
            server.add(port, port_name="http")
        server.add(20, conditions=[{"type": "Ready", "status": "True"}])
        server.add(21, conditions=[{"type": "Ready", "status": "False"}])
        server.add(22, podIPs=[{"ip": "127.0.0.1"}, {"ip": "::1"}])
        server.add(23, podIP="::1")
        server.add(24, podIP=None)
        server.add(25, phase="Pending")
        server.add(26, phase="Failed")
        server.add(27, app="payments")
        server.add(28)
        # The finalizer keeps the pod in the state Terminating.
        server.call("PATCH", f"{PODS}/node-28", {"metadata": {"finalizers": ["goakt.test/hold"]}})
        server.remove(28)
        with one_node(folder, *server.flags) as node:
            finds(node, "127.0.0.1:20", "127.0.0.1:21", "127.0.0.1:22", "[::1]:23")
        with one_node(folder, *server.flags, "--discovery.kubernetes.ip-family=ipv6", "--cluster.bootstrap-timeout=1s",
                      f"--discovery.kubernetes.api-server=127.0.0.1:1,{server.url}") as node:
            finds(node, "[::1]:22", "[::1]:23")


def test_kubernetes_without_any_pod_delays_the_start_and_reports_newcomers_at_once(folder):
    with KubeServer(folder, Etcd(folder)) as server:
        server.allow_discovery()
        with one_node(folder, *server.flags, "--cluster.bootstrap-timeout=3s") as node:
            # The node logs this only if it has searched until the timeout.
            node.said("no other node was found; this node continues alone and searches on")
            finds(node)
            check_changes_are_found_at_once(node, server)


def test_kubernetes_changes_the_rights_the_token_and_the_authority_while_the_node_runs(folder):
    with KubeServer(folder, Etcd(folder)) as server, one_node(folder, *server.flags, "--cluster.bootstrap-timeout=1s") as node:
        server.add(node.port)
        contains("hint", fails(node, "403 pods is forbidden")["hint"], "bind a role")
        server.allow_discovery()
        finds(node, f"127.0.0.1:{node.port}")

        server.revoke_token()
        fails(node, "401 Unauthorized")
        server.write_token()
        finds(node, f"127.0.0.1:{node.port}")

        server.stop()
        certificates.make(server.folder, "server")
        server.start()
        fails(node, "certificate")
        server.write_authority()
        finds(node, f"127.0.0.1:{node.port}")


def test_kubernetes_accepts_the_manifests_of_the_documentation(folder):
    with KubeServer(folder, Etcd(folder)) as server:
        for manifest in (FOLDER.parent.parent / "docs/kubernetes/cluster.yaml").read_text(encoding="utf-8").split("\n---\n"):
            server.create(manifest)
        server.write_token("goaktd")
        with one_node(folder, *server.flags, "--cluster.bootstrap-timeout=1s") as node:
            check_changes_are_found_at_once(node, server)


def dns_node(folder, server, domain, *flags):
    return one_node(folder, "--discovery.providers=dns", f"--discovery.dns.domain={domain}", "--cluster.bootstrap-timeout=1s",
                    *flags, preexec_fn=server.use)


def test_dnsmasq_connects_three_nodes(folder):
    with NameServer(folder) as server:
        check_three_nodes(ListedCluster(server, folder, "--discovery.providers=dns", f"--discovery.dns.domain={server.SERVICE}",
                                        preexec_fn=server.use), server, "node.orders.test")


def test_dnsmasq_has_the_addresses_of_nodes_with_the_same_port(folder):
    with NameServer(folder, "--host-record=all.test,127.0.0.1,::1", "--host-record=all.test,127.0.0.2") as server:
        with dns_node(folder, server, "all.test") as first, dns_node(
                folder, server, "all.test", "--remoting.bind=127.0.0.2", f"--cluster.discovery-port={first.port}"):
            finds(first, "127.0.0.1", "127.0.0.2", "::1")
            eventually("both nodes are members", lambda: len(discovery.clusters.members(first)) == 2)
        with dns_node(folder, server, "all.test", "--discovery.dns.ipv6=true") as node:
            finds(node, "::1")


def test_dnsmasq_is_chosen_as_the_name_server(folder):
    with NameServer(folder, "--port=5399", "--host-record=all.test,127.0.0.1,::1") as server:
        server.add(1)
        chosen = f"--discovery.dns.server={server.address}:5399"
        for domain, addresses in (("all.test", ["127.0.0.1", "::1"]), (server.SERVICE, ["127.0.0.1:1"])):
            with dns_node(folder, server, domain, chosen) as node:
                finds(node, *addresses)
        for flag, error in ((chosen, "Unknown host"), ("--discovery.dns.server=ns.test", "not an IPv4 address")):
            with dns_node(folder, server, "unknown.test", flag) as node:
                fails(node, error)


def test_dnsmasq_has_more_records_than_fit_into_a_datagram(folder):
    with NameServer(folder) as server:
        server.serve(set(range(200, 350)))
        with dns_node(folder, server, server.SERVICE) as node:
            finds(node, *(f"node.orders.test:{port}" for port in server.ports))


def test_dnsmasq_does_not_have_a_name_or_refuses_it_or_hangs(folder):
    with NameServer(folder) as server:
        for domain, error in (("unknown.test", "not known"), (server.SERVICE, "Unknown host"), ("refused.example", "Temporary failure")):
            with dns_node(folder, server, domain) as node:
                fails(node, f"{domain}.*{error}")
        server.process.send_signal(signal.SIGSTOP)
        with dns_node(folder, server, "node.orders.test") as node:
            fails(node, "Temporary failure")
            server.process.send_signal(signal.SIGCONT)
            finds(node, "127.0.0.1")


def mdns_flags(avahi):
    return "--discovery.providers=mdns", f"--remoting.bind={avahi.local.address}", "--remoting.insecure=true"


def test_avahi_shares_its_port_with_three_nodes(folder):
    with Avahi(folder) as avahi:
        avahi.start(avahi.local)
        cluster = Cluster(folder, 3, *mdns_flags(avahi))
        cluster.id = lambda number: f"{avahi.local.address}:{cluster.peers[number]}"
        check_three_nodes(cluster, host=avahi.local.address)


def test_avahi_finds_a_node_until_it_stops(folder):
    with Avahi(folder) as avahi, one_node(folder, *mdns_flags(avahi)) as node:
        address = f"{avahi.local.address}:{node.port}"
        finds(node, address)
        # The next announcement is a minute away, so the node must respond to the questions of avahi.
        avahi.start(avahi.remote)
        equal("services", eventually("avahi finds the node", avahi.services, 30),
              {address: {"txtv=0", "lo=1", "la=2", "cluster=orders"}})
        node.send(signal.SIGTERM)
        node.ends(0)
        # Without the goodbye, the records would remain for three minutes.
        eventually("avahi removes the node", lambda: not avahi.services())


def test_avahi_publishes_nodes_of_two_systems_with_ipv4_and_ipv6(folder):
    with Avahi(folder) as avahi:
        avahi.start(avahi.remote)
        avahi.add(1, avahi.remote.address)
        avahi.add(2, "fd00::2")
        avahi.add(3, avahi.remote.address, "payments")
        for ipv6, more in (("false", []), ("true", ["[fd00::2]:2"])):
            with one_node(folder, *mdns_flags(avahi), f"--discovery.mdns.ipv6={ipv6}") as node:
                finds(node, f"{avahi.local.address}:{node.port}", f"{avahi.remote.address}:1", *more)


if __name__ == "__main__":
    daemon.run_tests(globals(), "goakt-servers-")

"""Tests discovery with a real Consul."""
import json
import os
import re
import signal
import subprocess

import pytest

from support import build
from support.certificates import make_loopback_certificate
from support.consul import Consul, ConsulAgent
from support.discovery import check_changes_are_found_at_once, fails, finds, one_node, status
from support.discovery_services import ConsulService
from support.ports import free_ports
from support.services import page_block
from support.waiting import DEADLINE, eventually

pytestmark = pytest.mark.conda


def test_the_commands_of_the_page_start_and_check_a_cluster(folder):
    def environment(number):
        return {"PATH": f"{build.goaktd().parent}:{os.environ['PATH']}", "HOME": str(folder), "STATE_DIRECTORY": str(folder / f"data-{number}"),
                "GOAKTD_CONFIG": str(folder / "goaktd.toml"), "GOAKTD_NODE_NAME": f"n{number}", "GOAKTD_ADMIN_LISTEN": "",
                "GOAKTD_ADMIN_SOCKET": f"{folder}/{number}.sock", "GOAKTCTL_ENDPOINTS": f"unix://{folder}/{number}.sock",
                **{f"GOAKTD_{key}_PORT": str(port) for key, port in zip(("REMOTING", "CLUSTER_PEERS", "CLUSTER_DISCOVERY"), ports[3 * number:])}}

    def run(heading):
        result = subprocess.run(["sh", "-ec", page_block("all", heading, "sh")], cwd=folder, env=environment(0), capture_output=True,
                                text=True, timeout=DEADLINE, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    ports = free_ports(9)
    with ConsulService(folder, "Discovery") as consul:
        consul.names.update({"/etc/goaktd/node": folder / "node", "10.0.0.1": "127.0.0.1"})
        run("The certificate")
        (folder / "goaktd.toml").write_text(consul.block("Discovery", "toml"), encoding="utf-8")
        for number in range(3):
            with open(folder / f"{number}.log", "wb") as log:
                subprocess.Popen(["sh", "-ec", consul.block("Starting the nodes", "sh")], cwd=folder, stdout=log, stderr=log,
                                 env={**environment(number), "GOAKTD_CLUSTER_BOOTSTRAP_TIMEOUT": f"{DEADLINE}s"})
        eventually("three members", lambda: len(re.findall(r"^n\d\b.* active ", run("Checking the cluster"), re.M)) == 3)


def test_consul_has_the_record_of_a_node_while_it_runs(folder):
    with Consul(folder) as consul, one_node(folder, *consul.flags) as node:
        def records():
            return [[each[key] for key in ("ID", "Service", "Tags", "Address", "Port")]
                    for each in consul.call("GET", "agent/services").values()]
        wanted = [[f"orders@127.0.0.1:{node.port}", "orders", ["orders"], "127.0.0.1", node.port]]
        eventually("the node is registered", lambda: records() == wanted)
        consul.stop()
        consul.start()
        consul.wait_until_ready()
        eventually("the node is registered again", lambda: records() == wanted)
        node.stop()
        assert records() == []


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
                             (consul.create_token("service", service), "does not list it")):
            with one_node(folder, *consul.flags, f"--discovery.consul.token={token}") as node:
                assert "discovery.consul.token" in fails(node, error)["hint"]
                assert token not in node.log(), "the token in the log"
                node.stop()
        with one_node(folder, *consul.flags, f"--discovery.consul.token={consul.create_token('both', service + nodes)}") as node:
            finds(node, f"127.0.0.1:{node.port}")


def test_consul_that_lists_other_nodes_but_not_this_one_is_an_error(folder):
    tokens = {"master": Consul.ADMIN_TOKEN, "agent": Consul.ADMIN_TOKEN}
    with Consul(folder, primary_datacenter="dc1", acl={"enabled": True, "default_policy": "deny", "tokens": tokens}) as consul:
        token = consul.create_token("other", 'service "orders" { policy = "write" }\nnode "other" { policy = "read" }')
        consul.call("PUT", "catalog/register", {
            "Node": "other", "Address": "127.0.0.4", "Service": {"Service": "orders", "Tags": ["orders"], "Port": 4}})
        with one_node(folder, *consul.flags, f"--discovery.consul.token={token}") as node:
            fails(node, "does not list it")
            assert status(node)["addresses"] == ["127.0.0.4:4"]


def test_consul_and_the_node_verify_the_certificates_of_each_other(folder):
    (server, server_key), (client, client_key) = (make_loopback_certificate(folder, name) for name in ("server", "client"))
    [port] = free_ports(1)
    flags = ("--discovery.providers=consul", f"--discovery.consul.address=https://127.0.0.1:{port}", "--cluster.bootstrap-timeout=1s")
    authority = f"--discovery.consul.tls.ca={server}"
    identity = (f"--discovery.consul.tls.cert={client}", f"--discovery.consul.tls.key={client_key}")
    with Consul(folder, port, cert_file=str(server), key_file=str(server_key), ca_file=str(client), verify_incoming_https=True):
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
                          "--cluster.bootstrap-timeout=1s") as node:
                finds(node, f"127.0.0.1:{node.port}", *more)
                node.stop()


def test_the_maintenance_mode_of_consul_is_named_as_the_reason_why_a_node_is_left_out(folder):
    with Consul(folder) as consul, one_node(folder, *consul.flags, "--discovery.consul.only-passing=true") as node:
        finds(node, f"127.0.0.1:{node.port}")
        consul.call("PUT", "agent/maintenance?enable=true")
        assert "only-passing" in fails(node, 'the check "Node Maintenance Mode" fails')["hint"]
        consul.call("PUT", "agent/maintenance?enable=false")
        finds(node, f"127.0.0.1:{node.port}")
        assert "token" not in node.log()


def test_a_node_keeps_its_check_passing_although_the_agent_cannot_reach_it(folder):
    tokens = {"master": Consul.ADMIN_TOKEN, "agent": Consul.ADMIN_TOKEN}
    with Consul(folder, primary_datacenter="dc1", acl={"enabled": True, "default_policy": "deny", "tokens": tokens}) as consul:
        token = consul.create_token("orders", 'service "orders" { policy = "write" }\nnode_prefix "" { policy = "read" }')
        with one_node(folder, *consul.flags, f"--discovery.consul.token={token}", "--remoting.bind=127.0.0.1",
                      "--remoting.advertise=127.0.0.9") as node:
            def states():
                return [check["Status"] for check in consul.call("GET", "agent/checks").values()]
            finds(node, f"127.0.0.9:{node.port}")
            consul.call("PUT", f"agent/check/fail/service:orders@127.0.0.9:{node.port}")
            eventually("the node renews its check", lambda: states() == ["passing"])


def test_consul_agents_replace_those_that_are_down_or_hang(folder):
    with Consul(folder) as first, Consul(folder) as second, one_node(
            folder, "--discovery.providers=consul", "--discovery.consul.timeout=2s",
            f"--discovery.consul.address=127.0.0.1:1, {first.address},{second.address}") as node:
        second.add(2)
        finds(node, f"127.0.0.1:{node.port}")
        assert list(first.call("GET", "agent/services")) == [f"orders@127.0.0.1:{node.port}"]
        first.process.send_signal(signal.SIGSTOP)
        finds(node, f"127.0.0.1:{node.port}", "127.0.0.1:2")
        node.stop()
        assert list(second.call("GET", "agent/services")) == ["node-2"]


def test_the_rate_limit_of_an_agent_is_an_error_that_ends_by_itself(folder):
    def limit(**limits):
        (agent.folder / "limits.json").write_text(json.dumps({"limits": limits}), encoding="utf-8")
        agent.call("PUT", "agent/reload")

    with Consul(folder) as server, ConsulAgent(folder / "agent", "-bind=127.0.0.1", f"-data-dir={folder}/agent/data",
                                               f"-retry-join=127.0.0.1:{server.ports['serf_lan']}") as agent, \
            one_node(folder, "--discovery.providers=consul", f"--discovery.consul.address={agent.address}") as node:
        own = f"127.0.0.1:{node.port}"
        finds(node, own)
        limit(rpc_rate=0.001, rpc_max_burst=1)
        # The change ends the blocking query of the node.
        server.add(1)
        assert "limits" in fails(node, "429 a limit on requests is exceeded")["hint"]
        assert own in status(node)["addresses"] and len(server.call("GET", "health/service/orders")) == 2
        limit(rpc_rate=-1)
        finds(node, own, "127.0.0.1:1")

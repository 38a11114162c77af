"""Tests nodes that find each other through servers.

Consul and Kubernetes are imitated here; the other files test_discovery_*.py use the real ones.
"""
import http.server
import json
import pathlib
import signal
import socket
import threading
import time
import urllib.parse

import pytest

from support import nats_accounts
from support.admin import metric
from support.cluster import wait_for_members
from support.discovery import DiscoveringCluster, check_three_nodes, fails, one_node, providers
from support.etcd import Etcd
from support.findings import check_says_healthy
from support.nats import Nats
from support.node import run_goaktd
from support.ports import free_ports, listens
from support.waiting import becomes, eventually, invariant


def test_nodes_can_start_before_nats(folder):
    server = Nats(folder)
    cluster = DiscoveringCluster(folder, 2, "--discovery.providers=nats", f"--nats.servers={server.url}",
                                 "--cluster.bootstrap-timeout=1s")
    with cluster.start(0) as first, cluster.start(1) as second:
        for node in (first, second):
            node.ready().said("discovery failed, retrying")
        with server:
            wait_for_members(first, [cluster.id(0), cluster.id(1)])


def test_a_credentials_file_for_nats_can_be_replaced_while_the_node_runs(folder):
    operator, account, stranger, user = (nats_accounts.Key(folder / f"{number}.key", role) for number, role in enumerate(
        ("operator", "account", "account", "user")))
    (folder / "nats.conf").write_text(nats_accounts.server_settings(operator, account), encoding="ascii")
    file = folder / "node.creds"
    file.write_text(nats_accounts.credentials(stranger, user), encoding="ascii")
    with Nats(folder, "-c", folder / "nats.conf") as server:
        cluster = DiscoveringCluster(folder, 2, "--discovery.providers=nats", f"--nats.servers={server.url}",
                                     f"--nats.credentials={file}", "--cluster.bootstrap-timeout=1s")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            eventually("the user is rejected", lambda: "authorization" in providers(first)[0].get("lastError", "").lower())
            file.write_text(nats_accounts.credentials(account, user), encoding="ascii")
            wait_for_members(first, [cluster.id(0), cluster.id(1)])
            assert user.seed not in first.log(), "the key in the log"


@pytest.mark.slow
def test_nodes_of_one_machine_find_each_other_by_broadcasts(folder):
    port = free_ports(1)[0]
    check_three_nodes(DiscoveringCluster(folder, 3, "--discovery.providers=selfmanaged", "--discovery.selfmanaged.address=127.0.0.1",
                                         f"--discovery.selfmanaged.port={port}", "--discovery.selfmanaged.interval=1s"))


def recorded(service, name):
    """Returns the status and the body with which a real server has responded."""
    path = pathlib.Path(__file__).parents[1] / f"golden/discovery/{service}.jsonl"
    [found] = [each for each in map(json.loads, path.read_text(encoding="utf-8").splitlines()) if each["name"] == name]
    return found["status"], found["body"]


def pod_list(ports):
    """The recorded list, with a copy of its first pod for each gossip port on loopback."""
    status, listed = recorded("kubernetes", "list")
    pod = listed["items"][0]
    pod["status"].update(podIP="127.0.0.1", podIPs=[{"ip": "127.0.0.1"}])
    return status, listed | {"items": [pod | {"spec": {"containers": [{"ports": [{"name": "gossip", "containerPort": port}]}]}} for port in ports]}


class RecordedServer:
    """Responds like the HTTP API of a real server, in the form of its recorded responses."""

    def __init__(self, respond):
        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def log_message(self, *_):
                pass

            def do_GET(self):
                url = urllib.parse.urlsplit(self.path)
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                status, document = respond(self.command, urllib.parse.unquote(url.path),
                                           dict(urllib.parse.parse_qsl(url.query)), body, self.headers)
                text = (document if isinstance(document, str) else json.dumps(document)).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(text)))
                self.send_header("X-Consul-Index", "7")
                self.end_headers()
                self.wfile.write(text)

            do_PUT = do_POST = do_GET

        class Server(http.server.ThreadingHTTPServer):
            def handle_error(self, *_):
                """A node that stops closes its connections."""

        self.make = lambda port: Server(("127.0.0.1", port), Handler)
        self.server = None
        self.port = 0
        self.start()
        self.url = f"http://127.0.0.1:{self.port}"

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        self.server = self.make(self.port)
        self.port = self.server.server_port
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def stop(self):
        self.server.shutdown()
        self.server.server_close()


def test_nodes_find_each_other_through_consul(folder):
    services = {}

    def respond(method, path, query, body, _):
        name = path.rsplit("/", 1)[1]
        if method == "PUT" and name == "register":
            service = json.loads(body)
            services[service["ID"]] = service
            return recorded("consul", "registration by GoAkt")
        if path.startswith("/v1/agent/check/pass/service:"):
            return (200, "") if name.removeprefix("service:") in services else recorded("consul", "unknown check")
        if method == "PUT":
            services.pop(name, None)
            return 200, ""
        time.sleep(0.2 if "index" in query else 0)
        status, [entry, _] = recorded("consul", "two nodes")
        return status, [entry | {"Service": entry["Service"] | each} for each in list(services.values())
                        if each["Name"] == name and query["tag"] in each["Tags"] and listens(each["Port"])]

    with RecordedServer(respond) as consul:
        cluster = DiscoveringCluster(folder, 3, "--system.name=Orders", "--discovery.providers=consul",
                                     f"--discovery.consul.address={consul.url}")
        check_three_nodes(cluster, consul)
        services.clear()
        with cluster.start(0) as node:
            node.said("goaktd ready", 2)
            services.clear()
            eventually("the node is registered again", lambda: services)
            node.stop()
            assert services == {}


def test_nodes_find_each_other_through_kubernetes(folder):
    ports = []

    def respond(_, path, query, *__):
        if (path, query["labelSelector"]) != ("/api/v1/namespaces/shop/pods", "app=orders"):
            return 400, {"kind": "Status", "message": "wrong request"}
        time.sleep(0.2 if "watch" in query else 0)
        return pod_list(filter(listens, ports))

    with RecordedServer(respond) as server:
        flags = ("--discovery.providers=kubernetes", f"--discovery.kubernetes.api-server={server.url}",
                 "--discovery.kubernetes.pod-labels=app=orders", "--discovery.kubernetes.namespace=shop",
                 "--discovery.kubernetes.discovery-port-name=gossip")
        with DiscoveringCluster(folder, 1, *flags, "--cluster.bootstrap-timeout=1s").start(0) as node:
            # Without any pod, not even its own, the node waits until the timeout.
            node.said("no other node was found; this node continues alone and keeps searching")
        node.log_path.unlink()
        cluster = DiscoveringCluster(folder, 3, *flags)
        ports.extend(cluster.gossip)
        check_three_nodes(cluster, server)


def test_discovery_does_not_read_the_registry_in_the_same_etcd(folder, etcd):
    cluster = DiscoveringCluster(folder, 1, *etcd.store_flags, "--discovery.providers=etcd",
                                 f"--etcd.endpoints={etcd.endpoint}", "--demo.kinds=true")
    with cluster.start(0) as node:
        node.ready().ctl("spawn", "sum", "--kind", "demo.counter")
        assert etcd.keys("goakt/") == [f"127.0.0.1:{cluster.gossip[0]}"], "what nodes of GoAkt and ours take for seeds"
        assert etcd.actor_names() == ["sum"]


def test_etcd_says_that_its_address_is_not_in_its_whitelist(folder):
    with Etcd(folder, "--host-whitelist=etcd.test") as etcd, \
            one_node(folder, "--discovery.providers=etcd", f"--etcd.endpoints={etcd.endpoint}", "--cluster.bootstrap-timeout=1s") as node:
        fails(node, "the Host header was unrecognized")


def test_nodes_write_their_records_again_after_etcd_has_lost_them(folder, etcd):
    cluster = DiscoveringCluster(folder, 2, "--system.name=Orders", "--discovery.providers=etcd",
                                 f"--etcd.endpoints={etcd.endpoint}", "--cluster.etcd.ttl=3s")
    gossip = sorted(f"127.0.0.1:{port}" for port in cluster.gossip)
    gossip_of_first = f"127.0.0.1:{cluster.gossip[0]}"
    with cluster.start(0) as first, cluster.start(1) as second:
        for node in (first, second):
            node.ready()
            wait_for_members(node, [cluster.id(number) for number in range(2)])
        assert etcd.records() == [line for address in gossip for line in (f"Orders/{address}", address)]

        # Gossip may have introduced the nodes before the first one has looked again.
        def found():
            [provider] = providers(first)
            return [provider["name"], provider["state"], sorted(provider["addresses"])]
        eventually("both nodes", lambda: found() == ["etcd", "active", gossip])
        becomes(lambda: [metric(first, f'goakt_discovery_{name}{{provider="etcd"}}') for name in ("up", "addresses")], [1, 2])
        check_says_healthy(first)
        etcd.lose_data()
        eventually("new records", lambda: len(etcd.records("Orders/")) == 4)
        etcd.put("Orders/settings", "not a node")
        second.stop()
        eventually("the record of the node that has left",
                   lambda: etcd.records("Orders/") == ["Orders/" + gossip_of_first, gossip_of_first, "Orders/settings", "not a node"])
        eventually("other keys are ignored", lambda: providers(first)[0]["addresses"] == [gossip_of_first])


def test_a_node_does_not_take_the_record_of_a_predecessor_in_etcd_for_its_own(folder, etcd):
    with one_node(folder, "--discovery.providers=etcd", f"--etcd.endpoints={etcd.endpoint}") as node:
        address = f"127.0.0.1:{node.port}"
        # Such a record appears when etcd is restored from a snapshot. It does not have the node's lease.
        etcd.put(f"orders/{address}", address)
        eventually("the node has written its record again",
                   lambda: json.loads(etcd.ctl("get", f"orders/{address}", "-w", "json").stdout)["kvs"][0]["lease"])


def test_a_node_starts_without_etcd_and_joins_the_others_later(folder):
    etcd = Etcd(folder)
    cluster = DiscoveringCluster(folder, 2, "--discovery.providers=etcd", f"--etcd.endpoints={etcd.endpoint}",
                                 "--cluster.bootstrap-timeout=1s")
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0) as first, cluster.start(1) as second:
        for node, id in zip((first, second), ids):
            node.ready()
            node.said("no other node was found; this node continues alone and keeps searching")
            wait_for_members(node, [id])
        assert "cannot connect" in first.said("discovery failed, retrying")[0]["error"]
        [provider] = providers(first)
        assert [provider["state"], "failingSince" in provider, "publishedSince" in provider] == ["failing", True, False]
        assert "etcd has failed since" in first.ctl("cluster", "check", "--fail-on", "warning", code=11)
        assert "cannot connect" in first.ctl("cluster", "discovery")
        etcd.start()
        for node in (first, second):
            node.said("discovery works again")
            wait_for_members(node, ids)


class HangingServer:
    """Accepts connections and never responds."""

    def __init__(self):
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.address = "127.0.0.1:%d" % self.socket.getsockname()[1]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()


@pytest.mark.slow
def test_the_status_says_what_is_wrong_with_each_server_and_a_reload_corrects_it(folder, etcd):
    token = folder / "token"
    token.write_text("expired", encoding="ascii")

    def garbage(*_):
        return 200, "garbage"

    def kubernetes(_, __, query, ___, headers):
        if headers["Authorization"] != "Bearer fresh":
            return recorded("kubernetes", "wrong token")
        time.sleep(0.2 if "watch" in query else 0)
        return pod_list([])

    config = folder / "node.toml"

    def configure(etcd, nats_password):
        config.write_text(f'[discovery]\netcd.connection.endpoints = ["{etcd}"]\n[nats]\npassword = "{nats_password}"\n', encoding="utf-8")

    with RecordedServer(garbage) as broken, RecordedServer(kubernetes) as api, HangingServer() as hanging, \
            Nats(folder, password="right") as nats:
        configure(broken.url, "wrong")
        cluster = DiscoveringCluster(folder, 1, "-c", str(config), "--discovery.providers=static,etcd,consul,kubernetes,nats",
                                     f"--discovery.consul.address={hanging.address}", "--discovery.consul.timeout=1s",
                          f"--discovery.kubernetes.api-server={api.url}", f"--discovery.kubernetes.account-folder={folder}",
                                     "--discovery.kubernetes.pod-labels=app=orders", "--discovery.kubernetes.namespace=shop",
                                     f"--nats.servers={nats.url}", "--nats.username=goakt",
                                     "--cluster.bootstrap-timeout=1s")

        def problems(node):
            failing = [each for each in providers(node) if each["state"] == "failing"]
            invariant(all("failingSince" in each for each in failing), failing)
            return {each["name"]: each["lastError"] for each in failing}

        with cluster.start(0) as node:
            node.ready()
            found = eventually("four problems", lambda: len(each := problems(node)) == 4 and each)
            assert "not a JSON object" in found["etcd"]
            assert "the request timed out" in found["consul"]
            assert "401 Unauthorized" in found["kubernetes"]
            assert "authorization" in found["nats"].lower()
            token.write_text("fresh", encoding="ascii")
            eventually("the new token is used", lambda: "kubernetes" not in problems(node))
            configure(etcd.endpoint, "right")
            node.send(signal.SIGHUP)
            assert node.said("configuration reloaded")[0]["changed"] == "discovery.etcd.connection,nats.password"
            eventually("only one problem is left", lambda: list(problems(node)) == ["consul"])
            assert [word for word in ("wrong", "right", "expired") if f'"{word}' in node.log()] == [], "secrets in the log"


@pytest.mark.slow
def test_two_clusters_with_one_subject_remain_separate(folder):
    with Nats(folder, password="secret") as server:
        cluster = DiscoveringCluster(folder, 3, "--discovery.providers=nats", f"--nats.servers={server.url}",
                          "--nats.username=goakt", "--nats.password=secret", "--discovery.nats.subject=nodes")
        ids = [cluster.id(number) for number in range(3)]
        with cluster.start(0) as first, cluster.start(1) as second, cluster.start(2, "--system.name=other") as stranger:
            for node in (first, second, stranger):
                node.ready()
            wait_for_members(first, ids[:2])
            stranger.said("gossip of another node rejected")
            wait_for_members(stranger, ids[2:])
            wait_for_members(first, ids[:2])


@pytest.mark.slow
def test_a_check_tries_the_servers(folder, etcd):
    with Nats(folder, password="secret") as nats:

        def check(password):
            return run_goaktd(
                "config", "check", "--connect", "--cluster", "--discovery.providers=etcd,nats,static",
                f"--nats.servers={nats.url}",
                "--nats.username=goakt", f"--nats.password={password}",
                *etcd.store_flags, f"--data.dir={folder}/data", cwd=folder)

        eventually("all servers work", lambda: check("secret").returncode == 0)
        assert etcd.records() == []
        wrong = check("wrong")
        assert wrong.returncode == 69
        assert "discovery.nats: " in wrong.stderr
        etcd.stop()
        assert "discovery.etcd: " in check("secret").stderr, "both uses of etcd"
        assert "cluster.etcd: " in check("secret").stderr, "both uses of etcd"

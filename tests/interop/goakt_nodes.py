#!/usr/bin/env python3
"""goakt_nodes.py GOAKTD GOAKTCTL PLUGIN.so: tests remoting between goaktd and a GoAkt (Go) node, in both directions and
with each compression. GOAKT_PEER, or else GOAKT_BUILT_PEER, is the program of the Go node (see goakt-peer/); without
it, the test is skipped.

Every wait has a deadline, so the result does not depend on the speed of the machine.
"""
import importlib.util
import json
import os
import pathlib
import queue
import signal
import subprocess
import sys
import threading
import time

INTEGRATION = pathlib.Path(__file__).resolve().parent.parent / "integration"
sys.path.insert(0, str(INTEGRATION / "daemon"))
import run as daemon  # noqa: E402
from run import Failed, Node, contains, equal, eventually, free_ports  # noqa: E402

spec = importlib.util.spec_from_file_location("servers", INTEGRATION / "discovery" / "run.py")
servers = importlib.util.module_from_spec(spec)
spec.loader.exec_module(servers)
from consul_server import Consul  # noqa: E402
from kube_server import KubeServer  # noqa: E402

PEER = os.environ.get("GOAKT_PEER") or os.environ.get("GOAKT_BUILT_PEER", "")


class Peer:
    """The Go node. A thread reads its events."""

    def __init__(self, *flags, environment=None, **process):
        self.process = subprocess.Popen([PEER, *flags], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                        env={**os.environ, **(environment or {})}, **process)
        self.events = queue.Queue()
        self.thread = threading.Thread(target=self.read)
        self.thread.start()
        started = self.wait("started")
        self.place = f"{started['host']}:{started['port']}"
        self.kind = started["kind"]
        self.discovered = started.get("discovered", "").split()

    def read(self):
        for line in self.process.stdout:
            self.events.put(json.loads(line))
        self.events.put({"event": "ended"})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait(daemon.DEADLINE)
        self.thread.join(daemon.DEADLINE)
        self.process.stdin.close()
        self.process.stdout.close()

    def wait(self, event):
        """Returns the next event of that name and discards earlier events."""
        end = time.monotonic() + daemon.DEADLINE
        while time.monotonic() < end:
            try:
                one = self.events.get(timeout=1)
            except queue.Empty:
                continue
            if one["event"] == event:
                return one
            if one["event"] in ("error", "fatal", "ended"):
                raise Failed(f"the peer: {one}")
        raise Failed(f"the peer: no {event} within {daemon.DEADLINE} s")

    def does(self, command, place, *words, event="done"):
        host, port = place.rsplit(":", 1)
        self.process.stdin.write(" ".join([command, host, port, *words]) + "\n")
        self.process.stdin.flush()
        found = self.wait(event)
        if event != "done":
            self.wait("done")
        return found


def string(node, actor, text, *flags):
    """Returns the reply of the actor to a text."""
    return json.loads(node.ctl(*flags, "ask", actor, "--string", text, "-o", "json"))["message"]


def report(node, actor, *flags):
    return json.loads(node.ctl(*flags, "ask", actor, "--type", "google.protobuf.Empty", "-o", "json"))["message"]


def state(node, actor, *flags):
    return json.loads(node.ctl(*flags, "get", actor, "-o", "json"))["state"]


def use_our_actors(peer, node, place):
    node.ctl("spawn", "ours", "--kind", "main.echo")
    equal("looked up", peer.does("lookup", place, "ours", event="found")["address"], f"goakt://ours@{place}/ours")
    equal("looked up", peer.does("lookup", place, "ghost", event="found")["address"], "")
    equal("asked", peer.does("ask", place, "ours", "hi", event="answer")["text"], "re:hi")
    peer.does("tell", place, "ours", "ping")
    equal("told back", peer.wait("received")["text"], "pong")
    eventually("it has heard", lambda: report(node, "ours") == "ping")
    equal("spawned", peer.does("spawn", place, "theirs", event="spawned")["address"], f"goakt://ours@{place}/theirs")
    equal("kind", json.loads(node.ctl("get", "theirs", "-o", "json"))["actorKind"], "main.echo")
    peer.does("restart", place, "theirs")
    equal("restarts", json.loads(node.ctl("get", "theirs", "-o", "json"))["metrics"]["restarts"], 1)
    node.ctl("send", "theirs", "--string", "fail")
    eventually("it is suspended", lambda: state(node, "theirs") == "suspended")
    peer.does("reinstate", place, "theirs")
    eventually("it runs", lambda: state(node, "theirs") == "running")
    peer.does("stop", place, "theirs")
    contains("stopped", node.ctl("get", "theirs", code=3), "actor-not-found")


def watch_our_actor(peer, node, place):
    node.ctl("spawn", "seen", "--kind", "main.echo")
    peer.does("watch", place, "seen")
    node.ctl("kill", "seen", "-y")
    contains("terminated", peer.wait("terminated")["path"], "seen")


def use_peer_actors(peer, node):
    there = ["--node", peer.place]
    contains("ping", node.ctl("node", "ping", peer.place, "--count", "2"), "2 pings")
    equal("asked", string(node, "echo", "hi", *there), "re:hi")
    node.ctl(*there, "send", "echo", "--string", "told")
    equal("told", peer.wait("received")["text"], "hi")
    equal("told", peer.wait("received")["text"], "told")
    contains("tree", node.ctl(*there, "tree"), "echo")
    contains("list", node.ctl(*there, "ls"), "watcher")
    node.ctl(*there, "spawn", "made", "--kind", peer.kind, "--long-lived")
    contains("not registered", node.ctl(*there, "spawn", "x", "--kind", "ghost", code=4), "kind-not-registered")
    equal("passivation", json.loads(node.ctl(*there, "get", "made", "-o", "json"))["passivation"]["type"], "long-lived")
    address = json.loads(node.ctl(*there, "get", "made", "-o", "json"))["address"]
    equal("by address", string(node, address, "again"), "re:again")
    node.ctl("spawn", "w", "--kind", "interop.watcher")
    equal("watched", string(node, "w", f"watch {address}"), "watch")
    equal("told by an actor", string(node, "w", f"tell {address}"), "tell")
    while (heard := peer.wait("received"))["text"] != "ping":
        pass
    contains("sender", heard["sender"], "/w")
    node.ctl(*there, "send", "made", "--string", "fail")
    eventually("it is suspended", lambda: state(node, "made", *there) == "suspended")
    string(node, "w", f"reinstate {address}")
    eventually("it runs", lambda: state(node, "made", *there) == "running")
    node.ctl(*there, "actor", "restart", "made")
    string(node, "w", f"stop {address}")
    eventually("it is gone", lambda: "made" not in node.ctl(*there, "ls"))
    equal("a restart does not notify watchers", node.lines("cannot watch a remote actor"), [])


def run_with(folder, compression):
    flag = f"--remoting.compression={compression}"
    with Node(folder, "--system.name=ours", f"--plugins.load={daemon.PLUGIN}", "--remoting.port=0", flag) as node, \
            Peer("-name", "theirs", "-compression", compression) as peer:
        place = node.ready().lines("goaktd ready")[0]["node"]
        equal("kind", peer.kind, "main.echo")
        use_our_actors(peer, node, place)
        watch_our_actor(peer, node, place)
        use_peer_actors(peer, node)
        node.send(signal.SIGTERM)
        node.ends(0)


def test_without_compression(folder):
    run_with(folder, "none")


def test_with_gzip(folder):
    run_with(folder, "gzip")


def test_with_brotli(folder):
    run_with(folder, "brotli")


def test_with_zstd(folder):
    run_with(folder, "zstd")


def news_of(node):
    return [json.loads(line)["message"] for line in (node.folder / "news").read_text(encoding="utf-8").splitlines()]


def test_topics_in_a_cluster(folder):
    """The Go node must be the first one, because goaktd does not serve GoAkt's distributed map."""
    gossip, peers, remoting, our_gossip, our_peers, our_remoting = free_ports(6)
    seed = f"127.0.0.1:{gossip}"
    with Peer("-name", "mixed", "-port", str(remoting), "-cluster", f"{gossip},{peers},{seed}") as peer, \
            Node(folder, "--system.name=mixed", "--cluster.enabled=true", f"--discovery.static.hosts={seed}",
                 f"--cluster.discovery-port={our_gossip}", f"--cluster.peers-port={our_peers}",
                 f"--remoting.port={our_remoting}") as node, \
            open(node.folder / "news", "wb") as news:
        node.ready().said("member joined")
        with subprocess.Popen([daemon.GOAKTCTL, "topic", "tail", "news", "-o", "ndjson"], stdout=news,
                              env=node.environment) as tail:
            try:
                eventually("our subscription", lambda: "news" in node.ctl("topic", "list"))
                peer.does("subscribe", seed, "news")
                node.ctl("topic", "publish", "news", "--string", "ours")
                heard = peer.wait("received")
                equal("heard by the Go node", heard["text"], "ours")
                contains("sender", heard["sender"], "GoAktTopicActor")
                for text in ("1 theirs", "1 again", "2 last"):
                    peer.does("publish", seed, "news", text)
                eventually("the last message", lambda: "last" in news_of(node))
                equal("heard by goaktd", sorted(news_of(node)), ["last", "ours", "theirs"])
            finally:
                tail.kill()


def test_singletons_behind_a_go_leader(folder):
    gossip, peers, remoting, our_gossip, our_peers, our_remoting = free_ports(6)
    seed = f"127.0.0.1:{gossip}"
    with Peer("-name", "mixed", "-port", str(remoting), "-cluster", f"{gossip},{peers},{seed}") as peer, \
            Node(folder, "--system.name=mixed", f"--plugins.load={daemon.PLUGIN}", "--cluster.enabled=true",
                 f"--discovery.static.hosts={seed}", f"--cluster.discovery-port={our_gossip}",
                 f"--cluster.peers-port={our_peers}", f"--remoting.port={our_remoting}") as node:
        node.ready().said("member joined")
        for _ in range(2):
            made = json.loads(node.ctl("spawn", "ours", "--kind", "main.echo", "--singleton", "-o", "json"))
            contains("place", made["address"], f"@127.0.0.1:{remoting}/")
        equal("answer", string(node, "ours", "hi"), "re:hi")
        equal("heard by the Go node", peer.wait("received")["text"], "hi")


def test_singletons_of_go_nodes_run_on_our_leader(folder):
    gossip, peers, remoting, our_gossip, our_peers, our_remoting = free_ports(6)
    seed = f"127.0.0.1:{our_gossip}"
    with Node(folder, "--system.name=mixed", f"--plugins.load={daemon.PLUGIN}", "--cluster.enabled=true",
              f"--discovery.static.hosts={seed}", f"--cluster.discovery-port={our_gossip}",
              f"--cluster.peers-port={our_peers}", f"--remoting.port={our_remoting}") as node:
        node.ready()
        with Peer("-name", "mixed", "-port", str(remoting), "-cluster", f"{gossip},{peers},{seed}") as peer:
            node.said("member joined")
            contains("place", peer.does("singleton", seed, "theirs", event="spawned")["address"], f"@127.0.0.1:{our_remoting}/")
            peer.does("singleton", seed, "theirs")
            equal("singleton", json.loads(node.ctl("get", "theirs", "-o", "json"))["singleton"], True)
            node.ctl("spawn", "theirs", "--kind", "main.echo", "--singleton")


def find_each_other(folder, url, *flags, add=lambda port: None, **process):
    """goaktd finds a Go node, and a second Go node finds goaktd. `add` lists a node that does not publish itself."""
    cluster = servers.Cluster(folder, 3, "--system.name=mixed", *flags)

    def start_go_node(number):
        add(cluster.gossip[number])
        return Peer("-name", "mixed", "-port", str(cluster.remoting[number]),
                    "-cluster", f"{cluster.gossip[number]},{cluster.peers[number]},{url}", **process)

    with start_go_node(0), cluster.start(1, **process) as node:
        add(cluster.gossip[1])
        node.ready().said("member joined")
        contains("found by goaktd", servers.providers(node)[0]["addresses"], f"127.0.0.1:{cluster.gossip[0]}")
        with start_go_node(2) as last:
            contains("found by GoAkt", last.discovered, f"127.0.0.1:{cluster.gossip[1]}")
            servers.wait_for_members(node, [cluster.id(number) for number in range(3)])


def test_nodes_find_each_other_through_etcd(folder):
    with servers.Etcd(folder) as etcd:
        etcd.start()
        find_each_other(folder, etcd.endpoint, "--discovery.providers=etcd", f"--discovery.etcd.endpoints={etcd.endpoint}")


def test_nodes_find_each_other_through_consul(folder):
    with Consul(folder) as consul:
        find_each_other(folder, f"consul://{consul.address}", *consul.flags)


def test_nodes_find_each_other_through_kubernetes(folder):
    with KubeServer(folder, servers.Etcd(folder)) as server:
        server.allow_discovery()
        find_each_other(folder, "kubernetes://shop", "--discovery.providers=kubernetes",
                        "--discovery.kubernetes.pod-labels=app=orders", add=server.add, **server.pod_options())


def test_nodes_find_each_other_through_nats(folder):
    with servers.Nats(password=None) as nats:
        url = f"nats://{nats.address}"
        find_each_other(folder, url, "--discovery.providers=nats", f"--discovery.nats.servers={url}")


if __name__ == "__main__":
    if not os.access(PEER, os.X_OK):
        print(f"SKIPPED: there is no real GoAkt to test with: GOAKT_PEER=\"{PEER}\" is no program\n"
              "hint: ctest -R interop.goakt-peer builds it where Go is, or says why it cannot")
        sys.exit(77)
    daemon.run_tests(globals(), "goakt-interop-")

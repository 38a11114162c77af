#!/usr/bin/env python3
"""run.py GOAKTD GOAKTCTL PLUGIN.so: tests clusters of goaktd nodes on loopback.

Every wait has a deadline that allows for a busy machine.
"""
import base64
import collections
import contextlib
import datetime
import json
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import threading
import urllib.parse
import urllib.request

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "daemon"))
import run as daemon  # noqa: E402
from run import Failed, Node, contains, equal, eventually, free_ports  # noqa: E402

# Maximum time in seconds to detect a crash. On an idle machine it takes at most 69 s: 15 s for a probe, 24 s for the
# suspicion, and 30 s for a push/pull.
CRASH_DETECTION = 300
# For tests of the relocation after a leave, for which a drain would leave nothing to do.
NO_DRAIN = "--shutdown.drain=false"


class Cluster:
    """The ports and flags of the nodes of a cluster. All nodes have the same seeds."""

    def __init__(self, folder, size, *flags):
        self.folder = pathlib.Path(folder)
        ports = free_ports(3 * size)
        self.gossip, self.peers, self.remoting = ports[:size], ports[size:2 * size], ports[2 * size:]
        self.seeds = self.gossip
        self.flags = flags
        self.environment = {}

    def start(self, number, *flags, environment=None, **more):
        home = self.folder / str(number)
        home.mkdir(exist_ok=True)
        return Node(home, "--cluster.enabled=true", f"--cluster.discovery-port={self.gossip[number]}",
                    f"--cluster.peers-port={self.peers[number]}", f"--remoting.port={self.remoting[number]}",
                    "--discovery.static.hosts=" + ",".join(f"127.0.0.1:{port}" for port in self.seeds),
                    *self.flags, *flags, environment={**self.environment, **(environment or {})}, **more)

    def id(self, number):
        return f"127.0.0.1:{self.peers[number]}"


def members(node, *flags):
    return {one["id"]: one for one in json.loads(node.ctl("members", "-o", "json", *flags))["items"]}


def wait_for_members(node, ids):
    return eventually(f"the members are {ids}", lambda: (
        found := members(node)) and set(found) == set(ids) and all(
            one["state"] == "active" for one in found.values()) and found)


def events(node, kind):
    return [one["actor"] for one in json.loads(node.ctl("event", "list", "--type", kind, "-o", "json"))["items"]]


def metric(node, line):
    text = daemon.admin_of(node.folder).ask("GET", "/metrics")[1]
    for each in text.splitlines():
        if each.startswith(line + " "):
            return float(each[len(line):])
    raise Failed(f"no {line} in {text}")


def test_three_nodes_join_and_leave(folder):
    cluster = Cluster(folder, 3, "--system.name=Orders")
    ids = [cluster.id(number) for number in range(3)]
    with cluster.start(0, "--cluster.roles=web,api") as first:
        first.ready()
        with cluster.start(1) as second, cluster.start(2) as third:
            second.ready(), third.ready()
            for node in (first, second, third):
                found = wait_for_members(node, ids)
                equal("leaders", [one["id"] for one in found.values() if one["leader"]], [ids[0]])
                own = found[ids[0]]
                equal("roles", own["roles"], ["api", "web"])
                equal("ports", [own["discoveryPort"], own["peersPort"], own["remotingPort"]],
                      [cluster.gossip[0], cluster.peers[0], cluster.remoting[0]])
                equal("addresses", [own["host"], own["gossip"]], ["127.0.0.1", f"127.0.0.1:{cluster.gossip[0]}"])
                equal("system and implementation", [own["system"], own["impl"]], ["Orders", "cpp"])
                for one in found.values():
                    if one["incarnation"] < 1 or "since" not in one or "birthdate" not in one:
                        raise Failed(f"incomplete member: {one}")
            # Also about members that were found while the node was starting.
            for node, id in zip((first, second, third), ids):
                eventually("events about joins", lambda node=node, id=id: sorted(events(node, "node.joined")) == sorted(
                    other for other in ids if other != id))
            contains("wide table", first.ctl("members", "-o", "wide"), "INCARNATION")
            equal("leader", second.ctl("cluster", "leader").strip(), ids[0])
            equal("node by id", json.loads(first.ctl("node", "get", ids[1], "-o", "json"))["id"], ids[1])
            equal("node self", json.loads(second.ctl("node", "get", "self", "-o", "json"))["id"], ids[1])
            first.ctl("node", "ping", ids[1])
            contains("actors of an unknown node", first.ctl("ls", "-n", "nobody", code=3), "node-not-found")
            contains("drain without TLS", first.ctl("drain", ids[1], "-y", code=5), "the role viewer only")
            equal("members", metric(first, 'goakt_cluster_members{state="active"}'), 3)
            equal("peers", metric(first, 'goakt_peers{impl="cpp"}'), 2)
            equal("leader metric", [metric(node, "goakt_cluster_leader") for node in (first, second)], [1, 0])
            eventually("packets", lambda: metric(third, 'goakt_gossip_packets_total{direction="in"}') > 0)

            third.send(signal.SIGTERM)
            third.ends(0)
            wait_for_members(first, ids[:2])
            wait_for_members(second, ids[:2])
            for node in (first, second):
                eventually("event about the leave", lambda node=node: events(node, "node.left") == [ids[2]])
            equal("left", set(members(second, "--state", "left")), {ids[2]})
            contains("log", second.said("member left")[0]["node"], ids[2])

            # When the leader leaves, the other node becomes the leader.
            first.send(signal.SIGTERM)
            first.ends(0)
            eventually("new leader", lambda: second.ctl("cluster", "leader").strip() == ids[1])
            eventually("event about the new leader", lambda: events(second, "node.leader-changed") == [ids[1]])


def test_a_crash_is_detected_and_the_node_can_return(folder):
    cluster = Cluster(folder, 2, "--cluster.minimum-peers-quorum=2", "--cluster.bootstrap-timeout=5m")
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0) as first:
        with cluster.start(1) as second:
            first.ready(), second.ready()
            wait_for_members(first, ids)
            equal("health", first.ctl("health"), "ok\n")
            # Without TLS, the log and the configuration of the other node cannot be fetched through this one.
            first.ctl("debug", "bundle", "--nodes", "all", "-f", str(pathlib.Path(first.folder) / "all.tar.zst"), code=10)
            second.process.kill()
            second.process.wait()
            contains("error", first.ctl("ls", "--node", ids[1], code=6), "node-unreachable")
            eventually("event about the crash", lambda: events(first, "node.failed") == [ids[1]], CRASH_DETECTION)
            equal("level of the crash", first.said("member failed")[0]["level"], "warn")
            equal("events about leaves", events(first, "node.left"), [])
            equal("health", first.ctl("health", code=11), "failing\n  quorum: 1 of 2 members\n")
            states = {id: one["state"] for id, one in members(first).items()}
            equal("members after the crash", states, {ids[0]: "active", ids[1]: "dead"})
            first.ctl("wait", f"node/{ids[1]}", "--for", "gone")
            contains("the dead member is not counted", first.ctl(
                "wait", "nodes", "--for", "members>=2", "--wait-timeout", "100ms", code=8), "members 1")
        with cluster.start(1) as again:
            again.said("goaktd ready", times=2)
            wait_for_members(first, ids)
            wait_for_members(again, ids)
            equal("health", first.ctl("health"), "ok\n")
            for target in ("nodes", "cluster", "endpoint", f"node/{ids[1]}"):
                first.ctl("wait", target, "--for", "ready")


def test_a_start_without_a_quorum_exits_with_75(folder):
    cluster = Cluster(folder, 2, "--cluster.minimum-peers-quorum=2", "--cluster.bootstrap-timeout=1s")
    with cluster.start(0) as node:
        node.ends(75)
        contains("error", daemon.stderr_of(node.folder), "only 1 of 2 members are present after 1 s")
        contains("hint", daemon.stderr_of(node.folder), "hint: ")


def test_a_node_that_was_frozen_does_not_report_its_former_actors_as_missing(folder):
    with three_nodes(Cluster(folder, 3)) as (first, _, third):
        first.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        third.ctl("spawn", "one", "--kind", "demo.counter")
        third.send(signal.SIGSTOP)
        eventually("the relocation", lambda: first.complete_lines("relocation finished"), CRASH_DETECTION)
        third.send(signal.SIGCONT)

        def is_found_elsewhere():
            status, body = daemon.UnixConnection(f"{third.folder}/admin.sock").ask("GET", "/v1/actors/one")
            if status == 404:
                raise Failed(f"a running actor is missing: {body}")
            return status == 200 and json.loads(body)["node"] != json.loads(third.ctl("node", "get", "self", "-o", "json"))["id"]
        eventually("it finds the actor", is_found_elsewhere, CRASH_DETECTION)


def test_an_actor_that_is_stopping_after_a_lost_split_is_not_reported_as_missing(folder):
    cluster = Cluster(folder, 3, f"--plugin={daemon.PLUGIN}")
    stopping = pathlib.Path(folder) / "stopping"
    cluster.environment = {"PING_STOPPING": str(stopping)}
    with three_nodes(cluster) as (first, _, third):
        first.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        third.ctl("spawn", "one", "--kind", "ping.lingerer")
        third.send(signal.SIGSTOP)
        eventually("the relocation", lambda: first.complete_lines("relocation finished"), CRASH_DETECTION)
        third.send(signal.SIGCONT)
        eventually("its stop", stopping.exists, CRASH_DETECTION)
        for method, path in (("GET", "/v1/actors/one"), ("DELETE", "/v1/actors/one?ifExists=true&dryRun=true")):
            status, body = daemon.UnixConnection(f"{third.folder}/admin.sock").ask(method, path)
            if status == 404 or "does not exist" in body:
                raise Failed(f"{method} reports a running actor as missing: {body}")


def test_a_singleton_that_is_stopping_for_another_node_is_not_reported_as_missing(folder):
    cluster = Cluster(folder, 3, f"--plugin={daemon.PLUGIN}", "--remoting.insecure=true", NO_DRAIN)
    stopping = pathlib.Path(folder) / "stopping"
    cluster.environment = {"PING_STOPPING": str(stopping)}
    with three_nodes(cluster) as (first, second, _):
        first.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")
        first.ctl("spawn", "one", "--kind", "ping.lingerer", "--singleton")
        first.send(signal.SIGTERM)
        eventually("its stop", stopping.exists)
        status, body = daemon.UnixConnection(f"{second.folder}/admin.sock").ask("GET", "/v1/actors/one")
        if status == 404:
            raise Failed(f"the singleton is missing: {body}")


def test_a_member_that_remoting_cannot_reach_fails_the_check(folder):
    cluster = Cluster(folder, 2)
    with cluster.start(0) as first, cluster.start(1, "--remoting.compression=zstd") as second:
        first.ready(), second.ready()
        wait_for_members(first, [cluster.id(0), cluster.id(1)])
        contains("finding", first.ctl("cluster", "check", code=11), f"{cluster.id(1)} does not respond to remoting")


def test_a_node_that_has_lost_its_quorum_can_exit_with_79(folder):
    cluster = Cluster(folder, 2, "--cluster.minimum-peers-quorum=2", "--cluster.bootstrap-timeout=5m")
    with cluster.start(0, "--shutdown.exit-on-quorum-loss=1s") as first, cluster.start(1) as second:
        first.ready(), second.ready()
        first.ctl("spawn", "one", "--kind", "demo.counter")
        second.process.kill()
        first.ends(79)
        [line] = first.lines("the quorum was lost for longer than shutdown.exit-on-quorum-loss")
        equal("members", (line["present"], line["quorum"]), (1, 2))
        first.said("goaktd stopped")


def test_a_start_that_waits_for_members_can_be_stopped(folder):
    cluster = Cluster(folder, 2, "--cluster.minimum-peers-quorum=2", "--cluster.bootstrap-timeout=1h")
    with cluster.start(0) as node:
        contains("why a seed does not respond", node.said("cannot join, trying again")[0]["error"], "refused")
        equal("joined without another node", node.lines("joined"), [])  # The node itself is one of the seeds.
        equal("what it waits for", [(line["present"], line["quorum"]) for line in node.said("waiting for other members")[:1]], [(1, 2)])
        node.send(signal.SIGTERM)
        node.ends(0)
        node.said("goaktd stopped before it was ready")


def test_a_gossip_port_in_use_makes_the_start_exit_with_71(folder):
    cluster = Cluster(folder, 1)
    with socket.socket(socket.AF_INET, socket.SOCK_STREAM) as other:
        other.bind(("127.0.0.1", cluster.gossip[0]))
        other.listen()
        with cluster.start(0) as node:
            node.ends(71)
            contains("error", daemon.stderr_of(node.folder), str(cluster.gossip[0]))


def test_nodes_of_different_systems_do_not_join(folder):
    cluster = Cluster(folder, 2)
    with cluster.start(0, "--system.name=orders") as first, cluster.start(1, "--system.name=payments") as second:
        for number, node in enumerate((first, second)):
            node.ready()
            wait_for_members(node, [cluster.id(number)])
            equal("reason", node.said("gossip of another node rejected")[0]["error"],
                  "the node has another system name, or another kind of store")


def test_nodes_with_and_without_common_names_do_not_join(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2)
        with cluster.start(0, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}") as first, cluster.start(1) as second:
            for number, node in enumerate((first, second)):
                node.ready()
                wait_for_members(node, [cluster.id(number)])
                equal("reason", node.said("gossip of another node rejected")[0]["error"],
                      "the node has another system name, or another kind of store")


def test_a_node_with_other_partitions_does_not_start(folder):
    cluster = Cluster(folder, 2)
    with cluster.start(0) as first:
        first.ready()
        with cluster.start(1, "--cluster.partition-count=31") as second:
            second.ends(78)
            contains("error", daemon.stderr_of(second.folder), "cluster.partition-count: the other members have 271")


def healthy(node):
    """Returns what `goaktctl cluster check` finds, whose exit code differs while the cluster is not healthy."""
    result = subprocess.run([daemon.GOAKTCTL, "cluster", "check"], env=node.environment, capture_output=True, check=False,
                            timeout=daemon.DEADLINE)
    return json.loads(result.stdout)["healthy"]


def test_a_node_with_another_etcd_does_not_start(folder):
    with etcd(folder) as (endpoint, _), Etcd(f"{folder}/other") as other:
        other.start()
        cluster = Cluster(folder, 3, "--cluster.store=etcd")
        with cluster.start(0, f"--cluster.etcd.endpoints={endpoint}") as first:
            first.ready()
            with cluster.start(1, f"--cluster.etcd.endpoints={other.endpoint}") as lost:
                first.said("a member registers names in another store, so they can exist twice")
                findings = json.loads(first.ctl("cluster", "check", code=11))["findings"]
                contains("check", findings[0]["detail"], f"{cluster.id(1)} registers the names of its actors in another store")
                equal("place", json.loads(first.ctl("spawn", "sum", "--kind", "demo.counter", "--placement", "least-load",
                                                    "-o", "json"))["node"], cluster.id(0))
                lost.ends(78)
                contains("error", daemon.stderr_of(lost.folder), f"the member {cluster.id(0)} uses another etcd")
            with cluster.start(2, f"--cluster.etcd.endpoints={endpoint}") as second:
                second.ready()
                eventually("the cluster is healthy", lambda: healthy(first))


def test_gossip_over_tls(folder):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-days", "2", "-subj", "/CN=nodes", "-keyout", f"{folder}/key.pem", "-out", f"{folder}/cert.pem"],
                   check=True, capture_output=True, timeout=daemon.DEADLINE)
    cluster = Cluster(folder, 2, f"--tls.cert={folder}/cert.pem", f"--tls.key={folder}/key.pem",
                      f"--tls.ca={folder}/cert.pem")
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0) as first, cluster.start(1) as second:
        first.ready(), second.ready()
        wait_for_members(first, ids)
        wait_for_members(second, ids)
        with socket.create_connection(("127.0.0.1", cluster.gossip[0]), daemon.DEADLINE) as raw:
            raw.sendall(b"\x01 not TLS")
            raw.settimeout(daemon.DEADLINE)
            with contextlib.suppress(ConnectionResetError):
                raw.recv(4096)
        first.send(signal.SIGHUP)
        first.said("configuration reloaded")
        second.send(signal.SIGTERM)
        second.ends(0)
        wait_for_members(first, ids[:1])


def rows(node, *words, code=0):
    """Returns the items that goaktctl prints as JSON, and what it prints to standard error."""
    text = node.ctl(*words, "-o", "json", code=code)
    document, end = json.JSONDecoder().raw_decode(text)
    return document["items"], text[end:].strip()


def test_one_endpoint_reaches_all_nodes(folder):
    cluster = Cluster(folder, 3)
    ids = [cluster.id(number) for number in range(3)]
    with cluster.start(0) as first, cluster.start(1) as second, cluster.start(2) as third:
        for node in (first, second, third):
            node.ready()
            wait_for_members(node, ids)
        second.ctl("spawn", "till", "--kind", "demo.counter")
        third.ctl("spawn", "shop", "--kind", "demo.counter")

        place, _ = rows(first, "cluster", "where", "till")
        equal("place", [(one["name"], one["node"], one["actorKind"]) for one in place], [("till", ids[1], "demo.counter")])
        contains("nowhere", first.ctl("cluster", "where", "nobody", code=3), "actor-not-found")
        version = json.loads(first.ctl("version", "-o", "json"))["server"]["version"]
        for one in members(first).values():
            equal(f"version of {one['id']}", one["version"], version)
            if not {"load", "actors", "mailbox", "uptimeSeconds"} <= set(one):
                raise Failed(f"incomplete member: {one}")
        equal("check", json.loads(first.ctl("cluster", "check", "--min-members", "3")), {"healthy": True, "findings": []})
        equal("text in a pipe", first.ctl("cluster", "check", "-o", "table").strip(), "healthy")
        contains("check", first.ctl("cluster", "check", "--min-members", "4", code=11), "fewer than 4")

        listed, _ = rows(first, "ls", "--nodes", "all", "--sort", "name")
        equal("actors", [(one["name"], one["node"]) for one in listed], [("shop", ids[2]), ("till", ids[1])])
        equal("trees", {one["node"] for one in rows(first, "tree", "--nodes", "all")[0]}, set(ids))
        top, _ = rows(first, "top", "--nodes", "all")
        equal("top", {(one["name"], one["node"]) for one in top}, {("till", ids[1]), ("shop", ids[2])})
        equal("events", {one["node"] for one in rows(first, "events", "--nodes", f"{ids[1]},{ids[2]}", "--once")[0]}, set(ids[1:]))
        contains("another node", first.ctl("ls", "--node", ids[1]), "till")
        contains("log without TLS", first.ctl("logs", "--node", ids[1], code=5), "gives other nodes the role viewer")
        contains("no member", first.ctl("tree", "--nodes", "10.0.0.1:1", code=3), "node-not-found")

        for words in (("tree",), ("top",), ("events", "--once")):
            third.send(signal.SIGSTOP)
            found, missing = rows(first, *words, "--nodes", "all", code=10)
            third.send(signal.SIGCONT)
            wait_for_members(first, ids)
            if ids[1] not in {one["node"] for one in found}:
                raise Failed(f"{words}: no rows of {ids[1]}: {found}")
            equal("missing", missing, f"no response from {ids[2]} in time (node-timeout)")
        third.send(signal.SIGSTOP)
        # The node that waits for the frozen one says so before goaktctl gives up.
        contains("frozen node", first.ctl("ls", "--node", ids[2], "--timeout", "5s", code=7), f"no response from {ids[2]} in time")
        contains("frozen node", first.ctl("send", "shop", "--int", "1", "--node", ids[2], "--timeout", "5s", code=7),
                 f"no response from 127.0.0.1:{cluster.remoting[2]} in time")
        contains("frozen endpoint", first.ctl("members", "--endpoint", f"unix://{third.folder}/admin.sock", "--endpoint",
                                              f"unix://{first.folder}/admin.sock", "--timeout", "5s"), ids[1])
        eventually("the check fails", lambda: not healthy(first), CRASH_DETECTION)


def test_the_events_of_an_actor_are_those_of_all_nodes(folder):
    cluster = Cluster(folder, 2)
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0) as first, cluster.start(1) as second:
        for node in (first, second):
            node.ready()
            wait_for_members(node, ids)
        second.ctl("spawn", "sum", "--kind", "demo.counter")
        for words in (("actor", "watch", "sum", "--once"), ("events", "--actor", "sum", "--once"),
                      ("event", "list", "--actor", "sum")):
            found, _ = rows(first, *words)
            equal("events", [(one["type"], one["node"]) for one in found], [("actor.started", ids[1])])


def test_trusted_members_change_each_other(folder):
    cluster = Cluster(folder, 2, "--remoting.insecure=true")
    ids = [cluster.id(number) for number in range(2)]
    with cluster.start(0) as first, cluster.start(1) as second:
        first.ready(), second.ready()
        wait_for_members(first, ids)
        first.ctl("node", "log-level", ids[1], "debug")
        equal("log level", json.loads(second.ctl("node", "get", "self", "-o", "json"))["logLevel"], "debug")
        contains("dry run", first.ctl("reload", "--node", ids[1], "--dry-run"), "would")
        first.ctl("debug", "bundle", "--nodes", "all", "-f", f"{folder}/all.tar.zst")
        path = "/v1/nodes/" + urllib.parse.quote(ids[1], safe="")
        audited = [line for line in second.lines("request") if line["path"] == path]
        equal("audit", [(line["caller"], line["method"], line["status"]) for line in audited], [("socket", "PATCH", 200)])


class Tail:
    """Subscribes to the topic "news" on a node until the end of the test."""

    def __init__(self, node):
        self.path = node.folder / "news"
        self.errors = node.folder / "news-errors"
        with open(self.path, "wb") as out, open(self.errors, "wb") as errors:
            self.process = subprocess.Popen([daemon.GOAKTCTL, "topic", "tail", "news", "-o", "ndjson"], stdout=out,
                                            stderr=errors, env=node.environment)
        eventually("subscription", lambda: "news" in node.ctl("topic", "list", "-o", "name"))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def texts(self):
        lines = self.path.read_text(encoding="utf-8")
        return [json.loads(line)["message"] for line in lines[:lines.rfind("\n") + 1].splitlines()]


def publish_and_check(nodes, tails, prefix):
    """Publishes messages through each node. Checks that each subscriber gets each of them once, in the sender's order."""
    sent = [[f"{prefix}-{number}-{each}" for each in range(10)] for number in range(len(nodes))]
    for node, texts in zip(nodes, sent):
        for text in texts:
            node.ctl("topic", "publish", "news", "--string", text)
    for tail in tails:
        def received(tail=tail):
            return [text for text in tail.texts() if text.startswith(prefix + "-")]
        eventually("the last messages", lambda received=received: {texts[-1] for texts in sent} <= set(received()))
        for number, texts in enumerate(sent):
            equal("messages", [text for text in received() if text.startswith(f"{prefix}-{number}-")], texts)


def test_messages_are_published_to_all_nodes(folder):
    cluster = Cluster(folder, 4)
    ids = [cluster.id(number) for number in range(4)]
    with cluster.start(0) as first, cluster.start(1) as second, cluster.start(2) as third:
        nodes = [first, second, third]
        for node in nodes:
            node.ready()
            node.said("member joined", 2)
        with Tail(first) as one, Tail(second) as two, Tail(third) as three:
            publish_and_check(nodes, [one, two, three], "all")
            # The same id through every node: each subscriber gets the message once.
            for node in nodes:
                node.ctl("topic", "publish", "news", "--string", "repeated", "--id", "7")
            publish_and_check(nodes, [one, two, three], "later")
            equal("repeated", [tail.texts().count("repeated") for tail in (one, two, three)], [1, 1, 1])
            topic = json.loads(first.ctl("topic", "get", "news", "-o", "json"))
            equal("topic", [topic["subscribers"], topic["nodes"]], [1, 3])

            # A killed node does not affect the others, and what it misses is reported.
            third.send(signal.SIGSTOP)  # otherwise the others may notice the end before they publish
            publish_and_check([first, second], [one, two], "killed")
            third.process.kill()
            third.process.wait()
            lost = eventually("dead letters", lambda: json.loads(first.ctl("deadletter", "list", "-o", "json"))["items"])
            equal("dead letters", {(letter["to"], letter["type"]) for letter in lost},
                  {(f"goakt://goakt@127.0.0.1:{cluster.remoting[2]}/GoAktTopicActor", "internalpb.TopicMessage")})

            with cluster.start(3) as late:
                late.ready()
                for node in (first, second):
                    eventually("the new member", lambda node=node: ids[3] in events(node, "node.joined"))
                eventually("the old members", lambda: {*ids[:2]} <= set(events(late, "node.joined")))
                with Tail(late) as four:
                    publish_and_check([first, second, late], [one, two, four], "late")


class Etcd:
    """An etcd that can be started again with the same data."""

    def __init__(self, folder):
        client, peer = free_ports(2)
        self.endpoint = f"http://127.0.0.1:{client}"
        self.data = f"{folder}/etcd"
        self.command = [
            "etcd", f"--data-dir={self.data}", f"--listen-client-urls={self.endpoint}",
            f"--advertise-client-urls={self.endpoint}", f"--listen-peer-urls=http://127.0.0.1:{peer}",
            f"--initial-advertise-peer-urls=http://127.0.0.1:{peer}", f"--initial-cluster=default=http://127.0.0.1:{peer}"]
        self.process = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process is not None:
            self.stop()

    def start(self):
        self.process = subprocess.Popen(self.command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def stop(self):
        self.process.kill()
        self.process.wait()

    def lose_data(self):
        self.stop()
        shutil.rmtree(self.data)
        self.start()


@contextlib.contextmanager
def etcd(folder):
    """Starts an etcd and returns its endpoint and its process."""
    with Etcd(folder) as server:
        server.start()
        yield server.endpoint, server.process


def spawn_with_barrier(node, names, barrier, statuses):
    connection = daemon.admin_of(node.folder)
    for name in names:
        barrier.wait(daemon.DEADLINE)
        connection.request("POST", "/v1/actors", json.dumps({"name": name, "kind": "demo.counter"}),
                           {"Content-Type": "application/json"})
        response = connection.getresponse()
        response.read()
        statuses.append(response.status)


def test_of_two_nodes_that_spawn_a_name_at_once_one_succeeds(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second:
            nodes = [node.ready() for node in (first, second)]
            names = [f"n{number}" for number in range(200)]
            barrier, statuses = threading.Barrier(2), ([], [])
            threads = [threading.Thread(target=spawn_with_barrier, args=(node, names, barrier, each))
                       for node, each in zip(nodes, statuses)]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
            equal("results of each name", {tuple(sorted(pair)) for pair in zip(*statuses)}, {(201, 409)})
            equal("number of results", [len(each) for each in statuses], [200, 200])
            contains("loser", first.ctl("spawn", names[0], "--kind", "demo.counter", code=4), "already-exists")
            contains("long name", first.ctl("spawn", "n" * 248, "--kind", "demo.counter", code=2),
                     "the name has 248 bytes; in a cluster, names have at most 247")


def test_a_node_waits_for_etcd_when_it_starts(folder):
    with Etcd(folder) as server:
        cluster = Cluster(folder, 2, "--cluster.store=etcd")
        missing = f"http://127.0.0.1:{free_ports(1)[0]}"
        with cluster.start(0, f"--cluster.etcd.endpoints={server.endpoint}") as early, \
                cluster.start(1, f"--cluster.etcd.endpoints={missing}") as lost:
            eventually("the reason", lambda: any("cannot connect" in line["reason"] for line in early.said("waiting for the store of names")))
            server.start()
            early.ready()
            early.ctl("spawn", "sum", "--kind", "demo.counter")
            lost.ends(75)
            contains("error", daemon.stderr_of(lost.folder), "cluster.etcd.endpoints: ")
            contains("hint", daemon.stderr_of(lost.folder), "check that etcd runs at these addresses")


def test_names_survive_a_restart_of_etcd(folder):
    with Etcd(folder) as server:
        server.start()
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={server.endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            first.ctl("spawn", "sum", "--kind", "demo.counter")
            equal("before the restart", second.ctl("ask", "sum", "--int", "1").strip(), '"1"')
            server.stop()
            server.start()
            eventually("spawn", lambda: spawned(second, "other"))
            contains("the name is taken", second.ctl("spawn", "sum", "--kind", "demo.counter", code=4), "already-exists")
            equal("the same actor", second.ctl("ask", "sum", "--int", "1").strip(), '"2"')


def test_no_actor_is_lost_if_etcd_has_lost_its_data(folder):
    with Etcd(folder) as server:
        server.start()
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={server.endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            for name in ("sum", "part"):
                first.ctl("spawn", name, "--kind", "demo.counter")
                equal(name, first.ctl("ask", name, "--int", "50").strip(), '"50"')
            server.lose_data()
            equal("a lookup waits", second.ctl("ask", "part", "--int", "1").strip(), '"51"')
            eventually("spawn", lambda: spawned(second, "sum", "--if-absent"))
            equal("the same actor", second.ctl("ask", "sum", "--int", "1").strip(), '"51"')
            eventually("another name", lambda: spawned(second, "other"))


def spawned(node, name, *flags):
    """Tries to spawn an actor. Returns true if it has succeeded."""
    result = subprocess.run([daemon.GOAKTCTL, "spawn", name, "--kind", "demo.counter", *flags], env=node.environment,
                            capture_output=True, timeout=daemon.DEADLINE, check=False)
    return result.returncode == 0


def test_a_name_that_was_claimed_by_a_killed_node_becomes_free(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}", "--demo.kinds=true")
        with cluster.start(0, f"--plugin={daemon.PLUGIN}") as first, cluster.start(1) as second:
            first.ready(), second.ready()
            with subprocess.Popen([daemon.GOAKTCTL, "spawn", "late", "--kind", "ping.late"], env=first.environment,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL):
                # The actor never finishes its start, but has its name.
                eventually("the name is claimed", lambda: "late" in names_in_store(endpoint))
                contains("claimed name", second.ctl("spawn", "late", "--kind", "demo.counter", code=4), "already-exists")
                first.process.kill()
                first.process.wait()
            eventually("the name is free", lambda: spawned(second, "late"))
            with cluster.start(0) as again:
                again.said("goaktd ready", 2)  # The log of the killed process continues.
                equal("the new actor", again.ctl("ask", "late", "--int", "1").strip(), '"1"')


def test_a_spawn_says_that_the_node_of_an_existing_actor_does_not_respond(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            first.ctl("spawn", "sum", "--kind", "demo.counter")
            first.send(signal.SIGSTOP)
            said = second.ctl("spawn", "sum", "--kind", "demo.counter", "--if-absent", code=6)
            contains("reason", said, "which does not respond")
            contains("hint", said, "the name becomes free")
            eventually("the name is free", lambda: spawned(second, "sum", "--if-absent"))


def test_messages_for_a_full_mailbox_on_another_node_are_reported(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}", f"--plugin={daemon.PLUGIN}")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            # Never done with its first message, and has room for one more.
            first.ctl("spawn", "narrow", "--kind", "ping.narrow")
            second.ctl("send", "narrow", "--json", "{}", "--count", "5")
            lost = eventually("dead letters", lambda: len(
                found := json.loads(first.ctl("deadletter", "list", "-o", "json"))["items"]) >= 3 and found)
            equal("reasons", {(one["type"], one["reason"]) for one in lost}, {("cliping.Ping", "mailbox is full")})
            contains("ask", second.ctl("ask", "narrow", "--json", "{}", code=6), "mailbox is full")


def names_in_store(endpoint):
    """Returns the keys of the records of actors in etcd, without their common prefix."""
    prefix = b"goakt/goakt/actors::"
    body = {"key": base64.b64encode(prefix).decode(), "range_end": base64.b64encode(prefix[:-1] + b";").decode(),
            "keys_only": True}
    with urllib.request.urlopen(f"{endpoint}/v3/kv/range", json.dumps(body).encode(), daemon.DEADLINE) as response:
        found = json.load(response).get("kvs", [])
    return [base64.b64decode(each["key"])[len(prefix):].decode() for each in found]


def test_actors_are_found_by_name_on_every_node(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 3, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second, cluster.start(2) as third:
            for node in (first, second, third):
                node.ready()
            first.ctl("spawn", "sum", "--kind", "demo.counter")
            equal("place", [one["node"] for one in rows(third, "cluster", "where", "sum")[0]], [cluster.id(0)])
            second.ctl("send", "sum", "--int", "7", "--count", "3")
            equal("answer", third.ctl("ask", "sum", "--int", "5").strip(), '"26"')
            equal("name", json.loads(second.ctl("get", "sum", "-o", "json"))["name"], "sum")
            contains("second actor of that name", second.ctl("spawn", "sum", "--kind", "demo.counter", code=4), "sum")
            lines = pathlib.Path(folder) / "lines"
            lines.write_text('{"to": "sum", "type": "google.protobuf.Int64Value", "message": "1", "ask": 5000}\n', encoding="utf-8")
            contains("message from a file", second.ctl("send", "-f", str(lines)), '"27"')

            contains("wrong node", third.ctl("kill", "sum", "-y", "--node", cluster.id(1), code=3),
                     f"runs on {cluster.id(0)}, not on {cluster.id(1)}")
            third.ctl("restart", "sum")
            equal("after a restart through another node", third.ctl("ask", "sum", "--int", "5").strip(), '"5"')
            third.ctl("kill", "sum", "-y")
            second.ctl("get", "sum", code=3)
            second.ctl("spawn", "sum", "--kind", "demo.counter")
            equal("a new actor on another node", first.ctl("ask", "sum", "--int", "1").strip(), '"1"')

            # The name of an actor that must not be relocated is free as soon as its node has stopped.
            second.ctl("spawn", "bound", "--kind", "demo.counter", "--no-relocatable")
            second.send(signal.SIGTERM)
            second.ends(0)
            third.ctl("spawn", "bound", "--kind", "demo.counter")


def test_commands_find_the_actors_of_other_nodes(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}", "--demo.kinds=true")
        with cluster.start(0, f"--plugin={daemon.PLUGIN}") as first, cluster.start(1) as second:
            ids = [cluster.id(0), cluster.id(1)]
            for node in (first, second):
                node.ready()
                wait_for_members(node, ids)
            second.ctl("spawn", "sum", "--kind", "demo.counter")
            first.ctl("spawn", "part", "--kind", "demo.echo", "--parent", "sum")
            children, _ = rows(first, "ls", "--parent", "sum")
            equal("children", [(one["name"], one["actorKind"], one["node"]) for one in children],
                  [("part", "demo.echo", ids[1])])
            contains("taken name", first.ctl("spawn", "part", "--kind", "demo.echo", "--parent", "sum", code=4), "exists")
            contains("existing child", first.ctl("spawn", "part", "--kind", "demo.echo", "--parent", "sum", "--if-absent"), "part")

            first.ctl("schedule", "once", "sum", "--in", "1ms", "--int", "7")
            eventually("the scheduled message", lambda: second.ctl("ask", "sum", "--int", "0").strip() == '"7"')
            equal("schedule", json.loads(first.ctl("schedule", "every", "sum/part", "--every", "1h", "--string", "x",
                                                   "--ref", "tick", "-o", "json"))["node"], ids[0])
            first.ctl("schedule", "cancel", "tick", "-y")
            contains("trace", first.ctl("trace", "sum", "--for", "1s", code=3), f"the actor sum runs on {ids[1]}")
            contains("bench", first.ctl("bench", "ask", "--target", "sum", "-y", code=3), f"--node {ids[1]}")

            # A kind is found on any node, and has all that have registered it.
            def nodes_of(kind):
                return json.loads(second.ctl("kind", "get", kind, "-o", "json"))["nodes"]
            equal("nodes of a common kind", sorted(nodes_of("demo.counter")), sorted(ids))
            equal("nodes of a kind of the other node", nodes_of("ping.narrow"), [ids[0]])


def test_without_a_quorum_no_actor_is_spawned(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.minimum-peers-quorum=2", "--cluster.store=etcd",
                          f"--cluster.etcd.endpoints={endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            first.ctl("spawn", "sum", "--kind", "demo.counter")
            second.process.kill()
            second.process.wait()
            eventually("event about the crash", lambda: events(first, "node.failed") == [cluster.id(1)], CRASH_DETECTION)
            error = first.ctl("spawn", "late", "--kind", "demo.counter", code=6)
            contains("error", error, "fewer members are present")
            contains("problem", error, "(no-quorum)")
            equal("names", names_in_store(endpoint), ["sum"])
            equal("actors that run continue", first.ctl("ask", "sum", "--int", "1").strip(), '"1"')
            first.ctl("spawn", "part", "--kind", "demo.counter", "--parent", "sum")


def test_a_node_that_stops_frees_its_names_and_leaves(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            for name in ("till", "shop"):
                second.ctl("spawn", name, "--kind", "demo.counter", "--no-relocatable")
            first.ctl("spawn", "sum", "--kind", "demo.counter")
            second.send(signal.SIGTERM)
            second.ends(0)
            equal("names", names_in_store(endpoint), ["sum"])
            eventually("event about the leave", lambda: events(first, "node.left") == [cluster.id(1)])
            equal("failures", events(first, "node.failed"), [])
            first.send(signal.SIGTERM)
            first.ends(0)
            equal("names after the last node has stopped", names_in_store(endpoint), [])


def places(node, names):
    """Returns where the actors of these names run, as a list of (name, node)."""
    listed, _ = rows(node, "ls", "--nodes", "all", "--sort", "name")
    return [(one["name"], one["node"]) for one in listed if one["name"] in names]


def wait_until_relocated(node, names, ids):
    """Waits until each name has an actor on one of the nodes, and checks that none has two."""
    found = eventually("all actors run", lambda: len(found := places(node, names)) >= len(names) and found, CRASH_DETECTION)
    equal("actors", [name for name, _ in found], sorted(names))
    equal("nodes", {place for _, place in found} <= set(ids), True)
    for name in names:
        node.ctl("ask", name, "--int", "1")


def relocation_event(node, kind):
    """Returns the node and the text of the only event of that type."""
    items = eventually(kind, lambda: json.loads(node.ctl("event", "list", "--type", kind, "-o", "json"))["items"])
    equal(f"number of {kind}", len(items), 1)
    return items[0]["actor"], items[0].get("reason", "")


@contextlib.contextmanager
def three_nodes(cluster, *flags):
    """Starts three nodes, each with its own flags. The first one is the leader."""
    flags = flags or ([], [], [])
    ids = [cluster.id(number) for number in range(3)]
    with cluster.start(0, *flags[0]) as first:
        first.ready()
        with cluster.start(1, *flags[1]) as second, cluster.start(2, *flags[2]) as third:
            for node in (first, second, third):
                node.ready()
                wait_for_members(node, ids)
            yield first, second, third


def ask_while_relocated(node, actor):
    """Whoever uses the name of an actor that is being relocated waits, and has to repeat that on a slow machine."""
    while True:
        try:
            return node.ctl("ask", actor, "--int", "5").strip()
        except Failed as failure:
            if "relocation-in-progress" not in str(failure):
                raise


def check_relocation_after_a_leave(cluster):
    ids = [cluster.id(number) for number in range(3)]
    names = [f"n{number}" for number in range(20)]
    with three_nodes(cluster) as (first, second, third):
        for name in names:
            third.ctl("spawn", name, "--kind", "demo.counter")
        third.ctl("spawn", "part", "--kind", "demo.counter", "--parent", "n0")
        third.ctl("spawn", "bound", "--kind", "demo.counter", "--no-relocatable")
        third.send(signal.SIGTERM)
        third.ends(0)
        equal("answer", ask_while_relocated(second, "n7"), '"5"')
        wait_until_relocated(second, names, ids[:2])
        counts = collections.Counter(place for _, place in places(second, names))
        equal("the load is shared", min(counts.values()) >= len(names) // 4, True)
        equal("the others do not run", places(second, ["bound", "part"]), [])
        second.ctl("get", "bound", code=3)
        equal("started", relocation_event(first, "relocation.started")[0], ids[2])
        equal("finished", relocation_event(first, "relocation.finished"), (ids[2], "20 actors relocated, 0 failed"))
        equal("relocated", sorted(events(first, "actor.relocated")), sorted(names))
        equal("metric", metric(first, "goakt_relocated_total"), len(names))

        # The leader leaves, and the last node has all actors.
        first.send(signal.SIGTERM)
        first.ends(0)
        wait_until_relocated(second, names, ids[1:2])


def test_actors_of_a_node_that_leaves_continue_on_others(folder):
    check_relocation_after_a_leave(Cluster(folder, 3, NO_DRAIN))


def test_actors_of_a_node_that_leaves_continue_on_others_with_etcd(folder):
    with etcd(folder) as (endpoint, _):
        check_relocation_after_a_leave(Cluster(folder, 3, NO_DRAIN, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}"))


def check_relocation_after_crashes(cluster, killed):
    """Kills the nodes with these numbers at once."""
    ids = [cluster.id(number) for number in range(3)]
    names = [f"n{number}" for number in range(12)]
    with three_nodes(cluster) as nodes:
        for number, name in enumerate(names):
            nodes[number % 3].ctl("spawn", name, "--kind", "demo.counter")
        for number in killed:
            nodes[number].process.kill()
        for number in killed:
            nodes[number].process.wait()
        left = [number for number in range(3) if number not in killed]
        eventually("the crashes are noticed", lambda: set(events(nodes[left[0]], "node.failed")) == {ids[number] for number in killed},
                   CRASH_DETECTION)
        wait_until_relocated(nodes[left[0]], names, [ids[number] for number in left])


def test_actors_of_a_killed_node_continue_on_others(folder):
    check_relocation_after_crashes(Cluster(folder, 3), [2])


def test_actors_of_a_killed_leader_continue_on_others(folder):
    check_relocation_after_crashes(Cluster(folder, 3), [0])


def check_a_crash_frees_the_names(cluster):
    """Kills a node and starts it again at once, at the same addresses."""
    ids = [cluster.id(number) for number in range(3)]
    names = [f"n{number}" for number in range(12)]
    with three_nodes(cluster) as (first, second, third):
        for name in names:
            third.ctl("spawn", name, "--kind", "demo.counter")
        third.ctl("spawn", "bound", "--kind", "demo.counter", "--no-relocatable")
        third.process.kill()
        third.process.wait()
        with cluster.start(2) as again:
            # Nobody has waited until the session has expired.
            first.said("the names of a node are free, because its process has ended")
            again.said("goaktd ready", times=2)
            wait_until_relocated(first, names, ids)
            second.ctl("spawn", "bound", "--kind", "demo.counter")
            for node in (first, second, again):
                wait_for_members(node, ids)
            again.ctl("spawn", "new", "--kind", "demo.counter")
            equal("place of a new actor", places(first, ["new"]), [("new", ids[2])])


def test_the_names_of_a_killed_node_are_free_at_once(folder):
    check_a_crash_frees_the_names(Cluster(folder, 3))


def test_the_names_of_a_killed_node_are_free_at_once_with_etcd(folder):
    with etcd(folder) as (endpoint, _):
        check_a_crash_frees_the_names(Cluster(folder, 3, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}"))


def test_actors_of_two_killed_nodes_continue_on_the_last_one(folder):
    with etcd(folder) as (endpoint, _):
        check_relocation_after_crashes(Cluster(folder, 3, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}"), [0, 1])


def test_actors_are_relocated_each_time_that_a_node_of_one_address_ends(folder):
    cluster = Cluster(folder, 3, NO_DRAIN)
    ids = [cluster.id(number) for number in range(3)]
    with cluster.start(0) as first, cluster.start(1) as second:
        first.ready(), second.ready()
        for life, end in enumerate((signal.SIGTERM, signal.SIGKILL, signal.SIGTERM), 1):
            names = [f"life{life}-{number}" for number in range(4)]
            with cluster.start(2) as third:
                third.said("goaktd ready", times=life)
                wait_for_members(first, ids)
                for name in names:
                    third.ctl("spawn", name, "--kind", "demo.counter")
                third.send(end)
                third.process.wait()
            wait_for_members(first, ids[:2])
            wait_until_relocated(first, names, ids[:2])


def check_singletons(cluster):
    ids = [cluster.id(number) for number in range(3)]
    with contextlib.ExitStack() as started:
        # One after the other, so that the order of their ages is known.
        first, second, third = [started.enter_context(cluster.start(number, f"--cluster.roles={role}")).ready()
                                for number, role in enumerate(("api", "api", "batch"))]
        for node in (third, second, first):
            wait_for_members(node, ids)
        for node in (third, second, first):
            made = json.loads(node.ctl("spawn", "billing", "--kind", "demo.counter", "--singleton", "-o", "json"))
            equal("place", (made["name"], made["node"]), ("billing", ids[0]))
        second.ctl("spawn", "reports", "--kind", "demo.counter", "--singleton")
        first.ctl("spawn", "nightly", "--kind", "demo.counter", "--singleton", "--role", "batch")
        equal("places", places(second, ["billing", "nightly", "reports"]),
              [("billing", ids[0]), ("nightly", ids[2]), ("reports", ids[0])])
        equal("shown as singleton", json.loads(second.ctl("get", "billing", "-o", "json"))["singleton"], True)
        contains("another kind", third.ctl("spawn", "billing", "--kind", "demo.echo", "--singleton", code=4), "exists")
        first.ctl("spawn", "plain", "--kind", "demo.counter")
        contains("no singleton", third.ctl("spawn", "plain", "--kind", "demo.counter", "--singleton", code=4), "exists")

        # Before a node stops, its singletons continue on the next one.
        first.send(signal.SIGTERM)
        first.ends(0)
        equal("handed over", sorted((line["actor"], line["node"]) for line in first.lines("a singleton continues on another node")),
              [("billing", ids[1]), ("reports", ids[1])])
        equal("answer", third.ctl("ask", "billing", "--int", "5").strip(), '"5"')
        equal("places", places(third, ["billing", "nightly", "reports"]),
              [("billing", ids[1]), ("nightly", ids[2]), ("reports", ids[1])])

        # They stay where they are when a node joins.
        with cluster.start(0) as again:
            again.said("goaktd ready", 2)  # The log of the first process continues.
            wait_for_members(again, ids)
            made = json.loads(again.ctl("spawn", "billing", "--kind", "demo.counter", "--singleton", "-o", "json"))
            equal("place", made["node"], ids[1])
            # When their node crashes, they start on the member that is the oldest now.
            second.process.kill()
            second.process.wait()
            eventually("the crash is noticed", lambda: events(again, "node.failed") == [ids[1]], CRASH_DETECTION)
            eventually("the singletons run again", lambda: places(again, ["billing", "nightly", "reports"]) == [
                ("billing", ids[2]), ("nightly", ids[2]), ("reports", ids[2])], CRASH_DETECTION)
            equal("answer", again.ctl("ask", "billing", "--int", "5").strip(), '"5"')
            again.ctl("kill", "billing", "-y")
            again.ctl("get", "billing", code=3)


def test_singletons_run_once(folder):
    check_singletons(Cluster(folder, 3, NO_DRAIN))


def test_singletons_run_once_with_etcd(folder):
    with etcd(folder) as (endpoint, _):
        check_singletons(Cluster(folder, 3, NO_DRAIN, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}"))


def test_a_singleton_starts_again_until_it_is_stopped_on_request(folder):
    with Cluster(folder, 1).start(0) as node:
        node.ready()
        stops = '{"directives": [{"error": "*", "directive": "stop"}]}'
        for flags in ([], ["--singleton"]):
            node.ctl("spawn", "fragile", "--kind", "demo.crasher", "--supervisor", stops, *flags)
            node.ctl("send", "fragile", "--string", "a fault")
            if not flags:
                eventually("an ordinary actor has stopped", lambda: not places(node, ["fragile"]))
        eventually("it has restarted", lambda: json.loads(node.ctl("get", "fragile", "-o", "json"))["metrics"]["restarts"] == 1)
        node.ctl("kill", "fragile", "-y")
        node.ctl("get", "fragile", code=3)


def test_a_schedule_with_a_reference_sends_one_message_for_all_nodes(folder):
    cluster = Cluster(folder, 3)
    with three_nodes(cluster) as nodes:
        nodes[0].ctl("spawn", "ticks", "--kind", "demo.counter")
        # Ten seconds within one minute. All nodes have the schedule before, unless the machine is very busy.
        start = eventually("a suitable time", lambda: (
            at := datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=8)).second < 50 and at)
        cron = f"{start.second}-{start.second + 9} {start.minute} {start.hour} {start.day} {start.month} ? {start.year}"
        for node in nodes:
            node.ctl("schedule", "cron", "ticks", "--cron", cron, "--int", "1", "--ref", "tick")
        eventually("the schedules have ended", lambda: not any(rows(node, "schedule", "list")[0] for node in nodes))
        eventually("the messages", lambda: nodes[1].ctl("ask", "ticks", "--int", "0").strip() == '"10"')


def test_actors_continue_only_where_their_kind_and_role_exist(folder):
    cluster = Cluster(folder, 3, NO_DRAIN)
    ids = [cluster.id(number) for number in range(3)]
    plugin = f"--plugin={daemon.PLUGIN}"
    flags = ([], [plugin, "--demo.kinds=false"], [plugin, "--demo.kinds=true", "--cluster.roles=batch"])
    with three_nodes(cluster, *flags) as (first, _, third):
        third.ctl("spawn", "sum", "--kind", "demo.counter")
        third.ctl("spawn", "narrow", "--kind", "ping.narrow")
        third.ctl("spawn", "job", "--kind", "demo.counter", "--role", "batch")
        third.send(signal.SIGTERM)
        third.ends(0)
        eventually("places", lambda: places(first, ["sum", "narrow", "job"]) == [("narrow", ids[1]), ("sum", ids[0])])
        node, text = relocation_event(first, "relocation.failed")
        equal("node", node, ids[2])
        equal("failure", text, "job: no other node has the kind demo.counter and the role batch")
        equal("in the log", first.said("an actor of a node that has left could not be started")[0]["actor"], "job")
        contains("a lookup", first.ctl("get", "job", code=4), "relocation-in-progress")
        # The name can be used, and a node with the role gets the actor.
        with cluster.start(2, "--cluster.roles=batch") as again:
            again.said("goaktd ready", 2)  # The log of the first process continues.
            eventually("the actor runs again", lambda: places(first, ["job"]) == [("job", ids[2])])


def test_new_actors_are_placed_on_nodes(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 3, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}")
        ids = [cluster.id(number) for number in range(3)]
        with cluster.start(0) as first, cluster.start(1) as second, cluster.start(2, "--cluster.roles=batch") as third:
            for node in (first, second, third):
                node.ready()
                wait_for_members(node, ids)

            def spawn(node, name, *flags, code=0):
                return node.ctl("spawn", name, "--kind", "demo.counter", *flags, "-o", "json", code=code)

            def place(text):
                return json.loads(text)["node"]

            turns = [place(spawn(node, f"turn-{number}", "--placement", "rr"))
                     for number, node in enumerate((first, second, third, first, second, third))]
            equal("one after the other", {id: turns.count(id) for id in ids}, {id: 2 for id in ids})
            equal("local", place(spawn(second, "here", "--placement", "local")), ids[1])
            equal("random", place(spawn(second, "any", "--placement", "random")) in ids, True)
            equal("chosen", place(spawn(first, "there", "--node", ids[2])), ids[2])
            for number in range(5):
                spawn(first, f"more-{number}", "--node", ids[0])
                spawn(first, f"most-{number}", "--node", ids[1])
            equal("least load", place(spawn(first, "light", "--placement", "least-load")), ids[2])
            equal("role", place(spawn(first, "job", "--placement", "rr", "--role", "batch")), ids[2])
            contains("role elsewhere", spawn(first, "job-2", "--role", "batch", code=3), "does not have the role batch")
            contains("unknown role", spawn(first, "job-2", "--placement", "rr", "--role", "none", "--dry-run", code=3),
                     "no nodes with role none")

            # The endpoint makes no difference.
            for node in (first, second, third):
                equal("existing actor", place(spawn(node, "here", "--if-absent")), ids[1])
                contains("plan", spawn(node, "here", "--if-absent", "--dry-run"), "would do nothing")
                contains("taken name", spawn(node, "here", code=4), "the actor here exists")
                spawn(node, "here", "--dry-run", code=4)
            contains("node of the taken name", spawn(first, "here", "--node", ids[2], code=4), f"exists on {ids[1]}")
            contains("other kind", first.ctl("spawn", "here", "--kind", "demo.echo", "--if-absent", code=4), "of kind demo.counter")
            contains("plan", spawn(first, "new", "--placement", "rr", "--dry-run"), "on a node chosen by rr")
            first.ctl("get", "new", code=3)


def test_all_members_may_have_the_same_list_of_actors(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}", "--demo.kinds=true",
                          '--actors={"name": "sum", "kind": "demo.counter"}',
                          '--actors={"name": "part", "kind": "demo.counter", "parent": "sum"}',
                          '--actors={"name": "batch", "kind": "demo.counter", "role": "batch"}',
                          '--actors={"name": "one", "kind": "demo.counter", "singleton": true}')
        with cluster.start(0) as first:
            first.ready()
            equal("without the role", first.said("actor not started")[0]["actor"], "batch")
            with cluster.start(1, "--cluster.roles=batch") as second:
                second.ready()
                skipped = {line["actor"]: line["reason"] for line in second.said("actor not started", 3)}
                equal("skipped", skipped, {"sum": f"it runs on the node 127.0.0.1:{cluster.remoting[0]}",
                                           "one": f"it runs on the node 127.0.0.1:{cluster.remoting[0]}",
                                           "sum/part": "its parent does not run on this node"})
                first.ctl("get", "batch")


def test_children_do_not_use_names_of_the_cluster(folder):
    with etcd(folder) as (endpoint, _):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}")
        with cluster.start(0) as first, cluster.start(1) as second:
            first.ready(), second.ready()
            second.ctl("spawn", "part", "--kind", "demo.counter")
            first.ctl("spawn", "sum", "--kind", "demo.counter")
            first.ctl("spawn", "part", "--kind", "demo.counter", "--parent", "sum")
            equal("records", sorted(names_in_store(endpoint)), ["part", "sum"])
            first.ctl("kill", "sum", "-y")
            equal("the name of the other actor remains", names_in_store(endpoint), ["part"])
            equal("the other actor", second.ctl("ask", "part", "--int", "1").strip(), '"1"')


def test_actors_pause_while_the_store_of_names_does_not_respond(folder):
    with etcd(folder) as (endpoint, store):
        cluster = Cluster(folder, 2, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}")
        with cluster.start(0) as node, cluster.start(1) as other:
            node.ready(), other.ready()
            admin = daemon.admin_of(node.folder)
            node.ctl("spawn", "sum", "--kind", "demo.counter")
            other.ctl("ask", "sum", "--int", "0")
            store.send_signal(signal.SIGSTOP)
            node.said("the store of names does not respond; actors wait until it does")
            contains("health", node.ctl("health", code=11), "the store of names does not respond")
            contains("metric", admin.ask("GET", "/metrics")[1], "goakt_actors_paused 1")
            equal("other requests work", len(members(node)), 2)
            equal("the node is alive", admin.ask("GET", "/livez")[0], 200)
            equal("state", json.loads(node.ctl("get", "sum", "-o", "json"))["state"], "paused")
            contains("filter", node.ctl("ls", "--state", "paused"), "sum")
            for target, word in (("actor/sum", "running"), ("endpoint", "ready"), ("node/self", "ready"), ("nodes", "ready"),
                                 ("cluster", "ready")):
                node.ctl("wait", target, "--for", word, "--wait-timeout", "100ms", code=8)
            node.ctl("send", "sum", "--int", "7")
            contains("hint", node.ctl("ask", "sum", "--int", "1", "--ask-timeout", "100ms", code=7), "the store of the cluster's names")
            eventually("hint of another node", lambda: "the actor is paused" in other.ctl(
                "ask", "sum", "--int", "0", "--ask-timeout", "100ms", code=7))
            contains("spawn", node.ctl("spawn", "other", "--kind", "demo.counter", code=6), "cluster")
            store.send_signal(signal.SIGCONT)
            node.said("the store of names responds again; actors continue")
            node.ctl("wait", "actor/sum", "--for", "running")
            equal("waiting messages were handled", node.ctl("ask", "sum", "--int", "1").strip(), '"9"')


if __name__ == "__main__":
    daemon.run_tests(globals(), "goakt-cluster-")

#!/usr/bin/env python3
"""run.py GOAKTD GOAKTCTL ORDERS.so: tests clusters in several datacenters, with a real etcd and a real NATS server.

Every wait has a deadline that allows for a busy machine. Leases are short only where their end is awaited.
"""
import contextlib
import importlib.util
import json
import pathlib
import signal
import socket
import subprocess
import urllib.request

spec = importlib.util.spec_from_file_location("clusters", pathlib.Path(__file__).resolve().parent.parent / "cluster" / "run.py")
clusters = importlib.util.module_from_spec(spec)
spec.loader.exec_module(clusters)
daemon, contains, equal, eventually = clusters.daemon, clusters.contains, clusters.equal, clusters.eventually

WAREHOUSE = "--datacenter.labels=warehouse=yes"
LONG_LEASES = ("--datacenter.etcd.ttl=10m", "--datacenter.nats.ttl=10m", "--datacenter.heartbeat=3m")
SHORT_LEASES = ("--datacenter.etcd.ttl=2s", "--datacenter.nats.ttl=2s", "--datacenter.heartbeat=400ms")
SOON_STALE = ("--datacenter.cache-refresh=300ms", "--datacenter.max-backoff=300ms", "--datacenter.max-staleness=1s")


class EtcdPlane(clusters.Etcd):
    def __init__(self, folder):
        daemon.requires("etcd", "apt-get install etcd-server")
        super().__init__(folder)
        self.url = self.endpoint
        self.flags = ("--datacenter.control-plane=etcd", f"--datacenter.etcd.endpoints={self.url}")

    def probe(self):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{self.url}/health", timeout=5):
            return True

    def started(self):
        def responds():
            with contextlib.suppress(OSError):
                return self.probe()
            return False
        self.start()
        eventually("the control plane responds", responds)
        return self


class NatsPlane(EtcdPlane):
    """The same with NATS."""

    def __init__(self, folder):
        daemon.requires("nats-server", "apt-get install nats-server")
        [self.port] = daemon.free_ports(1)
        self.url, self.data, self.process = f"nats://127.0.0.1:{self.port}", f"{folder}/nats", None
        self.command = ["nats-server", "--addr", "127.0.0.1", "--port", str(self.port), "-js", "-sd", self.data]
        self.flags = ("--datacenter.control-plane=nats", f"--datacenter.nats.url={self.url}")

    def probe(self):
        return self.request("$JS.API.INFO")

    def request(self, subject):
        with socket.create_connection(("127.0.0.1", self.port), 20) as connection:
            connection.sendall(f"CONNECT {{}}\r\nSUB reply 1\r\nPUB {subject} reply 0\r\n\r\n".encode())
            return next((json.loads(line) for line in connection.makefile() if line.startswith("{")), None)


class Site(clusters.Cluster):
    """The cluster of one datacenter. Its nodes end with `stack`."""

    def __init__(self, folder, stack, plane, name, size, *flags):
        home = pathlib.Path(folder) / name
        home.mkdir()
        super().__init__(home, size, "--datacenter.enabled=true", f"--datacenter.name={name}", "--admin.rate=0",
                         "--datacenter.request-timeout=20s", "--system.ask-timeout=30s",
                         f"--plugins.load={daemon.PLUGIN}", *plane.flags, *flags)
        self.stack = stack

    def start(self, number, *flags):
        """The first node is the only seed, so that it does not wait for others."""
        home = self.folder / str(number)
        home.mkdir(exist_ok=True)
        (home / "node.log").unlink(missing_ok=True)
        return self.stack.enter_context(daemon.Node(
            home, "--cluster.enabled=true", f"--discovery.static.hosts=127.0.0.1:{self.gossip[0]}",
            f"--cluster.discovery-port={self.gossip[number]}", f"--cluster.peers-port={self.peers[number]}",
            f"--remoting.port={self.remoting[number]}", *self.flags, *flags)).ready()

    def start_all(self):
        return [self.start(number) for number in range(len(self.gossip))]

    def runs(self, text):
        """Returns true if the text has the address of an actor of this datacenter."""
        return any(f"@127.0.0.1:{port}/" in text for port in self.remoting)


def get(node, path):
    with contextlib.closing(daemon.UnixConnection(f"{node.folder}/admin.sock")) as connection:
        return connection.ask("GET", path)


def status_of(node, path):
    return get(node, path)[0]


def view(node):
    return {one["name"]: one for one in json.loads(get(node, "/v1/dcs")[1]).get("items", [])}


def wait_for(node, **sizes):
    """Waits until the node has a fresh view of exactly these datacenters and numbers of members."""
    eventually(f"the datacenters are {sizes}",
               lambda: {name: one["nodes"] for name, one in view(node).items() if not one["stale"]} == sizes)


def wait_for_state(node, name, state):
    eventually(f"{name} is {state}", lambda: view(node).get(name, {}).get("state") == state)


def stop(node):
    node.send(signal.SIGTERM)
    node.ends(0)


def crash(node):
    node.send(signal.SIGKILL)
    node.ends(-signal.SIGKILL)


def spawn(node, name, *flags, code=0):
    return node.ctl("spawn", name, "--kind", "orders.shipment", *flags, "--retries", "0", "-o", "json", code=code)


def ask(node, name, text="x", code=0):
    return node.ctl("ask", name, "--string", text, "--retries", "0", code=code)


def check_placement(node, fra, nyc):
    for name, *flags in (("a", "--dc", "nyc"), ("b", "--region", "us", "--zone", "b"), ("c@busnyc",)):
        equal(f"{name} runs there", nyc.runs(spawn(node, name, *flags)), True)
    equal("in its own datacenter", fra.runs(spawn(node, "a", "--dc", "fra")), True)
    contains("twice", spawn(node, "b@nyc", code=4), "already-exists")
    equal("if absent", nyc.runs(spawn(node, "b@nyc", "--if-absent")), True)
    contains("unknown", spawn(node, "x", "--dc", "ams", code=3), "dc-not-found")
    contains("with a role", spawn(node, "x@nyc", "--role", "web", code=2), "cannot be combined")
    contains("dry run", spawn(node, "x@nyc", "--dry-run"), "in a datacenter with name=nyc")


def check_names_fall_back_only_if_not_found(node, fra, nyc):
    node.ctl("spawn", "desk", "--kind", "orders.desk")
    for name, site in (("a", fra), ("a@fra", fra), ("a@nyc", nyc), ("b", nyc)):
        equal(f"{name}, asked by goaktctl", site.runs(ask(node, name)), True)
        equal(f"{name}, asked by an actor", site.runs(ask(node, "desk", name)), True)
    equal("placed by an actor", nyc.runs(ask(node, "desk", "order-1")), True)
    for name, problem in (("x", "actor"), ("x@nyc", "actor"), ("b@fra", "actor"), ("b@ams", "dc")):
        contains(name, ask(node, name, code=3), f"{problem}-not-found")
    for command in (("get", "a@nyc"), ("spawn", "a@nyc", "--kind", "orders.shipment", "--if-absent")):
        equal("a name for other commands", node.ctl(*command, "-o", "name").strip(), "actor/a@busnyc")
    equal("in its own datacenter", node.ctl("get", "a@fra", "-o", "name").strip(), "actor/a")
    node.ctl("wait", "actor/a@busnyc", "--for", "running")
    contains("not gone", node.ctl("wait", "actor/a@ams", "--for", "gone", "--wait-timeout", "1s", code=8), "ams")
    node.ctl("kill", "c", "-y", code=3)
    node.ctl("kill", "c@nyc", "-y")
    eventually("it has stopped", lambda: status_of(node, "/v1/actors/c@nyc") == 404)


def check_what_operators_see(node):
    contains("list", node.ctl("dcs"), "busnyc")
    equal("labels", json.loads(node.ctl("dc", "get", "nyc", "-o", "json"))["labels"], {"warehouse": "yes"})
    contains("tree", node.ctl("tree"), " in fra\n")
    equal("members", [one["dc"] for one in clusters.members(node).values()], ["fra", "fra"])
    equal("metric", clusters.metric(node, 'goakt_dc_nodes{dc="busnyc",state="active"}'), 2)
    node.ctl("wait", "dc/nyc", "--for", "active")


def check_drain_outlasts_the_leader(node, leader):
    contains("old version", node.ctl("dc", "drain", "nyc", "-y", "--if-version", "1", code=4), "version-mismatch")
    contains("drained", node.ctl("dc", "drain", "nyc", "-y", "--reason", "repairs"), "draining")
    for flags in ([], ["--if-absent"]):
        contains("no new actors", spawn(node, "d@nyc", *flags, code=4), "is drained")
    spawn(node, "b@nyc", "--if-absent")
    contains("messages continue", ask(node, "b"), "shipped")
    stop(leader)
    wait_for(node, fra=2, nyc=1)
    equal("kept by the next leader", view(node)["nyc"].get("reason"), "repairs")
    equal("never gone", [line for line in node.complete_lines("datacenter changed") if line["state"] == "gone"], [])
    node.ctl("dc", "activate", "nyc")
    spawn(node, "d@nyc")


def check_two_datacenters(folder, kind):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(kind(folder)).started()
        fra = Site(folder, stack, plane, "fra", 2, *LONG_LEASES)
        nyc = Site(folder, stack, plane, "nyc", 2, *LONG_LEASES, WAREHOUSE, "--datacenter.region=us", "--datacenter.zone=b")
        wait_for(fra.start(0), fra=1)
        follower = fra.start(1)
        first, last = nyc.start_all()
        wait_for(follower, fra=2, nyc=2)
        check_placement(follower, fra, nyc)
        check_names_fall_back_only_if_not_found(follower, fra, nyc)
        check_what_operators_see(follower)
        check_drain_outlasts_the_leader(follower, first)
        stop(last)
        wait_for(follower, fra=2)
        stop(follower)


def test_a_follower_uses_another_datacenter_through_etcd(folder):
    check_two_datacenters(folder, EtcdPlane)


def test_a_follower_uses_another_datacenter_through_nats(folder):
    check_two_datacenters(folder, NatsPlane)


def check_outages(folder, kind):
    """The control plane is down at the start, then later, and comes back without its data."""
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(kind(folder))
        [strict] = Site(folder, stack, plane, "fra", 1, *LONG_LEASES, *SOON_STALE).start_all()
        [lenient] = Site(folder, stack, plane, "nyc", 1, *LONG_LEASES, *SOON_STALE, "--datacenter.fail-on-stale=false").start_all()
        contains("not ready", spawn(strict, "a@nyc", code=6), "has not responded yet")
        spawn(strict, "early@fra")
        plane.started()
        wait_for(lenient, fra=1, nyc=1)
        lenient.ctl("dc", "drain", "nyc", "-y")
        wait_for_state(strict, "nyc", "draining")

        plane.stop()
        for node in (strict, lenient):
            eventually("the view is stale", lambda node=node: view(node)["nyc"]["stale"])
        error = spawn(strict, "a@nyc", code=6)
        contains("stale", error, "are stale")
        contains("problem", error, '"code":"cluster-unavailable"')
        contains("check", strict.ctl("cluster", "check", code=11), "are stale")
        contains("a missing actor", ask(strict, "ghost", code=3), "actor-not-found")
        equal("ready", status_of(strict, "/readyz"), 200)
        spawn(lenient, "a@fra")
        lenient.said("using stale records of datacenters")

        plane.lose_data()
        wait_for(strict, fra=1, nyc=1)
        wait_for_state(strict, "nyc", "draining")
        stop(strict)


def test_work_continues_without_etcd(folder):
    check_outages(folder, EtcdPlane)


def test_work_continues_without_nats(folder):
    check_outages(folder, NatsPlane)


def test_a_crashed_datacenter_disappears_and_returns(folder):
    for kind in (EtcdPlane, NatsPlane):
        home = pathlib.Path(folder) / kind.__name__
        home.mkdir()
        with contextlib.ExitStack() as stack:
            plane = stack.enter_context(kind(home)).started()
            fra, nyc = (Site(home, stack, plane, name, 1, *SHORT_LEASES) for name in ("fra", "nyc"))
            node, victim = fra.start(0), nyc.start(0)
            wait_for(node, fra=1, nyc=1)
            crash(victim)
            wait_for(node, fra=1)
            nyc.start(0)
            wait_for(node, fra=1, nyc=1)


def test_a_silent_datacenter_delays_only_the_first_lookup(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(NatsPlane(folder)).started()
        node = Site(folder, stack, plane, "fra", 1, *LONG_LEASES).start(0, "--datacenter.request-timeout=4s")
        [far] = Site(folder, stack, plane, "nyc", 1, *LONG_LEASES).start_all()
        wait_for(node, fra=1, nyc=1)
        spawn(far, "remote")
        far.send(signal.SIGSTOP)
        contains("the first lookup", ask(node, "ghost", code=3), "not all datacenters were searched")
        contains("the next one", ask(node, "ghost", code=3), "nyc is skipped after a timeout")
        far.send(signal.SIGCONT)
        eventually("it is searched again", lambda: "skipped" not in ask(node, "ghost", code=3))
        ask(node, "remote")


def test_a_bucket_with_a_shorter_time_than_the_lease_is_reported(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(NatsPlane(folder)).started()
        [first] = Site(folder, stack, plane, "fra", 1).start_all()
        wait_for(first, fra=1)
        [second] = Site(folder, stack, plane, "nyc", 1, *LONG_LEASES).start_all()
        warning = "the bucket removes records before their lease ends"
        equal("seconds", [(line["bucketTtlSeconds"], line["ttlSeconds"]) for line in second.said(warning)[:1]], [(30, 600)])
        equal("with the same time", first.lines(warning), [])


def test_endpoints_that_are_down_or_of_another_cluster_are_skipped(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(NatsPlane(folder)).started()
        [node] = Site(folder, stack, plane, "fra", 1, *LONG_LEASES, "--datacenter.fail-on-stale=false").start_all()
        nyc = Site(folder, stack, plane, "nyc", 2, *LONG_LEASES)
        leader, other = nyc.start_all()
        wait_for(node, fra=1, nyc=2)
        other.ctl("cordon", "self")
        for number in range(6):
            contains("not on the cordoned member", spawn(node, f"cordon-{number}@nyc"), f":{nyc.remoting[0]}/")
        plane.stop()  # so that the record keeps both endpoints
        stop(other)
        for number in range(6):
            spawn(node, f"down-{number}@nyc")
        stranger = Site(folder, stack, plane, "ams", 1).start(0, f"--remoting.port={nyc.remoting[1]}")
        for number in range(6):
            contains("on the member", spawn(node, f"reused-{number}@nyc"), f":{nyc.remoting[0]}/")
        crash(leader)
        spawn(stranger, "private")
        contains("no member", spawn(node, "x@nyc", code=6), "no member of the datacenter nyc responds")
        ask(node, "private", code=3)


def test_a_member_on_the_losing_side_of_a_split_is_skipped(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(NatsPlane(folder)).started()
        [node] = Site(folder, stack, plane, "fra", 1, *LONG_LEASES, "--datacenter.fail-on-stale=false").start_all()
        nyc = Site(folder, stack, plane, "nyc", 2, *LONG_LEASES)
        nyc.start(0)
        other = nyc.start(1, "--datacenter.request-timeout=1s")  # its stop may wait that long for NATS
        wait_for(node, fra=1, nyc=2)
        plane.stop()  # so that the record keeps both endpoints
        stop(other)
        # A second cluster stands in for the other side, so that no firewall is needed.
        side = Site(folder, stack, plane, "side", 2, "--datacenter.name=nyc")
        side.remoting[1] = nyc.remoting[1]
        oldest, loser = side.start_all()
        oldest.send(signal.SIGSTOP)
        loser.said("the cluster is split; actors are paused")
        for number in range(8):
            contains("on the winning side", spawn(node, f"split-{number}@nyc"), f":{nyc.remoting[0]}/")
        crash(oldest)


def test_a_second_cluster_with_the_same_id_reports_it_and_yields(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(NatsPlane(folder)).started()
        [first] = Site(folder, stack, plane, "fra", 1, *LONG_LEASES, "--datacenter.region=eu").start_all()
        wait_for(first, fra=1)
        [second] = Site(folder, stack, plane, "eufra", 1, *LONG_LEASES).start_all()
        second.said("another cluster has registered the id of this datacenter")
        contains("check", second.ctl("cluster", "check", code=11), "has the id eufra")
        spawn(second, "works")
        wait_for(second, fra=1)
        stop(first)
        wait_for(second, eufra=1)


def check_configuration(*flags):
    """Returns the output of a check that must fail."""
    result = subprocess.run([daemon.GOAKTD, "config", "check", "--cluster.enabled=true", *flags], capture_output=True, text=True,
                            timeout=daemon.DEADLINE, check=False)
    equal("exit code", result.returncode, 78)
    return result.stdout + result.stderr


def test_invalid_settings_are_reported(_):
    errors = check_configuration("--cluster.store=none", "--datacenter.enabled=true", "--datacenter.name=a/b",
                                 "--datacenter.control-plane=nats", "--datacenter.heartbeat=11s", "--datacenter.labels=goaktd.drain=x")
    for text in ("requires common names", "only letters", "requires datacenter.nats.url", "reserved prefix",
                 "at least 3 times datacenter.heartbeat"):
        contains("errors", errors, text)


def test_a_password_in_the_url_of_a_server_is_rejected_and_not_printed(_):
    for key, remedy in (("datacenter.nats.url", "datacenter.nats.username"), ("datacenter.etcd.endpoints", "datacenter.etcd.username"),
                        ("cluster.etcd.endpoints", "cluster.etcd.username"), ("discovery.etcd.endpoints", "discovery.etcd.username"),
                        ("discovery.nats.servers", "discovery.nats.username"), ("discovery.consul.address", "discovery.consul.token"),
                        ("discovery.kubernetes.api-server", "discovery.kubernetes.account-folder")):
        errors = check_configuration(f"--{key}=https://user:hunter2@127.0.0.1:1")
        contains("error", errors, f"use {remedy}")
        equal("printed", "hunter2" in errors, False)


def test_each_endpoint_of_etcd_is_checked_before_it_is_needed(_):
    for section in ("cluster", "discovery", "datacenter"):
        contains("error", check_configuration(f"--{section}.etcd.endpoints=http://127.0.0.1:1,http://second"),
                 '"http://second" is not an endpoint')


if __name__ == "__main__":
    daemon.run_tests(globals(), "goakt-dc-")

"""A node opens the store of each earlier release, and finds all that tests/stores/record.py has left in it."""
import contextlib
import http.server
import json
import threading

import pytest
import yaml

from support import activities, projections, stores
from support.admin import request
from support.cluster import Cluster, rows
from support.cursors import position_of
from support.etcd import Etcd
from support.waiting import becomes, eventually

pytestmark = pytest.mark.slow


class Service(http.server.BaseHTTPRequestHandler):
    """The stored activity has a fixed URL, so the test answers it as a proxy."""

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        body = json.dumps(f"answer of {self.path}").encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@contextlib.contextmanager
def running_node(folder, *flags):
    with http.server.HTTPServer(("127.0.0.1", 0), Service) as proxy:
        threading.Thread(target=proxy.serve_forever, args=[0.05], daemon=True).start()
        cluster = Cluster(folder, 1, "--remoting.insecure=true", "--demo.kinds=true", "--node.name=n1",
                          f"--http-client.proxy=http://127.0.0.1:{proxy.server_port}", *flags)
        try:
            # The node must not be able to replace the store with a new one.
            with cluster.start(0, environment={"GOAKTD_STATE_CREATE": "false"}).ready() as node:
                yield node
        finally:
            proxy.shutdown()


def items(node, path):
    return request(node, "GET", path)[1]["items"]


def add(node, name, amount, key=None, **more):
    """Returns the new value of the counter, or the type of the error."""
    body = {"type": "durable.Add", "message": {"amount": amount, **more}, "timeoutMs": 30_000}
    _, document = request(node, "POST", f"/v1/grains/durable.counter/{name}/ask", body, headers=key and {"Idempotency-Key": key})
    return document.get("errorType") or document.get("code") or document["message"].get("value", 0)


def stored_state(node, grain):
    """Does not activate the grain."""
    return request(node, "GET", f"/v1/state/actors/{grain.replace('/', '%2F')}")[1]["state"]


def check_counters(node):
    becomes(lambda: stored_state(node, "durable.counter/receiver")["value"], 2, "the transfer has arrived")
    becomes(lambda: stored_state(node, "durable.counter/x--a_b")["value"], 17, "the reminder activates its grain")

    assert add(node, "ann", 5, "added", then="record") == 5
    assert add(node, "ann", 9, "refused", then="reject") == "durable.Refused"
    assert add(node, "ann", 1, "refused") == "idempotency-mismatch"
    assert add(node, "ann", 1, then="record") == 4

    def events():
        return [(event["actor"].partition("/")[2], event["number"], event["message"]["amount"])
                for event in items(node, "/v1/state/events") if event["messageType"] == "durable.Add"]
    becomes(events, [("ann", 1, 5), ("x--a_b", 1, 7), ("ann", 2, 1)])
    positions = [position_of(event["cursor"]) for event in items(node, "/v1/state/events")]
    assert positions == list(range(1, len(positions) + 1))


def check_features_of_2(node):
    becomes(lambda: stored_state(node, "neighbour.ledger/busy0"), "3", "the messages activate their receiver")
    eventually("the recurring reminder runs", lambda: stored_state(node, "durable.counter/yearly")["value"] > 0)
    assert activities.outcome(node, "early") == "answer of http://service.test/ok"
    assert [each["id"] for each in rows(node, "state", "list", "neighbour.listed", "--where", "number=7")[0]] == ["neighbour.listed/a"]

    # A projection without its position would add the first event again.
    projections.record(node, 1)
    becomes(lambda: projections.total(node), 21)


def check_rules(node, release):
    def rules():
        return yaml.safe_load(node.ctl("placement", "get", "-o", "yaml"))

    eventually("the rules are read", lambda: rules()["pins"])
    found = rules()
    assert (found["pins"], found["weights"]) == ({"sum": "n1"}, {"n1": 50})
    assert found["policies"]["demo.counter"] == {"strategy": "hash", "exclude": ["n3"]}
    becomes(lambda: request(node, "GET", "/v1/nodes/self")[1]["weight"], 50, "the rules apply")

    nightly = found["schedules"]["nightly"]
    assert (nightly["target"], nightly["cron"], nightly["zone"]) == ("sum", "0 0 3 * * *", "Europe/Berlin")
    node.ctl("spawn", "sum", "--kind", "demo.counter", "--if-absent")
    eventually("the other schedule runs", lambda: int(json.loads(node.ctl("ask", "sum", "--int", "0"))) > 0)

    if release != "3.0.0":
        assert found["policies"]["zoned"] == {"strategy": "default", "preferNodeZones": ["a"], "excludeNodeZones": ["b"]}
        assert "cancelled the roll at n2" in node.ctl("cluster", "roll", "--cancel", "-y")


def check_actors(node):
    becomes(lambda: {name: int(node.ctl("ask", name, "--int", "0", "--jq", ".message")) for name in stores.ACTORS}, stores.ACTORS)
    assert [(each["source"], each["actors"]) for each in items(node, "/v1/declarations")] == [("shop", 1)]


@pytest.mark.parametrize("engine", ["sqlite", "postgres"])
@pytest.mark.parametrize("release", stores.RELEASES)
def test_a_database_opens_whole(folder, release, engine):
    stores.restore_data_directory(release, engine, folder / "0")
    with stores.database_of(release, engine, folder) as database, running_node(folder, *stores.plugin_flags(release), *database) as node:
        if stores.major(release) >= 4:
            eventually("the store is a copy, because it knows its former place", lambda: "state-copy" in node.try_ctl("cluster", "check").stdout)
            node.ctl("state", "reassign", "-y")
        eventually("the store is open", lambda: request(node, "GET", "/readyz")[0] == 200)
        check_counters(node)
        if stores.major(release) >= 2:
            check_features_of_2(node)
        if stores.major(release) >= 3:
            check_rules(node, release)
        if stores.major(release) >= 4:
            check_actors(node)
        lasting = {"durable.counter/yearly": "new-year", "sum/main": ".position"} if stores.major(release) >= 2 else {}
        becomes(lambda: {each["to"]: each.get("reminder") for each in items(node, "/v1/state/messages")}, lasting, "all other work is done")


@pytest.mark.parametrize("release", [each for each in stores.RELEASES if stores.major(each) >= 3])
def test_a_cluster_without_a_database_has_the_rules_in_its_data_directory(folder, release):
    stores.restore_data_directory(release, "none", folder / "0")
    with running_node(folder) as node:
        check_rules(node, release)
    assert not (folder / "0/data/placement-goakt.json").exists()


def test_a_cluster_without_a_database_has_the_rules_in_etcd(folder):
    """Release 3.1 has written the same document there as into its file."""
    key = "goakt.registry/goakt/goaktd.placement"
    document = (stores.STORES / "3.1.0/none-data/placement-goakt.json").read_text(encoding="utf-8")
    with Etcd(folder) as etcd:
        etcd.put(key, document)
        with running_node(folder, *etcd.store_flags) as node:
            check_rules(node, "3.1.0")
            assert not etcd.value(key)
            node.ctl("placement", "unpin", "sum")
            before = node.ctl("placement", "get", "-o", "yaml")
            node.stop()
        # That is what a migration leaves behind if it is interrupted before its last step.
        etcd.put(key, document)
        (folder / "0/node.log").unlink()
        with running_node(folder, *etcd.store_flags) as node:
            assert (node.ctl("placement", "get", "-o", "yaml"), etcd.value(key)) == (before, b"")


@pytest.mark.parametrize("engine", ["none", "sqlite", "postgres"])
@pytest.mark.parametrize("during_upgrade", [True, False], ids=["at-once", "later"])
def test_a_cluster_that_becomes_a_datacenter_keeps_its_rules(folder, engine, during_upgrade):
    stores.restore_data_directory("3.1.0", engine, folder / "0")
    with contextlib.ExitStack() as stack:
        etcd = stack.enter_context(Etcd(folder))
        flags = [] if engine == "none" else [*stores.plugin_flags("3.1.0"), *stack.enter_context(stores.database_of("3.1.0", engine, folder))]
        if not during_upgrade:
            with running_node(folder, *flags) as node:
                eventually("the rules are read", lambda: "pin" in node.ctl("placement", "get"))
                node.stop()
            (folder / "0/node.log").unlink()
        with running_node(folder, *flags, "--datacenter.enabled=true", "--datacenter.name=fra", "--datacenter.control-plane=etcd",
                          f"--etcd.endpoints={etcd.endpoint}") as node:
            check_rules(node, "3.1.0")

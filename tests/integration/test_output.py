"""Compares what goaktctl shows with what a real node sends.

A column whose path the node does not send shows "-" for ever, which no test with invented documents notices.
"""
import contextlib
import json
import subprocess

from support import build
from support.admin import admin_of
from support.cluster import Cluster
from support.columns import column_paths, table_kinds
from support.copies import plugin_flag
from support.datacenters import NatsPlane, wait_for_state
from support.protos import compile_proto
from support.replicas import Replica
from support.waiting import eventually

# The commands whose output has the objects of each schema.
SHOWN_BY = {
    "Actor": [["ls"]],
    "ActorRate": [["top", "--once"], ["top", "--once", "--sort", "deadletters"]],
    "Node": [["members"]],
    "Partition": [["cluster", "partitions"]],
    "DiscoveryProvider": [["cluster", "discovery"]],
    "Placement": [["placement", "get"]],
    "PlacementVerdict": [["placement", "explain", "a"]],
    "Datacenter": [["dc", "list"]],
    "Kind": [["kinds"]],
    "Type": [["types"], ["types", "shop.Order"]],
    "Schedule": [["schedule", "list"]],
    "ReplicatedKey": [["data", "list"]],
    "DeadLetter": [["deadletter", "list"]],
    "Event": [["events"]],
    "LogLine": [["logs"]],
    "Operation": [["op", "list"]],
    "Metric": [["metrics"]],
    "Setting": [["config", "show", "--origin"]],
    "Plan": [["stop", "a", "--dry-run"]],
    "WaitingMessage": [["mailbox", "list", "held", "--bodies", "--quiet"]],
    "Purge": [["mailbox", "purge", "held", "--yes"]],
    "TraceEntry": [],  # see trace()
    "Topic": [],  # see topic()
    "Publication": [],
}
# These objects are made by goaktctl itself.
OWN = {"Context", "Count", "Condition"}
# These objects need crashes; test_crashing_actors.py checks their columns.
AFTER_CRASHES = {"QuarantinedActor"}
# These objects need durable actors; test_state_commands.py, test_stuck_orders.py and cli/projection.txt check their columns.
DURABLE = {"StateStore", "StoredState", "StoredMessage", "StoredEvent", "Projection", "TimelineEntry"}
# These objects need a kind of grain; test_grain_commands.py checks their columns.
OF_GRAINS = {"Grain"}
# Columns that this node cannot fill.
NOT_HERE = {("Node", "problem"),          # of a member with invalid metadata
            ("Operation", "phase"),       # of a backfill; test_application_updates.py checks it
            # Of datacenters that share a store. In test_standby_datacenter.py,
            # test_a_standby_forwards_calls_and_takes_the_store_after_an_evacuation_or_a_loss checks them.
            ("Datacenter", "role"), ("Datacenter", "successor"), ("Datacenter", "store"),
            ("Partition", "backups"),     # of several members
            ("Partition", "movingFrom"),  # while a member joins or leaves
            ("DiscoveryProvider", "publishedSince"),  # a static list publishes nothing
            ("DiscoveryProvider", "failingSince"),
            ("DiscoveryProvider", "lastError"),
            # Of a message that another actor has sent; the demo actors send none.
            ("TraceEntry", "from"), ("WaitingMessage", "from")}


def unique(pairs):
    """For json.loads: refuses an object that has a key twice."""
    found = dict(pairs)
    assert len(found) >= len(pairs), f"a key occurs twice: {[key for key, _ in pairs]}"
    return found


def strict(text):
    """Parses one JSON document, or one per line."""
    try:
        return [json.loads(text, object_pairs_hook=unique)]
    except json.JSONDecodeError:
        return [json.loads(line, object_pairs_hook=unique) for line in text.splitlines()]


def objects(text):
    return [each for document in strict(text) for each in (document.get("items", [document]))]


def value_at(item, path):
    for key in path.split("."):
        item = item.get(key) if isinstance(item, dict) else None
    return item


def trace(node):
    """Returns the entries of a trace of the actor a, which gets messages meanwhile."""
    with subprocess.Popen([build.goaktctl(), "trace", "a", "--limit", "1", "--bodies", "-o", "ndjson"],
                          env=node.environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        eventually("a traced message", lambda: node.ctl("send", "a", "--string", "x")
                   and process.poll() is not None)
        return process.stdout.read()


def topic(node):
    """Returns a topic with a subscriber, and a message that is published to it."""
    with subprocess.Popen([build.goaktctl(), "topic", "tail", "news", "-o", "ndjson"], env=node.environment,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        found = eventually("a topic", lambda: objects(node.ctl("topic", "list", "-o", "json")))
        found += objects(node.ctl("topic", "get", "news", "-o", "json"))
        node.ctl("topic", "publish", "news", "--string", "x")
        published = objects(process.stdout.readline())
        process.terminate()
        return {"Topic": found, "Publication": published}


@contextlib.contextmanager
def busy_node(folder):
    compile_proto(folder)
    with NatsPlane(folder) as plane:
        flags = ("--demo.kinds=true", plugin_flag(), "--cluster.roles=web", "--cluster.app-version=1.0", "--node.zone=east",
                 f"--plugins.proto-dir={folder}/proto", f"--admin.audit-file={folder}/audit.log",
                 "--datacenter.enabled=true", "--datacenter.name=fra", "--datacenter.region=eu", "--datacenter.zone=a")
        with Cluster(folder, 1, *flags, *plane.flags).start(0) as node:
            yield node


def make_objects(node):
    """Makes at least one object of every schema, with every member that has a column."""
    node.ctl("spawn", "a", "--kind", "demo.echo")
    node.ctl("spawn", "b", "--kind", "demo.counter", "--parent", "a")
    node.ctl("schedule", "create", "a", "--ref", "nightly", "--cron", "0 0 3 * * *", "--string", "x")
    node.ctl("send", "a/b", "--int", str(2**62), "--count", "2")  # The second one overflows.
    letters = eventually("a dead letter", lambda: objects(node.ctl("deadletter", "list", "-o", "json")))
    node.ctl("deadletter", "replay", letters[0]["id"])
    node.ctl("spawn", "fragile", "--kind", "demo.crasher")
    assert "boom" in node.try_ctl("ask", "fragile", "--string", "boom").stderr
    node.ctl("spawn", "held", "--kind", "demo.echo")
    node.ctl("suspend", "held")
    node.ctl("send", "held", "--string", "x")
    replica = Replica(node)
    for key in ("counter-visits", "counter-sales"):
        replica.write(key, 1)
    node.ctl("data", "delete", "counter-sales", "-y")
    node.ctl("op", "get", "--wait", node.ctl("api", "POST", "/v1/debug/bundle", "-d", "{}", "--jq", ".id").strip())
    node.ctl("placement", "set", "--kind", "order", "--role", "web", "--force",
             "--prefer-node-zone", "east", "--exclude-node-zone", "west", "--spread-node-zones")
    node.ctl("placement", "pin", "a", "self")
    wait_for_state(node, "fra", "active")
    node.ctl("dc", "drain", "fra", "-y", "--reason", "repairs")
    wait_for_state(node, "fra", "draining")
    node.ctl("cordon", "self", "--reason", "new disk")


def test_every_column_of_every_table_is_filled(folder):
    with busy_node(folder) as node:
        node.ready()
        make_objects(node)
        assert table_kinds() == set(SHOWN_BY) | OWN | AFTER_CRASHES | DURABLE | OF_GRAINS
        of_topics = topic(node)
        empty = []
        for schema, commands in SHOWN_BY.items():
            shown = [each for words in commands for each in objects(node.ctl(*words, "-o", "json"))]
            shown += objects(trace(node)) if schema == "TraceEntry" else of_topics.get(schema, [])
            for path in column_paths(schema):
                if (schema, path) not in NOT_HERE and all(value_at(each, path) in (None, "") for each in shown):
                    empty.append(f"{schema}.{path}")
        assert empty == [], "columns without a value"


def test_no_json_has_a_key_twice(folder):
    with busy_node(folder) as node:
        node.ready()
        make_objects(node)
        connection = admin_of(node)
        paths = [path for path in connection.ask("GET", "/v1/openapi.yaml")[1].splitlines()
                 if path.startswith("  /") and "{" not in path.split(":")[0]]
        assert len(paths) > 20, "there are paths"
        for path in [line.split(":")[0].strip() for line in paths] + ["/v1/actors/a", "/v1/nodes/self/config",
                                                                      "/readyz?verbose=1"]:
            text = connection.ask("GET", path)[1]
            if text.startswith(("{", "[")):
                strict(text)
        node.ctl("stop", "a", "-y")
        for log in (node.log(), (folder / "audit.log").read_text(encoding="utf-8")):
            lines = strict(log[:log.rfind("\n") + 1])
            assert len(lines) > 1, "there are lines"

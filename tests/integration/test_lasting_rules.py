"""The placement rules are one document, which operators can edit and which outlasts all nodes."""
import concurrent.futures
import contextlib
import http.server
import json
import re
import sqlite3
import threading

import pytest
import yaml

from support import build
from support.admin import request
from support.cluster import Cluster, members, rows, wait_for_partitions
from support.findings import findings
from support.postgres import Postgres
from support.waiting import eventually

DOCUMENT = """\
revision: 0
policies:
  demo.counter:
    strategy: hash
    exclude: [n1]
pins:
  sum: n1
weights:
  n1: 50
cordons:
  n1: {reason: new disk}
schedules:
  later: {target: sum, at: "2200-01-01T00:00:00.000Z", type: google.protobuf.Int64Value, raw: CAE=}
"""


@contextlib.contextmanager
def named_pair(folder, *flags):
    """Runs n1 and n2, with new addresses each time, and kills them at the end."""
    cluster = Cluster(folder, 2, "--remoting.insecure=true", "--demo.kinds=true", *flags)
    cluster.seeds = cluster.gossip[:1]
    # Otherwise, ready() would find the line of the previous process.
    for log in folder.glob("*/node.log"):
        log.unlink()
    with cluster.start(0, "--node.name=n1").ready() as first, cluster.start(1, "--node.name=n2").ready() as second:
        eventually("both are members", lambda: len(members(first)) == len(members(second)) == 2)
        wait_for_partitions(first, second)
        yield first, second


def rules(node):
    return yaml.safe_load(node.ctl("placement", "get", "-o", "yaml"))


def apply(node, text, *flags, code=0):
    return node.ctl("placement", "apply", "-f", "-", *flags, stdin=text, code=code)


def condition(node):
    own = request(node, "GET", "/v1/nodes/self")[1]
    return own["state"], own["weight"]


def copy_in(database):
    with contextlib.closing(sqlite3.connect(database)) as connection:
        return b"".join(value for value, in connection.execute("SELECT value FROM records WHERE value IS NOT NULL ORDER BY kind, key"))


@pytest.mark.slow
@pytest.mark.parametrize("backup", ["file", "database"])
def test_rules_survive_a_restart_of_all_nodes_at_new_addresses(folder, backup):
    flags = ("--state.engine=sqlite", f"--state.sqlite.path={folder}/state.db") if backup == "database" else ()
    with named_pair(folder, *flags) as (_, second):
        apply(second, DOCUMENT, "--force")
        before = rules(second)
        assert before == {**yaml.safe_load(DOCUMENT), "kind": "PlacementRules", "revision": 1}
        if backup == "file":
            copy = folder / "1/data/records-goakt.pb"
            eventually("the copy", lambda: copy.exists() and b"new disk" in copy.read_bytes())
        else:
            eventually("the copy", lambda: b"new disk" in copy_in(folder / "state.db"))
    # Without a database, the rules appear only when the second node joins.
    (folder / "0/data/records-goakt.pb").unlink(missing_ok=True)

    with named_pair(folder, *flags) as (first, _):
        eventually("the rules apply to n1", lambda: condition(first) == ("cordoned", 50))
        assert rules(first) == before
        assert "later" in first.ctl("schedule", "list")
        first.ctl("uncordon", "self")
        assert rules(first)["cordons"] == {}
        eventually("the policy applies", lambda: re.search(r"n1 .*exclude", first.ctl("placement", "explain", "kind/demo.counter")))


def test_rules_in_the_database_are_no_grains_but_belong_to_backups(folder):
    flags = (f"--plugin={build.plugin('durable_plugin')}", f"--state.sqlite.path={folder}/state.db")
    with Cluster(folder, 1, *flags).start(0) as node:
        node.ready().ctl("cordon", "self", "--reason", "new disk")
        assert (rows(node, "state", "list")[0], request(node, "GET", "/v1/state")[1]["actors"]) == ([], 0)
        node.ctl("state", "backup", f"{folder}/backup.db")
        assert b"new disk" in copy_in(folder / "backup.db")


@pytest.mark.slow
def test_without_its_database_a_cluster_keeps_its_rules_and_changes_only_cordons(folder):
    with Postgres(folder) as database, named_pair(folder, "--state.engine=postgres", f"--state.postgres.url={database.url}") as (first, second):
        first.ctl("placement", "pin", "sum", "n2", "--force")
        eventually("both have the pin", lambda: rules(second)["pins"])
        database.stop()
        status, problem = request(second, "DELETE", "/v1/placement/pins/sum")
        assert status == 503 and "needs the database" in problem["detail"], problem
        second.ctl("cordon", "n2")
        assert (rules(first)["pins"], list(rules(first)["cordons"])) == ({"sum": "n2"}, ["n2"])
        eventually("the finding", lambda: any(one["check"] == "rules-unsaved" for one in findings(second)))
        database.start()
        database.wait_until_ready()
        eventually("the cordon is saved", lambda: database.sql("SELECT key FROM goakt.records WHERE kind = 'cordon'") == "n2")
        eventually("rules change again", lambda: request(second, "DELETE", "/v1/placement/pins/sum")[0] == 204)


def test_documents_of_other_tools_and_of_goaktctl_are_applied(folder):
    reason = "\U0001F600 \uffff \u202e"
    with named_pair(folder) as (first, _):
        apply(first, "---\n# no rules\n---\ncordons:\n  n1: &disk {reason: disk}\n  n9: {<<: *disk}\n---\n", "--force")
        assert rules(first)["cordons"]["n9"]["reason"] == "disk"
        for is_escaped in (True, False):
            apply(first, json.dumps({"cordons": {"n1": {"reason": reason}}}, ensure_ascii=is_escaped), "--force", "-y")
            apply(first, first.ctl("placement", "get", "-o", "yaml"))
            assert rules(first)["cordons"]["n1"]["reason"] == reason


def test_an_apply_names_the_source_of_the_declared_rules_that_it_removes(folder):
    with Cluster(folder, 1, "--node.name=n1").start(0) as node:
        node.ready().ctl("apply", "-f", "-", "--source", "shop", stdin="placement: {weights: {n1: 50}}")
        assert "warning" not in apply(node, node.ctl("api", "/v1/placement-rules"))
        assert "placement get -o yaml" in apply(node, node.ctl("placement", "get", "-o", "json"), code=2)
        warning = "warning: this overrides what the source shop has declared, until its next apply: weight/n1\n"
        for flag in ("--dry-run", "--yes"):
            assert warning in apply(node, "pins: {}", flag)
        assert rules(node)["weights"] == {}


def test_documents_are_checked_and_no_change_is_lost(folder):
    with named_pair(folder) as (first, second):
        empty = rules(first)
        for right, wrong, line in (("demo.counter", "demo.countr", 3), ("strategy", "stratgy", 4), ("[n1]", "[n9]", 5),
                                   ("sum: n1", "sum: n9", 7), ("n1: 50", "n9: 50", 9), ("cordons", "cordon", 10), ("CAE=", "CA==", 13)):
            assert f" -:{line}: " in apply(first, DOCUMENT.replace(right, wrong), code=2), wrong
        for right, wrong, error in (("Int64Value", "Int65Value", "schedules/later/type needs --force"),
                                    ('at: "2200-01-01T00:00:00.000Z"', 'cron: "0 0 0 31 2 *"', "matches no date"),
                                    ('later: {target: sum, at: "2200', 'sent: {target: sum, at: "2020', "is in the past"),
                                    ("2200-01-01", "2200/01/01", "at must be a time such as"),
                                    ("sum: n1", "grain/nope/t1: n9", "pins/grain/nope/t1 needs --force")):
            assert error in apply(first, DOCUMENT.replace(right, wrong), code=2)
        eventually("the plan", lambda: "+ weight/n1: weight 50\n" in first.try_ctl(
            "placement", "apply", "-f", "-", "--dry-run", stdin=DOCUMENT).stdout)
        assert rules(first) == empty

        # Only the kinds of the other member can be unknown for a moment, so the rest is forced.
        apply(first, DOCUMENT, "--force")
        assert condition(first) == ("cordoned", 50)
        assert apply(first, DOCUMENT) == apply(first, first.ctl("placement", "get", "-o", "yaml")) == "the rules have revision 1\n"
        first.ctl("placement", "set", "--kind", "demo.counter", "--strategy", "random", "--force")
        assert rules(first)["policies"] == {"demo.counter": {"strategy": "random", "exclude": ["n1"]}}
        first.ctl("placement", "set", "--kind", "demo.counter", "--reset", "exclude", "--force")
        assert rules(first)["policies"] == {"demo.counter": {"strategy": "random"}}
        assert "version-mismatch" in apply(first, DOCUMENT.replace("    exclude: [n1]\n", ""), code=4)

        def replace_all(node, weight):
            document = json.dumps({"revision": 3, "weights": {"n1": weight}})
            return node.try_ctl("placement", "apply", "-y", "-f", "-", stdin=document).returncode
        with concurrent.futures.ThreadPoolExecutor() as pool:
            codes = list(pool.map(replace_all, (first, second), (10, 11)))
        assert sorted(codes) == [0, 4]
        eventually("the accepted document applies", lambda: condition(first) == ("active", 10 + codes.index(0)))


@contextlib.contextmanager
def proxy_of(node, after_plan):
    """Yields the flag for an endpoint that calls `after_plan` before it returns the result of a dry run."""
    class Proxy(http.server.BaseHTTPRequestHandler):
        def forward(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            status, document = request(node, self.command, self.path, json.loads(body or "null"))
            if "dryRun" in self.path:
                after_plan()
            self.send_response(status)
            self.end_headers()
            self.wfile.write(json.dumps(document).encode())

        do_GET = do_PUT = forward

    with http.server.HTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"--endpoint=http://127.0.0.1:{server.server_port}"
        server.shutdown()


def test_a_file_is_applied_again_and_removes_only_what_was_confirmed(folder):
    with Cluster(folder, 1).start(0, "--node.name=n1").ready() as node:
        apply(node, "weights: {n1: 1}")
        apply(node, "\ufeff---\r\nweights: &unused\r\n  n1: 2")
        assert "whole number" in apply(node, "weights: {n1: '3'}", code=2)
        assert "--force" in apply(node, "{revision: 0, weights: {n1: 3}}", code=4)
        apply(node, "{revision: 0, weights: {n1: 3}}", "--force")

        with proxy_of(node, after_plan=lambda: node.ctl("cordon", "n1")) as endpoint:
            assert "changed during this command" in apply(node, "weights: {n1: 4}", endpoint, "--force", code=4)
        for flags in ((), ("--force",)):
            assert "weight/n1, cordon/n1? Confirmation" in apply(node, "revision: 4", *flags, code=2)
        assert "- cordon/n1" in apply(node, "{}", "--dry-run")
        assert condition(node) == ("cordoned", 3)
        assert "- cordon/n1" in apply(node, "{}", "-y")
        assert rules(node)["cordons"] == {}


def test_rules_that_cannot_be_saved_are_a_finding(folder):
    obstacle = folder / "0/data/records-goakt.pb"
    obstacle.mkdir(parents=True)
    with Cluster(folder, 1).start(0).ready() as node:
        def is_reported():
            return any(one["check"] == "rules-unsaved" for one in findings(node))
        node.ctl("node", "set", "self", "--weight", "7")
        eventually("the finding", is_reported)
        obstacle.rmdir()
        eventually("the retry", lambda: obstacle.is_file() and not is_reported())


def test_apply_returns_when_the_other_members_have_their_cordons_and_weights(folder):
    file = folder / "rules.yaml"
    with named_pair(folder) as (first, second):
        for declared, expected in (("{cordons: {n2: {reason: disk}}, weights: {n2: 50}}", ("cordoned", 50)), ("{weights: {n2: 70}}", ("active", 70))):
            file.write_text(f"placement: {declared}\n", encoding="ascii")
            first.ctl("apply", "-f", str(file), "--prune", "--yes")
            assert condition(second) == expected

"""Placement rules survive a merge of clusters, and the replacement of their entry in etcd."""
from support.admin import request
from support.cluster import Cluster, events, wait_for_members
from support.etcd import RECORDS
from support.findings import check_says, findings
from support.waiting import eventually


def set_role(node, kind, role):
    node.ctl("placement", "set", "--kind", kind, "--strategy", "rr", "--role", role, "--force")


def wait_for_roles(node, expected):
    def look():
        status, document = request(node, "GET", "/v1/placement")
        return status == 200 and {rule["scope"]: rule["role"] for rule in document["items"]} == expected
    eventually(f"the rules are {expected}", look)


def test_two_clusters_merge_their_rules_and_report_a_conflict(folder):
    cluster = Cluster(folder, 3, "--remoting.insecure=true")

    def start(number, seeds):
        cluster.seeds = seeds
        return cluster.start(number)

    with start(0, cluster.gossip[:1]) as older, start(1, cluster.gossip[1:2]) as newer:
        for node, name in ((older.ready(), "older"), (newer.ready(), "newer")):
            set_role(node, name, name)
            set_role(node, "both", name)
        with start(2, cluster.gossip[:2]) as bridge:
            for node in (older, newer, bridge.ready()):
                wait_for_members(node, [cluster.id(number) for number in range(3)])
                wait_for_roles(node, {"older": "older", "newer": "newer", "both": "newer"})
            check_says(bridge, {"rule-conflict": "kind/both; kept: strategy rr, role newer; discarded: strategy rr, role older"})
            eventually("the event", lambda: "kind/both" in events(older, "finding.raised"))
            eventually(lambda: "rule-conflict" in [line["check"] for line in older.lines("finding raised")])

            set_role(bridge, "both", "older")
            eventually("the conflict is resolved", lambda: all(one["check"] != "rule-conflict" for one in findings(newer)))
            wait_for_roles(newer, {"older": "older", "newer": "newer", "both": "older"})


def test_an_older_entry_in_etcd_undoes_neither_changes_nor_removals(folder, etcd):
    with Cluster(folder, 1, *etcd.store_flags).start(0) as node:
        set_role(node.ready(), "removed", "a")
        set_role(node, "changed", "a")
        older = etcd.value(RECORDS).decode()
        assert request(node, "DELETE", "/v1/placement/removed")[0] == 204
        set_role(node, "changed", "b")

        etcd.put(RECORDS, older)
        eventually("the entry is repaired", lambda: etcd.value(RECORDS).decode() != older)
        wait_for_roles(node, {"changed": "b"})
        assert all(one["check"] != "rule-conflict" for one in findings(node))

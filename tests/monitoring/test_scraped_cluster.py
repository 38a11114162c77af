"""Tests the alert rules and the dashboard with a real Prometheus that scrapes a cluster.

A busy machine can cause further alerts, so no test requires that an alert does not fire. For the same reason, none
requires GoaktMemberUnresponsive, whose finding is brief. `-rP` prints all alerts that have fired.
"""
import itertools
import re
import time

import pytest

from monitoring import shipped
from monitoring.scraped_cluster import ScrapedCluster
from support import build, ledger, projections
from support.cluster import CRASH_DETECTION
from support.postgres import Postgres
from support.waiting import DEADLINE, eventually

pytestmark = [pytest.mark.monitoring, pytest.mark.slow]

VARIABLES = {"$job": "goakt", "$instance": ".*", "$__rate_interval": "1h"}
SELECTOR = re.compile(r'(?<!["\w])(?:goakt_\w+|process_\w+|up\b|ALERTS)(?:\{[^}]*\})?')
GROUPING = re.compile(r"\b(?:by|on) \(([^)]*)\)")


@pytest.fixture
def database(folder, network):
    with Postgres(folder, host=network.hosts[-1]) as server:
        yield server


def test_a_killed_node_fires_alerts(folder, network):
    cluster = ScrapedCluster(folder, network, "--cluster.minimum-peers-quorum=3")
    begin = time.monotonic()
    cluster.nodes[2].kill()
    cluster.prometheus.wait_for_alerts({("GoaktNodeDown", cluster.instances[2]), ("GoaktMemberFailed", None), ("GoaktQuorumLost", None)},
                                       begin, CRASH_DETECTION)


def test_a_split_fires_alerts_for_the_losing_side(folder, network):
    cluster = ScrapedCluster(folder, network, "--cluster.split-brain.strategy=keep-majority")
    *majority, minority = cluster.hosts
    begin = time.monotonic()
    minority.drop(*majority)
    for host in majority:
        host.drop(minority)
    cluster.prometheus.wait_for_alerts({("GoaktSplitBrain", cluster.instances[2]), ("GoaktActorsPaused", cluster.instances[2])}, begin,
                                       CRASH_DETECTION)


def test_a_database_outage_fires_an_alert_for_each_node_until_it_ends(folder, network, database):
    cluster = ScrapedCluster(folder, network, *ledger.node_flags(database.url))
    begin = time.monotonic()
    database.stop()
    cluster.prometheus.wait_for_alerts({("GoaktDatabaseDown", instance) for instance in cluster.instances}, begin)
    database.start()
    database.wait_until_ready()
    eventually("the alerts end", lambda: not cluster.prometheus.query('ALERTS{alertname="GoaktDatabaseDown"}'))


def expanded(expression):
    for name, value in VARIABLES.items():
        expression = expression.replace(name, value)
    return expression


def required_series():
    """Returns the expressions that must have a result, each with the labels that this result must have."""
    required = {}

    def require(expression, labels=()):
        required.setdefault(expanded(expression), set()).update(labels)

    def require_operands(expression):
        # Prometheus accepts unknown metrics and labels, and an alert with a misspelled name would never fire.
        grouped = {label for labels in GROUPING.findall(expression) for label in labels.split(", ")}
        selectors = SELECTOR.findall(expression)
        assert selectors, expression
        for selector in selectors:
            require(selector, grouped)

    for alert in shipped.alerts():
        require_operands(alert["expr"])
    for panel in shipped.panels():
        for target in panel["targets"]:
            require(target["expr"], re.findall(r"{{(\w+)}}", target.get("legendFormat", "")))
            require_operands(target["expr"])
    for variable in shipped.dashboard()["templating"]["list"]:
        if variable["type"] == "query":
            selector, label = re.fullmatch(r"label_values\((.+), (\w+)\)", variable["query"]).groups()
            require(selector, [label])
    return required


def test_all_queries_of_the_dashboard_and_all_operands_of_the_rules_return_data(folder, network, database):
    # No collector listens at the tracing endpoint. The plugin of the neighbours has kinds of activities.
    cluster = ScrapedCluster(folder, network, *ledger.node_flags(database.url), "--system.metrics=true",
                             projections.plugin_flag(), f"--plugin={build.plugin('neighbour_plugin')}",
                             "--tracing.endpoint=http://127.0.0.1:4318")
    missing, numbers = required_series(), itertools.count()

    def call_and_query():
        number = next(numbers)
        cluster.call(number % len(cluster.nodes), f"/v1/grains/{ledger.KIND}/account-{number}/ask",
                     ledger.message(ledger.Transfer(f"transfer-{number}", "bank", 1)))
        if missing:
            for expression, series in cluster.prometheus.query_all(list(missing)).items():
                if series and all(missing[expression] <= set(labels) for labels in series):
                    del missing[expression]
        return set(missing)

    def check_healthy():
        needs_a_fault = re.compile(r"ALERTS|goakt_findings.* > 0|code=~")
        assert [one for one in call_and_query() if not needs_a_fault.search(one)] == []

    def check_outage():
        assert call_and_query() == set()

    # A rate needs several calls and scrapes, and each call may wait for the map.
    eventually(check_healthy, deadline=3 * DEADLINE)
    database.stop()
    eventually(check_outage, deadline=3 * DEADLINE)

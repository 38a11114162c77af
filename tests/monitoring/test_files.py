"""Tests the alert rules and the dashboard without a cluster."""
import collections
import itertools
import pathlib
import re
import subprocess

import pytest
from links import anchors

from monitoring import shipped
from support import build
from support.findings import TROUBLESHOOTING
from support.server import requires
from support.waiting import DEADLINE

pytestmark = pytest.mark.monitoring

CASES = pathlib.Path(__file__).with_name("alert_cases.yml")


@pytest.mark.parametrize("words", [("check", "rules", "--lint-fatal", shipped.RULES), ("test", "rules", CASES)], ids=["check", "test"])
def test_promtool_accepts_the_rules(words):
    requires("promtool", "apt-get install prometheus")
    result = subprocess.run(["promtool", *words], capture_output=True, text=True, timeout=DEADLINE, check=False)
    assert result.returncode == 0, result.stdout + result.stderr


def test_each_alert_fires_in_a_case_with_the_labels_that_its_texts_use():
    fired = collections.defaultdict(set)
    for case in shipped.read_yaml(CASES)["tests"]:
        for check in case["promql_expr_test"]:
            for sample in check["exp_samples"]:
                labels = dict(re.findall(r'(\w+)="([^"]*)"', sample["labels"]))
                fired[labels["alertname"]].update(labels)
    assert sorted(fired) == sorted(alert["alert"] for alert in shipped.alerts())
    for alert in shipped.alerts():
        used = re.findall(r"\$labels\.(\w+)", alert["annotations"]["summary"] + alert["annotations"]["description"])
        assert set(used) <= fired[alert["alert"]], alert["alert"]


def test_each_alert_links_to_a_section_of_the_troubleshooting_guide():
    sections = anchors(TROUBLESHOOTING.read_text(encoding="utf-8"))
    for alert in shipped.alerts():
        page, anchor = alert["annotations"]["runbook_url"].split("#")
        assert build.SOURCE / page == TROUBLESHOOTING and anchor in sections, alert["alert"]


def test_each_periodic_finding_has_an_alert_with_its_severity_that_links_to_its_section():
    header = (build.SOURCE / "lib/goakt/server/admin/findings/finding.h").read_text(encoding="utf-8")
    kinds = re.findall(r'^ +X\(\w+, "([\w-]+)", (\w+),', header, re.MULTILINE)
    assert len(kinds) == len(re.findall(r"^ +X\(", header, re.MULTILINE))
    linked = collections.defaultdict(set)
    for alert in shipped.alerts():
        linked[alert["annotations"]["runbook_url"].split("#")[1]].add(alert["labels"]["severity"])
    # See kPeriodicKinds.
    for kind, severity in kinds[:kinds.index(("duplicate", "critical"))]:
        assert linked[kind] == {severity}, kind
    guide = TROUBLESHOOTING.read_text(encoding="utf-8")
    documented = re.findall(r"\[`([\w-]+)`\]", re.search(r"^\| `warning` .*", guide, re.MULTILINE)[0])
    assert documented == [kind for kind, severity in kinds if severity == "warning"]
    for alert in shipped.alerts():
        for kind in re.findall(r'check="([^"]*)"', alert["expr"]):
            assert alert["annotations"]["runbook_url"].endswith(f"#{kind}"), alert["alert"]


def test_each_panel_has_a_description_and_a_unit_and_follows_the_variables():
    for panel in shipped.panels():
        assert panel["description"] and panel["fieldConfig"]["defaults"]["unit"], panel["title"]
        assert panel["datasource"]["uid"] == "${datasource}", panel["title"]
        assert all('job="$job"' in target["expr"] for target in panel["targets"]), panel["title"]


def test_panels_have_distinct_ids_and_do_not_overlap():
    panels = shipped.dashboard()["panels"]
    assert len({panel["id"] for panel in panels}) == len(panels)
    cells = [cell for place in (panel["gridPos"] for panel in panels)
             for cell in itertools.product(range(place["x"], place["x"] + place["w"]), range(place["y"], place["y"] + place["h"]))]
    assert len(set(cells)) == len(cells) and max(x for x, _ in cells) < 24

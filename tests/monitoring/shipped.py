"""The files of packaging/monitoring/."""
import json

import yaml

from support import build

FOLDER = build.SOURCE / "packaging/monitoring"
RULES = FOLDER / "alerts.yml"
CONFIGURATION = FOLDER / "prometheus.yml"


def read_yaml(path):
    return yaml.safe_load(path.read_text(encoding="utf-8"))


def alerts_of(document):
    return [rule for group in document["groups"] for rule in group["rules"]]


def alerts():
    return alerts_of(read_yaml(RULES))


def dashboard():
    return json.loads((FOLDER / "dashboard.json").read_text(encoding="utf-8"))


def panels():
    """Returns the panels of the dashboard, without its rows."""
    return [panel for panel in dashboard()["panels"] if panel["type"] != "row"]

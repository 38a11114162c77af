"""Checks the table of bench/wide, without running it."""
import dataclasses
import importlib

import pytest

from support import build


@pytest.fixture
def gaps_without(monkeypatch):
    """Returns the commands and routes that have no entry, if the entries with these names are left out."""
    monkeypatch.syspath_prepend(build.SOURCE / "bench")
    groups, gaps = importlib.import_module("wide.entries").GROUPS, importlib.import_module("wide.gaps").gaps
    return lambda *names: gaps(dataclasses.replace(group, entries=[one for one in group.entries if one.name not in names]) for group in groups)


def test_the_benchmark_times_every_command_and_route(gaps_without):
    assert gaps_without() == [], "add a line to bench/wide/entries.py"


def test_a_missing_entry_is_noticed_although_others_use_its_route_to_prepare(gaps_without):
    assert gaps_without("state prune", "webhook") == ["goaktctl state prune", "POST /v1/state/prune (http)", "POST /v1/webhooks/{name} (app)"]

"""Tests plain structs between goaktd and a GoAkt (Go) member."""
import pytest

from support import build
from support.admin import create_actor
from support.go_peers import mixed_cluster, string

pytestmark = pytest.mark.go


def test_structs_cross_in_both_directions(folder):
    flags = (f"--plugin={build.plugin('application_plugin')}", "--app.dsn=db", f"--state.sqlite.path={folder}/state.db")
    with mixed_cluster(folder, "go", *flags, go_flags=["-structs"]) as (node, go):
        create_actor(node, {"name": "clerk", "kind": "app.clerk"})
        assert go.asks("order", "clerk", "o-2", event="answer")["text"] == "*main.Receipt &{[o-2 7]}"
        go.asks("spawn", "theirs")
        assert string(node, "clerk", "order theirs") == "o-1 -5"

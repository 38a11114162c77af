"""A node refuses a store whose data its application would misread (shop_plugin/careless)."""
import contextlib
import json

import pytest

from support import build
from support.admin import request
from support.node import Node, run_goaktd
from support.postgres import Postgres
from support.waiting import eventually

FIRST, CARELESS = (f"--plugin={build.plugin(name)}" for name in ("shop_v1", "shop_careless"))
CHANGES = ('"int32 shop.Cart.total = 2" is stored under the number 1',
           '"int32 shop.Added.amount = 2" is stored under the number 1',
           '"shop.cart without shop.Remind" strands a message that waits for shop.cart/a')


def ask(node, message_type, **message):
    return request(node, "POST", "/v1/grains/shop.cart/a/ask", {"type": f"shop.{message_type}", "message": message, "timeoutMs": 30_000})


def flags_of(server):
    return "--state.engine=postgres", f"--state.postgres.url={server.url}"


def fill(folder, store):
    with Node(folder / "first", FIRST, *store, "--state.timeout=30s") as node:
        node.ready()
        assert ask(node, "Add", amount=500)[0] == 200
        assert ask(node, "Remind", delayMs=3_600_000)[0] == 200


@pytest.mark.parametrize("engine", ["sqlite", "postgres"])
def test_breaking_changes_are_refused_unless_they_are_declared(folder, engine):
    with contextlib.ExitStack() as stack:
        store = flags_of(stack.enter_context(Postgres(folder))) if engine == "postgres" else [f"--state.sqlite.path={folder}/state.db"]
        fill(folder, store)
        store = [*store, "--state.timeout=30s"]
        for command in (["config", "check", "--connect"], [f"--data.dir={folder}", "--admin.listen=", f"--admin.socket={folder}/admin.sock"]):
            refused = run_goaktd(*command, CARELESS, *store)
            assert refused.returncode == 65, refused.stderr
            assert all(change in refused.stderr for change in CHANGES), refused.stderr
            assert "without shop.Add" not in refused.stderr, "no such message waits"

        with Node(folder / "declared", CARELESS, *store, environment={"SHOP_DECLARES_CHANGES": "1"}) as node:
            node.ready()
            assert ask(node, "Get")[0] == 200
        assert run_goaktd("config", "check", "--connect", CARELESS, *store).returncode == 0


@pytest.mark.slow
def test_a_node_that_started_without_its_database_serves_no_misread_state(folder):
    with (server := Postgres(folder)):
        fill(folder, flags_of(server))
    with Node(folder / "careless", CARELESS, *flags_of(server), "--state.timeout=2s") as node:
        node.ready()
        with server:
            eventually("the node says why it is not ready", lambda: "does not fit" in json.dumps(request(node, "GET", "/readyz")))
            assert ask(node, "Get")[0] == 503

"""Tests that a node refuses another store than the one that has its data, even if no other member runs."""
import contextlib
import re

import pytest

from support import build
from support.admin import request, status_of
from support.cluster import Cluster
from support.findings import check_says
from support.node import Node, run_goaktd
from support.postgres import Postgres
from support.waiting import DEADLINE, eventually

FLAGS = f"--plugin={build.plugin('durable_plugin')}", f"--state.timeout={DEADLINE}s"
IMPATIENT = "--state.timeout=1s", "--system.actor-init-max-retries=1"


def try_add(node, amount):
    body = {"type": "durable.Add", "message": {"amount": amount}, "timeoutMs": 30_000}
    return request(node, "POST", "/v1/grains/durable.counter/a/ask", body)


def add(node, amount):
    status, document = try_add(node, amount)
    assert status == 200, document
    return int(document["message"]["value"])


@contextlib.contextmanager
def serving(node):
    """Yields the node and the id of its store."""
    with node:
        eventually("the store", lambda: request(node, "GET", "/v1/state")[0] == 200)
        eventually("the node is ready", lambda: status_of(node, "/readyz") == 200)
        yield node, request(node, "GET", "/v1/state")[1]["id"]


def refusal(node, reason):
    """Waits until the node is not ready for this reason. Returns the flag that accepts its store."""
    def proposal():
        health = node.try_ctl("health", "-o", "json").stdout
        return reason in health and re.search(r"--state.store-id=[-0-9a-f]{36}", health)

    flag = eventually("the refusal", proposal).group()
    assert status_of(node, "/readyz") == 503
    return flag


def test_a_member_with_a_wrong_store_is_also_refused_when_it_starts_first(folder):
    right, wrong = (f"--state.sqlite.path={folder}/{name}.db" for name in ("right", "wrong"))
    cluster = Cluster(folder, 2, *FLAGS)
    cluster.seeds = cluster.gossip[:1]
    with serving(cluster.start(0, right)) as (first, store):
        assert add(first, 100) == 100
        with cluster.start(1, wrong) as second:
            second.ready().said("this node runs no durable grains")

    cluster.seeds = cluster.gossip[1:]
    with cluster.start(1, wrong, *IMPATIENT) as second:
        refusal(second, f"instead of {store}")
        check_says(second, {"state-store": f"instead of {store}"})
        assert try_add(second, 1)[0] == 503
        with serving(cluster.start(0, right)) as (first, _):
            assert add(first, 1) == 101


@pytest.mark.slow
def test_an_operator_accepts_another_store_once(folder):
    with Postgres(folder) as database:
        def flags(schema):
            return (*FLAGS, f"--data.dir={folder}/data", "--state.engine=postgres", f"--state.postgres.url={database.url}",
                    f"--state.postgres.schema={schema}")

        with serving(Node(folder, *flags("former"))) as (node, former):
            assert add(node, 100) == 100
        with Node(folder, *flags("other")) as node:
            accept = refusal(node, f"instead of {former}")
        assert database.sql("SELECT system FROM other.meta") == "", "the store is not claimed"
        with serving(Node(folder, *flags("other"), accept)) as (node, other):
            assert add(node, 1) == 1
        assert run_goaktd(*flags("other"), "config", "check", "--connect").returncode == 0
        for more in ([], [f"--data.dir={folder}/empty", accept]):
            check = run_goaktd(*flags("former"), *more, "config", "check", "--connect")
            assert check.returncode == 69 and f"instead of {other}" in check.stderr, check.stderr


def test_etcd_remembers_the_store_for_nodes_without_a_disk(folder, etcd):
    def start(disk, name, *flags):
        return Cluster(folder / disk, 1, *FLAGS, *etcd.store_flags, f"--state.sqlite.path={folder}/{name}.db").start(0, *flags)

    with serving(start("a", "former")) as (_, former):
        pass
    with start("b", "other") as node:
        accept = refusal(node, f"instead of {former}, which etcd names")
    with serving(start("c", "other", accept)) as (_, other):
        assert other in etcd.ctl("get", "goakt.registry/goakt/store-id").stdout


def test_a_developer_begins_anew_by_deleting_the_default_file(folder):
    for _ in range(2):
        with serving(Node(folder, *FLAGS)) as (node, _):
            assert add(node, 1) == 1
        for file in folder.glob("data/state.db*"):
            file.unlink()

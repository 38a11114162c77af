"""A cluster can have many and large rules, and members do not read unchanged rules again."""
import base64
import json
import re
import subprocess

import pytest

from support import build
from support.admin import create_actor, get, post
from support.cluster import Cluster
from support.postgres import Postgres
from support.postgres_proxy import PostgresProxy
from support.server import requires
from support.waiting import eventually

MESSAGE = "x" * 40_000
# The same as a StringValue, and as release 3.1 has stored it.
STORED_SCHEDULE = {"target": "sum", "at_ms": 7_000_000_000_000, "type": "google.protobuf.StringValue",
                   "raw": base64.b64encode(b"\x0a\xc0\xb8\x02" + MESSAGE.encode()).decode()}
# Of the schedules that fill_with_schedules() adds, at least.
LARGE_RULES = 7 * len(STORED_SCHEDULE["raw"])


def add_schedule(node, reference, message=MESSAGE):
    return post(node, "/v1/schedules", {"target": "echo", "ref": reference, "inMs": 3_600_000,
                                        "type": "google.protobuf.StringValue", "message": message})


def fill_with_schedules(node):
    create_actor(node, {"name": "echo", "kind": "demo.echo"})
    for number in range(7):
        assert add_schedule(node, f"large{number}")[0] == 201


def rules_of(node):
    return json.loads(get(node, "/v1/placement-rules")[1])


def start_with_rules(folder, **rules):
    """Starts a node that restores these rules, as release 3.1 has left them."""
    (folder / "0/data").mkdir(parents=True)
    (folder / "0/data/placement-goakt.json").write_text(json.dumps({"revision": 1, **rules}))
    return Cluster(folder, 1, "--demo.kinds=true").start(0)


def test_many_schedules_and_pins_are_kept_and_only_a_huge_one_is_refused(folder):
    schedules = {f"s{number}": STORED_SCHEDULE for number in range(20)}
    with start_with_rules(folder, schedules=schedules, pins={f"{number:0200}": "n9" for number in range(3_000)}) as node:
        fill_with_schedules(node.ready())
        node.ctl("cordon", "self")
        status, problem = add_schedule(node, "huge", "x" * 400_000)
        assert status == 400 and "the limit is 524288" in problem["detail"], problem
        before = rules_of(node)
        assert (len(before["schedules"]), len(before["pins"])) == (27, 3_000)
    # A crash during an append leaves a part of its batch.
    with (folder / "0/data/records-goakt.pb").open("ab") as journal:
        journal.write(bytes(7) + b"\x50 cut off")
    for weight in ("7", "8"):
        (folder / "0/node.log").unlink()
        with Cluster(folder, 1, "--node.name=n1").start(0) as node:
            after = rules_of(node.ready())
            assert after == before
            node.ctl("node", "set", "self", "--weight", weight)
            before = rules_of(node)


def received_bytes(ports):
    """Returns what each end of the connections to these ports has received."""
    selection = " or ".join(f"sport = :{port} or dport = :{port}" for port in ports)
    sockets = subprocess.check_output(["ss", "-HtinO", selection], text=True)
    return {ends: int(count) for ends, count in re.findall(r"(\S+:\d+ +\S+:\d+) .*bytes_received:(\d+)", re.sub(" +", " ", sockets))}


@pytest.mark.slow
@pytest.mark.parametrize("store", ["map", "etcd"])
def test_members_do_not_read_unchanged_rules_again(folder, store, request):
    """They look at the rules every second, and before each run of a schedule."""
    requires("ss", "apt-get install iproute2")
    etcd = request.getfixturevalue("etcd") if store == "etcd" else None
    cluster = Cluster(folder, 2, "--demo.kinds=true", *(etcd.store_flags if etcd else ()))
    ports = [etcd.endpoint.rpartition(":")[2]] if etcd else cluster.peers

    def traffic_of(action):
        before = received_bytes(ports)
        action()
        return sum(count - before.get(ends, 0) for ends, count in received_bytes(ports).items())

    def runs():
        return int(json.loads(first.ctl("ask", "sum", "--int", "0")))

    def await_three_runs():
        before = runs()
        eventually("three runs", lambda: runs() >= before + 3)

    def await_copy(reference):
        # The file follows the member's own reads of the registry.
        copy = folder / "1/data/records-goakt.pb"
        eventually("the other member has it", lambda: copy.exists() and reference.encode() in copy.read_bytes())

    def add_large_schedules():
        fill_with_schedules(first)
        await_copy("large6")

    def add_small_schedule():
        first.ctl("schedule", "create", "sum", "--ref", "small", "--every", "1s", "--int", "1")
        await_copy("small")
        await_three_runs()

    with cluster.start(0) as first, cluster.start(1):
        cluster.settled()
        create_actor(first, {"name": "sum", "kind": "demo.counter"})
        assert traffic_of(add_large_schedules) > LARGE_RULES
        assert traffic_of(add_small_schedule) < LARGE_RULES


@pytest.mark.long(minutes=1)
def test_unchanged_rules_in_the_database_are_not_read_again(folder):
    """A member checks the database once a minute."""
    def checks():
        return database.log.read_text().count(".read_records(")

    with Postgres(folder, "log_statement=all", "log_parameter_max_length=100") as database, PostgresProxy(database) as proxy:
        flags = (f"--plugin={build.plugin('durable_plugin')}", f"--state.postgres.url={proxy.url}", "--demo.kinds=true")
        with Cluster(folder, 1, *flags).start(0) as node:
            fill_with_schedules(node.ready())
            assert int(database.sql("SELECT sum(length(value)) FROM goakt.records")) > LARGE_RULES
            node.ctl("placement", "get")
            checks_before, bytes_before = checks(), proxy.response_bytes
            eventually("the next check", lambda: checks() > checks_before, deadline=180)
            node.stop()
        assert proxy.response_bytes - bytes_before < LARGE_RULES

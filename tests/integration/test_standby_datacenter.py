"""A datacenter passes calls on to another one. faults/test_datacenters.py adds a distance, a replica and the faults."""
import contextlib
import json
import signal
import time

import pytest

from support import ledger
from support.admin import create_actor, post, request
from support.cluster import Cluster, members
from support.datacenters import LONG_LEASES, EtcdPlane, Site, view, wait_for
from support.findings import check_says, check_says_healthy
from support.ledger import KIND, Transfer
from support.postgres import Postgres
from support.standby import grains_of, is_ready, role_of
from support.waiting import becomes, eventually


def pay(node, key):
    """Returns the balance in the reply. It retries as the guide advises, so each key must take effect once."""
    def attempt():
        status, document = request(node, "POST", f"/v1/grains/{KIND}/alice/ask", ledger.message(Transfer(key, "bob", 1)),
                                   headers={"Idempotency-Key": key})
        assert status == 200, document
        return document["message"]["amount"]
    return eventually(attempt)


def wait_until_served_by(owner, standby):
    becomes(lambda: (role_of(owner), role_of(standby)), ("serving", "standby"))


def columns_of_store(node):
    """Returns the cells of `dc list` that only datacenters with one store fill, which test_output.py cannot check."""
    table = node.ctl("dc", "list", "--no-headers", "--no-trunc", "--columns", "NAME,ROLE,SUCCESSOR,STORE")
    return sorted(line.split() for line in table.splitlines())


@pytest.mark.slow
def test_a_standby_forwards_calls_and_takes_the_store_after_an_evacuation_or_a_loss(folder):
    with EtcdPlane(folder) as plane, Postgres(folder) as database, contextlib.ExitStack() as stack:
        def start(name):
            return Site(folder, stack, plane, name, 1, *LONG_LEASES, "--datacenter.max-staleness=6s", "--state.engine=postgres",
                        f"--state.postgres.url={database.url}", "--state.timeout=20s", plugin="ledger_plugin").start(0)

        fra = start("fra")
        becomes(lambda: role_of(fra), "serving")
        nyc = start("nyc")
        wait_until_served_by(fra, nyc)
        for node in (fra, nyc):
            becomes(lambda node=node: {name: one.get("role") for name, one in view(node).items()}, {"fra": "serving", "nyc": "standby"})

        fra.ctl("wait", "dc/fra", "--for", "serving")
        fra.ctl("wait", "dc/nyc", "--for", "standby", "--dc", "nyc")

        # The account and its keys are the same through both.
        assert [pay(nyc, "first"), pay(fra, "first"), pay(fra, "second"), pay(nyc, "second")] == [-1, -1, -2, -2]
        becomes(lambda: request(nyc, "GET", f"/v1/state/actors?kind={KIND}&count=true")[1].get("count"), 2)
        followed = []
        eventually("the standby has the events", lambda: ledger.read_feed(nyc, followed) and len(followed) == 4)
        assert (grains_of(fra, KIND), grains_of(nyc, KIND)) == ({"alice", "bob"}, set())
        assert "--dc fra" in nyc.ctl("get", f"grain/{KIND}/alice", code=4)
        for command in ("prune", "reassign"):
            assert "the store belongs to fra" in nyc.ctl("state", command, "-y", code=4)
        check_says_healthy(fra, nyc)

        fra.ctl("dc", "drain", "fra", "--to", "nyc", "-y")
        wait_until_served_by(nyc, fra)
        eventually("the evacuated node is not ready", lambda: not is_ready(fra))
        store = json.loads(nyc.ctl("state", "status", "-o", "json"))["id"]
        becomes(lambda: columns_of_store(nyc), [["fra", "standby", "nyc", store], ["nyc", "serving", "-", store]])
        assert [pay(fra, "second"), pay(fra, "third")] == [-2, -3]
        assert "alice" in grains_of(nyc, KIND) and not grains_of(fra, KIND)

        nyc.ctl("dc", "activate", "fra")
        eventually("the node is ready again", lambda: is_ready(fra))
        becomes(lambda: view(nyc)["fra"]["state"], "active")
        nyc.ctl("dc", "drain", "nyc", "--to", "fra", "-y")
        wait_until_served_by(fra, nyc)
        nyc.ctl("dc", "activate", "nyc")
        eventually("the node is ready again", lambda: is_ready(nyc))
        assert pay(nyc, "fourth") == -4

        assert nyc.try_ctl("dc", "promote", "nyc", "-y").returncode != 0, "the store was taken from a live datacenter"
        fra.kill()
        # It is refused until the lease of fra has expired.
        eventually(lambda: nyc.ctl("dc", "promote", "nyc", "-y"))
        assert [pay(nyc, "fourth"), pay(nyc, "fifth")] == [-4, -5]
        eventually("all credits have arrived", lambda: ledger.read_feed(nyc, followed) and len(followed) == 10)
        assert [entry.id for entry in followed if entry.account == "bob"] == ["first", "second", "third", "fourth", "fifth"]


@pytest.mark.slow
def test_a_node_without_a_datacenter_does_not_find_the_members_of_one_in_the_database(folder):
    with EtcdPlane(folder) as plane, Postgres(folder) as database:
        cluster = Cluster(folder, 2, "--discovery.providers=postgres", f"--state.postgres.url={database.url}")
        with cluster.start(0, "--datacenter.enabled=true", "--datacenter.name=fra", *plane.flags) as fra:
            becomes(lambda: role_of(fra.ready()), "serving")
            with cluster.start(1, "--node.name=stranger"):
                check_says(fra, {"store-contender": "stranger"})
                assert len(members(fra)) == 1


@pytest.mark.slow
def test_tells_from_another_datacenter_arrive_once_and_in_order_while_their_gateway_stops(folder):
    with EtcdPlane(folder) as plane, contextlib.ExitStack() as stack:
        # With etcd, a stop does not take the time to hand over partitions.
        home, gateway = Site(folder, stack, plane, "fra", 2, *LONG_LEASES, "--cluster.store=etcd", plugin="grain_plugin").start_all()
        nyc = Site(folder, stack, plane, "nyc", 1, *LONG_LEASES, plugin="grain_plugin").start(0)
        wait_for(nyc, fra=2, nyc=1)
        for node in (home, nyc):
            create_actor(node, {"name": "caller", "kind": "grains.caller", "placement": "local"})

        def call(node, verb, grain, **message):
            status, reply = post(node, f"/v1/actors/caller/{verb}", {"type": "grains.Call", "message": {"grain": grain, "add": {}, **message}})
            assert status < 300, reply
            return reply

        def totals():
            """A grain spoils its sum unless it gets 1, 2, 3 and so on."""
            return [call(nyc, "ask", f"grains.counter@fra/{grain}")["message"].get("value", 0) for grain in grains]

        def tell_all():
            for grain in grains:
                call(nyc, "messages", f"grains.counter@fra/{grain}", tells=20)
            return sum(range(21))

        # All grains run on one node. The other one is the gateway of about half of them.
        grains = range(12)
        for grain in grains:
            call(home, "ask", f"grains.counter/{grain}")
        total = tell_all()
        becomes(totals, [total] * len(grains))
        # A gateway stays as long as tells keep coming, so they pause for longer than it waits for more.
        time.sleep(1)
        gateway.send(signal.SIGTERM)
        eventually("the gateway is leaving", lambda: any(line["state"] == "leaving" for line in gateway.lines("node state changed")))
        while gateway.process.poll() is None:
            total += tell_all()
        gateway.ends(0)
        total += tell_all()
        becomes(totals, [total] * len(grains))

"""Calls through an old node while another member has a newer version of the application (shop_plugin)."""
import contextlib
import json
import re
import uuid

import pytest

from support import build
from support.admin import request
from support.api import REQUEST_TIMEOUT_MS, Api, grain_path
from support.cluster import Cluster, members, wait_for_members, wait_for_partitions
from support.findings import check_says, findings
from support.ports import free_ports
from support.tokens import SERVICE_TOKEN, service_flag
from support.waiting import eventually, invariant

with_and_without_versions = pytest.mark.parametrize("has_versions", [True, pytest.param(False, marks=pytest.mark.slow)])


def converted(call):
    """Returns the status and the document of call(headers). Repeats it only if the new node, on a busy machine, has not
    converted a message in time."""
    headers = {"Idempotency-Key": str(uuid.uuid4())}

    def attempt():
        status, document = call(headers)
        return not re.search("can convert the message|@raw", json.dumps(document)) and (status, document)
    return eventually("a conversion", attempt)


class Member:
    def __init__(self, node, port):
        self.node, self.api = node, Api(port, SERVICE_TOKEN)

    def call(self, grain, message_type, **message):
        """Asks on the port for applications. Returns the status and the document."""
        def send(headers):
            response = self.api.ask(grain, f"shop.{message_type}", headers, **message)
            return response.status, json.loads(response.body or "{}")
        return converted(send)

    def ask(self, grain, message_type, **message):
        status, document = self.call(grain, message_type, **message)
        assert status == 200, document
        return document["message"]

    def refusal(self, grain, message_type, **message):
        status, document = self.call(grain, message_type, **message)
        return status, document.get("code")

    def operator_asks(self, grain, message_type, **message):
        body = {"type": f"shop.{message_type}", "message": message, "timeoutMs": REQUEST_TIMEOUT_MS}
        status, document = converted(lambda headers: request(self.node, "POST", f"{grain_path(grain)}/ask", body, headers=headers))
        assert status == 200, document
        return document["message"]

    def get(self, path):
        status, document = converted(lambda _: request(self.node, "GET", path))
        assert status == 200, document
        return document


@contextlib.contextmanager
def old_and_new(folder, before_update=lambda old: None, has_versions=True):
    cluster = Cluster(folder, 2, f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s",
                      "--cluster.grain-rebalance-rate=0", service_flag(folder), "--remoting.trust-loopback=true")
    cluster.seeds = cluster.gossip[:1]
    ports = free_ports(2)

    def start(number):
        version = [f"--cluster.app-version={number + 1}.0"] if has_versions else []
        return cluster.start(number, f"--plugin={build.plugin(f'shop_v{number + 1}')}", *version, f"--api.listen=127.0.0.1:{ports[number]}")

    with start(0) as first:
        first.ready()
        before_update(Member(first, ports[0]))
        with start(1) as second:
            for node in (second, first):
                wait_for_members(node.ready(), [cluster.id(0), cluster.id(1)])
                field = "appVersion" if has_versions else "appGeneration"
                eventually("the versions", lambda node=node, field=field: all(field in one for one in members(node).values()))
            wait_for_partitions(first, second)
            yield Member(first, ports[0]), Member(second, ports[1])


@with_and_without_versions
def test_a_grain_whose_state_was_upgraded_serves_calls_through_an_old_node(folder, has_versions):
    with old_and_new(folder, has_versions=has_versions) as (old, new):
        for grain, ask in (("shop.cart/a", old.ask), ("shop.cart/b", old.operator_asks)):
            assert new.ask(grain, "Add", amount=2)["version"] == 2
            new.node.ctl("passivate", grain)
            total = ask(grain, "Add", amount=3)
            assert (total["value"], total["version"]) == (5, 2)
        # The new member gets no other grains.
        assert old.ask("shop.cart/c", "Add", amount=1)["version"] == 1


@with_and_without_versions
def test_an_old_node_accepts_new_messages_fields_and_kinds(folder, has_versions):
    with old_and_new(folder, has_versions=has_versions) as (old, new):
        for port, ask in (("api", old.ask), ("admin", old.operator_asks)):
            assert ask(f"shop.cart/{port}-inactive", "SetLabel", label="x")["label"] == "x"
            assert ask(f"shop.cart/{port}-inactive", "GetLabel") == {"label": "x"}
            assert ask(f"shop.wishlist/{port}", "SetLabel", label="y")["label"] == "y"
            for name, message_type, message in (("type", "SetLabel", {"label": "z"}), ("field", "Add", {"coupon": "z"})):
                grain = f"shop.cart/{port}-{name}"
                assert ask(grain, "Add", amount=7)["version"] == 1
                total = ask(grain, message_type, **message)
                assert total["value"] == 7 and total["version"] == 2 and message.items() <= total.items(), total

        def add_in_binary(body):
            def send(headers):
                response = old.api.post("/v1/grains/shop.cart/binary/ask/shop.Add", body, {**headers, "Content-Type": "application/x-protobuf"})
                return response.status, response.body.decode("latin-1")
            return converted(send)

        # Field 2 is the new coupon, and no version has field 15.
        status, total = add_in_binary(b"\x12\x04gift")
        assert status == 200 and "gift" in total
        assert add_in_binary(b"\x12\x04gift\x78\x01")[0] == 400

        # What no version accepts is refused for good, and moves nothing.
        assert old.ask("shop.cart/stays", "Add", amount=1)["version"] == 1
        assert old.refusal("shop.cart/stays", "Nothing") == (403, "forbidden")
        assert old.refusal("shop.cart/stays", "Add", nothing=1) == (400, "invalid-message")
        assert old.refusal("shop.cart/stays", "LabeledCart") == (403, "forbidden")
        assert old.ask("shop.cart/stays", "Get")["version"] == 1

        # The authorize of the new version decides, whether or not the old node can parse the message.
        for grain, message_type in (("shop.cart", "SetLabel"), ("shop.wishlist", "SetLabel"), ("shop.wishlist", "Get")):
            assert old.refusal(f"{grain}/closed", message_type) == (403, "forbidden")

        # The old node serves the events of a new kind that has no authorize.
        new.ask("shop.shelf/a", "SetLabel", label="top")
        eventually("the event of the new kind", lambda: {"label": "top"} in [
            event["message"] for event in old.api.get("/v1/state/events").json().get("items", [])])

        # It cannot apply an authorize to events. The feed neither reveals nor skips those of the new kind.
        new.ask("shop.wishlist/api", "Add", amount=1)
        for path in ("/v1/grains/shop.wishlist/api/events?limit=9", "/v1/state/events"):
            eventually("the refusal", lambda path=path: (response := old.api.get(path)).status == 503 and (
                "lacks the kind" in response.json()["detail"]))
        eventually("the other kind", lambda: old.api.get("/v1/state/events?kind=shop.cart").json().get("items"))

        # A durable message of a new type moves its receiver.
        assert new.call("shop.cart/api-type", "ShareLabel", cart="stays")[0] == 204
        eventually("the durable message", lambda: old.ask("shop.cart/stays", "Get")["label"] == "z")
        assert old.get("/v1/state")["failedMessages"] == 0


def test_an_old_node_does_not_refuse_a_query_for_good(folder):
    with old_and_new(folder) as (old, new):
        for path in ("/v1/grains/shop.wishlist", "/v1/grains/shop.cart?nothing=1"):
            response = old.api.get(path)
            assert response.problem() == (503, "cluster-unavailable") and response.json()["retryable"]
        assert request(old.node, "GET", "/v1/state/actors?kind=shop.wishlist")[0] == 503
        assert new.api.get("/v1/grains/shop.cart?nothing=1").problem() == (400, "invalid-argument")


@with_and_without_versions
def test_an_old_node_serves_events_and_states_with_their_new_fields(folder, has_versions):
    with old_and_new(folder, has_versions=has_versions) as (old, new):
        new.ask("shop.cart/a", "Add", amount=2, coupon="x")
        events = eventually("the event", lambda: old.api.get("/v1/state/events").json().get("items"))
        assert events[0]["message"] == {"amount": 2, "currency": "EUR"}
        assert old.get("/v1/state/events")["items"] == events

        path = "/v1/state/actors/shop.cart%2Fa"
        stored = old.get(path)
        assert stored["state"] == {"total": 2, "coupon": "x", "label": ""}
        replacement = {"ifVersion": stored["version"], "state": {"total": 9, "label": "y"}}
        eventually("the state is replaced", lambda: request(old.node, "PUT", path, replacement)[0] == 200)
        assert old.get(path)["state"] == {**replacement["state"], "coupon": ""}

        # After a rollback, no member knows the new field. The event keeps it nevertheless.
        new.node.stop()
        [event] = eventually("the new member is forgotten", lambda: old.api.get("/v1/state/events").json().get("items"))
        assert event["message"] == {"@type": "shop.Added", "@raw": "CAISA0VVUg=="}
        eventually("the grain is refused", lambda: (refusal := old.api.ask("shop.cart/a", "shop.Get")).status == 503 and (
            "shop.LabeledCart" in refusal.json()["detail"]))
        check_says(old.node, {"state-unreadable": "shop.cart/a is stored as shop.LabeledCart"})


@pytest.mark.slow
def test_an_update_adds_changes_and_removes_indexes(folder):
    def put(member, name, grams):
        member.ask(f"shop.parcel/{name}", "Parcel", status="sent", carrier="post", city="Oslo", grams=grams)

    def names(member, conditions):
        """Returns None while the index is incomplete."""
        response = member.api.get(f"/v1/grains/shop.parcel?{conditions}")
        if response.status != 200:
            invariant(response.problem() == (503, "index-incomplete"), response.body)
            return None
        return "".join(item["name"] for item in response.json()["items"])

    def expect(member, conditions, expected):
        assert eventually("the backfill", lambda: names(member, conditions)) == expected

    def backfills(member):
        operations = member.get("/v1/operations?type=index.backfill")["items"]
        assert all(one["phase"] for one in operations if one["state"] == "succeeded")
        return [one["state"] for one in operations]

    def before_update(old):
        for grams, name in enumerate("abc"):
            put(old, name, grams)
        assert names(old, "carrier=post") == names(old, "grams.gte=0") == "abc"

    with old_and_new(folder, before_update) as (old, new):
        expect(new, "city=Oslo", "abc")
        expect(new, "order=-grams", "cba")
        eventually("the operation", lambda: "succeeded" in backfills(new))

        # The grain is still active on the old node. The index that both versions have is never interrupted.
        put(old, "a", 9)
        assert names(old, "status=sent") == names(new, "status=sent") == "abc"
        expect(new, "order=-grams", "acb")
        assert names(old, "carrier=post") is None

        stored = new.get("/v1/state/actors/shop.parcel%2Fb")
        broken = {"ifVersion": stored["version"], "type": "shop.Get", "state": {}}
        assert request(new.node, "PUT", "/v1/state/actors/shop.parcel%2Fb", broken)[0] == 200
        check_says(new.node, {"index-incomplete": "shop.parcel/b cannot be indexed"})
        assert names(new, "status=sent") is None
        new.node.ctl("state", "delete", "shop.parcel/b", "--yes")
        expect(new, "city=Oslo", "ac")
        eventually("the finding ends", lambda: all(one["check"] != "index-incomplete" for one in findings(new.node)))

        # The old node takes the backfill over when the new one is gone.
        new.node.kill()
        expect(old, "carrier=post", "ac")
        expect(old, "grams.gt=2", "a")

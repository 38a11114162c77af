"""Tests queries on both HTTP ports, with the kind `parcel` of api_plugin. cli/query.txt has the forms of goaktctl."""
import contextlib
import json

import jsonschema
import pytest

from support import build
from support.admin import admin_openapi, metric, request
from support.api import REQUEST_TIMEOUT_MS, Api, response_on
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.postgres import Postgres
from support.tokens import SERVICE_TOKEN, Issuer, service_flag
from support.waiting import eventually

MAX_OPEN = 512
REFUSALS = 'goakt_limit_reached_total{limit="api_queries",effect="refused"}'
PARCELS = {
    "a": {"stage": "SENT", "owner": "ann", "due": "2027-03-01T00:00:00Z", "limit": "5", "tags": ["red", "big"], "address": {"city": "Ulm"},
          "barCode": "+/8A/w=="},
    "b": {"stage": "SENT", "owner": "bob", "due": "2027-03-03T00:00:00Z", "limit": "-7", "tags": ["red"]},
    "c": {"stage": "PACKED", "owner": "ann", "due": "2027-03-02T00:00:00Z", "limit": "10", "tags": ["big", "blue"], "barCode": "AQ=="},
    "d/é": {"stage": "SENT", "owner": "", "limit": "5"},
    "e": {"stage": "PACKED", "owner": "a&b=c d"},
}
FOUND = {
    "": "a b c d/é e",
    "stage=SENT": "a b d/é",
    "stage=SENT&owner=ann": "a",
    "owner=nobody": "",
    "owner=": "d/é",
    "owner=a%26b%3Dc+d": "e",
    "due.gte=2027-03-02T00:00:00Z": "c b",
    "due.gt=2027-03-01T01:00:00%2B01:00&due.lt=2027-03-03T00:00:00Z": "c",
    "stage=SENT&due.lte=2027-03-03T00:00:00Z": "a b",
    "due.unset": "d/é e",
    "limit.eq=5": "a d/é",
    "limit.lt=5": "b e",
    "tags=red": "a b",
    "tags=red&tags=big": "a",
    "tags=big&tags=red&tags=blue": "",
    "tags=red&tags=red": "a b",
    "barCode=%2B/8A/w%3D%3D": "a",
    "barCode=+/8A/w==": "a",
    "bar_code=-_8A_w": "a",
    "barCode.gte=AA==": "c a",
    "address.city=Ulm": "a",
}
# With what the problem must mention.
REFUSED = {
    "colour=red": "colour", "note=x": "note", "owner.like=a": "owner.like", "order=note": "note", "stage=LOST": "stage", "limit.eq=five": "limit",
    "due.gte=tomorrow": "due", "limit.eq=99999999999999999999": "limit", "due.unset=false": "due.unset",
    "limit.gt=1&due.lt=2027-03-03T00:00:00Z": "range", "stage=SENT&stage=PACKED": "twice", "limit=1001": "1000", "limit=0": "1000",
    "limit=99999999999999999999": "1000", "count=3": "count", "count&limit=5": "count", "after=forged": "cursor", "after=%00%ff": "cursor",
    "limit=1&limit=2": "twice", "barCode=*": "base64",
}


@contextlib.contextmanager
def serving(folder, *flags, token=""):
    if not token:
        token, flags = SERVICE_TOKEN, (*flags, service_flag(folder))
    (port,) = free_ports(1)
    with Node(folder, f"--plugin={build.plugin('api_plugin')}", f"--api.listen=127.0.0.1:{port}", f"--state.sqlite.path={folder}/state.db",
              "--state.timeout=60s", f"--system.ask-timeout={REQUEST_TIMEOUT_MS}ms", *flags) as node:
        node.ready()
        api = Api(port, token)
        for name, parcel in PARCELS.items():
            assert api.ask(f"parcel/{name}", "api.Parcel", **parcel).status == 204
        eventually("the indexes are complete", lambda: api.get("/v1/grains/parcel?stage=SENT").status == 200)
        yield node, api


def on_api(api, parameters):
    response = api.get(f"/v1/grains/parcel?{parameters}")
    return response.status, response.json()


def on_admin(node, parameters):
    """Translates the parameters of the port for applications, and gives each item its name."""
    def translated(parameter):
        name, equals, value = parameter.partition("=")
        return {"after": "page", **{same: same for same in ("order", "limit", "count", "states")}}.get(name, f"where.{name}") + equals + value
    status, document = request(node, "GET", "&".join(["/v1/state/actors?kind=parcel", *map(translated, filter(None, parameters.split("&")))]))
    for item in document.get("items", []):
        item["name"] = item["id"].removeprefix("parcel/")
    return status, document


def names(page):
    return " ".join(item["name"] for item in page["items"])


def check_queries(get):
    for parameters, expected in FOUND.items():
        status, page = get(parameters)
        assert status == 200 and names(page) == expected and "next" not in page, (parameters, page)
        assert get(f"{parameters}&count=true") == (200, {"count": len(expected.split())}), parameters

    first = get("order=-due&limit=3")[1]
    second = get(f"order=-due&limit=3&after={first['next']}")[1]
    assert (names(first), names(second), second.get("next")) == ("b c a", "e d/é", None)
    assert "state" not in first["items"][0]
    [item] = get("stage=SENT&owner=ann&states")[1]["items"]
    assert PARCELS["a"].items() <= item["state"].items() and (item["type"], item["version"]) == ("api.Parcel", 1)

    for parameters, mention in {**REFUSED, f"order=due&after={first['next']}": "cursor"}.items():
        status, problem = get(parameters)
        assert (status, problem["code"]) == (400, "invalid-argument") and mention in problem["detail"], (parameters, problem)


def check_documents(node, api):
    document = api.get("/v1/openapi.json").json()
    assert [path for path in document["paths"] if path.count("/") == 3 and path.startswith("/v1/grains/")] == ["/v1/grains/parcel"]
    operation = document["paths"]["/v1/grains/parcel"]["get"]
    schemas = {parameter["name"]: parameter["schema"] for parameter in operation["parameters"]}
    assert len(schemas) == len(operation["parameters"]) and "note" not in schemas
    assert schemas["stage"] == {"$ref": "#/components/schemas/api.Parcel.Stage"}
    assert (schemas["tags"], schemas["tags.gt"]) == ({"type": "array", "items": {"type": "string"}}, {"type": "string"})
    assert (schemas["due.gte"]["format"], schemas["limit"]["maximum"], schemas["limit.eq"]["type"]) == ("date-time", 1000, "string")
    for name in schemas:
        if name.endswith(".unset"):
            assert on_api(api, f"{name}=true")[0] == 200, name

    admin = admin_openapi()
    for parameters in ("limit=1", "states", "count"):
        for described, path, (_, body) in ((document, "/v1/grains/parcel", on_api(api, parameters)),
                                           (admin, "/v1/state/actors", on_admin(node, parameters))):
            schema = described["paths"][path]["get"]["responses"]["200"]["content"]["application/json"]["schema"]
            jsonschema.validate(body, {**schema, "components": described["components"]})


@pytest.mark.parametrize("engine", ["sqlite", "postgres"])
def test_both_ports_answer_queries_and_refuse_wrong_ones(folder, engine):
    with contextlib.ExitStack() as stack:
        flags = [f"--state.postgres.url={stack.enter_context(Postgres(folder)).url}"] if engine == "postgres" else []
        node, api = stack.enter_context(serving(folder, f"--state.engine={engine}", *flags))
        node.ctl("passivate", "parcel/a")
        check_queries(lambda parameters: on_api(api, parameters))
        check_queries(lambda parameters: on_admin(node, parameters))
        assert on_admin(node, "stage=PACKED&states")[1]["items"][0]["state"] == on_api(api, "stage=PACKED&states")[1]["items"][0]["state"]
        stored = json.loads(node.ctl("state", "get", "parcel/e", "-o", "json"))["state"]
        assert stored == {"stage": "PACKED", "owner": "a&b=c d", "limit": "0", "tags": [], "note": "", "barCode": ""}
        assert node.ctl("state", "list", "parcel", "--where", "tags=big", "--where", "tags=blue", "-o", "name").split() == ["grain/parcel/c"]
        check_documents(node, api)
        assert "parcel/a" not in node.ctl("ls", "--grains", "-o", "name"), "a query has activated a grain"

        assert api.get("/v1/grains/nothing").problem() == (404, "kind-not-found")
        for kind in ("tally", "ledger"):
            assert api.get(f"/v1/grains/{kind}?states").problem() == (400, "invalid-argument")
        for parameters, status in (("kind=nothing", 404), ("kind=tally", 400), ("where.owner=ann", 400), ("kind=parcel&owner=ann", 400)):
            assert request(node, "GET", f"/v1/state/actors?{parameters}")[0] == status, parameters


def test_only_services_that_the_kind_admits_run_queries(folder):
    issuer, token_file = Issuer(folder), f"--admin.token-file={folder}/tokens"
    roles = {"shop": "caller=parcel", "other": "caller=ledger", "courier": "caller", "auditor": "caller", "viewer": "viewer", "operator": "operator"}
    tokens = {name: run_goaktd(token_file, "token", "new", "--role", role, "--name", name).stdout.strip() for name, role in roles.items()}
    (admin_port,) = free_ports(1)
    with serving(folder, token_file, *issuer.flags, f"--admin.listen=127.0.0.1:{admin_port}", token=tokens["shop"]) as (_, api):
        assert names(on_api(api, "owner=ann")[1]) == "a c"
        assert names(on_api(Api(api.port, tokens["auditor"]), "owner=ann&states")[1]) == "c"
        for token in (issuer.token(), tokens["other"], tokens["courier"]):
            refused = Api(api.port, token)
            for parameters in ("", "count", "colour=red"):
                assert refused.get(f"/v1/grains/parcel?{parameters}").problem() == (403, "forbidden")
            assert "/v1/grains/parcel" not in refused.get("/v1/openapi.json").json()["paths"]
        for token in (issuer.token(), tokens["courier"]):
            assert Api(api.port, token).ask("parcel/f", "api.Parcel").status == 204

        assert Api(admin_port, tokens["viewer"]).get("/v1/state/actors").status == 200
        assert Api(admin_port, tokens["viewer"]).get("/v1/state/actors?kind=parcel&where.owner=ann").problem() == (403, "forbidden")
        assert Api(admin_port, tokens["operator"]).get("/v1/state/actors?kind=parcel&where.owner=ann").status == 200


@pytest.mark.slow
def test_queries_that_wait_for_the_database_are_bounded_and_delay_no_calls(folder):
    with Postgres(folder) as database, serving(folder, "--state.engine=postgres", f"--state.postgres.url={database.url}") as (node, api):
        with database.holding("LOCK goakt.index_entries"):
            waiting = [api.send("GET", "/v1/grains/parcel?stage=SENT") for _ in range(MAX_OPEN + 200)]
            eventually("a query is refused", lambda: metric(node, REFUSALS) > 0)
            assert api.ask("ledger/a", "api.Add", amount=1).status == api.get("/v1/openapi.json").status == 200
        statuses = {response_on(connection).status for connection in waiting}
        assert {200, 429} <= statuses <= {200, 429, 503}
        assert names(on_api(api, "stage=SENT")[1]) == FOUND["stage=SENT"]


@pytest.mark.slow
def test_a_page_reaches_the_database_while_many_counts_wait(folder):
    with Postgres(folder) as database, serving(folder, "--state.engine=postgres", f"--state.postgres.url={database.url}") as (_, api):
        def blocked():
            return int(database.sql("SELECT count(*) FROM pg_locks WHERE relation = 'goakt.index_entries'::regclass AND NOT granted"))
        with database.holding("LOCK goakt.index_entries"):
            waiting = [api.send("GET", "/v1/grains/parcel?stage=SENT&count") for _ in range(200)]
            eventually("a count waits for the lock", blocked)

            # Counts use only one of the two connections. A page waits for half a second, so each attempt needs a new one.
            def page_is_blocked():
                waiting.append(api.send("GET", "/v1/grains/parcel?stage=SENT"))
                return blocked() == 2
            eventually("a page waits for the lock, too", page_is_blocked)
        assert {response_on(connection).status for connection in waiting} <= {200, 503}

"""Tests the responses of a node against docs/openapi.yaml.

Starts a node, drives each documented operation, and validates every answer (good ones, refusals and
the objects of streams) against the schema that stands there for its status and media type.
"""
import json
import time

import jsonschema

from support.admin import UnixConnection, admin_openapi
from support.copies import plugin_flag
from support.node import Node
from support.replicas import Replica

STRING = "google.protobuf.StringValue"


class Api:
    def __init__(self, node, document):
        self.node = node
        self.document = document
        self.failures = []
        self.covered = set()

    def schema(self, reference):
        # References inside stay what they are: they are resolved in the whole document.
        return {"$ref": reference["$ref"], "components": self.document["components"]} \
            if "$ref" in reference else {**reference, "components": self.document["components"]}

    def validate(self, what, schema, value):
        validator = jsonschema.Draft202012Validator(self.schema(schema))
        for error in validator.iter_errors(value):
            self.failures.append(f"{what}: at /{'/'.join(map(str, error.path))}: {error.message}")

    def call(self, method, path, route=None, body=None, expect=None, headers=None):
        connection = UnixConnection(self.node)
        data = None if body is None else body if isinstance(body, str) else json.dumps(body)
        sent = dict(headers or {})
        if data is not None:
            sent.setdefault("Content-Type", "application/json")
        connection.request(method, path, data, sent)
        answer = connection.getresponse()
        text = answer.read().decode()
        connection.close()
        route = route or path.split("?")[0]
        self.check(method, route, path, answer, text, expect)
        media = answer.headers.get("Content-Type", "").split(";")[0]
        value = json.loads(text) if text and media.endswith("json") and not media.endswith("ndjson") else text
        return answer, value

    def check(self, method, route, path, answer, text, expect):
        what = f"{method} {path} {answer.status}"
        operation = self.document["paths"].get(route, {}).get(method.lower())
        if operation is None:
            self.failures.append(f"{what}: {route} is not in the document")
            return
        self.covered.add((method, route))
        if expect is not None and answer.status != expect:
            self.failures.append(f"{what}: expected {expect}: {text[:300]}")
        if answer.status == 500:
            self.failures.append(f"{what}: {text[:300]}")
        responses = operation["responses"]
        response = responses.get(str(answer.status)) or responses.get("default")
        if response is None:
            self.failures.append(f"{what}: that status is not in the document")
            return
        if "$ref" in response:
            response = self.document["components"]["responses"][response["$ref"].split("/")[-1]]
        if not text:
            return
        media = answer.headers.get("Content-Type", "").split(";")[0]
        content = response.get("content", {}).get(media)
        if content is None:
            self.failures.append(f"{what}: media type {media} is not in the document")
            return
        schema = content.get("schema")
        if schema is None:
            return
        if media.endswith("ndjson"):
            for line in text.splitlines():
                value = json.loads(line)
                if value.get("type") not in ("end", "heartbeat", "gap"):
                    self.validate(what, schema, value)
        elif media.endswith("json"):
            self.validate(what, schema, json.loads(text))


def refusals(api):
    """Every operation once more, with nothing that it wants: a problem or an answer, as documented."""
    for route, methods in api.document["paths"].items():
        for method in methods:
            if method == "parameters":
                continue
            path = route
            while "{" in path:
                path = path[:path.index("{")] + "no-such-thing" + path[path.index("}") + 1:]
            body = "{}" if method in ("post", "put", "patch") else None
            if path == "/v1/debug/bundle":
                body = '{"nonsense": 1}'
            if path == "/v1/messages":
                api.call("POST", path, body="{}\n", headers={"Content-Type": "application/x-ndjson"})
                continue
            if route == "/v1/topics/{topic}/stream":  # A topic exists as soon as somebody reads it.
                api.call("GET", path + "?maxAge=10ms", route, expect=200)
                continue
            answer, value = api.call(method.upper(), path, route, body=body)
            creates = (method, route) == ("put", "/v1/declarations/{source}")
            if "{" in route and "/metrics" not in route and not creates and answer.status not in (404, 501, 204):
                # What a parameter names does not exist.
                if answer.status != 400:
                    api.failures.append(f"{method} {path}: {answer.status}, not 404")


def operation_over(api, accepted):
    location = accepted.headers["Location"]
    route = "/v1/operations/{id}"
    api.call("GET", location + "/stream?maxAge=20s", route + "/stream", expect=200)
    _, value = api.call("GET", location, route, expect=200)
    api.call("GET", location + "/failures", route + "/failures", expect=200)
    return value


def drive(api):
    for path in ("/healthz", "/livez", "/readyz", "/startupz"):
        api.call("GET", path, expect=200)
        api.call("GET", path + "?verbose=1", expect=200)
    for path in ("/metrics", "/v1", "/v1/openapi.yaml", "/v1/schemas", "/v1/version", "/v1/nodes", "/v1/kinds",
                 "/v1/types?limit=5", "/v1/tree", "/v1/tree?system=1", "/v1/actors", "/v1/actors?system=true",
                 "/v1/events", "/v1/logs", "/v1/deadletters", "/v1/deadletters/stats", "/v1/operations", "/v1/schedules",
                 "/v1/top?windowMs=10", "/v1/debug/stacks"):
        api.call("GET", path, expect=200)
    for kind in api.document["components"]["schemas"]:
        api.call("GET", "/v1/schemas/" + kind, "/v1/schemas/{kind}", expect=200)
    node = "/v1/nodes/{node}"
    api.call("GET", "/v1/nodes/self", node, expect=200)
    api.call("PATCH", "/v1/nodes/self", node, {"weight": 50, "logLevel": "info"}, 200)
    api.call("PATCH", "/v1/nodes/self", node, {"weight": -1}, 400)
    api.call("PATCH", "/v1/nodes/self", node, {}, 412, {"If-Match": '"0"'})
    api.call("POST", "/v1/nodes/self/ping", node + "/ping", {"count": 2}, 200)
    api.call("GET", "/v1/nodes/self/config", node + "/config", expect=200)
    api.call("POST", "/v1/nodes/self/reload", node + "/reload", {}, 200)
    api.call("GET", "/v1/kinds/demo.echo", "/v1/kinds/{kind}", expect=200)
    api.call("GET", f"/v1/types/{STRING}", "/v1/types/{name}", expect=200)

    actor = "/v1/actors/{name}"
    key = {"Idempotency-Key": "one"}
    api.call("POST", "/v1/actors", body={"name": "e", "kind": "demo.echo", "role": "r"}, expect=201, headers=key)
    again, _ = api.call("POST", "/v1/actors", body={"name": "e", "kind": "demo.echo", "role": "r"}, expect=201, headers=key)
    if again.headers["Idempotency-Replayed"] != "true":
        api.failures.append("a repeated key was not answered from what is kept")
    api.call("POST", "/v1/actors", body={"name": "x", "kind": "demo.echo"}, expect=422, headers=key)
    api.call("POST", "/v1/actors", body={"name": "e", "kind": "demo.echo"}, expect=409)
    api.call("POST", "/v1/actors", body={"name": "x", "kind": "none"}, expect=422)
    api.call("POST", "/v1/actors", body={"name": 7, "nonsense": 1}, expect=400)
    api.call("GET", "/v1/actors/e", actor, expect=200)
    message = {"type": STRING, "message": "hi"}
    api.call("POST", "/v1/actors/e/messages", actor + "/messages", message, 202)
    api.call("POST", "/v1/actors/e/ask", actor + "/ask", message, 200)
    api.call("POST", "/v1/actors/e/ask", actor + "/ask", {"type": "none", "message": {}}, 400)
    lines = json.dumps({"to": "e", **message, "ask": 1000}) + "\n" + json.dumps({"to": "none", **message}) + "\n"
    api.call("POST", "/v1/messages", body=lines, expect=200, headers={"Content-Type": "application/x-ndjson"})
    batch = {"requests": [{"method": "POST", "path": "/v1/actors/e/restart", "body": {}}, {"method": "DELETE", "path": "/v1/actors/none"}]}
    for path in ("/v1/batch", "/v1/batch?dryRun=true"):
        api.call("POST", path, body=batch, expect=200)
    api.call("POST", "/v1/actors/e/suspend", f"{actor}/suspend", {}, 200)
    api.call("POST", "/v1/actors/e/messages", actor + "/messages", message, 202)
    api.call("GET", "/v1/actors/e/mailbox?bodies=true", f"{actor}/mailbox", expect=200)
    api.call("POST", "/v1/actors/e/mailbox/purge", f"{actor}/mailbox/purge", {}, 200)
    for act in ("restart", "reinstate"):
        api.call("POST", f"/v1/actors/e/{act}", f"{actor}/{act}", {}, 200)
    api.call("POST", "/v1/actors/e/passivation", actor + "/passivation", {"paused": True}, 200)
    api.call("GET", "/v1/top?windowMs=10&by=mailbox", "/v1/top", expect=200)
    api.call("GET", "/v1/top?by=cpu", "/v1/top", expect=501)

    for method, path, route, body in (
            ("POST", "/v1/actors", "/v1/actors", {"name": "y", "kind": "demo.echo"}),
            ("DELETE", "/v1/actors/e", actor, None),
            ("POST", "/v1/actors/e/restart", actor + "/restart", {}),
            ("POST", "/v1/actors/e/messages", actor + "/messages", message),
            ("POST", "/v1/actors/e/ask", actor + "/ask", message),
            ("PATCH", "/v1/nodes/self", node, {"weight": 7}),
            ("POST", "/v1/trace", "/v1/trace", {"actor": "e"}),
            ("POST", "/v1/debug/bundle", "/v1/debug/bundle", None),
            ("POST", "/v1/schedules", "/v1/schedules", {"target": "e", "everyMs": 1000, **message})):
        answer, _ = api.call(method, path + "?dryRun=true", route, body, 200)
        if answer.headers["Content-Type"] != "application/vnd.goakt.plan+json":
            api.failures.append(f"{method} {path}: no plan")
    api.call("POST", "/v1/messages?dryRun=true", "/v1/messages", lines, 200, {"Content-Type": "application/x-ndjson"})
    api.call("GET", "/v1/actors/y", actor, expect=404)

    schedule = "/v1/schedules/{ref}"
    api.call("POST", "/v1/schedules", body={"target": "e", "ref": "s", "everyMs": 3600000, **message}, expect=201)
    api.call("POST", "/v1/schedules", body={"target": "e", "ref": "t", "inMs": 1, "cron": "x", **message}, expect=400)
    api.call("GET", "/v1/schedules", expect=200)
    api.call("GET", "/v1/schedules/s", schedule, expect=200)
    api.call("POST", "/v1/schedules/s/pause", schedule + "/pause", {}, 200)
    api.call("POST", "/v1/schedules/s/resume", schedule + "/resume", {}, 200)
    api.call("DELETE", "/v1/schedules/s", schedule, expect=204)

    Replica(api.node).write("set-online", "ada")
    api.call("GET", "/v1/data?limit=1", expect=200)
    api.call("GET", "/v1/data/set-online", "/v1/data/{key}", expect=200)
    for query, status in (("?dryRun=true", 200), ("", 200), ("", 404)):
        api.call("DELETE", "/v1/data/set-online" + query, "/v1/data/{key}", expect=status)
    api.call("GET", "/v1/data", expect=200)

    # A dead letter, and its way back.
    api.call("POST", "/v1/actors", body={"name": "c", "kind": "demo.pinger"}, expect=201)
    api.call("POST", "/v1/actors/c/messages", actor + "/messages", {"type": "google.protobuf.Duration", "message": "-1s"}, 202)
    deadline = time.monotonic() + 20
    letters = []
    while not letters and time.monotonic() < deadline:
        letters = api.call("GET", "/v1/deadletters?to=c", "/v1/deadletters", expect=200)[1]["items"]
    api.call("GET", "/v1/deadletters/stats", expect=200)
    accepted, _ = api.call("POST", "/v1/deadletters/replay", body={"ids": [x["id"] for x in letters] + ["none"]}, expect=202)
    operation_over(api, accepted)

    api.call("POST", "/v1/actors/c/passivate", actor + "/passivate", {}, 200)
    accepted, _ = api.call("POST", "/v1/debug/bundle", body={"since": "1h"}, expect=202)
    bundle = operation_over(api, accepted)
    if bundle["state"] != "succeeded":
        api.failures.append(f"bundle: {bundle}")
    api.call("POST", "/v1/operations/" + bundle["id"] + "/cancel", "/v1/operations/{id}/cancel", {}, 409)
    api.call("GET", "/v1/events?follow&limit=5&maxAge=10ms", "/v1/events", expect=200)
    api.call("GET", "/v1/logs?follow&limit=5&maxAge=10ms", "/v1/logs", expect=200)
    api.call("GET", "/v1/deadletters?follow&maxAge=10ms", "/v1/deadletters", expect=200)
    api.call("POST", "/v1/trace", body={"actor": "e", "forMs": 10, "bodies": True}, expect=200)
    api.call("DELETE", "/v1/actors/e", actor, expect=204)
    api.call("DELETE", "/v1/actors/e?ifExists=1", actor, expect=204)
    api.call("DELETE", "/v1/actors/e", actor, expect=404)
    source = "/v1/declarations/{source}"
    api.call("PUT", "/v1/declarations/shop", source, {"actors": [{"name": "declared", "kind": "demo.echo", "count": 2}]}, 200)
    api.call("GET", "/v1/declarations/shop", source, expect=200)
    api.call("GET", "/v1/declarations/none", source, expect=404)
    for path in ("/v1/declarations", "/v1/declared-actors", "/v1/declared-actors/here"):
        api.call("GET", path, expect=200)


def test_every_operation_responds_as_documented(folder):
    document = admin_openapi()
    with Node(folder, "--remoting.enabled=false", plugin_flag()) as node:
        api = Api(node.ready(), document)
        drive(api)
        refusals(api)
        node.stop()
    assert not api.failures, "\n".join(api.failures)
    operations = {(method.upper(), route) for route, methods in document["paths"].items()
                  for method in methods if method != "parameters"}
    assert operations - api.covered == set(), "operations that were never called"

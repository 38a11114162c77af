"""Tests the published schema of declarations against a node, and the end of a wait. tests/cli/declarations.txt has the other cases.

GOAKT_UPDATE_GOLDEN=1 writes the schema anew from docs/openapi.yaml.
"""

import copy
import json
import os
import re
import subprocess
from collections.abc import Iterator

import jsonschema
import pytest
import yaml

from support import build
from support.admin import request
from support.cluster import Cluster
from support.node import Node
from support.waiting import DEADLINE, eventually

SCHEMA = build.SOURCE / "docs/reference/declarations.schema.json"
# These flags of spawn concern one request, or another datacenter.
ONLY_OF_SPAWN = {"dry-run", "if-absent", "spawn-timeout", "wait-interval", "max-retries", "region", "zone", "dc-label"}
MESSAGE = {"target": "a", "type": "google.protobuf.StringValue"}
# It has every key of the schema.
EVERYTHING = {
    "actors": [
        {"name": "a", "kind": "demo.echo", "singleton": True, "children": [{"name": "b", "kind": "demo.echo", "count": 2}]},
        {"name": "c", "kind": "demo.echo", "each-node": True, "role": "edge", "relocatable": False, "stash": True, "long-lived": True},
        {"name": "d", "kind": "demo.counter", "spread": "zone", "passivate-after": "10m", "init-timeout": "5s"},
        {"name": "e", "kind": "demo.echo", "node": "n1", "passivate-messages": 5},
        {
            "name": "f",
            "kind": "ping.reader",
            "placement": "hash",
            "dependencies": [{"type": "ping.Note", "text": "x"}, {"type": "ping.Note", "raw": "eQ=="}],
        },
        {
            "name": "g",
            "kind": "demo.echo",
            "parent": "other",
            "supervisor": {"strategy": "one-for-all", "maxRetries": 3, "windowMs": 1000, "directives": [{"error": "*", "directive": "restart"}]},
        },
    ],
    "schedules": [
        {"name": "s", **MESSAGE, "message": "x", "every": "1h", "paused": True, "meta": {"k": "v"}},
        {"name": "t", **MESSAGE, "raw": "CgF4", "cron": "0 0 3 * * *", "zone": "utc"},
        {"name": "u", **MESSAGE, "message": "x", "at": "2200-01-01T00:00:00Z"},
    ],
    "placement": {
        "policies": {
            "demo.sleeper": {
                "strategy": "hash",
                "role": "edge",
                "exclude": ["n2"],
                "preferNodeZones": ["a"],
                "excludeNodeZones": ["b"],
                "spreadNodeZones": False,
            }
        },
        "pins": {"e": "n1"},
        "weights": {"n1": 50},
        "cordons": {"n2": {"reason": "disk", "by": "alice"}},
    },
}


def closed(schema):
    """Returns the schema with a ban on unknown keys, by which editors find typing errors."""
    if not isinstance(schema, dict):
        return schema
    schema = {key: closed(value) for key, value in schema.items()}
    return {**schema, "additionalProperties": False} if "properties" in schema else schema


def derived_schema():
    api = yaml.safe_load((build.SOURCE / "docs/openapi.yaml").read_text(encoding="utf-8"))["components"]["schemas"]
    actors = {"type": "array", "items": {"$ref": "#/$defs/actor"}}
    actor, document = api["ActorDeclaration"], api["Declarations"]
    actor["properties"].update(children=actors, supervisor=api["Supervisor"], dependencies=api["SpawnRequest"]["properties"]["dependencies"])
    actor["properties"]["spread"]["enum"] = ["zone"]
    for duration in "passivate-after", "init-timeout":
        actor["properties"][duration]["type"] = ["string", "number"]
    sections = document["properties"]["placement"]["properties"]
    sections.update({name: api["PlacementRules"]["properties"][name] for name in sections})
    document["properties"]["actors"] = actors
    return closed(
        {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": "A file for goaktctl apply", **document, "$defs": {"actor": actor}}
    )


def keys_of(schema):
    if not isinstance(schema, dict):
        return set()
    return set(schema.get("properties", ())).union(*map(keys_of, schema.values()))


def places_in(value, path=()) -> Iterator[tuple]:
    yield path, value
    for key, item in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield from places_in(item, (*path, key))


def with_value(path, value):
    document = {"": copy.deepcopy(EVERYTHING)}
    holder, *keys, last = document, "", *path
    for key in keys:
        holder = holder[key]
    holder[last] = value
    return document[""]


def test_the_published_schema_is_that_of_the_admin_api_and_admits_the_examples():
    if os.environ.get("GOAKT_UPDATE_GOLDEN"):
        SCHEMA.write_text(json.dumps(derived_schema(), indent=2) + "\n", encoding="utf-8")
    schema = json.loads(SCHEMA.read_text(encoding="utf-8"))
    assert schema == derived_schema()
    page = (build.SOURCE / "docs/operate/declarations.md").read_text(encoding="utf-8")
    files = ((build.SOURCE / "examples" / name).read_text(encoding="utf-8") for name in ("bank/actors.yaml", "ci/declarations.yaml"))
    for text in (*re.findall(r"^```yaml.*?\n(.*?)^```", page, re.MULTILINE | re.DOTALL), *files):
        jsonschema.validate(yaml.safe_load(text), schema)


@pytest.mark.slow
def test_the_schema_and_a_node_accept_the_same_keys_and_types(folder):
    schema = json.loads(SCHEMA.read_text(encoding="utf-8"))
    assert keys_of(schema) <= {path[-1] for path, _ in places_in(EVERYTHING) if path}
    flags = "--demo.kinds=true", f"--plugin={build.plugin('cli_plugin')}", "--node.name=n1", "--admin.rate=0"
    with Cluster(folder, 1, *flags).start(0).ready() as node:
        options = {flag.replace("dependency", "dependencies") for flag in re.findall(r"^  --([\w-]+)", node.ctl("spawn", "--help"), re.MULTILINE)}
        assert options - ONLY_OF_SPAWN <= keys_of(schema["$defs"])

        def verdicts(document):
            status, response = request(node, "PUT", "/v1/declarations/a?dryRun=true&force=true", document)
            assert status in (200, 400), response
            return jsonschema.Draft202012Validator(schema).is_valid(document), status == 200

        assert verdicts(EVERYTHING) == (True, True)
        # A message can be any JSON, and only the node knows its type.
        wrong = {path: [[]] for path, _ in places_in(EVERYTHING) if path and path[-1] != "message"}
        wrong |= {(*path, "unknown"): [[]] for path, value in places_in(EVERYTHING) if isinstance(value, dict)}
        assert [path for path, value in wrong.items() if verdicts(with_value(path, value)) != (False, False)] == []


def test_apply_says_why_it_waits_and_ends_when_an_operator_stops_an_actor(folder):
    (folder / "a.yaml").write_text("actors: [{name: now, kind: demo.echo}, {name: later, kind: shop.new}]\n", encoding="ascii")
    with (
        Node(folder, "--demo.kinds=true").ready() as node,
        subprocess.Popen(
            [build.goaktctl(), "apply", "-f", folder / "a.yaml", "--force", f"--wait-timeout={DEADLINE}s"],
            env=node.environment,
            text=True,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
        ) as apply,
    ):
        assert apply.stderr.readline().startswith("waiting: later is ")
        eventually("the other actor runs", lambda: node.try_ctl("get", "now").returncode == 0)
        node.ctl("stop", "now", "--yes")
        assert "now is stopped" in apply.stderr.read() and apply.wait() == 9


def test_declarations_move_into_a_database_that_a_node_gets_later(folder):
    file = folder / "a.yaml"
    file.write_text("actors: [{name: a, kind: demo.echo, count: 2}]\n", encoding="utf-8")
    with Node(folder, "--demo.kinds=true", "--state.engine=none").ready() as node:
        node.ctl("apply", "-f", str(file))
        node.stop()
    for _ in range(2):
        (folder / "node.log").unlink()
        with Node(folder, "--demo.kinds=true", "--state.engine=sqlite").ready() as node:
            eventually("the actors run", lambda: node.ctl("diff", "-f", str(file)) is not None)
            eventually("the database has replaced the file", lambda: not list(folder.glob("data/records-*")))
            node.stop()

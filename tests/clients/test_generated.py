"""Calls a node with the clients that openapi-generator makes with its default options.

Each program in callers/ gets the URL, a token and the name of a grain, makes the same calls, and prints what it has received.
"""
import json
import shutil

import pytest

from support import build
from support.api import REQUEST_TIMEOUT_MS, Api
from support.clients import SOURCES, installed, output_of
from support.node import Node, run_goaktd
from support.ports import free_ports

pytestmark = pytest.mark.clients

CALLERS = SOURCES / "callers"
BRIEF_JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
BIG = str(2**53 + 1)
PARCEL = {"stage": "SENT", "limit": BIG, "due": "2030-01-01T01:00:00Z", "tags": ["a", "b"]}
# The query of the callers excludes each of them by one condition.
OTHER_PARCELS = [{"stage": "PACKED"}, {"limit": str(2**53)}, {"due": "2029-12-31T23:00:00Z"}, {"tags": ["a"]}]
EXPECTED = {"echo": ["Å 😀", 1234567.89, BIG, 2**32 - 1, "GREEN", 7], "added": [5, 5], "refused": 424, "found": [["wanted", BIG]],
            "events": ["api.Bump"], "feed": "api.Bump"}


def make_older(document):
    """Removes some fields and an enumerator, so that the node's replies are those of a later version."""
    schemas = document["components"]["schemas"]
    found = document["paths"]["/v1/grains/parcel"]["get"]["responses"]["200"]["content"]["application/json"]["schema"]
    for schema, field in ((schemas["api.Sample"], "flag"), (schemas["api.Parcel"], "note"), (schemas["Event"], "time"),
                          (schemas["EventPage"], "hasMore"), (found["properties"]["items"]["items"], "version")):
        del schema["properties"][field]
        if field in schema.get("required", []):
            schema["required"].remove(field)
    schemas["api.Sample.Colour"]["enum"].remove("GREEN")


def python(folder, *arguments):
    return output_of(installed("python/bin/python"), CALLERS / "caller.py", *arguments, PYTHONPATH=str(folder))


def typescript(folder, *arguments):
    shutil.copy(CALLERS / "caller.ts", folder)
    output_of(installed("node_modules/.bin/tsc"), "--strict", "--module", "nodenext", "--outDir", "out", "caller.ts", cwd=folder)
    return output_of("node", folder / "out/caller.js", *arguments)


def go(folder, *arguments):
    (folder / "caller").mkdir()
    shutil.copy(CALLERS / "caller.go", folder / "caller")
    return output_of("go", "run", "-mod=mod", "./caller", *arguments, cwd=folder)


def java(folder, *arguments):
    classes = f"{folder}/classes:{installed('jars')}/*"
    output_of("javac", *(f"-J{option}" for option in BRIEF_JVM), "-encoding", "UTF-8", "-cp", classes, "-d", folder / "classes",
              CALLERS / "Caller.java", *(folder / "src/main").rglob("*.java"))
    return output_of("java", *BRIEF_JVM, "-Dfile.encoding=UTF-8", "-cp", classes, "Caller", *arguments)


GENERATORS = {"python": python, "typescript-fetch": typescript, "go": go, "java": java}


def generate(document, folder):
    (folder / "openapi.json").write_text(json.dumps(document))
    for name in GENERATORS:
        (folder / f"{name}.json").write_text(json.dumps({
            "generatorName": name, "inputSpec": str(folder / "openapi.json"), "outputDir": str(folder / name),
            "globalProperties": dict.fromkeys(("apiDocs", "apiTests", "modelDocs", "modelTests"), "false")}))
    output_of("java", *BRIEF_JVM, "-jar", installed("openapi-generator.jar"), "batch", "--fail-fast", "--threads", "1",
              *(folder / f"{name}.json" for name in GENERATORS))


def test_clients_of_an_earlier_version_call_query_and_read_events(folder, tmp_path):
    tokens = f"--admin.token-file={folder}/tokens"
    token = run_goaktd(tokens, "token", "new", "--role", "caller", "--name", "shop").stdout.strip()
    api = Api(*free_ports(1), token)
    plugins = [f"--plugin={build.plugin(name)}" for name in ("api_plugin", "bank")]
    with Node(folder, *plugins, f"--api.listen=127.0.0.1:{api.port}", tokens,
              f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s", f"--system.ask-timeout={REQUEST_TIMEOUT_MS}ms") as node:
        node.ready()
        for name, difference in (("wanted", {}), *enumerate(OTHER_PARCELS)):
            assert api.ask(f"parcel/{name}", "api.Parcel", **{**PARCEL, **difference}).status == 204
        document = api.get("/v1/openapi.json").json()
        make_older(document)
        generate(document, tmp_path)

        failures = []
        for name, call in GENERATORS.items():
            try:
                assert json.loads(call(tmp_path / name, f"http://127.0.0.1:{api.port}", token, f"{name}@example.com/a b")) == EXPECTED
            except AssertionError as failure:
                failures.append(f"{name}: {failure}")
        assert not failures, "\n".join(failures)
    assert "bytes in each item" in (tmp_path / "go/model_api_list.go").read_text()

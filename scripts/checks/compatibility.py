#!/usr/bin/python3
"""Compares the interfaces that docs/operate/upgrading.md#what-stays-compatible promises with their records in tests/compatibility.

A record has one line for each thing on which a user can depend. `--fix` adds new lines. A line that no longer holds is a break, and
fails the check until an upgrade step in CHANGELOG.md quotes it, or a name in it that has been removed entirely.
`--release` also requires that the headers of plugins are recorded.
"""

import json
import pathlib
import re
import subprocess
import sys
import tempfile

import yaml

from declarations import declarations
from files import ROOT, finish, read
from headers import FOLDER, read_groups

RECORDS = "tests/compatibility"
PUBLIC_PROTOS = FOLDER + "durable/*/*.proto"


def below(pattern):
    return [path.read_text(encoding="utf-8") for path in sorted(pathlib.Path(ROOT).glob(pattern))]


def rows(page):
    """Returns the cells of the table rows that begin with code or a number."""
    return [[cell.strip(" `") for cell in re.split(r"(?<!\\)\|", row)[1:-1]] for row in re.findall(r"^\| [`\d].*", page, re.M)]


def cpp_api(headers):
    """headers: {path below goakt/: text}"""
    for name, text in headers.items():
        yield f"header goakt/{name}"
        yield from declarations(text)
    # Programs rely on what the headers of the top folder, such as goakt.h, include for them.
    for top in (name for name in headers if "/" not in name):
        reached = [top]
        for name in reached:
            reached += {*re.findall(r'#include "goakt/(\S+)"', headers[name])} & headers.keys() - {*reached}
        yield from (f"header goakt/{top} includes {name}" for name in reached[1:])


def public_headers():
    excluded = re.findall(r"`goakt/(\S+\.h)`", read("docs/reference/cpp.md").split("## What is not public API")[1])
    return {name: read(FOLDER + name) for group in read_groups().values() for name in group
            if "/detail/" not in name and name not in excluded}


def fields(proto):
    for message, body in re.findall(r"^message (\w+) \{(.*?)^\}", re.sub(r"//.*", "", proto), re.M | re.S):
        yield from (f"message {message}: {field}" for field in re.findall(r"\w.* = \d+", body))


def members(name, schema):
    """Describes a JSON schema. One that it refers to has lines of its own."""
    if kind := schema.get("$ref", "").rpartition("/")[2] or schema.get("type"):
        yield f"{name}: {kind}"
    elif not schema.keys() & {"allOf", "anyOf", "oneOf"}:
        yield name
    yield from (f"{name} may be {json.dumps(value)}" for value in schema.get("enum", ()))
    yield from (f"{name} has {key} {json.dumps(schema[key])}"
                for key in ("const", "default", "minimum", "maximum", "maxLength") if key in schema)
    yield from (f"{name}.{member} is always present" for member in schema.get("required", ()))
    parts = [(f"{name}.{member}", part) for member, part in schema.get("properties", {}).items()]
    parts += [(f"{name}[]", schema.get("items")), (f"{name}.*", schema.get("additionalProperties"))]
    parts += [(name, part) for key in ("allOf", "anyOf", "oneOf") for part in schema.get(key, ())]
    for part_name, part in parts:
        if isinstance(part, dict):
            yield from members(part_name, part)


def http_api(document):
    """Takes an OpenAPI document."""
    def resolved(item):
        if "$ref" not in item:
            return item
        section, name = item["$ref"].split("/")[-2:]
        return document["components"][section].get(name, {})

    def bodies(name, item):
        for media_type, content in item.get("content", {}).items():
            yield from members(f"{name} {media_type}", content.get("schema", {}))

    for path, item in document["paths"].items():
        for method in item.keys() & {"get", "put", "post", "patch", "delete"}:
            route, operation = f"{method.upper()} {path}", item[method]
            parameters = [resolved(parameter) for parameter in item.get("parameters", []) + operation.get("parameters", [])]
            parameters = [parameter for parameter in parameters if parameter["in"] != "path"]
            request = operation.get("requestBody", {})
            body = resolved(request.get("content", {}).get("application/json", {}).get("schema", {}))
            # All requirements share a line, so that another one is a break and not an addition.
            required = [parameter["name"] for parameter in parameters if parameter.get("required")] + body.get("required", [])
            required += [f"role {operation['x-role']}"] if "x-role" in operation else []
            yield f"{route} requires {', '.join(sorted(required)) or 'no parameter'}"
            for parameter in parameters:
                yield from members(f"{route} {parameter['in']} {parameter['name']}", parameter["schema"])
            yield from bodies(f"{route} body", request)
            for status, response in operation["responses"].items():
                response = resolved(response)
                yield from list(bodies(f"{route} {status}", response)) or [f"{route} {status}"]
                yield from (f"{route} {status} header {name}" for name in response.get("headers", ()))
    for name, schema in document["components"]["schemas"].items():
        yield from members(name, schema)


def application_api(source, page):
    """A node completes the constants in `source` for its kinds, so the remaining routes come from the page."""
    document, query, query_result = map(json.loads, re.findall(r'R"json\((.*?)\)json"', source, re.S))
    document["paths"]["/v1/grains/{kind}"] = {"get": query}
    document["components"]["schemas"]["QueryResult"] = query_result
    yield from http_api(document)
    for parameter in document["components"]["parameters"].values():
        yield from members(f"call {parameter['in']} {parameter['name']}", parameter["schema"])
    yield from (f"call header {name} in the response" for name in re.findall(r'"headers"\]\.set\("([\w-]+)"', source))
    yield from (f"call status {status}" for status in re.findall(r'\{"(\d+)", true', source) + re.findall(r'responses\["(\d+)"\]', source))
    for first, *_ in rows(page):
        if route := re.match(r"(GET|POST) (/.*)", first):
            yield f"route {route[1]} {route[2].replace('`', '')}"


def problems(header):
    for code, status, exit_code in re.findall(r'X\(\w+,\s+"([\w-]+)", (\d+), (\d+)\)', header):
        yield f"problem {code}: status {status}, exit code {exit_code}"


def goaktctl(page, schemas):
    """Takes the generated reference, and the source that says which members of the JSON output each table shows."""
    # The placeholder NODE stands for any text, as far as the parser is concerned.
    top, *commands = re.split(r"^###+ ", re.sub(r"^(\| `-[^`]* )NODE", r"\1TEXT", page, flags=re.M), flags=re.M)
    for first, *others in rows(top):
        if first.isdigit():
            yield f"exit code {first}: {others[0]}"
        else:
            yield from (f"goaktctl {flag}" for flag in first.split(","))
            yield f"goaktctl {first.split(',')[-1]} has the variable {others[0]}" if others[0] else ""
            yield f"goaktctl {first.split(',')[-1]} has the default {others[1]}" if others[1] else ""
    for section in commands:
        command = "goaktctl " + section.partition("\n")[0]
        for usage in re.findall(r"^    (goaktctl .*)", section, re.M)[:1]:
            # An argument that becomes repeatable still accepts a single value.
            yield from {usage.removesuffix(" [flags]"), usage.removesuffix(" [flags]").replace("...", "")}
        yield from (f"{command} may exit with {code}" for codes in re.findall(r"Exit codes: (.*)\.", section) for code in codes.split(", "))
        for flags, description in (row for row in rows(section) if row[0].startswith("-")):
            yield from (f"{command} {flag.strip()}" for flag in flags.split(","))
            for default in re.findall(r"\(default: (\S+)\)", description):
                yield f"{command} {flags.split(',')[-1].strip()} has the default {default}"
    for kind, columns in re.findall(r'^      \{"(\w+)",(.*?)(?=^      \{"|\Z)', schemas, re.M | re.S):
        yield from (f"json {kind}.{path}" for path in re.findall(r'\{"[^"a-z]+", "([\w.]+)"', columns))


def settings(page):
    for name, marks, default, description in re.findall(r"^\| `([a-z][\w.-]+)`(.*?) \| (.*?) \| (.*) \|$", page, re.M):
        yield f"{name} = {default.strip('`')}"
        yield f"{name} can be reloaded" if "↻" in marks else ""
        for values in re.findall(r"; (?:one|list) of ((?:[\w.-]+, )+[\w.-]+)(?:;|$)", description):
            yield from (f"{name} may be {value}" for value in values.split(", "))


def surfaces():
    api = FOLDER + "server/api/"
    return {
        "cpp": [*cpp_api(public_headers()), *fields("".join(below(PUBLIC_PROTOS)))],
        "admin-api": http_api(yaml.load(read("docs/openapi.yaml"), yaml.CSafeLoader)),
        "application-api": application_api(read(api + "openapi.cc") + read(api + "query_operation.cc"),
                                           read("docs/develop/http-api.md")),
        "problems": problems(read(FOLDER + "base/problem/problem.h")),
        "goaktctl": goaktctl(read("docs/reference/goaktctl.md"), read("cmd/goaktctl/output/schemas.cc")),
        "settings": settings(read("docs/reference/configuration.md")),
    }


def released(root, record):
    """Returns the lines that a record had when the version was last set, or none without the history of Git."""
    def git(*arguments):
        try:
            return subprocess.run(["git", "-C", root, *arguments], capture_output=True, encoding="utf-8").stdout
        except OSError:
            return ""

    commit = git("log", "-1", "--format=%H", r"-G^project\(.* VERSION ", "--", "CMakeLists.txt").strip()
    return set(git("show", f"{commit}:./{record}").splitlines()) if commit else set()


def upgrade_steps(changelog: str) -> str:
    """Returns the text of the sections "Upgrade steps". A name that is only listed as an addition explains no break."""
    return "\n".join(re.findall(r"^### Upgrade steps\n(.*?)(?=^#{1,3} |\Z)", changelog, re.M | re.S))


def about_removed_names(breaks: set[str], lines: set[str], quoted: set[str]) -> set[str]:
    """Returns the breaks that mention a quoted command, flag or setting which no line has any more."""
    names = [re.compile(rf"(?<![\w.-]){re.escape(name)}(?![\w.-])") for name in quoted if re.fullmatch(r"(--)?[a-z][a-z .-]+", name)]
    return {line for line in breaks for name in names if name.search(line) and not any(map(name.search, lines))}


def check(root, record, lines, guides, fix):
    """Compares a record with the lines that hold now, and returns a list of complaints. `fix` updates it unless a break is unexplained."""
    path, lines = pathlib.Path(root, record), set(lines) - {""}
    recorded = set(path.read_text(encoding="utf-8").splitlines())
    quoted = {*re.findall(r"`([^`\n]+)`", guides), *map(str.strip, guides.splitlines())}
    breaks = (recorded | released(root, record)) - lines - quoted
    if breaks := breaks - about_removed_names(breaks, lines, quoted):
        return [f"{record}: these lines no longer hold. Undo the change, or quote and explain them under \"Upgrade steps\" in CHANGELOG.md:",
                *(f"    {line}" for line in sorted(breaks))]
    if lines != recorded and not fix:
        return [f"{record}: {len(lines ^ recorded)} lines are out of date; run scripts/checks/compatibility.py --fix"]
    if lines != recorded:
        path.write_text("".join(line + "\n" for line in sorted(lines)), encoding="utf-8")
    return []


def plugin_headers_digest():
    """Returns the build id of the headers that plugins compile, without the part that depends on the compiler."""
    files = [*(pathlib.Path(ROOT, FOLDER, name) for name in read_groups()["plugins"]), *sorted(pathlib.Path(ROOT).glob(PUBLIC_PROTOS))]
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "headers").write_text("".join(f"{file}\n" for file in files), encoding="utf-8")
        subprocess.run(["cmake", "-DHEADERS=headers", "-DCOMPILER=g++", "-DOUTPUT=id", "-P", f"{ROOT}/cmake/build-id.cmake"],
                       cwd=folder, check=True)
        return re.search(r'"(\w+)"', pathlib.Path(folder, "id").read_text(encoding="utf-8"))[1]


def check_plugins(root, record, version, digest, is_release):
    """All releases of a minor version load the same plugins, so they have one digest. Work on the next minor version may differ."""
    minor, _, patch = version.rpartition(".")
    if pathlib.Path(root, record).read_text(encoding="utf-8").split() == [minor, digest]:
        return []
    if patch != "0":
        return [f"{record}: {version} would refuse the plugins of {minor}.0, because a header that they compile has changed. "
                "Undo the change, or make a minor release."]
    return [f'{record}: to release {version}, write "{minor} {digest}" into this file'] if is_release else []


def main():
    fix = "--fix" in sys.argv
    version = re.search(r"project\(goakt VERSION (\S+)", read("CMakeLists.txt"))[1]
    guides = upgrade_steps(read("CHANGELOG.md"))
    problems = [problem for name, lines in surfaces().items() for problem in check(ROOT, f"{RECORDS}/{name}.txt", lines, guides, fix)]
    finish(problems + check_plugins(ROOT, f"{RECORDS}/plugins.txt", version, plugin_headers_digest(), "--release" in sys.argv))


if __name__ == "__main__":
    main()

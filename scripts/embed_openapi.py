#!/usr/bin/env python3
"""embed_openapi.py [--goaktctl] OPENAPI.yaml OUT.cc: the document, its schemas and its query parameters as C++.

Each schema becomes a document of its own: what it refers to comes along under $defs. Of the query parameters,
those with a fixed set of values are included, so that the server checks what the document promises. For the same
purpose, the server gets the fields of each response. goaktctl gets only the fields of each schema, and their values.
"""
import json
import pathlib
import sys

import yaml

PREFIX = "#/components/schemas/"
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def references(node):
    if isinstance(node, dict):
        target = node.get("$ref")
        if isinstance(target, str) and target.startswith(PREFIX):
            yield target[len(PREFIX):]
        for value in node.values():
            yield from references(value)
    elif isinstance(node, list):
        for value in node:
            yield from references(value)


def rewritten(node):
    if isinstance(node, dict):
        return {key: value.replace(PREFIX, "#/$defs/") if key == "$ref" else rewritten(value)
                for key, value in node.items()}
    return [rewritten(value) for value in node] if isinstance(node, list) else node


def standalone(name, schemas):
    needed, queue = set(), list(references(schemas[name]))
    while queue:
        other = queue.pop()
        if other not in needed:
            needed.add(other)
            queue.extend(references(schemas[other]))
    schema = {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": name}
    schema.update(rewritten(schemas[name]))
    if needed:
        schema["$defs"] = {other: rewritten(schemas[other]) for other in sorted(needed)}
    return json.dumps(schema, separators=(",", ":"))


def query_words(document):
    """Yields route -> [(parameter, values, is_list)]."""
    shared = document["components"]["parameters"]
    for path, item in document["paths"].items():
        for method in ("get", "post", "put", "patch", "delete"):
            if method not in item:
                continue
            words = []
            for parameter in item.get("parameters", []) + item[method].get("parameters", []):
                if "$ref" in parameter:
                    parameter = shared[parameter["$ref"].rsplit("/", 1)[1]]
                schema = parameter["schema"]
                values = schema.get("items", schema).get("enum", [])
                if schema.get("type") == "boolean":
                    values = ["true", "false"]
                if parameter["in"] == "query" and values:
                    words.append((parameter["name"], values, "items" in schema))
            if words:
                yield f"{method.upper()} {path}", words


def query_entry(route, words):
    parameters = ", ".join(
        f'{{"{name}", {{{", ".join(json.dumps(value) for value in values)}}}, {json.dumps(is_list)}}}'
        for name, values, is_list in words)
    return f'      {{"{route}", {{{parameters}}}}},\n'


def resolved(document, node):
    if "$ref" not in node:
        return node
    section, name = node["$ref"].split("/")[2:]
    return document["components"][section][name]


def field_paths(document, schema, prefix=""):
    """Yields the paths for goakt::FieldNames. A list also has the fields of its items."""
    schema = resolved(document, schema)
    parts = [part for key in ("allOf", "anyOf", "oneOf") for part in schema.get(key, [])]
    for part in parts:
        yield from field_paths(document, part, prefix)
    for name, member in schema.get("properties", {}).items():
        if not prefix and name == "items":
            yield from field_paths(document, member["items"])
        else:
            yield prefix + name
            yield from field_paths(document, member, f"{prefix}{name}.")
    is_described = parts or schema.keys() & {"properties", "const", "enum"}
    if schema.get("additionalProperties") or (not is_described and "object" in schema.get("type", "object")):
        yield prefix + "*"


def field_values(document, schema, path):
    """Yields path -> values for each field that has a fixed set of them in this release, and path -> "" for each number."""
    schema = resolved(document, schema)
    for part in schema.get("allOf", []):
        yield from field_values(document, part, path)
    for name, member in schema.get("properties", {}).items():
        yield from field_values(document, member, f"{path}.{name}")
    if schema.get("type") == "boolean":
        yield path, "true,false"
    elif schema.get("type") in ("integer", "number"):
        yield path, ""
    elif values := schema.get("enum") or schema.get("x-extensible-enum"):
        yield path, ",".join(values)


def response_schemas(document):
    """Yields path -> schema for each GET of a JSON document."""
    for path, item in document["paths"].items():
        response = resolved(document, item.get("get", {}).get("responses", {}).get("200", {}))
        if schema := response.get("content", {}).get("application/json", {}).get("schema"):
            yield path, schema


def fields_function(name, document, schemas):
    return map_function(name, ((key, " ".join(dict.fromkeys(field_paths(document, schema)))) for key, schema in schemas))


def map_function(name, pairs):
    entries = "".join(f'      {{"{key}", "{text}"}},\n' for key, text in pairs)
    return f'''const std::map<std::string_view, std::string_view>& {name}() {{
  static const std::map<std::string_view, std::string_view> kFields{{
{entries}  }};
  return kFields;
}}
'''


def write_for_goaktctl(source, target):
    document = yaml.load(pathlib.Path(source).read_text(), LOADER)
    schemas = document["components"]["schemas"].items()
    fields = fields_function("api_fields", document, schemas)
    values = map_function("api_values", (pair for name, schema in schemas for pair in field_values(document, schema, name)))
    pathlib.Path(target).write_text(f'#include "output/api_fields.h"\n\nnamespace goaktctl {{\n\n{fields}\n{values}\n}}  // namespace goaktctl\n')


def literal(text):
    # Compilers need not take longer ones.
    pieces = [text[i:i + 12000] for i in range(0, len(text), 12000)] or [""]
    return ",\n    ".join('R"~~(' + piece + ')~~"' for piece in pieces)


def main(source, target):
    text = pathlib.Path(source).read_text()
    document = yaml.load(text, LOADER)
    schemas = document["components"]["schemas"]
    queries = "".join(query_entry(route, words) for route, words in query_words(document))
    entries = "".join(f'      {{"{name}", joined({{{literal(standalone(name, schemas))}}})}},\n'
                      for name in sorted(schemas))
    pathlib.Path(target).write_text(f'''#include "goakt/server/admin/resources/openapi.h"

#include <initializer_list>

namespace goakt::admin {{

namespace {{

std::string joined(std::initializer_list<const char*> pieces) {{
  std::string text;
  for (const char* piece : pieces) text += piece;
  return text;
}}

}}  // namespace

std::string_view openapi_text() {{
  static const std::string kText = joined({{
    {literal(text)}}});
  return kText;
}}

const std::map<std::string, std::string, std::less<>>& schemas() {{
  static const std::map<std::string, std::string, std::less<>> kSchemas{{
{entries}  }};
  return kSchemas;
}}

const std::map<std::string, std::vector<QueryWords>, std::less<>>& query_words() {{
  static const std::map<std::string, std::vector<QueryWords>, std::less<>> kQueryWords{{
{queries}  }};
  return kQueryWords;
}}

{fields_function("response_fields", document, response_schemas(document))}
}}  // namespace goakt::admin
''')


if __name__ == "__main__":
    if sys.argv[1] == "--goaktctl":
        write_for_goaktctl(*sys.argv[2:])
    else:
        main(*sys.argv[1:])

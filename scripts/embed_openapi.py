#!/usr/bin/env python3
"""embed_openapi.py OPENAPI.yaml OUT.cc: the document, its schemas and its query parameters as C++.

Each schema becomes a document of its own: what it refers to comes along under $defs. Of the query parameters,
those with a fixed set of values are included, so that the server checks what the document promises.
"""
import json
import pathlib
import sys

import yaml

PREFIX = "#/components/schemas/"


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


def literal(text):
    # Compilers need not take longer ones.
    pieces = [text[i:i + 12000] for i in range(0, len(text), 12000)] or [""]
    return ",\n    ".join('R"~~(' + piece + ')~~"' for piece in pieces)


def main(source, target):
    text = pathlib.Path(source).read_text()
    document = yaml.safe_load(text)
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

}}  // namespace goakt::admin
''')


if __name__ == "__main__":
    main(*sys.argv[1:])

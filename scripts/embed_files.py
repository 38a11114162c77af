#!/usr/bin/env python3
"""embed_files.py OUT.cc FUNCTION FOLDER FILE...: a C++ function that returns files of a folder; see base/formats/embedded_file.h."""
import pathlib
import sys


def literal(content):
    lines = ("".join(f"\\{byte:03o}" for byte in content[i:i + 64]) for i in range(0, len(content), 64))
    return '"' + '"\n        "'.join(lines) + '"'


def entry(folder, path):
    content = path.read_bytes()
    return f'      {{"{path.relative_to(folder)}",\n       {{{literal(content)}, {len(content)}}}}},\n'


def main(target, function, folder, *sources):
    namespace, _, name = function.rpartition("::")
    entries = "".join(entry(folder, pathlib.Path(source)) for source in sorted(sources))
    pathlib.Path(target).write_text(f'''#include "goakt/base/formats/embedded_file.h"

namespace {namespace} {{

EmbeddedFiles {name}();

EmbeddedFiles {name}() {{
  static constexpr EmbeddedFile kFiles[] = {{
{entries}  }};
  return kFiles;
}}

}}  // namespace {namespace}
''')


if __name__ == "__main__":
    main(*sys.argv[1:])

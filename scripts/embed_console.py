#!/usr/bin/env python3
"""embed_console.py OUT.cc FILE...: the built files of the web console as C++."""
import pathlib
import sys

TYPES = {
    ".css": "text/css; charset=utf-8",
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".svg": "image/svg+xml",
}


def literal(content):
    lines = ("".join(f"\\{byte:03o}" for byte in content[i:i + 64]) for i in range(0, len(content), 64))
    return "\n        ".join(f'"{line}"' for line in lines)


def entry(path):
    content = path.read_bytes()
    return f'      {{"{path.name}", "{TYPES[path.suffix]}",\n       {{{literal(content)}, {len(content)}}}}},\n'


def main(target, *sources):
    entries = "".join(entry(pathlib.Path(source)) for source in sources)
    pathlib.Path(target).write_text(f'''#include "goakt/server/admin/console/files.h"

namespace goakt::admin {{

std::span<const ConsoleFile> console_files() {{
  static constexpr ConsoleFile kFiles[] = {{
{entries}  }};
  return kFiles;
}}

}}  // namespace goakt::admin
''')


if __name__ == "__main__":
    main(*sys.argv[1:])

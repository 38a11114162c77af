#!/usr/bin/env python3
"""Compares the #include graph of lib/, discovery/, controlplane/ and cmd/ with docs/layers.txt.

A folder includes only what the table allows, and the table has no cycle. The headers of internal/ belong
to the folder above, whose other headers do not include them. After the line `shared FOLDER OTHERS`, the
folders below FOLDER and the OTHERS may use its internal headers too; a header that does so is internal itself.
A folder has at most MAX_MODULES modules, unless the table says `list PATH`.
"""

import collections
import fnmatch
import functools
import graphlib
import os
import re

from files import PRODUCT, finish, project_files, read

TABLE = "docs/layers.txt"
MAX_MODULES = 30
INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]((?:goakt|discovery|controlplane)/[^">]+)[">]', re.M)


class Table:
    def __init__(self, text):
        self.layers = {}  # folder, file or pattern -> its layer, which is named after the first folder of its line
        self.allowed = {}  # layer -> the layers named in its line
        self.shared = {}  # folder -> the folders that may use its internal headers
        self.lists = set()  # paths of folders that may have any number of modules
        for number, line in enumerate(text.splitlines(), 1):
            line = line.split("#")[0].strip()
            if not line:
                continue
            if line.startswith("shared "):
                self.shared[line.split()[1]] = line.split()[1:]
                continue
            if line.startswith("list "):
                self.lists.add(line.split()[1])
                continue
            if ":" not in line:
                raise SystemExit(f"{TABLE}:{number}: no colon")
            left, right = line.split(":")
            folders = left.split()
            self.layers.update(dict.fromkeys(folders, folders[0]))
            self.allowed[folders[0]] = right.split()
        for folder, others in self.allowed.items():
            for other in others:
                if other not in self.allowed:
                    raise SystemExit(f"{TABLE}: {folder} may know {other}, which begins no line")
        try:
            graphlib.TopologicalSorter(self.allowed).prepare()
        except graphlib.CycleError as error:
            raise SystemExit(f"{TABLE}: a cycle: {' -> '.join(error.args[1])}") from None

    @functools.cache
    def layer_of(self, place):
        """Returns the layer of a file or a folder, or None if the table has no line for it."""
        for pattern in (place, *self.layers):
            if pattern in self.layers and pattern.count("/") == place.count("/") and fnmatch.fnmatchcase(place, pattern):
                return self.layers[pattern]
        parent = os.path.dirname(place)
        return self.layer_of(parent) if parent.strip("/") else None

    @functools.cache
    def allows(self, source, target):
        return source == target or any(self.allows(other, target) for other in self.allowed[source])


def place_of(path):
    """Returns a path of the repository or of an #include line as the table would write it."""
    top, _, rest = path.removeprefix("lib/").partition("/")
    if top != "goakt":
        return f"//{path}"
    return rest if "/" in rest else f"./{rest}"


def is_below(place, folders):
    return any(f"{place}/".startswith(f"{folder}/") for folder in folders)


def check(files, table):
    """files: {path: text} -> list of complaints."""

    @functools.cache
    def owner_of(header):
        """Returns the folder that alone may include this header, or None if the header is not internal."""
        place = place_of(header)
        if "/internal/" in place:
            return place.split("/internal/")[0]
        included = INCLUDE.findall(files.get(f"lib/{header}", ""))
        return next((top for top, users in table.shared.items()
                     if is_below(place, users) and top in map(owner_of, included)), None)

    problems = []
    for path, text in files.items():
        place = place_of(path)
        source = table.layer_of(place)
        if source is None:
            problems.append(f"{path}: its folder has no line in {TABLE}")
            continue
        for match in INCLUDE.finditer(text):
            header = match.group(1)
            where = f"{path}:{text.count(chr(10), 0, match.start(1)) + 1}"
            target = table.layer_of(place_of(header))
            if target is None:
                problems.append(f"{where}: {header} is in a folder without a line in {TABLE}")
                continue
            if not table.allows(source, target):
                problems.append(f"{where}: {source} must not know {target} ({header})")
            owner = owner_of(header)
            if owner is None:
                continue
            is_owner = is_below(place, [owner]) and source == table.layer_of(owner)
            if not is_owner and not is_below(place, table.shared.get(owner, ())):
                problems.append(f"{where}: {header} belongs to {owner} alone")
            elif is_owner and path.endswith(".h") and "/internal/" not in path:
                problems.append(f"{where}: a public header includes {header}")
    return problems


def check_sizes(paths, table):
    """A module is a header with its source."""
    modules = collections.Counter(os.path.dirname(stem) for stem in {os.path.splitext(path)[0] for path in paths})
    return [f"{folder} has {count} modules; divide it, or join the smallest with their concepts"
            for folder, count in sorted(modules.items()) if count > MAX_MODULES and folder not in table.lists]


def main():
    table = Table(read(TABLE))
    files = {name: read(name) for name in project_files(".h", ".cc") if name.startswith(PRODUCT)}
    if not files:
        raise SystemExit("found no sources")
    problems = check(files, table) + check_sizes(files, table)
    if not problems:
        print(f"    {len(files)} files keep to {TABLE}")
    finish(problems)


if __name__ == "__main__":
    main()

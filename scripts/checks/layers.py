#!/usr/bin/env python3
"""Compares the #include graph of lib/, discovery/, controlplane/ and cmd/ with docs/layers.txt.

A folder includes only what the table allows, and the table has no cycle. The headers of internal/ belong
to the folder above, whose other headers do not include them. After the line `shared FOLDER`, the folders
below FOLDER may use its internal headers too; a header that does so is internal itself.
A folder has at most MAX_MODULES modules, unless the table says `list PATH`.
"""

import collections
import fnmatch
import graphlib
import os
import re

from files import PRODUCT, finish, project_files, read

TABLE = "docs/layers.txt"
MAX_MODULES = 30
INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]((?:goakt|discovery|controlplane)/[^">]+)[">]', re.M)


class Table:
    def __init__(self, text):
        self.allowed = {}  # folder -> folders named in its line
        self.shared = set()  # folders whose internal headers the folders below them may use
        self.lists = set()  # paths of folders that may have any number of modules
        for number, line in enumerate(text.splitlines(), 1):
            line = line.split("#")[0].strip()
            if not line:
                continue
            if line.startswith("shared "):
                self.shared.add(line.split()[1])
                continue
            if line.startswith("list "):
                self.lists.add(line.split()[1])
                continue
            if ":" not in line:
                raise SystemExit(f"{TABLE}:{number}: no colon")
            left, right = line.split(":")
            self.allowed[left.strip()] = right.split()
        for folder, others in self.allowed.items():
            for other in others:
                if other not in self.allowed:
                    raise SystemExit(f"{TABLE}: {folder} may know {other}, which has no line")
        try:
            graphlib.TopologicalSorter(self.allowed).prepare()
        except graphlib.CycleError as error:
            raise SystemExit(f"{TABLE}: a cycle: {' -> '.join(error.args[1])}") from None
        self._closures = {}

    def row(self, folder):
        """The line that is about this folder: its own, else the one whose pattern fits."""
        if folder in self.allowed:
            return folder
        return next((row for row in self.allowed if fnmatch.fnmatchcase(folder, row)), None)

    def reachable(self, row):
        if row not in self._closures:
            self._closures[row] = {row}
            for other in self.allowed[row]:
                self._closures[row] |= self.reachable(other)
        return self._closures[row]

    def allows(self, source, target):
        if source == target:
            return True
        row = self.row(source)
        reachable = self.reachable(row)
        return target in reachable or any(fnmatch.fnmatchcase(target, other) for other in
                                          reachable if other != row and "*" in other)


def folder_of(path, table):
    """lib/goakt/cluster/gossip/io/x.h or goakt/gossip/io/x.h -> gossip/io; discovery/etcd/x.h -> //discovery/etcd"""
    if path.startswith("lib/"):
        path = path[len("lib/"):]
    folder = os.path.dirname(path)
    if folder.startswith("goakt"):
        folder = folder[len("goakt"):].lstrip("/") or "."
    else:
        folder = "//" + "/".join(folder.split("/")[:2])
    while folder and not folder.startswith("//") and table.row(folder) is None:
        folder = os.path.dirname(folder)  # internal/ and other rooms of one folder
    return folder


def is_below(folder, top):
    return f"{folder}/".startswith(f"{top}/")


def owner_of(header, files, table):
    """The folder that alone may include this header, or None if the header is not internal."""
    if "/internal/" in header:
        return folder_of(header.split("/internal/")[0] + "/", table)
    folder = folder_of(header, table)
    for top in table.shared:
        if folder != top and is_below(folder, top):
            included = INCLUDE.findall(files.get(f"lib/{header}", ""))
            if any(owner_of(other, files, table) == top for other in included):
                return top
    return None


def check(files, table):
    """files: {path: text} -> list of complaints."""
    problems = []
    for path, text in files.items():
        source = folder_of(path, table)
        if not source or table.row(source) is None:
            problems.append(f"{path}: its folder has no line in {TABLE}")
            continue
        for match in INCLUDE.finditer(text):
            header = match.group(1)
            where = f"{path}:{text.count(chr(10), 0, match.start(1)) + 1}"
            target = folder_of(header, table)
            if not target or table.row(target) is None:
                problems.append(f"{where}: {header} is in a folder without a line in {TABLE}")
                continue
            if not table.allows(source, target):
                problems.append(f"{where}: {source} must not know {target} ({header})")
            owner = owner_of(header, files, table)
            if owner is None:
                continue
            if source != owner and not (owner in table.shared and is_below(source, owner)):
                problems.append(f"{where}: {header} belongs to {owner} alone")
            elif source == owner and path.endswith(".h") and "/internal/" not in path:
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

#!/usr/bin/env python3
"""Compares the headers of lib/goakt with the list of those that are installed.

An installed header includes only headers of its own group or of an earlier one, and exports with GOAKT_API. All other headers export
with GOAKT_INTERNAL_API.
"""

import re

from files import finish, project_files, read

LIST = "cmake/public-headers.txt"
FOLDER = "lib/goakt/"


def read_groups():
    """Returns {group: headers}, in the order of the list."""
    groups = {}
    for word in re.sub(r"#.*", "", read(LIST)).split():
        if word.endswith(":"):
            group = groups[word[:-1]] = []
        else:
            group.append(word)
    return groups


def check(files, groups):
    """files: {path below lib/goakt: text} -> list of complaints. Generated headers are not among the files."""
    problems = []
    installed = set()
    for group, names in groups.items():
        installed.update(names)
        for name in names:
            if name not in files:
                problems.append(f"{LIST}: {name} does not exist")
            problems += [f"{FOLDER}{name}: includes {other}, which {LIST} does not offer to {group}"
                         for other in re.findall(r'^#include ["<]goakt/(\S+)[">]', files.get(name, ""), re.M)
                         if other in files and other not in installed]
    for name, text in files.items():
        right, wrong = ("GOAKT_API", "GOAKT_INTERNAL_API") if name in installed else ("GOAKT_INTERNAL_API", "GOAKT_API")
        if wrong in re.sub(r"//.*|#define.*", "", text):
            problems.append(f"{FOLDER}{name}: use {right} instead of {wrong}, or change {LIST}")
    return problems


if __name__ == "__main__":
    finish(check({name.removeprefix(FOLDER): read(name) for name in project_files(".h", ".inc") if name.startswith(FOLDER)},
                 read_groups()))

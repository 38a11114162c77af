#!/usr/bin/env python3
"""Checks that every configuration key is read by some code, so that no setting is silently without effect."""

import re

from files import LIBRARIES, finish, project_files, read

KEYS = re.compile(r"lib/goakt/config/internal/\w+_keys\.cc")


def find_unread(table, code):
    """Returns the keys of the table that do not occur in the code."""
    entries = table.split("{.name = ")[1:]
    names = [re.match(r'"([^"]+)"', entry).group(1) for entry in entries]
    return [name for name in names if f'"{name}"' not in code]


def main():
    files = [name for name in project_files(".cc", ".h") if name.startswith(LIBRARIES)]
    tables = [name for name in files if KEYS.fullmatch(name)]
    code = "".join(read(name) for name in files if name not in tables)
    finish([f"{table}: no code reads {name}" for table in tables for name in find_unread(read(table), code)])


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Compiles every source and header of the project by itself.

Complete builds are unity builds: one compilation includes several sources, so an #include that is
missing in one of them goes unnoticed. This check reads the flags of each target from an existing
build (compile_commands.json) and runs the compiler on single files, without generating code.

    scripts/checks/compile_alone.py build/dev [PATTERN] [--locks]

With --locks it runs clang's thread-safety analysis instead (base/thread_annotations.h), with the
newest clang that is installed.
"""

import argparse
import concurrent.futures
import json
import os
import re
import shlex
import shutil
import subprocess
import sys

from files import ROOT, finish, project_files, read

INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
# Flags that only slow this check down, or that are about a unity build.
DROPPED = re.compile(r"-fsanitize=\S+|-O\S|-g\d?|-fno-omit-frame-pointer|-Wno-subobject-linkage|.*/ccache")


def flags(entry):
    """The compiler and its flags, without input and output."""
    words = shlex.split(entry["command"])
    kept, skip = [], False
    for word in words:
        if skip or word in ("-o", "-c"):
            skip = word == "-o"
            continue
        if word != entry["file"] and not DROPPED.fullmatch(word):
            kept.append(word)
    return [*kept, "-Wshadow", "-fsyntax-only"]


def with_clang(words):
    """The same compilation with clang, which warns of nothing but locks: g++ checks the rest."""
    clang = next((c for c in ("clang++-19", "clang++-16", "clang++") if shutil.which(c)), None)
    if clang is None:
        sys.exit("there is no clang++ (Debian: apt-get install clang-16)")
    kept = [word for word in words[1:] if not word.startswith("-W") and word != "-fno-semantic-interposition"]
    return [clang, *kept, "-fsized-deallocation", "-Wno-everything", "-Werror=thread-safety"]


def is_included_first(header):
    """Whether the header's own source begins with it, which proves the same."""
    source = header[:-2] + ".cc"
    first = INCLUDE.search(read(source)) if os.path.exists(os.path.join(ROOT, source)) else None
    return first is not None and header.endswith(first.group(1))


def compilations(build):
    """Yields each entry of compile_commands.json with the sources of the project that it compiles."""
    with open(os.path.join(build, "compile_commands.json"), encoding="utf-8") as file:
        entries = json.load(file)
    for entry in entries:
        sources = [entry["file"]]
        if "/Unity/" in entry["file"]:
            with open(entry["file"], encoding="utf-8") as unity:
                sources = INCLUDE.findall(unity.read())
        names = (os.path.relpath(source, ROOT) for source in sources)
        yield entry, [name for name in names if not name.startswith(("..", "build"))]


def lock_commands(build, pattern):
    """The analysis is about single functions, so it finds the same in a unity file, and much sooner."""
    found, seen = {}, set()
    for entry, names in compilations(build):
        wanted = {name for name in names if name.startswith("lib/") and re.search(pattern, name)}
        if not wanted <= seen:
            seen |= wanted
            found[entry["file"]] = (with_clang(flags(entry)), entry["directory"])
    return found


def commands(build, pattern):
    """{file of the project: (flags, folder)}; a header takes the flags of a source of its folder."""
    found, by_folder = {}, {}
    for entry, names in compilations(build):
        for name in names:
            found.setdefault(name, (flags(entry), entry["directory"]))
            by_folder.setdefault(os.path.dirname(name), found[name])
    for header in project_files(".h"):
        if header[:-2] + ".cc" in found and is_included_first(header):
            continue
        folder = os.path.dirname(header)
        while folder and folder not in by_folder:
            folder = os.path.dirname(folder)
        if folder:
            found[header] = by_folder[folder]
    return {name: command for name, command in found.items() if re.search(pattern, name)}


def compile_alone(name, command):
    words, folder = command
    # Compiled as a main file, a header would be warned about its #pragma once.
    text = f'#include "{os.path.join(ROOT, name)}"\n' if name.endswith(".h") else None
    source = ["-x", "c++", "-"] if text else [os.path.join(ROOT, name)]
    done = subprocess.run([*words, *source], cwd=folder, input=text, capture_output=True, text=True)
    return f"{name}:\n{done.stderr}" if done.returncode else None


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("build", help="a build folder with compile_commands.json")
    parser.add_argument("pattern", nargs="?", default="", help="regular expression for file names")
    parser.add_argument("--locks", action="store_true", help="clang's thread-safety analysis")
    options = parser.parse_args()
    files = (lock_commands if options.locks else commands)(os.path.abspath(options.build), options.pattern)
    if not files:
        sys.exit("no file of the project is compiled in that build")
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        problems = [p for p in pool.map(compile_alone, files, files.values()) if p]
    print(f"    {len(files)} files, {len(problems)} of them with errors")
    finish(problems)


if __name__ == "__main__":
    main()

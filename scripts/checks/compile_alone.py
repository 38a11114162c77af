#!/usr/bin/env python3
"""Compiles sources and headers of the project one by one.

Complete builds are unity builds: one compilation includes several sources, so an #include that is
missing in one of them goes unnoticed. This check reads the flags of each target from an existing
build (compile_commands.json) and runs the compiler on single files, without generating code.

    scripts/checks/compile_alone.py build/dev [PATTERN] [--changed [COMMIT]]

Files with similar includes share a precompiled header. It contains only headers that each of them
includes anyway, so it cannot hide a missing #include.

With --changed it checks only the files that have changed since the commit, and those that have lost
an indirect include. By default, that commit is where the branch has left origin/main. On main itself,
it is the last commit that is three hours older than HEAD.
"""

import argparse
import collections
import concurrent.futures
import functools
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile

from files import LIBRARIES, ROOT, finish, project_files, read

INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
# Flags that only slow this check down, or that are about a unity build.
DROPPED = re.compile(r"-fsanitize=\S+|-O\S|-g\d?|-fno-omit-frame-pointer|-Wno-subobject-linkage|-Winvalid-pch")
# How many files share a precompiled header. Precompiling costs as much as compiling two files.
MIN_BATCH, MAX_BATCH = 4, 20
# A clone of main cannot tell which commits are new, so it checks those of this many seconds before HEAD.
RECENT = 3 * 3600


def flags(entry):
    """The compiler and its flags, without input and output."""
    words = shlex.split(entry["command"])
    kept, skip = [], False
    for word in words:
        if skip or word in ("-o", "-c", "-include"):
            skip = word != "-c"
            continue
        if word != entry["file"] and not DROPPED.fullmatch(word):
            kept.append(word)
    return [*kept, "-Wshadow"]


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


def git(*words):
    """Returns the output of git, which is empty if it fails."""
    return subprocess.run(["git", *words], cwd=ROOT, capture_output=True, text=True).stdout


@functools.cache
def includes(name, commit=None):
    """What a file includes, directly or not, as operands of #include; by default in the working tree.

    Ends at the first macro or condition, because the includes after it may depend on it."""
    text = git("show", f"{commit}:{os.path.relpath(os.path.join(ROOT, name), ROOT)}") if commit else read(name)
    text = re.split(r"^#(?:define|if)", text, maxsplit=1, flags=re.M)[0]
    found = set(re.findall(r"^#include (<.+?>)", text, re.M))
    for header in INCLUDE.findall(text):
        folder = os.path.dirname(name)
        for base in (folder, os.path.dirname(folder), "lib", ""):
            path = os.path.normpath(os.path.join(ROOT, base, header))
            if os.path.isfile(path):
                found |= {f'"{path}"'} | includes(path, commit)
                break
    return found


def default_base():
    """Returns the commit that the changes are based on, or an empty string if that is unknown."""
    fork = git("merge-base", "HEAD", "origin/main").strip()
    if fork and fork != git("rev-parse", "HEAD").strip():
        return fork
    newest = int(git("log", "-1", "--format=%ct") or 0)
    return git("rev-list", "-1", "--first-parent", f"--before=@{newest - RECENT}", "HEAD").strip()


def changed_since(commit, files):
    """Returns the files that have changed, or that include a changed header which includes less than before."""
    changed = set(git("diff", "--name-only", "--no-renames", commit).split())
    changed |= set(git("ls-files", "--others", "--exclude-standard").split())
    return {name: command for name, command in files.items()
            if name in changed or not includes(name, commit) <= includes(name)}


def may_precede(name):
    """The headers that may be compiled ahead of a file. A source may stand in for its header."""
    header = os.path.splitext(name)[0] + ".h"
    stands_in = os.path.exists(os.path.join(ROOT, header)) and is_included_first(header)
    return includes(header if stands_in else name)


def batches(files):
    """Yields lists of files with the same macros and options, and similar includes."""
    headers = {name: may_precede(name) for name in files}
    uses = collections.Counter(header for name in files for header in headers[name])
    most_used = sorted(uses, key=lambda header: (-uses[header], header))
    groups = collections.defaultdict(list)
    for name in sorted(files, key=lambda name: [header not in headers[name] for header in most_used]):
        groups[tuple(word for word in files[name][0] if word.startswith(("-D", "-f", "-p")))].append(name)
    for names in groups.values():
        for start in range(0, len(names), MAX_BATCH):
            yield names[start : start + MAX_BATCH]


def compile_alone(name, command, options):
    words, folder = command
    # Compiled as a main file, a header would be warned about its #pragma once.
    text = f'#include "{os.path.join(ROOT, name)}"\n' if name.endswith(".h") else None
    source = ["-x", "c++", "-"] if text else [os.path.join(ROOT, name)]
    done = subprocess.run([*words, *options, "-fsyntax-only", *source], cwd=folder, input=text,
                          capture_output=True, text=True)
    return f"{name}:\n{done.stderr}" if done.returncode else None


def precompile(headers, command, path):
    """Returns the options that use the result, or none if it failed: the files then show the error."""
    words, folder = command
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(f"#include {header}\n" for header in sorted(headers))
    done = subprocess.run([*words, "-x", "c++-header", path], cwd=folder, capture_output=True)
    return [] if done.returncode else ["-include", path]


def compile_batch(files, names):
    with tempfile.TemporaryDirectory() as folder:
        options = []
        if len(names) >= MIN_BATCH:
            common = set.intersection(*map(may_precede, names))
            options = precompile(common, files[names[0]], os.path.join(folder, "common.h"))
        return [compile_alone(name, files[name], options) for name in names]


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("build", help="a build folder with compile_commands.json")
    parser.add_argument("pattern", nargs="?", default="", help="regular expression for file names")
    parser.add_argument("--changed", nargs="?", const="", metavar="COMMIT", help="only files affected since then")
    options = parser.parse_args()
    files = commands(os.path.abspath(options.build), options.pattern)
    if not files:
        sys.exit("no file of the project is compiled in that build")
    if options.changed and not git("rev-parse", "--verify", options.changed):
        sys.exit(f"{options.changed} is not a commit")
    if options.changed is not None and (base := options.changed or default_base()):
        print(f"    changes since {git('log', '-1', '--format=%h (%s)', base).strip()}", flush=True)
        files = changed_since(base, files)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = pool.map(functools.partial(compile_batch, files), batches(files))
        problems = [problem for batch in results for problem in batch if problem]
    print(f"    {len(files)} files, {len(problems)} of them with errors")
    finish(problems)


if __name__ == "__main__":
    main()

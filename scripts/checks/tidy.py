"""Runs clang-tidy on some files, with the flags of an existing build.

Nearly all of the time goes into the headers of libraries. So sources that the build compiles as one unit are examined as one text, and
a result is kept in the build folder until a file that it has read changes.
"""

import concurrent.futures
import functools
import hashlib
import json
import os
import re
import subprocess
import tempfile
import textwrap
from pathlib import Path
from typing import NamedTuple

from compile_alone import compilations, flags
from files import ROOT

CONFIG = os.path.join(ROOT, ".clang-tidy")
# The other flags are those of g++, which has sized deallocation by default and reports its own warnings. -H lists the included files.
MORE_FLAGS = ("-fsized-deallocation", "-w", "-H")
# The static analyzer then follows only calls of small functions. With its default, a source takes up to three times as long.
SHALLOW = ("-Xclang", "-analyzer-config", "-Xclang", "mode=shallow")
INCLUDED = re.compile(r"^\.+ (.*)\n", re.MULTILINE)
# The notes and excerpts that follow such a line belong to it.
FINDING = re.compile(r"^(?=\S+:\d+:\d+: (?:warning|error): )", re.MULTILINE)


class Command(NamedTuple):
    words: list[str]
    folder: str
    # Sources with the same one can be joined. It is empty for a file that the build does not compile.
    unit: str = ""


class Result(NamedTuple):
    inputs: list[str]
    digest: str
    output: str


def commands(build: Path) -> dict[str, Command]:
    """Returns the command for each source of the build, and that of its first source for each folder."""
    found: dict[str, Command] = {}
    for entry, names in compilations(build):
        for name in names:
            found.setdefault(name, Command(flags(entry), entry["directory"], entry["file"]))
            found.setdefault(os.path.dirname(name), Command(flags(entry), entry["directory"]))
    return found


def command_for(name: str, known: dict[str, Command]) -> Command:
    """A file that the build does not compile takes the command of the nearest folder, or else that of a program."""
    return next(known[key] for key in (name, *map(str, Path(name).parents), "cmd/goaktd") if key in known)


@functools.cache
def digest_of_file(path: str) -> bytes:
    return hashlib.sha256(Path(path).read_bytes()).digest() if os.path.isfile(path) else b"missing"


def digest_of(command: Command, inputs: list[str]) -> str:
    return hashlib.sha256(repr(command).encode() + b"".join(map(digest_of_file, inputs))).hexdigest()


def text_of(path: str) -> str:
    # As the main file, a header would be told that its using-declarations are unused. Sources need those checks, so they are not included.
    return f'#include "{path}"\n' if path.endswith(".h") else Path(path).read_text(encoding="utf-8") + "\n"


def in_sources(output: str, joined: str, texts: dict[str, str]) -> str:
    """Replaces each line number of the joined text by its source and the number there."""
    places = [f"{path}:{line + 1}:" for path, text in texts.items() for line in range(text.count("\n"))]
    return re.sub(rf"{re.escape(joined)}:(\d+):", lambda match: places[min(int(match[1]), len(places)) - 1], output)


def examine(program: str, names: list[str], command: Command, cache: Path) -> Result:
    """Reports on all files of the project that these include, so that a kept result does not depend on which are wanted."""
    entry = cache / f"{hashlib.sha256(repr(names).encode()).hexdigest()}.json"
    if entry.exists():
        kept = Result(*json.loads(entry.read_text(encoding="utf-8")))
        if kept.digest == digest_of(command, kept.inputs):
            return kept
    paths = [os.path.join(ROOT, name) for name in names]
    texts = {path: text_of(path) for path in paths}
    folders = [f"-iquote{folder}" for folder in sorted({os.path.dirname(path) for path in paths})]
    with tempfile.NamedTemporaryFile("w", suffix=".cc", encoding="utf-8") as joined:
        print(*texts.values(), sep="", end="", file=joined, flush=True)
        done = subprocess.run([program, "--quiet", f"--config-file={CONFIG}", "--header-filter=.*", "--warnings-as-errors=-*",
                               joined.name, "--", *command.words[1:], *folders, *MORE_FLAGS, *SHALLOW],
                              cwd=command.folder, capture_output=True, text=True, errors="replace", check=False)
    output = in_sources(done.stdout, joined.name, texts)
    included = {os.path.normpath(os.path.join(command.folder, each)) for each in INCLUDED.findall(done.stderr)}
    inputs = sorted({program, CONFIG, __file__, *paths, *included})
    if done.returncode != 0:
        # The cause, such as a missing header, may not be among the inputs. So this result is not kept.
        errors = [each for each in FINDING.split(output) if ": error: " in each.partition("\n")[0]]
        cause = textwrap.indent("".join(errors) + INCLUDED.sub("", done.stderr), "    ")
        return Result(inputs, "", f"{paths[0]}:1:1: error: clang-tidy cannot examine this file\n{cause}")
    result = Result(inputs, digest_of(command, inputs), output)
    entry.parent.mkdir(parents=True, exist_ok=True)
    draft = entry.with_suffix(f".{os.getpid()}")
    draft.write_text(json.dumps(result), encoding="utf-8")
    draft.replace(entry)
    return result


def findings(program: str, build: Path, names: list[str]) -> list[str]:
    """Returns what clang-tidy finds in these sources and headers, and nothing about the files that they include."""
    known = commands(build)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        def examine_all(some: list[str]) -> list[Result]:
            units: dict[str, list[str]] = {}
            for name in some:
                units.setdefault(command_for(name, known).unit or name, []).append(name)
            # The longest go first, so that none runs alone at the end.
            groups = sorted(units.values(), key=len, reverse=True)
            return list(pool.map(lambda group: examine(program, group, command_for(group[0], known), build / "tidy"), groups))

        results = examine_all([name for name in names if not name.endswith(".h")])
        covered = {os.path.relpath(path, ROOT) for result in results for path in result.inputs}
        results += examine_all([name for name in names if name not in covered])
    found = {finding.rstrip() for result in results for finding in FINDING.split(result.output) if finding}
    return sorted(finding for finding in found if os.path.relpath(finding.partition(":")[0], ROOT) in names)

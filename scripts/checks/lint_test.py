"""lint.py and the real linters, in a repository with planted errors."""
import json
import os
import shutil
import subprocess
import sys

import pytest

from support import build

pytestmark = pytest.mark.lint

LINTERS = build.SOURCE / "build/linters"
COPIED = (".clang-tidy", ".gitignore", "mypy.ini", "ruff.toml",
          *(f"scripts/checks/{name}.py" for name in ("lint", "tidy", "compile_alone", "files")))
TYPE_ERROR = "def size() -> int:\n    return 'large'\n"
# For the name of a file: its text, the linter that must object, and its rule.
PLANTED = {
    "lib/source.cc": ("int* from_source() { return 0; }\n", "clang-tidy-16", "modernize-use-nullptr"),
    "lib/header.h": ("#pragma once\ninline int* from_header() { return 0; }\n", "clang-tidy-16", "modernize-use-nullptr"),
    "tests/a_test.cc": ("int ratio(int a) {\n  int b = 0;\n  return a / b;\n}\n", "clang-tidy-16", "clang-analyzer-core.DivideZero"),
    "tests/test_a.py": ("import os\n", "ruff", "F401"),
    "scripts/python-program": ("#!/usr/bin/env python3\nimport sys\n", "ruff", "F401"),
    "scripts/typed.py": (TYPE_ERROR, "mypy", "return-value"),
    "bench/untyped.py": ("def double(number):\n    return 2 * number\n", "mypy", "no-untyped-def"),
    "scripts/library.sh": ("# shellcheck shell=sh\necho $1\n", "shellcheck", "SC2086"),
    "scripts/shell-program": ("#!/usr/bin/env bash\ncd /nowhere\n", "shellcheck", "SC2164"),
    "ui/src/View.tsx": ("export const View = (text: any) => <p>{text}</p>;\n", "eslint", "no-explicit-any"),
    "ui/tool.js": ("console.log(unknown);\n", "eslint", "no-undef")}


class Repository:
    """Its first commit has the tag `old`."""

    def __init__(self, folder, old_files=()):
        self.folder = folder
        for name in COPIED:
            self.write(name, (build.SOURCE / name).read_text(encoding="utf-8"))
        for name in old_files:
            self.write(name, PLANTED[name][0])
        source = f"{folder}/cmd/goaktd/main.cc"
        self.write("build/dev/compile_commands.json", json.dumps(
            [{"directory": f"{folder}/build/dev", "file": source, "command": f"c++ -I{folder}/lib -std=c++20 -o main.o -c {source}"}]))
        self.git("init")
        self.commit()
        self.git("tag", "old")

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text, encoding="utf-8")

    def git(self, *words):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *words], cwd=self.folder,
                                       env={"PATH": os.environ["PATH"]}, text=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message=change")


def lint(folder, since="old", linters=LINTERS, **process):
    """Returns the linters that have failed, and the output."""
    done = subprocess.run([sys.executable, "scripts/checks/lint.py", "build/dev", f"--since={since}", f"--linters={linters}"], cwd=folder,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, **process)
    failed = [line.split()[0].rstrip(":") for line in done.stdout.splitlines() if ": FAILED" in line]
    assert done.returncode == (1 if failed or done.stdout.startswith("error: ") else 0), done.stdout
    return failed, done.stdout


def passes(folder):
    failed, output = lint(folder)
    assert not failed and output.count(": ok") == 5, output
    return True


@pytest.mark.parametrize("name", PLANTED)
def test_an_error_in_a_new_file_fails_the_check(tmp_path, name):
    text, linter, rule = PLANTED[name]
    Repository(tmp_path).write(name, text)
    failed, output = lint(tmp_path)
    assert failed == [linter] and name in output and rule in output, output


def test_a_finding_in_the_second_source_of_a_unit_has_its_own_line(tmp_path):
    repository = Repository(tmp_path)
    repository.write("lib/first.cc", "int first() {\n  return 1;\n}\n")
    repository.write("lib/second.cc", "// A comment.\n" + PLANTED["lib/source.cc"][0])
    unit = "build/dev/Unity/unity_0.cxx"
    repository.write(unit, "".join(f'#include "{tmp_path}/lib/{name}.cc"\n' for name in ("first", "second")))
    repository.write("build/dev/compile_commands.json", json.dumps(
        [{"directory": f"{tmp_path}/build/dev", "file": f"{tmp_path}/{unit}", "command": "c++ -std=c++20"}]))
    failed, output = lint(tmp_path)
    assert failed == ["clang-tidy-16"] and "lib/second.cc:2:" in output and "lib/first.cc:" not in output, output


def test_a_new_file_stays_new_when_it_is_committed_and_moved(tmp_path):
    repository = Repository(tmp_path)
    repository.write("first.sh", "#!/bin/sh\necho $1\n")
    repository.commit()
    assert lint(tmp_path)[0] == ["shellcheck"]
    repository.git("mv", "first.sh", "second.sh")
    repository.commit()
    assert lint(tmp_path)[0] == ["shellcheck"]


def test_an_old_file_stays_old_when_it_is_moved_and_rewritten(tmp_path):
    repository = Repository(tmp_path, PLANTED)
    assert passes(tmp_path)
    moved = {name: name.replace("/", "/moved_", 1) for name in PLANTED}
    for name, target in moved.items():
        os.renames(tmp_path / name, tmp_path / target)
    status = repository.git("status", "--porcelain")
    assert passes(tmp_path) and repository.git("status", "--porcelain") == status
    repository.commit()
    assert passes(tmp_path)
    repository.write(moved["scripts/typed.py"], "import json\n" * 20)
    repository.commit()
    assert passes(tmp_path)


def test_new_files_may_use_old_ones_and_a_test_needs_no_types(tmp_path):
    repository = Repository(tmp_path, PLANTED)
    repository.write("lib/user.cc", '#include "header.h"\nint* use() { return from_header(); }\n')
    repository.write("scripts/user.py", "import typed\n\nSIZE: int = typed.size()\n")
    repository.write("tests/test_b.py", TYPE_ERROR)
    assert passes(tmp_path)


def test_a_kept_result_of_clang_tidy_ends_with_a_change_of_an_included_file(tmp_path):
    repository = Repository(tmp_path)
    repository.write("lib/user.cc", '#include "header.h"\n')
    failed, output = lint(tmp_path)
    assert failed == ["clang-tidy-16"] and "'header.h' file not found" in output
    repository.write("lib/header.h", "#pragma once\n")
    assert passes(tmp_path)
    repository.write("lib/header.h", PLANTED["lib/header.h"][0])
    for _ in ("examined", "kept"):
        failed, output = lint(tmp_path)
        assert failed == ["clang-tidy-16"] and output.count("lib/header.h:2:") == 1


def test_a_missing_linter_fails_the_check_even_without_a_new_file(tmp_path):
    Repository(tmp_path / "repository")
    (tmp_path / "git").symlink_to(shutil.which("git"))
    failed, output = lint(tmp_path / "repository", linters=tmp_path, env={"PATH": str(tmp_path)})
    assert failed == ["ruff", "mypy", "shellcheck", "eslint", "clang-tidy-16"] and output.count("is not installed") == 5


def test_a_shallow_clone_is_told_how_to_get_the_history(tmp_path):
    repository = Repository(tmp_path / "origin")
    repository.commit()
    repository.git("clone", "--depth=1", f"file://{repository.folder}", tmp_path / "clone")
    _, output = lint(tmp_path / "clone", since=repository.git("rev-parse", "old").strip())
    assert output.startswith("error: the history does not reach") and "git fetch --unshallow" in output

"""The selections of scripts/test keep to their budgets, and a full run can be resumed."""
import re
import shutil
import subprocess

import pytest

from support import build, parts
from test_parts import Part, due_parts, exceeded_budgets, read_parts

# Each takes ten minutes.
A, B, C = (Part(name, "full", 0, 0, 600) for name in "abc")


def passed(when, commit="old"):
    return {"result": "passed", "commit": commit, "time": when}


def test_the_table_has_every_part_that_a_test_can_belong_to():
    script = (build.SOURCE / "scripts/test").read_text()
    assert set(re.findall(r"--part=([\w-]+)", script)) == parts.ALL
    assert set(re.findall(r"^(?:build|test)_([\w-]+)\(\)", script, re.M)) == {part.name for part in read_parts()}
    assert {part.selection for part in read_parts()} == {"demo", "default", "ci", "full"}


@pytest.mark.parametrize("part, commands", [
    (Part("a", "default", 400, 400, 0), ["scripts/test after the demo"]),
    (Part("a", "ci", 6000, 0, 0), [".ci/run"]),
    (Part("a", "ci", 0, 0, 2000), [".ci/run with a warm compiler cache"]),
    (Part("a", "full", 9000, 9000, 9000), []),
])
def test_a_selection_over_its_budget_is_refused(part, commands):
    assert [re.search(": (.*) takes", problem)[1] for problem in exceeded_budgets([part])] == commands


def test_the_oldest_passes_that_fit_are_due():
    results = {"a": passed(2), "b": passed(1)}
    assert due_parts([A, B, C], results, "new", 25) == [B, C]
    assert due_parts([A, B, C], results, "new", 1) == [C]


def test_a_part_that_keeps_failing_lets_the_others_run():
    assert due_parts([A, B], {"a": {**passed(2), "result": "failed"}, "b": passed(1)}, "new", 10) == [B]


def test_a_part_is_charged_with_the_build_that_it_needs():
    base, user = Part("base", "full", 6000, 0, 0), Part("user", "full", 0, 0, 1, "base")
    assert due_parts([A, base, user], {}, "new", 20) == [A]


def test_a_pass_with_uncommitted_changes_does_not_count_for_later_ones():
    assert due_parts([A], {"a": passed(1, "new+")}, "new+", 60) == [A]


@pytest.fixture
def run(tmp_path):
    """Runs scripts/test in a repository with two parts, of which `site` fails until build/mended exists."""
    scripts = tmp_path / "scripts"
    scripts.mkdir()
    for name in "test", "lib.sh", "test_parts.py", "test_summary.py":
        shutil.copy(build.SOURCE / "scripts" / name, scripts)
    (scripts / "test-parts.txt").write_text("check default 0 1 1 - - first\nsite full 0 1 1 - - second\n")
    (tmp_path / "bin").mkdir()
    programs = {"scripts/check": "true", "scripts/docs": "test -e build/mended", "bin/git": "[ $1 = status ] || echo 1234abcd"}
    for name, body in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / name).chmod(0o755)
    return lambda *words: subprocess.run([scripts / "test", *words], capture_output=True, text=True, check=False,
                                         env={"PATH": f"{tmp_path}/bin:/usr/bin:/bin", "HOME": str(tmp_path), "GOAKT_NO_INSTALL": "1"})


def test_a_resumed_run_repeats_only_what_has_not_passed(run, tmp_path):
    def status():
        return [line.split()[2:4] for line in run("full", "--status").stdout.splitlines()[1:]]

    assert run("full").returncode == 1
    assert status() == [["1234abcd", "passed"], ["1234abcd", "failed"]]
    (tmp_path / "build/mended").touch()
    resumed = run("full", "--resume")
    assert (resumed.returncode, re.findall("==> (check|site)", resumed.stdout)) == (0, ["site"])
    assert status() == 2 * [["1234abcd", "passed"]]
    assert "all parts have passed" in run("full", "--resume").stdout


@pytest.mark.parametrize("words", ["chek", "ci --resume", "full --minutes 5", "full --resume --minutes 0", "full --resume --minutes x"])
def test_wrong_arguments_run_nothing(run, words):
    result = run(*words.split())
    assert (result.returncode, result.stdout) == (1, "")
    assert result.stderr.startswith("error: ")

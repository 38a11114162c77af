"""The end of the output of scripts/test says what has failed, and why."""
import pathlib
import subprocess
import sys

SUMMARY = pathlib.Path(__file__).parent.parent / "test_summary.py"
PASSED = '<testcase name="good"/>'
SKIPPED = '<testcase name="absent"><skipped type="pytest.skip" message="not with sanitizers"/></testcase>'


def summarize(folder, cases, *failed_parts):
    (folder / "asan.pytest.xml").write_text(f"<testsuite>{cases}</testsuite>")
    result = subprocess.run([sys.executable, SUMMARY, folder, "asan", "--failed", *failed_parts], capture_output=True, text=True)
    return result.returncode, [row.strip() for row in result.stdout.splitlines()]


def test_the_summary_succeeds_without_failures(tmp_path):
    status, rows = summarize(tmp_path, PASSED + SKIPPED)
    assert (status, rows[-1]) == (0, "1 passed, 0 failed, 1 skipped")


def test_an_unexpected_skip_is_a_failure(tmp_path):
    status, rows = summarize(tmp_path, PASSED + SKIPPED.replace("not with sanitizers", "no server"))
    assert (status, rows[-1]) == (1, "1 passed, 1 failed, 0 skipped")
    assert "skipped unexpectedly: no server" in rows


def test_the_summary_ends_with_each_failure_and_its_cause(tmp_path):
    (tmp_path / "programs.log").write_text("ld terminated with signal 6\n")
    failed = '<testcase name="bad"><failure>assert 1 == 2</failure></testcase>'
    status, rows = summarize(tmp_path, PASSED + SKIPPED + failed, "programs", "asan")
    assert status == 1
    assert rows[-8:] == ["output of bad (asan.pytest):", "assert 1 == 2",
                         "output of the part programs:", "ld terminated with signal 6",
                         "FAILED:", "bad (asan.pytest)", "the part programs",
                         "1 passed, 2 failed, 1 skipped"]

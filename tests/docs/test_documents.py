"""Runs the console sessions of the documentation, and checks all other commands in it against --help."""
import re
import subprocess
import sys

import pytest

from support import build

DOCUMENTS = sorted(str(path.relative_to(build.SOURCE)) for pattern in (
    "README.md", "docs/*.md", "docs/actors/*.md", "docs/applications/*.md", "docs/recipes/*.md",
    "docs/guides/*.md", "docs/kubernetes/*.md", "docs/reference/operations/*.md", "docs/reference/*.md", "docs/releases/migrating-*.md",
    "docs/tutorial")
    for path in build.SOURCE.glob(pattern))

WRONG = r"""
```console
$ echo one
two
$ echo one; echo two
one
$ echo one
$ false
$ echo one
one
two
$ printf 'a\nb\n'
...
c
```

Neither `goaktctl schedule lst` nor `goaktctl ls --kin x` nor `goaktd --admin.lsten x` is spelled well.

```console
$ sh -c 'echo also; exit 3'
also
$ echo $?
3
$ printf 'a\nb\nc   d\n'
...
c d
```
"""


def run(document):
    return subprocess.run([sys.executable, "tests/docs/run.py", "--bin", build.goaktd().parent, document], cwd=build.SOURCE,
                          stdout=subprocess.PIPE, text=True, check=False)


@pytest.mark.slow
@pytest.mark.parametrize("document", DOCUMENTS)
def test_document(document):
    result = run(document)
    if result.returncode != 0:
        pytest.fail(result.stdout, pytrace=False)


def test_each_error_in_a_document_is_reported(folder):
    (folder / "wrong.md").write_text(WRONG, encoding="utf-8")
    result = run(folder / "wrong.md")
    assert result.returncode == 1
    assert re.search(r"^9 commands run, .* 3 others .*, 9 failed$", result.stdout, re.MULTILINE)


def test_a_diff_changes_the_file_of_an_earlier_page(folder):
    (folder / "1.md").write_text("```text file=x\na\n\nb\na\n```\n", encoding="utf-8")
    (folder / "2.md").write_text("```diff file=x\n a\n\n+c\n@@\n-b\n```\n```console\n$ cat x\na\n\nc\na\n```\n", encoding="utf-8")
    assert run(folder).returncode == 0
    for misplaced in ("-a", "-b"):  # twice and never in the file
        (folder / "3.md").write_text(f"```diff file=x\n{misplaced}\n```\n", encoding="utf-8")
        assert run(folder).returncode == 1


def test_the_quick_start_quotes_the_starter():
    (quoted,) = re.findall(r"```cpp\n(.*?)```", (build.SOURCE / "docs/quick-start.md").read_text(encoding="utf-8"), re.S)
    assert quoted in (build.SOURCE / "starter/greeter.h").read_text(encoding="utf-8")

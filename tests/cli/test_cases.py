"""Runs each *.txt file of this folder against its own node. support/cli_cases.py describes their format."""
import pytest

from support import build, cli_cases
from support.shell import Shell, has_terminals
from support.waiting import DEADLINE


def run_cases(shell, path, cases):
    """Runs all cases, also after one has failed."""
    failures = []
    for case in cases:
        if case.terminal is None:
            result = shell.run(case.command, "".join(line + "\n" for line in case.stdin))
        else:
            result = shell.run_on_terminal(case.command, case.terminal)
        if problems := cli_cases.check(case, result):
            failures.append(f"{path}:{case.number}: $ {case.command}\n  " + "\n  ".join(problems)
                            + f"\n  -- stdout\n{result.stdout}  -- stderr\n{result.stderr}")
    if failures:
        pytest.fail("\n".join(failures), pytrace=False)


def runs():
    """Some containers have no pseudo-terminals, so the commands that need one are only in a second run of their file."""
    for path in cli_cases.FILES:
        yield pytest.param(path, False, id=path.stem)
        if any(case.terminal is not None for case in cli_cases.parse(path)[-1]):
            yield pytest.param(path, True, id=f"{path.stem}-terminal", marks=pytest.mark.privileged)


@pytest.mark.parametrize("path, with_terminal", runs())
def test_file(folder, path, with_terminal):
    if with_terminal and not has_terminals():
        pytest.skip("requires a pseudo-terminal; mount devpts on /dev/pts")
    flags, files, before, cases = cli_cases.parse(path)
    plugins = build.plugin("cli_plugin").parent
    shell = Shell(folder, BIN=build.goaktctl().parent, DIR=folder, PLUGINS=plugins, SOURCE=build.SOURCE)
    for name, lines in files.items():
        (folder / name).write_text("\n".join(lines) + "\n", encoding="utf-8")
    for command in before:
        result = shell.run(command)
        assert result.returncode == 0, result.stderr
    possible = cases if with_terminal else [case for case in cases if case.terminal is None]
    if flags == ["none"]:
        run_cases(shell, path, possible)
    else:
        with shell.node(*(flag.replace("$PLUGINS", str(plugins)).replace("$DIR", str(folder)) for flag in flags)) as node:
            run_cases(shell, path, possible)
            node.terminate()
            assert node.wait(DEADLINE) == 0

"""Checks that every command of goaktctl has test cases and returns the common exit codes.

The commands are taken from the program, so that a new command without cases fails this test.

The data files must contain, for each command, a case with a table, one with JSON, and one for each exit
code that only this command documents. This file tests the common exit codes with the first example of
the command: 2 for an unknown flag, 5 for a wrong token, 6 for an unreachable node, 7 for a timeout.
"""
import collections
import re
import socket

import pytest

from support import build, cli_cases
from support.cli_help import Tree
from support.shell import Shell

TREE = Tree(build.goaktctl())
OF_EVERY_CALL = {0, 2, 5, 6, 7}
# Formats and exit codes for which there cannot be a case, and why.
NOT_SHOWN = {
    "help": {"json"},              # prints text only
    "completion": {"json"},
    "debug stacks": {13},          # platforms without stack traces
    "send": {4, 12},               # 4: the actor stops during the request; 12: integration/test_commits.py
    "schedule pause": {4},         # 4: it fires for the last time during the request
    "schedule resume": {4},
    "deadletter replay": {3, 8},   # an unknown id is a failed item: 9 or 10; 8: it ends too soon
    "state backup": {8},           # ends too soon
    "state erase": {8},
    "state prune": {4, 8, 9},      # 4: integration/test_standby_datacenter.py; 9: the database fails meanwhile
    "state reassign": {4},         # integration/test_standby_datacenter.py
    "mailbox list": {13},          # a queue of the application
    "mailbox purge": {13},
    "data list": {10},             # needs a member that does not respond
    "node ping": {13},             # nodes that run GoAkt (Go)
    "node set": {4},
    "projection reset": {4},       # needs expired events: integration/test_projections.py
    "quarantine list": {"table"},
    "quarantine release": {10, "json", "table"},  # needs a crash: integration/test_crashing_actors.py
    "cluster check": {13},         # needs a node that has not joined its cluster yet
    "cluster roll": {1, 4, 8, 9, 10, 11, 15},  # needs a cluster: integration/test_roll.py
    "cordon": {4, 10},             # need a cluster: integration/test_drain.py and test_failed_members.py
    "uncordon": {4, 10},
    "apply": {9},                  # an operator stops an actor during the wait: integration/test_apply.py
    "activate": {4},               # no member of a cluster may run it
    **{f"context {verb}": {"json", "table"}  # without a format, they print a message to stderr only
       for verb in ("use", "set", "rename", "remove")},
}
# Commands that treat some errors as results.
OTHER_ENDS = {
    "metrics": {5},      # requires no authentication
    "health": {5},
    "wait": {5, 6, 7},   # waits until the node responds
}


def form_of(words):
    form = next((after for flag, after in zip(words, words[1:]) if flag in ("-o", "--output")), "table")
    if "--jq" in words or form in ("json", "ndjson"):
        return "json"
    return "table" if form in ("table", "wide") else form


def shown(tree, files):
    """Returns for each command what the data files cover: "table", "json" and exit codes."""
    result = {path: set() for path in tree.commands}
    for file in files:
        for case in cli_cases.parse(file)[3]:
            called = tree.called_by(case.command)
            patterns = [line for line in case.out or []] + [p for _, p in case.patterns]
            printed = {int(code) for p in patterns for code in re.findall(r"exit \(?(\d+)", p)}
            for path, words in called:
                marks = result[path]
                marks |= printed
                asserted = case.out is not None or any(s == "out" for s, _ in case.patterns)
                if asserted:
                    marks.add(form_of(words))
            if called:
                result[called[-1][0]].add(case.exit)
    return result


def missing_cases(tree, files):
    problems = []
    for path, marks in shown(tree, files).items():
        command = tree.commands[path]
        # On a node that runs alone, commands for clusters only fail.
        wanted = {"table", "json"} if 13 not in command.exits else set()
        wanted |= command.exits - OF_EVERY_CALL
        wanted -= NOT_SHOWN.get(path, set())
        if lacks := sorted(map(str, wanted - marks)):
            problems.append(f"{path}: no case in tests/cli/*.txt for {', '.join(lacks)}")
    return problems


def test_the_files_have_cases_for_every_command():
    problems = missing_cases(TREE, cli_cases.FILES)
    assert not problems, "\n".join(problems)


@pytest.mark.long
@pytest.mark.parametrize("path", TREE.commands)
def test_common_exit_codes(folder, path):
    """Runs the first example of the command in situations that cause the common exit codes."""
    command = TREE.commands[path]
    example = next((each for each in command.examples if each.startswith("goaktctl ")), None)
    assert example, "its help has no example"
    shell = Shell(folder, GOAKTCTL_YES="1")
    (folder / "rules.yaml").write_text("revision: 0\n")
    (folder / "actors.yaml").write_text("actors: []\n")
    # The listener accepts connections but never responds.
    with shell.node("--admin.rate=0"), socket.create_server(("127.0.0.1", 0)) as silent:
        for code, flags, variables in (
                (2, "--no-such-flag", {}),
                (5, "", {"GOAKTCTL_ENDPOINTS": shell.environment["HTTP"], "GOAKTCTL_TOKEN": "wrong"}),
                (6, "--retries 0", {"GOAKTCTL_ENDPOINTS": f"unix://{folder}/nobody.sock"}),
                (7, "--retries 0 --timeout 50ms", {"GOAKTCTL_ENDPOINTS": f"http://127.0.0.1:{silent.getsockname()[1]}"})):
            if code in command.exits - OTHER_ENDS.get(path, set()):
                line = example.split(" | ")[0].replace("goaktctl ", f"goaktctl {flags} ", 1)
                result = shell.run(line, **variables)
                assert result.returncode == code, f"{line}\n{result.stderr}"
                assert "goaktctl: " in result.stderr or '"code":' in result.stderr, f"no error message: {line}"


def test_the_help_names_all_commands_on_one_screen(folder):
    lines = Shell(folder).run("goaktctl --help").stdout.splitlines()
    listed = [word for line in lines if (row := re.match(r"  (\w+(, \w+)*)   ", line)) for word in row[1].split(", ")]
    assert sorted(listed) == sorted({path.split()[0] for path in TREE.commands})
    assert len(lines) <= 36 and max(map(len, lines)) <= 100


@pytest.mark.parametrize("path", [path for path, command in TREE.commands.items() if re.search("POST|PUT|DELETE", command.calls)])
def test_the_help_of_a_command_that_asks_for_confirmation_says_how_to_give_it(folder, path):
    shell = Shell(folder, GOAKTCTL_ENDPOINTS=f"unix://{folder}/nobody.sock")
    examples = [each.replace("goaktctl ", "goaktctl --retries 0 ") for each in TREE.commands[path].examples if "|" not in each]
    if any("Confirmation requires" in shell.run(each).stderr for each in examples):
        assert "-y, --yes" in shell.run(f"goaktctl {path} --help").stdout


def test_a_flag_takes_the_same_type_of_value_in_all_commands(folder):
    takes = collections.defaultdict(set)
    for flag, value in re.findall(r"^\| `(?:-\w, ?)?(--[\w-]+) ?(\w*)", Shell(folder).run("goaktctl __docs").stdout, re.M):
        takes[flag].add("nothing" if not value else "a duration" if value == "DURATION" else "a value")
    assert {flag: types for flag, types in takes.items() if len(types) > 1} == {}

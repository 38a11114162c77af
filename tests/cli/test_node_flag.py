"""Checks that no command ignores --node. The commands and their examples are taken from the program."""
import re
import subprocess

import pytest

from support import build
from support.cli_help import Tree
from support.cluster import Cluster, wait_for_members
from support.shell import Shell
from support.waiting import DEADLINE

TREE = Tree(build.goaktctl())
REFUSAL = "--node cannot be used"
# Commands whose examples all take arguments from another command.
EXAMPLES = {"reinstate": ["goaktctl reinstate order-7"]}


def calls(command):
    """Returns the examples that begin with the command, up to the first pipe or redirection."""
    lines = [re.split(r" [|>] ", example)[0] for example in EXAMPLES.get(command.path, command.examples)]
    return [line for line in lines if line.startswith("goaktctl ") and "--node " not in line
            and [path for path, _ in TREE.called_by(line)[-1:]] == [command.path]]


def run(shell, call, node):
    return subprocess.run(["bash", "-c", "exec " + call.replace("goaktctl ", f"goaktctl --node {node} --retries 0 ", 1)],
                          cwd=shell.folder, env=shell.environment, text=True, stdin=subprocess.DEVNULL, capture_output=True,
                          timeout=DEADLINE, check=False)


@pytest.mark.long
@pytest.mark.parametrize("state", ["unknown", "stopped"])
def test_every_command_fails_for_a_node_that_is_not_there_or_refuses_the_flag(folder, state):
    """The endpoint is healthy, so a command that ignored the flag would succeed or fail for another reason."""
    cluster = Cluster(folder, 2)
    with cluster.start(0) as first, cluster.start(1) as second:
        cluster.settled()
        second.stop()
        wait_for_members(first, [cluster.id(0)])
        node = "nowhere" if state == "unknown" else cluster.id(1)
        shell = Shell(first.folder, GOAKTCTL_YES="1")
        ignoring = []
        for command in TREE.commands.values():
            assert calls(command), f"{command.path} has no example to run"
            for call in calls(command):
                # It waits for a node that is unreachable, and then says why.
                result = run(shell, call + " --wait-timeout 100ms" * (command.path == "wait"), node)
                is_refused = result.returncode == 2 and REFUSAL in result.stderr
                is_honoured = result.returncode not in (0, 2) and node in result.stderr
                if not is_refused and not is_honoured:
                    ignoring.append(f"{call}: exit code {result.returncode}: {result.stderr}")
        assert not ignoring, "\n".join(ignoring)

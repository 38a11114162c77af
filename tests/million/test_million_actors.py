"""A node with a million actors, listed and drawn by goaktctl: all of them, once each, in bounded memory.

unit.server.admin does the same with thirty thousand actors in every build.
"""
import json
import subprocess

import pytest

from support import build
from support.api import REQUEST_TIMEOUT_MS
from support.node import Node

pytestmark = pytest.mark.release

COUNT = 1_000_000
MOST_MEMORY = 64  # MiB, of goaktctl


def listing(node):
    """Returns the names of all actors, and the peak memory of goaktctl in MiB."""
    names, peak = [], 0
    with subprocess.Popen([build.goaktctl(), "ls", "--all", "-o", "name"], env=node.environment, stdout=subprocess.PIPE,
                          text=True) as process:
        # The peak that wait4() reports would include the memory of pytest, from which the process was forked.
        while lines := process.stdout.readlines(16384):
            names += [line for line in lines if line != "actor/one\n"]
            with open(f"/proc/{process.pid}/status", encoding="utf-8") as status:
                peak = next((int(line.split()[1]) / 1024 for line in status if line.startswith("VmHWM:")), peak)
    assert process.returncode == 0
    return names, peak


def test_a_million_actors_are_listed_in_bounded_memory(folder):
    with Node(folder, "--demo.kinds=true", "--system.passivation-timeout=1h") as node:
        def document(*words):
            return json.JSONDecoder().raw_decode(node.ctl(*words, "-o", "json", "--timeout", f"{REQUEST_TIMEOUT_MS}ms"))[0]

        node.ready().ctl("spawn", "one", "--kind", "demo.tree", "--long-lived")
        subprocess.run([build.goaktctl(), "ask", "one", "--int", str(COUNT), "--ask-timeout", "5m"], env=node.environment, check=True)
        names, megabytes = listing(node)
        assert (len(names), len(set(names))) == (COUNT, COUNT)
        assert 0 < megabytes < MOST_MEMORY
        tree = document("tree", "one", "--depth", "2")["root"]["children"][0]
        assert (len(tree["children"]), tree["more"]) == (20, COUNT - 20)
        assert len(document("top", "--once", "--limit", "5")["items"]) == 5
        assert document("ls", "-l", "metrics.mailbox>0", "--limit", "10")["items"] == []

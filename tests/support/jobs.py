"""The daily work of an operator and two failures, for clusters on unusual networks."""
import json

from support.actors import actors_of, ask_while_relocated, wait_until_relocated
from support.cluster import CRASH_DETECTION, members, wait_for_members
from support.findings import check_says, check_says_healthy
from support.waiting import eventually

# What the nodes need besides the settings of their network.
FLAGS = ("--demo.kinds=true", "--cluster.split-brain.stable-after=2s")


def operate_and_break(nodes, ids, host):
    """Does an operator's five jobs, cuts the third node off until the others have taken over, and kills the second.

    `nodes` are three nodes with FLAGS, and `ids` their ids. `host` has unplug() and plug_in(), which affect only the third node.
    """
    first, second, third = nodes
    names = ["a0", "a1", "a2"]

    def settle():
        for node in nodes:
            node.ctl("wait", "cluster", "--for", "settled", "--stable", "200ms")

    def add(node, name):
        return int(node.ctl("ask", name, "--int", "1", "--jq", ".message"))

    # List the members.
    for node in nodes:
        wait_for_members(node.ready(), ids)
    settle()

    # Send messages, and look inside, from each node to each node.
    for name, member in zip(names, ids):
        first.ctl("spawn", name, "--kind", "demo.counter", "--node", member)
    for count, node in enumerate(nodes, 1):
        assert [add(node, name) for name in names] == [count] * 3
        assert [json.loads(node.ctl("get", name, "-o", "json"))["node"] for name in names] == ids

    # Drain a node.
    first.ctl("drain", ids[1], "--to", ids[0], "--yes")
    assert sorted(actors_of(first)) == ["a0", "a1"]
    assert add(third, "a1") == 4, "the actor has kept its state"
    third.ctl("uncordon", ids[1])
    for node in nodes:
        wait_for_members(node, ids)

    # Change the placement.
    third.ctl("move", "a1", "--to", ids[1], "--yes")
    first.ctl("placement", "pin", "pinned", ids[1])
    first.ctl("spawn", "pinned", "--kind", "demo.counter")
    assert sorted(actors_of(second)) == ["a1", "pinned"]
    first.ctl("placement", "unpin", "pinned")
    check_says_healthy(*nodes)

    host.unplug()
    eventually("the majority continues alone", lambda: set(members(first)) == set(ids[:2]), CRASH_DETECTION)
    wait_until_relocated(first, names, ids[:2])
    check_says(third, {"paused": ""})
    host.plug_in()
    for node in nodes:
        eventually("the members meet again", lambda node=node: set(members(node)) == set(ids), CRASH_DETECTION)
        wait_for_members(node, ids)
    settle()
    eventually("the minority has stopped its actors", lambda: actors_of(third) == [])
    eventually("the minority reaches the actors", lambda: all(add(third, name) for name in names))

    second.kill()
    for node in (first, third):
        eventually("the crash is detected", lambda node=node: ids[1] not in members(node), CRASH_DETECTION)
    wait_until_relocated(first, [*names, "pinned"], [ids[0], ids[2]])
    assert ask_while_relocated(third, "pinned")

"""Tests tells and death watch between two nodes whose connections fail or are congested."""
import contextlib
import itertools
import pathlib
import time

import pytest

from support import build
from support.admin import create_actor, metric, post, request
from support.cluster import NO_DRAIN, Cluster, rows, start_node
from support.findings import check_says, check_says_healthy
from support.network import PORTS
from support.waiting import DEADLINE, eventually

FLAGS = (f"--plugin={build.plugin('behaviours_plugin')}", "--system.relocation=false", NO_DRAIN)


def ask(node, actor, message_type, message):
    status, document = post(node, f"/v1/actors/{actor}/ask", {"type": message_type, "message": message, "timeoutMs": 1000 * DEADLINE // 2})
    assert status == 200, document
    return document["message"]


def call(node, caller, verb, target="", action=""):
    """Lets an actor make a call, and returns the codes of its error."""
    return ask(node, caller, "behaviours.Call", {"verb": verb, "target": target, "message": {"action": action}}).get("codes", [])


def journal(node, actor):
    return ask(node, actor, "behaviours.Do", {"action": "journal"}).get("text", "").split()


def connect(near, caller, far, target, kind="behaviours.player"):
    """Spawns two actors, of which the caller holds a handle to the target."""
    create_actor(far, {"name": target, "kind": kind, "placement": "local"})
    create_actor(near, {"name": caller, "kind": "behaviours.player", "placement": "local"})
    eventually("the target is found", lambda: call(near, caller, "hold", target) == [])


def wait_for_both(near, far):
    for node in (near, far):
        eventually("both are members", lambda node=node: len(rows(node.ready(), "members")[0]) == 2)


@contextlib.contextmanager
def two_nodes(folder, hosts):
    with start_node(folder, hosts, 0, flags=FLAGS) as near, start_node(folder, hosts, 1, flags=FLAGS) as far:
        wait_for_both(near, far)
        yield near, far


def is_sending_after_close(host):
    """Returns true if the kernel of the host still sends the bytes of a closed connection to a remoting port."""
    fin_wait_1 = "04"
    sockets = [line.split() for line in pathlib.Path(f"/proc/{host.holder.pid}/net/tcp").read_text(encoding="ascii").splitlines()]
    return any(socket[2].endswith(f":{PORTS['remoting']:04X}") and socket[3] == fin_wait_1 for socket in sockets)


@pytest.mark.slow
def test_tells_keep_their_order_when_packets_are_dropped(folder, network):
    hosts = network.hosts[:2]
    with two_nodes(folder, hosts) as (near, far):
        connect(near, "sender", far, "receiver")
        numbers = itertools.count()

        def tell_until(what, condition):
            def step():
                call(near, "sender", "try-tell", action=str(next(numbers)))
                return condition()
            eventually(what, step)

        tell_until("tells arrive", lambda: journal(far, "receiver"))
        hosts[1].drop(hosts[0], port=PORTS["remoting"])
        # The next retransmission on the old connection is then several seconds away.
        end = time.monotonic() + 7
        tell_until("the connection is given up", lambda: time.monotonic() > end and metric(near, "goakt_remoting_tells_failed_total") > 0)
        hosts[1].heal()
        first_after = next(numbers)
        tell_until("tells arrive again", lambda: max(map(int, journal(far, "receiver"))) > first_after)
        eventually("the old connection has ended", lambda: not is_sending_after_close(hosts[0]))
        arrived = [int(number) for number in journal(far, "receiver")]
        assert arrived == sorted(set(arrived))


@pytest.mark.slow
def test_a_flooded_mailbox_delays_no_other_actor(folder):
    cluster = Cluster(folder, 2, *FLAGS)
    with cluster.start(0) as near, cluster.start(1) as far:
        wait_for_both(near, far)
        connect(near, "producer", far, "slow", kind="behaviours.blocking")
        connect(near, "bystander", far, "idle")
        assert call(near, "producer", "try-tell", action="hang") == []
        refusals = (call(near, "producer", "try-tell", action="x" * 200_000) for _ in range(1000))
        assert next(codes for codes in refusals if codes) == ["remote_send_backpressure"]

        eventually("the flood has left the common queue",
                   lambda: metric(near, "goakt_remoting_tells_pending") == metric(near, "goakt_remoting_tells_backlogged") > 0)
        numbers = [str(number) for number in range(50)]
        for number in numbers:
            assert call(near, "bystander", "try-tell", action=number) == []
        eventually("the idle actor gets all tells", lambda: journal(far, "idle") == numbers)
        assert 0 < metric(far, "goakt_remoting_tells_parked") <= 2
        check_says(far, {"congested": "/slow"})

        far.ctl("stop", "slow", "-y")
        eventually("the backlog is empty", lambda: metric(near, "goakt_remoting_tells_pending") == 0)
        check_says_healthy(near)


def test_terminated_arrives_after_the_port_of_the_watcher_was_refused(folder, network):
    hosts = network.hosts[:2]
    with two_nodes(folder, hosts) as (near, far):
        connect(near, "watcher", far, "watched")
        connect(near, "witness", far, "marker")
        # Watches arrive in order, so the second one shows that the first has begun.
        call(near, "watcher", "watch")
        far.ctl("stop", "marker", "-y")
        call(near, "witness", "watch")
        eventually("the watches have arrived", lambda: journal(near, "witness") == ["terminated:marker"])

        def failures():
            return metric(far, "goakt_remoting_requests_failed_total") + metric(far, "goakt_remoting_tells_failed_total")

        before = failures()
        hosts[0].reject(hosts[1], port=PORTS["remoting"])
        assert request(far, "DELETE", "/v1/actors/watched")[0] == 204
        eventually("the notification is refused", lambda: failures() >= before + 3 or metric(far, "goakt_remoting_tells_failed_total"))
        hosts[0].heal()
        eventually("the watcher is notified", lambda: journal(near, "watcher"), 20)
        eventually("the notification is acknowledged", lambda: metric(far, "goakt_remoting_system_messages_pending") == 0)
        assert journal(near, "watcher") == ["terminated:watched"]

"""Tests that the work of the cluster continues, or the actors pause, whatever else keeps a node busy (docs/threads.md)."""
import contextlib
import ctypes
import os
import pathlib
import signal

import pytest

from support.actors import actors_of
from support.admin import get
from support.cluster import Cluster, wait_for_members, wait_for_partitions
from support.etcd import SHORT_LEASE
from support.waiting import eventually


@contextlib.contextmanager
def two_nodes(cluster):
    """The first one is the leader."""
    with cluster.start(0) as first:
        first.ready()
        with cluster.start(1) as second:
            for node in (first, second):
                wait_for_members(node.ready(), [cluster.id(0), cluster.id(1)])
            wait_for_partitions(first, second)
            yield first, second


@contextlib.contextmanager
def held_thread(node, name):
    """Keeps one thread of a frozen node stopped, as a debugger does."""
    seize, detach, any_child = 0x4206, 17, 0x40000000
    [thread] = [int(path.parent.name) for path in pathlib.Path(f"/proc/{node.process.pid}/task").glob("*/comm")
                if path.read_text(encoding="utf-8").strip() == name]
    ptrace = ctypes.CDLL(None).ptrace
    if ptrace(seize, thread, None, None) != 0:
        pytest.skip("requires the permission to use ptrace")
    os.waitpid(thread, any_child)
    try:
        yield
    finally:
        ptrace(detach, thread, None, None)


def test_a_frozen_node_starts_no_turn_after_its_lease_even_if_its_control_thread_is_stuck(folder, etcd):
    cluster = Cluster(folder, 2, *etcd.store_flags, SHORT_LEASE)
    with two_nodes(cluster) as (first, second):
        second.ctl("spawn", "counter", "--kind", "demo.counter")
        second.ctl("ask", "counter", "--int", "1")
        second.send(signal.SIGSTOP)
        with held_thread(second, "goakt-timers"):
            eventually("the relocation", lambda: actors_of(first) == ["counter"])
            second.send(signal.SIGCONT)
            assert second.try_ctl("ask", "counter", "--int", "1", "--timeout", "1s").returncode != 0, "the former actor has replied"
            assert "goakt_actors_paused 1" in get(second, "/metrics")[1]
        eventually("the former actor has stopped", lambda: not actors_of(second))

#!/usr/bin/env python3
"""run.py GOAKTD GOAKTCTL PLUGIN.so: tests clusters whose members have clocks that are an hour apart.

The tests are skipped without libfaketime. Use a build without sanitizers, which replace the same functions.
"""
import contextlib
import datetime
import glob
import importlib.util
import pathlib
import signal
import sys
import time

spec = importlib.util.spec_from_file_location("clusters", pathlib.Path(__file__).resolve().parent.parent / "cluster" / "run.py")
clusters = importlib.util.module_from_spec(spec)
spec.loader.exec_module(clusters)
daemon, equal = clusters.daemon, clusters.equal

FAKETIME = next(iter(glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")), None)


def shifted(hours):
    """Returns the environment of a process whose wall clock is wrong."""
    return {"LD_PRELOAD": FAKETIME, "FAKETIME": f"{hours:+}h", "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0"}


def check_clocks(cluster, hours):
    """Nodes join one after the other, one is killed, and one leaves. The actors of the remaining ones keep their state."""
    ids = [cluster.id(number) for number in range(3)]
    names = [[f"n{number}-{i}" for i in range(4)] for number in range(3)]
    with contextlib.ExitStack() as stack:
        nodes = []
        for number, shift in enumerate(hours):
            node = stack.enter_context(cluster.start(number, environment=shifted(shift))).ready()
            nodes.append(node)
            born = clusters.wait_for_members(node, ids[:number + 1])[ids[number]]["birthdate"]
            equal("the clock", round((datetime.datetime.fromisoformat(born).timestamp() - time.time()) / 3600), shift)
            node.ctl("spawn", "single", "--kind", "demo.counter", "--singleton")
            for name in names[number]:
                node.ctl("spawn", name, "--kind", "demo.counter")
        everything = ["single", *sum(names, [])]
        for name in everything:
            nodes[2].ctl("spawn", name, "--kind", "demo.counter", code=4)
            equal(name, clusters.ask_while_relocated(nodes[1], name), '"5"')
        for gone, end in enumerate((signal.SIGKILL, signal.SIGTERM)):
            nodes[gone].send(end)
            nodes[gone].process.wait()
            daemon.eventually("the departure is noticed", lambda gone=gone: ids[gone] in (
                clusters.events(nodes[2], "node.failed") + clusters.events(nodes[2], "node.left")))
            clusters.wait_until_relocated(nodes[2], everything, ids[gone + 1:])
        # Each of the two waits has added 1.
        for name in names[2]:
            equal(name, clusters.ask_while_relocated(nodes[2], name), '"12"')


def test_clocks_can_be_an_hour_apart_with_etcd(folder):
    with clusters.etcd(folder) as (endpoint, _):
        check_clocks(clusters.Cluster(folder, 3, "--cluster.store=etcd", f"--cluster.etcd.endpoints={endpoint}"), (0, 1, -1))


def test_later_members_can_have_clocks_that_are_ahead(folder):
    check_clocks(clusters.Cluster(folder, 3), (-1, 0, 1))


def test_later_members_can_have_clocks_that_are_behind(folder):
    check_clocks(clusters.Cluster(folder, 3), (1, 0, -1))


if __name__ == "__main__":
    if FAKETIME is None:
        print("SKIPPED: libfaketime is not installed; hint: apt-get install libfaketime")
        sys.exit(77)
    daemon.run_tests(globals(), "goakt-clocks-")

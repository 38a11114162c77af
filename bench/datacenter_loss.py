"""PYTHONPATH=tests /usr/bin/python3 bench/datacenter_loss.py BUILD

Measures the time from the crash of a datacenter until others stop routing to it. A datacenter of goaktd and one of GoAkt (Go)
observe the same crash, with the default intervals and leases of 30 s. Each tries to spawn there until it refuses without
connecting. BUILD is a build folder with the plugin of tests/interop/plugin; the Go peer is the one that the tests use.
"""
import concurrent.futures
import contextlib
import json
import pathlib
import sys
import tempfile
import time

from support import build
from support.admin import post
from support.datacenters import EtcdPlane, NatsPlane, Site, crash, view, wait_for
from support.go_peers import start_go_nodes
from support.waiting import eventually

LIMIT = 120  # seconds


def spawn_in(node, datacenter):
    return json.dumps(post(node, "/v1/actors", {"name": "probe", "kind": "main.echo", "dc": datacenter})[1])


def seconds_until(begin, attempt, errors):
    while (took := time.monotonic() - begin) < LIMIT:
        result = attempt()
        for error in errors:
            if error in result:
                return f"{took:.1f} s ({error})"
        time.sleep(0.1)
    return f"still routes after {LIMIT} s"


def measure(label, kind):
    with tempfile.TemporaryDirectory() as temporary, contextlib.ExitStack() as stack:
        folder = pathlib.Path(temporary)
        plane = stack.enter_context(kind(folder))
        ours, victim = (Site(folder, stack, plane, name, 1, plugin="interop_plugin").start(0) for name in ("cpp", "lost"))
        wait_for(ours, cpp=1, lost=1)
        theirs, _ = start_go_nodes(stack, plane)
        eventually("GoAkt routes to it", lambda: theirs.spawn_in("probe", "lost").startswith("goakt://"))
        # The worst case: the whole lease remains.
        version = view(ours)["lost"]["version"]
        eventually("a heartbeat", lambda: view(ours)["lost"]["version"] != version)
        crash(victim)
        begin = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor() as observers:
            go = observers.submit(seconds_until, begin, lambda: theirs.spawn_in("probe", "lost"), ("record not found", "stale"))
            cpp = seconds_until(begin, lambda: spawn_in(ours, "lost"), ("dc-not-found", "stale"))
        print(f"{label}: goaktd {cpp}, GoAkt {go.result()}; datacenters left: {', '.join(view(ours))}", flush=True)


if __name__ == "__main__":
    build.folder = pathlib.Path(sys.argv[1]).absolute()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(measure, ("etcd", "NATS"), (EtcdPlane, NatsPlane)))

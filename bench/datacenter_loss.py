#!/usr/bin/env python3
"""GOAKT_PEER=PROGRAM datacenter_loss.py GOAKTD GOAKTCTL PLUGIN.so

Measures the time from the crash of a datacenter until others stop routing to it. A datacenter of goaktd and one of GoAkt (Go)
observe the same crash, with the default intervals and leases of 30 s. Each tries to spawn there until it refuses without
connecting. PROGRAM is built from tests/interop/goakt-peer, the plugin from tests/interop/plugin.
"""
import concurrent.futures
import contextlib
import json
import pathlib
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "interop"))
from go_datacenter import daemon, eventually, sites, start_go_nodes  # noqa: E402

LIMIT = 120  # seconds


def spawn_in(node, datacenter):
    with contextlib.closing(daemon.admin_of(node.folder)) as connection:
        connection.request("POST", "/v1/actors", json.dumps({"name": "probe", "kind": "main.echo", "dc": datacenter}),
                           {"Content-Type": "application/json"})
        return connection.getresponse().read().decode()


def seconds_until(begin, attempt, errors):
    while (took := time.monotonic() - begin) < LIMIT:
        result = attempt()
        for error in errors:
            if error in result:
                return f"{took:.1f} s ({error})"
        time.sleep(0.1)
    return f"still routes after {LIMIT} s"


def measure(label, kind):
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        plane = stack.enter_context(kind(folder)).started()
        ours, victim = (sites.Site(folder, stack, plane, name, 1).start(0) for name in ("cpp", "lost"))
        sites.wait_for(ours, cpp=1, lost=1)
        theirs, _ = start_go_nodes(stack, plane)
        eventually("GoAkt routes to it", lambda: theirs.spawn_in("probe", "lost").startswith("goakt://"))
        # The worst case: the whole lease remains.
        version = sites.view(ours)["lost"]["version"]
        eventually("a heartbeat", lambda: sites.view(ours)["lost"]["version"] != version)
        sites.crash(victim)
        begin = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor() as observers:
            go = observers.submit(seconds_until, begin, lambda: theirs.spawn_in("probe", "lost"), ("record not found", "stale"))
            cpp = seconds_until(begin, lambda: spawn_in(ours, "lost"), ("dc-not-found", "stale"))
        print(f"{label}: goaktd {cpp}, GoAkt {go.result()}; datacenters left: {', '.join(sites.view(ours))}", flush=True)


if __name__ == "__main__":
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(measure, ("etcd", "NATS"), (sites.EtcdPlane, sites.NatsPlane)))

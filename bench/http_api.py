#!/usr/bin/python3
"""Measures calls through api.listen with wrk, beside nginx returning a constant.

Needs wrk, nginx, and the targets goaktd, goaktctl and api_plugin. The servers share the machine with wrk, and can use all of its CPUs.
Prints medians and ranges, and exits with 1 if a call fails.
"""
import argparse
import contextlib
import itertools
import json
import pathlib
import re
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series
from support import build
from support.api import Api
from support.cluster import Cluster, wait_for_members, wait_for_partitions
from support.ports import free_ports, listens
from support.waiting import eventually

GRAINS = 64
NGINX = """daemon off; worker_processes auto; pid nginx.pid; error_log stderr;
events {{}}
http {{
  access_log off; keepalive_requests 1000000000;
  client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
  server {{ listen 127.0.0.1:{port} reuseport; location / {{ default_type application/json; return 200 '{{"value":1}}'; }} }}
}}
"""
# Requests without a key are formatted once, so that wrk takes little time from the server.
SCRIPT = """
local requests, sent = {{}}, 0
local function format(number, key)
  return wrk.format("POST", "/v1/grains/{kind}/" .. number % {grains} .. "/ask",
                    {{["Content-Type"] = "{content_type}", ["Idempotency-Key"] = key}}, "{body}")
end
function init() for number = 0, {grains} - 1 do requests[number] = format(number) end end
function request()
  sent = sent + 1
  return {has_keys} and format(sent, "{run}-" .. sent) or requests[sent % {grains}]
end
"""
BODIES = {"protobuf": ("application/x-protobuf; type=api.Add", b"\x08\x01"),
          "JSON": ("application/json", json.dumps({"type": "api.Add", "message": {"amount": 1}}).encode())}
RUNS = itertools.count()


def rate(folder, seconds, port, kind, body, has_keys=False):
    content_type, content = BODIES[body]
    (folder / "calls.lua").write_text(SCRIPT.format(
        kind=kind, grains=GRAINS, content_type=content_type, body="".join(f"\\{byte:03}" for byte in content),
        has_keys=str(has_keys).lower(), run=next(RUNS)), encoding="utf-8")
    output = subprocess.run(["wrk", "-t1", f"-c{GRAINS}", f"-d{seconds}s", "--timeout=30s", "-s", folder / "calls.lua",
                             f"http://127.0.0.1:{port}"], capture_output=True, text=True, check=True).stdout
    if "Non-2xx" in output or "Socket errors" in output:
        sys.exit(output)
    return float(re.search(r"Requests/sec:\s+(\S+)", output).group(1))


def start_servers(folder, stack):
    """Returns the ports of nginx, of the node that has the grains, and of another one."""
    ports = free_ports(3)
    (folder / "nginx.conf").write_text(NGINX.format(port=ports[0]), encoding="utf-8")
    nginx = stack.enter_context(subprocess.Popen([shutil.which("nginx") or "/usr/sbin/nginx", "-p", folder, "-c", "nginx.conf"]))
    stack.callback(nginx.terminate)
    eventually("nginx listens", lambda: listens(ports[0]))
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('api_plugin')}", f"--state.sqlite.path={folder}/state.db",
                      "--cluster.balance-work=false")
    cluster.seeds = cluster.gossip[:1]
    nodes = [stack.enter_context(cluster.start(number, f"--api.listen=127.0.0.1:{ports[number + 1]}")).ready() for number in (0, 1)]
    for node in nodes:
        wait_for_members(node, [cluster.id(0), cluster.id(1)])
    wait_for_partitions(*nodes)
    return ports


def activate(port, kind):
    for number in range(GRAINS):
        eventually("the grain is active", lambda: Api(port).ask(f"{kind}/{number}", "api.Add").status == 200)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", metavar="N", type=int, default=1, help="the length of each measurement (default: 1)")
    options = series.parse_options(parser)
    build.folder = options.build
    with contextlib.ExitStack() as stack:
        folder = series.folder_on_disk(stack)
        nginx, owner, other = start_servers(folder, stack)
        # The figure, the arguments of rate(), and the figure with which it is compared.
        rows = [("http-nginx", (nginx, "tally", "JSON"), None),
                ("http-grain", (owner, "tally", "protobuf"), "http-nginx"),
                ("http-grain.json", (owner, "tally", "JSON"), "http-nginx"),
                ("http-other-node", (other, "tally", "protobuf"), "http-grain"),
                ("http-other-node.json", (other, "tally", "JSON"), "http-grain.json"),
                ("http-durable", (owner, "ledger", "JSON"), "http-nginx"),
                ("http-durable.keys", (owner, "ledger", "JSON", True), "http-durable")]
        figures = {name: series.Series("anchor" if base is None else series.OURS, name, "op/s") for name, _, base in rows}
        for _ in series.repetitions(options):
            for name, arguments, _ in rows:
                activate(owner, arguments[1])
                figures[name].values.append(rate(folder, options.seconds, *arguments))
    for name, _, base in rows:
        line = f"{name:<22}{figures[name].text():>28} /s"
        if base:
            share = figures[name].median / figures[base].median
            line += f"  {share:>4.0%} of {base}"
        print(line)
    series.save(options, figures.values())


if __name__ == "__main__":
    main()

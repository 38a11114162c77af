"""Nodes that are going to crash, and what they say about the quarantine."""
import os
import resource

from support import build
from support.admin import request
from support.cluster import Cluster
from support.sanitizers import OPTIONS

COUNTER = "durable.counter"


def no_core():
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def crash_environment(folder):
    """A sanitizer would report the crash after the node has, which fails a test."""
    return {"PING_CRASHES": str(folder), **{name: f"{os.environ.get(name, '')}:handle_segv=0:handle_abort=0" for name in OPTIONS}}


def cluster_that_crashes(folder, size, *flags):
    cluster = Cluster(folder, size, "--remoting.insecure=true", *flags)
    cluster.environment = crash_environment(folder)
    cluster.process = {"preexec_fn": no_core}
    return cluster


def cluster_of_counters(folder, *flags):
    return cluster_that_crashes(folder, 3, f"--plugin={build.plugin('durable_plugin')}",
                                f"--state.sqlite.path={folder}/state.db", *flags)


def call_counter(node, name, kind, /, **message):
    """Returns the status of one ask and, if it has failed, the code of its problem."""
    body = {"type": f"durable.{kind}", "message": message, "timeoutMs": 30_000}
    status, document = request(node, "POST", f"/v1/grains/{COUNTER}/{name}/ask", body)
    return status, (document or {}).get("code")


def is_up(node):
    return node.process.poll() is None


def is_ready(node):
    return request(node, "GET", "/readyz")[0] == 200


def verdicts(node):
    """Returns the state of each entry of the quarantine by its name, or nothing if the node does not respond."""
    return {one["name"]: one["state"] for one in (request(node, "GET", "/v1/quarantine")[1] or {}).get("items", [])}

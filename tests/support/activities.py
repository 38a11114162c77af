"""The grains neighbour.caller, whose activities call a Service."""
import pathlib

from support.admin import request
from support.waiting import eventually, invariant

CALLER = "neighbour.caller"


def order_of(url, kind="patient", count=1, **more):
    """The activities are named 0, 1 and so on. tests/integration/neighbour_plugin/caller.h describes the kinds and the other fields."""
    return {"url": url, "kind": kind, "count": count, **more}


def ask(node, name, message_type, message, headers=None, metadata=None):
    """Returns the reply. Repeats the request while the grain is unavailable, so the message must have no effect or a key."""
    def attempt():
        status, document = request(node, "POST", f"/v1/grains/{CALLER}/{name}/ask", headers=headers,
                                   body={"type": f"google.protobuf.{message_type}", "message": message, "timeoutMs": 30_000,
                                         "meta": metadata or {}})
        invariant(status in (200, 502, 503, 504), document)
        return status == 200 and document
    return eventually(f"{name} replies", attempt).get("message")


def start(node, name, url, metadata=None, **order):
    ask(node, name, "Struct", order_of(url, **order), {"Idempotency-Key": "start"}, metadata)


def outcomes(node, name):
    """Returns, by the name of each activity, the list of the results and failures that have reached the grain."""
    return ask(node, name, "Empty", {})


def outcome(node, name):
    """Waits for the only outcome of the activity 0."""
    [only] = eventually(f"the activity of {name} ends", lambda: outcomes(node, name).get("0"))
    return only


def thread_count(node):
    return len(list(pathlib.Path(f"/proc/{node.process.pid}/task").iterdir()))

"""Calls the grains of tests/integration/projection_plugin: sources of events, and the projection that adds them up."""
import uuid

from support import build
from support.admin import request
from support.cursors import position_of
from support.waiting import eventually

NAME = "sum"
NEWER = {"PROJECTION_IS_NEWER": "1"}


def plugin_flag():
    return f"--plugin={build.plugin('projection_plugin')}"


def ask(node, grain, wrapper, value):
    """Retries with one key until the message has taken effect. Returns the reply, if there is one."""
    body = {"type": f"google.protobuf.{wrapper}", "message": value}
    headers = {"Idempotency-Key": str(uuid.uuid4())}

    def attempt():
        status, document = request(node, "POST", f"/v1/grains/{grain}/ask", body, headers=headers)
        assert status in (200, 204), document
        return (document or {}).get("message")
    return eventually(attempt)


def record(node, value, source="a"):
    """Records a number or a text."""
    ask(node, f"source/{source}", "StringValue" if isinstance(value, str) else "Int32Value", value)


def record_ones(node, count, source="a"):
    ask(node, f"source/{source}", "UInt32Value", count)


def total(node):
    return int(ask(node, f"{NAME}/main", "Empty", {}))


def status(node):
    return eventually("the status of the projection", lambda: (got := request(node, "GET", f"/v1/projections/{NAME}"))[0] == 200 and got[1])


def wait_for_position(node, position):
    """Reads only the database, so it does not activate the projection."""
    eventually(f"the projection is at {position}", lambda: position_of(status(node)["cursor"]) == position)

"""Tests which messages both HTTP ports parse, and the examples of message types."""
import base64
import contextlib
import json

from support import build
from support.admin import request
from support.api import Api
from support.node import Node
from support.ports import free_ports

FIELD_MASK = "google.protobuf.FieldMask"
# 6 KB, which would expand to 3 MB.
COMPACT_MASK = "a" * 3_000 + "(" + ",".join("b" * 1_000) + ")"


@contextlib.contextmanager
def serving(folder):
    (port,) = free_ports(1)
    with Node(folder, f"--plugin={build.plugin('api_plugin')}", f"--api.listen=127.0.0.1:{port}",
              f"--state.sqlite.path={folder}/state.db") as node:
        node.ready().ctl("spawn", "echo", "--kind", "demo.echo")
        node.ctl("spawn", "sum", "--kind", "demo.counter")
        yield node, Api(port)
        node.stop()


def test_a_type_without_a_handler_is_refused_unparsed(folder):
    # Parsing would find that 7 is no FieldMask.
    body = {"type": FIELD_MASK, "message": 7}
    with serving(folder) as (node, api):
        for receiver in ("grains/tally/a", "actors/sum"):
            for route in ("ask", "messages"):
                assert api.post(f"/v1/{receiver}/{route}", body).problem() == (403, "forbidden")
                assert request(node, "POST", f"/v1/{receiver}/{route}", body)[1]["code"] == "unhandled-message"
        for form in ({"message": 7}, {"text": "?"}, {"raw": "/w=="}):
            schedule = {"target": "sum", "inMs": 1, "type": FIELD_MASK, **form}
            assert request(node, "POST", "/v1/schedules", schedule)[1]["code"] == "unhandled-message"
        assert request(node, "POST", "/v1/messages", {"to": "sum", **body})[1]["problem"]["code"] == "unhandled-message"
        assert request(node, "GET", "/v1/deadletters")[1]["items"] == []
        assert request(node, "POST", "/v1/actors/echo/ask", body)[1]["code"] == "invalid-message", "it handles all unknown types"


def test_a_field_mask_in_a_handled_message_does_not_expand(folder):
    def sample(mask):
        return {"type": "api.Sample", "message": {"any": {"@type": f"type.googleapis.com/{FIELD_MASK}", "value": mask}}}

    with serving(folder) as (node, api):
        path = "/v1/grains/tally/a/ask"
        assert api.post(path, sample("a.bC,d")).json()["message"]["any"]["value"] == "a.bC,d"
        assert api.post(path, sample(COMPACT_MASK)).problem() == (400, "invalid-message")
        assert request(node, "POST", path, sample(COMPACT_MASK))[0] == 400


def test_a_reply_with_a_deep_any_is_returned_as_bytes(folder):
    def varint(number):
        return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)

    url, content = b"type.googleapis.com/google.protobuf.Any", b""
    for _ in range(1_000):
        content = b"\x0a" + varint(len(url)) + url + b"\x12" + varint(len(content)) + content
    raw = base64.b64encode(content).decode()
    with serving(folder) as (node, _):
        node.ctl("spawn", "sink", "--kind", "api.sink")
        assert "nested deeper" in request(node, "POST", "/v1/actors/sink/ask", {"type": "google.protobuf.Any", "raw": raw})[1]["detail"]
        node.ctl("spawn", "parser", "--kind", "api.parser")
        reply = request(node, "POST", "/v1/actors/parser/ask", {"type": "google.protobuf.BytesValue", "message": raw})[1]
        assert reply["message"] == {"@type": "google.protobuf.Any", "@raw": raw}


def test_a_float_is_a_number_in_a_reply(folder):
    with serving(folder) as (node, _):
        assert request(node, "POST", "/v1/actors/echo/ask", {"type": "google.protobuf.FloatValue", "message": 1.5})[1]["message"] == 1.5


def test_ask_accepts_the_example_of_each_linked_type(folder):
    with serving(folder) as (node, _):
        # Its kind has no list of handlers.
        node.ctl("spawn", "sink", "--kind", "api.sink")
        names = [item["name"] for item in request(node, "GET", "/v1/types")[1]["items"]]
        assert {"api.Sample", "google.protobuf.FloatValue", "google.protobuf.UninterpretedOption.NamePart"} <= set(names)
        for name in names:
            status, shape = request(node, "GET", f"/v1/types/{name}")
            assert status == 200, name
            status, reply = request(node, "POST", "/v1/actors/sink/ask", {"type": name, "message": shape["skeleton"]})
            # Only actors make references to streams.
            assert status == (403 if name == "goaktd.v1.StreamRef" else 200), (name, reply)
        for name, example in (("FloatValue", 0), ("Value", None), ("UninterpretedOption.NamePart", {"namePart": "", "isExtension": False})):
            shown = node.ctl("types", f"google.protobuf.{name}")
            assert json.dumps(json.loads(shown)) == json.dumps(example)
            node.ctl("ask", "sink", "--type", f"google.protobuf.{name}", "--json", shown)

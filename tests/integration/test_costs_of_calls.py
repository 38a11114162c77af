"""Tests what a call may cost: the validation of its body, its size, and what is stored for it."""
import base64
import contextlib
import dataclasses
import socket

from support import build
from support.admin import request
from support.api import Api
from support.cluster import Cluster
from support.node import run_goaktd
from support.ports import free_ports
from support.tokens import Issuer
from support.waiting import DEADLINE, eventually

INVALID = (400, "invalid-message")
SAMPLE_URL = "type.googleapis.com/api.Sample"
# The numbers of fields of api.Sample.
FIRST_NAME, SMALL, COLOUR, PARTS, COUNTS, AT, TOOK, EXTRA, ANY = 1, 3, 7, 8, 9, 12, 13, 14, 16


@dataclasses.dataclass
class Setting:
    node: object
    ports: list
    issuer: Issuer
    service: Api

    def user(self, subject, node=0):
        return Api(self.ports[node], self.issuer.token(subject, desks=[subject]))


def varint(number):
    number %= 1 << 64
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number, value):
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def in_any(sample):
    return field(ANY, field(1, SAMPLE_URL.encode()) + field(2, sample))


def ask(api, grain, body, key=None, message="api.Sample"):
    """Sends bytes as protobuf, and anything else as JSON. Retries while the actor registry is slow."""
    headers = {"Content-Type": "application/x-protobuf"} if isinstance(body, bytes) else {}
    if key:
        headers["Idempotency-Key"] = key
    path = f"/v1/grains/{grain}/ask/{message}"
    return eventually("a status other than 503", lambda: (response := api.post(path, body, headers)).status != 503 and response)


def check_validation(setting):
    deep = b""
    for _ in range(51):
        deep = in_any(deep)
    mistakes = {
        "an unknown field": field(99, 1),
        "a field in another encoding": field(FIRST_NAME, 1),
        "an unknown field in the entry of a map": field(COUNTS, field(3, 1)),
        "an unknown enumerator": field(COLOUR, 7),
        "a text that is not UTF-8": field(FIRST_NAME, b"\xff"),
        "a time after the year 9999": field(AT, field(1, 1 << 40)),
        "a duration with two signs": field(TOOK, field(1, 1) + field(2, -1)),
        "the same in two parts": field(TOOK, field(1, 1)) + field(TOOK, field(2, -1)),
        "a Value that is not a number": field(EXTRA, field(1, field(2, b"\x11" + b"\xff" * 8))),
        "an Any of an unknown type": field(ANY, field(1, b"x/no.Such")),
        "a field that is cut off": field(FIRST_NAME, b"abc")[:-1],
        "too many levels": deep,
    }
    valid = field(COLOUR, 1) + field(AT, field(1, 1 << 30)) + field(TOOK, field(1, -1) + field(2, -1))
    for place in (bytes, lambda sample: field(PARTS, sample), in_any):
        assert ask(setting.service, "tally/a", place(valid)).status == 200
        assert [name for name, body in mistakes.items() if ask(setting.service, "tally/a", place(body)).status != 400] == []
    assert ask(setting.service, "tally/a", {"colour": 7}).problem() == INVALID


def check_room_for_wrapping(setting):
    def statuses(levels):
        sample, binary = {}, b""
        for _ in range(levels - 2):
            sample, binary = {"parts": [sample]}, field(PARTS, binary)
        sample, binary = {"any": {"@type": SAMPLE_URL, **sample}}, in_any(binary)
        unknown_groups = varint(99 << 3 | 3) * levels + varint(99 << 3 | 4) * levels
        of_operator = [{"message": sample}, {"text": "parts {" * levels + "}" * levels},
                       *({"raw": base64.b64encode(raw).decode()} for raw in (binary, unknown_groups))]
        return ([ask(setting.service, "tally/a", body).status for body in (sample, binary)] +
                [request(setting.node, "POST", "/v1/grains/tally/a/ask", {"type": "api.Sample", **body})[0] for body in of_operator])

    assert (statuses(80), statuses(81)) == ([200] * 6, [400] * 6)


def check_unknown_fields_are_not_applied(setting):
    for suffix in (b"\x7a\x00" * 520_000, b"\x78\x01"):
        assert ask(setting.service, "desk/unknown", field(1, 5) + suffix, message="api.Add").problem() == INVALID
    assert ask(setting.service, "desk/unknown", field(1, 1), message="api.Add").body == field(1, 1)


def check_sizes(setting):
    alice = setting.user("alice")
    for api, fitting, excessive in ((setting.service, 10_000, 100_000), (alice, 1_000, 10_000)):
        for parts in (lambda count: field(PARTS, b"") * count, lambda count: {"parts": [{}] * count}):
            assert ask(api, "desk/alice", parts(fitting)).status == 200
            refused = ask(api, "desk/alice", parts(excessive))
            assert refused.problem() == INVALID and "bytes of memory" in refused.json()["detail"]
    large = {"firstName": "x" * 70_000}
    assert ask(alice, "desk/alice", large).problem() == (413, "body-too-large")
    assert ask(setting.service, "desk/alice", large).status == 200
    head = ("POST /v1/grains/desk/alice/ask/api.Sample HTTP/1.1\r\nHost: localhost\r\n"
            f"Authorization: Bearer {setting.issuer.token('alice', desks=['alice'])}\r\n")
    for unfinished in ("Content-Length: 70000\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n20000\r\n" + "x" * 70_000):
        with socket.create_connection(("127.0.0.1", setting.ports[0]), DEADLINE) as client:
            client.sendall((head + unfinished).encode())
            assert client.recv(12, socket.MSG_WAITALL) == b"HTTP/1.1 413"


def check_reads(setting):
    def keys():
        return request(setting.node, "GET", "/v1/state")[1]["idempotencyKeys"]

    before = keys()
    assert ask(setting.service, "ledger/a", {}, "read", "api.Count").json() == {"value": 0}
    assert ask(setting.service, "ledger/a", {"amount": 1}, "write", "api.Add").status == 200
    assert ask(setting.service, "ledger/a", {}, "read", "api.Count").json() == {"value": 1}
    assert keys() == before + 1


def check_retries_in_another_encoding(setting):
    def nested(**fields):
        return {"any": {"@type": SAMPLE_URL, "parts": [{"any": {"@type": SAMPLE_URL, **fields}}]}}

    def outcome(body):
        response = ask(setting.service, "desk/retries", body, "key")
        return response.status, response.headers["Idempotency-Replayed"]

    assert outcome(nested(small=1, firstName="a", counts={"x": {}, "y": {}})) == (200, None)
    assert outcome(nested(counts={"y": {}, "x": {}}, firstName="a", small=1, flag=False)) == (200, "true")
    binary = field(COUNTS, field(1, b"y")) + field(SMALL, 1) + field(COUNTS, field(1, b"x")) + field(FIRST_NAME, b"a")
    assert outcome(in_any(field(PARTS, in_any(binary)))) == (200, "true")
    assert outcome(nested(small=2, firstName="a", counts={"x": {}, "y": {}})) == (422, None)


def check_budgets(setting):
    recorded = in_any(field(FIRST_NAME, b"x" * 40_000))
    # The grain is on one of the two nodes, and its events count whichever takes the call.
    assert [ask(setting.user("mallory", node), "desk/mallory", recorded, f"key-{node}").status for node in (0, 1)] == [200, 200]
    for node in (0, 1):
        mallory = setting.user("mallory", node)
        refused = ask(mallory, "desk/mallory", recorded)
        assert (refused.problem(), refused.headers["Retry-After"]) == ((429, "rate-limited"), "1")
        assert refused.json()["detail"] == "the caller has stored too much data recently"
        assert ask(mallory, "desk/mallory", recorded, "key-1").headers["Idempotency-Replayed"] == "true"
    assert ask(setting.user("bob"), "desk/bob", recorded).status == 200
    assert [ask(setting.service, "desk/mallory", recorded).status for _ in range(3)] == [200] * 3


def check_failures_are_charged(setting):
    eve = setting.user("eve")
    responses = (ask(eve, "desk/eve", {"error": "throw"}, message="api.Fail") for _ in range(300))
    assert any(one.status == 429 and one.json()["detail"] == "the caller has stored too much data recently" for one in responses)


def test_calls_are_validated_and_their_costs_are_bounded(folder):
    issuer, ports, token_file = Issuer(folder), free_ports(2), f"--admin.token-file={folder}/tokens"
    token = run_goaktd(token_file, "token", "new", "--role", "caller", "--name", "shop").stdout.strip()
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('api_plugin')}", f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s",
                      token_file, *issuer.flags, "--state.user-budget=48KiB", "--cluster.grain-rebalance-rate=0",
                      "--remoting.trust-loopback=true")
    cluster.seeds = cluster.gossip[:1]
    with contextlib.ExitStack() as running:
        nodes = [running.enter_context(cluster.start(number, f"--api.listen=127.0.0.1:{ports[number]}")).ready() for number in range(2)]
        cluster.settled()
        setting = Setting(nodes[0], ports, issuer, Api(ports[0], token))
        for check in (check_validation, check_unknown_fields_are_not_applied, check_sizes, check_reads, check_retries_in_another_encoding,
                      check_budgets, check_room_for_wrapping, check_failures_are_charged):
            check(setting)

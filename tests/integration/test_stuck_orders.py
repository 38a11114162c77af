"""What an operator finds out about an order that is stuck, as docs/reference/operations/troubleshooting.md tells it."""
import contextlib
import json
import re

import jsonschema

from support import activities, build
from support.admin import UnixConnection, admin_openapi, request
from support.api import Api
from support.cluster import NO_DRAIN, Cluster, rows
from support.columns import column_paths
from support.node import Node
from support.ports import free_ports
from support.service import Service
from support.waiting import becomes, eventually

REFUSED, THROWING, FORGOTTEN = f"{activities.CALLER}/refused", "durable.counter/throwing", "till/forgotten"
SENDER, DEAD = "durable.counter/sender", "durable.counter/dead"
ACCEPTED = f"{activities.CALLER}/accepted"
TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"
PLUGINS = [f"--plugin={build.plugin(name)}" for name in ("api_plugin", "durable_plugin", "neighbour_plugin")]


@contextlib.contextmanager
def all_nodes(cluster, *flags):
    with cluster.start(0, *flags) as first:
        first.ready()
        with cluster.start(1) as second:
            cluster.settled()
            yield first, second


def call(node, grain, verb, message_type, headers=None, **message):
    return request(node, "POST", f"/v1/grains/{grain}/{verb}", {"type": message_type, "message": message, "timeoutMs": 30_000}
                   if verb == "ask" else {"type": message_type, "message": message}, headers=headers)


def timeline(node, grain, *flags):
    return rows(node, "state", "history", grain, *flags)[0]


def statuses(node, grain):
    return [entry["status"] for entry in timeline(node, grain)]


def get_stuck(node, service):
    """Returns the id of the request whose handler has thrown."""
    activities.start(node, "refused", f"{service.url}/refused/orders?token=hunter2", {"traceparent": f"00-{TRACE}-00f067aa0ba902b7-01"})
    activities.start(node, "accepted", f"{service.url}/not-json")
    for amount in (1, 2):
        assert call(node, THROWING, "ask", "durable.Add", amount=amount, then="record")[0] == 200
    status, problem = call(node, THROWING, "ask", "durable.Add", then="throw")
    assert status == 424
    assert call(node, THROWING, "ask", "durable.Remind", name="give-up", delayMs=3_600_000)[0] == 200
    assert call(node, FORGOTTEN, "messages", "api.Add", {"Idempotency-Key": "hunter2"}, amount=1)[0] in (202, 204)
    assert call(node, SENDER, "ask", "durable.Transfer", to="dead", amount=5, then="if-open", maxAttempts=1)[0] == 200
    for grain, stored in {REFUSED: ["failed"], THROWING: ["recorded", "recorded", "failed", "pending"], FORGOTTEN: ["pending"],
                          DEAD: ["failed", "dead"], ACCEPTED: ["accepted"]}.items():
        becomes(lambda: statuses(node, grain), stored, grain)
    return problem["requestId"]


def check_causes(node, service, request_id):
    refused = node.ctl("state", "history", REFUSED)
    assert re.search(rf'failed +activity 0 +1 +POST {service.url}/refused/orders\S* returned 422 {{"error":"closed"}}', refused), refused
    assert f"Trace id:   {TRACE}" in refused and "nothing is pending" in refused and "hunter2" not in refused, refused

    accepted = node.ctl("state", "history", ACCEPTED)
    assert re.search(r"accepted +activity 0 .*returned 200", accepted) and "failed" not in accepted, accepted

    throwing = node.ctl("state", "history", THROWING)
    assert re.search(r"failed +handler durable.Add +1 .*thrown as ordered.*; thrown in \S*durable_plugin", throwing), throwing
    assert re.search(r"^in \w+ +pending +reminder give-up", throwing, re.M), throwing
    assert f"Request id: {request_id}" in throwing and re.search(r"(?s)Stack: .*durable_plugin", throwing), throwing

    forgotten = node.ctl("state", "history", FORGOTTEN)
    assert re.search(r"pending +deferred reply", forgotten) and "hunter2" not in forgotten, forgotten

    dead = node.ctl("state", "history", DEAD)
    assert re.search(rf"dead +message durable.Add .*the account has not been opened; from \S*{SENDER}", dead), dead
    assert f"goaktctl state retry {DEAD}/" in dead, dead

    assert "no state is stored for till/nobody" in node.ctl("state", "history", "till/nobody")
    for grain in (REFUSED, FORGOTTEN):
        node.ctl("get", grain, code=3)


def check_documents(node, viewer):
    def target(grain):
        return f"/v1/state/actors/{grain.replace('/', '%2F')}/timeline"

    schema = {"$ref": "#/components/schemas/Timeline", "components": admin_openapi()["components"]}
    documents = [request(node, "GET", target(grain))[1] for grain in (REFUSED, THROWING, FORGOTTEN, DEAD, ACCEPTED)]
    for_viewers = [viewer.get(target(grain)).json() for grain in (REFUSED, THROWING, FORGOTTEN, DEAD)]
    for document in documents + for_viewers:
        jsonschema.validate(document, schema)
    for column in column_paths("TimelineEntry"):
        assert f'"{column.split(".")[-1]}":' in json.dumps(documents), column
    for secret in ("closed", "/refused/orders", "thrown as ordered", '"stack"', "has not been opened", "amount"):
        assert secret in json.dumps(documents) and secret not in json.dumps(for_viewers), secret
    assert for_viewers[0]["items"][0]["summary"] == "a service returned 422"

    last = request(node, "GET", target(THROWING) + "?last=1")[1]
    assert [entry["event"]["message"]["amount"] for entry in last["items"] if "event" in entry] == [2]
    assert last["hasEarlierEvents"] and not documents[1]["hasEarlierEvents"]


def check_trace_waits(tracing, activating, grain, meanwhile=lambda: None):
    """The trace has the very message that activates the grain."""
    with contextlib.closing(UnixConnection(tracing)) as tracer:
        wanted = {"actor": f"GoAktGrain.{grain}", "bodies": True, "max": 2, "forMs": 600_000}
        tracer.request("POST", "/v1/trace", json.dumps(wanted), {"Content-Type": "application/json"})
        stream = tracer.getresponse()
        assert stream.status == 200, stream.read()
        tracing.ctl("get", grain, code=3)
        assert "observed already" in activating.ctl("trace", grain, code=4)
        meanwhile()
        for amount in (1, 2):
            assert call(activating, grain, "ask", "api.Add", amount=amount)[0] == 200
        activating.ctl("get", grain, "--node", "self")
        *traced, end = (each for each in map(json.loads, stream) if each["type"] != "heartbeat")
    assert ([each["message"]["amount"] for each in traced], end["reason"]) == ([1, 2], "max")


def test_one_command_explains_each_stuck_order_after_a_restart_of_all_nodes(folder):
    [port] = free_ports(1)
    cluster = Cluster(folder, 2, *PLUGINS, f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s", "--remoting.trust-loopback=true",
                      NO_DRAIN)
    cluster.seeds = cluster.gossip[:1]
    with Service() as service, all_nodes(cluster) as (first, second):
        request_id = get_stuck(first, service)
        assert "GoAktActivity" not in first.ctl("events", "--limit", "10000", "-o", "json")
        check_trace_waits(first, second, "tally/elsewhere")
        check_trace_waits(first, first, "tally/here")
    with all_nodes(cluster, f"--admin.listen=127.0.0.1:{port}") as (first, second):
        check_causes(second, service, request_id)
        check_documents(second, Api(port))
        check_trace_waits(first, second, "ledger/loading")
        check_trace_waits(first, first, "ledger/bereft", meanwhile=second.stop)


def test_the_log_has_the_request_id_of_each_problem_and_survives_a_flood(folder):
    [port] = free_ports(1)
    with Node(folder, *PLUGINS, f"--api.listen=127.0.0.1:{port}", f"--state.sqlite.path={folder}/state.db").ready() as node:
        api = Api(port)
        problems = [api.get("/v1/nothing").json(), api.ask("tally/a", "api.Add", amount="many").json(),
                    api.request("GET", "/", headers={"Content-Length": "x"}).json(), request(node, "GET", "/v1/actors/nobody")[1]]
        flood = 1_000
        with contextlib.closing(api.connect()) as connection:
            for _ in range(flood):
                connection.request("GET", "/v1/flood")
                connection.getresponse().read()
        problems.append(call(node, THROWING, "ask", "durable.Add", then="throw")[1])

        for problem in problems:
            [line] = rows(node, "logs", "--grep", problem["requestId"], "--logger", "api,admin")[0]
            assert (line["code"], line["detail"], line["path"]) == (problem["code"], problem["detail"], problem["instance"])
            eventually("it is in the file", lambda: problem["requestId"] in node.log())
        seconds = [line["ts"][:19] for line in rows(node, "logs", "--grep", "/v1/flood", "--limit", str(flood))[0]]
        # The seconds of the limit need not begin with those of the clock.
        assert 0 < max(map(seconds.count, seconds)) <= 20

#!/usr/bin/env python3
"""A server for responses that a real node cannot be made to send. Writes its URL to a file.

    /v1/events?follow     two events and a broken connection; to whoever comes back with the id of
                          the second one a gap, a heartbeat and a third event, then "end"
    /v1/actors/slow       no answer
    /v1/actors/page       a proxy's page instead of an answer
    /v1/actors/broken     200 with something that is no JSON
    /v1/actors/STATUS.CODE  that problem, with Retry-After; also below /v1/dcs and /v1/placement/explain
    /v1/operations/OP     runs the first two times, then is what its name says
    any POST or PUT       the operation or the problem STATUS.CODE that its path or body names
    /v1/cluster           a cluster of three
    PATH?nodes=...        three nodes: one responds, one does not, and one runs GoAkt (Go)
    /hostile/STATUS/...   control characters and a forged line in every text and in the head
    anything else         503
"""

import http.server
import json
import re
import sys
import threading
import time

OF_NODES = {
    "/v1/version": {"kind": "Version", "version": "1.2.3", "system": "shop", "impl": "cpp"},
    "/v1/tree": {"kind": "Tree", "system": "shop", "root": {"name": "root", "children": [{"name": "till"}]}},
    "/v1/actors": {"items": [{"name": "till"}, {"name": "clock"}], "next": "second"},
    "/v1/schedules": {"items": [{"ref": "tick", "target": "till"}]},
    "/v1/deadletters": {"items": [{"id": "n-1", "time": "2026-01-02T03:04:05.000Z", "to": "till"}]},
    "/v1/schedules/tick": {"ref": "tick", "target": "till", "paused": False},
    "/v1/deadletters/stats": {"total": 3, "kept": 1, "byReason": [{"reason": "unhandled", "count": 1}]},
    "/v1/topics": {"items": [{"name": "news", "subscribers": 1}]},
    "/v1/operations": {"items": [{"id": "op-1", "type": "drain"}]},
    "/v1/logs": {"last": "n-1", "items": [{"ts": "2026-01-02T03:04:05.000Z", "level": "info", "msg": "member failed",
                                           "node": "10.0.0.9:3320"}]},
    "/readyz": {"status": "ok", "checks": []},
    "/v1/partitions": {"items": [{"id": 7, "owner": "10.0.0.4:3320", "backups": ["10.0.0.5:3320"], "entries": 12}]},
    "/v1/top": {"actors": 1, "items": [{"name": "till", "actorKind": "shop.till", "ratePerSecond": 7}]},
    "/v1/events": {"last": "n-1", "items": [{"id": "n-1", "time": "2026-01-02T03:04:05.000Z",
                                             "type": "actor.started", "actor": "till"}]},
}
# Without the query parameter `nodes`.
OF_ENDPOINT = {
    "/v1/placement-rules": {"revision": 1},
    "/v1/kinds": {"items": [{"name": "cart", "type": "grain"}]},
    "/v1/discovery": {"items": [{"name": "etcd", "state": "active", "addresses": ["10.0.0.4:3322", "10.0.0.5:3322"]},
                                {"name": "dns", "state": "failing", "addresses": [], "lastError": "no such host"}]},
}
HOSTILE = "<\x1b]0;x\x07\x9b2J\u202e\r\nFORGED>"
HOSTILE_OBJECT = dict.fromkeys("code title detail hint requestId id name key value state status node system type msg version".split(), HOSTILE)
looks = {}
ended = threading.Event()  # the stream of events
stop = threading.Event()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def answer(self, status, body, kind="application/json"):
        data = body.encode()
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def chunk(self, thing):
        data = (json.dumps(thing) + "\n").encode()
        self.wfile.write(b"%x\r\n%s\r\n" % (len(data), data))

    def events(self):
        if ended.is_set():  # refuses to reconnect, even if the server has not stopped yet
            self.close_connection = True
            return
        self.send_response(200)
        self.send_header("Content-Type", "application/x-ndjson")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        self.close_connection = True
        if self.headers.get("Last-Event-ID") != "n-2":
            for number in (1, 2):
                self.chunk({"id": f"n-{number}", "time": "2026-01-02T03:04:05.000Z",
                            "type": "actor.started", "actor": f"a{number}"})
            return  # in the middle of the body
        self.chunk({"type": "gap", "missed": 42})
        self.chunk({"type": "heartbeat"})
        self.chunk({"id": "n-45", "time": "2026-01-02T03:04:06.000Z", "type": "actor.stopped",
                    "actor": "a1"})
        ended.set()
        self.chunk({"type": "end", "reason": "node-leaving"})
        self.wfile.write(b"0\r\n\r\n")
        self.wfile.flush()
        stop.set()

    def operation(self, name):
        looks[name] = looks.get(name, 0) + 1
        over = looks[name] > 2 and name != "op-endless"
        self.answer(200, json.dumps({
            "kind": "Operation", "id": name, "type": "drain", "target": "x",
            "state": name[3:] if over else "running",
            "progress": {"total": 4, "done": 4 if over else 1, "failed": 0}}))

    def nodes(self, path):
        if "page=second" in self.path:
            self.answer(200, json.dumps({"items": [
                {"node": "10.0.0.4:3320", "document": {"items": [{"name": "bell"}]}}]}))
            return
        self.answer(200, json.dumps({"items": [
            {"node": "10.0.0.4:3320", "document": OF_NODES[path]},
            {"node": "10.0.0.5:3320", "problem": {
                "status": 504, "code": "node-timeout", "detail": "no response from 10.0.0.5:3320 in time"}},
            {"node": "10.0.0.6:3320", "problem": {
                "status": 501, "code": "peer-unsupported", "detail": "10.0.0.6:3320 runs GoAkt (Go)"}}]}))

    def hostile(self, status):
        body = {**HOSTILE_OBJECT, "items": [HOSTILE_OBJECT], "changed": [HOSTILE], "warnings": [HOSTILE], "root": {"children": [HOSTILE_OBJECT]}}
        if "nodes=" in self.path:
            body["items"] = [{"node": HOSTILE, "document": dict(body)}, {"node": HOSTILE, "problem": HOSTILE_OBJECT}]
        is_text = status == 502 or re.search("/stacks|/metrics", self.path)
        data = b"\x1b[2J\x9b\xff" if is_text else json.dumps(body, ensure_ascii=False).encode()
        self.wfile.write(b"HTTP/1.1 %d \x9b2J\r\nServer: \x9b2J\r\nContent-Length: %d\r\n\r\n%s" % (status, len(data), data))

    def do_GET(self):
        path = self.path.split("?")[0]
        if path.startswith("/hostile/"):
            self.hostile(int(path.split("/")[2]))
        elif "nodes=" in self.path:
            self.nodes(path)
        elif path in OF_ENDPOINT:
            self.answer(200, json.dumps(OF_ENDPOINT[path]))
        elif path == "/v1/events":
            self.events()
        elif path == "/v1/cluster":
            self.answer(200, json.dumps({
                "kind": "Cluster", "system": "shop", "node": "10.0.0.4:3320", "leader": "10.0.0.4:3320",
                "members": {"active": 3, "suspect": 0, "failed": 1}, "quorum": 2, "hasQuorum": True}))
        elif path == "/v1/actors/slow":
            time.sleep(30)
        elif path == "/v1/actors/page":
            self.answer(502, "<html>bad gateway</html>", "text/html")
        elif path == "/v1/actors/broken":
            self.answer(200, "not json")
        elif found := re.fullmatch(r"/v1/(?:actors|dcs|nodes|placement/explain)/(\d{3})\.([a-z-]+)", path):
            self.answer(int(found[1]), json.dumps({"code": found[2], "detail": "as wished"}),
                        "application/problem+json")
        elif path.startswith("/v1/operations/"):
            self.operation(path.rsplit("/", 1)[1])
        else:
            self.answer(503, '{"code":"starting","detail":"soon"}', "application/problem+json")

    def do_POST(self):
        request = self.path + self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        if self.path.startswith("/hostile/"):
            self.do_GET()
        elif found := re.search(r"op-[a-z]+", request):
            self.operation(found[0])
        elif found := re.search(r"(\d{3})\.([a-z-]+)", request):
            self.answer(int(found[1]), json.dumps({"code": found[2], "detail": "as wished"}), "application/problem+json")
        elif re.search("/(pause|resume|reload)", request):
            self.answer(200, "{}")
        else:
            self.do_GET()

    do_PUT = do_DELETE = do_POST


server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
server.daemon_threads = True
with open(sys.argv[1], "w", encoding="utf-8") as out:
    out.write(f"http://127.0.0.1:{server.server_port}")
threading.Thread(target=server.serve_forever, daemon=True).start()
stop.wait(float(sys.argv[2]) if len(sys.argv) > 2 else 60)
time.sleep(0.1)  # lets the last bytes be sent

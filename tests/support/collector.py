"""An endpoint for OTLP over HTTP. It repeats the replies of a real collector, and OpenTelemetry's own decoder reads what it receives."""
import base64
import http.server
import json
import pathlib
import subprocess
import threading
import time

from support.go_peers import peer_program
from support.waiting import DEADLINE

# By the outcome of the request. test_otlp_collector.py compares them with those of the OpenTelemetry Collector.
REPLIES = json.loads((pathlib.Path(__file__).parent / "collector_replies.json").read_text(encoding="utf-8"))


class Collector(http.server.ThreadingHTTPServer):
    """Responds with `reply`, and keeps the requests that it has accepted."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):  # pylint: disable=invalid-name
            body = self.rfile.read(int(self.headers["Content-Length"]))
            reply = self.server.reply
            if reply["status"] == 200:
                self.server.requests.append((self.path, self.headers, body))
            self.server.times.append(time.monotonic())
            content = bytes.fromhex(reply["body"])
            self.send_response(reply["status"])
            for name, value in {**reply["headers"], "Content-Length": str(len(content))}.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(content)

        def log_message(self, *_):
            pass

    def __init__(self, outcome="accepted"):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.reply = REPLIES[outcome]
        self.requests = []
        self.times = []  # of all requests
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def spans(self):
        """Returns the spans with hexadecimal ids, and with their attributes and those of their resource as a dictionary."""
        # Protobuf merges messages that follow each other. A request is repeated if the response has come late.
        decoded = subprocess.run([peer_program("otlp-peer", "GOAKT_OTLP_PEER")], input=b"".join(body for *_, body in self.requests),
                                 stdout=subprocess.PIPE, timeout=DEADLINE, check=True).stdout
        spans = [{**span, **{key: base64.b64decode(span.get(key, "")).hex() for key in ("traceId", "spanId", "parentSpanId")},
                  "attributes": {one["key"]: one["value"]["stringValue"]
                                 for one in source["resource"]["attributes"] + span.get("attributes", [])}}
                 for source in json.loads(decoded).get("resourceSpans", []) for scope in source["scopeSpans"] for span in scope["spans"]]
        return list({span["spanId"]: span for span in spans}.values())

"""A subscriber of a topic."""
import json
import subprocess

from support import build
from support.waiting import eventually


class Tail:
    """Subscribes to the topic "news" on a node until the end of the test."""

    def __init__(self, node):
        self.path = node.folder / "news"
        self.errors = node.folder / "news-errors"
        with open(self.path, "wb") as out, open(self.errors, "wb") as errors:
            self.process = subprocess.Popen([build.goaktctl(), "topic", "tail", "news", "-o", "ndjson"], stdout=out,
                                            stderr=errors, env=node.environment)
        eventually("subscription", lambda: "news" in node.ctl("topic", "list", "--node", "self", "-o", "name"))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def texts(self):
        lines = self.path.read_text(encoding="utf-8")
        return [json.loads(line)["message"] for line in lines[:lines.rfind("\n") + 1].splitlines()]

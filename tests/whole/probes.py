"""The clients of the application's probes. application/whole.proto describes the requests and the readings."""
import dataclasses
import datetime
import http.client
import json
import re
import threading
import time

from support import build
from support.admin import request
from support.followers import Follower
from support.waiting import eventually
from support.webhooks import signed
from whole.deployment import DATACENTERS, EVENT_RETENTION

FEATURES = tuple(re.findall(r"^  ([A-Z_]+) = \d+;", (build.SOURCE / "tests/whole/application/whole.proto").read_text(), re.MULTILINE))
# What the store holds is the same in all its datacenters. The other features belong to one cluster.
SHARED = ("DURABLE_GRAIN", "IDEMPOTENCY_KEY", "DURABLE_MESSAGE", "REMINDER", "TIME_TO_LIVE", "ACTIVITY", "INDEX", "PROJECTION", "FOLLOWER",
          "DEFERRED_REPLY", "WEBHOOK")
TIMEOUT = 10
WEIGHT = 101
WEBHOOK_KEY = b"whole"


class NoProgress(Exception):
    """A use of a feature has failed, which by itself breaks no rule."""


def ask_prober(member, message_type, **message):
    status, document = request(member.node, "POST", f"/v1/grains/whole.prober/{member.name}-{member.process_id()}/ask",
                               {"type": message_type, "message": message, "timeoutMs": 1000 * TIMEOUT}, TIMEOUT + 1)
    if status != 200:
        raise NoProgress(f"{status} {document['detail'] if document else ''}")
    return document["message"]


def start_application(member):
    """Spawns the actors and activates the eager grains, unless they run."""
    def attempt():
        try:
            ask_prober(member, "whole.Setup")
        except NoProgress as error:
            raise AssertionError(error) from error
    eventually(attempt)


def configure(cluster):
    """Makes the decisions of an operator. No event is a reason to make them again."""
    def command(*words):
        result = cluster.members[0].node.try_ctl(*words)
        assert result.returncode == 0 or "exists" in result.stderr, result.stderr

    eventually(lambda: command("placement", "set", "--kind=whole.placed", f"--role={cluster.big_role}"))
    eventually(lambda: command("node", "set", cluster.big_node, f"--weight={WEIGHT}"))
    eventually(lambda: command("schedule", "create", "whole.witness/schedule", "--every=2s", "--ref=beat", "--type=whole.Beat", "--json={}"))


class Probe:
    """Uses one feature, and reports each result to the judge."""

    def __init__(self, feature, run):
        self.feature, self.run = feature, run
        self.round = 0
        # Guards `last`, which is all that the client remembers.
        self.lock, self.last = threading.Lock(), {}

    def use(self, member):
        judge, begin = self.run.judge, time.monotonic()
        with self.lock:
            try:
                progress, goal = self.read(member)
                judge.note_reading(self.feature, member.name, begin, time.monotonic(), progress, goal)
            except NoProgress as error:
                judge.note_error(self.feature, member.name, str(error))

    def read(self, member):
        """Returns the progress and the goal."""
        self.round += 1
        self.last["reading"] = reading = ask_prober(
            member, "whole.Probe", feature=self.feature, round=self.round, last=self.last.get("reading", {}),
            keepsMemory=self.run.keeps_memory(self.feature))
        self.require(not reading.get("violation"), reading.get("violation"))
        return int(reading.get("progress", 0)), int(reading.get("goal", 0))

    def require(self, holds, violation):
        if not holds:
            self.run.judge.note_violation(self.feature, violation)


class RuleProbe(Probe):
    """During an event, the grain may run anywhere. At other times, the operator's decisions must be in force."""

    def read(self, member):
        result, big = super().read(member), self.run.cluster.big_node
        if not self.run.is_disturbed:
            if (node := self.last["reading"]["instance"]["node"]) != big:
                raise NoProgress(f"the grain was activated on {node}")
            if (weight := (member.get(f"/v1/nodes/{big}") or {}).get("weight")) != WEIGHT:
                raise NoProgress(f"{big} has the weight {weight}")
        return result


class FollowerProbe(Probe):
    """Also follows the events over HTTP. Like a browser, it keeps its connection until that fails."""
    follower = None

    def read(self, member):
        progress, goal = super().read(member)
        try:
            self.follower = self.follower or self.connect(member)
            while self.last.get("number", 0) < goal:
                self.receive()
        except (OSError, http.client.HTTPException, NoProgress) as error:
            if self.follower:
                self.follower.close()
            self.follower = None
            raise NoProgress(f"over HTTP: {error}") from error
        return progress, goal

    def connect(self, member):
        try:
            with member.host.entered():
                return Follower(dataclasses.replace(member.api(), timeout=TIMEOUT / 2), "whole.source/FOLLOWER", last_id=self.last.get("id", ""))
        except Follower.Refused as refusal:
            if refusal.status == 410:
                self.require(time.time() - self.last["recorded"] >= EVENT_RETENTION, "an event has expired early")
                self.last.update(id="", number=0)
            raise NoProgress(refusal) from refusal

    def receive(self):
        event, previous = self.follower.next(), self.last.get("number")
        if not event or "number" not in event:
            raise NoProgress(f"the stream has ended with {event}")
        self.require(not previous or event["number"] == previous + 1, f"event {event['number']} has followed {previous}")
        self.last.update(id=self.follower.last_id, number=event["number"], recorded=datetime.datetime.fromisoformat(event["time"]).timestamp())


class WebhookProbe(Probe):
    """Like a provider, it repeats an event until that is acknowledged, and sometimes afterwards. The sink notices duplicates."""

    def read(self, member):
        delivered = self.last.get("delivered", 0)
        self.require(self.post(member, delivered + 2, b"forged") != 204, "a forged event was acknowledged")
        for number in range(max(delivered, 1), delivered + 2):
            if (status := self.post(member, number, WEBHOOK_KEY)) != 204:
                raise NoProgress(f"event {number} got status {status}")
        self.last["delivered"] = goal = delivered + 1
        progress, _ = super().read(member)
        self.require(progress >= goal, "an event was acknowledged before its commit")
        return progress, goal

    @staticmethod
    def post(member, number, key):
        body = json.dumps({"value": number, "unknown": {}}).encode()
        try:
            with member.host.entered():
                api = dataclasses.replace(member.api(), timeout=TIMEOUT)
                return api.post("/v1/webhooks/numbers", body, signed(key, f"event-{number}", body)).status
        except (OSError, http.client.HTTPException) as error:
            raise NoProgress(f"over HTTP: {error}") from error


def features_of(registry):
    return SHARED if registry == DATACENTERS else FEATURES


def make_probes(run):
    special = {"PLACEMENT_RULE": RuleProbe, "FOLLOWER": FollowerProbe, "WEBHOOK": WebhookProbe}
    return [special.get(feature, Probe)(feature, run) for feature in run.features]

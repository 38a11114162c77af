"""Tests references to streams between goaktd and a GoAkt (Go) node, with each of them in all four roles."""
import pytest

from support.go_peers import Peer
from support.streams import ENDLESS, LONG, streamer
from support.waiting import eventually

pytestmark = pytest.mark.go


class GoStreamer(Peer):
    def __init__(self):
        super().__init__("-name", "theirs")

    def ref(self, command, text=""):
        return self.does(f"stream-{command}", self.place, "-", str(text), event="ref")["ref"]

    def begin(self, command, ref, text=""):
        """Starts a stream. ended() returns its outcome."""
        name, place = ref.split("/")[0].split("@")
        self.process.stdin.write(f"stream-{command} {place.replace(':', ' ')} {name} {text}\n")
        self.process.stdin.flush()

    def ended(self):
        event = self.wait("streamed")
        return f"{event['count']} {event['outcome']}"

    def accepted(self):
        return int(self.does("stream-accepted", self.place, "-", event="counted")["count"])


@pytest.fixture(name="pair")
def make_pair(folder):
    with streamer(folder, "ours") as ours, GoStreamer() as go:
        yield ours, go


def test_elements_pass_in_all_four_roles(pair):
    ours, go = pair
    go.begin("read", ours.offer(LONG))
    assert go.ended() == f"{LONG} ok"

    assert ours.write(go.ref("accept"), LONG).result() == "ok"
    eventually("the sink has all", lambda: go.accepted() == LONG)

    go.begin("write", ours.accept(), LONG)
    assert ours.read().result() == f"{LONG} ok"
    assert go.ended() == "0 ok"

    # A Go reader fails at 5,000. Beyond the demand that is open, a Go source may overflow.
    count = min(LONG, 100_000)
    assert ours.read(go.ref("offer", count)).result() == f"{count} ok"

    go.begin("relay", f"{ours.name}@{ours.place}", 2000)
    assert go.ended() == "2000 ok", "references cross as CBOR"


def test_errors_and_cancellations_cross(pair):
    ours, go = pair
    go.begin("read", ours.offer(3, "fail"))
    assert go.ended() == "3 as told"

    go.begin("write", ours.accept(), "0 fail")
    assert ours.read().result() == "0 user: as told"
    go.ended()

    go.begin("write", ours.accept(), ENDLESS)
    assert ours.read(limit=10).result() == "10 ok"
    assert go.ended() == "0 the reader has canceled the stream"

    ref = go.ref("offer", 500)
    assert ours.read(ref, limit=10).result() == "10 ok"


def test_a_second_subscriber_and_a_wrong_element_get_errors(pair):
    ours, go = pair
    ref = ours.offer(1)
    go.begin("read", ref)
    assert go.ended() == "1 ok"
    go.begin("read", ref)
    assert go.ended().endswith("has been used")

    ref = go.ref("offer", 1)
    assert ours.read(ref).result() == "1 ok"
    assert ours.read(ref).result() == "0 user: stream: source ref already consumed"

    assert ours.read(go.ref("offer-texts")).result().startswith("0 invalid_message: the stream has an element of type")
    assert ours.read(go.ref("offer-strangers")).result().startswith("0 invalid_message: remote: CBOR type not registered")


@pytest.mark.slow
def test_a_silent_go_peer_is_examined(pair):
    ours, go = pair
    go.begin("write-and-idle", ours.accept(), 1)
    idle = ours.read()
    # Both streams are examined after the same time, and the second one began later.
    ours.await_progress(1)
    assert ours.write(go.ref("accept-texts"), ENDLESS).result().startswith("invalid_message")
    assert not idle.done()
    go.process.kill()
    assert idle.result().startswith("1 connection_lost")

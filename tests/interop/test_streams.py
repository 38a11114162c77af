"""Tests references to streams between goaktd and a GoAkt (Go) node, with each of them in all four roles."""
import pytest

from support.go_peers import Peer
from support.streams import ENDLESS, LONG, streamer
from support.waiting import eventually

pytestmark = pytest.mark.go


class GoStreamer(Peer):
    """In GoAkt 4.2.13, a stage that stops with messages in its mailbox keeps a worker busy for ever. So a peer has spare
    workers, and serves only one test."""

    def __init__(self):
        super().__init__("-name", "theirs", environment={"GOMAXPROCS": "16"})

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


def test_go_reads_our_source(pair):
    ours, go = pair
    ref = ours.offer(LONG)
    go.begin("read", ref)
    assert go.ended() == f"{LONG} ok"
    go.begin("read", ref)
    assert go.ended().endswith("has been used")
    go.begin("read", ours.offer(3, "fail"))
    assert go.ended() == "3 as told"


def test_we_read_a_source_of_go(pair):
    ours, go = pair
    # A Go reader fails at 5,000. Beyond the demand that is open, a Go source may overflow.
    count = min(LONG, 100_000)
    ref = go.ref("offer", count)
    assert ours.read(ref).result() == f"{count} ok"
    assert ours.read(ref).result() == "0 user: stream: source ref already consumed"
    assert ours.read(go.ref("offer", 500), limit=10).result() == "10 ok"


def test_we_write_to_a_sink_of_go(pair):
    ours, go = pair
    assert ours.write(go.ref("accept"), LONG).result() == "ok"
    eventually("the sink has all", lambda: go.accepted() == LONG)


def test_go_writes_to_our_sink(pair):
    ours, go = pair
    go.begin("write", ours.accept(), LONG)
    assert ours.read().result() == f"{LONG} ok"
    assert go.ended() == "0 ok"
    go.begin("write", ours.accept(), "0 fail")
    assert ours.read().result() == "0 user: as told"


def test_our_sink_cancels_a_writer_of_go(pair):
    ours, go = pair
    go.begin("write", ours.accept(), ENDLESS)
    assert ours.read(limit=10).result() == "10 ok"
    assert go.ended() == "0 the reader has canceled the stream"


def test_references_cross_as_cbor(pair):
    ours, go = pair
    go.begin("relay", f"{ours.name}@{ours.place}", 2000)
    assert go.ended() == "2000 ok"


def test_an_element_of_another_type_fails_the_stream(pair):
    ours, go = pair
    assert ours.read(go.ref("offer-texts")).result().startswith("0 invalid_message: the stream has an element of type")
    assert ours.read(go.ref("offer-strangers")).result().startswith("0 invalid_message: remote: CBOR type not registered")


def test_a_silent_go_peer_is_examined(pair):
    ours, go = pair
    go.begin("write-and-idle", ours.accept())
    idle = ours.read()
    # Both streams are examined after the same time, and the second one began later.
    ours.await_progress(1)
    assert ours.write(go.ref("accept-texts"), ENDLESS).result().startswith("invalid_message")
    assert not idle.done()
    go.process.kill()
    assert idle.result().startswith("1 connection_lost")

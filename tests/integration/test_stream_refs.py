"""Tests references to streams between processes. tests/unit/testkit/stream_refs_test.cc has the faults."""
import concurrent.futures

import pytest

from support import build
from support.certificates import issue_certificate, make_authority, tls_flags
from support.cluster import Cluster
from support.streams import ENDLESS, LONG, Streamer, streamer
from support.waiting import eventually


@pytest.mark.slow
def test_long_streams_pass_both_kinds_of_reference_locally_and_with_tls(folder):
    make_authority(folder)
    issue_certificate(folder, "node")
    with streamer(folder, "here", *tls_flags(folder, "node")) as here, streamer(folder, "there", *tls_flags(folder, "node")) as there:
        for writer in (here, there):
            assert here.read(writer.offer(LONG)).result() == f"{LONG} ok"
            written = writer.write(here.accept(), LONG)
            assert here.read().result() == f"{LONG} ok"
            assert written.result() == "ok"
        written = there.write(here.accept(), ENDLESS)
        assert here.read(limit=1000).result() == "1000 ok"
        assert written.result().startswith("request_canceled")
        read = here.read(there.offer(1, "idle"))
        here.await_progress(1)
        there.node.stop()
        assert read.result().startswith("1 system_shutting_down")
        here.offer(1)
        here.node.stop()


def test_a_drain_fails_the_streams_of_its_node_with_a_temporary_error(folder):
    cluster = Cluster(folder, 2, f"--plugins.load={build.plugin('interop_plugin')}", "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    with concurrent.futures.ThreadPoolExecutor(1) as pool, cluster.start(0) as first, cluster.start(1) as second:
        cluster.settled()
        reader, writer = Streamer(first, pool, "reader"), Streamer(second, pool, "writer")
        read = reader.read(writer.offer(1, "idle"))
        reader.await_progress(1)
        eventually("the drain", lambda: second.try_ctl("drain", cluster.id(1), "--accept-losses", "-y").returncode == 0)
        assert read.result().startswith("1 relocation_in_progress")

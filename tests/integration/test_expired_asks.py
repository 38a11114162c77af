"""An ask whose caller has given up is dropped before its handler."""
import contextlib

import pytest

from support import build
from support.admin import metric, post
from support.api import Api, response_on
from support.cluster import Cluster, wait_for_members
from support.ports import free_ports
from support.waiting import eventually

CALLS = 10


@pytest.mark.parametrize("caller", ["local", "remote"])
def test_calls_that_have_timed_out_are_not_handled(folder, caller):
    cluster = Cluster(folder, 2, f"--plugin={build.plugin('api_plugin')}", f"--state.sqlite.path={folder}/state.db",
                      "--remoting.insecure=true")
    cluster.seeds = cluster.gossip[:1]
    apis = [Api(port) for port in free_ports(2)]
    release = folder / "release"
    with contextlib.ExitStack() as stack:
        def start(number):
            return stack.enter_context(cluster.start(number, f"--api.listen=127.0.0.1:{apis[number].port}")).ready()

        def count(api):
            return eventually("a reply", lambda: (reply := api.ask("tally/slow", "api.Add")).status == 200 and reply.json())["message"]["value"]

        owner = node = start(0)
        api = apis[0]
        assert count(api) == 0
        if caller == "remote":
            node, api = start(1), apis[1]
            wait_for_members(node, [cluster.id(0), cluster.id(1)])
            assert count(api) == 0
        busy = apis[0].send("POST", "/v1/grains/tally/slow/ask/api.Wait", {"file": str(release)})
        eventually("the grain is busy", lambda: metric(owner, "goakt_api_calls_in_flight") == 1)

        for _ in range(CALLS):
            assert api.ask("tally/slow", "api.Add", {"Request-Timeout": "50"}, amount=1).problem() == (504, "ask-timeout")
            assert post(node, "/v1/grains/tally/slow/ask", {"type": "api.Add", "message": {"amount": 1}, "timeoutMs": 50})[0] == 504
        # The owner's time begins when a call arrives, so the last ones end later there than at their caller.
        assert api.ask("tally/slow", "api.Add", {"Request-Timeout": "1000"}).status == 504
        release.touch()

        assert response_on(busy).status == 200
        assert count(api) == 0
        eventually(lambda: metric(owner, "goakt_expired_asks_total") >= CALLS)
        assert owner.log().count("late reply") <= 1

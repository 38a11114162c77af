"""Tests endpoints of GoAkt's reliable delivery beside a goaktd. The consumers are of a kind that the goaktd has too.

These tests require a GoAkt after 4.4.3, and a peer that was built with the tag `reliable`.
"""
import pytest

from interop.test_departures import RELOCATION, Cpp, Go, cluster, only, pytestmark  # noqa: F401
from support.waiting import until_it_passes

FLOWS = range(4)


def check_delivery(sender, receivers, first, last):
    for flow in FLOWS:
        sender.tell(f"producer{flow}", str(last))
    expected = {(f"consumer{flow}", str(number)) for flow in FLOWS for number in range(first, last + 1)}

    def check():
        arrived = expected & {message for receiver in receivers for message in list(receiver.heard)}
        assert len(arrived) == len(expected), "messages that have arrived"
    until_it_passes(check, RELOCATION)


@pytest.mark.parametrize("is_killed", [False, True], ids=["leaves", "killed"])
@pytest.mark.parametrize("kinds", [(Cpp, Go, Go), (Go, Cpp, Go)], ids=["goaktd_leads", "go_leads"])
def test_consumers_of_a_departing_go_node_continue(folder, kinds, is_killed):
    with cluster(folder, kinds) as members:
        staying, departing = only(Go, members)
        for flow in FLOWS:
            staying.asks("producer", f"producer{flow}", f"consumer{flow}")
            departing.asks("consumer", f"consumer{flow}", f"producer{flow}")
        check_delivery(staying, [departing], 1, 10)
        if is_killed:
            departing.process.kill()
        else:
            departing.leave()
        check_delivery(staying, [staying], 11, 60)


def test_consumers_that_goakt_places_on_a_goaktd_run_on_a_go_node(folder):
    with cluster(folder, (Cpp, Go)) as (_, go):
        for flow in FLOWS:
            go.asks("producer", f"producer{flow}", f"consumer{flow}")
            go.asks("place-consumer", f"consumer{flow}", f"producer{flow}")
        check_delivery(go, [go], 1, 50)

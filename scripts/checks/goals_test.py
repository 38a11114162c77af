"""bench/goals.py compares each figure with the right reference, and in the right direction."""
import json
import subprocess
import sys

import pytest

from support import build


def figure(name, unit, ours, anchors=None, **peers):
    return [{"program": program, "name": name, "unit": unit, "median": median, "anchors": anchors or {}}
            for program, median in {"goakt-cpp": ours, **peers}.items()]


CASES = {
    "a rate must reach its multiple": (figure("saga", "op/s", 200, restate=100), "saga MISSED 2 × restate"),
    "a time must stay below its share": (figure("application.cpu", "ns", 1, pekko=4), "application.cpu met 0.25 × pekko"),
    "the best rate is the highest": (figure("counter", "op/s", 100, restate=1, workerd=20), "counter MISSED 5 × workerd"),
    "the best time is the lowest": (figure("remote-ask-actor", "ns", 4, caf=9, erlang=2), "remote-ask-actor MISSED 2 × erlang"),
    "a missing peer decides nothing": (figure("saga", "op/s", 200, workerd=1) + figure("counter", "op/s", 1), ""),
    "the figure of a peer can have another name": (figure("ask-worker", "ns", 1) + figure("ask", "ns", 9, goakt=4)[1:], "ask-worker met 0.25 × goakt"),
    "the reference can be our own": (figure("codec", "op/s", 12) + figure("codec.pb", "op/s", 2), "codec met 6 × codec.pb"),
    "an anchor is that of the same run": (figure("remote-ask", "ns", 30, {"tcp_pp": 10}) + figure("tcp_pp", "ns", 0, anchor=30)[1:],
                                          "remote-ask MISSED 3 × tcp_pp"),
    "less traffic is better": (figure("cluster-idle-1m.sent", "B/s", 500), "cluster-idle-1m.sent met 500 B/s")}


@pytest.mark.parametrize("case", CASES)
def test_a_goal_is_judged(tmp_path, case):
    data, verdict = CASES[case]
    (tmp_path / "run.json").write_text(json.dumps(data))
    output = subprocess.check_output([sys.executable, "-X", "utf8", build.SOURCE / "bench/goals.py", tmp_path / "run.json"], encoding="utf-8")
    assert output.partition(";")[0].split() == verdict.split()

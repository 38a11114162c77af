"""What `goaktctl cluster check` says during and after a fault."""
import json
import pathlib

from support.admin import get
from support.waiting import DEADLINE, eventually

TROUBLESHOOTING = pathlib.Path(__file__).parents[2] / "docs/reference/operations/troubleshooting.md"


def flattened(top):
    """Returns the findings of a report, each followed by its consequences."""
    return [one for finding in top for one in (finding, *finding["consequences"])]


def report(node):
    """Checks the cluster through the node, and returns the findings at the top.

    Each finding must have a remedy and a section in the documentation.
    """
    result = node.try_ctl("cluster", "check", "-o", "json")
    assert result.returncode in (0, 11), f"goaktctl cluster check: {result.stderr}"
    check = json.loads(result.stdout)
    everything = flattened(check["findings"])
    assert check["healthy"] == (result.returncode == 0) == all(one["severity"] == "warning" for one in everything), check
    for finding in everything:
        assert finding["remedy"] and finding["nodes"], finding
        assert f"\n### `{finding['check']}`\n" in TROUBLESHOOTING.read_text(encoding="utf-8"), finding
    return check["findings"]


def findings(node):
    """Returns all findings of the check, including warnings and consequences."""
    return flattened(report(node))


def check_says_one(node, kind, subject="", deadline=DEADLINE):
    """Waits until the check has this finding at the top, and no other there. Returns it."""
    def look():
        top = report(node)
        assert [(one["check"], one["subject"]) for one in top] == [(kind, subject)], top
        return top[0]
    return eventually(look, deadline=deadline)


def check_says(node, expected, only=False, deadline=DEADLINE):
    """Waits until the check has, for each kind in `expected`, a finding with that subject or text, and returns these by kind.

    Name the subject if several members report the finding, because the text is that of whichever has reported first.
    With `only`, it must have no findings of other kinds.
    """
    def look():
        found = findings(node)
        matches = {one["check"]: one for one in found if one["check"] in expected
                   and (expected[one["check"]] == one["subject"] or expected[one["check"]] in one["detail"])}
        assert set(matches) == set(expected), f"expected {expected}, found {found}"
        assert not only or {one["check"] for one in found} == set(expected), f"expected only {expected}, found {found}"
        return matches
    return eventually(look, deadline=deadline)


def check_says_healthy(*nodes, deadline=DEADLINE):
    """Waits until the check has no finding, not even a warning."""
    for node in nodes:
        check_says(node, {}, only=True, deadline=deadline)


def announced(node, kind):
    """Returns the node's metric for that kind of finding, and the type of its last event about one. Runs no check."""
    prefix = f'goakt_findings{{check="{kind}",severity='
    [count] = [int(line.split()[-1]) for line in get(node, "/metrics")[1].splitlines() if line.startswith(prefix)]
    events = json.loads(get(node, "/v1/events?type=finding.raised,finding.cleared")[1])["items"]
    return count, max(((one["id"], one["type"]) for one in events if one["data"]["check"] == kind), default=(0, None))[1]


def wait_until_announced(node, kind, count):
    """Waits for `count` findings of that kind. On a busy machine, a probe of a periodic check can add another for a while."""
    def look():
        assert announced(node, kind) == (count, "finding.raised" if count else "finding.cleared")
    eventually(look)

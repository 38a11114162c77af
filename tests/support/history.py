"""Checks whether the recorded calls about one name are linearizable: whether they could have happened one after the other,
each at some moment between its begin and its end, with the same results.

A name has at most one owner, an actor. That is the whole model (Call.apply).
"""
import dataclasses
import math

NEVER = math.inf
FREE = None


@dataclasses.dataclass(frozen=True)
class Call:
    """`actor` is the owner that the caller learned, or FREE. A call with `end` = NEVER has an unknown outcome: it may
    happen at any time after its begin, or not at all."""
    kind: str
    actor: object
    begin: float
    end: float
    by: str = ""

    def apply(self, owner):
        """Returns (is possible, next owner)."""
        if self.kind == "claim":  # gets a free name
            return owner is FREE, self.actor
        if self.kind == "reject":  # a claim fails because the name has an owner
            return owner is not FREE, owner
        if self.kind == "release":  # ends this owner; if `actor` is FREE, any owner, or none
            return self.actor in (FREE, owner), FREE
        if self.kind == "find":  # the owner, or FREE
            return owner == self.actor, owner
        raise ValueError(self.kind)

    @property
    def is_read(self):
        return self.kind in ("reject", "find")

    def __str__(self):
        end = "?" if self.end == NEVER else f"{self.end:.3f}"
        return f"{self.begin:.3f}-{end} {self.by} {self.kind} {self.actor}"


def conflict(calls):
    """Returns None if the calls are linearizable. Otherwise returns the calls after which no order continues, as text."""
    calls = sorted(calls, key=lambda call: call.begin)
    required = sum(1 << i for i, call in enumerate(calls) if call.end != NEVER)
    open_states, seen = [(0, FREE)], set()
    furthest, reason = -1, None
    while open_states:
        done, owner = open_states.pop()
        done = add_reads(calls, done, owner)
        if done & required == required:
            return None
        if (done, owner) in seen:
            continue
        seen.add((done, owner))
        candidates = next_calls(calls, done)
        if done.bit_count() > furthest:
            furthest = done.bit_count()
            reason = f"owner {owner}, then none of:\n" + "\n".join(f"  {calls[i]}" for i in candidates)
        writes = [i for i in candidates if not calls[i].is_read and calls[i].apply(owner)[0]]
        # Releases with an unknown outcome have the same effect now, so one is tried. Those of any actor may be
        # necessary later.
        unknown = [i for i in writes if calls[i].kind == "release" and calls[i].end == NEVER]
        unknown.sort(key=lambda i: calls[i].actor is FREE)
        for i in writes:
            if i not in unknown[1:]:
                open_states.append((done | 1 << i, calls[i].apply(owner)[1]))
    return reason


def next_calls(calls, done):
    """Returns the indexes of the calls that may be next: those that begin before any other one ends."""
    limit, found = NEVER, []
    for i, call in enumerate(calls):
        if call.begin > limit:
            break
        if not done >> i & 1:
            found.append(i)
            limit = min(limit, call.end)
    return [i for i in found if calls[i].begin <= limit]


def add_reads(calls, done, owner):
    """Reads change nothing, so each is added as soon as its result is right."""
    while True:
        reads = [i for i in next_calls(calls, done) if calls[i].is_read and calls[i].apply(owner)[0]]
        if not reads:
            return done
        for i in reads:
            done |= 1 << i


def overlap(handled):
    """`handled` are (time, actor) of the messages that the actors of one name have handled. Returns None if each actor
    handled its messages before the next one handled any, otherwise the first message that violates this."""
    former, last = set(), None
    for time, actor in sorted(handled):
        if actor != last:
            if actor in former:
                return f"{actor} handled a message at {time}, after {last}"
            former.add(last)
            last = actor
    return None

"""The form of the table of entries."""

import dataclasses
from collections.abc import Callable, Sequence

from wide.clients import Step
from wide.sites import Site


class Entry:
    """One piece of work, and the ways to do it: at most one step for each interface. Each is measured in a scene of its own.

    given, then  untimed steps, which prepare the scene, and which check the effect or restore the site
    n            the usual number of targets
    floor        other work with as many targets, which should cost about the same; by default, trivial requests. Further bytes of
                 output add what they cost from a route that prints JSON from memory. Unless the floor is a command, that of a
                 command is the start of goaktctl and the request of its entry, so that a slow route is reported only once.
    once         it has no size, or its nodes take seconds to prepare, so it is measured only once
    """

    def __init__(
        self,
        name: str,
        *ways: Step,
        given: Sequence[Step] = (),
        then: Sequence[Step] = (),
        n: int = 1,
        floor: "Entry | None" = None,
        once: bool = False,
    ) -> None:
        assert len({step.way for step in ways}) == len(ways), f"{name} uses an interface twice"
        self.name, self.ways, self.given, self.then, self.n, self.floor, self.once = name, ways, given, then, n, floor, once

    def label(self, step: Step) -> str:
        return f"{self.name}:{step.way}"


@dataclasses.dataclass(frozen=True)
class Group:
    """The entries of one site. Each of the steps of `population` has its usual number of targets."""

    start: Callable[[Site], None]
    population: Sequence[tuple[int, Step]]
    entries: Sequence[Entry]

"""Measures the entries of a group beside their floors, at one size."""

import contextlib
import dataclasses
import itertools
import random
import re
import statistics
import time
from collections.abc import Iterator

import series

from wide.clients import Ctl, Step
from wide.cost import Cost, cost_of
from wide.entry import Entry, Group
from wide.preparations import BYTES, START, TRIVIAL, TRIVIAL_CALL
from wide.results import Result
from wide.scene import Failure, Scene
from wide.sites import Site

# A measurement runs up to REPETITIONS times. No further run begins once its runs and their preparations have taken SECONDS.
REPETITIONS, SECONDS = 9, 0.05
WARM_UP_TARGETS = 4


@dataclasses.dataclass(frozen=True)
class Plan:
    """`scale` multiplies all numbers of targets. A seed varies each of them, and the lengths of names."""

    only: re.Pattern[str]
    scale: float
    seed: int | None
    is_quick: bool

    def count(self, name: str, usual: int, factor: int) -> int:
        if usual == 1:
            return 1
        varied = 1 if self.seed is None else random.Random(f"{self.seed} {name}").uniform(0.6, 1.5)
        return max(2, round(usual * self.scale * varied)) * factor

    def padding(self, name: str) -> str:
        return "" if self.seed is None else "x" * random.Random(f"{name} {self.seed}").randrange(40)


class Runner:
    def __init__(self, site: Site, plan: Plan, factor: int) -> None:
        self.site, self.plan, self.factor = site, plan, factor
        self.scenes = itertools.count()
        self.costs: dict[tuple[Entry, str, int], Cost] = {}

    def measure_once(self, entry: Entry, step: Step, count: int) -> Cost:
        with Scene(self.site, f"w{next(self.scenes)}{self.plan.padding(entry.name)}w", count) as scene:
            for each in entry.given:
                each.run(scene)
            cost = cost_of(step, scene)
            for each in entry.then:
                each.run(scene)
        return cost

    def measure(self, entry: Entry, step: Step, count: int) -> Cost:
        """Returns the medians. The first use of a statement or a connection costs more, so it is not counted."""
        key = entry, step.way, count
        if key not in self.costs:
            if not entry.once:
                self.measure_once(entry, step, min(count, WARM_UP_TARGETS))
            begun, costs = time.monotonic(), [self.measure_once(entry, step, count)]
            while not entry.once and len(costs) < REPETITIONS and time.monotonic() - begun < SECONDS:
                costs.append(self.measure_once(entry, step, count))
            self.costs[key] = Cost(*(statistics.median(values) for values in zip(*map(dataclasses.astuple, costs), strict=True)))
        return self.costs[key]

    def cost_of_floor(self, floor: Entry, count: int = 1) -> Cost:
        return self.measure(floor, floor.ways[0], count)

    def floor_of(self, entry: Entry, step: Step, count: int, size: float) -> tuple[str, Cost]:
        floor = entry.floor or (TRIVIAL_CALL if step.way == "app" else TRIVIAL)
        is_command = step.way == "cli" and not isinstance(floor.ways[0], Ctl)
        request = next((each for each in entry.ways if each.way == "http"), None)
        if is_command and request:
            name, cost = "its request", self.measure(entry, request, count)
        else:
            name, cost = floor.name, self.cost_of_floor(floor, count)
        if size > cost.size:
            text = self.cost_of_floor(BYTES)
            cost += text * ((size - cost.size) / text.size)
        return (f"start + {name}", cost + self.cost_of_floor(START)) if is_command else (name, cost)

    def result_of(self, entry: Entry, step: Step) -> Result:
        count = self.plan.count(entry.name, entry.n, self.factor)
        try:
            cost = self.measure(entry, step, count)
            name, floor = self.floor_of(entry, step, count, cost.size)
        except (Failure, AssertionError) as failure:
            return Result(entry.label(step), self.factor, count, error=str(failure))
        return Result(entry.label(step), self.factor, count, cost.time, cost.cpu, name, floor.time, floor.cpu)


def run(group: Group, plan: Plan, factor: int) -> Iterator[Result]:
    entries = [entry for entry in group.entries if not entry.once or (factor == 1 and not plan.is_quick)]
    selected = [(entry, step) for entry in entries for step in entry.ways if plan.only.search(entry.label(step))]
    if not selected:
        return
    with contextlib.ExitStack() as stack:
        folder = series.folder_on_disk(stack)
        site = stack.enter_context(Site(folder))
        group.start(site)
        for usual, step in group.population:
            with Scene(site, "crowd", plan.count("population", usual, factor)) as scene:
                step.run(scene)
        runner = Runner(site, plan, factor)
        for entry, step in selected:
            yield runner.result_of(entry, step)

"""The results of a run, as JSON and as tables."""

import collections
import dataclasses
import json
import pathlib
from collections.abc import Iterable

import series


@dataclasses.dataclass(frozen=True)
class Result:
    """One way of one entry at one size, which is `factor` times the usual one. Times are in seconds; C++ has no CPU times."""

    name: str
    factor: int
    targets: int
    time: float = 0
    cpu: float = 0
    floor: str = ""
    floor_time: float = 0
    floor_cpu: float = 0
    error: str = ""

    def ratio(self, by: str) -> float:
        cost, floor = (self.cpu, self.floor_cpu) if by == "cpu" and self.floor_cpu else (self.time, self.floor_time)
        return cost / floor


def write(path: pathlib.Path, results: Iterable[Result]) -> None:
    series.write(path, map(dataclasses.asdict, results))


def read(path: pathlib.Path) -> list[Result]:
    return [Result(**record) for record in json.loads(path.read_text(encoding="utf-8"))]


def worst_first(results: Iterable[Result], by: str) -> list[list[Result]]:
    """Returns the sizes at which each entry has succeeded."""
    sizes = collections.defaultdict(list)
    for result in results:
        if not result.error:
            sizes[result.name].append(result)
    return sorted(sizes.values(), key=lambda some: -max(each.ratio(by) for each in some))


def table(results: list[Result], by: str, rows: int) -> str:
    """The growth is that of the ratio from the usual size to the large one. The times are those of the worse of the two."""
    lines = [f"{'entry':<38}{'usual':>8}{'large':>8}{'growth':>8}{'targets':>9}{'time/ms':>10}{'cpu/ms':>10}  floor"]
    for sizes in worst_first(results, by)[:rows]:
        worst = max(sizes, key=lambda each: each.ratio(by))
        ratios = {each.factor > 1: each.ratio(by) for each in sizes}
        usual, large = ratios.get(False), ratios.get(True)
        cells = ["-" if value is None else f"{value:.1f}" for value in (usual, large, usual and large and large / usual)]
        times = f"{worst.targets:>9}{1e3 * worst.time:>10.4g}{1e3 * worst.cpu:>10.4g}"
        lines.append(f"{worst.name:<38}{cells[0]:>8}{cells[1]:>8}{cells[2]:>8}{times}  {worst.floor}")
    return "\n".join(lines)


def comparison(before: list[Result], after: list[Result], by: str, rows: int) -> str:
    """Returns the worst ratios of each of two runs, beside the same entries and sizes in the opposite run."""
    runs = [{(each.name, each.factor): "failed" if each.error else f"{each.ratio(by):.1f}" for each in run} for run in (before, after)]
    lines = []
    for title, run in (("the worst before", before), ("the worst after", after)):
        lines.append(f"{title:<38}{'size':>8}{'before':>10}{'after':>10}")
        for sizes in worst_first(run, by)[:rows]:
            worst = max(sizes, key=lambda each: each.ratio(by))
            old, new = (ratios.get((worst.name, worst.factor), "-") for ratios in runs)
            lines.append(f"{worst.name:<38}{'usual' if worst.factor == 1 else 'large':>8}{old:>10}{new:>10}")
    return "\n".join(lines)

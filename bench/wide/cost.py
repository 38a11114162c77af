"""Measures the time of a step, and the CPU time of the nodes, PostgreSQL and goaktctl. That of this program is left out."""

import contextlib
import dataclasses
import resource
import time

import usage

from wide.clients import Step
from wide.scene import Scene
from wide.sites import Site


@dataclasses.dataclass(frozen=True)
class Cost:
    """The times are in seconds, and `size` is that of the output."""

    time: float
    cpu: float
    size: float = 0

    def __add__(self, other: "Cost") -> "Cost":
        return Cost(self.time + other.time, self.cpu + other.cpu, self.size + other.size)

    def __mul__(self, factor: float) -> "Cost":
        return Cost(self.time * factor, self.cpu * factor, self.size * factor)


def clocks(pids: list[int]) -> dict[int, float]:
    """Unlike /proc/PID/stat, the clock of a process is not rounded to ticks."""
    found = {}
    for pid in pids:
        with contextlib.suppress(OSError):
            found[int(pid)] = time.clock_gettime((~int(pid) << 3) | 2)
    return found


def cpu_of_children(site: Site) -> float:
    """Returns the CPU seconds of the running nodes, and of the child processes that have ended."""
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    running = [node.process.pid for node in site.nodes.values() if node.process.returncode is None]
    return ended.ru_utime + ended.ru_stime + sum(clocks(running).values())


def cpu_of_database(site: Site) -> dict[int, float]:
    return clocks(usage.processes(site.database)) if site.database else {}


def cost_of(step: Step, scene: Scene) -> Cost:
    """Raises Failure unless the step has its result."""
    step.open(scene)
    database, children, begun = cpu_of_database(scene.site), cpu_of_children(scene.site), time.perf_counter()
    output = step(scene)
    took, cpu = time.perf_counter() - begun, cpu_of_children(scene.site) - children
    cpu += sum(used - database.get(pid, 0) for pid, used in cpu_of_database(scene.site).items())
    return Cost(took, cpu, len(step.check(scene, output)))

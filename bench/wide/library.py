"""The entries for the C++ interface, which are figures of goakt_bench. Its large size is twenty times its small one."""

import json
import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterator

from support import build
from wide.results import Result

# The name of each entry, its figure, and the figure that is its floor.
FIGURES = {
    "ask": ("ask-name", "ask"),
    "ask grain": ("grain-ask", "ask"),
    "ask remote": ("remote-ask", "net-ping-pong"),
    "ask durable": ("durable-sqlite.one", "durable-sqlite.bare-one"),
    "send grain": ("grain-tell", "tell-2-1"),
    "send remote": ("remote-tell", "net-stream"),
    "send by name": ("cluster-tell", "remote-tell"),
    "spawn": ("cluster-spawn.one", "map-put"),
    "activate": ("grain-activate.one", "map-put"),
    "get": ("cluster-lookup.first", "map-get"),
    "restart": ("restart", "ask"),
    "topic publish": ("publish-256", "tell-2-1"),
    "data get": ("data-read", "ask"),
    "data update": ("data-update", "ask"),
    "stream": ("stream-async", "stream-sum"),
}
LARGE = 20


def run(only: re.Pattern[str], factor: int) -> Iterator[Result]:
    selected = {f"{name}:c++": figures for name, figures in FIGURES.items() if only.search(f"{name}:c++")}
    if not selected:
        return
    workloads = "|".join({figure.partition(".")[0] for figures in selected.values() for figure in figures})
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "figures.json")
        flags = f"--only=^({workloads})$", "--reps=1", "--force", f"--json={file}", *(["--quick"] if factor == 1 else [])
        subprocess.run([build.built("bin/goakt_bench"), *flags], stdout=subprocess.DEVNULL, check=True)
        records = json.loads(file.read_text(encoding="utf-8"))
    seconds = {each["name"]: each["median"] * 1e-9 if each["unit"] == "ns" else 1 / each["median"] for each in records if each["median"]}
    for name, (figure, floor) in selected.items():
        yield Result(name, factor, 1, time=seconds[figure], floor=floor, floor_time=seconds[floor])

#!/usr/bin/python3
"""Counts how often the threads of an idle goaktd wake up, in a single node and in each member of a cluster of three.

All nodes have default settings, durable kinds and PostgreSQL. Needs the targets goaktd, goaktctl and rivals_plugin.
"""
import argparse
import contextlib
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))

import series
import usage
from support import build
from support.cluster import Cluster, three_nodes
from support.node import Node
from support.postgres import ChildPostgres

SETTLING_SECONDS, SECONDS = 15, 4


def main():
    options = series.parse_options(argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter))
    build.folder = options.build
    with contextlib.ExitStack() as stack:
        folder = series.folder_on_disk(stack)
        database = stack.enter_context(ChildPostgres(folder))
        flags = f"--plugin={build.plugin('rivals_plugin')}", "--state.engine=postgres", f"--state.postgres.url={database.url}"
        cluster = Cluster(folder, 3, *flags)
        cluster.seeds = cluster.gossip[:1]
        groups = {"idle-node": [stack.enter_context(Node(folder / "single", *flags, "--state.postgres.schema=single")).ready()],
                  "idle-member": stack.enter_context(three_nodes(cluster))}
        figures = {name: series.Series(series.OURS, name, "wake-ups per second") for name in groups}
        time.sleep(SETTLING_SECONDS)
        for _ in series.repetitions(options):
            before = {name: usage.wake_ups(*nodes) for name, nodes in groups.items()}
            time.sleep(SECONDS)
            for name, nodes in groups.items():
                figures[name].values.append((usage.wake_ups(*nodes) - before[name]).total() / SECONDS / len(nodes))
    for name, figure in figures.items():
        print(f"{name:<14}{figure.text()} {figure.unit}")
    series.save(options, figures.values())


if __name__ == "__main__":
    main()

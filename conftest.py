"""The options of pytest, which it reads only from this folder. The fixtures are in tests/conftest.py."""
import pathlib
import zlib

import pytest

pytest.register_assert_rewrite("support")

from support import build  # noqa: E402


def pytest_addoption(parser):
    parser.addoption("--build", metavar="DIR", type=pathlib.Path, default=build.folder,
                     help="the build folder whose programs are tested (default: build/dev)")
    faults = parser.getgroup("the fault suite (-m faults)")
    faults.addoption("--fault-seconds", metavar="N", type=int, default=80,
                     help="the time after which no further round of faults begins (default: 80)")
    faults.addoption("--fault-seed", metavar="N", type=int, help="repeats the faults of an earlier run (default: a new seed)")
    faults.addoption("--fault-kind", metavar="KIND", action="append", help="only faults of this kind; can be repeated")
    faults.addoption("--sagas", metavar="N", type=int, default=300,
                     help="the number of sagas; each 2,000 have a round of faults (default: 300)")
    faults.addoption("--update-seconds", metavar="N", type=int,
                     help="makes the rolling update a long run, with this time between its steps and the default settings")


def pytest_configure(config):
    build.folder = config.getoption("build").absolute()


def pytest_collection_modifyitems(config, items):
    """Parallel runs start the slow tests first, and mix the others, so that tests that compute overlap with those that wait."""
    def order(item):
        slow = item.get_closest_marker("slow")
        return -slow.kwargs.get("minutes", 0) if slow else 1, zlib.crc32(item.nodeid.encode())

    if hasattr(config, "workerinput"):
        items.sort(key=order)

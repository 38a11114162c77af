"""The options of pytest, which it reads only from this folder. The fixtures are in tests/conftest.py."""
import pathlib
import zlib

import pytest

pytest.register_assert_rewrite("support")

from support import build  # noqa: E402


def pytest_addoption(parser):
    parser.addoption("--build", metavar="DIR", type=pathlib.Path, default=build.folder,
                     help="the build folder whose programs are tested (default: build/dev)")


def pytest_configure(config):
    build.folder = config.getoption("build").absolute()


def pytest_collection_modifyitems(config, items):
    """Parallel runs start the slow tests first, and mix the others, so that tests that compute overlap with those that wait."""
    def order(item):
        slow = item.get_closest_marker("slow")
        return -slow.kwargs.get("minutes", 0) if slow else 1, zlib.crc32(item.nodeid.encode())

    if hasattr(config, "workerinput"):
        items.sort(key=order)

"""The fixtures of the tests with real processes."""
import os
import pathlib
import tempfile

import pytest

from support import ports, processes, sanitizers
from support.etcd import Etcd
from support.network import Network


def pytest_ignore_collect(collection_path, config):
    """The tests of the console import Selenium, so they are collected only for their parts, or if their files are named."""
    if collection_path == pathlib.Path(__file__).with_name("console") and not {"console", "ui"} & set(config.getoption("part")):
        return True
    return None


@pytest.fixture
def cost(request):
    """Reports the CPU time of the test and of its processes, which decides the part that it belongs to."""
    before = sum(os.times()[:4])
    yield
    request.node.user_properties.append(("cpu_seconds", round(sum(os.times()[:4]) - before, 2)))


@pytest.fixture(autouse=True)
def folder(cost, monkeypatch):
    """A folder for the files of the test. Afterwards, no process of the test runs, and none has reported to a sanitizer.

    The path of tmp_path would be too long for Unix sockets, which allow 108 bytes.
    """
    with tempfile.TemporaryDirectory(prefix="goakt-") as name, ports.RESERVATIONS:
        path = pathlib.Path(name)
        for variable, options in sanitizers.environment(path).items():
            monkeypatch.setenv(variable, options)
        with processes.killing_descendants():
            yield path
        if reports := sanitizers.reports(path):
            pytest.fail("\n".join(reports), pytrace=False)


@pytest.fixture
def etcd(folder):
    with Etcd(folder) as server:
        yield server


@pytest.fixture
def network():
    """Four hosts on a switch."""
    with Network(4) as hosts:
        yield hosts


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    """Adds the ends of the logs of nodes and servers to the report of a failed test."""
    report = (yield).get_result()
    folder = item.funcargs.get("folder")
    if report.failed and folder:
        for path in processes.logs(folder):
            if lines := path.read_text(encoding="utf-8", errors="replace").splitlines():
                report.sections.append((f"end of {path.relative_to(folder)}", "\n".join(line[:300] for line in lines[-10:])))

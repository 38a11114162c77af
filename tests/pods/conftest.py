"""Each test gets a Kubernetes of its own."""
import shutil

import pytest

from pods.kubernetes import Kubernetes
from pods.release import Release
from support import build
from support.postgres import ChildPostgres


@pytest.fixture
def kubernetes(folder, request):
    """Afterwards, the logs of the pods are in BUILD/pods."""
    with Kubernetes(folder) as server:
        yield server
        server.keep_logs()
    kept = build.folder / "pods" / request.node.name
    shutil.rmtree(kept, ignore_errors=True)
    kept.mkdir(parents=True)
    for log in (*folder.glob("*.log"), *server.home.glob("*.log")):
        shutil.copy(log, kept)


@pytest.fixture
def database(folder, kubernetes):
    with ChildPostgres(folder, host=kubernetes.machine) as server:
        yield server


@pytest.fixture
def release(kubernetes):
    return Release(kubernetes)

"""A memory limit that the kernel enforces, like that of a container."""
import contextlib
import os
import pathlib
import re

import pytest


@contextlib.contextmanager
def memory_cgroup(mebibytes):
    """Creates a cgroup below that of the test, and yields a preexec_fn that enters it. Its processes must end within the block."""
    own = re.search(r":memory:(.*)", pathlib.Path("/proc/self/cgroup").read_text(encoding="ascii"))
    if not own:
        pytest.skip("requires the memory controller of cgroup v1")
    group = pathlib.Path(f"/sys/fs/cgroup/memory{own[1]}/goakt-test-{os.getpid()}")
    try:
        group.mkdir()
    except OSError as error:
        pytest.skip(f"requires the permission to create a cgroup: {error}")
    try:
        (group / "memory.limit_in_bytes").write_text(f"{mebibytes}M")
        yield lambda: (group / "cgroup.procs").write_text("0")
    finally:
        group.rmdir()

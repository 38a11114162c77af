"""Replaces files of the system for one process, which requires root."""
import subprocess

import pytest

from support.processes import LIBC, call

CLONE_NEWNS, MS_BIND, MS_REC, MS_PRIVATE = 0x20000, 0x1000, 0x4000, 0x40000


def replacing(path, replacement):
    """Returns a preexec_fn of subprocess that mounts the replacement at the path. Skips the test if that is not permitted."""
    if subprocess.run(["unshare", "--mount", "true"], check=False, capture_output=True).returncode != 0:
        pytest.skip(f"{path} cannot be replaced for a process without a mount namespace; run as root")

    def mount():
        call(LIBC.unshare, CLONE_NEWNS)
        call(LIBC.mount, None, b"/", None, MS_REC | MS_PRIVATE, None)
        call(LIBC.mount, bytes(replacement), path.encode(), None, MS_BIND, None)
    return mount

"""Mounts files and file systems for one process, which requires root."""
import subprocess

import pytest

from support import parts
from support.processes import LIBC, call

CLONE_NEWNS, MS_BIND, MS_REC, MS_PRIVATE = 0x20000, 0x1000, 0x4000, 0x40000


def mounting(source, path, kind=None, flags=0, options=None):
    """Returns a preexec_fn of subprocess that calls mount(2). Skips the test if that is not permitted."""
    parts.needs("privileged")
    if subprocess.run(["unshare", "--mount", "true"], check=False, capture_output=True).returncode != 0:
        pytest.skip(f"{path} cannot be replaced for a process without a mount namespace; run as root")

    def mount():
        call(LIBC.unshare, CLONE_NEWNS)
        call(LIBC.mount, None, b"/", None, MS_REC | MS_PRIVATE, None)
        call(LIBC.mount, source, str(path).encode(), kind, flags, options)
    return mount


def replacing(path, replacement):
    return mounting(bytes(replacement), path, flags=MS_BIND)


def small_disk(path, size, owner):
    """`owner` is an entry of the module pwd."""
    return mounting(b"tmpfs", path, b"tmpfs", options=f"size={size},uid={owner.pw_uid},gid={owner.pw_gid}".encode())

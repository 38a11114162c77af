"""Replaces files of the system for one process, which requires root."""
import ctypes
import subprocess

from run import Skipped

CLONE_NEWNS, MS_BIND, MS_REC, MS_PRIVATE = 0x20000, 0x1000, 0x4000, 0x40000


def replacing(path, replacement):
    """Returns a preexec_fn of subprocess that mounts the replacement at the path. Skips the test if that is not permitted."""
    if subprocess.run(["unshare", "--mount", "true"], check=False, capture_output=True).returncode != 0:
        raise Skipped(f"{path} cannot be replaced for a process; hint: run as root")
    libc = ctypes.CDLL(None, use_errno=True)

    def mount():
        if (libc.unshare(CLONE_NEWNS) or libc.mount(None, b"/", None, MS_REC | MS_PRIVATE, None)
                or libc.mount(bytes(replacement), path.encode(), None, MS_BIND, None)):
            raise OSError(ctypes.get_errno(), f"cannot replace {path}")
    return mount

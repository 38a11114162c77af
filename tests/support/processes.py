"""The processes of a test, and their logs."""
import contextlib
import ctypes
import os
import pathlib
import signal

LIBC = ctypes.CDLL(None, use_errno=True)
PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36


def call(function, *arguments):
    """Calls a function of LIBC that returns 0 if it succeeds."""
    if function(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{function.__name__}: {os.strerror(ctypes.get_errno())}")


def end_with_parent(number):
    """The calling process gets that signal when its parent ends, even if that is killed."""
    call(LIBC.prctl, PR_SET_PDEATHSIG, number, 0, 0, 0)


def children():
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            parent = pathlib.Path(f"/proc/{pid}/stat").read_bytes().rsplit(b") ", 1)[1].split()[1]
            if int(parent) == os.getpid():
                found.append(int(pid))
    return found


@contextlib.contextmanager
def killing_descendants():
    """At the end, kills all descendants of this process, which adopts those whose parent has ended."""
    call(LIBC.prctl, PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    try:
        yield
    finally:
        while pids := children():
            for pid in pids:
                with contextlib.suppress(ProcessLookupError, ChildProcessError):
                    os.kill(pid, signal.SIGKILL)
                    os.waitpid(pid, 0)


def logs(folder):
    """Returns the files to which the nodes and servers of a test have written."""
    return sorted(path for pattern in ("*.log", "stderr") for path in folder.rglob(pattern) if path.is_file())

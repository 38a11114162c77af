"""What processes have used, according to /proc."""
import contextlib
import os
import pathlib
import re


def family(*pids):
    """Yields these processes and their descendants."""
    for pid in pids:
        yield pid
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            yield from family(*pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text("utf-8").split())


def files(servers, pattern):
    for pid in family(*(server.process.pid for server in servers)):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            yield from (path.read_text("utf-8") for path in pathlib.Path(f"/proc/{pid}").glob(pattern))


def cpu_nanoseconds(*servers):
    """Includes the children that have ended."""
    ticks = sum(int(field) for text in files(servers, "stat") for field in text.rsplit(") ", 1)[1].split()[11:15])
    return ticks * 1e9 / os.sysconf("SC_CLK_TCK")


def resident_bytes(*servers):
    return sum(int(text.split()[1]) for text in files(servers, "statm")) * os.sysconf("SC_PAGESIZE")


def wake_ups(*servers):
    """Returns how often the threads have gone to sleep."""
    return sum(int(re.search(r"^voluntary_ctxt_switches:\s*(\d+)", text, re.MULTILINE)[1]) for text in files(servers, "task/*/status"))

"""What processes have used, according to /proc."""
import collections
import contextlib
import os
import pathlib
import re
import time


def family(pid):
    yield pid
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text("utf-8").split():
            yield from family(child)


def processes(*servers):
    """Returns the ids of the servers and of their descendants."""
    return [pid for server in servers for pid in family(server.process.pid)]


def files(servers, pattern):
    for pid in processes(*servers):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            yield from (path.read_text("utf-8") for path in pathlib.Path(f"/proc/{pid}").glob(pattern))


def cpu_nanoseconds(*servers):
    """Includes the children that have ended."""
    ticks = sum(int(field) for text in files(servers, "stat") for field in text.rsplit(") ", 1)[1].split()[11:15])
    return ticks * 1e9 / os.sysconf("SC_CLK_TCK")


def wait_until_calm(*servers):
    """Gives compilers and compactions up to two seconds to finish, so that they do not slow the program whose turn is next."""
    for _ in range(10):
        before = cpu_nanoseconds(*servers)
        time.sleep(0.2)
        if cpu_nanoseconds(*servers) - before < 0.04e9:
            return


def resident_bytes(*servers):
    return sum(int(text.split()[1]) for text in files(servers, "statm")) * os.sysconf("SC_PAGESIZE")


def exact_cpu_nanoseconds(*servers):
    """Is not rounded to clock ticks, but omits the threads that have ended."""
    return sum(int(text.split()[0]) for text in files(servers, "task/*/schedstat"))


def wake_ups(*servers):
    """Returns how often each thread has gone to sleep, by its id."""
    return collections.Counter({field("Pid", text): field("voluntary_ctxt_switches", text) for text in files(servers, "task/*/status")})


def field(name, status):
    return int(re.search(rf"^{name}:\s*(\d+)", status, re.MULTILINE)[1])

"""What the runs of the fault suite have in common."""
import contextlib
import random
import shutil
import time

import pytest

from support import build
from support.waiting import DEADLINE

# No promise is this slow. It only keeps the result from depending on the speed of the machine.
RECOVERY = 2 * DEADLINE


def wait_for_none(find_problems):
    """Waits until the function returns no problems, and otherwise fails with the last ones."""
    __tracebackhide__ = True
    end = time.monotonic() + RECOVERY
    while problems := find_problems():
        if time.monotonic() > end:
            pytest.fail("\n".join([f"not recovered within {RECOVERY} s:", *problems]), pytrace=False)
        time.sleep(0.5)


def seed_of(pytestconfig):
    return pytestconfig.getoption("fault_seed") or random.SystemRandom().randrange(1, 10**9)


def announce(faults):
    print(f"{time.monotonic():.3f} ({time.strftime('%T', time.gmtime())} UTC)", *faults, sep="\n    ", flush=True)


@contextlib.contextmanager
def keeping_evidence(folder, name):
    """A seed repeats the faults but not the races, so the files of a failed run may be the only evidence."""
    try:
        yield
    except BaseException:
        kept = shutil.copytree(folder, build.folder / "faults" / name, dirs_exist_ok=True,
                               ignore=shutil.ignore_patterns("*.sock", ".s.PGSQL.*", "data", "etcd", "snapshot"))
        print(f"the history, the calls and the logs are in {kept}")
        raise

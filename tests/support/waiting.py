"""Waits with deadlines that allow for a busy machine, so that no result depends on its speed."""
import time

DEADLINE = 60


def eventually(what, condition, deadline=DEADLINE):
    """Waits until condition() returns a true value, and returns it."""
    __tracebackhide__ = True
    begin = time.monotonic()
    while (waited := time.monotonic() - begin) < deadline:
        if found := condition():
            return found
        # Most conditions start a process, so long waits would otherwise take the processors from other tests.
        time.sleep(min(0.02 + waited / 20, 0.5))
    raise AssertionError(f"{what}: not within {deadline} s")


def until_it_passes(check, deadline=DEADLINE):
    """Repeats a check, and reports its last failure."""
    end = time.monotonic() + deadline
    while True:
        try:
            return check()
        except AssertionError:
            if time.monotonic() > end:
                raise
        time.sleep(0.3)

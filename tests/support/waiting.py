"""Waits with deadlines that allow for a busy machine, so that no result depends on its speed."""
import time

DEADLINE = 60


class Violation(AssertionError):
    """A failure that no later attempt can make up for."""


def invariant(holds, message):
    """An assertion that must hold in every attempt of the surrounding eventually()."""
    __tracebackhide__ = True
    if not holds:
        raise Violation(message)


def eventually(what, condition=None, deadline=DEADLINE):
    """Repeats a function until it succeeds, and returns its result. At the deadline, reports the last failure.

        eventually("the actor runs", condition)    waits for a true value
        eventually(check)                          for a function that asserts, and need not return anything

    In both forms, a failed assertion or a missing key ends only that attempt.
    """
    __tracebackhide__ = True
    is_check = condition is None
    if is_check:
        what, condition = getattr(what, "__name__", "the check"), what
    begin = time.monotonic()
    while True:
        failure = None
        try:
            result = condition()
            if (result is not False) if is_check else result:
                return result
        except Violation as violation:
            raise AssertionError(f"{what}: {violation}") from violation
        except (AssertionError, LookupError) as error:
            failure = error
        if (waited := time.monotonic() - begin) >= deadline:
            last = f"failed: {failure}" if failure else f"returned {result!r}"
            raise AssertionError(f"{what}: not within {deadline} s; the last attempt {last}") from failure
        # Most conditions start a process, so long waits would otherwise take the processors from other tests.
        time.sleep(min(0.02 + waited / 10, 0.5))


def becomes(read, expected, what="the expected value"):
    """Waits until read() returns that value. Metrics, logs and events can lag behind the response that a test has seen."""
    __tracebackhide__ = True

    def is_equal():
        assert read() == expected
        return True
    eventually(what, is_equal)


def holds_for(seconds, what, condition):
    """For a condition that a timeout would otherwise end within that time."""
    def look():
        invariant(condition(), "no longer true")
        return time.monotonic() >= end

    end = time.monotonic() + seconds
    eventually(what, look, seconds + DEADLINE)

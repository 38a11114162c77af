"""What the servers of other projects have in common."""
import shutil
import subprocess

import pytest

from support.waiting import DEADLINE, eventually, invariant


def requires(program, remedy):
    """Skips the test if a program is not installed."""
    if shutil.which(program) is None:
        pytest.skip(f"{program} is not in PATH; {remedy}")


class Server:
    """A process that can be killed and started again at the same address. `with` starts it and waits until it is ready."""
    START_DEADLINE = DEADLINE

    def __init__(self, command, log, **process):
        self.command, self.log, self.options = command, log, process
        self.process = None

    def __enter__(self):
        self.start()
        self.wait_until_ready()
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=log, **self.options)

    def stop(self):
        self.process.kill()
        self.process.wait()

    def is_ready(self):
        """May raise OSError instead of returning false."""
        raise NotImplementedError

    def wait_until_ready(self):
        def look():
            invariant(self.process.poll() is None, f"{self.command[0]} has ended: {self.log.read_text(errors='replace')[-2000:]}")
            try:
                return self.is_ready()
            except OSError:
                return False
        eventually(f"{self.command[0]} is ready", look, self.START_DEADLINE)

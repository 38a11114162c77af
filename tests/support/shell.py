"""Shell commands that use goaktctl and a node, as the tests of the command line run them."""
import contextlib
import fcntl
import os
import pty
import re
import struct
import subprocess
import termios
import threading

from support import build, sanitizers
from support.waiting import DEADLINE, eventually, invariant


def has_terminals():
    """Returns false if /dev/pts is not mounted, as in some containers."""
    try:
        ours, theirs = pty.openpty()
    except OSError:
        return False
    os.close(ours)
    os.close(theirs)
    return True


class Shell:
    """Runs commands in a folder, which is also their home. They inherit only PATH and the options of sanitizers."""

    def __init__(self, folder, **variables):
        self.folder = folder
        self.environment = {"PATH": f"{build.goaktctl().parent}:{os.environ['PATH']}", "HOME": folder,
                            "STATE_DIRECTORY": f"{folder}/data",
                            "GOAKTCTL_ENDPOINTS": f"unix://{folder}/admin.sock",
                            **{name: os.environ[name] for name in sanitizers.OPTIONS}, **variables}

    @contextlib.contextmanager
    def node(self, *flags):
        """Yields the process of a ready node with no other settings than these. $HTTP is its loopback address."""
        log = self.folder / "node.log"
        with open(log, "wb") as file:
            process = subprocess.Popen(
                [build.goaktd(), "--admin.listen=127.0.0.1:0", f"--admin.socket={self.folder}/admin.sock", *flags],
                cwd=self.folder, env={"GOAKTD_REMOTING_ENABLED": "false", **self.environment}, stdout=file, stderr=file)

        def address():
            invariant(process.poll() is None, "the node did not start")
            text = log.read_text(encoding="utf-8")
            return "ready" in text and re.search(r"https?://127\.0\.0\.1:\d+", text)
        try:
            self.environment["HTTP"] = eventually("the node is ready", address).group()
            yield process
        finally:
            process.kill()
            process.wait(DEADLINE)

    def run(self, line, stdin="", **variables):
        return subprocess.run(line, shell=True, cwd=self.folder, env={**self.environment, **variables}, text=True, input=stdin,
                              capture_output=True, timeout=DEADLINE, check=False)

    def run_on_terminal(self, line, columns):
        """Runs the command with a terminal as its standard output."""
        ours, theirs = pty.openpty()
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
        process = subprocess.Popen(line, shell=True, cwd=self.folder, env={**self.environment, "TERM": "xterm"},
                                   stdin=subprocess.DEVNULL, stdout=theirs, stderr=subprocess.PIPE, text=True)
        os.close(theirs)
        pieces = []

        def read():
            with contextlib.suppress(OSError):  # all writers have exited
                while piece := os.read(ours, 65536):
                    pieces.append(piece)

        reader = threading.Thread(target=read)
        reader.start()
        stderr = process.communicate(timeout=DEADLINE)[1]
        reader.join(DEADLINE)
        os.close(ours)
        stdout = b"".join(pieces).decode("utf-8", "replace").replace("\r\n", "\n")
        return subprocess.CompletedProcess(line, process.returncode, stdout, stderr)

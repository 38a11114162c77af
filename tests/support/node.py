"""A goaktd process, and goaktctl as its client."""
import json
import os
import signal
import subprocess
import tempfile

from support import build
from support.waiting import DEADLINE, eventually, invariant


def run_goaktd(*words, **process):
    """Runs a command of goaktd that ends by itself, and returns the CompletedProcess."""
    # A start that fails late must leave nothing in the user's automatic directory.
    with tempfile.TemporaryDirectory(prefix="goakt-") as state:
        environment = {"STATE_DIRECTORY": state, **process.pop("env", os.environ)}
        return subprocess.run([build.goaktd(), *words], capture_output=True, text=True, timeout=DEADLINE, check=False,
                              env=environment, **process)


class Client:
    """goaktctl for one node, which the `environment` of a subclass names."""
    # Replaces the goaktctl of the build under test.
    goaktctl = None

    def try_ctl(self, *words, stdin=None):
        """Runs goaktctl, and returns the CompletedProcess."""
        return subprocess.run([self.goaktctl or build.goaktctl(), *words], env=self.environment, capture_output=True, text=True,
                              timeout=DEADLINE, check=False, input=stdin)

    def ctl(self, *words, code=0, stdin=None):
        """Runs goaktctl, checks its exit code, and returns its standard output followed by its standard error.

        The remark of a successful command that a member has failed is omitted, so that its output can be parsed.
        """
        result = self.try_ctl(*words, stdin=stdin)
        assert result.returncode == code, f"goaktctl {' '.join(words)}: {result.stderr}"
        remarks = result.stderr.splitlines(keepends=True)
        return result.stdout + "".join(line for line in remarks if code != 0 or not line.rstrip().endswith("(node-failed)"))

    def spawn_here(self, name, kind, *flags, code=0):
        """Spawns an actor on this node, instead of on the least loaded member. Returns the same as ctl()."""
        return self.ctl("spawn", name, "--kind", kind, "--placement", "local", *flags, code=code)

    def stacks(self):
        """Returns the stack of each thread. With a sanitizer, the first request searches symbols for longer than the default timeout."""
        return self.ctl("debug", "stacks", f"--timeout={DEADLINE}s").split("\n\n")

    def cache_stack_frames(self):
        """Makes later requests that include stacks, such as those for debug bundles, quick."""
        self.stacks()

    def complete_bundle(self, *words):
        """Runs `goaktctl debug bundle`, and returns the CompletedProcess.

        A sanitized library is so large that its node takes seconds to look up a new stack frame, and another member does not wait
        that long. The node remembers the frame, so with a sanitizer the command is repeated while it exits with 10 (partial).
        """
        def attempt():
            done = self.try_ctl("debug", "bundle", *words)
            assert done.returncode != 10, f"parts of the bundle are missing: {done.stderr}"
            return done
        return eventually(attempt) if build.is_sanitized() else attempt()


class Node(Client):
    """A goaktd process with its socket and its log in a folder of its own.

    Without `admin_flags`, its configuration determines where the admin API listens. Its store is thrown away, so it creates one.
    """

    def __init__(self, folder, *flags, environment=None, stderr=None, program=None, admin_flags=True, **process):
        folder.mkdir(parents=True, exist_ok=True)
        self.folder = folder
        self.log_path = folder / "node.log"
        self.environment = {**os.environ, "GOAKTCTL_ENDPOINTS": f"unix://{folder}/admin.sock",
                            "HOME": str(folder), "STATE_DIRECTORY": str(folder / "data"), "GOAKTD_STATE_CREATE": "true",
                            **(environment or {})}
        admin = ("--admin.listen=", f"--admin.socket={folder}/admin.sock") if admin_flags else ()
        with open(folder / "stderr", "w", encoding="utf-8") as file:
            self.process = subprocess.Popen(
                [program or build.goaktd(), *admin, f"--log.file={self.log_path}", *flags],
                cwd=folder, env=self.environment, stdout=subprocess.DEVNULL, stderr=file if stderr is None else stderr, **process)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()

    def stderr(self):
        return (self.folder / "stderr").read_text(encoding="utf-8")

    def log(self):
        try:
            return self.log_path.read_text(encoding="utf-8")
        except FileNotFoundError:
            return ""

    def lines(self, message):
        """Returns the lines of the log with this message, except for one that has not been written completely."""
        text = self.log()
        return [line for line in map(json.loads, text[:text.rfind("\n") + 1].splitlines()) if line["msg"] == message]

    def said(self, message, times=1, otherwise=None):
        """Waits until the log has the message, or else the other one, that many times, and returns those lines."""
        def look():
            code = self.process.poll()
            lines = self.lines(message) or (self.lines(otherwise) if otherwise else [])
            if len(lines) >= times:
                return lines
            invariant(code is None, f"the node ended with {code} before {message!r}")
            return None
        return eventually(message, look)

    def ready(self):
        """Waits for the end of the start, after which the database may still be missing."""
        self.said("goaktd ready", otherwise="goaktd started, but is not ready")
        return self

    def send(self, number):
        """After SIGSTOP, waits until all threads have stopped. On a busy machine, they could still answer a request."""
        self.process.send_signal(number)
        if number == signal.SIGSTOP and self.process.returncode is None:
            os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def ends(self, code):
        assert self.process.wait(DEADLINE) == code, "exit code"

    def stop(self, code=0):
        self.send(signal.SIGTERM)
        self.ends(code)

    def kill(self):
        self.process.kill()
        self.process.wait(DEADLINE)

#!/usr/bin/env python3
"""run.py GOAKTD GOAKTCTL PLUGIN.so: tests goaktd as a process: signals, notifications to the service manager, exit
codes, and reloads.

Every wait has a deadline; no test depends on the speed of the machine.
"""
import contextlib
import errno
import fcntl
import http.client
import itertools
import json
import os
import pathlib
import pty
import random
import resource
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time

DEADLINE = 60
GOAKTD, GOAKTCTL, PLUGIN = (os.path.abspath(path) for path in sys.argv[1:4])
RESERVATIONS = contextlib.ExitStack()


class Failed(Exception):
    pass


class Skipped(Exception):
    pass


def requires(program, package):
    """Skips the test if a program is not installed."""
    if shutil.which(program) is None:
        raise Skipped(f"{program} is not installed; hint: {package}")


def eventually(what, condition, deadline=DEADLINE):
    """Waits until condition() returns a true value, and returns it."""
    end = time.monotonic() + deadline
    while time.monotonic() < end:
        found = condition()
        if found:
            return found
        time.sleep(0.02)
    raise Failed(f"{what}: not within {deadline} s")


def equal(what, got, wanted):
    if got != wanted:
        raise Failed(f"{what}: {got!r}, expected {wanted!r}")


def contains(what, text, part):
    if part not in text:
        raise Failed(f"{what}: no {part!r} in {text!r}")


def reserve_port(port):
    """Returns whether the port is free for UDP and TCP, and no running test has reserved it.

    A node may bind its port long after this call, or again after a restart. So a socket in the abstract namespace, which all
    test processes share, reserves the number until the test ends.
    """
    try:
        RESERVATIONS.enter_context(socket.socket(socket.AF_UNIX)).bind(f"\0goakt-test-port-{port}")
        for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
            with socket.socket(socket.AF_INET, kind) as probe:
                probe.bind(("127.0.0.1", port))
    except OSError as error:
        if error.errno != errno.EADDRINUSE:
            raise
        return False
    return True


def free_ports(count):
    """Reserves ports below the range from which the kernel chooses ports."""
    ports = range(20000, 32000)
    return list(itertools.islice(filter(reserve_port, random.sample(ports, len(ports))), count))


class Node:
    """A goaktd process with its socket and its log in a folder of its own."""

    def __init__(self, folder, *flags, environment=None, stderr=None, **process):
        self.folder = pathlib.Path(folder)
        self.log_path = self.folder / "node.log"
        self.environment = {**os.environ, "GOAKTCTL_ENDPOINTS": f"unix://{folder}/admin.sock",
                            "HOME": str(folder), **(environment or {})}
        with open(self.folder / "stderr", "w", encoding="utf-8") as file:
            self.process = subprocess.Popen(
                [GOAKTD, "--admin.listen=", f"--admin.socket={folder}/admin.sock", f"--log.file={self.log_path}",
                 *flags], cwd=folder, env=self.environment, stdout=subprocess.DEVNULL,
                stderr=file if stderr is None else stderr, **process)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process.poll() is None:
            self.process.kill()
        self.process.wait(DEADLINE)

    def log(self):
        try:
            return self.log_path.read_text(encoding="utf-8")
        except FileNotFoundError:
            return ""

    def lines(self, message):
        return [line for line in map(json.loads, self.log().splitlines()) if line["msg"] == message]

    def said(self, message, times=1):
        def look():
            if self.process.poll() is not None and len(self.complete_lines(message)) < times:
                raise Failed(f"ended with {self.process.returncode} before {message!r}: {self.log()}"
                             + (self.folder / "stderr").read_text(encoding="utf-8"))
            lines = self.complete_lines(message)
            return lines if len(lines) >= times else None
        return eventually(message, look)

    def complete_lines(self, message):
        """Like lines(), but ignores a line that has not been written completely."""
        text = self.log()
        lines = [json.loads(line) for line in text[:text.rfind("\n") + 1].splitlines()]
        return [line for line in lines if line["msg"] == message]

    def ready(self):
        self.said("goaktd ready")
        return self

    def send(self, number):
        self.process.send_signal(number)

    def ends(self, code):
        try:
            equal("exit code", self.process.wait(DEADLINE), code)
        except subprocess.TimeoutExpired as error:
            raise Failed(f"it did not end:\n{self.log()}") from error

    def ctl(self, *words, code=0, stdin=None):
        result = subprocess.run([GOAKTCTL, *words], env=self.environment, capture_output=True, text=True,
                                timeout=DEADLINE, check=False, input=stdin)
        equal(f"goaktctl {' '.join(words)}: {result.stderr} exit code", result.returncode, code)
        return result.stdout + result.stderr


def stderr_of(folder):
    return (pathlib.Path(folder) / "stderr").read_text(encoding="utf-8")


class Manager:
    """Receives the notifications for the service manager at $NOTIFY_SOCKET."""

    def __init__(self, folder):
        self.path = f"{folder}/notify"
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind(self.path)
        self.socket.settimeout(0.1)
        self.heard = []

    def listen(self):
        while True:
            try:
                self.heard.append(self.socket.recv(4096).decode())
            except socket.timeout:
                return

    def hear(self, text, begin=0, times=1):
        """Waits for that many datagrams with a text, and returns the index of the last one."""
        def look():
            self.listen()
            found = [i for i in range(begin, len(self.heard)) if text in self.heard[i]]
            return found[:times] if len(found) >= times else None
        return eventually(f"{text} {times} times", look)[-1]


class UnixConnection(http.client.HTTPConnection):
    """A connection to the admin API, which is faster than a process for each request."""

    def __init__(self, path):
        super().__init__("localhost", timeout=DEADLINE)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(DEADLINE)
        self.sock.connect(self.path)

    def ask(self, method, path):
        self.request(method, path)
        response = self.getresponse()
        return response.status, response.read().decode()


def admin_of(folder):
    """Returns a connection to the admin API as soon as the node is ready."""
    path = f"{folder}/admin.sock"

    def connect():
        connection = UnixConnection(path)
        try:
            return connection if connection.ask("GET", "/readyz")[0] == 200 else None
        except OSError:
            return None
    return eventually("the admin API answers", connect)


def lost_lines(admin, log, reason):
    """Returns the number of lost lines of a log from /metrics."""
    wanted = f'goakt_log_lines_lost_total{{log="{log}",reason="{reason}"}} '
    line = next((line for line in admin.ask("GET", "/metrics")[1].splitlines() if line.startswith(wanted)), None)
    return float(line[len(wanted):]) if line else 0


def no_core():
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def test_the_service_manager_is_notified_of_each_step(folder):
    manager = Manager(folder)
    heard, hear, listen = manager.heard, manager.hear, manager.listen
    environment = {"NOTIFY_SOCKET": manager.path, "WATCHDOG_USEC": "200000"}
    with Node(folder, environment=environment) as node:
        ready = hear("READY=1\nSTATUS=running")
        equal("the first word", ready, 0)
        hear("WATCHDOG=1", hear("WATCHDOG=1") + 1)
        for reload in (lambda: node.send(signal.SIGHUP), lambda: node.ctl("reload")):
            begin = len(heard)
            reload()
            again = hear("RELOADING=1\nMONOTONIC_USEC=", begin)
            hear("READY=1", again)
        begin = len(heard)
        hear("WATCHDOG=1", begin)
        node.send(signal.SIGTERM)
        stopping = hear("STOPPING=1\nSTATUS=stopping, 0 actors left\nEXTEND_TIMEOUT_USEC=", begin)
        node.ends(0)
        listen()
        if any("READY=1" in text for text in heard[stopping:]):
            raise Failed(f"ready after stopping: {heard}")


def test_signals_to_a_running_node(folder):
    with Node(folder, f"--data.dir={folder}/data") as node:
        node.ready()
        node.send(signal.SIGQUIT)
        node.said("stacks written")
        stacks = [line["stack"] for line in node.lines("thread stack")]
        if len(stacks) < 3 or not any("#0" in stack and "+0x" in stack for stack in stacks):
            raise Failed(f"stacks: {stacks}")
        node.send(signal.SIGUSR2)
        bundle = pathlib.Path(node.said("debug bundle written")[0]["file"])
        equal("folder of the bundle", str(bundle.parent), f"{folder}/data")
        equal("mode of the bundle", bundle.stat().st_mode & 0o777, 0o600)
        equal("zstd", bundle.read_bytes()[:4], b"\x28\xb5\x2f\xfd")
        node.log_path.rename(f"{folder}/old.log")
        node.send(signal.SIGUSR1)
        eventually("the new log", node.log_path.exists)
        node.send(signal.SIGPIPE)
        contains("health", node.ctl("health"), "ok")
        node.send(signal.SIGINT)
        node.ends(0)


def test_a_data_directory_that_cannot_be_written_prevents_only_the_bundle(folder):
    with Node(folder, environment={"STATE_DIRECTORY": "/dev/null/state"}) as node:
        node.ready()
        node.send(signal.SIGUSR2)
        contains("why", node.said("debug bundle not written")[0]["error"], "/dev/null/state")
        node.send(signal.SIGTERM)
        node.ends(0)


def test_two_nodes_cannot_share_a_data_directory(folder):
    for name in ("one", "two"):
        os.mkdir(f"{folder}/{name}")
    with Node(f"{folder}/one", f"--data.dir={folder}/data") as first:
        first.ready()
        with Node(f"{folder}/two", f"--data.dir={folder}/data") as second:
            second.ends(73)
        contains("error", stderr_of(f"{folder}/two"), f'data.dir: "{folder}/data" is in use by another node')
        checked = subprocess.run([GOAKTD, f"--data.dir={folder}/data", "config", "check"], capture_output=True, text=True,
                                 timeout=DEADLINE, check=False)
        equal(f"config check: {checked.stderr}", checked.returncode, 0)
        first.send(signal.SIGTERM)
        first.ends(0)
    os.mkdir(f"{folder}/three")
    with Node(f"{folder}/three", f"--data.dir={folder}/data") as third:
        third.ready()


def with_stuck_actor(folder, *flags, **more):
    return Node(folder, f"--plugin={PLUGIN}", *flags, **more)


def stick(node):
    node.ctl("spawn", "stuck", "--kind", "ping.stuck")
    node.ctl("send", "stuck", "--json", "{}")
    eventually("the actor is in its handler",
               lambda: "cli_plugin.so+" in node.ctl("api", "GET", "/v1/debug/stacks"))


def test_an_actor_that_does_not_end_makes_an_unclean_stop(folder):
    with with_stuck_actor(folder, "--system.shutdown-timeout=1s") as node:
        node.ready()
        stick(node)
        node.send(signal.SIGTERM)
        node.ends(80)
        equal("actors left", node.lines("goaktd stopped uncleanly")[0]["actorsLeft"], 1)


def pause(node):
    """Suspends the process, so that signals are pending when it continues. It handles INT before TERM."""
    node.send(signal.SIGSTOP)
    stat = pathlib.Path(f"/proc/{node.process.pid}/stat")
    eventually("it is stopped", lambda: stat.read_text(encoding="ascii").rsplit(") ", 1)[1][0] == "T")


def stop(node):
    """Asks the node to stop. Returns when a further signal is a request to hurry, which is after a second."""
    node.send(signal.SIGTERM)
    node.said("goaktd stopping")
    time.sleep(1)


def test_two_signals_at_once_are_one_request(folder):
    with with_stuck_actor(folder, "--system.shutdown-timeout=2s") as node:
        node.ready()
        stick(node)
        pause(node)
        node.send(signal.SIGINT)
        node.send(signal.SIGTERM)
        node.send(signal.SIGCONT)
        node.ends(80)
        why = node.lines("goaktd stopped uncleanly")[0]["error"]
        if "second signal" in why:
            raise Failed(f"the actors were abandoned: {why}")


def test_a_second_signal_ends_the_wait_for_actors(folder):
    with with_stuck_actor(folder) as node:
        node.ready()
        stick(node)
        stop(node)
        node.send(signal.SIGQUIT)  # shows what the node is waiting for
        node.said("stacks written")
        node.send(signal.SIGINT)
        node.ends(80)
        contains("why", node.lines("goaktd stopped uncleanly")[0]["error"], "second signal")


def test_a_third_signal_ends_the_process_at_once(folder):
    with with_stuck_actor(folder) as node:
        node.ready()
        stick(node)
        stop(node)
        pause(node)
        node.send(signal.SIGINT)
        node.send(signal.SIGTERM)
        node.send(signal.SIGCONT)
        node.ends(143)


def test_the_locale_of_a_plugin_does_not_change_formats(folder):
    subprocess.run(["localedef", "-i", "de_DE", "-f", "UTF-8", f"{folder}/de_DE.UTF-8"], check=True, timeout=DEADLINE)
    environment = {"PING_SETS_LOCALE": "1", "LC_ALL": "de_DE.UTF-8", "LOCPATH": str(folder)}
    with with_stuck_actor(folder, environment=environment) as node:
        node.ready()
        bench = json.loads(node.ctl("bench", "tell", "-y", "--messages", "100", "-o", "json"))
        equal("messages of the benchmark", bench["messages"], 100)
        contains("metrics", node.ctl("api", "GET", "/metrics"), 'le="0.001"')
        node.send(signal.SIGTERM)
        node.ends(0)


def test_a_broken_invariant_has_an_exit_code_of_its_own(folder):
    with Node(folder, preexec_fn=no_core) as node:
        node.ready()
        node.send(signal.SIGABRT)
        node.ends(70)
        contains("standard error", (pathlib.Path(folder) / "stderr").read_text(encoding="utf-8"),
                 "an invariant was violated")


def test_a_folder_that_others_may_change_is_not_used(folder):
    shared = tempfile.mkdtemp(prefix="goaktd-", dir="/tmp")
    try:
        os.chmod(shared, 0o755)
        with Node(folder, f"--admin.socket={shared}/admin.sock") as node:
            node.ends(77)
        contains("standard error", (pathlib.Path(folder) / "stderr").read_text(encoding="utf-8"),
                 "is not a private directory")
    finally:
        os.rmdir(shared)


def test_tokens_are_made_used_and_revoked(folder):
    def token(*words, code=0):
        result = subprocess.run([GOAKTD, f"--admin.token-file={folder}/tokens", "token", *words], check=False,
                                capture_output=True, text=True, timeout=DEADLINE, cwd=folder)
        equal(f"token {' '.join(words)}: {result.stderr} exit code", result.returncode, code)
        return result.stdout
    secret = token("new", "--role", "operator", "--name", "ci").strip()
    equal("mode", os.stat(f"{folder}/tokens").st_mode & 0o777, 0o600)
    with Node(folder, f"--admin.token-file={folder}/tokens", "--admin.listen=127.0.0.1:0") as node:
        url = next(text for text in node.ready().lines("goaktd ready")[0]["admin"].split(", ")
                   if text.startswith("http"))

        def spawn(with_token, name, code):
            node.ctl("--endpoint", url, "--token", with_token, "spawn", name, "--kind", "demo.echo", code=code)
        spawn(secret, "a", 0)
        spawn("goakt_wrong", "b", 5)
        other = token("new", "--role", "admin", "--name", "boss").strip()
        spawn(other, "b", 5)  # valid only after a reload
        node.send(signal.SIGHUP)
        node.said("configuration reloaded")
        spawn(other, "b", 0)
        token("revoke", "ci")
        node.ctl("reload")
        spawn(secret, "c", 5)
        listed = token("list")
        contains("list", listed, "boss")
        if "ci" in listed or other in listed:
            raise Failed(f"list: {listed}")
        token("revoke", "ci", code=64)
        token("new", "--role", "admin", "--name", "boss", code=64)
        node.send(signal.SIGTERM)
        node.ends(0)


PROTO = """syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
message Order { string id = 1; int64 cents = 2; google.protobuf.Timestamp at = 3; %s }
"""


def compile_proto(folder, extra=""):
    path = pathlib.Path(folder)
    (path / "shop.proto").write_text(PROTO % extra, encoding="utf-8")
    (path / "proto").mkdir(exist_ok=True)
    subprocess.run(["protoc", "--include_imports", "--descriptor_set_out=next.desc", "shop.proto"], cwd=folder,
                   check=True, timeout=DEADLINE)
    (path / "next.desc").rename(path / "proto/shop.desc")


def test_descriptor_sets_make_types_known(folder):
    compile_proto(folder)
    with Node(folder, f"--plugins.proto-dir={folder}/proto", "--demo.kinds=true") as node:
        node.ready()
        contains("types", node.ctl("type", "list", "shop."), "shop.Order")
        contains("type", node.ctl("api", "GET", "/v1/types/shop.Order"), "shop.desc")
        node.ctl("spawn", "echo", "--kind", "demo.echo")
        node.ctl("spawn", "sum", "--kind", "demo.counter")
        order = '{"id":"o1","cents":"5","at":"2026-01-01T00:00:00Z"}'
        contains("answer", node.ctl("ask", "echo", "--type", "shop.Order", "--json", order), '"id":"o1"')
        contains("mistake", node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"idd":1}', code=2), "idd")
        node.ctl("send", "sum", "--type", "shop.Order", "--json", order)
        eventually("the dead letter", lambda: '"o1"' in node.ctl("api", "GET", "/v1/deadletters?type=shop.Order"))
        contains("no such field yet",
                 node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"note":"n"}', code=2), "note")
        compile_proto(folder, "string note = 4;")
        node.send(signal.SIGHUP)
        node.said("configuration reloaded")
        contains("answer", node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"note":"n"}'), '"note":"n"')
        (pathlib.Path(folder) / "proto/broken.desc").write_bytes(b"\xff\xff")
        node.send(signal.SIGHUP)
        contains("error", node.said("configuration not reloaded")[0]["error"], "broken.desc")
        contains("answer of the reload", node.ctl("reload", code=4), "broken.desc")
        contains("answer", node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"note":"n"}'), '"note":"n"')
        node.send(signal.SIGTERM)
        node.ends(0)
    with Node(folder, f"--plugins.proto-dir={folder}/proto") as node:
        node.ends(65)
    stderr = (pathlib.Path(folder) / "stderr").read_text(encoding="utf-8")
    contains("standard error", stderr, "--plugins.proto-dir: ")
    contains("standard error", stderr, "broken.desc: not a descriptor set")


def test_a_failed_actor_system_ends_the_process(folder):
    manager = Manager(folder)
    environment = {"NOTIFY_SOCKET": manager.path, "WATCHDOG_USEC": "200000"}
    # A stuck actor delays the end of the process, so that its state can be checked.
    with Node(folder, f"--plugin={PLUGIN}", "--system.shutdown-timeout=10m", environment=environment) as node:
        node.ready()
        stick(node)
        contains("alive", node.ctl("api", "GET", "/livez"), "ok")
        manager.hear("WATCHDOG=1")
        node.ctl("spawn", "ender", "--kind", "ping.ender")
        node.ctl("send", "ender", "--json", '{"text":"broken within"}')
        failed = node.said("goaktd failed")[0]
        equal("level", failed["level"], "error")
        contains("reason", failed["error"], "the actor system failed")
        equal("reason in the log of the runtime", node.lines("a system actor failed: stopping the actor system")[0]["reason"],
              "broken within")
        admin = UnixConnection(f"{folder}/admin.sock")
        for path in ("/livez", "/readyz"):
            status, body = admin.ask("GET", path)
            equal(path, (status, json.loads(body)["code"]), (503, "stopping"))
        equal("it has started, once", admin.ask("GET", "/startupz")[0], 200)
        check = json.loads(admin.ask("GET", "/livez?verbose=1")[1])["checks"][0]
        equal("the check", (check["name"], check["ok"]), ("runtime", False))
        if check["sinceMs"] < 0:
            raise Failed(f"since: {check}")
        begin = manager.hear("STOPPING=1\nSTATUS=failed: the actor system failed")
        manager.hear("STOPPING=1", begin, times=3)
        if any("WATCHDOG=1" in text for text in manager.heard[begin:]):
            raise Failed(f"the watchdog was fed: {manager.heard[begin:]}")
        node.send(signal.SIGTERM)  # ends the wait for the actor
        node.ends(1)


def test_a_third_interrupt_has_its_exit_code(folder):
    manager = Manager(folder)
    os.mkfifo(f"{folder}/log")
    reader = os.open(f"{folder}/log", os.O_RDONLY | os.O_NONBLOCK)
    fcntl.fcntl(reader, fcntl.F_SETPIPE_SZ, 4096)
    # Nothing reads the log, so writing the last lines takes until the timeout.
    with Node(folder, f"--plugin={PLUGIN}", f"--log.file={folder}/log",
              environment={"NOTIFY_SOCKET": manager.path}) as node:
        admin = admin_of(folder)
        stick(node)
        for _ in range(40):  # each logs a line about a rejected write
            admin.ask("DELETE", "/v1/actors/" + "x" * 200)
        node.send(signal.SIGINT)
        manager.hear("STOPPING=1")

        def interrupt():
            if node.process.poll() is None:
                node.send(signal.SIGINT)
            return node.process.poll() is not None
        eventually("it ends", interrupt)
        node.ends(130)
    os.close(reader)


def test_a_configured_port_in_use_is_refused(folder):
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        path = pathlib.Path(folder) / "node.toml"
        path.write_text(f'[admin]\nlisten = "127.0.0.1:{port}"\n', encoding="utf-8")
        result = subprocess.run([GOAKTD, "-c", str(path), f"--admin.socket={folder}/admin.sock"], check=False,
                                capture_output=True, text=True, timeout=DEADLINE, cwd=folder)
    equal("exit code", result.returncode, 71)
    contains("location", result.stderr, f"node.toml:2:1: admin.listen: cannot listen on 127.0.0.1:{port}")
    contains("hint", result.stderr, "hint: choose another address")


def start_at_terminal(folder):
    """Starts goaktd without configuration on a terminal. Returns the process and its output."""
    ours, theirs = pty.openpty()
    environment = {**os.environ, "RUNTIME_DIRECTORY": folder, "STATE_DIRECTORY": f"{folder}/state", "HOME": folder}
    process = subprocess.Popen([GOAKTD], stderr=theirs, stdout=subprocess.DEVNULL, env=environment, cwd=folder)
    os.close(theirs)
    os.set_blocking(ours, False)
    said = []

    def greeted():
        try:
            said.append(os.read(ours, 4096).decode())
        except BlockingIOError:
            pass
        return "".join(said) if "goaktctl" in "".join(said) and " tree" in "".join(said) else None
    return process, eventually("the greeting", greeted)


def test_a_default_address_in_use_gives_way(folder):
    os.chmod(folder, 0o700)
    nodes = []
    try:
        first, _ = start_at_terminal(folder)
        nodes.append(first)
        second, said = start_at_terminal(folder)
        nodes.append(second)
        contains("output", said, "the default address is in use by another node")
        contains("data folder", said, f"data    {folder}/state")
        admin = next(line for line in said.splitlines() if line.startswith("  admin"))
        path, url = (word.strip(",") for word in admin.split()[1:])
        port = url.rsplit(":", 1)[1]
        equal("socket", path, f"unix://{folder}/admin-{port}.sock")
        contains("suggested command", said, f"goaktctl --endpoint {path} tree")
        result = subprocess.run([GOAKTCTL, "--endpoint", path, "health"], capture_output=True, text=True,
                                timeout=DEADLINE, check=False)
        equal(f"health: {result.stderr}", result.returncode, 0)
    finally:
        for process in nodes:
            process.terminate()
        codes = [process.wait(DEADLINE) for process in nodes]
    equal("exit codes", codes, [0, 0])


def make_certificate(folder, name):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-days", "2", "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.pem"], cwd=folder,
                   check=True, timeout=DEADLINE, stderr=subprocess.DEVNULL)
    return (pathlib.Path(folder) / f"{name}.pem").read_text(encoding="ascii").strip()


def test_a_reload_serves_the_certificate_that_the_file_names_now(folder):
    certificates = {name: make_certificate(folder, name) for name in ("old", "new")}
    path = pathlib.Path(folder) / "node.toml"

    def configure(name):
        path.write_text("" if not name else f'[admin.tls]\ncert = "{folder}/{name}.pem"\nkey = "{folder}/{name}.key"\n',
                        encoding="utf-8")
    configure("old")
    with Node(folder, "-c", str(path), "--admin.listen=127.0.0.1:0") as node:
        url = node.ready().lines("goaktd ready")[0]["admin"].split(", ")[1]
        at = ("127.0.0.1", int(url.rsplit(":", 1)[1]))
        reloads = 0

        def reload():
            nonlocal reloads
            reloads += 1
            node.send(signal.SIGHUP)
            return node.said("configuration reloaded", reloads)[-1]

        def served(name):
            equal("certificate", ssl.get_server_certificate(at).strip(), certificates[name])
        served("old")
        configure("new")
        equal("reload", reload()["changed"], "admin.tls.cert,admin.tls.key")
        served("new")
        # TLS of an open listener cannot be switched off. Each reload reports that a restart is needed.
        configure(None)
        for _ in range(2):
            line = reload()
            equal("reload", (line["changed"], line["needsRestart"]), ("", "admin.tls.cert,admin.tls.key"))
        served("new")
        # An invalid file changes nothing.
        (pathlib.Path(folder) / "old.key").write_text("no key", encoding="ascii")
        configure("old")
        node.send(signal.SIGHUP)
        contains("error", node.said("configuration not reloaded")[0]["error"],
                 f"node.toml:3:1: admin.tls.key: {folder}/old.key")
        served("new")
        node.send(signal.SIGTERM)
        node.ends(0)


def test_a_reload_cannot_switch_tls_on(folder):
    make_certificate(folder, "node")
    path = pathlib.Path(folder) / "node.toml"
    path.write_text("", encoding="utf-8")
    with Node(folder, "-c", str(path), "--admin.listen=127.0.0.1:0") as node:
        node.ready()
        path.write_text(f'[admin.tls]\ncert = "{folder}/node.pem"\nkey = "{folder}/node.key"\n', encoding="utf-8")
        node.send(signal.SIGHUP)
        equal("needs a restart", node.said("configuration reloaded")[0]["needsRestart"], "admin.tls.cert,admin.tls.key")
        node.send(signal.SIGTERM)
        node.ends(0)


def test_check_and_start_report_the_same_errors(folder):
    path = pathlib.Path(folder)
    (path / "tokens").write_text("# fine\ngarbage\nviewer:x:12\n", encoding="utf-8")
    (path / "junk.pem").write_text("junk", encoding="utf-8")
    (path / "node.toml").write_text(f"""[log]
level = "loud"
[admin]
listen = "0.0.0.0:0"
token-file = "{folder}/tokens"
audit-file = "/nonexistent/audit.log"
[admin.tls]
roles = ["CN=a:boss", "CN=b:viewer", "nonsense"]
""", encoding="utf-8")
    wanted = ["node.toml:2:1: log.level: \"loud\" must be one of",
              "node.toml:4:1: admin.listen: 0.0.0.0 is reachable from other machines",
              f"node.toml:5:1: admin.token-file: {folder}/tokens:2 is not a token",
              f"node.toml:5:1: admin.token-file: {folder}/tokens:3 is not a token",
              "node.toml:6:1: admin.audit-file: \"/nonexistent/audit.log\" cannot be written: No such file",
              "node.toml:8:1: admin.tls.roles: \"CN=a:boss\" is not a rule",
              "node.toml:8:1: admin.tls.roles: \"nonsense\" is not a rule"]

    def errors_of(*words):
        result = subprocess.run([GOAKTD, "-c", "node.toml", f"--admin.socket={folder}/admin.sock", *words], check=False,
                                capture_output=True, text=True, timeout=DEADLINE, cwd=folder)
        equal(f"exit code of {words}", result.returncode, 78)
        return result.stderr
    for words in ((), ("config", "check")):
        text = errors_of(*words)
        for part in wanted:
            contains(f"goaktd {words}", text, part)
        equal(f"lines of {words}", len(text.splitlines()), len(wanted))
    (path / "node.toml").write_text(f"""[admin.tls]
cert = "{folder}/junk.pem"
key = "{folder}/junk.pem"
client-ca = "{folder}/junk.pem"
""", encoding="utf-8")
    for words in ((), ("config", "check")):
        text = errors_of(*words)
        for line, key in ((2, "cert"), (3, "key"), (4, "client-ca")):
            contains(f"goaktd {words}", text, f"node.toml:{line}:1: admin.tls.{key}: {folder}/junk.pem")


def write_actors(folder, text):
    path = pathlib.Path(folder) / "node.toml"
    path.write_text(f'plugins.load = ["{PLUGIN}"]\n{text}', encoding="utf-8")
    return str(path)


def test_actors_of_the_configuration_and_of_plugins_start_with_each_start(folder):
    path = write_actors(folder, """
[[actors]]
name = "pong"
kind = "ping.ponger"
passivate-after = "1h"

[[actors]]
name = "note"
kind = "ping.reader"
parent = "pong"
dependencies = [{type = "ping.Note", text = "milk"}]
""")
    for start in (1, 2):
        with Node(folder, "-c", path, environment={"PING_START": "spawn"}) as node:
            node.said("goaktd ready", start)
            logged = node.said("first ponger", start)[-1]
            equal("the log entry of a plugin", (logged["logger"], logged["start"]), ("actor", "spawn"))
            contains("its dependency", node.ctl("ask", "pong/note", "--json", "{}"), "milk")
            contains("its passivation", node.ctl("get", "pong", "-o", "json"), "3600000")
            node.ctl("get", "first")
            if start == 2:
                write_actors(folder, "")
                node.send(signal.SIGHUP)
                equal("needs a restart", node.said("configuration reloaded")[0]["needsRestart"], "actors")
                node.ctl("get", "pong")
            node.send(signal.SIGTERM)
            node.ends(0)


def test_an_invalid_actor_is_found_by_the_start_and_by_both_checks(folder):
    path = write_actors(folder, "")

    def run(*words):
        return subprocess.run([GOAKTD, "-c", path, f"--admin.socket={folder}/admin.sock", *words], check=False,
                              capture_output=True, text=True, timeout=DEADLINE, cwd=folder)
    for actors, error in (
            ('[[actors]]\nname = "a"\nkind = "ping.pongr"', 'actors: a: no kind "ping.pongr" is registered\n'
             '  hint: did you mean ping.ponger?'),
            ('[[actors]]\nname = "a"\nkind = "ping.ponger"\npasivate-after = "1s"',
             "node.toml:2:1: actors: a: unknown option pasivate-after; did you mean passivate-after?"),
            ('[[actors]]\nname = "a"\nkind = "ping.ponger"\n[[actors]]\nname = "a"\nkind = "ping.reader"',
             "node.toml:5:1: actors: a: the list has another actor of this name"),
            ('[[actors]]\nname = "a"\nkind = "ping.reader"\ndependencies = [{type = "ping.Note", text = "torn"}]',
             "the note is torn")):
        write_actors(folder, actors)
        for words in ((), ("config", "check"), ("--dry-run",)):
            result = run(*words)
            equal(f"exit code of goaktd {words}: {result.stderr}", result.returncode, 78)
            contains(f"goaktd {words}", result.stderr, error)
    write_actors(folder, '[[actors]]\nname = "a"\nkind = "ping.ponger"')
    equal("a valid list", run("--dry-run").stdout, f"valid: {path}\n")


def test_an_actor_or_a_hook_that_does_not_start_ends_the_node(folder):
    for start, parent, error in (
            ("spawn", "none", "node.toml:2:3: actors: none/a: its parent none does not exist"),
            ("fail", "first", "plugin ping: its start hook failed: the table is locked"),
            ("throw", "first", "plugin ping: its start hook failed: exception: no ball")):
        path = write_actors(folder, f'[[actors]]\nname = "a"\nkind = "ping.ponger"\nparent = "{parent}"')
        with Node(folder, "-c", path, environment={"PING_START": start}) as node:
            node.ends(1)
            contains("error", stderr_of(folder), error)
            equal("ready", node.lines("goaktd ready"), [])


def test_a_start_hook_that_waits_can_be_stopped(folder):
    with Node(folder, f"--plugin={PLUGIN}", "--log.level=debug", environment={"PING_START": "wait"}) as node:
        contains("actor of the hook", node.said("actor started")[0]["actor"], "/first")
        node.send(signal.SIGTERM)
        node.ends(0)
        node.said("goaktd stopped before it was ready")


def test_the_log_level_applies_to_events_of_actors(folder):
    path = pathlib.Path(folder) / "node.toml"
    path.write_text("", encoding="utf-8")
    with Node(folder, "-c", str(path), "--demo.kinds=true") as node:
        node.ready()
        node.ctl("spawn", "quiet", "--kind", "demo.echo")
        node.ctl("node", "log-level", "self", "debug")
        node.ctl("spawn", "loud", "--kind", "demo.echo")
        contains("actor", node.said("actor started")[0]["actor"], "/loud")
        node.ctl("node", "log-level", "self", "info")
        path.write_text('[log]\nlevels = {actor = "debug"}\n', encoding="utf-8")
        node.ctl("reload")
        node.ctl("spawn", "again", "--kind", "demo.echo")
        contains("actor", node.said("actor started", 2)[1]["actor"], "/again")
        equal("lines", len(node.lines("actor started")), 2)
        node.send(signal.SIGTERM)
        node.ends(0)


def test_the_runtime_can_be_tuned_while_it_runs(folder):
    path = pathlib.Path(folder) / "node.toml"
    rest = "metrics = true\nsystem-threads = 2\n"
    path.write_text(f'[system]\nstall-warning = "1h"\n{rest}', encoding="utf-8")
    with with_stuck_actor(folder, "-c", str(path), "--system.shutdown-timeout=1s") as node:
        node.ready()
        node.ctl("spawn", "pong", "--kind", "ping.ponger")
        node.ctl("ask", "pong", "--json", '{"text":"a","count":1}')
        eventually("handlers are measured",
                   lambda: "goakt_message_processing_seconds_count{" in node.ctl("api", "GET", "/metrics"))
        stick(node)
        path.write_text(f'[system]\nstall-warning = "50ms"\nmailbox-soft-limit = 5\n{rest}', encoding="utf-8")
        node.send(signal.SIGHUP)
        equal("changed", node.said("configuration reloaded")[0]["changed"],
              "system.stall-warning,system.mailbox-soft-limit")
        node.ctl("send", "pong", "--json", '{}')  # wakes the watchdog if it sleeps
        contains("stall", node.said("actor warning")[0]["reason"], "stalled: at cliping.Ping for")
        node.send(signal.SIGTERM)
        node.ends(80)


def test_the_audit_file_is_opened_again(folder):
    path = pathlib.Path(folder) / "node.toml"
    first, second = pathlib.Path(folder) / "audit.log", pathlib.Path(folder) / "other.log"

    def configure(name):
        path.write_text(f'[admin]\naudit-file = "{name}"\n', encoding="utf-8")
    configure(first)
    with Node(folder, "-c", str(path), "--demo.kinds=true") as node:
        node.ready()

        def audited(name, file):
            node.ctl("spawn", name, "--kind", "demo.echo")
            eventually(f"a line about the spawn in {file}",
                       lambda: file.exists() and '"path":"/v1/actors"' in file.read_text(encoding="utf-8"))
        audited("a", first)
        for number, how in ((1, lambda: node.send(signal.SIGUSR1)), (2, lambda: node.send(signal.SIGHUP))):
            first.rename(f"{folder}/audit.{number}")
            how()
            eventually("the new audit file", first.exists)
            audited(f"b{number}", first)
        configure(second)
        contains("reload", node.ctl("reload"), "admin.audit-file")
        audited("c", second)
        configure("/nonexistent/audit.log")
        contains("error", node.ctl("reload", code=4), "cannot be written")
        node.send(signal.SIGTERM)
        node.ends(0)


def test_a_full_disk_loses_only_log_lines(folder):
    with Node(folder, "--demo.kinds=true", "--log.file=/dev/full", "--admin.audit-file=/dev/full",
              "--log.level=debug") as node:
        admin = admin_of(folder)
        node.ctl("spawn", "echo", "--kind", "demo.echo")
        for i in range(5):
            contains("answer", node.ctl("ask", "echo", "--string", f"hi {i}"), f"hi {i}")
        for log in ("node", "audit"):
            eventually(f"lost lines of the log {log}", lambda log=log: lost_lines(admin, log, "write") > 0)
        node.send(signal.SIGTERM)
        node.ends(0)


def test_a_blocked_log_pipe_loses_only_log_lines(folder):
    reader, writer = os.pipe()
    fcntl.fcntl(reader, fcntl.F_SETPIPE_SZ, 4096)
    read = []

    def read_all():
        while True:
            text = os.read(reader, 65536)
            if not text:
                return
            read.append(text.decode())
    thread = threading.Thread(target=read_all)
    with Node(folder, "--demo.kinds=true", "--log.file=", stderr=writer) as node:
        os.close(writer)
        admin = admin_of(folder)
        node.ctl("spawn", "echo", "--kind", "demo.echo")

        def flood():
            for _ in range(500):  # each logs a line about a rejected write
                admin.ask("DELETE", "/v1/actors/none")
            return lost_lines(admin, "node", "queue") > 0
        eventually("lines are dropped", flood)
        contains("answer", node.ctl("ask", "echo", "--string", "hi"), "hi")
        for number in (signal.SIGUSR1, signal.SIGHUP):
            node.send(number)
        contains("answer", node.ctl("ask", "echo", "--string", "hi"), "hi")
        thread.start()

        def is_reported():
            admin.ask("DELETE", "/v1/actors/none")
            return "log lines lost" in "".join(read)
        eventually("the loss is reported", is_reported)
        line = next(line for line in "".join(read).splitlines() if "log lines lost" in line)
        if json.loads(line)["dropped"] == 0:
            raise Failed(line)
        node.send(signal.SIGTERM)
        node.ends(0)
        thread.join(DEADLINE)
    os.close(reader)


def test_a_node_stops_even_if_nothing_reads_its_log(folder):
    os.mkfifo(f"{folder}/log")
    reader = os.open(f"{folder}/log", os.O_RDONLY | os.O_NONBLOCK)
    fcntl.fcntl(reader, fcntl.F_SETPIPE_SZ, 4096)
    with Node(folder, f"--log.file={folder}/log") as node:
        admin = admin_of(folder)
        for _ in range(40):  # each logs a line about a rejected write
            admin.ask("DELETE", "/v1/actors/" + "x" * 200)
        node.send(signal.SIGTERM)
        node.ends(0)
    os.close(reader)


def ends_of_logs(folder):
    """Yields the last lines of what the nodes of a failed test have written."""
    for path in sorted(pathlib.Path(folder).rglob("*")):
        if path.name in ("stderr", "node.log") and path.is_file():
            for line in path.read_text(encoding="utf-8", errors="replace").splitlines()[-8:]:
                yield f"     {path.relative_to(folder)}: {line[:300]}"


def run_tests(named, folder_prefix):
    """Runs each test_... function with a folder of its own. Further arguments select tests by name."""
    failed = 0
    tests = [(name, test) for name, test in sorted(named.items()) if name.startswith("test_")]
    chosen = sys.argv[4:]
    for name, test in tests:
        if chosen and not any(word in name for word in chosen):
            continue
        with tempfile.TemporaryDirectory(prefix=folder_prefix) as folder, RESERVATIONS:
            begin = time.monotonic()
            try:
                test(folder)
                print(f"ok   {name} ({time.monotonic() - begin:.1f} s)", flush=True)
            except Skipped as reason:
                print(f"SKIPPED {name}: {reason}", flush=True)
            except (Failed, subprocess.TimeoutExpired, OSError) as error:
                failed += 1
                print(f"FAIL {name}: {error}", *ends_of_logs(folder), sep="\n", flush=True)
    print(f"{failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    run_tests(globals(), "goakt-daemon-")

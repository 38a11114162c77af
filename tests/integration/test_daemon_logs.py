"""Tests the log and the audit file of goaktd, also when they cannot be written."""
import fcntl
import json
import os
import signal
import threading

import pytest

from support.admin import admin_of
from support.node import Node
from support.waiting import DEADLINE, becomes, eventually


def lost_lines(admin, log, reason):
    """Returns the number of lost lines of a log from /metrics."""
    wanted = f'goakt_log_lines_lost_total{{log="{log}",reason="{reason}"}} '
    line = next((line for line in admin.ask("GET", "/metrics")[1].splitlines() if line.startswith(wanted)), None)
    return float(line[len(wanted):]) if line else 0


def test_the_log_level_applies_to_events_of_actors(folder):
    path = folder / "node.toml"
    path.write_text("", encoding="utf-8")
    with Node(folder, "-c", str(path), "--demo.kinds=true") as node:
        node.ready()
        node.ctl("spawn", "quiet", "--kind", "demo.echo")
        node.ctl("node", "set", "self", "--log-level", "debug")
        node.ctl("spawn", "loud", "--kind", "demo.echo")
        assert node.said("actor started")[0]["actor"] == "loud"
        node.ctl("node", "set", "self", "--log-level", "info")
        path.write_text('[log]\nlevels = {actor = "debug"}\n', encoding="utf-8")
        node.ctl("config", "reload")
        node.ctl("spawn", "again", "--kind", "demo.echo")
        assert node.said("actor started", 2)[1]["actor"] == "again"
        becomes(lambda: len(node.lines("actor started")), 2)
        node.stop()


def test_the_audit_file_is_opened_again(folder):
    path = folder / "node.toml"
    first, second = folder / "audit.log", folder / "other.log"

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
        assert "admin.audit-file" in node.ctl("config", "reload")
        audited("c", second)
        configure("/nonexistent/audit.log")
        assert "cannot be written" in node.ctl("config", "reload", code=4)
        node.stop()


def test_a_full_disk_loses_only_log_lines(folder):
    with Node(folder, "--demo.kinds=true", "--log.file=/dev/full", "--admin.audit-file=/dev/full",
              "--log.level=debug") as node:
        admin = admin_of(node)
        node.ctl("spawn", "echo", "--kind", "demo.echo")
        for i in range(5):
            assert f"hi {i}" in node.ctl("ask", "echo", "--string", f"hi {i}")
        for log in ("node", "audit"):
            eventually(f"lost lines of the log {log}", lambda log=log: lost_lines(admin, log, "write") > 0)
        node.stop()


@pytest.mark.slow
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
        admin = admin_of(node)
        node.ctl("spawn", "echo", "--kind", "demo.echo")

        def flood():
            for _ in range(500):  # each logs a line about a rejected write
                admin.ask("DELETE", "/v1/actors/none")
            return lost_lines(admin, "node", "queue") > 0
        eventually("lines are dropped", flood)
        assert "hi" in node.ctl("ask", "echo", "--string", "hi")
        for number in (signal.SIGUSR1, signal.SIGHUP):
            node.send(number)
        assert "hi" in node.ctl("ask", "echo", "--string", "hi")
        thread.start()

        def is_reported():
            admin.ask("DELETE", "/v1/actors/none")
            return "log lines lost" in "".join(read)
        eventually("the loss is reported", is_reported)
        line = next(line for line in "".join(read).splitlines() if "log lines lost" in line)
        assert json.loads(line)["dropped"] != 0, line
        node.stop()
        thread.join(DEADLINE)
    os.close(reader)


def test_a_node_stops_even_if_nothing_reads_its_log(folder):
    os.mkfifo(f"{folder}/log")
    reader = os.open(f"{folder}/log", os.O_RDONLY | os.O_NONBLOCK)
    fcntl.fcntl(reader, fcntl.F_SETPIPE_SZ, 4096)
    with Node(folder, f"--log.file={folder}/log") as node:
        admin = admin_of(node)
        for _ in range(40):  # each logs a line about a rejected write
            admin.ask("DELETE", "/v1/actors/" + "x" * 200)
        node.stop()
    os.close(reader)

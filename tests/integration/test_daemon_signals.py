"""Tests goaktd as a process: signals, notifications to the service manager, and exit codes."""
import concurrent.futures
import fcntl
import json
import os
import pathlib
import resource
import signal
import time

from support import build
from support.actors import stick, with_stuck_actor
from support.admin import UnixConnection, admin_of, post
from support.node import Node
from support.service_manager import ServiceManager
from support.waiting import eventually


def no_core():
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def test_the_service_manager_is_notified_of_each_step(folder):
    manager = ServiceManager(folder)
    heard, hear, listen = manager.heard, manager.hear, manager.listen
    environment = {"NOTIFY_SOCKET": manager.path, "WATCHDOG_USEC": "200000"}
    with Node(folder, environment=environment) as node, concurrent.futures.ThreadPoolExecutor() as pool:
        ready = hear("READY=1\nSTATUS=running")
        assert ready == 0, "the first word"
        hear("WATCHDOG=1", hear("WATCHDOG=1") + 1)
        for reload in (lambda: node.send(signal.SIGHUP), lambda: node.ctl("config", "reload")):
            begin = len(heard)
            reloading = pool.submit(reload)
            again = hear("RELOADING=1\nMONOTONIC_USEC=", begin)
            hear("READY=1", again)
            eventually("the reload has ended", lambda: listen() or reloading.done())
            reloading.result()
        begin = len(heard)
        hear("WATCHDOG=1", begin)
        node.send(signal.SIGTERM)
        stopping = hear("STOPPING=1\nSTATUS=stopping, 0 actors left\nEXTEND_TIMEOUT_USEC=", begin)
        node.ends(0)
        listen()
        assert not any("READY=1" in text for text in heard[stopping:]), f"ready after stopping: {heard}"


def test_signals_to_a_running_node(folder):
    with Node(folder, f"--data.dir={folder}/data") as node:
        node.ready()
        node.send(signal.SIGQUIT)
        node.said("stacks written")
        stacks = [line["stack"] for line in node.lines("thread stack")]
        assert len(stacks) >= 3 and any("#0" in stack and "+0x" in stack for stack in stacks), f"stacks: {stacks}"
        node.send(signal.SIGUSR2)
        bundle = pathlib.Path(node.said("debug bundle written")[0]["file"])
        assert str(bundle.parent) == f"{folder}/data", "folder of the bundle"
        assert bundle.stat().st_mode & 0o777 == 0o600, "mode of the bundle"
        assert bundle.read_bytes()[:4] == b"\x28\xb5\x2f\xfd"
        node.log_path.rename(f"{folder}/old.log")
        node.send(signal.SIGUSR1)
        eventually("the new log", node.log_path.exists)
        node.send(signal.SIGPIPE)
        assert "ok" in node.ctl("health")
        node.send(signal.SIGINT)
        node.ends(0)


def test_a_data_directory_that_cannot_be_written_prevents_only_the_bundle(folder):
    with Node(folder, "--state.engine=none", environment={"STATE_DIRECTORY": "/dev/null/state"}) as node:
        node.ready()
        node.send(signal.SIGUSR2)
        assert "/dev/null/state" in node.said("debug bundle not written")[0]["error"]
        node.stop()


def test_an_actor_that_does_not_end_makes_an_unclean_stop(folder):
    with with_stuck_actor(folder, "--system.shutdown-timeout=1s") as node:
        node.ready()
        stick(node)
        node.send(signal.SIGTERM)
        node.ends(80)
        assert node.said("goaktd stopped uncleanly")[0]["actorsLeft"] == 1, "actors left"


def test_a_blocking_call_does_not_outlast_the_shutdown_timeout(folder):
    with Node(folder, f"--plugin={build.plugin('load_plugin')}", "--system.shutdown-timeout=1s") as node:
        node.ready().ctl("spawn", "blocker", "--kind", "load.blocker")
        node.ctl("ask", "blocker", "--int", "1")
        eventually("the call has begun", lambda: node.ctl("ask", "blocker", "--int", "0").strip() == '"1"')
        node.send(signal.SIGTERM)
        node.ends(80)
        assert "a blocking call has not returned" in node.said("goaktd stopped uncleanly")[0]["error"]


def test_a_stopping_node_refuses_calls_to_grains_so_that_they_can_be_retried(folder):
    with with_stuck_actor(folder, f"--plugin={build.plugin('grain_plugin')}") as node:
        node.ready()
        stick(node)
        node.send(signal.SIGTERM)

        def call():
            return post(node, "/v1/grains/grains.counter/a/ask", {"type": "grains.Add", "message": {"amount": 1}})

        eventually("the node refuses calls", lambda: call()[0] != 200)
        assert call()[0] == 503


def pause(node):
    """Suspends the process, so that signals are pending when it continues. It handles INT before TERM."""
    node.send(signal.SIGSTOP)
    stat = pathlib.Path(f"/proc/{node.process.pid}/stat")
    eventually("it is stopped", lambda: stat.read_text(encoding="ascii").rsplit(") ", 1)[1][0] == "T")


def begin_stop(node):
    """Asks the node to stop. Returns when a further signal is a request to escalate, which is after a second."""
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
        assert "second signal" not in why, f"the actors were abandoned: {why}"


def test_a_second_signal_ends_the_wait_for_actors(folder):
    with with_stuck_actor(folder) as node:
        node.ready()
        stick(node)
        begin_stop(node)
        node.send(signal.SIGQUIT)  # shows what the node is waiting for
        node.said("stacks written")
        node.send(signal.SIGINT)
        node.ends(80)
        assert "second signal" in node.said("goaktd stopped uncleanly")[0]["error"]


def test_a_third_signal_ends_the_process_at_once(folder):
    with with_stuck_actor(folder) as node:
        node.ready()
        stick(node)
        begin_stop(node)
        pause(node)
        node.send(signal.SIGINT)
        node.send(signal.SIGTERM)
        node.send(signal.SIGCONT)
        node.ends(143)


def test_a_broken_invariant_has_an_exit_code_of_its_own(folder):
    with Node(folder, preexec_fn=no_core) as node:
        node.ready()
        node.send(signal.SIGABRT)
        node.ends(70)
        assert "an invariant was violated" in node.stderr()


def test_a_failed_actor_system_ends_the_process(folder):
    manager = ServiceManager(folder)
    environment = {"NOTIFY_SOCKET": manager.path, "WATCHDOG_USEC": "200000"}
    # A stuck actor delays the end of the process, so that its state can be checked.
    with Node(folder, f"--plugin={build.plugin('cli_plugin')}", "--system.shutdown-timeout=10m", environment=environment) as node:
        node.ready()
        stick(node)
        assert "ok" in node.ctl("api", "GET", "/livez")
        manager.hear("WATCHDOG=1")
        node.ctl("spawn", "ender", "--kind", "ping.ender")
        node.ctl("send", "ender", "--json", '{"text":"broken within"}')
        failed = node.said("goaktd failed")[0]
        assert failed["level"] == "error"
        assert "the actor system failed" in failed["error"]
        assert node.said("a system actor failed: stopping the actor system")[0]["reason"] == "broken within", \
            "reason in the log of the runtime"
        admin = UnixConnection(node)
        for path in ("/livez", "/readyz"):
            status, body = admin.ask("GET", path)
            assert (status, json.loads(body)["code"]) == (503, "stopping"), path
        assert admin.ask("GET", "/startupz")[0] == 200, "it has started, once"
        check = json.loads(admin.ask("GET", "/livez?verbose=1")[1])["checks"][0]
        assert (check["name"], check["ok"]) == ("runtime", False), "the check"
        assert check["sinceMs"] >= 0, f"since: {check}"
        begin = manager.hear("STOPPING=1\nSTATUS=failed: the actor system failed")
        manager.hear("STOPPING=1", begin, times=3)
        assert not any("WATCHDOG=1" in text for text in manager.heard[begin:]), f"the watchdog was fed: {manager.heard[begin:]}"
        node.send(signal.SIGTERM)  # ends the wait for the actor
        node.ends(1)


def test_a_third_interrupt_has_its_exit_code(folder):
    manager = ServiceManager(folder)
    os.mkfifo(f"{folder}/log")
    reader = os.open(f"{folder}/log", os.O_RDONLY | os.O_NONBLOCK)
    fcntl.fcntl(reader, fcntl.F_SETPIPE_SZ, 4096)
    # Nothing reads the log, so writing the last lines takes until the timeout.
    with Node(folder, f"--plugin={build.plugin('cli_plugin')}", f"--log.file={folder}/log",
              environment={"NOTIFY_SOCKET": manager.path}) as node:
        admin = admin_of(node)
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

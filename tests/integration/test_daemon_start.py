"""Tests the start of goaktd: its folders, addresses, configuration, plugins and first actors."""
import contextlib
import json
import os
import pty
import shlex
import signal
import socket
import subprocess
import tempfile

import pytest

from support import build
from support.actors import with_stuck_actor
from support.admin import request
from support.crashes import call_counter
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.waiting import DEADLINE, eventually


@pytest.mark.skipif(build.is_sanitized(), reason="the sanitizers have allocators of their own")
def test_the_allocator_is_jemalloc():
    assert "jemalloc statistics" in run_goaktd("--version", env={**os.environ, "MALLOC_CONF": "stats_print:true"}).stderr


def test_two_nodes_cannot_share_a_data_directory(folder):
    with Node(folder / "one", f"--data.dir={folder}/data") as first:
        first.ready()
        with Node(folder / "two", f"--data.dir={folder}/data") as second:
            second.ends(73)
        assert f'data.dir: "{folder}/data" is in use by another node' in second.stderr()
        checked = run_goaktd(f"--data.dir={folder}/data", "config", "check")
        assert checked.returncode == 0, f"config check: {checked.stderr}"
        first.stop()
    with Node(folder / "three", f"--data.dir={folder}/data") as third:
        third.ready()


def test_systemd_does_not_restart_a_node_that_cannot_have_its_data_directory():
    unit = (build.SOURCE / "packaging/goaktd/goaktd.service").read_text(encoding="utf-8")
    [codes] = [line.split("=")[1].split() for line in unit.splitlines() if line.startswith("RestartPreventExitStatus=")]
    assert "73" in codes


def test_a_service_keeps_its_spawned_actors_and_its_directory_to_itself(folder):
    """The nodes have $STATE_DIRECTORY, and neither data.dir nor a database in their settings."""
    with Node(folder, "--demo.kinds=true") as node:
        node.ready().ctl("spawn", "kept", "--kind", "demo.echo")
        for directory, refusal in ((f"{folder}/data", "is in use by another node"), ("/dev/null/state", "cannot be written")):
            with Node(folder / "other", environment={"STATE_DIRECTORY": directory}) as other:
                other.ends(73)
            assert f'"{directory}" {refusal}' in other.stderr()
    node.log_path.unlink()
    with Node(folder, "--demo.kinds=true") as node:
        node.ready()
        eventually("the actor runs again", lambda: node.try_ctl("get", "kept").returncode == 0)


UNUSED_DATABASE = "this node does not use an existing database, nor the actors and grains in it"


def by_hand(folder, name, *flags):
    """Starts a node whose automatic directory is folder/goaktd. That of root would be the real /var/lib/goaktd."""
    other_user = ["unshare", "--map-user=1000", "--map-group=1000"] if os.geteuid() == 0 else []
    if other_user and subprocess.run([*other_user, "true"], capture_output=True, check=False).returncode != 0:
        pytest.skip("user namespaces are not permitted")
    program = folder / f"{name}.sh"
    program.write_text(f'#!/bin/sh\nexec {shlex.join([*other_user, str(build.goaktd())])} "$@"\n', encoding="utf-8")
    program.chmod(0o755)
    return Node(folder / name, "--demo.kinds=true", *flags, program=program,
                environment={"STATE_DIRECTORY": "", "XDG_STATE_HOME": str(folder)})


@pytest.mark.privileged
def test_nodes_that_are_started_by_hand_keep_their_own_actors(folder):
    ports = dict(zip(("one", "two", "none"), (*free_ports(2), 0)))
    for start in (1, 2):
        with contextlib.ExitStack() as stack:
            for name, port in ports.items():
                node = stack.enter_context(by_hand(folder, name, f"--admin.listen=127.0.0.1:{port}"))
                own = folder / "goaktd" / (f"goakt@127.0.0.1:{port}" if port else "")
                assert node.said("goaktd ready", start)[-1]["data"] == str(own)
                if start == 1:
                    node.ctl("spawn", name, "--kind", "demo.echo")
                    node.send(signal.SIGHUP)
                    assert not node.said("configuration reloaded")[0].get("needsRestart")
                else:
                    assert [one for one in ports if node.try_ctl("get", one).returncode == 0] == ([name] if port else [])
    assert not (folder / "goaktd/state.db").exists()


@pytest.mark.privileged
def test_durable_grains_stay_in_the_automatic_directory_which_one_node_uses_at_a_time(folder):
    plugin, listen = f"--plugin={build.plugin('durable_plugin')}", f"--admin.listen=127.0.0.1:{free_ports(1)[0]}"
    with Node(folder / "service", plugin, environment={"STATE_DIRECTORY": str(folder / "goaktd")}) as service:
        service.said("goaktd ready")
        assert call_counter(service, "a", "Add", amount=1)[0] == 200
        with by_hand(folder, "refused", plugin, listen) as node:
            node.ends(73)
        assert f'"{folder}/goaktd" is in use by another node' in node.stderr()
        service.stop()
    with by_hand(folder, "later", plugin, listen) as node:
        assert node.said("goaktd ready")[0]["data"] == f"{folder}/goaktd"
        node.ctl("state", "get", "durable.counter/a")
        assert node.lines(UNUSED_DATABASE) == []


def test_a_node_names_a_database_that_it_no_longer_uses(folder):
    for start in (1, 2):
        with Node(folder) as node:
            node.said("goaktd ready", start)
            node.stop()
    with Node(folder, "--state.engine=none") as node:
        node.said("goaktd ready", 3)
        assert [line["file"] for line in node.lines(UNUSED_DATABASE)] == [f"{folder}/data/state.db"]


@pytest.mark.parametrize("engine, ending", [("sqlite", ["brief"]), ("none", ["brief", "kept"])])
def test_a_standalone_node_names_the_actors_that_end_with_it(folder, engine, ending):
    with Node(folder, "--demo.kinds=true", f"--state.engine={engine}") as node:
        node.ready().ctl("spawn", "kept", "--kind", "demo.echo")
        node.ctl("spawn", "brief", "--kind", "demo.echo", "--passivate-after", "1h")
        node.ctl("apply", "-f", "-", "--source", "shop", "-y", stdin="actors: [{name: till, kind: demo.counter}]")
        eventually("the declared actor runs", lambda: node.try_ctl("get", "till").returncode == 0)
        node.stop()
    assert sorted(line["actor"] for line in node.lines("an actor ends with this node")) == ending


@pytest.mark.parametrize("kept", ["grain", "actor", "declaration"])
def test_a_service_can_be_renamed_until_it_has_stored_something(folder, kept):
    plugin = f"--plugin={build.plugin('durable_plugin')}"
    with Node(folder) as node:
        node.said("goaktd ready")
        node.stop()
    node.log_path.unlink()
    with Node(folder, plugin, "--demo.kinds=true", "--system.name=shop") as node:
        node.said("goaktd ready")
        if kept == "grain":
            assert call_counter(node, "a", "Add", amount=1)[0] == 200
        elif kept == "actor":
            node.ctl("spawn", "till", "--kind", "demo.counter")
        else:
            node.ctl("apply", "-f", "-", "--source", "shop", "-y", stdin="actors: [{name: till, kind: demo.counter, count: 0}]")
        node.stop()
    node.log_path.unlink()
    with Node(folder, plugin, "--system.name=bank") as node:
        node.ready()
        eventually("the node is not ready", lambda: request(node, "GET", "/readyz")[0] == 503)
        assert node.try_ctl("state", "reassign", "-y", "--jq", ".previousSystem").stdout == "shop\n"


@pytest.mark.slow
def test_the_locale_of_a_plugin_does_not_change_formats(folder):
    subprocess.run(["localedef", "-i", "de_DE", "-f", "UTF-8", f"{folder}/de_DE.UTF-8"], check=True, timeout=DEADLINE)
    # The newlocale() of glibc leaks its copy of LOCPATH. p11-kit calls it when it is loaded as a dependency of libpq.
    (folder / "known-leaks").write_text("leak:argz_add_sep\n")
    environment = {"PING_SETS_LOCALE": "1", "LC_ALL": "de_DE.UTF-8", "LOCPATH": str(folder),
                   "LSAN_OPTIONS": f"suppressions={folder}/known-leaks:print_suppressions=0"}
    with with_stuck_actor(folder, environment=environment) as node:
        node.ready()
        node.ctl("op", "get", "--wait", node.ctl("api", "POST", "/v1/debug/bundle", "-d", "{}", "--jq", ".id").strip())
        (operation,) = json.loads(node.ctl("op", "list", "-o", "json"))["items"]
        assert isinstance(operation["progress"]["ratePerSecond"], float), "a number with a decimal point"
        assert 'le="0.001"' in node.ctl("api", "GET", "/metrics")
        node.stop()


def test_a_folder_that_others_may_change_is_not_used(folder):
    shared = tempfile.mkdtemp(prefix="goaktd-", dir="/tmp")
    try:
        os.chmod(shared, 0o755)
        with Node(folder, f"--admin.socket={shared}/admin.sock") as node:
            node.ends(77)
        assert "is not a private directory" in node.stderr()
    finally:
        os.rmdir(shared)


def test_a_configured_port_in_use_is_refused(folder):
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        path = folder / "node.toml"
        path.write_text(f'[admin]\nlisten = "127.0.0.1:{port}"\n', encoding="utf-8")
        result = run_goaktd("-c", str(path), f"--admin.socket={folder}/admin.sock", cwd=folder)
    assert result.returncode == 71
    assert f"node.toml:2:1: admin.listen: cannot listen on 127.0.0.1:{port}" in result.stderr
    assert "hint: set another address" in result.stderr


def start_at_terminal(folder, state):
    """Starts goaktd without configuration on a terminal. Returns the process and its output."""
    ours, theirs = pty.openpty()
    environment = {**os.environ, "RUNTIME_DIRECTORY": folder, "STATE_DIRECTORY": f"{folder}/{state}", "HOME": folder}
    process = subprocess.Popen([build.goaktd()], stderr=theirs, stdout=subprocess.DEVNULL, env=environment, cwd=folder)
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
        first, _ = start_at_terminal(folder, "first")
        nodes.append(first)
        second, said = start_at_terminal(folder, "state")
        nodes.append(second)
        assert "the default address is in use by another node" in said
        assert f"data    {folder}/state" in said, "data folder"
        admin = next(line for line in said.splitlines() if line.startswith("  admin"))
        path, url = (word.strip(",") for word in admin.split()[1:])
        port = url.rsplit(":", 1)[1]
        assert path == f"unix://{folder}/admin-{port}.sock"
        assert f"goaktctl --endpoint {path} tree" in said, "suggested command"
        result = subprocess.run([build.goaktctl(), "--endpoint", path, "health"], capture_output=True, text=True,
                                timeout=DEADLINE, check=False)
        assert result.returncode == 0, f"health: {result.stderr}"
    finally:
        for process in nodes:
            process.terminate()
        codes = [process.wait(DEADLINE) for process in nodes]
    assert codes == [0, 0], "exit codes"


def test_check_and_start_report_the_same_errors(folder):
    (folder / "tokens").write_text("# fine\ngarbage\nviewer:x:12\n", encoding="utf-8")
    (folder / "junk.pem").write_text("junk", encoding="utf-8")
    (folder / "node.toml").write_text(f"""[log]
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
        result = run_goaktd("-c", "node.toml", f"--admin.socket={folder}/admin.sock", *words, cwd=folder)
        assert result.returncode == 78, f"exit code of {words}"
        return result.stderr
    for words in ((), ("config", "check")):
        text = errors_of(*words)
        for part in wanted:
            assert part in text, f"goaktd {words}"
        assert len(text.splitlines()) == len(wanted), f"lines of {words}"
    (folder / "node.toml").write_text(f"""[admin.tls]
cert = "{folder}/junk.pem"
key = "{folder}/junk.pem"
client-ca = "{folder}/junk.pem"
""", encoding="utf-8")
    for words in ((), ("config", "check")):
        text = errors_of(*words)
        for line, key in ((2, "cert"), (3, "key"), (4, "client-ca")):
            assert f"node.toml:{line}:1: admin.tls.{key}: {folder}/junk.pem" in text, f"goaktd {words}"


def write_actors(folder, text):
    path, plugin = folder / "node.toml", build.plugin("cli_plugin")
    path.write_text(f'plugins.load = ["{plugin}"]\n{text}', encoding="utf-8")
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
            assert (logged["logger"], logged["start"]) == ("actor", "spawn"), "the log entry of a plugin"
            assert "milk" in node.ctl("ask", "pong/note", "--json", "{}"), "its dependency"
            assert "3600000" in node.ctl("get", "pong", "-o", "json"), "its passivation"
            node.ctl("get", "first")
            if start == 2:
                write_actors(folder, "")
                node.send(signal.SIGHUP)
                assert node.said("configuration reloaded")[0]["needsRestart"] == "actors", "needs a restart"
                node.ctl("get", "pong")
            node.stop()


def test_an_invalid_actor_is_found_by_the_start_and_by_both_checks(folder):
    path = write_actors(folder, "")

    def run(*words):
        return run_goaktd("-c", path, f"--admin.socket={folder}/admin.sock", *words, cwd=folder)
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
            assert result.returncode == 78, f"exit code of goaktd {words}: {result.stderr}"
            assert error in result.stderr, f"goaktd {words}"
    write_actors(folder, '[[actors]]\nname = "a"\nkind = "ping.ponger"')
    assert run("--dry-run").stdout == f"valid: {path}\n", "a valid list"


def test_an_actor_or_a_hook_that_does_not_start_ends_the_node(folder):
    for start, parent, error in (
            ("spawn", "none", "node.toml:2:3: actors: none/a: its parent none does not exist"),
            ("fail", "first", "plugin ping: its start hook failed: the table is locked"),
            ("throw", "first", "plugin ping: its start hook failed: exception: no ball")):
        path = write_actors(folder, f'[[actors]]\nname = "a"\nkind = "ping.ponger"\nparent = "{parent}"')
        with Node(folder, "-c", path, environment={"PING_START": start}) as node:
            node.ends(1)
            assert error in node.stderr()
            assert node.lines("goaktd ready") == []


def test_a_start_hook_that_waits_can_be_stopped(folder):
    with Node(folder, f"--plugin={build.plugin('cli_plugin')}", "--log.level=debug", environment={"PING_START": "wait"}) as node:
        assert node.said("actor started")[0]["actor"] == "first", "actor of the hook"
        node.stop()
        node.said("goaktd stopped before it was ready")

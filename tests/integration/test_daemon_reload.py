"""Tests what a running goaktd reads again: tokens, descriptor sets, certificates and settings."""
import os
import signal
import ssl

import pytest

from support.actors import stick, with_stuck_actor
from support.certificates import make_certificate
from support.node import Node, run_goaktd
from support.protos import compile_proto
from support.waiting import eventually


def test_tokens_are_made_used_and_revoked(folder):
    def token(*words, code=0):
        result = run_goaktd(f"--admin.token-file={folder}/tokens", "token", *words, cwd=folder)
        assert result.returncode == code, f"token {' '.join(words)}: {result.stderr} exit code"
        return result.stdout
    secret = token("new", "--role", "operator", "--name", "ci").strip()
    assert os.stat(f"{folder}/tokens").st_mode & 0o777 == 0o600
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
        node.ctl("config", "reload")
        spawn(secret, "c", 5)
        listed = token("list")
        assert "boss" in listed
        assert "ci" not in listed and other not in listed, f"list: {listed}"
        token("revoke", "ci", code=64)
        token("new", "--role", "admin", "--name", "boss", code=64)
        node.stop()


def test_descriptor_sets_make_types_known(folder):
    compile_proto(folder)
    with Node(folder, f"--plugins.proto-dir={folder}/proto", "--demo.kinds=true") as node:
        node.ready()
        assert "shop.Order" in node.ctl("types", "--prefix", "shop.")
        assert "shop.desc" in node.ctl("api", "GET", "/v1/types/shop.Order")
        node.ctl("spawn", "echo", "--kind", "demo.echo")
        node.ctl("spawn", "sum", "--kind", "demo.counter")
        order = '{"id":"o1","cents":"5","at":"2026-01-01T00:00:00Z"}'
        assert '"id":"o1"' in node.ctl("ask", "echo", "--type", "shop.Order", "--json", order)
        assert "idd" in node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"idd":1}', code=2)
        assert "no handler for shop.Order" in node.ctl("send", "sum", "--type", "shop.Order", "--json", order, code=12)
        assert "note" in node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"note":"n"}', code=2), "no such field yet"
        compile_proto(folder, "string note = 4;")
        node.send(signal.SIGHUP)
        node.said("configuration reloaded")
        assert '"note":"n"' in node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"note":"n"}')
        (folder / "proto/broken.desc").write_bytes(b"\xff\xff")
        node.send(signal.SIGHUP)
        assert "broken.desc" in node.said("configuration not reloaded")[0]["error"]
        assert "broken.desc" in node.ctl("config", "reload", code=4), "answer of the reload"
        assert '"note":"n"' in node.ctl("ask", "echo", "--type", "shop.Order", "--json", '{"note":"n"}')
        node.stop()
    with Node(folder, f"--plugins.proto-dir={folder}/proto") as node:
        node.ends(65)
    stderr = node.stderr()
    assert "--plugins.proto-dir: " in stderr
    assert "broken.desc: not a descriptor set" in stderr


def test_a_reload_serves_the_certificate_that_the_file_names_now(folder):
    certificates = {name: make_certificate(folder, name)[0].read_text(encoding="ascii").strip() for name in ("old", "new")}
    path = folder / "node.toml"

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
            assert ssl.get_server_certificate(at).strip() == certificates[name]
        served("old")
        configure("new")
        assert reload()["changed"] == "admin.tls.cert,admin.tls.key"
        served("new")
        # TLS of an open listener cannot be switched off. Each reload reports that a restart is needed.
        configure(None)
        for _ in range(2):
            line = reload()
            assert (line["changed"], line["needsRestart"]) == ("", "admin.tls.cert,admin.tls.key")
        served("new")
        # An invalid file changes nothing.
        (folder / "old.key").write_text("no key", encoding="ascii")
        configure("old")
        node.send(signal.SIGHUP)
        assert f"node.toml:3:1: admin.tls.key: {folder}/old.key" in node.said("configuration not reloaded")[0]["error"]
        served("new")
        node.stop()


@pytest.mark.slow
def test_a_reload_cannot_switch_tls_on(folder):
    make_certificate(folder, "node")
    path = folder / "node.toml"
    path.write_text("", encoding="utf-8")
    with Node(folder, "-c", str(path), "--admin.listen=127.0.0.1:0") as node:
        node.ready()
        path.write_text(f'[admin.tls]\ncert = "{folder}/node.pem"\nkey = "{folder}/node.key"\n', encoding="utf-8")
        node.send(signal.SIGHUP)
        assert node.said("configuration reloaded")[0]["needsRestart"] == "admin.tls.cert,admin.tls.key", "needs a restart"
        node.stop()


def test_the_runtime_can_be_tuned_while_it_runs(folder):
    path = folder / "node.toml"
    rest = "metrics = true\n"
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
        assert node.said("configuration reloaded")[0]["changed"] == "system.stall-warning,system.mailbox-soft-limit"
        node.ctl("send", "pong", "--json", '{}')  # wakes the watchdog if it sleeps
        assert "stalled: at cliping.Ping for" in node.said("actor warning")[0]["reason"]
        node.send(signal.SIGTERM)
        node.ends(80)

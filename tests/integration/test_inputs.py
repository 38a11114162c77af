"""Tests how goaktd and goaktctl read files, lists and secrets as people write them."""
import os
import signal
import subprocess

import pytest

from support import build
from support.node import Node, run_goaktd
from support.waiting import DEADLINE

BOM = b"\xef\xbb\xbf"


def run_goaktctl(*words):
    return subprocess.run([build.goaktctl(), *words], capture_output=True, text=True, timeout=DEADLINE, check=False)


@pytest.fixture
def certificates(folder):
    """Returns the directory of a node's certificate, whose authority is valid for five days."""
    assert run_goaktd("tls", "init", folder / "ca", "--days=5").returncode == 0
    issued = run_goaktd("tls", "issue", folder / "n1", "--ca", folder / "ca", "--role=node")
    assert "when its authority expires" in issued.stdout
    return folder / "n1"


def encrypted(key):
    return subprocess.run(["openssl", "pkey", "-in", key, "-aes256", "-passout", "pass:secret"], capture_output=True, check=True).stdout


def test_settings_from_a_pipe_last_through_a_reload_during_the_start(folder):
    os.mkfifo(folder / "pipe")
    with Node(folder / "node", "-c", folder / "pipe") as node:
        # Opening the pipe waits until the node reads it.
        with open(folder / "pipe", "w", encoding="utf-8") as pipe:
            node.send(signal.SIGHUP)
            pipe.write('system.name = "piped"\n')
        assert node.said("goaktd ready")[0]["system"] == "piped"
        assert node.said("configuration reloaded")[0]["needsRestart"] == ""


def test_a_reload_refuses_unusable_pem_files(folder, certificates):
    authority, key = certificates / "ca.crt", certificates / "tls.key"
    good = {path: path.read_bytes() for path in (authority, key)}
    with Node(folder / "node", "--tls", certificates, "--remoting.port=0", stdin=subprocess.PIPE) as node:
        node.ready()

        def refusal():
            earlier = len(node.lines("configuration not reloaded"))
            node.send(signal.SIGHUP)
            return node.said("configuration not reloaded", earlier + 1)[-1]["error"]

        authority.unlink()
        authority.mkdir()
        assert "Is a directory" in refusal()
        authority.rmdir()
        for damaged in good[authority][:200], good[authority][1:], good[authority].replace(b"MII", b"M?I"):
            authority.write_bytes(good[authority] + damaged)
            assert "damaged certificate" in refusal()
        authority.write_bytes(good[authority])
        key.write_bytes(encrypted(key))
        assert "encrypted private key" in refusal()
        node.stop()


def test_the_pem_files_of_clients_are_checked(folder, certificates):
    key = folder / "encrypted.key"
    key.write_bytes(encrypted(certificates / "tls.key"))
    checked = run_goaktd("config", "check", "--etcd.tls.cert", certificates / "tls.crt", "--etcd.tls.key", key, "--http-client.ca", key)
    assert checked.returncode == 78
    assert f"--etcd.tls.key: {key}: contains an encrypted private key" in checked.stderr
    assert f"--http-client.ca: {key}: contains no certificate" in checked.stderr
    listed = run_goaktctl("ls", "--endpoint=https://127.0.0.1:1", "--tls", certificates, "--key", key)
    assert (listed.returncode, "encrypted private key" in listed.stderr) == (2, True), listed.stderr


def test_several_rules_in_one_item_are_refused(folder):
    (folder / "a.toml").write_text('admin.tls.roles = ["CN=admin/bob:none, CN=admin/alice:none"]')
    assert "is not a rule" in run_goaktd("config", "check", folder / "a.toml").stderr


def test_a_token_can_be_revoked_in_a_file_from_windows(folder):
    tokens = folder / "tokens"
    kept = b"  # ours\r\n \r\nviewer:web:" + b"1" * 64 + b" \r\n"
    tokens.write_bytes(BOM + b"admin:ci:" + b"0" * 64 + b" \r\n" + kept)
    assert run_goaktd("config", "check", "--admin.token-file", tokens).returncode == 0
    assert run_goaktd("token", "revoke", "ci", "--admin.token-file", tokens).returncode == 0
    assert tokens.read_bytes() == kept
    tokens.write_bytes(kept.replace(b"\n", b""))
    assert "is not a token" in run_goaktd("config", "check", "--admin.token-file", tokens).stderr
    tokens.write_text(kept.decode(), encoding="utf-16")
    assert "not UTF-8" in run_goaktd("config", "check", "--admin.token-file", tokens).stderr


def test_contexts_keep_their_commas_and_line_ends(folder):
    with Node(folder / "a,b") as node:
        contexts = folder / "contexts.toml"
        before = f'current-context = "a"\r\n[context.a]\r\nendpoints = ["unix://{node.folder}/admin.sock"]\r\n'.encode()
        contexts.write_bytes(before)
        del node.environment["GOAKTCTL_ENDPOINTS"]
        node.ready().ctl("--config", str(contexts), "ls")
        node.ctl("--config", str(contexts), "context", "set", "a", "timeout=9s")
        assert contexts.read_bytes() == before + b'timeout = "9s"\r\n'
        contexts.write_text("a." * 200_000 + "a = 1")
        assert "nested deeper than 32 levels" in node.ctl("--config", str(contexts), "ls", code=2)


def test_messages_are_read_as_text(folder):
    with Node(folder, "--demo.kinds=true") as node:
        node.ready().ctl("spawn", "echo", "--kind=demo.echo")
        line = '{"to": "echo", "type": "google.protobuf.StringValue", "message": "hi"}\r\n'
        lines = folder / "lines"
        lines.write_bytes(BOM + b"\r\n" + line.encode() + BOM + line.encode())
        assert "2 accepted, 0 answered, 0 failed" in node.ctl("send", "-f", str(lines))
        lines.write_text(line, encoding="utf-16")
        assert "not UTF-8" in node.ctl("send", "-f", str(lines), code=10)
        assert "line 1 is longer than 16 MiB" in node.ctl("send", "-f", "/dev/zero", code=1)
        assert "control character" in node.ctl("ask", "echo", "--string=hi", "--idempotency-key=k\r\nX-Extra: 1", code=2)

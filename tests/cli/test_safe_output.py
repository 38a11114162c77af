"""No text of a remote party controls the terminal, and no message repeats a secret."""
import contextlib
import os
import pty
import re
import subprocess
import sys
import tty

import pytest

from support import build
from support.waiting import eventually

CONTROL = re.compile("[\0-\b\v-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ufffd]|^FORGED", re.MULTILINE)
URL = "postgres://u:a/hunter2@h/d"
TOKEN = "goakt_hunter2" + "A" * 36


def on_terminal(folder, command):
    """Returns what a command of the shell writes to a terminal."""
    reader, writer = pty.openpty()
    tty.setraw(writer)
    environment = {"PATH": f"{build.goaktd().parent}:{os.defpath}", "HOME": str(folder), "GOAKTD_DATA_DIR": str(folder), "NO_COLOR": "1"}
    shown = b""
    with subprocess.Popen(["bash", "-c", command], stdin=subprocess.DEVNULL, stdout=writer, stderr=writer, cwd=folder,
                          env={**os.environ, **environment}):
        os.close(writer)
        with open(reader, "rb", buffering=0) as terminal, contextlib.suppress(OSError):  # EIO is the end.
            while data := terminal.read(65536):
                shown += data
    return shown.decode(errors="replace")


@pytest.fixture(name="hostile")
def hostile_server(folder):
    url = folder / "url"
    with subprocess.Popen([sys.executable, build.SOURCE / "tests/cli/fake_server.py", url, "600"]) as server:
        try:
            eventually("the server listens", lambda: url.exists() and url.read_text())
            yield f"goaktctl --retries 0 --endpoint {url.read_text()}/hostile"
        finally:
            server.kill()


def test_a_hostile_server_neither_controls_the_terminal_nor_forges_a_line(folder, hostile):
    commands = ["400 get a", "400 get a -o json", "502 get a", "200 get a -vvv", "200 ls", "200 ls -o name", "200 ls -o yaml", "200 tree",
                "200 get a --jq '.name[:12]'", "200 api GET /v1/x", "200 debug stacks", "200 config show", "200 config reload --node self",
                "200 ask a --int 1", "200 version", "200 health", "200 cluster check --summary", "200 events", "200 members"]
    shown = {command: on_terminal(folder, f"{hostile}/{command}") for command in commands}
    assert not {command: text for command, text in shown.items() if CONTROL.search(text) or "2J" not in text}


def test_a_pipe_gets_data_unchanged(folder, hostile):
    assert on_terminal(folder, f"{hostile}/200 get a --jq '.name[:2]' | cat") == "<\x1b\n"


def leaks(folder, expected):
    shown = {command: on_terminal(folder, command) for command in expected}
    return {command: text for command, text in shown.items() if re.search("hunter2|1234567", text) or expected[command] not in text}


def test_goaktctl_repeats_no_misplaced_secret(folder, hostile):
    assert not leaks(folder, {
        "goaktctl ls --tokn=hunter2": "did you mean --token?",
        f"goaktctl {URL}": "postgres://<masked>@h/d",
        f"goaktctl ls -o json --token-file {TOKEN}": "<masked>",
        "goaktctl ls --endpoint http://u:hunter2,x@h": "contains credentials",
        "goaktctl ls --endpoint http://h#hunter2": "is not an endpoint",
        "goaktctl context set a token:hunter2": "KEY=VALUE",
        f"{hostile}/200 api GET /v1/x -vv --header 'X-Api-Key: hunter2'": "X-Api-Key: <masked>",
        "goaktctl context set a 'endpoints=http://h?token=hunter2'; goaktctl context list": "token=<masked>"})


@pytest.mark.slow
def test_goaktd_repeats_no_misplaced_secret(folder):
    (folder / "a.json").write_text(r'{"etcd": {"password": "hunter2\q"}}')
    (folder / "a.toml").write_text("etcd.password = 12345678901234567890123")
    databases = ["postgres://h:1?password=a@hunter2", "host=h;password=hunter2", "host= password=hunter2", f"host={URL}",
                 "postgres://u%3Ahunter2%40h/d", "postgres://h/d?%70assword=a&hunter2=b"]
    assert not leaks(folder, {
        f"goaktd {URL}": "unknown command",
        "goaktd --token hunter2 -phunter2 '--etcd.pasword hunter2'": "did you mean --etcd.password?",
        "goaktd --tracing.headers Authorization=Bearer hunter2": "lacks quotes",
        f"goaktd --state.engine {URL}": "postgres://<masked>@h/d",
        "goaktd config check --tls.key $'-----BEGIN PRIVATE KEY-----\\nhunter2\\n-----END PRIVATE KEY-----'": "cannot read",
        "GOAKTD_ETCD_PASSWORD_FILE=hunter2 goaktd config check": "cannot read",
        "goaktd config show --changed --discovery.consul.address 'http://h:1?token=hunter2&dc=a'": "token=<masked>&dc=a",
        "goaktd config check a.json": "line 1",
        "goaktd config check a.toml": "a.toml:1:",
        f"goaktd token revoke {TOKEN} --admin.token-file /dev/null": "no token named",
        **{f"goaktd config check --connect --database '{url}'": "is malformed" for url in databases}})

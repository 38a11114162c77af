"""Checks that no flag is ignored, and that a guessed command names the right one.

The commands and flags are taken from the program. A flag must be refused, or change the requests or the output of a command.
"""
import http.server
import json
import re
import shlex
import shutil
import subprocess
import threading

import pytest

from support import build
from support.cli_help import Tree
from support.node import run_goaktd
from support.shell import Shell
from support.waiting import DEADLINE

TREE = Tree(build.goaktctl())
VALUES = {"TEXT": "7", "NODE": "7", "N": "7", "DURATION": "7ms", "FILE": "goaktd.toml"}
MALFORMED = {"N": ["-1", "0x10", "1.5", "nan", "9" * 20], "DURATION": ["-1s", "5x", "nan", "9" * 20], "": ["maybe", "-1"]}
# Other tests show the effects of the remaining global flags. Here, each must be refused together with the one that stands for it.
GLOBAL_FLAGS = {
    "--request-id=7": ["--endpoint=http://127.0.0.1:1", "--endpoint-order=random", "--token=7", "--token-file=goaktd.toml", "--cacert=goaktd.toml",
                       "--cert=goaktd.toml", "--key=goaktd.toml", "--server-name=7", "--insecure-skip-verify", "--node=7", "--timeout=7s",
                       "--dc=7", "--tls=.", "--insecure-plain-http", "--retries=7", "-v"],
    "--output=yaml": ["--require-match", "--color=always", "--no-trunc"],
    "--jq=7": [], "--columns=node": ["--no-headers"], "--dry-run": [], "--detach": [], "--wait-timeout=1ms": [], "--yes": [],
}
# They concern the contexts file, which every command reads.
OF_CONTEXTS = {"--config", "--context", "--quiet"}
UNOBSERVED = {
    # These state the default.
    "spawn": {"--relocatable"}, "drain": {"--keep-cordoned"}, "health": {"--ready"}, "wait": {"--tolerate-unreachable"}, "top": {"--once"},
    # These need a missing actor, a missing file or a hierarchy.
    "stop": {"--if-exists"}, "passivate": {"--if-exists"}, "config check": {"--elsewhere"}, "tree": {"--descendants"},
    # These concern the drain of a member; see integration/test_roll.py.
    "cluster roll": {"--deadline", "--actor-grace", "--concurrency", "--accept-losses", "--require-lossless"},
}
# For commands whose first example does not suit.
LINES = {"reinstate": "reinstate a", "completion": "completion bash", "debug bundle": "debug bundle -f goaktd.toml",
         "placement apply": "placement apply -f rules.yaml", "mailbox purge": "mailbox purge a", "cluster roll": "cluster roll --exec 'true {node}'",
         "move": "move --from n2", "wait": "wait op/a", "context use": "context use test", "config show": "config show"}
CONTEXTS = 'current-context = "prod"\n[context.prod]\n[context.test]\n'


class AnyNode(http.server.BaseHTTPRequestHandler):
    """Records requests, and answers with a document that passes for any object or list. An operation ends at the third poll."""

    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        chosen = sorted((name, value) for name, value in self.headers.items() if value in ("7", '"7"'))
        # Each run of a roll has a random id.
        run = json.loads(body)["run"] if "/roll/step" in self.path else None
        self.server.requests.append((self.command, self.path, body.replace(run.encode(), b"") if run else body, chosen))
        polls = sum("/operations/" in path for _, path, *_ in self.server.requests)
        item = {"id": self.server.name, "name": self.server.name, "position": 1, "state": "succeeded" if polls > 2 else "running"}
        item.update(self.server.fields)
        if self.server.has_operations:
            item["kind"] = "Operation"
        status, document = 200, {**item, "items": [item]}
        if self.path.startswith("/v1/placement-rules"):
            document["detail"] = {"rules": [{"rule": "cordon/a", "before": "cordoned"}]}
        if self.path.startswith("/v1/declar"):
            document.update(detail={"differs": True}, agrees=sum("/declared-actors" in path for _, path, *_ in self.server.requests) > 2)
        if run:
            document.update(run=run, state="finished")
        if self.path == "/v1/cluster?fields=node" or "follow=" in self.path:
            status, document = 501, {"code": "not-clustered"}
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(document).encode() + b"\n")

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = respond

    def log_message(self, *_):
        pass


@pytest.fixture(name="server", scope="module")
def any_node():
    with http.server.HTTPServer(("127.0.0.1", 0), AnyNode) as server:
        server.has_operations, server.name, server.fields = False, "a", {}
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def observe(folder, server, words, confirmed=True):
    """Runs the command in a fresh home. Returns its exit code, its output, its errors and its requests."""
    home = folder / "home"
    shutil.rmtree(home, ignore_errors=True)
    home.mkdir()
    (home / "goaktd.toml").write_text("[node]\n")
    (home / "rules.yaml").write_text("pins: {}\n")
    (home / "actors.yaml").write_text("actors: []\n")
    (home / "contexts.toml").write_text(CONTEXTS)
    shell = Shell(home, GOAKTCTL_ENDPOINTS=f"http://127.0.0.1:{server.server_port}", GOAKTCTL_CONFIG="contexts.toml",
                  GOAKTCTL_YES=str(confirmed))
    server.requests = []
    result = subprocess.run([build.goaktctl(), *words], cwd=home, env=shell.environment, text=True, stdin=subprocess.DEVNULL,
                            capture_output=True, timeout=DEADLINE, check=False)
    return result.returncode, result.stdout, re.sub(r" after \d\S*", "", result.stderr), server.requests


def test_all_global_flags_are_covered():
    assert {flag.split("=")[0] for one, others in GLOBAL_FLAGS.items() for flag in (one, *others)} | OF_CONTEXTS == set(TREE.flags)


@pytest.mark.long
@pytest.mark.parametrize("path", TREE.commands)
def test_each_flag_is_refused_or_has_an_effect(folder, server, path):
    command = TREE.commands[path]
    words = [word for word in shlex.split(LINES.get(path) or command.example.removeprefix("goaktctl ")) if word != "-y"]
    server.has_operations = 8 in command.exits
    usual = observe(folder, server, words)
    assert usual[0] != 2, usual
    assert observe(folder, server, words) == usual, "otherwise, every flag would seem to have an effect"
    # With --watch, a command does not end, and --all matters only beyond 10,000 rows.
    own = [f"{flag}={VALUES[value]}" if value else flag for flag, value in command.flags.items() if flag not in (*words, "--watch", "--all")]
    ignored = []
    for flag in (*own, *GLOBAL_FLAGS):
        confirmed = flag != "--yes"
        code, out, _, requests = seen = observe(folder, server, [*words, flag], confirmed)
        if code == 2:
            assert not requests, f"{flag} is refused too late"
            ignored += [other for other in GLOBAL_FLAGS.get(flag, []) if observe(folder, server, [*words, other])[0] != 2]
        elif seen == (usual if confirmed else observe(folder, server, words, confirmed)) or (flag == "--columns=node" and "{" in out):
            ignored.append(flag)
    # Every command that changes something accepts --yes, also if it asks no question.
    accepts = {flag: observe(folder, server, [*words, flag])[0] != 2 for flag in ("--yes", "--dry-run")}
    assert accepts["--yes"] == accepts["--dry-run"]
    assert {flag.split("=")[0] for flag in ignored} - {"--yes"} == UNOBSERVED.get(path, set()) - {"--yes"}, ignored


@pytest.mark.parametrize("line", [
    "context set prod --context test", "help --config contexts.toml", "--version --timeout 1s", "api /v1 --dry-run",
    "ls --jq . --output yaml", "ls -o json --no-headers", "ls --kind a --kind b", "ls --kind ''", "ls --limit 1 --all",
    "ls --cacert goaktd.toml", "ls --token a --token-file goaktd.toml", "ask a --int 1 --output name",
    "ask a --int 1 --idempotency-key ''", "send -f - --string a", "health --live --startup", "move --from a --limit -1",
    "spawn a --kind b --max-retries 1", "spawn a --kind b --long-lived --passivate-after 1s", "metrics a --prometheus",
    "metrics --prometheus --output json", "drain a --cancel --detach", "drain a --detach --wait-timeout 1s", "members a --page 1",
    "ls --dc ''", "stop a --dc all", "get a --dc all", "ls --dc all --watch", "ls --dc all --node a", "ls --dc all --output name",
    "cluster down-unreachable --dc a", "state history --after 1 --last 1"])
def test_a_flag_that_others_leave_without_effect_is_refused(folder, server, line):
    code, _, error, requests = observe(folder, server, shlex.split(line))
    assert (code, requests) == (2, []) and re.findall(r"--[\w-]+", line)[-1] in error, error


def invalid_uses(flags):
    """Yields words that must be refused, and what the error must say."""
    for flag, value in flags.items():
        yield [f"{flag}=", "--quiet"], f"{flag} must not be empty"
        if value:
            yield [flag, ""], f"{flag} must not be empty"
            yield [flag, "--quiet"], f"{flag} requires a value"
        for text in MALFORMED.get(value, []):
            yield [f"{flag}={text}"], f'"{text}" is not a' if value else f"{flag} must be true or false"


@pytest.mark.parametrize("path", [pytest.param(path, marks=[] if path in ("drain", "") else pytest.mark.long) for path in ("", *TREE.commands)])
def test_each_empty_or_malformed_value_is_refused(folder, server, path):
    """Without a path, the test is about the global flags."""
    command = TREE.commands[path or "members"]
    count = len(command.arguments)
    uses = [(["a"] * count + words, error) for words, error in invalid_uses(command.flags if path else TREE.flags)]
    uses += [(["" if i == empty else "a" for i in range(count)], "must not be empty") for empty in range(count)]
    for words, expected in uses:
        code, _, error, requests = observe(folder, server, [*command.path.split(), *words])
        assert (code, requests) == (2, []) and expected in error, (words, error)


@pytest.mark.parametrize("line", [
    "ls actor/", "ls --node node/", "ls --dc dc/", "move a --to node/", "ls --node a,", "drain a --to b,", "get a --node a,b", "stop a --node all",
    "drain a --no-move", "drain a --leave --no-move --to b", "ls --filter kind=a,", "ls --node a --node b",
    "ls --context prod --context test", "stop a --dry-run --no-dry-run", "stop [a,b]", "stop a ++", "stop a --timeout 0",
    "send a --int 1 --count 0", "node set a --log-level debug --duration 0.1ms", "spawn a --kind b --passivate-after 0",
    "ask a --int 1 --meta k=1 --meta k=2", "debug bundle --since x", "ls --request-id 'a\nb'", "context set timeout=1s", "context rename prod -"])
def test_an_ambiguous_value_is_refused(folder, server, line):
    code, _, error, requests = observe(folder, server, shlex.split(line))
    assert (code, requests) == (2, []), error


@pytest.mark.parametrize("line", [
    "drain self", "drain a --to self", "drain node/self --leave", "node set self --weight 1", "move --from self", "placement pin a self",
    "spawn a --kind b --node self", "config reload --node a,self", "config reload --node a,node/self",
    "drain self --leave --no-move", "api POST /v1/nodes/self/leave", "api POST /v1/actors?node=self",
    "config reload", "state backup /a", "cluster down-unreachable"])
def test_a_change_does_not_apply_to_whichever_node_responds(folder, server, line):
    local = f"http://127.0.0.1:{server.server_port}"
    remote = ["--endpoint=http://n1.invalid"] if "self" in line else []
    for flag in (f"--endpoint={local},{local}", "--dc=a", *remote):
        code, _, error, requests = observe(folder, server, [*line.split(), flag])
        assert (code, requests) == (2, []) and "name the node" in error, (flag, error)
    assert observe(folder, server, [*line.split(), "--dry-run"])[3], "one local endpoint is accepted"


@pytest.mark.slow
def test_each_command_prints_names_as_safe_words_or_refuses(folder, server, monkeypatch):
    monkeypatch.setattr(server, "name", "k/x --endpoint=http://host '$(y)' *")
    outputs = {}
    for path, command in TREE.commands.items():
        monkeypatch.setattr(server, "has_operations", 8 in command.exits)
        words = shlex.split(LINES.get(path) or command.example.removeprefix("goaktctl "))
        outputs[path] = observe(folder, server, [*words, "--output=name"])[1]
    assert outputs["ls"]
    assert {path: out for path, out in outputs.items() if not re.fullmatch(r"([a-z]+%?/[\w./:@+,=%-]+\n)*", out, re.A)} == {}


@pytest.mark.parametrize("field, value", [("name", "a;reboot"), ("name", "-oProxyCommand"), ("host", "$(reboot)")])
def test_a_roll_puts_no_hostile_name_into_its_command(folder, server, monkeypatch, field, value):
    monkeypatch.setattr(server, "fields", {"impl": "cpp", "host": "h", field: value})
    code, _, error, requests = observe(folder, server, ["cluster", "roll", "--exec", "echo {node} {host}"])
    assert code == 4 and "not safe in a shell" in error, error
    assert {method for method, *_ in requests} == {"GET"}


def test_context_set_says_how_to_store_an_endpoint(folder, server):
    code, _, error, _ = observe(folder, server, ["context", "set", "new", "--endpoint", "https://n1:4258"])
    assert code == 2 and "endpoints=URL" in error
    assert (folder / "home/contexts.toml").read_text() == CONTEXTS


@pytest.mark.parametrize("line", [
    "--admin.token-file=tokens token new --role=admin --name=a --dry-run", "--admin.token-file=tokens token list --dev=1",
    "version --node.name=a", "docs bash --cluster", "kinds --version", "kinds version", "config defaults --node.name=a",
    "config schema --dev=1", "config convert a.toml --node.name=a", "config check a.toml b.toml", "config check a.toml --config=b.toml",
    "config show --json --changed"])
def test_goaktd_refuses_what_a_command_would_ignore(folder, line):
    (folder / "a.toml").touch()
    assert run_goaktd(*line.split(), cwd=folder).returncode == 64
    assert not (folder / "tokens").exists()


@pytest.mark.parametrize("guess, command", {
    "node drain n2": "drain", "node drain --help": "drain", "help nodes": "members", "grain list": "ls --grains",
    "grains": "ls --grains", "status": "cluster check --summary", "leave n2": "drain NODE --leave", "node list": "members", "cluster members": "members", "actor list": "ls",
    "actor spawn a --kind b": "spawn", "kill a": "stop", "tell a": "send", "describe a": "get", "topics": "topic list",
    "list schedules": "schedule list", "context delete a": "context remove", "rebalance": "placement rebalance",
    "-o json datacenter drain a": "dc drain"}.items())
def test_a_guessed_command_names_the_right_one(folder, server, guess, command):
    code, _, error, requests = observe(folder, server, guess.split())
    assert (code, requests) == (2, []) and f"did you mean goaktctl {command}?" in error, error

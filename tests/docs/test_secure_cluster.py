"""Follows docs/reference/operations/secure-cluster.md on two hosts with PostgreSQL, from a third one."""
import concurrent.futures
import contextlib
import json
import os
import re
import shlex
import shutil
import ssl
import subprocess

import pytest

from support import build
from support.network import Network
from support.node import Node
from support.postgres import Postgres
from support.waiting import DEADLINE, eventually

PAGE = (build.SOURCE / "docs/reference/operations/secure-cluster.md").read_text(encoding="utf-8")
(INIT, ISSUE, START, CONNECT, MEMBERS, START_DEMO, SMOKE_TEST, ERASE, RENEW, CREATE_NEW, TRUST_BOTH, USE_NEW, REMOVE_OLD,
 TIDY) = re.findall(r"```sh\n(.*?)\n```", PAGE.replace("10.0.0.", "10.7.0."), re.S)
# The folder of each machine is named after its address. The test restarts a node when it finds the file `restart` there.
REMOTE_ACCESS = {"scp": 'cp "$1" "$2" "$HOME/${3%:}"', "ssh": 'touch "$HOME/$1/restart"'}
ADMIN_PORT, CLUSTER_PORTS = 4258, (3320, 3322, 50052)

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="other users are root in their network namespaces, which PostgreSQL refuses")


class Site:
    def __init__(self, folder, stack):
        self.folder, self.stack, self.nodes = folder, stack, {}
        *self.machines, self.desk = stack.enter_context(Network(3)).hosts
        self.database = stack.enter_context(Postgres(folder, host=self.desk))
        (folder / "bin").mkdir()
        for name, script in REMOTE_ACCESS.items():
            (folder / "bin" / name).write_text(f"#!/bin/sh\n{script}\n", encoding="ascii")
            (folder / "bin" / name).chmod(0o755)

    def try_run(self, script):
        environment = {"HOME": str(self.folder), "PATH": f"{self.folder}/bin:{build.goaktd().parent}:{os.environ['PATH']}"}
        return subprocess.run(["sh", "-ec", script], cwd=self.folder, env=environment, preexec_fn=self.desk.enter, capture_output=True,
                              text=True, timeout=DEADLINE * len(self.machines), check=False)

    def run(self, script):
        result = self.try_run(script)
        assert result.returncode == 0, f"{script}\n{result.stdout}{result.stderr}"
        return result.stdout

    def start_on(self, host, command):
        home = self.folder / host.address
        (home / "node.log").unlink(missing_ok=True)
        flags = shlex.split(command.replace("$DATABASE_URL", self.database.url))[1:]
        node = Node(home, *flags, f"--admin.socket={home}/admin.sock", admin_flags=False, preexec_fn=host.enter)
        self.nodes[host] = self.stack.enter_context(node).ready()

    def set_up(self, start):
        self.run(INIT)
        self.run(ISSUE)
        for host in self.machines:
            shutil.copytree(self.folder / "node", self.folder / host.address / "node")
            (self.folder / host.address / "bank.so").symlink_to(build.plugin("bank"))
            self.start_on(host, start)
        self.run(CONNECT)
        eventually("both are members", lambda: self.try_run(MEMBERS).stdout.count(" active ") == 2)

    def ports_that_accept(self, holder, ports):
        """Returns the address and port of each listener that accepts the certificate in that directory."""
        context = ssl._create_unverified_context(certfile=self.folder / holder / "tls.crt", keyfile=self.folder / holder / "tls.key")
        # Only up to this version does the handshake of a client include the verdict on its certificate.
        context.maximum_version = ssl.TLSVersion.TLSv1_2

        def accepts(address):
            with context.wrap_socket(self.desk.socket()) as connection:
                connection.settimeout(DEADLINE)
                try:
                    connection.connect(address)
                except (ssl.SSLError, ConnectionResetError):
                    return False
                return True
        return list(filter(accepts, [(host.address, port) for host in self.machines for port in ports]))


@pytest.fixture
def site(folder):
    with contextlib.ExitStack() as stack:
        yield Site(folder, stack)


@pytest.mark.slow
def test_five_commands_make_a_secure_cluster(site):
    site.set_up(START)

    # A node with a renewed authority and certificate still works with a client that has the old files.
    site.run(INIT)
    site.run(RENEW)
    first = site.machines[0]
    shutil.copytree(site.folder / "node", site.nodes[first].folder / "node", dirs_exist_ok=True)
    site.nodes[first].ctl("config", "reload")
    assert json.loads(site.run(f"cd /; goaktctl --endpoint https://{first.address}:4258 config show -o json"))


@pytest.mark.slow
def test_the_smoke_test_needs_no_plugin_and_leaves_no_state(site):
    def stored():
        # An active grain has a row even without a state.
        return site.database.sql("SELECT id FROM goakt.actors WHERE id LIKE 'demo.%' AND type <> ''").split()

    def sums_of_smoke_test():
        return re.findall(r'^(?:\S+ )?"?(\d+)"?$', site.run(SMOKE_TEST), re.M)

    site.set_up(START_DEMO + " --api.listen 0.0.0.0:8080")
    site.run("goaktctl wait cluster --for settled")
    assert [sums_of_smoke_test(), sums_of_smoke_test()] == [["42", "42"], ["84", "84"]]
    first, second = site.machines
    refusal = site.run("curl -sk --cert alice/tls.crt --key alice/tls.key -H 'Content-Type: application/json' "
                       """-d '{"type": "google.protobuf.Int64Value", "message": 1}' """
                       f"https://{first.address}:8080/v1/grains/demo.tally/other/ask")
    assert json.loads(refusal)["status"] == 403 and "exposes" in refusal, refusal
    assert stored() == ["demo.tally/smoke"]
    site.run(ERASE)
    assert stored() == []

    # The test can be repeated. A tally that outlasts its kind is no finding, and can still be erased.
    assert sums_of_smoke_test() == ["42", "42"]
    site.nodes[second].stop()
    site.nodes[first].stop()
    site.start_on(first, START)
    assert "demo.tally" not in site.run("goaktctl kinds") + site.run("goaktctl cluster check -o json")
    assert stored() == ["demo.tally/smoke"]
    site.run(ERASE)
    assert stored() == []


@pytest.mark.long
def test_the_authorities_are_rotated_while_the_cluster_runs(site):
    def accepting(node, client):
        return len(site.ports_that_accept(node, CLUSTER_PORTS) + site.ports_that_accept(client, [ADMIN_PORT]))

    def count():
        """Calls tallies on both members through each of them."""
        calls = [f"goaktctl --endpoint https://{host.address}:4258 ask demo.tally/{name} --int 1 --jq .message"
                 for host in site.machines for name in "ab"]
        return int(site.run("\n".join(calls)).split()[-1])

    def serve_restarts():
        for host in site.machines:
            if (request := site.folder / host.address / "restart").exists():
                request.unlink()
                site.nodes[host].stop()
                site.start_on(host, START_DEMO)
                restarted.append(host)
        return roll.done()

    site.set_up(START_DEMO)
    site.run("mkdir old; cp -r node alice old")
    site.run(CREATE_NEW)
    assert (count(), accepting("old/node", "old/alice"), accepting("new/node", "new/alice")) == (2, 8, 0)
    site.run(TRUST_BOTH)
    assert (count(), accepting("old/node", "old/alice"), accepting("new/node", "new/alice")) == (4, 8, 8)
    restarted = []
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        roll = pool.submit(site.run, USE_NEW)
        eventually("the roll ends", serve_restarts, deadline=DEADLINE * len(site.machines))
    roll.result()
    assert (count(), len(restarted)) == (6, 2)
    site.run(REMOVE_OLD)
    site.run(TIDY)
    assert (count(), accepting("old/node", "old/alice"), accepting("node", "alice")) == (8, 0, 8)
    refusal = site.try_run("goaktctl --cert old/alice/tls.crt --key old/alice/tls.key members")
    assert refusal.returncode == 5 and "rejected the client certificate" in refusal.stderr, refusal.stderr
    assert "renewed node/tls.crt" in site.run(RENEW)
    site.run("goaktctl cluster check --min-members 2")

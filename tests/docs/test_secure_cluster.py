"""Follows docs/operations/secure-cluster.md on two hosts with PostgreSQL, from a third one."""
import contextlib
import json
import os
import re
import shlex
import shutil
import subprocess

import pytest

from support import build
from support.network import Network
from support.node import Node
from support.postgres import Postgres
from support.waiting import DEADLINE, eventually

PAGE = (build.SOURCE / "docs/operations/secure-cluster.md").read_text(encoding="utf-8")


@pytest.mark.slow
@pytest.mark.skipif(os.geteuid() != 0, reason="other users are root in their network namespaces, which PostgreSQL refuses")
def test_five_commands_make_a_secure_cluster(folder):
    def run(script, check=True):
        environment = {"HOME": str(folder), "PATH": f"{build.goaktd().parent}:{os.environ['PATH']}"}
        return subprocess.run(["sh", "-ec", script], cwd=folder, env=environment, preexec_fn=desk.enter, stdout=subprocess.PIPE,
                              text=True, timeout=DEADLINE, check=check).stdout

    def start_on(host):
        home = folder / host.address
        shutil.copytree(folder / "node", home / "node")
        (home / "bank.so").symlink_to(build.plugin("bank"))
        flags = shlex.split(start.replace("$DATABASE_URL", database.url))[1:]
        return stack.enter_context(Node(home, *flags, f"--admin.socket={home}/admin.sock", admin_flags=False, preexec_fn=host.enter))

    init, issue, start, connect, members, renew = re.findall(r"```sh\n(.*?)\n```", PAGE.replace("10.0.0.", "10.7.0."), re.S)
    with Network(3) as network, Postgres(folder, host=network.hosts[-1]) as database, contextlib.ExitStack() as stack:
        *machines, desk = network.hosts
        run(init)
        run(issue)
        nodes = [start_on(host).ready() for host in machines]
        run(connect)
        eventually("both are members", lambda: run(members, check=False).count(" active ") == 2)

        # A node with a renewed authority and certificate still works with a client that has the old files.
        run(init)
        run(renew)
        shutil.copytree(folder / "node", nodes[0].folder / "node", dirs_exist_ok=True)
        nodes[0].ctl("config", "reload")
        assert json.loads(run(f"cd /; goaktctl --endpoint https://{machines[0].address}:4258 config show -o json"))

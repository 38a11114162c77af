"""The application of the tutorial, as examples/cart has it, on free ports."""
import json
import subprocess
import sys
import urllib.error
import urllib.request

from support import build
from support.api import REQUEST_TIMEOUT_MS
from support.node import Node
from support.ports import free_ports, listens
from support.server import Server
from support.waiting import DEADLINE

EXAMPLE = build.SOURCE / "examples/cart"


class PythonServer(Server):
    """Python with these arguments, followed by a port."""

    def __init__(self, log, *words):
        (self.port,) = free_ports(1)
        super().__init__([sys.executable, *words, str(self.port)], log)

    def is_ready(self):
        return listens(self.port)


class Shop:
    def __init__(self, folder):
        self.folder, (self.port,) = folder, free_ports(1)
        self.payments = PythonServer(folder / "payments.log", EXAMPLE / "payments.py")
        self.alice = subprocess.check_output([sys.executable, EXAMPLE / "login.py", "alice"], cwd=folder, text=True).strip()
        self.token_file = f"--admin.token-file={folder}/tokens"
        self.service = subprocess.check_output([build.goaktd(), self.token_file, "token", "new", "--role=caller", "--name=backend"],
                                               text=True).strip()

    def node(self, name, *flags):
        return Node(self.folder / name, "-c", EXAMPLE / "goaktd.toml", f"--plugin={build.plugin('shop')}",
                    f"--data.dir={self.folder}/data", f"--api.listen=127.0.0.1:{self.port}", f"--api.jwt.jwks={self.folder}/jwks.json",
                    f"--shop.payments=http://127.0.0.1:{self.payments.port}", self.token_file, *flags).ready()

    def request(self, path, body=None, token=None):
        """Returns the document of the response, or the status of an error. The default token is a service's, and "" sends none."""
        token = self.service if token is None else token
        headers = {"Request-Timeout": str(REQUEST_TIMEOUT_MS), **({"Authorization": f"Bearer {token}"} if token else {})}
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/v1/grains/{path}", body, headers)
        try:
            with urllib.request.urlopen(request, timeout=DEADLINE) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            return error.code

    def ask(self, grain, name, token=None, **fields):
        return self.request(f"{grain}/ask/shop.{name}", json.dumps(fields).encode(), token)

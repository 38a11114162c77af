"""Real Consul agents."""
import json
import pathlib
import subprocess
import tempfile
import urllib.request

from support.ports import free_ports
from support.server import Server, requires
from support.waiting import DEADLINE


class ConsulAgent(Server):
    """A server or a client on loopback, which reads the configuration files in `folder`. `settings` are added to them."""

    def __init__(self, folder, *flags, https_port=-1, **settings):
        requires("consul", "`scripts/test conda` installs it, and needs micromamba")
        folder.mkdir(exist_ok=True)
        self.folder, self.data, self.admin_token = folder, folder / "data", ""
        self.ports = dict(zip(("http", "server", "serf_lan", "serf_wan"), free_ports(4)), https=https_port, grpc=-1, dns=-1)
        # Consul has this port since 1.14.
        if "-grpc-tls-port" in subprocess.getoutput("consul agent -help"):
            self.ports["grpc_tls"] = -1
        self.address, self.wan_address = (f"127.0.0.1:{self.ports[name]}" for name in ("http", "serf_wan"))
        (folder / "test.json").write_text(
            json.dumps({"node_name": folder.name, "ports": self.ports, "disable_update_check": True, **settings}), encoding="utf-8")
        super().__init__(["consul", "agent", f"-config-dir={folder}", *flags], folder / "consul.log")

    def call(self, method, path, body=None):
        request = urllib.request.Request(f"http://{self.address}/v1/{path}", body and json.dumps(body).encode(),
                                         {"X-Consul-Token": self.admin_token}, method=method)
        with urllib.request.urlopen(request, timeout=DEADLINE) as response:
            return json.loads(response.read() or "null")

    def is_ready(self):
        """The request needs a leader. Without the right to read nodes, its result is empty."""
        return self.call("GET", "catalog/nodes?consistent") is not None

    def accepts_token(self):
        try:
            return self.call("GET", "acl/policies")
        except OSError:
            return False


class Consul(ConsulAgent):
    """The only server of its cluster. It loses its data when it stops."""
    ADMIN_TOKEN = "admin"

    def __init__(self, folder, https_port=-1, **settings):
        super().__init__(pathlib.Path(tempfile.mkdtemp(prefix="consul-", dir=folder)), "-dev", "-bind=127.0.0.1",
                         https_port=https_port, **{"node_name": "consul", **settings})
        self.admin_token = self.ADMIN_TOKEN
        self.flags = ("--discovery.providers=consul", f"--discovery.consul.address={self.address}")

    def is_ready(self):
        return self.call("GET", "catalog/nodes")

    def add(self, port, **fields):
        """Registers a node of the system `orders` with that gossip port on loopback."""
        self.call("PUT", "agent/service/register",
                  {"ID": f"node-{port}", "Name": "orders", "Tags": ["orders"], "Address": "127.0.0.1", "Port": port, **fields})

    def create_token(self, name, rules):
        self.call("PUT", "acl/policy", {"Name": name, "Rules": rules})
        return self.call("PUT", "acl/token", {"Policies": [{"Name": name}]})["SecretID"]

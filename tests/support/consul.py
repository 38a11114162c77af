"""A real Consul agent."""
import json
import subprocess
import tempfile
import urllib.request

from support.ports import free_ports
from support.server import Server, requires
from support.waiting import DEADLINE


class Consul(Server):
    """Loses its data when it stops. `settings` are those of Consul's configuration file."""
    ADMIN_TOKEN = "admin"

    def __init__(self, folder, https_port=-1, **settings):
        requires("consul", "`scripts/test conda` installs it, and needs micromamba")
        ports = dict(zip(("http", "server", "serf_lan", "serf_wan"), free_ports(4)), https=https_port, grpc=-1, dns=-1)
        # Consul has this port since 1.14.
        if "-grpc-tls-port" in subprocess.getoutput("consul agent -help"):
            ports["grpc_tls"] = -1
        self.address, self.wan_address = (f"127.0.0.1:{ports[name]}" for name in ("http", "serf_wan"))
        self.flags = ("--discovery.providers=consul", f"--discovery.consul.address={self.address}")
        with tempfile.NamedTemporaryFile("w", dir=folder, suffix=".json", delete=False) as file:
            json.dump({"ports": ports, "disable_update_check": True, **settings}, file)
        super().__init__(["consul", "agent", "-dev", "-bind=127.0.0.1", f"-config-file={file.name}"],
                         folder / f"consul-{ports['http']}.log")

    def call(self, method, path, body=None):
        request = urllib.request.Request(f"http://{self.address}/v1/{path}", body and json.dumps(body).encode(),
                                         {"X-Consul-Token": self.ADMIN_TOKEN}, method=method)
        with urllib.request.urlopen(request, timeout=DEADLINE) as response:
            return json.loads(response.read() or "null")

    def is_ready(self):
        return self.call("GET", "catalog/nodes")

    def add(self, port, **fields):
        """Registers a node of the system `orders` with that gossip port on loopback."""
        self.call("PUT", "agent/service/register",
                  {"ID": f"node-{port}", "Name": "orders", "Tags": ["orders"], "Address": "127.0.0.1", "Port": port, **fields})

    def create_token(self, name, rules):
        self.call("PUT", "acl/policy", {"Name": name, "Rules": rules})
        return self.call("PUT", "acl/token", {"Policies": [{"Name": name}]})["SecretID"]

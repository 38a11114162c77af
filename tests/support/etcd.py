"""A real etcd."""
import base64
import json
import shutil
import subprocess
import urllib.request

from support.ports import free_ports
from support.server import Server, requires
from support.waiting import DEADLINE, eventually


class Etcd(Server):
    """One member, on loopback or on a host of a Network. It keeps its data when it is started again."""

    def __init__(self, folder, *flags, name="etcd", scheme="http", host=None):
        requires("etcd", "apt-get install etcd-server")
        requires("etcdctl", "apt-get install etcd-client")
        client, peer = (f"{host.address if host else '127.0.0.1'}:{port}" for port in free_ports(2))
        self.endpoint, self.member = f"{scheme}://{client}", f"{name}=http://{peer}"
        self.data = folder / name
        # The flags of nodes that keep their names here.
        self.store_flags = ("--cluster.store=etcd", f"--cluster.etcd.endpoints={self.endpoint}")
        super().__init__(
            ["etcd", f"--name={name}", f"--data-dir={self.data}", f"--listen-client-urls={self.endpoint}",
             f"--advertise-client-urls={self.endpoint}", f"--listen-peer-urls=http://{peer}",
             f"--initial-advertise-peer-urls=http://{peer}", f"--initial-cluster={self.member}", *flags],
            folder / f"{name}.log", preexec_fn=host and host.enter)

    def is_ready(self):
        return b"ready to serve client requests" in self.log.read_bytes()

    def lose_data(self):
        self.stop()
        shutil.rmtree(self.data)
        self.start()

    def ctl(self, *words, stdin=None):
        return subprocess.run(["etcdctl", f"--endpoints={self.endpoint}", *words], check=False, input=stdin,
                              env={"ETCDCTL_API": "3", "PATH": "/usr/bin:/bin"}, capture_output=True, text=True, timeout=DEADLINE)

    def succeeds(self, *words, stdin=None):
        return self.ctl(*words, stdin=stdin).returncode == 0

    def records(self, prefix=""):
        """Returns the keys and values below the prefix, one a line."""
        return self.ctl("get", "--prefix", prefix).stdout.splitlines()

    def put(self, key, value):
        eventually("written", lambda: self.succeeds("put", key, value))

    def actor_names(self):
        """Returns the keys of the records of actors, without their common prefix."""
        prefix = b"goakt/goakt/actors::"
        body = {"key": base64.b64encode(prefix).decode(), "range_end": base64.b64encode(prefix[:-1] + b";").decode(),
                "keys_only": True}
        with urllib.request.urlopen(f"{self.endpoint}/v3/kv/range", json.dumps(body).encode(), DEADLINE) as response:
            found = json.load(response).get("kvs", [])
        return [base64.b64decode(each["key"])[len(prefix):].decode() for each in found]


def start_etcd_members(folder, size, *flags):
    """Returns the running members of one etcd."""
    members = [Etcd(folder, *flags, name=f"etcd{number}") for number in range(size)]
    for each in members:
        each.command.append("--initial-cluster=" + ",".join(other.member for other in members))
        each.start()
    for each in members:
        each.wait_until_ready()
    return members

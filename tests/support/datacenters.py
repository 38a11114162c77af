"""Clusters in several datacenters, and their control planes."""
import json
import shutil
import signal

from support import build
from support.admin import get
from support.cluster import Cluster
from support.etcd import Etcd
from support.nats import Nats
from support.node import Node
from support.waiting import eventually

LONG_LEASES = ("--datacenter.ttl=10m", "--datacenter.heartbeat=3m")
SHORT_LEASES = ("--datacenter.ttl=2s", "--datacenter.heartbeat=400ms")


class EtcdPlane(Etcd):
    def __init__(self, folder, *flags):
        super().__init__(folder, *flags)
        self.url = self.endpoint
        self.flags = ("--datacenter.control-plane=etcd", f"--etcd.endpoints={self.url}")

    def require_password(self, password, previous=None):
        """From now on, the server accepts only the user `root` with this password."""
        if previous:
            assert self.succeeds(f"--user=root:{previous}", "user", "passwd", "root", "--interactive=false", stdin=f"{password}\n")
            return
        for words in (("user", "add", f"root:{password}"), ("user", "grant-role", "root", "root"), ("auth", "enable")):
            assert self.succeeds(*words), " ".join(words)


class NatsPlane(Nats):
    def __init__(self, folder):
        self.data = folder / "nats"
        super().__init__(folder, "-js", "-sd", self.data)
        self.flags = ("--datacenter.control-plane=nats", f"--nats.servers={self.url}")

    def is_ready(self):
        return self.request("$JS.API.INFO")

    def require_password(self, password, previous=None):
        """From now on, the server accepts only the user `root` with this password."""
        self.stop()
        self.command = [*(self.command[:-4] if previous else self.command), "--user", "root", "--pass", password]
        self.start()

    def lose_data(self):
        self.stop()
        shutil.rmtree(self.data)
        self.start()


class Site(Cluster):
    """The cluster of one datacenter. Its nodes end with `stack`."""

    def __init__(self, folder, stack, plane, name, size, *flags, plugin="orders"):
        super().__init__(folder / name, size, "--datacenter.enabled=true", f"--datacenter.name={name}", "--admin.rate=0",
                         "--datacenter.request-timeout=20s", "--system.ask-timeout=30s",
                         f"--plugins.load={build.plugin(plugin)}", *plane.flags, *flags)
        self.stack = stack

    def start(self, number, *flags):
        return self.launch(number, *flags).ready()

    def launch(self, number, *flags):
        """The first node is the only seed, so that it does not wait for others."""
        home = self.folder / str(number)
        (home / "node.log").unlink(missing_ok=True)
        return self.stack.enter_context(Node(
            home, "--cluster.enabled=true", f"--discovery.static.hosts=127.0.0.1:{self.gossip[0]}",
            f"--cluster.discovery-port={self.gossip[number]}", f"--cluster.peers-port={self.peers[number]}",
            f"--remoting.port={self.remoting[number]}", *self.flags, *flags, environment=self.environment))

    def start_all(self):
        return [self.start(number) for number in range(len(self.gossip))]

    def runs(self, text):
        """Returns true if the text has the address of an actor of this datacenter."""
        return any(f"@127.0.0.1:{port}/" in text for port in self.remoting)


def view(node):
    return {one["name"]: one for one in json.loads(get(node, "/v1/dcs")[1]).get("items", [])}


def wait_for(node, **sizes):
    """Waits until the node has a fresh view of exactly these running datacenters and numbers of members."""
    eventually(f"the datacenters are {sizes}",
               lambda: {name: one["nodes"] for name, one in view(node).items() if not one["stale"] and one["state"] != "failed"} == sizes)


def wait_for_state(node, name, state):
    eventually(f"{name} is {state}", lambda: view(node).get(name, {}).get("state") == state)


def crash(node):
    node.send(signal.SIGKILL)
    node.ends(-signal.SIGKILL)

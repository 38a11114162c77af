"""A real etcd."""
import shutil
import subprocess
import urllib.request

from support.ports import free_ports, host_port
from support.server import Server, requires
from support.waiting import DEADLINE, eventually

# The keys of a cluster with the default system name.
ACTORS = "goakt.registry/goakt/actors::"
SESSIONS = "goakt.registry/goakt/goaktd.nodes::"
RECORDS = "goakt.registry/goakt/goaktd.records"
# For tests that wait until the actors of a killed node continue on others.
SHORT_LEASE = "--cluster.etcd.ttl=5s"
# The user of enable_authentication(), for etcdctl and for nodes.
ROOT, AS_ROOT = "--user=root:root", ("--etcd.username=root", "--etcd.password=root")
# A busy etcd takes longer to hash a password than etcdctl waits by default.
PATIENT = ("--dial-timeout=20s", "--command-timeout=20s")


class Etcd(Server):
    """One member, on loopback or on a host of a Network. It keeps its data when it is started again."""

    def __init__(self, folder, *flags, name="etcd", scheme="http", host=None, ctl_flags=()):
        requires("etcd", "apt-get install etcd-server")
        requires("etcdctl", "apt-get install etcd-client")
        client, peer = (host_port(host.address if host else "127.0.0.1", port) for port in free_ports(2))
        self.endpoint, self.member = f"{scheme}://{client}", f"{name}=http://{peer}"
        self.host, self.data, self.ctl_flags = host, folder / name, ctl_flags
        self.identity = (f"--name={name}", f"--data-dir={self.data}", f"--initial-advertise-peer-urls=http://{peer}",
                         f"--initial-cluster={self.member}")
        # The flags of nodes that keep their names here.
        self.store_flags = ("--cluster.store=etcd", f"--etcd.endpoints={self.endpoint}")
        super().__init__(
            ["etcd", *self.identity, f"--listen-client-urls={self.endpoint}", f"--advertise-client-urls={self.endpoint}",
             f"--listen-peer-urls=http://{peer}", *flags],
            folder / f"{name}.log", preexec_fn=host and host.enter)

    def is_ready(self):
        return b"ready to serve client requests" in self.log.read_bytes()

    def metric(self, name):
        """Returns the value of the first line of the metrics that begins with `name`, or 0."""
        with urllib.request.urlopen(f"{self.endpoint}/metrics", timeout=DEADLINE) as response:
            return next((float(line.split()[-1]) for line in response.read().decode().splitlines() if line.startswith(name)), 0)

    def enable_authentication(self, *flags):
        """Adds the user root with the password root. `flags` are those of etcdctl."""
        eventually("etcd", lambda: self.succeeds(*flags, "endpoint", "health"))
        for words in (("user", "add", "root:root"), ("role", "add", "root"), ("user", "grant-role", "root", "root"), ("auth", "enable")):
            assert self.succeeds(*flags, *words), " ".join(words)

    def revoke_tokens(self):
        """Sets the password of root again."""
        assert self.succeeds(ROOT, *PATIENT, "user", "passwd", "root", "--interactive=false", stdin="root\n"), "the password"

    def lose_data(self):
        self.stop()
        shutil.rmtree(self.data)
        self.start()

    def restore(self, snapshot):
        """Starts again with the data of a file that `etcdctl snapshot save` has written."""
        self.stop()
        shutil.rmtree(self.data)
        assert self.succeeds("snapshot", "restore", str(snapshot), *self.identity), "restore"
        self.start()
        eventually("etcd is healthy", lambda: self.succeeds("endpoint", "health"))

    def ctl(self, *words, stdin=None, text=True):
        return subprocess.run(["etcdctl", f"--endpoints={self.endpoint}", *self.ctl_flags, *words], check=False, input=stdin,
                              **self.options, env={"ETCDCTL_API": "3", "PATH": "/usr/bin:/bin"}, capture_output=True, text=text,
                              timeout=DEADLINE)

    def succeeds(self, *words, stdin=None):
        return self.ctl(*words, stdin=stdin).returncode == 0

    def records(self, prefix=""):
        """Returns the keys and values below the prefix, one a line."""
        return self.ctl("get", "--prefix", prefix).stdout.splitlines()

    def put(self, key, value):
        eventually("written", lambda: self.succeeds("put", key, value))

    def keys(self, prefix):
        """Returns the keys below the prefix in order, without the prefix."""
        result = self.ctl("get", "--prefix", "--keys-only", prefix)
        assert result.returncode == 0, result.stderr
        return [key.removeprefix(prefix) for key in result.stdout.split()]

    def value(self, key):
        """Returns the bytes of the value, which are empty if the key does not exist."""
        return self.ctl("get", "--print-value-only", key, text=False).stdout.removesuffix(b"\n")

    def actor_names(self):
        return self.keys(ACTORS)

    def sessions(self, address):
        """Returns the keys of the sessions of the node with this remoting address."""
        return [SESSIONS + key for key in self.keys(SESSIONS) if key.startswith(f"{address}/")]


def join_etcd_members(members):
    """Makes them one cluster. They have not been started yet."""
    for each in members:
        each.command.append("--initial-cluster=" + ",".join(other.member for other in members))


def start_etcd_members(folder, size, *flags):
    """Returns the running members of one etcd."""
    members = [Etcd(folder, *flags, name=f"etcd{number}") for number in range(size)]
    join_etcd_members(members)
    for each in members:
        each.start()
    for each in members:
        each.wait_until_ready()
    return members

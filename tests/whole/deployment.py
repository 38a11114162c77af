"""Three nodes of the application on hosts of their own, with a service manager, PostgreSQL and its standby, and possibly etcd."""
import contextlib
import dataclasses
import shutil
import signal
import threading

from faults.cluster import NOT_DRAINED, TRY_AGAIN
from faults.runs import RECOVERY, wait_for_none
from support import build
from support.admin import request
from support.api import Api
from support.etcd import Etcd
from support.network import Host, Network
from support.node import Node
from support.postgres import Postgres, url_of

# "anchored" is the map in a cluster that has only the URL of its database. The others have seeds and a quorum.
REGISTRIES = ("anchored", "map", "etcd")
# The deployment of datacenters.py, which has events of its own.
DATACENTERS = "datacenters"
NAMES = ("n1", "n2", "n3")
# Only this node has the role that the placement rule asks for.
BIG = "n3"
API_PORT = 8080
EVENT_RETENTION = 20


@dataclasses.dataclass(eq=False)
class Member:
    """The successive processes that have one node name."""
    name: str
    host: Host
    version: int = 1
    node: Node = None
    # The numbers of events that keep it from starting, and that keep it from serving.
    holds: int = 0
    troubles: int = 0

    def is_running(self):
        return self.node is not None and self.node.process.poll() is None

    def process_id(self):
        return self.node.process.pid

    def api(self):
        """Returns a client of the API for applications, for use on `host`."""
        return Api(API_PORT)

    def get(self, path):
        """Returns a document of the admin API, or None."""
        status, document = request(self.node, "GET", path, timeout=10)
        return document if status == 200 else None

    def grains(self, kind):
        return {grain["name"] for grain in self.get(f"/v1/grains?node=self&kind={kind}")["items"]}

    def actors(self):
        return {actor["name"] for actor in self.get("/v1/actors?node=self")["items"]}


class Members:
    """What a run needs of any deployment of the application. A subclass sets `registry` and `members`."""
    big_node, big_role = BIG, "big"

    def __init__(self):
        super().__init__()
        # Guards the members and the links.
        self.lock = threading.RLock()
        self.members = []
        # All nodes were down or stopping at one moment since the run last reset this.
        self.has_stopped_fully = False

    def supervise(self):
        """Gives each member a running node, as far as the events allow."""
        raise NotImplementedError

    def serving(self):
        """Returns the members that no event affects."""
        return [member for member in self.members if not member.troubles]

    @contextlib.contextmanager
    def troubled(self, *members, holds=0):
        def count(sign):
            with self.lock:
                for member in members:
                    member.troubles += sign
                    member.holds += sign * holds
        count(+1)
        yield
        count(-1)

    def wait_until_settled(self):
        """Waits as the runbook of a rolling update does after each node."""
        def obstacle(member):
            cluster = member.get("/v1/cluster")
            if not cluster or request(member.node, "GET", "/readyz", timeout=10)[0] != 200:
                return "is not ready"
            if cluster["members"]["active"] != len(self.members):
                return f"has the members {cluster['members']}"
            if self.registry != "etcd" and (not cluster["partitions"]["owned"] or cluster["partitions"]["moving"]):
                return f"has the partitions {cluster['partitions']}"
            return None

        def obstacles():
            self.supervise()
            return [f"{member.name} {found}" for member in list(self.members) if (found := obstacle(member))]
        wait_for_none(obstacles)


class Deployment(Members, contextlib.ExitStack):
    """Two events can use it at once, each on its own thread."""

    def __init__(self, folder, registry, *flags):
        super().__init__()
        self.folder, self.registry, self.flags = folder, registry, flags
        self.network = self.enter_context(Network(3 + len(NAMES) + 2))
        first, second, third, *self.hosts = self.network.hosts
        self.primary = self.enter_context(Postgres(folder, name="first", host=first))
        self.standby = self.enter_context(Postgres(folder, name="second", host=second, standby_of=self.primary))
        self.primary.require_standby(self.standby)
        self.etcd = self.enter_context(Etcd(folder, host=third)) if registry == "etcd" else None
        # Held by an event that needs the primary to stay the same.
        self.database_lock = threading.Lock()
        self.members = [Member(name, host) for name, host in zip(NAMES, self.hosts)]
        self.broken_links = []
        # The processes that down() has signalled, each with the signal.
        self.signalled = set()
        self.supervise()

    def start(self, member):
        home = self.folder / member.name
        member.node = self.enter_context(Node(
            home, f"--plugin={build.plugin('whole_plugin')}", f"--node.name={member.name}", f"--data.dir={home}/data",
            "--cluster.enabled=true", *self.membership_flags(), f"--cluster.app-version={member.version}",
            *(["--cluster.roles=big"] if member.name == BIG else []), *(self.etcd.store_flags if self.etcd else []),
            f"--remoting.bind={member.host.address}", "--remoting.insecure=true", f"--api.listen=127.0.0.1:{API_PORT}",
            "--state.engine=postgres", f"--state.postgres.url={url_of(self.primary, self.standby)}",
            f"--state.event-retention={EVENT_RETENTION}s", "--shutdown.drain-timeout=20s", *self.flags, preexec_fn=member.host.enter))

    def membership_flags(self):
        if self.registry == "anchored":
            return ()
        return "--cluster.minimum-peers-quorum=2", "--discovery.static.hosts=" + ",".join(f"{each.host.address}:3322" for each in self.members)

    def supervise(self):
        """Starts the nodes that have ended, as a service manager does. A crash fails the test."""
        with self.lock:
            for member in self.members:
                if not member.holds and not member.is_running():
                    code = member.node.process.returncode if member.node else 0
                    assert code in (0, TRY_AGAIN, NOT_DRAINED, -signal.SIGKILL, -signal.SIGTERM), \
                        f"{member.name} has ended with {code}: {member.node.stderr()}"
                    self.start(member)

    def spare_host(self):
        return next(host for host in self.hosts if all(member.host is not host for member in self.members))

    @contextlib.contextmanager
    def down(self, number, *members):
        """Ends the nodes with a signal, and starts them again after the block."""
        with self.troubled(*members, holds=1):
            if all(member.holds for member in self.members):
                self.has_stopped_fully = True
            with self.lock:
                for member in members:
                    # If two events stop a node, a second SIGTERM would abort its orderly shutdown.
                    if (member.node.process, number) not in self.signalled:
                        self.signalled.add((member.node.process, number))
                        member.node.send(number)
            for member in members:
                member.node.process.wait(RECOVERY)
            yield
        self.supervise()

    @contextlib.contextmanager
    def cut(self, hosts, others):
        """Drops all packets between the two groups of hosts."""
        links = [link for one in hosts for other in others if one is not other for link in ((one, other), (other, one))]

        def apply():
            for receiver in {receiver for _, receiver in links}:
                receiver.heal()
                if senders := {sender for sender, to in self.broken_links if to is receiver}:
                    receiver.drop(*senders)

        with self.lock:
            self.broken_links += links
            apply()
        yield
        with self.lock:
            for link in links:
                self.broken_links.remove(link)
            apply()

    def replace_machines(self, *members):
        """Their addresses stay silent for ever, and their successors have empty disks."""
        with self.troubled(*members, holds=1), self.lock:
            for member in members:
                member.host.unplug()
            for member in members:
                member.node.kill()
                shutil.rmtree(self.folder / member.name / "data", ignore_errors=True)
                self.hosts.remove(member.host)
                member.host = self.spare_host()
                self.hosts.append(self.network.add_host())
        self.supervise()

    def database_hosts(self):
        return [self.primary.host, self.standby.host]

    def all_hosts(self):
        return [*self.hosts, *self.database_hosts(), *([self.etcd.host] if self.etcd else [])]

"""The nodes on which entries run. Their settings are the defaults, unless a comment says why not."""

import base64
import contextlib
import http.client
import itertools
import pathlib
import ssl

from support import build
from support.admin import UnixConnection
from support.certificates import make_loopback_certificate
from support.cluster import NO_SPREAD
from support.crashes import no_core
from support.datacenters import SHORT_LEASES, EtcdPlane
from support.node import Node
from support.ports import free_ports
from support.postgres import ChildPostgres
from support.tokens import token_file_flag

PLUGINS = ("api_plugin", "behaviours_plugin", "durable_plugin", "interop_plugin", "load_plugin", "neighbour_plugin", "projection_plugin")
WEBHOOK_KEY = b"wide"
# Each token has its own rate limit, so that a command does not wait because of those before it.
TOKENS = [f"token-{number}" for number in range(200)]
# The seconds that a step may take.
PATIENCE = 300


class Site(contextlib.ExitStack):
    """Named nodes. Clients talk to the first one, which serves both APIs over TLS."""

    def __init__(self, folder: pathlib.Path) -> None:
        super().__init__()
        self.folder = folder
        self.flags: dict[str, tuple[str, ...]] = {}
        self.nodes: dict[str, Node] = {}
        self.database: ChildPostgres | None = None
        self.admin_port, self.api_port = free_ports(2)
        self.certificate, self.key = make_loopback_certificate(folder, "server")
        self.token_flag = token_file_flag(folder / "tokens", {f"admin:{token}": token for token in TOKENS})
        self.tokens = itertools.cycle(TOKENS)
        self.tls = ssl.create_default_context(cafile=self.certificate)

    @property
    def first(self) -> str:
        return next(iter(self.flags))

    def add(self, name: str, *flags: str) -> None:
        self.flags[name] = flags
        self.launch(name)

    def add_cluster(self, names: list[str], *flags: str) -> None:
        """A node's seeds are itself and the earlier nodes, so none waits for an absent one. In a restart, the first has all."""
        seeds = []
        for name in names:
            gossip, peers, remoting = free_ports(3)
            seeds.append(f"--discovery.static.hosts=127.0.0.1:{gossip}")
            ports = f"--cluster.discovery-port={gossip}", f"--cluster.peers-port={peers}", f"--remoting.port={remoting}"
            self.add(name, "--cluster.enabled=true", "--remoting.insecure=true", *ports, *seeds, *flags)
        self.flags[names[0]] += tuple(seeds[1:])

    def add_database(self) -> str:
        """Returns the flag for its nodes."""
        self.database = ChildPostgres(self.folder)
        self.enter_context(self.database)
        return f"--state.postgres.url={self.database.url}"

    def launch(self, name: str, without: str | None = None) -> None:
        """Starts a node, or kills it and starts it again, without the flags that contain that text. Waits until it is ready."""
        if old := self.nodes.get(name):
            old.kill()
            old.log_path.unlink()
        flags = [flag for flag in self.flags[name] if without is None or without not in flag]
        if name == self.first:
            flags += [f"--admin.tls.cert={self.certificate}", f"--admin.tls.key={self.key}", self.token_flag]
            flags += [f"--admin.listen=127.0.0.1:{self.admin_port}", f"--api.listen=127.0.0.1:{self.api_port}"]
        else:
            flags.append("--admin.listen=")
        home = self.folder / name
        flags += [f"--node.name={name}", "--demo.kinds=true", f"--admin.socket={home}/admin.sock"]
        environment = {"GOAKTD_HOOK_SECRET": "whsec_" + base64.b64encode(WEBHOOK_KEY).decode()}
        self.nodes[name] = self.enter_context(Node(home, *flags, admin_flags=False, environment=environment, preexec_fn=no_core))
        self.nodes[name].ready()

    def admin_connection(self, node: str | None) -> http.client.HTTPConnection:
        return UnixConnection(self.nodes[node or self.first], PATIENCE)

    def application_connection(self) -> http.client.HTTPConnection:
        return http.client.HTTPSConnection("127.0.0.1", self.api_port, timeout=PATIENCE, context=self.tls)


def plugin_flags(*names: str) -> list[str]:
    return [f"--plugin={build.plugin(name)}" for name in names]


def on_postgres(site: Site) -> None:
    """Grains stay where an entry has put them, and the dead letters have room for all purges."""
    site.add_cluster(["n0", "n1", "n2"], site.add_database(), NO_SPREAD, "--system.dead-letters=100000", *plugin_flags(*PLUGINS))


def without_projection(site: Site) -> None:
    """The position of a projection would be listed among the waiting messages."""
    site.add_cluster(["n0", "n1"], site.add_database(), NO_SPREAD, *plugin_flags("api_plugin", "durable_plugin", "neighbour_plugin"))


def without_database(site: Site) -> None:
    """A node does not linger, and a split is noticed soon, because both are waits that an operator has chosen."""
    site.add_cluster(["n0", "n1", "n2"], "--shutdown.linger=1ms", "--cluster.split-brain.timeout=1s")


def on_sqlite(site: Site) -> None:
    site.add("n0", *plugin_flags(*PLUGINS))


def two_datacenters(site: Site) -> None:
    """They share a store, which `home` serves. Short leases hasten the preparations."""
    flags = site.add_database(), *site.enter_context(EtcdPlane(site.folder)).flags, *SHORT_LEASES, *plugin_flags("api_plugin")
    for name in ("home", "away"):
        site.add_cluster([name], "--datacenter.enabled=true", f"--datacenter.name={name}", "--shutdown.linger=1ms", *flags)

"""Counts what the members of a cluster cost, for bench/cluster_size.py and its test."""
import collections
import contextlib
import pathlib
import re
import time
import typing

from support import build
from support.admin import metric
from support.anchored import AnchoredCluster, wait_until_united
from support.api import Api
from support.certificates import issue_certificate, make_authority, tls_flags
from support.followers import Follower
from support.network import PORTS
from support.shared_cluster import API_PORT
from support.waiting import eventually

# It records an event for each text.
KIND = "neighbour.ledger"


class Traffic(typing.NamedTuple):
    """What a node sends per second, also to the database. The bytes include the headers of the packets."""
    connections: float
    bytes: float


def tcp_counter(node, name):
    names, values = re.findall(r"^Tcp: (.*)", pathlib.Path(f"/proc/{node.host.holder.pid}/net/snmp").read_text("ascii"), re.MULTILINE)
    return int(values.split()[names.split().index(name)])


def sent_bytes(node):
    return int(re.search(r"eth0:(.*)", pathlib.Path(f"/proc/{node.host.holder.pid}/net/dev").read_text("ascii"))[1].split()[8])


def open_connections(node):
    """A connection between two nodes counts at both."""
    return tcp_counter(node, "CurrEstab")


def traffic(nodes, seconds):
    """Observes the nodes for that time, and returns their mean."""
    def totals():
        return sum(tcp_counter(node, "ActiveOpens") for node in nodes), sum(map(sent_bytes, nodes))

    before, begin = totals(), time.monotonic()
    time.sleep(seconds)
    return Traffic(*((new - old) / len(nodes) / (time.monotonic() - begin) for old, new in zip(before, totals(), strict=True)))


class MeteredCluster(AnchoredCluster):
    """Each node has a certificate of its own. Unless `moves_grains`, a grain stays on the node of its first call."""

    def __init__(self, folder, size, moves_grains=False):
        fixed = () if moves_grains else ("--cluster.grain-rebalance-rate=0", "--cluster.balance-work=false")
        super().__init__(folder, f"--plugin={build.plugin('neighbour_plugin')}", f"--api.listen=127.0.0.1:{API_PORT}",
                         "--api.loopback-role=caller", *fixed,
                         settings=(f"max_connections={20 * size}", "shared_preload_libraries=pg_stat_statements"))
        self.database.sql("CREATE EXTENSION pg_stat_statements")
        make_authority(folder)
        for number in range(size):
            issue_certificate(folder, f"node-{number}")
        self.hosts = [self.network.add_host() for _ in range(size)]

    def add_member(self):
        """Starts the next node, and returns it when it is ready."""
        number = len(self.nodes)
        node = self.start(*tls_flags(self.folder, f"node-{number}"), host=self.hosts[number])
        eventually(f"{node.name} is ready", node.is_ready)
        return node

    def form_one_by_one(self):
        wait_until_united(*[self.add_member() for _ in self.hosts])

    def connections(self):
        """Counts the open connections between the members, by the name of the port that has accepted them."""
        names = {number: name for name, number in PORTS.items()}
        tables = (pathlib.Path(f"/proc/{node.host.holder.pid}/net/tcp").read_text("ascii") for node in self.nodes)
        established = (int(port, 16) for table in tables for port in re.findall(r": \w+:(\w+) \w+:\w+ 01 ", table))
        return collections.Counter(names[port] for port in sorted(established) if port in names)

    def total(self, name):
        return sum(metric(node, name) for node in self.nodes)

    def costs_beside_followers(self, calls):
        """Gives each node a follower of a silent grain, and calls another grain on its own node.

        Returns the events that were read for each call, and the requests between nodes, which include the few of an idle cluster.
        """
        def record():
            with self.hosts[0].entered():
                return Api(API_PORT).post(f"/v1/grains/{KIND}/busy/ask/google.protobuf.StringValue", "a").status

        def totals():
            # Each call of this function returns one row with a cursor, and then the events.
            rows = self.database.sql("SELECT sum(rows - calls) FROM pg_stat_statements WHERE query LIKE '%.list_events(%'")
            return int(rows), self.total("goakt_remoting_requests_total")

        eventually("the grain is active", lambda: record() == 204)
        with contextlib.ExitStack() as followers:
            for node in self.nodes:
                with node.host.entered():
                    followers.enter_context(Follower(Api(API_PORT), f"{KIND}/silent"))
            # The nodes first have to notice the followers, and that the feed is busy.
            for _ in range(calls):
                record()
            before = totals()
            assert [record() for _ in range(calls)] == [204] * calls
            return [(new - old) / calls for old, new in zip(before, totals(), strict=True)]

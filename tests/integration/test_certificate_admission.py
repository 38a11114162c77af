"""Tests which certificates the ports of a node accept after a reload or an expiry."""
import socket
import ssl
import time

import pytest

from support.certificates import issue_certificate, make_certificate, reissue_until, tls_flags
from support.cluster import Cluster
from support.findings import check_says
from support.frames import field, frame
from support.ports import free_ports
from support.waiting import DEADLINE, eventually

pytestmark = pytest.mark.slow

TLS_1_2, TLS_1_3 = ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3
CLIENT_PORTS = ("remoting", "admin", "api")


class Ports:
    """A member with all five ports, and the authorities of nodes and of clients."""

    def __init__(self, folder):
        self.folder = folder
        for group, names in (("nodes", ("node", "peer")), ("clients", ("alice", "eve"))):
            (folder / group).mkdir()
            make_certificate(folder / group, "ca", "-subj", f"/CN={group}")
            for name in names:
                issue_certificate(folder / group, name)
        self.set_rules()
        admin, api = free_ports(2)
        cluster = Cluster(folder, 1, *tls_flags(folder / "nodes", "node"), f"--config={folder}/node.toml",
                          f"--tls.client-ca={folder}/clients/ca.pem", f"--admin.tls.client-ca={folder}/clients/ca.pem",
                          f"--admin.tls.cert={folder}/nodes/node.pem", f"--admin.tls.key={folder}/nodes/node.key",
                          f"--admin.listen=127.0.0.1:{admin}", f"--api.listen=127.0.0.1:{api}")
        self.node = cluster.start(0)
        head = "HEAD {} HTTP/1.1\r\nHost: localhost\r\n\r\n".format
        # The number of each port, a request, and a part of its successful response.
        self.exchanges = {
            "admin": (admin, head("/v1/actors").encode(), b" 200 "),
            "api": (api, head("/v1/openapi.json").encode(), b" 200 "),
            "remoting": (cluster.remoting[0], frame("internalpb.GetKindsRequest", field(1, b"127.0.0.1:%d" % cluster.remoting[0])), b"KindsResponse"),
            "map": (cluster.peers[0], b"*1\r\n$4\r\nPING\r\n", b"PONG"),
            "gossip": (cluster.gossip[0], None, None)}

    def set_rules(self, *rules):
        (self.folder / "node.toml").write_text(f"admin.tls.roles = {[*rules, 'CN=*:operator']}", encoding="ascii")


class Peer:
    """A connection with a certificate."""

    def __init__(self, ports, holder, port, version=TLS_1_3):
        self.name = holder, port, version
        self.number, self.request, self.response = ports.exchanges[port]
        self.context = ssl._create_unverified_context(certfile=ports.folder / f"{holder}.pem", keyfile=ports.folder / f"{holder}.key")
        self.context.maximum_version = version
        self.connection = self.connect()

    def connect(self, session=None):
        return self.context.wrap_socket(socket.create_connection(("127.0.0.1", self.number), DEADLINE), session=session)

    def is_served(self):
        try:
            self.connection.sendall(self.request)
            return self.response in self.connection.recv(65536)
        except (ConnectionError, ssl.SSLError):
            return False


@pytest.fixture(name="ports")
def ports_of_a_member(folder):
    ports = Ports(folder)
    with ports.node.ready():
        yield ports


def served(peers):
    return [peer.is_served() for peer in peers]


def test_a_revocation_or_a_removed_authority_applies_to_open_and_new_connections(folder, ports):
    alice, eve = ([Peer(ports, f"clients/{name}", port) for port in CLIENT_PORTS] for name in ("alice", "eve"))
    member = [Peer(ports, "nodes/peer", port) for port in ("remoting", "map")]
    assert all(served(alice + eve + member))

    ports.set_rules("CN=eve:none", "CN=peer:none", "alice:none")
    output = ports.node.ctl("config", "reload")
    assert not any(served(eve + [Peer(ports, "clients/eve", port) for port in CLIENT_PORTS]))
    assert all(served(alice + member))
    eventually("the log has the reason", lambda: "the certificate CN=eve is revoked" in ports.node.log())

    for group in ("nodes", "clients"):
        make_certificate(folder / group, "ca", "-subj", f"/CN=new {group}")
    issue_certificate(folder / "nodes", "node")
    ports.node.ctl("config", "reload")
    assert not any(served(alice + member))

    assert 'the rule "alice:none" never applies' in output
    assert check_says(ports.node, {"security": '"alice:none" never applies'})["security"]["subject"] == "admin.tls.roles"


def test_an_expired_certificate_resumes_no_session(folder, ports):
    lifetimes = iter(range(3, 1000, 3))

    def connect():
        """On a slow machine, the certificates expire too early, and the next attempt gets more time."""
        expiry = int(time.time()) + next(lifetimes)
        reissue_until(folder / "clients", "eve", expiry)
        reissue_until(folder / "nodes", "peer", expiry)
        try:
            clients = [Peer(ports, "clients/eve", port, version) for port in CLIENT_PORTS for version in (TLS_1_2, TLS_1_3)]
            members = [Peer(ports, "nodes/peer", port) for port in ("remoting", "map")]
            gossip = Peer(ports, "nodes/peer", "gossip", TLS_1_2)
        except (ConnectionError, ssl.SSLError):
            return None
        return all(served(clients + members)) and (expiry, clients, members, gossip)

    expiry, clients, members, gossip = eventually("the valid certificates are accepted", connect)
    eventually("the certificates have expired", lambda: time.time() > expiry + 1)
    for peer in (*clients, *members, gossip):
        with pytest.raises(ssl.SSLError, match="certificate expired"), peer.connect(peer.connection.session) as resumed:
            assert not resumed.session_reused, peer.name
            resumed.recv(1)
    assert not any(served(clients))
    assert all(served(members)), "a node may have renewed its certificate since it has connected"
    eventually("the log has the reason", lambda: "CN=eve expired on 2" in ports.node.log())

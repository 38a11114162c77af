"""The control plane works with NATS servers whose settings are not the default."""

import contextlib

import pytest

from support.certificates import make_certificate, make_loopback_certificate
from support.datacenters import LONG_LEASES, Site, view, wait_for, wait_for_state
from support.discovery import fails, finds, one_node
from support.nats import Nats
from support.ports import free_ports
from support.services import conda_program
from support.waiting import eventually

STREAM = "KV_goakt_datacenters"
# Within a test, such a node learns of changes only through its watch.
WATCHING = (*LONG_LEASES, "--datacenter.max-staleness=1h")

each_version = pytest.mark.parametrize("version", [pytest.param("debian", marks=pytest.mark.slow), pytest.param("current", marks=pytest.mark.conda)])


@pytest.fixture
def stack():
    with contextlib.ExitStack() as made:
        yield made


@pytest.fixture
def serve(folder, stack, version):
    """Starts a server with that configuration."""

    def start(name, configuration):
        home = folder / name
        home.mkdir()
        (home / "nats.conf").write_text(configuration.replace("DATA", f'store_dir: "{home}"'), encoding="utf-8")
        server = Nats(home, "--config", home / "nats.conf", program="nats-server" if version == "debian" else conda_program("nats-server"))
        server.flags = ("--datacenter.control-plane=nats", f"--nats.servers={server.url}")
        return stack.enter_context(server)

    return start


@each_version
def test_a_datacenter_behind_a_leaf_server_uses_the_domain_of_the_hub(folder, stack, serve):
    [port] = free_ports(1)
    hub = serve("hub", f'jetstream {{ DATA, domain: hub }}\nleafnodes {{ listen: "127.0.0.1:{port}" }}')
    leaf = serve("leaf", f'leafnodes {{ remotes: [{{ url: "nats://127.0.0.1:{port}" }}] }}')
    lost = Site(folder, stack, leaf, "lost", 1).start(0)
    assert "datacenter.nats.domain" in lost.said("a request to the control plane has failed")[0]["error"]
    lost.kill()

    near = Site(folder, stack, hub, "near", 1, *WATCHING).start(0)
    far = Site(folder, stack, leaf, "far", 1, *WATCHING, "--datacenter.nats.domain=hub").start(0)
    for node in (near, far):
        wait_for(node, near=1, far=1)
    near.ctl("dc", "drain", "near", "-y")
    wait_for_state(far, "near", "draining")
    far.stop()
    eventually("its record is removed", lambda: set(view(near)) == {"near"})


@each_version
def test_the_bucket_gets_a_size_if_the_account_requires_one(folder, stack, serve):
    server = serve(
        "nats",
        "jetstream { DATA }\nno_auth_user: goakt\n"
        "accounts { shop { users: [{ user: goakt, password: word }], jetstream { max_bytes_required: true } } }",
    )
    node = Site(folder, stack, server, "fra1", 1).start(0)
    eventually("the record is written", lambda: server.request(f"$JS.API.STREAM.INFO.{STREAM}")["state"]["messages"] == 1)
    wait_for(node, fra1=1)


@pytest.mark.conda
@pytest.mark.parametrize("version", ["current"])
def test_the_marker_of_an_expired_record_does_not_keep_its_datacenter_away(folder, stack, serve):
    def last():
        return server.request(f"$JS.API.STREAM.MSG.GET.{STREAM}", {"last_by_subj": key})["message"]

    server, key = serve("nats", "jetstream { DATA }"), "$KV.goakt_datacenters.fra1.datacenterrecord"
    assert "error" not in server.request(
        f"$JS.API.STREAM.CREATE.{STREAM}",
        {
            "name": STREAM,
            "subjects": ["$KV.goakt_datacenters.>"],
            "max_msgs_per_subject": 1,
            "allow_rollup_hdrs": True,
            "max_age": 2 * 10**9,
            "allow_msg_ttl": True,
            "subject_delete_marker_ttl": 3600 * 10**9,
        },
    )
    server.request(key, b"old")
    eventually("the marker", lambda: "data" not in last())
    Site(folder, stack, server, "fra1", 1, "--datacenter.ttl=2s", "--datacenter.heartbeat=400ms").start(0)
    eventually("the record is written", lambda: "data" in last())


def tls_node(folder, server, *flags, **process):
    url = server.url.replace("nats:", "tls:")
    return one_node(folder, "--discovery.providers=nats", f"--nats.servers={url}", "--cluster.bootstrap-timeout=1s", *flags, **process)


@each_version
def test_a_file_of_authorities_replaces_those_of_the_system(folder, serve):
    certificate, key = make_loopback_certificate(folder, "server")
    server = serve("nats", f'tls {{ cert_file: "{certificate}", key_file: "{key}" }}')
    system = {"SSL_CERT_FILE": str(certificate)}
    with tls_node(folder, server, environment=system) as node:
        finds(node, f"127.0.0.1:{node.port}")
    with tls_node(folder, server, f"--nats.tls.ca={make_certificate(folder, 'other')[0]}", environment=system) as node:
        fails(node, "self.signed certificate")


@each_version
def test_an_intermediate_authority_needs_no_root(folder, serve):
    make_certificate(folder, "root")
    for name, issuer, extension in ("middle", "root", "keyUsage=keyCertSign"), ("server", "middle", "subjectAltName=IP:127.0.0.1"):
        make_certificate(folder, name, "-CA", folder / f"{issuer}.pem", "-CAkey", folder / f"{issuer}.key", "-addext", extension)
    server = serve("nats", f'tls {{ cert_file: "{folder}/server.pem", key_file: "{folder}/server.key" }}')
    with tls_node(folder, server, f"--nats.tls.ca={folder}/middle.pem") as node:
        finds(node, f"127.0.0.1:{node.port}")

"""Tests what the programs assume of OpenSSL, libcurl, cpp-httplib and cctz."""

import datetime
import json
import ssl
import subprocess
import zoneinfo

import pytest

from support import build
from support.activities import outcome, outcomes, start
from support.admin import request
from support.certificates import NEW_KEY, make_certificate, make_loopback_certificate, openssl
from support.node import Node
from support.ports import free_ports
from support.service import Service, response
from support.waiting import DEADLINE, becomes

# cctz 2.3 misreads the slim files of the first two.
MISREAD = "Europe/Lisbon", "America/Nuuk"
ZONES = *MISREAD, "Europe/Berlin", "Europe/Dublin", "America/Santiago", "Australia/Lord_Howe", "Asia/Tokyo"


def tls_service(folder):
    """Its certificate is service.pem."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(*make_loopback_certificate(folder, "service"))
    return Service(tls=tls)


def test_no_attempt_is_lost_on_connections_that_a_tls_server_has_closed(folder):
    count = 8  # libcurl gives up after five closed connections.
    with (
        tls_service(folder) as service,
        Node(folder, f"--plugin={build.plugin('neighbour_plugin')}", f"--http-client.ca={folder}/service.pem").ready() as node,
    ):
        start(node, "first", f"{service.url}/held", count=count)
        becomes(lambda: len(service.requests), count)
        service.release()
        becomes(lambda: list(outcomes(node, "first").values()), [["ok"]] * count)
        service.close_connections()
        start(node, "second", f"{service.url}/status/503")
        assert outcome(node, "second")["attempts"] == len(service.seen("/status/503"))


def test_goaktctl_replaces_a_connection_that_a_tls_server_has_closed(folder):
    with (
        tls_service(folder) as service,
        subprocess.Popen(
            [build.goaktctl(), "send", "-f", "-", f"--endpoint={service.url}/raw/sent", f"--cacert={folder}/service.pem"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        ) as sender,
    ):
        service.raw["sent"] = response(200, b'{"status":"accepted"}\n')
        sender.stdin.write(b"1\n")
        sender.stdin.flush()
        assert b"accepted" in sender.stdout.readline()
        service.close_connections()
        said = sender.communicate(b"2\n", timeout=DEADLINE)[1]
        assert (sender.returncode, [each.body for each in service.requests]) == (0, [b"1\n", b"2\n"]), said


def sign(folder, name, issuer, extension):
    openssl(
        "req",
        "-x509",
        *NEW_KEY,
        "-subj",
        f"/CN={name}",
        "-CA",
        f"{issuer}.pem",
        "-CAkey",
        f"{issuer}.key",
        "-config",
        "/dev/null",
        "-addext",
        extension,
        "-keyout",
        f"{name}.key",
        "-out",
        f"{name}.pem",
        folder=folder,
    )
    (folder / f"{name}.chain").write_bytes((folder / f"{name}.pem").read_bytes() + (folder / f"{issuer}.pem").read_bytes())


@pytest.mark.parametrize("trusted, admitted", [("root", {"staff", "guests"}), ("staff", {"staff"})])
def test_an_intermediate_authority_is_sent_by_goaktctl_and_can_be_trusted_alone(folder, trusted, admitted):
    make_certificate(folder, "root")
    for authority in "staff", "guests":
        sign(folder, authority, "root", "basicConstraints=critical,CA:TRUE")
        sign(folder, f"of-{authority}", authority, "subjectAltName=IP:127.0.0.1")
    (port,) = free_ports(1)
    with Node(
        folder,
        f"--admin.listen=127.0.0.1:{port}",
        f"--admin.socket={folder}/admin.sock",
        f"--admin.tls.cert={folder}/of-staff.chain",
        f"--admin.tls.key={folder}/of-staff.key",
        f"--admin.tls.client-ca={folder}/{trusted}.pem",
        "--admin.tls.roles=CN=of-*:viewer",
        admin_flags=False,
    ) as node:
        node.ready()
        for authority in "staff", "guests":
            listed = subprocess.run(
                [
                    build.goaktctl(),
                    "ls",
                    f"--endpoint=https://127.0.0.1:{port}",
                    f"--cacert={folder}/{trusted}.pem",
                    f"--cert={folder}/of-{authority}.chain",
                    f"--key={folder}/of-{authority}.key",
                ],
                capture_output=True,
                text=True,
                timeout=DEADLINE,
                check=False,
            )
            assert (listed.returncode == 0) == (authority in admitted), listed.stderr


@pytest.mark.parametrize("style", ["fat", "slim"])
@pytest.mark.slow
def test_a_time_zone_is_read_correctly_or_refused(folder, style):
    subprocess.run(["/usr/sbin/zic", "-b", style, "-d", folder / "zones", "/usr/share/zoneinfo/tzdata.zi"], check=True, timeout=DEADLINE)
    with Node(folder, "--demo.kinds=true", environment={"TZDIR": str(folder / "zones")}).ready() as node:
        node.ctl("spawn", "echo", "--kind=demo.echo")
        for number, zone in enumerate(ZONES):
            for month in 1, 7:
                status, made = request(
                    node,
                    "POST",
                    "/v1/schedules",
                    body={
                        "target": "echo",
                        "ref": f"{number}-{month}",
                        "cron": f"0 0 9 15 {month} ? 2100",
                        "zone": zone,
                        "type": "google.protobuf.StringValue",
                        "message": "hi",
                    },
                )
                if style == "slim" and zone in MISREAD and "zic -b fat" in json.dumps(made):
                    continue
                assert status == 201, (zone, made)
                expected = datetime.datetime(2100, month, 15, 9, tzinfo=zoneinfo.ZoneInfo(zone))
                # The node reads its clock twice for this field, so a busy one reports a slightly later time.
                assert abs(datetime.datetime.fromisoformat(made["next"]) - expected) < datetime.timedelta(minutes=1), zone

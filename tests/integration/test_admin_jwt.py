"""Tests how the admin API accepts the JSON Web Tokens of an identity provider."""
import json
import ssl
import time

from support.admin import metric
from support.api import Api
from support.certificates import make_loopback_certificate
from support.cluster import Cluster
from support.findings import check_says
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.tokens import ADMIN_AUDIENCE, AUDIENCE, Issuer, Key, KeyServer, provider_flags
from support.waiting import DEADLINE, becomes, eventually


def caller_of(port, token):
    index = Api(port, token).get("/v1").json()
    return index["caller"], index["role"]


def test_claims_decide_the_role_and_other_tokens_get_nothing(folder):
    def token(**claims):
        return issuer.token(**{"aud": ADMIN_AUDIENCE, **claims})

    issuer = Issuer(folder)
    (port,) = free_ports(1)
    rules = "groups=banned:none", "realm_access.roles=root:admin", "groups=ops-*:operator", "https://example.com/team=dev:viewer"
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", "--admin.rate=0", *issuer.flags, *provider_flags(issuer.file, *rules)) as node:
        node.ready()
        many_groups = [f"group-{number:030}" for number in range(300)]
        for claims, role in (({"groups": [*many_groups, "ops-eu"]}, "operator"), ({"groups": "ops-us"}, "operator"),
                             ({"groups": ["ops-eu"], "realm_access": {"roles": ["root"]}}, "admin"),
                             ({"https://example.com/team": "dev", "aud": ["other", ADMIN_AUDIENCE]}, "viewer"),
                             ({"groups": ["ops-eu", "banned"]}, "none"), ({"groups": ["devops-eu"], "roles": ["admin"]}, "none")):
            assert caller_of(port, token(**claims)) == ("jwt:alice", role), claims

        operator = {"groups": ["ops-eu"]}
        for refused, status, detail in ((token(), 403, "jwt:alice grants no role"),
                                        (issuer.token(**operator), 401, "another audience"),
                                        (token(aud=[ADMIN_AUDIENCE, AUDIENCE], **operator), 401, "audience of end users"),
                                        (token(exp=int(time.time()) - 1, **operator), 401, "has expired"),
                                        (token(iss="https://evil.example", **operator), 401, "another issuer"),
                                        (Key("first").token(aud=ADMIN_AUDIENCE, **operator), 401, ""),
                                        ("", 401, "credentials are missing")):
            response = Api(port, refused).get("/v1/actors")
            assert response.status == status and detail in response.json()["detail"], response.body
            assert Api(port, refused).get("/livez").status == 200

        valid = token(**operator)
        node.ctl("logs", "--endpoint", f"http://127.0.0.1:{port}", "--token", valid)
        assert "grants no role" in node.ctl("logs", "--endpoint", f"http://127.0.0.1:{port}", "--token", token(), code=5)
        assert Api(port, valid).post("/v1/nodes/self/reload", {}).status == 403

        connection = Api(port, valid).send("GET", "/v1/logs?follow=true")
        stream = connection.getresponse()
        assert stream.status == 200
        issuer.publish(Key("second").jwk())
        node.ctl("config", "reload")
        assert Api(port, valid).get("/v1/actors").status == 401
        end = time.monotonic() + DEADLINE
        for _ in stream:
            assert time.monotonic() < end, "the stream outlasts its key"


def test_a_forwarded_request_keeps_the_subject_and_the_role(folder):
    issuer = Issuer(folder)
    (port,) = free_ports(1)
    cluster = Cluster(folder, 2, "--remoting.trust-loopback=true")
    # The role of the connection must not raise that of a token.
    flags = f"--admin.listen=127.0.0.1:{port}", "--admin.loopback-role=admin", *provider_flags(issuer.file)
    with cluster.start(0, *flags), cluster.start(1) as second:
        cluster.settled()
        second.ready()
        operator = Api(port, issuer.token("bob", aud=ADMIN_AUDIENCE, groups=["ops"]))
        path = f"/v1/nodes/{cluster.id(1)}"
        eventually("the change is made", lambda: operator.request("PATCH", path, {"logLevel": "info"}).status == 200)
        entry = second.said("request")[0]
        assert (entry["caller"], entry["role"]) == ("jwt:bob", "operator")
        viewer = Api(port, issuer.token("eve", aud=ADMIN_AUDIENCE, groups=["dev"]))
        assert viewer.request("PATCH", path, {"logLevel": "info"}).status == 403


def test_keys_that_cannot_be_fetched_are_a_finding(folder):
    certificate, private = make_loopback_certificate(folder, "login")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, private)
    key, (port,) = Key("first"), free_ports(1)
    operator = Api(port, key.token(aud=ADMIN_AUDIENCE, groups=["ops"]))
    with KeyServer(tls) as server, Cluster(folder, 1, "--remoting.trust-loopback=true").start(
            0, f"--admin.listen=127.0.0.1:{port}", *provider_flags(server.url), f"--admin.jwt.tls.ca={certificate}",
            "--admin.jwt.refresh=100ms") as node:
        check_says(node.ready(), {"jwks": "tokens of operators"})
        becomes(lambda: metric(node, "goakt_admin_jwks_failing"), 1)
        assert operator.get("/v1/version").problem() == (503, "starting")
        server.publish(key.jwk())
        eventually("the keys have arrived", lambda: operator.get("/v1/version").status == 200)


def test_mistakes_in_the_settings_are_refused(folder):
    issuer = Issuer(folder)
    (folder / "empty.json").write_text(json.dumps({"keys": []}), encoding="utf-8")
    *without_audience, _ = provider_flags(issuer.file)
    for flags, error in ((without_audience, "requires admin.jwt.audience"),
                         (provider_flags(issuer.file)[1:], "requires admin.jwt.roles"),
                         ([*issuer.flags, *without_audience, f"--admin.jwt.audience={AUDIENCE}"], "must differ from api.jwt.audience"),
                         (provider_flags(folder / "empty.json"), "no usable signing key"),
                         *((provider_flags(issuer.file, rule), "is not a rule") for rule in ("ops:admin", "*=ops:admin", "a=b:caller")),
                         ([*provider_flags(issuer.file), "--admin.listen=0.0.0.0:4259"], "reachable from other machines")):
        result = run_goaktd(*flags, "config", "check")
        assert result.returncode == 78 and error in result.stderr, result.stderr
    certificate, key = make_loopback_certificate(folder, "node")
    accepted = run_goaktd(*provider_flags(issuer.file), "--admin.listen=0.0.0.0:4259", f"--admin.tls.cert={certificate}",
                          f"--admin.tls.key={key}", "config", "check")
    assert accepted.returncode == 0, accepted.stderr

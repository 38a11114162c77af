"""Tests how the API for applications authenticates end users, limits callers, and serves web pages of other origins."""
import contextlib
import hashlib
import hmac
import itertools
import json
import random
import ssl
import time

import pytest

from cryptography.hazmat.primitives import serialization
from jwt.utils import base64url_encode

from support import build
from support.admin import UnixConnection, create_actor, metric
from support.api import Api, response_on
from support.certificates import make_loopback_certificate
from support.cluster import Cluster
from support.findings import check_says, findings
from support.node import Node, run_goaktd
from support.ports import free_ports
from support.tokens import AUDIENCE, Issuer, Key, KeyServer, issuer_flags
from support.waiting import DEADLINE, becomes, eventually, invariant

PLUGIN = f"--plugin={build.plugin('api_plugin')}"
ROOM = "room/lobby"
MEMBER = {"rooms": ["lobby"]}


@contextlib.contextmanager
def serving(folder, *flags):
    (port,) = free_ports(1)
    with Node(folder, PLUGIN, f"--api.listen=127.0.0.1:{port}", f"--state.sqlite.path={folder}/state.db", "--state.timeout=60s",
              *flags) as node:
        yield node.ready(), port


def status_with(port, token):
    return Api(port, token).get("/v1/openapi.json").status


def lines_of(stream):
    """Has a deadline of its own, because heartbeats keep the socket from timing out."""
    end = time.monotonic() + DEADLINE
    for line in stream:
        assert time.monotonic() < end, "the stream goes on"
        yield line


def new_token(folder, name, role="caller"):
    made = run_goaktd(f"--admin.token-file={folder}/tokens", "token", "new", "--role", role, "--name", name)
    assert made.returncode == 0, made.stderr
    return made.stdout.strip()


def encoded(part):
    return base64url_encode(part if isinstance(part, bytes) else json.dumps(part).encode()).decode()


def forged(header, payload, secret=None):
    """Makes what PyJWT refuses to make."""
    signed = f"{encoded(header)}.{payload}"
    return f"{signed}.{encoded(hmac.digest(secret, signed.encode(), hashlib.sha256) if secret else b'')}"


def check_the_reasons_for_tokens_of_other_purposes(port, key):
    logout, bound = {"http://schemas.openid.net/event/backchannel-logout": {}}, key.token(cnf={"jkt": "thumbprint"})
    for token, detail, hint in ((key.token(events=logout), "logout token", "access token"),
                                (key.token(header={"typ": "application/Logout+JWT"}), "logout token", "access token"),
                                (key.token(header={"typ": "secevent+jwt"}), "another purpose", "access token"),
                                *((key.token(**{name: value}), "refresh token", "exchange it") for name, value in (
                                    ("typ", "Refresh"), ("typ", "Offline"), ("token_use", "refresh"), ("token_type", "refresh_token"), ("type", "refresh"))),
                                # Keycloak signs it with a secret, and for itself.
                                (Key("internal", "HS512").token(typ="Refresh", aud="https://login.example"), "refresh token", "exchange it"),
                                (bound, "claim cnf", "DPoP"), (key.token(cnf={"x5t#S256": "thumbprint"}), "claim cnf", "certificate"),
                                ("header.key.iv.text.tag", "encrypted", "signed access token"),
                                (key.token(iss="https://login.example/"), "another issuer", "api.jwt.issuer"),
                                (key.token(aud="account"), "another audience", "api.jwt.audience")):
        problem = Api(port, token).get("/v1/openapi.json").json()
        assert problem["status"] == 401 and detail in problem["detail"] and hint in problem["hint"], problem
    problem = Api(port).request("GET", "/v1/openapi.json", None, {"Authorization": f"DPoP {bound}"}).json()
    assert problem["status"] == 401 and "scheme DPoP" in problem["detail"]
    harmless = key.token(header={"typ": "application/at+jwt"}, events={"concert": {}}, type="customer", typ="Bearer")
    assert Api(port).request("GET", "/v1/openapi.json", None, {"Authorization": f"bearer {harmless}"}).status == 200


@pytest.mark.slow
def test_tokens_of_each_algorithm_are_accepted_and_bad_ones_activate_nothing(folder):
    issuer = Issuer(folder)
    key, rsa, short, secret = issuer.key, Key("rsa", "RS256"), Key("short", "RS256", 1024), Key("secret", "HS256")
    curves, for_encryption = [Key("p384", "ES384"), Key("p521", "ES512"), Key("ed25519", "Ed25519"), Key("ed448", "Ed448")], Key("enc")
    issuer.publish(key.jwk(), rsa.jwk(), rsa.jwk(kid="pinned", alg="RS256"), short.jwk(), secret.jwk(), for_encryption.jwk(use="enc"),
                   *(one.jwk() for one in curves), {"kty": "OKP"}, {"kty": "OKP", "crv": "Ed25519", "x": "AA"}, {"kty": "RSA", "n": 5},
                   key.jwk(kid="off", x="AA", y="AA"), 7)
    now = int(time.time())
    header, payload, signature = key.token(**MEMBER).split(".")
    public = rsa.private.public_key().public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
    stranger = Key("first")
    bad = {
        "expired": key.token(exp=now - 1, **MEMBER),
        "without an end": key.token(exp=None, **MEMBER),
        "with a text as its end": key.token(exp=str(now + 3600), **MEMBER),
        "ended long ago": key.token(exp=-1e300, **MEMBER),
        "not valid yet": key.token(nbf=now + 3600, **MEMBER),
        "of another issuer": key.token(iss="https://other.example", **MEMBER),
        "for another audience": key.token(aud=["other", AUDIENCE + "2"], **MEMBER),
        "for no audience": key.token(aud=None, **MEMBER),
        "without a subject": key.token(None, **MEMBER),
        "with the subject of a service": key.token("token:shop", **MEMBER),
        "with a long subject": key.token("a" * 256, **MEMBER),
        "of another key with a known id": stranger.token(**MEMBER),
        "of another EdDSA key with a known id": Key("ed25519", "Ed25519").token(**MEMBER),
        "of another curve": Key("ed25519", "Ed448").token(**MEMBER),
        "for a client, but no access token of Cognito": key.token(aud=None, client_id=AUDIENCE, **MEMBER),
        "for this client, but another audience": key.token(aud="other", client_id=AUDIENCE, token_use="access", **MEMBER),
        "for another client": key.token(aud=None, client_id="other", token_use="access", **MEMBER),
        "of an unknown key": Key("unknown").token(**MEMBER),
        "with its own key": stranger.token(header={"jwk": stranger.jwk()}, **MEMBER),
        "of a short key": short.token(**MEMBER),
        "of a key for encryption": for_encryption.token(**MEMBER),
        "with another algorithm than its key has": rsa.token(algorithm="PS256", header={"kid": "pinned"}, **MEMBER),
        "with an extension": key.token(header={"crit": ["x"], "x": 1}, **MEMBER),
        "with other claims": f"{header}.{key.token('mallory', **MEMBER).split('.')[1]}.{signature}",
        "with the public key as a secret": forged({"alg": "HS256", "kid": "rsa"}, payload, public),
        "with the same, and no id": forged({"alg": "HS256"}, payload, public),
        "with a short signature": secret.token(**MEMBER)[:-39],
        "with zeros as its signature": f"{header}.{payload}.{encoded(bytes(64))}",
        "without a signature": f"{header}.{payload}.",
        "with a deep header": forged(b"[" * 3000, payload),
        **{f"unsigned, {name}": forged({"alg": name, "kid": "first"}, payload) for name in ("none", "None", "", None, 1, ["ES256"])},
        **{f"malformed, {text}": text for text in ("..", "a.b.c", "\xe4.\xe4.\xe4", f"{header}.{payload}", f"{header}.{payload}.{signature}.")},
    }
    with serving(folder, *issuer.flags) as (node, port):
        for name, token in bad.items():
            assert Api(port, token).ask(ROOM, "api.Bump").problem() == (401, "unauthenticated"), name
        # The signature covers the first two parts, so any change to them must be refused.
        mutations = random.Random(1)
        for _ in range(100):
            text = list(f"{header}.{payload}")
            at = mutations.randrange(len(text))
            text[at] = mutations.choice("Aa0_-.=%\xff".replace(text[at], ""))
            assert Api(port, f"{''.join(text)}.{signature}").ask(ROOM, "api.Bump").status == 401
        check_the_reasons_for_tokens_of_other_purposes(port, key)
        assert Api(port).ask(ROOM, "api.Bump").problem() == (401, "unauthenticated"), "loopback is not trusted beside end users"
        assert Api(port, key.token(rooms=["attic"])).ask(ROOM, "api.Bump").problem() == (403, "forbidden")
        assert "lobby" not in node.ctl("ls", "--grains")
        unparsable = forged({"alg": "HS256", "kid": "secret"}, encoded(b"{"), secret.private.encode())
        assert "not a valid JSON object" in Api(port, unparsable).ask(ROOM, "api.Bump").json()["detail"]

        good = [rsa.token(algorithm=f"{family}{bits}", **MEMBER) for family in ("RS", "PS") for bits in (256, 384, 512)]
        good += [secret.token(algorithm=f"HS{bits}", **MEMBER) for bits in (256, 384, 512)]
        good += [one.token(**MEMBER) for one in (key, *curves)]
        good += [key.token(header={"kid": None}, **MEMBER), key.token(aud=["other", AUDIENCE], nbf=now + 30, exp=1e300, **MEMBER)]
        for number, token in enumerate(good):
            assert Api(port, token).ask(ROOM, "api.Add").json()["message"] == {"value": 0}, number
        assert "lobby" in node.ctl("ls", "--grains")
        # A known token does not queue behind forged ones.
        checks = metric(node, "goakt_api_token_checks_total")
        assert [status_with(port, token) for token in (good[0], bad["with other claims"], good[1])] == [200, 401, 200]
        becomes(lambda: metric(node, "goakt_api_token_checks_total"), checks + 1)
        node.stop()


def test_keys_from_a_url_rotate_and_outlast_its_outages(folder):
    certificate, private = make_loopback_certificate(folder, "login")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, private)
    old, new, secret = Key("old"), Key("new"), Key("secret", "HS256")
    (port,) = free_ports(1)
    with KeyServer(tls) as server, Cluster(folder, 1, "--remoting.trust-loopback=true").start(
            0, f"--api.listen=127.0.0.1:{port}", *issuer_flags(server.url), f"--api.jwt.tls.ca={certificate}",
            "--api.jwt.refresh=200ms", "--api.jwt.rate=0") as node:
        node.ready()
        assert Api(port, old.token()).get("/v1/openapi.json").problem() == (503, "starting")
        server.publish(old.jwk(), secret.jwk())
        eventually("the keys have arrived", lambda: status_with(port, old.token()) == 200)
        assert status_with(port, new.token()) == status_with(port, secret.token()) == 401

        for response, error in (((500, b""), "status 500"), ((200, b"<html>"), "not valid JSON"), ((200, b"{}"), "no list"),
                                ((200, b" " * (2 << 20)), "1 MiB")):
            server.response = response
            check_says(node, {"jwks": error})
            assert status_with(port, old.token()) == 200
        becomes(lambda: metric(node, "goakt_api_jwks_keys"), 1)

        server.publish()
        eventually("the last key is withdrawn", lambda: status_with(port, old.token()) == 503)
        server.publish(new.jwk())
        eventually("the keys are replaced", lambda: status_with(port, new.token()) == 200)
        assert status_with(port, old.token()) == 401
        eventually("the finding has ended", lambda: "jwks" not in [one["check"] for one in findings(node)])
        server.close()
        eventually("the outage is noticed", lambda: metric(node, "goakt_api_jwks_failing") == 1)
        assert status_with(port, new.token()) == 200
        eventually("the node is ready", lambda: Api(port).get("/readyz").status == 200)
        node.stop()


def test_a_new_key_works_at_once_and_its_fetch_delays_nobody_else(folder):
    old, new = Key("old"), Key("new")
    with KeyServer(None) as server:
        server.publish(old.jwk())
        with serving(folder, *issuer_flags(server.url), "--api.jwt.refresh=1h") as (node, port):
            becomes(lambda: metric(node, "goakt_api_jwks_keys"), 1)
            assert status_with(port, new.token(iss="https://other.example")) == status_with(port, new.token(exp=1)) == 401
            assert server.requests == 1, "no key could make these tokens valid"
            server.publish(old.jwk(), new.jwk())
            server.may_respond.clear()
            first = Api(port, new.token("first")).send("GET", "/v1/openapi.json")
            becomes(lambda: server.requests, 2)
            later = [Api(port).send("GET", f"/v1/openapi.json?access_token={new.token(str(number))}") for number in range(20)]
            assert status_with(port, old.token()) == 200
            server.may_respond.set()
            assert {response_on(connection).status for connection in (first, *later)} == {200}
            node.stop()


@pytest.mark.slow
def test_an_unknown_key_hurries_the_next_fetch_but_cannot_flood_the_issuer(folder):
    certificate, private = make_loopback_certificate(folder, "login")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, private)
    old, new = Key("old"), Key("new")
    with KeyServer(tls) as server:
        server.publish(old.jwk())
        with serving(folder / "untrusting", *issuer_flags(server.url)) as (node, _):
            eventually("the certificate is refused", lambda: "its certificate is not trusted" in node.log())
        begin = time.monotonic()
        with serving(folder, *issuer_flags(server.url), f"--api.jwt.tls.ca={certificate}", "--api.jwt.refresh=1h") as (_, port):
            eventually("the keys have arrived", lambda: status_with(port, old.token()) == 200)
            server.publish(old.jwk(), new.jwk())
            assert status_with(port, new.token()) == 200
            forgeries = [Api(port, Key(str(number)).token()).send("GET", "/v1/openapi.json") for number in range(50)]
            assert {response_on(connection).status for connection in forgeries} == {401}
            # One fetch in five seconds; the rest is for retries on a slow machine.
            assert server.requests <= 2 + (time.monotonic() - begin) / 2


def test_streams_end_with_their_credentials(folder):
    issuer, other = Issuer(folder), Key("other")
    issuer.publish(issuer.key.jwk(), other.jwk())
    kept, revoked, operator = new_token(folder, "kept"), new_token(folder, "revoked"), new_token(folder, "ops", "operator")
    (admin_port,) = free_ports(1)
    with serving(folder, *issuer.flags, f"--admin.token-file={folder}/tokens", f"--admin.listen=127.0.0.1:{admin_port}",
                 "--log.level=debug") as (node, port), contextlib.ExitStack() as connections:
        def follow(token, at=port, path=f"/v1/grains/{ROOM}/events?access_token="):
            api, path = (Api(at), path + token) if at == port else (Api(at, token), path)
            connection = api.send("GET", path, None, {"Accept": "text/event-stream"})
            response = connections.enter_context(contextlib.closing(connection)).getresponse()
            return response.status == 200 and response

        def follow_briefly():
            return follow(issuer.token(exp=int(time.time()) + 3, **MEMBER))

        def rest_of(stream):
            text = b"".join(lines_of(stream)).decode()
            assert '"reason":"unauthenticated"' in text
            return text

        # A node that stands still can receive the token after its end.
        rest_of(eventually("a brief token is accepted", follow_briefly))

        user = issuer.token(**MEMBER)
        lasting = [follow(user), follow(kept)]
        ending = [follow(other.token(**MEMBER)), follow(revoked), follow(operator, admin_port, "/v1/state/events?follow")]
        issuer.publish(issuer.key.jwk())
        for name in ("revoked", "ops"):
            assert run_goaktd(f"--admin.token-file={folder}/tokens", "token", "revoke", name).returncode == 0
        node.ctl("config", "reload")
        assert Api(port, user).ask(ROOM, "api.Bump").status == 204
        for stream in lasting:
            assert any(b"api.Bump" in line for line in lines_of(stream))
        for stream in ending:
            assert "api.Bump" not in rest_of(stream)

        issuer.file.write_text("{", encoding="utf-8")
        assert "api.jwt.jwks" in node.try_ctl("config", "reload").stderr
        page = Api(port).get(f"/v1/openapi.json?access_token={user}")
        assert (page.status, page.headers["Cache-Control"]) == (200, "private")

        refusals = [Api(port).post(f"/v1/grains/{ROOM}/ask/api.Bump?access_token={user}", {}),
                    Api(port, user).get(f"/v1/openapi.json?access_token={user}"),
                    Api(port).get(f"/v1/openapi.json?access_token={user}x"), Api(port).get(f"/nothing?access_token={user}"),
                    Api(admin_port).get(f"/v1/state/events?access_token={user}")]
        assert [one.status for one in refusals] == [400, 400, 401, 404, 401]
        node.stop()
        written = node.log() + node.stderr() + "".join(one.body.decode() for one in refusals)
        assert not any(secret in written for secret in (user.split(".")[2], kept, revoked))


def test_each_caller_has_its_own_rate(folder):
    issuer, service = Issuer(folder), new_token(folder, "shop")
    config = folder / "rates.toml"
    config.write_text("[api]\nrate = 0\njwt.rate = 0\n", encoding="utf-8")
    with serving(folder, *issuer.flags, f"--admin.token-file={folder}/tokens", "-c", str(config)) as (node, port):
        config.write_text("[api]\nrate = 1\njwt.rate = 1\n", encoding="utf-8")
        node.ctl("config", "reload")

        def limited(token):
            responses = (Api(port, token()).get("/v1/openapi.json") for _ in range(100))
            return next(one for one in responses if one.status != 200)

        # Each of Alice's tokens is a new one.
        for token, setting in ((issuer.token, "api.jwt.rate"), (lambda: service, "api.rate")):
            response = limited(token)
            assert (response.problem(), response.headers["Retry-After"]) == ((429, "rate-limited"), "1")
            assert response.json()["hint"].startswith(setting)
        eventually("the log names both", lambda: {("alice", "api.jwt.rate"), ("token:shop", "api.rate")} == {
            (line["subject"], line["setting"]) for line in node.lines("a caller has reached its limit")})
        assert [status_with(port, issuer.token(f"user-{number}")) for number in range(10)] == [200] * 10


def test_one_user_cannot_take_the_streams_of_all(folder):
    issuer = Issuer(folder)
    with serving(folder, *issuer.flags, "--api.jwt.max-open=2") as (node, port), contextlib.ExitStack() as unread:
        alice, bob = (Api(port, issuer.token(name, **MEMBER)) for name in ("alice", "bob"))
        connections = [alice.send("GET", f"/v1/grains/{ROOM}/events") for _ in range(2)]
        streams = [connection.getresponse() for connection in connections]
        assert [stream.status for stream in streams] == [200, 200]
        assert alice.ask(ROOM, "api.Add").problem() == (429, "rate-limited")
        assert bob.ask(ROOM, "api.Add").status == 200
        streams[0].close()
        connections[0].close()

        # A stream that has ended counts until its client has read it.
        def open_sources():
            return bob.post("/v1/grains/fountain/f/ask/api.GetSources", {}).json()["open"]

        def end_unread():
            """Returns false if the node has sent all, because it was too slow to fill the kernel's buffers in time."""
            eventually("a place", lambda: alice.ask(ROOM, "api.Add").status == 200)
            connection = alice.send("POST", f"/v1/grains/fountain/f/ask/api.List?maxAge={next(ages)}s", {"count": 2**31 - 1, "padding": 4096})
            unread.enter_context(contextlib.closing(connection))
            response = unread.enter_context(connection.getresponse())
            invariant(response.status == 200 and response.readline(), response.status)
            eventually("the stream has ended", lambda: open_sources() == 0)
            return metric(node, "goakt_api_followers") == 2 and alice.ask(ROOM, "api.Add").status == 429

        ages = itertools.count(1)
        eventually("the stream keeps its place", end_unread)
        unread.close()
        eventually("the place is free again", lambda: alice.ask(ROOM, "api.Add").status == 200)


def test_pages_of_allowed_origins_can_call_with_a_token(folder):
    issuer, shop, evil = Issuer(folder), "https://shop.example", "https://shop.example.evil"
    config = folder / "node.toml"
    config.write_text(f'[api]\nallowed-origins = ["{shop}"]\n', encoding="utf-8")
    with serving(folder, *issuer.flags, f"--config={config}") as (node, port):
        def preflight(origin):
            return Api(port).request("OPTIONS", f"/v1/grains/{ROOM}/ask", None, {
                "Origin": origin, "Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "authorization,content-type"})

        def outcome(response):
            return response.status, response.headers["Access-Control-Allow-Origin"]

        allowed = preflight(shop)
        assert (outcome(allowed), outcome(preflight(evil))) == ((204, shop), (403, None))
        assert allowed.headers["Access-Control-Allow-Headers"] == "authorization,content-type"
        assert "POST" in allowed.headers["Access-Control-Allow-Methods"] and "Access-Control-Allow-Credentials" not in allowed.headers
        user = Api(port, issuer.token(**MEMBER))
        assert outcome(user.ask(ROOM, "api.Add", {"Origin": shop})) == (200, shop)
        assert outcome(user.ask(ROOM, "api.Add", {"Origin": evil})) == (200, None)
        assert outcome(user.request("GET", f"/v1/grains/{ROOM}/events?maxAge=1ms", None, {"Origin": shop})) == (200, shop)
        assert outcome(Api(port, "a.b.c").ask(ROOM, "api.Add", {"Origin": shop})) == (401, shop)
        too_large = {"Content-Length": str(2 << 20)}
        assert outcome(user.post(f"/v1/grains/{ROOM}/ask", b"", {**too_large, "Origin": shop})) == (413, shop)
        assert outcome(user.post(f"/v1/grains/{ROOM}/ask", b"", {**too_large, "Origin": evil})) == (413, None)
        assert outcome(user.ask(ROOM, "api.Add", {"Padding": "x" * 33000, "Origin": shop})) == (431, "*")

        config.write_text('[api]\nallowed-origins = ["*"]\n', encoding="utf-8")
        node.ctl("config", "reload")
        assert outcome(preflight(evil)) == (204, evil)


def test_no_request_makes_the_head_of_a_response_exceed_2_kib(folder):
    with serving(folder, "--api.allowed-origins=*") as (node, port):
        create_actor(node, {"name": "sink", "kind": "api.sink"})
        for size in (250, 1500, 1750, 1950, 5000):
            long, asked = "x" * size, {"Origin": "https://shop.example", "Access-Control-Request-Method": "POST", "X-Request-Id": "x" * 128}
            responses = [Api(port).request(method, "/livez", None, {**asked, name: long, **more})
                         for name in ("Origin", "Access-Control-Request-Headers", "X-Request-Id")
                         for method, more in (("OPTIONS", {}), ("GET", {}), ("POST", {"Content-Length": "invalid"}))]
            # The header Location repeats the reference.
            admin, schedule = UnixConnection(node), {"target": "sink", "ref": long, "inMs": 3_600_000, "type": "api.Add"}
            admin.request("POST", "/v1/schedules", json.dumps(schedule), {"Content-Type": "application/json"})
            for response in (*responses, response_on(admin)):
                fields = "".join(f"{name}: {value}\r\n" for name, value in response.headers.items())
                assert len(f"HTTP/1.1 400 Bad Request\r\n{fields}\r\n") <= 2048, fields
                assert response.status == 204 or "Content-Type" in response.headers


def test_mistakes_in_the_settings_are_refused(folder):
    issuer = Issuer(folder)
    (folder / "weak.json").write_text('{"keys": [{"kty": "oct", "k": "c2VjcmV0"}]}', encoding="utf-8")
    for flags, error in (([f"--api.jwt.jwks={issuer.file}"], "requires api.jwt.audience"),
                         (issuer_flags(folder / "missing"), "cannot read"),
                         (issuer_flags(folder / "weak.json"), "no usable signing key"),
                         (issuer_flags("http://login.example/keys"), "use https://"),
                         ([*issuer.flags, "--api.listen=0.0.0.0:4259"], "reachable from other machines"),
                         (["--api.allowed-origins=https://shop.example/"], "nor an origin")):
        result = run_goaktd(*flags, "config", "check")
        assert result.returncode == 78 and error in result.stderr, result.stderr
    certificate, key = make_loopback_certificate(folder, "node")
    accepted = run_goaktd(*issuer_flags("https://login.example/keys"), "--api.listen=0.0.0.0:4259", f"--admin.tls.cert={certificate}",
                          f"--admin.tls.key={key}", "config", "check")
    assert accepted.returncode == 0, accepted.stderr

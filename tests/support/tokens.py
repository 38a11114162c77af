"""Token files, and an issuer of JSON Web Tokens for end users and operators. PyJWT makes them, so they share no code with the node."""
import hashlib
import http.server
import json
import secrets
import threading
import time

import jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, rsa

NAME, AUDIENCE, ADMIN_AUDIENCE = "https://login.example", "shop", "goakt-admin"
CURVES = {"ES256": ec.SECP256R1, "ES384": ec.SECP384R1, "ES512": ec.SECP521R1}
EDWARDS_CURVES = {"Ed25519": ed25519.Ed25519PrivateKey, "Ed448": ed448.Ed448PrivateKey}
SERVICE_TOKEN = "token-of-a-service"


class Key:
    def __init__(self, kid, algorithm="ES256", bits=2048):
        self.kid, self.algorithm = kid, algorithm
        if algorithm in CURVES:
            self.private = ec.generate_private_key(CURVES[algorithm]())
        elif algorithm in EDWARDS_CURVES:
            self.private, self.algorithm = EDWARDS_CURVES[algorithm].generate(), "EdDSA"
        else:
            self.private = secrets.token_hex(32) if algorithm.startswith("HS") else rsa.generate_private_key(65537, bits)

    def jwk(self, **members):
        public = self.private if self.algorithm.startswith("HS") else self.private.public_key()
        text = jwt.algorithms.get_default_algorithms()[self.algorithm].to_jwk(public)
        return {**json.loads(text), "kid": self.kid, **members}

    def token(self, subject="alice", *, algorithm=None, header=None, **claims):
        """A claim or a member of the header that is None is left out."""
        def present(members):
            return {name: value for name, value in members.items() if value is not None}
        usual = {"iss": NAME, "aud": AUDIENCE, "sub": subject, "exp": int(time.time()) + 3600}
        return jwt.encode(present({**usual, **claims}), self.private, algorithm or self.algorithm,
                          present({"kid": self.kid, **(header or {})}))


def token_file_flag(file, tokens):
    """Writes a token file, and returns the flag that names it. `tokens` maps each ROLE:NAME to its token."""
    file.touch(mode=0o600)
    file.write_text("".join(f"{holder}:{hashlib.sha256(token.encode()).hexdigest()}\n" for holder, token in tokens.items()), encoding="ascii")
    return f"--admin.token-file={file}"


def service_flag(folder):
    """Returns the flag with which a node accepts SERVICE_TOKEN."""
    return token_file_flag(folder / "service.tokens", {"caller:service": SERVICE_TOKEN})


def issuer_flags(jwks):
    return [f"--api.jwt.issuer={NAME}", f"--api.jwt.audience={AUDIENCE}", f"--api.jwt.jwks={jwks}"]


def provider_flags(jwks, *rules):
    """For the admin API. By default, the group ops has the role operator, and the group dev the role viewer."""
    return ["--admin.jwt.roles=" + ",".join(rules or ["groups=ops:operator", "groups=dev:viewer"]), f"--admin.jwt.issuer={NAME}",
            f"--admin.jwt.jwks={jwks}", f"--admin.jwt.audience={ADMIN_AUDIENCE}"]


class Issuer:
    """Has its keys in a file. `token` signs with the first one."""

    def __init__(self, folder):
        self.key = Key("first")
        self.token = self.key.token
        self.file = folder / "jwks.json"
        self.flags = issuer_flags(self.file)
        self.publish(self.key.jwk())

    def publish(self, *jwks):
        self.file.write_text(json.dumps({"keys": jwks}), encoding="utf-8")


class KeyServer:
    """Serves `response`, a status and a body, over HTTPS, or over HTTP if `tls` is None. It holds its responses while `may_respond` is clear."""

    def __init__(self, tls, path="/keys?v=1"):
        self.may_respond = threading.Event()
        self.may_respond.set()
        self.response = (503, b"")
        self.requests = 0
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                status, body = owner.response if self.path == path else (404, b"")
                owner.requests += 1
                owner.may_respond.wait()
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            self.server.socket = tls.wrap_socket(self.server.socket, server_side=True, do_handshake_on_connect=False)
        self.server.handle_error = lambda *_: None
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server.server_port}{path}"

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever, args=[0.05], daemon=True).start()
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.server.shutdown()
        self.server.server_close()

    def publish(self, *jwks):
        self.response = (200, json.dumps({"keys": jwks}).encode())

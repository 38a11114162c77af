"""The keys and tokens of a NATS server that authenticates users by credentials files, as the program nsc makes them."""
import base64
import binascii
import json

from support.certificates import openssl

# The first byte of a key.
ROLES = {"operator": 14 << 3, "account": 0, "user": 20 << 3}
SEED = 18 << 3


def key_text(data):
    return base64.b32encode(data + binascii.crc_hqx(data, 0).to_bytes(2, "little")).decode().rstrip("=")


def token_part(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Key:
    """A new Ed25519 key in the file `path`."""

    def __init__(self, path, role):
        self.path, self.role = path, role
        openssl("genpkey", "-algorithm", "ed25519", "-out", path)
        private, public = (openssl("pkey", "-in", path, "-outform", "DER", *more)[-32:] for more in ([], ["-pubout"]))
        self.public = key_text(bytes([ROLES[role]]) + public)
        self.seed = key_text((SEED << 8 | ROLES[role] << 3).to_bytes(2, "big") + private)

    def token_for(self, subject):
        """Returns a JWT without limits."""
        limits = {"subs": -1, "data": -1, "payload": -1}
        claims = {"iss": self.public, "sub": subject.public, "iat": 1,
                  "nats": {"type": subject.role, "version": 2, **limits, "limits": {**limits, "conn": -1}}}
        text = ".".join(token_part(json.dumps(part).encode()) for part in ({"typ": "JWT", "alg": "ed25519-nkey"}, claims))
        unsigned = self.path.with_suffix(".unsigned")
        unsigned.write_text(text, encoding="ascii")
        return text + "." + token_part(openssl("pkeyutl", "-sign", "-rawin", "-inkey", self.path, "-in", unsigned))


def server_settings(operator, account):
    return (f'operator: "{operator.token_for(operator)}"\nresolver: MEMORY\n'
            f'resolver_preload: {{ {account.public}: "{operator.token_for(account)}" }}\n')


def credentials(account, user):
    return "".join(f"-----BEGIN {title}-----\n{text}\n------END {title}------\n\n"
                   for title, text in (("NATS USER JWT", account.token_for(user)), ("USER NKEY SEED", user.seed)))

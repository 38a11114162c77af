#!/usr/bin/env python3
"""Stands in for an identity provider: sign.py JWKS_FILE USER ROOM... prints a token that is valid for a day.

It creates the file, with a new key, if it does not exist.
"""
import base64
import hmac
import json
import pathlib
import secrets
import sys
import time


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


keys, user, *rooms = pathlib.Path(sys.argv[1]), *sys.argv[2:]
if not keys.exists():
    keys.touch(mode=0o600)
    keys.write_text(json.dumps({"keys": [{"kty": "oct", "alg": "HS256", "k": encode(secrets.token_bytes(32))}]}))
key = base64.urlsafe_b64decode(json.loads(keys.read_text())["keys"][0]["k"] + "=")
claims = {"iss": "chat-demo", "aud": "chat", "sub": user, "rooms": rooms, "exp": int(time.time()) + 24 * 3600}
signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "HS256", "typ": "JWT"}, claims))
print(signed + "." + encode(hmac.digest(key, signed.encode(), "sha256")))

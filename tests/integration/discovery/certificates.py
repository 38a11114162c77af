"""Certificates for the servers of the tests."""
import subprocess


def make(folder, name):
    """Writes a certificate for 127.0.0.1, which is its own authority, and its key. Returns both paths."""
    certificate, key = f"{folder}/{name}.pem", f"{folder}/{name}.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate,
                    "-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    return certificate, key

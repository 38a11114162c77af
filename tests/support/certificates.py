"""Certificates and keys, in the files NAME.pem and NAME.key of a folder."""
import subprocess
import time

from support.waiting import DEADLINE

# An RSA key would take longer to generate than most tests take to run.
NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")


def openssl(*words, folder=None):
    result = subprocess.run(["openssl", *words], cwd=folder, capture_output=True, timeout=DEADLINE, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


def make_certificate(folder, name, *options):
    """Makes a certificate that is its own authority. Returns the paths of the certificate and of its key."""
    certificate, key = folder / f"{name}.pem", folder / f"{name}.key"
    openssl("req", "-x509", *NEW_KEY, "-days", "30", "-subj", f"/CN={name}", "-keyout", key, "-out", certificate, *options)
    return certificate, key


def make_loopback_certificate(folder, name):
    """Like make_certificate(), for clients that verify the address 127.0.0.1 or ::1."""
    return make_certificate(folder, name, "-addext", "subjectAltName=IP:127.0.0.1,IP:::1")


def make_authority(folder):
    make_certificate(folder, "ca")


def issue_certificate(folder, name):
    """Makes a certificate that is signed by the authority of the folder."""
    openssl("req", *NEW_KEY, "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.csr", folder=folder)
    openssl("x509", "-req", "-in", f"{name}.csr", "-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", "-days", "30",
            "-out", f"{name}.pem", folder=folder)


def reissue_until(folder, name, expiry):
    """Replaces a certificate of issue_certificate() by one that expires at that Unix time. `openssl x509` counts only days."""
    (folder / "issued").write_text("", encoding="ascii")
    (folder / "ca.cnf").write_text("[ca]\ndatabase = issued\nserial = ca.srl\npolicy = names\n[names]\ncommonName = supplied\n", encoding="ascii")
    openssl("ca", "-batch", "-notext", "-config", "ca.cnf", "-name", "ca", "-cert", "ca.pem", "-keyfile", "ca.key", "-md", "sha256",
            "-outdir", ".", "-enddate", time.strftime("%y%m%d%H%M%SZ", time.gmtime(expiry)),
            "-in", f"{name}.csr", "-out", f"{name}.pem", folder=folder)


def tls_flags(folder, name, authority="ca"):
    return [f"--tls.cert={folder}/{name}.pem", f"--tls.key={folder}/{name}.key", f"--tls.ca={folder}/{authority}.pem"]

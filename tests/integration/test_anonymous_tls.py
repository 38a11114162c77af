"""A server without a certificate is refused, even if the system's configuration of OpenSSL permits anonymous ciphers."""
import concurrent.futures
import contextlib
import socket
import ssl

import pytest

from support.node import Node, run_goaktd
from support.waiting import DEADLINE

LAX_CONFIGURATION = """
openssl_conf = start
[start]
ssl_conf = ssl
[ssl]
system_default = defaults
[defaults]
CipherString = ALL:@SECLEVEL=0
"""


@contextlib.contextmanager
def anonymous_server():
    """Yields its address, and expects that the first client offers no anonymous cipher."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    context.set_ciphers("aNULL:@SECLEVEL=0")
    with socket.create_server(("127.0.0.1", 0)) as listener, concurrent.futures.ThreadPoolExecutor() as threads:
        listener.settimeout(DEADLINE)
        handshake = threads.submit(lambda: context.wrap_socket(listener.accept()[0], server_side=True).close())
        yield f"127.0.0.1:{listener.getsockname()[1]}"
        with pytest.raises(ssl.SSLError, match="NO_SHARED_CIPHER"):
            handshake.result()


def test_neither_goaktctl_nor_a_node_accepts_an_anonymous_server(folder):
    (folder / "openssl.cnf").write_text(LAX_CONFIGURATION, encoding="ascii")
    for words in ("init", "ca"), ("issue", "node", "--ca", "ca", "--role", "node"):
        assert run_goaktd("tls", *words, cwd=folder).returncode == 0
    with Node(folder, "--tls.dir=node", "--remoting.enabled=true", "--remoting.port=0",
              environment={"OPENSSL_CONF": str(folder / "openssl.cnf")}) as node:
        node.ready()
        with anonymous_server() as address:
            node.ctl("--endpoint", f"https://{address}", "--cacert", f"{folder}/ca/ca.crt", "--retries=0", "ls", code=6)
        with anonymous_server() as address:
            node.try_ctl("node", "ping", address, "--count=1", "--timeout=1s", "--retries=0")

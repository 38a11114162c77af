"""A real NATS server."""
import json
import socket

from support.ports import free_ports, listens
from support.server import Server, requires


class Nats(Server):
    """With a password, the server accepts only the user `goakt`."""

    def __init__(self, folder, *flags, password=None):
        requires("nats-server", "apt-get install nats-server")
        [self.port] = free_ports(1)
        self.url = f"nats://127.0.0.1:{self.port}"
        user = ["--user", "goakt", "--pass", password] if password else []
        super().__init__(["nats-server", "--addr", "127.0.0.1", "--port", str(self.port), *user, *flags], folder / "nats.log")

    def is_ready(self):
        return listens(self.port)

    def request(self, subject):
        with socket.create_connection(("127.0.0.1", self.port), 20) as connection:
            connection.sendall(f"CONNECT {{}}\r\nSUB reply 1\r\nPUB {subject} reply 0\r\n\r\n".encode())
            return next((json.loads(line) for line in connection.makefile() if line.startswith("{")), None)

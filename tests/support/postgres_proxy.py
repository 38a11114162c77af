"""A TCP proxy in front of PostgreSQL that delays or loses responses, or refuses connections. It does not work with TLS."""
import contextlib
import socket
import threading
import time

from support.postgres import url_of

# The message ReadyForQuery, which follows the commit.
END_OF_RESPONSE = b"Z\0\0\0\5I"


def chunks(connection):
    with contextlib.suppress(OSError):
        while chunk := connection.recv(65536):
            yield chunk


def shut_down(*connections):
    for connection in connections:
        with contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_RDWR)


class PostgresProxy:
    def __init__(self, database, delays=()):
        """`delays` are the seconds by which the first responses of each connection are late."""
        self.delays = delays
        self.server = database.address, database.port
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.url = url_of(self)
        self.lock, self.is_open = threading.Lock(), threading.Event()
        self.is_open.set()
        self.marker, self.hangs_up, self.lost = None, False, 0
        self.clients, self.refuses = set(), False
        self.response_bytes = 0

    def __enter__(self):
        threading.Thread(target=self.accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        shut_down(self.listener)
        self.listener.close()

    @contextlib.contextmanager
    def holding_responses(self):
        self.is_open.clear()
        try:
            yield
        finally:
            self.is_open.set()

    @contextlib.contextmanager
    def refusing(self):
        """Closes all connections, and new ones at once."""
        with self.lock:
            self.refuses = True
            shut_down(*self.clients)
        try:
            yield
        finally:
            self.refuses = False

    def lose_response(self, marker, hangs_up):
        """Discards the response to the next request with these bytes, and then closes the connection or stays silent."""
        self.hangs_up, self.marker = hangs_up, marker

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=(self.listener.accept()[0],), daemon=True).start()

    def serve(self, client):
        with self.lock:
            if self.refuses:
                client.close()
                return
            self.clients.add(client)
        with contextlib.suppress(OSError), client, socket.create_connection(self.server) as server:
            for connection in (client, server):
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            loses = threading.Event()
            requests = threading.Thread(target=self.forward_requests, args=(client, server, loses), daemon=True)
            requests.start()
            with contextlib.suppress(OSError):
                self.forward_responses(server, client, loses)
            shut_down(client, server)
            requests.join()

    def forward_requests(self, client, server, loses):
        previous = b""
        with contextlib.suppress(OSError):
            for chunk in chunks(client):
                with self.lock:
                    if self.marker and self.marker in previous + chunk:
                        self.marker = None
                        self.lost += 1
                        loses.set()
                server.sendall(chunk)
                previous = chunk
            server.shutdown(socket.SHUT_WR)

    def forward_responses(self, server, client, loses):
        discarded, delays = b"", list(self.delays)
        for chunk in chunks(server):
            with self.lock:
                self.response_bytes += len(chunk)
            if delays:
                time.sleep(delays.pop(0))
            self.is_open.wait()
            if not loses.is_set():
                client.sendall(chunk)
            elif (discarded := discarded + chunk).endswith(END_OF_RESPONSE) and self.hangs_up:
                return

"""An HTTP client for many calls at once. http.client would need a thread for each, and more time than the nodes."""
import asyncio
import json
import re
import socket

from support.admin import NO_RESPONSE, NOT_SENT


class Connections:
    """A pool of connections to one port on loopback. With Host.socket as `new_socket`, it is the loopback of that host."""

    def __init__(self, port, new_socket=socket.socket):
        self.port, self.new_socket, self.idle = port, new_socket, []

    async def take(self):
        while self.idle:
            reader, writer = self.idle.pop()
            if not reader.at_eof():
                return reader, writer
            writer.close()
        # asyncio would turn off Nagle's algorithm only for a socket that names its protocol.
        new = self.new_socket()
        new.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        new.setblocking(False)
        try:
            await asyncio.get_running_loop().sock_connect(new, ("127.0.0.1", self.port))
        except BaseException:
            new.close()
            raise
        return await asyncio.open_connection(sock=new)

    async def get(self, path):
        return await self.request("GET", path, {}, b"")

    async def post(self, path, headers, body):
        return await self.request("POST", path, headers, body)

    async def request(self, method, path, headers, body):
        """Returns the status and the document of the response. Never repeats the request."""
        try:
            reader, writer = await self.take()
        except ConnectionError:
            return NOT_SENT, None
        lines = (f"{name}: {value}\r\n" for name, value in {"Host": "localhost", "Content-Length": len(body), **headers}.items())
        writer.write(f"{method} {path} HTTP/1.1\r\n{''.join(lines)}\r\n".encode() + body)
        is_reusable = False
        try:
            head = (await reader.readuntil(b"\r\n\r\n")).decode().lower()
            length = re.search(r"content-length: (\d+)", head)
            text = await reader.readexactly(int(length[1]) if length else 0)
            is_reusable = "connection: close" not in head
        except (ConnectionError, asyncio.IncompleteReadError):
            return NO_RESPONSE, None
        finally:
            if is_reusable:
                self.idle.append((reader, writer))
            else:
                writer.transport.abort()
        return int(head.split()[1]), json.loads(text) if text else None

    def close(self):
        for _, writer in self.idle:
            writer.close()

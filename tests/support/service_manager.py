"""The socket of systemd."""
import contextlib
import select
import socket
import threading

from support.waiting import eventually


class ServiceManager:
    """Receives the notifications for the service manager at $NOTIFY_SOCKET."""

    def __init__(self, folder):
        self.path = f"{folder}/notify"
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind(self.path)
        self.socket.settimeout(0.1)
        self.heard = []
        self.reading = threading.Lock()
        threading.Thread(target=self.keep_reading, daemon=True).start()

    def keep_reading(self):
        """Reads at all times, as systemd does, because sd_notify() waits while the socket is full."""
        waiter = select.poll()
        waiter.register(self.socket, select.POLLIN)
        while waiter.poll():
            with self.reading, contextlib.suppress(socket.timeout):
                self.heard.append(self.socket.recv(4096).decode())

    def listen(self):
        with self.reading, contextlib.suppress(socket.timeout):
            while True:
                self.heard.append(self.socket.recv(4096).decode())

    def hear(self, text, begin=0, times=1):
        """Waits for that many datagrams with a text, and returns the index of the last one."""
        def look():
            self.listen()
            found = [i for i in range(begin, len(self.heard)) if text in self.heard[i]]
            return found[:times] if len(found) >= times else None
        return eventually(f"{text} {times} times", look)[-1]

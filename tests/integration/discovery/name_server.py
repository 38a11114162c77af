"""A real dnsmasq. Needs root, because resolvers use port 53 only."""
import ctypes
import pathlib
import random
import subprocess

CLONE_NEWNS, MS_BIND, MS_REC, MS_PRIVATE = 0x20000, 0x1000, 0x4000, 0x40000


class NameServer:
    """Has an SRV record for each gossip port."""
    SERVICE = "_goakt._tcp.orders.test"

    def __init__(self, folder):
        self.address = f"127.53.{random.randrange(256)}.{random.randrange(1, 255)}"
        self.settings = pathlib.Path(folder) / "resolv.conf"
        self.settings.write_text(f"nameserver {self.address}\n", encoding="ascii")
        self.ports = set()
        self.process = None

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        self.process = subprocess.Popen(
            ["dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--bind-interfaces", "--local=/test/",
             f"--listen-address={self.address}", "--host-record=node.orders.test,127.0.0.1",
             *(f"--srv-host={self.SERVICE},node.orders.test,{port}" for port in self.ports)], stderr=subprocess.DEVNULL)

    def stop(self):
        self.process.kill()
        self.process.wait()

    def serve(self, ports):
        self.stop()
        self.ports = ports
        self.start()

    def add(self, port):
        self.serve(self.ports | {port})

    def remove(self, port):
        self.serve(self.ports - {port})

    def use(self):
        """Lets the calling process, and no other one, use this server."""
        libc = ctypes.CDLL(None, use_errno=True)
        if (libc.unshare(CLONE_NEWNS) or libc.mount(None, b"/", None, MS_REC | MS_PRIVATE, None)
                or libc.mount(bytes(self.settings), b"/etc/resolv.conf", None, MS_BIND, None)):
            raise OSError(ctypes.get_errno(), "cannot replace /etc/resolv.conf")

"""A real dnsmasq. Needs root, because resolvers use port 53 only."""
import pathlib
import random
import subprocess

import mounts
from run import requires


class NameServer:
    """Has an SRV record for each gossip port."""
    SERVICE = "_goakt._tcp.orders.test"

    def __init__(self, folder, *flags):
        requires("dnsmasq", "apt-get install dnsmasq-base")
        self.flags = flags
        self.address = f"127.53.{random.randrange(256)}.{random.randrange(1, 255)}"
        self.settings = pathlib.Path(folder) / "resolv.conf"
        self.settings.write_text(f"nameserver {self.address}\n", encoding="ascii")
        # A process with this preexec_fn uses this server.
        self.use = mounts.replacing("/etc/resolv.conf", self.settings)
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
             f"--listen-address={self.address}", "--host-record=node.orders.test,127.0.0.1", *self.flags,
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

"""A real dnsmasq. It requires root, because resolvers use port 53 only."""
from support import mounts
from support.ports import free_ports
from support.server import Server, requires


class NameServer(Server):
    """Has an SRV record for each gossip port."""
    SERVICE = "_goakt._tcp.orders.test"

    def __init__(self, folder, *flags):
        requires("dnsmasq", "apt-get install dnsmasq-base")
        # The reserved number makes the address unique among the running tests.
        self.address = "127.53.%d.%d" % divmod(*free_ports(1), 256)
        settings = folder / "resolv.conf"
        settings.write_text(f"nameserver {self.address}\n", encoding="ascii")
        # A process with this preexec_fn uses this server.
        self.use = mounts.replacing("/etc/resolv.conf", settings)
        self.ports = set()
        self.records = folder / "dnsmasq.conf"
        self.records.touch()
        super().__init__(["dnsmasq", "--no-daemon", f"--conf-file={self.records}", "--no-resolv", "--no-hosts", "--bind-interfaces",
                          "--local=/test/", f"--listen-address={self.address}", "--host-record=node.orders.test,127.0.0.1", *flags],
                         folder / "dnsmasq.log")

    def start(self):
        self.log.unlink(missing_ok=True)
        super().start()

    def is_ready(self):
        return b"started, version" in self.log.read_bytes()

    def serve(self, ports):
        self.stop()
        self.ports = ports
        self.records.write_text("".join(f"srv-host={self.SERVICE},node.orders.test,{port}\n" for port in ports), encoding="ascii")
        self.start()
        self.wait_until_ready()

"""A real avahi-daemon on a network of its own, which requires root."""
import contextlib
import os
import subprocess

from support import mounts
from support.network import Network
from support.server import requires
from support.waiting import DEADLINE, eventually

BUS_SETTINGS = """<busconfig><listen>{}</listen><policy context="default">
<allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>"""


class Avahi(contextlib.ExitStack):
    """Has two hosts: `local` for the nodes, and `remote`."""

    def __init__(self, folder):
        super().__init__()
        for program in ("avahi-daemon", "avahi-browse", "dbus-daemon"):
            requires(program, "apt-get install avahi-daemon avahi-utils dbus-daemon")
        self.folder = folder / "avahi"
        self.folder.mkdir()
        self.replace_run_folder = mounts.replacing("/run", self.folder)
        bus = f"unix:path={self.folder}/bus"
        self.environment = {**os.environ, "DBUS_SYSTEM_BUS_ADDRESS": bus}
        (self.folder / "bus.conf").write_text(BUS_SETTINGS.format(bus), encoding="ascii")
        (self.folder / "avahi.conf").write_text("[server]\nhost-name=other\nuse-ipv6=no\nallow-interfaces=eth0\n", encoding="ascii")
        self.local, self.remote = self.enter_context(Network(2)).hosts

    def spawn(self, *command, **options):
        with open(self.folder / f"{command[0]}.log", "ab") as log:
            process = self.enter_context(subprocess.Popen(command, cwd=self.folder, env=self.environment, stderr=log, **options))
        self.callback(process.kill)

    def start(self, host):
        self.spawn("dbus-daemon", "--config-file=bus.conf")
        eventually("D-Bus is ready", (self.folder / "bus").exists)
        self.spawn("avahi-daemon", f"--file={self.folder}/avahi.conf", "--no-drop-root", "--no-chroot", "--no-rlimits",
                   preexec_fn=lambda: (host.enter(), self.replace_run_folder()))
        eventually("avahi is ready", lambda: self.browse().returncode == 0)

    def browse(self):
        return subprocess.run(["avahi-browse", "--all", "--resolve", "--terminate", "--parsable"], env=self.environment,
                              capture_output=True, text=True, timeout=DEADLINE, check=False)

    def services(self):
        """Returns the texts of the nodes that avahi finds, by HOST:PORT."""
        result = self.browse()
        result.check_returncode()
        rows = (line.split(";") for line in result.stdout.splitlines() if line.startswith("="))
        return {f"{host}:{port}": set(texts.replace('"', "").split())
                for *_, kind, _, _, host, port, texts in rows if kind == "_goakt._tcp"}

    def add(self, port, ip, system="orders"):
        """Publishes a node."""
        self.spawn("avahi-publish", "--address", "--no-reverse", f"host-{port}.local", ip)
        self.spawn("avahi-publish", "--service", f"--host=host-{port}.local", f"node-{port}", "_goakt._tcp", str(port),
                   f"cluster={system}")
        eventually("avahi publishes the node", lambda: f"{ip}:{port}" in self.services())

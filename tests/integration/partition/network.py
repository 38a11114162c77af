"""Hosts with network stacks of their own (Linux network namespaces) on a virtual switch, from which each can be unplugged."""
import ctypes
import os
import shutil
import subprocess

CLONE_NEWUSER = 0x10000000
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


class Unavailable(Exception):
    """This machine does not allow network namespaces."""


def call(function, *arguments):
    if function(*arguments) != 0:
        error = ctypes.get_errno()
        raise Unavailable(f"{function.__name__}: {os.strerror(error)}")


def ip(*words):
    result = subprocess.run(["ip", *words], capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise Unavailable(f"ip {' '.join(words)}: {result.stderr.strip()}")


def current_namespace():
    return os.open("/proc/self/ns/net", os.O_RDONLY | os.O_CLOEXEC)


class Host:
    """Its namespace exists until the last process in it has ended."""

    def __init__(self, network, number):
        self.address = f"10.7.0.{number}"
        self.port = f"port{number}"
        call(LIBC.unshare, CLONE_NEWNET)
        self.namespace = current_namespace()
        call(LIBC.setns, network.namespace, CLONE_NEWNET)
        ip("link", "add", self.port, "type", "veth", "peer", "name", "eth0", "netns", f"/proc/{os.getpid()}/fd/{self.namespace}")
        ip("link", "set", self.port, "up")
        self.plug_in()
        self.enter()
        ip("link", "set", "lo", "up")
        ip("address", "add", f"{self.address}/24", "dev", "eth0")
        ip("link", "set", "eth0", "up")
        call(LIBC.setns, network.namespace, CLONE_NEWNET)

    def enter(self):
        """Moves the calling process to this host: a preexec_fn of subprocess."""
        call(LIBC.setns, self.namespace, CLONE_NEWNET)

    def unplug(self):
        """Packets from and to this host disappear silently."""
        ip("link", "set", self.port, "nomaster")

    def set_isolated(self, is_isolated):
        """Packets between isolated hosts disappear silently. They still reach all other hosts."""
        ip("link", "set", self.port, "type", "bridge_slave", "isolated", "on" if is_isolated else "off")

    def plug_in(self):
        ip("link", "set", self.port, "master", "switch")


class Network:
    """Moves the calling process, which must have one thread, to a namespace of its own."""

    def __init__(self, size):
        if shutil.which("ip") is None:
            raise Unavailable("there is no ip (Debian: iproute2)")
        user = os.geteuid()
        call(LIBC.unshare, CLONE_NEWNET | (CLONE_NEWUSER if user != 0 else 0))
        if user != 0:
            with open("/proc/self/uid_map", "w", encoding="ascii") as file:
                file.write(f"0 {user} 1")
        self.namespace = current_namespace()
        ip("link", "add", "switch", "type", "bridge")
        ip("link", "set", "switch", "up")
        self.hosts = [Host(self, number) for number in range(1, size + 1)]

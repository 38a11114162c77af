"""Ports on loopback that no other test uses at the same time."""
import contextlib
import errno
import itertools
import random
import socket

# Closed at the end of each test.
RESERVATIONS = contextlib.ExitStack()


def reserve_port(port):
    """Returns whether the port is free for UDP and TCP, and no running test has reserved it.

    A node may bind its port long after this call, or again after a restart. So a socket in the abstract namespace, which all
    test processes share, reserves the number until the test ends.
    """
    try:
        RESERVATIONS.enter_context(socket.socket(socket.AF_UNIX)).bind(f"\0goakt-test-port-{port}")
        for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
            with socket.socket(socket.AF_INET, kind) as probe:
                probe.bind(("127.0.0.1", port))
    except OSError as error:
        if error.errno != errno.EADDRINUSE:
            raise
        return False
    return True


def free_ports(count):
    """Reserves ports below the range from which the kernel chooses ports."""
    ports = range(20000, 32000)
    return list(itertools.islice(filter(reserve_port, random.sample(ports, len(ports))), count))


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def host_port(host, port):
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"

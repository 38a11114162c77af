"""A script may retry a write after exit code 6, because it has not been applied. After 7, it may have been."""
import contextlib
import signal
import socket
import subprocess
import threading

import pytest

from support import build
from support.actors import actors_of
from support.certificates import make_loopback_certificate
from support.cluster import CRASH_DETECTION, Cluster, rows, three_nodes
from support.network import Network
from support.node import Node
from support.waiting import DEADLINE, eventually

NOT_APPLIED, OUTCOME_UNKNOWN = 6, 7


@contextlib.contextmanager
def proxy_that_ends_after(node, responses):
    """Yields an endpoint that passes on this many responses of the node, drops the next one, and then refuses connections."""
    def relay(source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                sink.sendall(data)

    def serve():
        left = responses
        while left >= 0:
            with listener.accept()[0] as client, socket.socket(socket.AF_UNIX) as server:
                server.connect(f"{node.folder}/admin.sock")
                threading.Thread(target=relay, args=(client, server), daemon=True).start()
                while (data := server.recv(65536)) and (left := left - data.startswith(b"HTTP/")) >= 0:
                    client.sendall(data)
                if left < 0:
                    listener.close()
                client.shutdown(socket.SHUT_RDWR)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        endpoint = f"http://127.0.0.1:{listener.getsockname()[1]}"
        threading.Thread(target=serve, daemon=True).start()
        yield endpoint


def test_a_write_whose_response_is_lost_has_an_unknown_outcome_although_its_retries_are_refused(folder):
    with Node(folder, "--demo.kinds=true") as node:
        node.ready()
        with proxy_that_ends_after(node, 0) as endpoint:
            assert "may have been executed" in node.ctl("spawn", "a", "--kind", "demo.counter", "--endpoint", endpoint, code=OUTCOME_UNKNOWN)
            node.ctl("spawn", "b", "--kind", "demo.counter", "--endpoint", endpoint, code=NOT_APPLIED)
        assert actors_of(node) == ["a"]


@pytest.mark.privileged
def test_a_write_that_the_node_refuses_on_its_socket_is_not_sent_to_the_default_port(folder):
    """The node refuses because it waits for a second member. Its port has TLS, so a request without it would seem to be lost."""
    certificate, key = make_loopback_certificate(folder, "admin")
    path = folder / "goaktd/admin.sock"
    path.parent.mkdir(mode=0o700)
    with Network(1) as network, Node(
            folder, "--cluster.enabled=true", "--cluster.minimum-peers-quorum=2", "--cluster.bootstrap-timeout=5m",
            "--admin.listen=127.0.0.1:4258", f"--admin.tls.cert={certificate}", f"--admin.tls.key={key}", f"--admin.socket={path}",
            admin_flags=False, environment={"GOAKTCTL_ENDPOINTS": f"unix://{path}"}, preexec_fn=network.hosts[0].enter) as node:
        eventually("the node waits", lambda: "other members" in (health := node.try_ctl("health")).stdout + health.stderr)
        for words in (("spawn", "a", "--kind", "demo.counter"), ("ask", "a", "--int", "1")):
            result = subprocess.run([build.goaktctl(), *words, "--retries=1"], env={"XDG_RUNTIME_DIR": str(folder), "HOME": str(folder)},
                                    preexec_fn=network.hosts[0].enter, capture_output=True, text=True, timeout=DEADLINE, check=False)
            assert (result.returncode, "4258" in result.stderr) == (NOT_APPLIED, False), result.stderr


def test_an_operation_that_cannot_be_followed_has_an_unknown_outcome(folder):
    with Node(folder, f"--plugins.load={build.plugin('durable_plugin')}", f"--state.sqlite.path={folder}/state.db") as node:
        node.ready()
        node.ctl("schedule", "create", "GoAktGrain.durable.counter/a", "--in", "1ms", "--type", "durable.Add", "--json", '{"then": "reject"}')
        (letter,) = eventually("the dead letter", lambda: rows(node, "deadletter", "list")[0])
        (folder / "hold-rejections").touch()
        with proxy_that_ends_after(node, 1) as endpoint:
            node.ctl("deadletter", "replay", letter["id"], "--node", "self", "--endpoint", endpoint, code=OUTCOME_UNKNOWN)
        assert [one["type"] for one in rows(node, "op", "list")[0]] == ["deadletter.replay"]
        (folder / "hold-rejections").unlink()


@pytest.mark.slow
def test_a_write_for_another_member_is_not_applied_only_if_it_was_not_forwarded(folder):
    cluster = Cluster(folder, 3, "--demo.kinds=true", "--remoting.insecure=true")
    with three_nodes(cluster) as (first, _, third):
        spawn = ("spawn", "a", "--kind", "demo.counter", "--node", cluster.id(2))
        third.send(signal.SIGSTOP)
        first.ctl(*spawn, "--timeout", "300ms", "--retries", "0", code=OUTCOME_UNKNOWN)
        third.kill()
        eventually("the member has failed", lambda: rows(first, "members", "--state", "failed")[0], CRASH_DETECTION)
        first.ctl(*spawn, code=NOT_APPLIED)

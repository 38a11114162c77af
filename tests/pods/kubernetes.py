"""A Kubernetes in which real pods run, and the faults that it can have. kubernetes.sh starts its servers."""
import contextlib
import functools
import os
import pathlib
import signal
import ssl
import subprocess

import pytest

from support import build
from support.api import Api
from support.network import Namespace
from support.node import Client
from support.processes import LIBC, call, end_with_parent
from support.server import Server, requires
from support.waiting import DEADLINE

HERE = pathlib.Path(__file__).parent
NAMESPACE = "shop"
# The time for which Helm and kubectl may wait for pods.
ROLLOUT = 6 * DEADLINE


def find_process(cgroup):
    """Returns the id, as this process sees it, of the process 1 of a namespace whose cgroup has this text, or None."""
    for path in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if cgroup in (path / "cgroup").read_text() and "\t1\nNSpgid" in (path / "status").read_text():
                return int(path.name)
    return None


class Machine(Namespace):
    """The network of Kubernetes' only machine. From there, pods and Services can be reached, and they reach its servers."""
    address = "10.88.0.1"

    def __init__(self, pid):
        def join():
            with open(f"/proc/{pid}/ns/net", "rb") as namespace:
                call(LIBC.setns, namespace.fileno(), 0)
            end_with_parent(signal.SIGKILL)
        super().__init__(join)


class Pod(Client):
    """A pod as it was when it was listed. Requests go through the socket of its node, which costs far less than `kubectl exec`."""

    def __init__(self, document, home):
        status = document["status"]
        self.name, self.uid, self.address = document["metadata"]["name"], document["metadata"]["uid"], status.get("podIP")
        container = status.get("containerStatuses", [{}])[0]
        self.container_id = container.get("containerID", "").removeprefix("containerd://")
        self.is_ready = container.get("ready", False) and "deletionTimestamp" not in document["metadata"]
        # How its node has last ended, or None.
        self.end = container.get("state", {}).get("terminated") or container.get("lastState", {}).get("terminated")
        self.home = home

    @functools.cached_property
    def pid(self):
        return self.container_id and find_process(self.container_id)

    @property
    def folder(self):
        return f"/proc/{self.pid}/root/run/goaktd"

    @property
    def environment(self):
        return {"HOME": self.home, "GOAKTCTL_ENDPOINTS": f"unix://{self.folder}/admin.sock"}

    def send(self, number):
        os.kill(self.pid, number)


class Kubernetes(Server):
    """Has the images of image.sh. Its commands run in the folder of the test, and in the network of its machine."""
    START_DEADLINE = 5 * DEADLINE

    def __init__(self, folder):
        trial = subprocess.run([HERE / "confined.sh", "true"], capture_output=True, text=True, check=False)
        if trial.returncode == 77:
            pytest.skip(trial.stderr.splitlines()[-1])
        for program in ("containerd", "kubelet", "kubectl", "helm"):
            requires(program, "`scripts/test pods` installs it")
        self.folder, self.home, self.machine = folder, folder / "kubernetes", None
        self.home.mkdir()
        self.environment = {"PATH": f"{build.goaktctl().parent}:{os.environ['PATH']}", "HOME": folder, "KUBECONFIG": self.home / "kubeconfig"}
        images = [build.built(f"images/{name}.tar") for name in ("sandbox", "application")]
        super().__init__([HERE / "confined.sh", HERE / "kubernetes.sh", *images], folder / "kubernetes.log", cwd=self.home,
                         preexec_fn=lambda: end_with_parent(signal.SIGTERM))

    def __enter__(self):
        try:
            super().__enter__()
            self.machine = Machine(find_process(f"/goakt-pods.{self.process.pid}\n"))
            self.run(f"kubectl config set-context --current --namespace {NAMESPACE}")
        except BaseException:
            self.stop()
            raise
        return self

    def is_ready(self):
        return (self.home / "ready").exists()

    def stop(self):
        """SIGKILL would leave the cgroups behind."""
        self.process.terminate()
        self.process.wait()
        if self.machine:
            self.machine.close()

    def run(self, line, code=0):
        """Runs a line of the shell. Returns its standard output, or after the expected failure also the error."""
        result = subprocess.run(["bash", "-ec", line], cwd=self.folder, preexec_fn=self.machine.enter, capture_output=True, text=True,
                                env=self.environment, timeout=ROLLOUT, check=False)
        assert result.returncode == code, f"{line}: {result.stdout}{result.stderr}"
        return result.stdout + (result.stderr if code else "")

    def get(self, path):
        api = Api(6443, "admin", ssl.create_default_context(cafile=self.home / "tls.crt"), self.machine.address)
        with self.machine.entered():
            return api.get(f"/api/v1/namespaces/{NAMESPACE}/{path}").json()

    def pods(self):
        """Returns the pods of StatefulSets, in the order of their names."""
        self.keep_logs()
        return [Pod(each, self.home) for each in self.get("pods?labelSelector=apps.kubernetes.io/pod-index")["items"]]

    def keep_logs(self):
        """The kubelet removes the logs of a deleted pod."""
        with contextlib.suppress(FileNotFoundError):
            for log in self.home.glob("pods/*/*/*.log"):
                with contextlib.suppress(FileExistsError):
                    os.link(log, self.folder / f"{log.parts[-3]}-{log.name}")

    def lose(self, *pods):
        """The pods vanish as with their machine: no packet announces it, and nothing answers at their addresses any more."""
        for pod in pods:
            pod.send(signal.SIGSTOP)
        for pod in pods:
            # Our machine takes over the address, so that not even a failure of ARP reveals the loss.
            self.run(f"nsenter --net --target {pod.pid} ip link set eth0 down;"
                     f"iptables --insert INPUT --destination {pod.address} --jump DROP; ip address add {pod.address} dev cni0")
            pod.send(signal.SIGKILL)

    def delete(self, *pods, flags=""):
        """Does not wait, because kubectl 1.34 can take the successor of a pod for the pod itself, and then waits forever."""
        self.run(f"kubectl delete pod --wait=false {flags} {' '.join(pod.name for pod in pods)}")

    def replace(self, *pods):
        """Does what Kubernetes does with the pods of a machine that has been removed."""
        self.delete(*pods, flags="--force --grace-period=0")

    @contextlib.contextmanager
    def unreachable(self, server):
        """Drops all packets to a server on the machine."""
        rule = f"INPUT --protocol tcp --dport {server.port} --jump DROP"
        self.run(f"iptables --insert {rule}")
        yield
        self.run(f"iptables --delete {rule}")

"""A real API server of Kubernetes. There is no kubelet, so tests set the status of pods themselves."""
import copy
import json
import shutil
import ssl
import subprocess
import urllib.request

from support import mounts
from support.certificates import make_loopback_certificate
from support.ports import free_ports
from support.server import Server, requires
from support.waiting import DEADLINE

PODS = "/api/v1/namespaces/shop/pods"
ACCOUNTS = "/api/v1/namespaces/shop/serviceaccounts"


class KubeServer(Server):
    """Has the namespace `shop` with a service account without rights, whose files are in the folder `account`."""
    START_DEADLINE = 3 * DEADLINE

    def __init__(self, folder, etcd, *flags):
        requires("kube-apiserver", "`scripts/test conda` installs it, and needs micromamba")
        self.folder = folder / "kubernetes"
        self.account = self.folder / "run/secrets/kubernetes.io/serviceaccount"
        self.account.mkdir(parents=True)
        self.port = free_ports(1)[0]
        self.url = f"https://127.0.0.1:{self.port}"
        (self.folder / "users").write_text("admin,admin,admin,system:masters\n", encoding="ascii")
        self.flags = ("--discovery.providers=kubernetes", f"--discovery.kubernetes.api-server={self.url}",
                      f"--discovery.kubernetes.account-folder={self.account}", "--discovery.kubernetes.pod-labels=app=orders")
        self.certificate, _ = make_loopback_certificate(self.folder, "server")
        make_loopback_certificate(self.folder, "tokens")
        command = ["kube-apiserver", f"--etcd-servers={etcd.endpoint}", f"--secure-port={self.port}",
                   "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                   "--tls-cert-file=server.pem", "--tls-private-key-file=server.key", "--token-auth-file=users",
                   "--authorization-mode=RBAC", "--service-account-issuer=tests", "--service-account-key-file=tokens.pem",
                   "--service-account-signing-key-file=tokens.key", "--disable-admission-plugins=ServiceAccount", *flags]
        # Old servers also listen on port 8080, and new ones refuse this flag.
        if b"--insecure-port" in subprocess.check_output(["kube-apiserver", "--help"]):
            command.append("--insecure-port=0")
        super().__init__(command, self.folder / "kube-apiserver.log", cwd=self.folder)

    def __enter__(self):
        super().__enter__()
        self.create_account()
        return self

    def replica(self):
        """Returns a further server of the same cluster, which has not been started."""
        other = copy.copy(self)
        [other.port] = free_ports(1)
        other.url, other.log = f"https://127.0.0.1:{other.port}", self.folder / f"kube-apiserver-{other.port}.log"
        other.command = [*self.command, f"--secure-port={other.port}"]
        return other

    def call(self, method, path, body=None):
        form = "merge-patch+json" if method == "PATCH" else "json"
        request = urllib.request.Request(self.url + path, body and json.dumps(body).encode(), method=method, headers={
            "Authorization": "Bearer admin", "Content-Type": f"application/{form}"})
        with urllib.request.urlopen(request, timeout=DEADLINE, context=ssl.create_default_context(cafile=self.certificate)) as answer:
            return answer.read()

    def is_ready(self):
        return self.call("GET", "/readyz")

    def create_account(self):
        self.call("POST", "/api/v1/namespaces", {"metadata": {"name": "shop"}})
        self.call("POST", ACCOUNTS, {"metadata": {"name": "node"}})
        (self.account / "namespace").write_text("shop", encoding="ascii")
        self.write_token()
        self.write_authority()

    def write_token(self, account="node"):
        made = json.loads(self.call("POST", f"{ACCOUNTS}/{account}/token", {"spec": {}}))
        (self.account / "token").write_text(made["status"]["token"], encoding="ascii")

    def revoke_token(self):
        self.call("DELETE", f"{ACCOUNTS}/node")
        self.call("POST", ACCOUNTS, {"metadata": {"name": "node"}})

    def write_authority(self):
        shutil.copy(self.certificate, self.account / "ca.crt")

    def pod_options(self):
        """Returns the options that give a process the environment and the files of a pod."""
        return {"environment": {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(self.port)},
                "preexec_fn": mounts.replacing("/var/run", self.folder / "run")}

    def allow_discovery(self, group="", resource="pods"):
        rights = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop"
        self.call("POST", f"{rights}/roles", {
            "metadata": {"name": "node"}, "rules": [{"apiGroups": [group], "resources": [resource], "verbs": ["list", "watch"]}]})
        self.call("POST", f"{rights}/rolebindings", {"metadata": {"name": "node"}, "roleRef": {"kind": "Role", "name": "node"},
                                                     "subjects": [{"kind": "ServiceAccount", "name": "node"}]})

    def add(self, port, app="orders", port_name="discovery-port", init=None, **status):
        """Adds a running pod with that gossip port on loopback, unless `status` has other values.

        With `init`, the port is that of an init container, which has these further fields.
        """
        node = {"name": "node", "image": "none", "ports": [{"name": port_name, "containerPort": port}]}
        spec = {"containers": [node]} if init is None else {"containers": [{"name": "app", "image": "none"}], "initContainers": [node | init]}
        self.call("POST", PODS, {"metadata": {"name": f"node-{port}", "labels": {"app": app}}, "spec": spec})
        self.call("PATCH", f"{PODS}/node-{port}/status", {"status": {"phase": "Running", "podIP": "127.0.0.1", **status}})

    def remove(self, port):
        self.call("DELETE", f"{PODS}/node-{port}")

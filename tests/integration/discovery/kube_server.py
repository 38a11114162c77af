"""A real API server of Kubernetes. There is no kubelet, so tests set the status of pods themselves."""
import json
import pathlib
import shutil
import ssl
import subprocess
import urllib.request

from run import DEADLINE, eventually, free_ports

PODS = "/api/v1/namespaces/shop/pods"


class KubeServer:
    """Has the namespace `shop` with a service account without rights, whose files are in the folder `account`."""

    def __init__(self, folder, etcd):
        self.folder = pathlib.Path(folder) / "kubernetes"
        self.account = self.folder / "account"
        self.account.mkdir(parents=True)
        self.port = free_ports(1)[0]
        self.url = f"https://127.0.0.1:{self.port}"
        (self.folder / "users").write_text("admin,admin,admin,system:masters\n", encoding="ascii")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "key", "-out", "cert",
                        "-subj", "/CN=kubernetes", "-addext", "subjectAltName=IP:127.0.0.1"],
                       cwd=self.folder, check=True, capture_output=True)
        self.command = ["kube-apiserver", f"--etcd-servers={etcd.endpoint}", f"--secure-port={self.port}",
                        "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                        "--tls-cert-file=cert", "--tls-private-key-file=key", "--token-auth-file=users",
                        "--authorization-mode=RBAC", "--service-account-issuer=tests", "--service-account-key-file=key",
                        "--service-account-signing-key-file=key", "--disable-admission-plugins=ServiceAccount"]
        self.process = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process:
            self.stop()

    def start(self):
        self.process = subprocess.Popen(self.command, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        eventually("the API server is ready", self.is_ready, 3 * DEADLINE)
        if not (self.account / "token").exists():
            self.create_account()

    def stop(self):
        self.process.kill()
        self.process.wait()

    def call(self, method, path, body=None):
        request = urllib.request.Request(self.url + path, body and json.dumps(body).encode(), method=method, headers={
            "Authorization": "Bearer admin", "Content-Type": "application/" + ("merge-patch+json" if method == "PATCH" else "json")})
        with urllib.request.urlopen(request, timeout=DEADLINE, context=ssl.create_default_context(cafile=self.folder / "cert")) as answer:
            return answer.read()

    def is_ready(self):
        try:
            return self.call("GET", "/readyz")
        except OSError:
            return False

    def create_account(self):
        self.call("POST", "/api/v1/namespaces", {"metadata": {"name": "shop"}})
        self.call("POST", "/api/v1/namespaces/shop/serviceaccounts", {"metadata": {"name": "node"}})
        made = json.loads(self.call("POST", "/api/v1/namespaces/shop/serviceaccounts/node/token", {"spec": {}}))
        (self.account / "token").write_text(made["status"]["token"], encoding="ascii")
        (self.account / "namespace").write_text("shop", encoding="ascii")
        shutil.copy(self.folder / "cert", self.account / "ca.crt")

    def allow_discovery(self):
        rights = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop"
        self.call("POST", f"{rights}/roles", {
            "metadata": {"name": "node"}, "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["list", "watch"]}]})
        self.call("POST", f"{rights}/rolebindings", {"metadata": {"name": "node"}, "roleRef": {"kind": "Role", "name": "node"},
                                                     "subjects": [{"kind": "ServiceAccount", "name": "node"}]})

    def add(self, port, app="orders"):
        """Adds a running pod with that gossip port on loopback."""
        self.call("POST", PODS, {"metadata": {"name": f"node-{port}", "labels": {"app": app}}, "spec": {"containers": [
            {"name": "node", "image": "none", "ports": [{"name": "discovery-port", "containerPort": port}]}]}})
        self.call("PATCH", f"{PODS}/node-{port}/status", {"status": {"phase": "Running", "podIP": "127.0.0.1"}})

    def remove(self, port):
        self.call("DELETE", f"{PODS}/node-{port}")

"""Tests the Helm chart with the values and the commands of docs/kubernetes/README.md."""
import base64
import json
import os
import re
import ssl
import subprocess
import urllib.error

import pytest
import yaml

from support import build
from support.api import Api
from support.helm import CHART, Helm, Pod
from support.kubernetes import PODS, KubeServer
from support.node import run_goaktd
from support.postgres import Postgres
from support.waiting import DEADLINE, eventually, invariant

pytestmark = pytest.mark.conda

PAGE = (build.SOURCE / "docs/kubernetes/README.md").read_text(encoding="utf-8")
BANK = "--values=bank.yaml"
MONITORING = "--values=monitoring.yaml"
PLUGIN_IMAGE = "--set=plugins.image=bank-plugin:1.0.0"


@pytest.fixture(autouse=True)
def values(folder):
    for name, text in re.findall(r"^```yaml file=(\S+)\n(.*?)^```", PAGE, re.MULTILINE | re.DOTALL):
        (folder / name).write_text(text, encoding="utf-8")


def make_credentials(folder):
    """Runs the commands of the page that create the certificates and the tokens."""
    sessions = "".join(re.findall(r"^```console\n(.*?)^```", PAGE, re.MULTILINE | re.DOTALL))
    subprocess.run(["sh", "-ec", "\n".join(re.findall(r"^[$>] (.*)", sessions, re.MULTILINE))], cwd=folder, check=True, timeout=DEADLINE,
                   env={**os.environ, "PATH": f"{build.goaktd().parent}:{os.environ['PATH']}"})


def test_the_chart_passes_the_linter(folder):
    for flags in ((), (BANK,), (BANK, MONITORING, PLUGIN_IMAGE), (BANK, "--set=replicas=1,quorum=1,networkPolicy.enabled=false")):
        Helm(folder).run("lint", "--strict", CHART, *flags)


def test_wrong_values_are_refused_with_their_names(folder):
    for wrong, error in {
        "image=": "set image to", "appVersion=": "set appVersion to", "tokensSecret=": "set tokensSecret to",
        "tls.nodesSecret=": "set tls.nodesSecret to", "tls.apiSecret=": "set tls.apiSecret to",
        "appVersion=latest": "appVersion", "replica=5": "replica", "database.url=x": "url", "spread=yes": "DoNotSchedule",
        "networkPolicy.callers[0].app=web": "callers",
        "replicas=2": "quorum is 2, but an update of 2 replicas leaves only 1",
        "monitoring.podMonitor=true": "needs monitoring.tokenSecret",
        "monitoring.podMonitor=true,monitoring.tokenSecret=a": "list Prometheus in networkPolicy.prometheus",
    }.items():
        assert error in Helm(folder).run("template", "bank", CHART, BANK, f"--set={wrong}", code=1)


def test_the_network_policy_opens_each_port_only_to_its_peers(folder):
    def admitted(*flags):
        objects = Helm(folder).render(BANK, *flags)
        (container,) = objects["StatefulSet"]["spec"]["template"]["spec"]["containers"]
        names = {port["containerPort"]: port["name"] for port in container["ports"]}
        return {names[port["port"]]: rule["from"] for rule in objects["NetworkPolicy"]["spec"]["ingress"] for port in rule["ports"]}

    members = dict.fromkeys(("discovery-port", "peers-port", "remoting-port"), [
        {"podSelector": {"matchLabels": {"app.kubernetes.io/name": "goaktd", "app.kubernetes.io/instance": "bank"}}}])
    assert admitted() == {**members, "api": [{"podSelector": {}}]}
    assert admitted(MONITORING, "--set-json=networkPolicy.callers=[]") == {
        **members, "admin": [{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "monitoring"}}}]}


def test_the_packaged_chart_has_the_alert_rules_of_the_debian_package(folder):
    helm = Helm(folder)
    helm.run("package", CHART)
    rule = helm.render(BANK, MONITORING, chart=next(folder.glob("*.tgz")))["PrometheusRule"]
    assert rule["spec"] == yaml.safe_load((build.SOURCE / "packaging/monitoring/alerts.yml").read_text(encoding="utf-8"))
    assert rule["metadata"]["labels"]["release"] == "prometheus"
    assert not {"PrometheusRule", "PodMonitor"} & set(helm.render(BANK))


def test_a_changed_configuration_replaces_the_pods_but_scaling_does_not(folder):
    def template(*flags):
        return Helm(folder).render(BANK, *flags)["StatefulSet"]["spec"]["template"]
    assert template("--set=replicas=4") == template() != template("--set-literal=config=log.level = 'debug'")
    assert template("--set=shutdown.drainSeconds=600")["spec"]["terminationGracePeriodSeconds"] > 600 + 5 + 60


def test_goaktd_accepts_the_configuration_with_the_addresses_of_a_pod(folder):
    """On loopback, as in the next test, goaktd would not insist on TLS and tokens."""
    objects = Helm(folder).render(BANK)
    make_credentials(folder)
    for mount, source in {"nodes-tls": "nodes", "api-tls": "api"}.items():
        (folder / source).rename(folder / mount)
    text = objects["ConfigMap"]["data"]["10-chart.toml"].replace("tokens/tokens", "tokens")
    (folder / "node.toml").write_text(text.replace("/etc/goaktd", str(folder)).replace("/run/goaktd", str(folder)), encoding="utf-8")
    result = run_goaktd("config", "check", folder / "node.toml", env={**os.environ, "GOAKTD_REMOTING_BIND": "10.1.2.3"})
    assert (result.returncode, result.stderr) == (0, "")


class Release:
    """The bank in a namespace with the level `restricted`."""

    def __init__(self, folder, server, database):
        self.folder, self.server, self.helm = folder, server, Helm(folder, server)
        server.call("PATCH", "/api/v1/namespaces/shop", {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        make_credentials(folder)
        self.add_secret("bank-nodes", *(folder / "nodes").iterdir())
        self.add_secret("bank-api", *(folder / "api").iterdir())
        self.add_secret("bank-tokens", folder / "tokens")
        (folder / "url").write_text(database.url, encoding="ascii")
        self.add_secret("bank-database", folder / "url")
        # A busy machine must not make calls time out.
        (folder / "test.yaml").write_text(yaml.safe_dump({"shutdown": {"lingerSeconds": 1}, "config": (
            "[cluster]\nread-timeout = '20s'\nwrite-timeout = '20s'\nbootstrap-timeout = '2m'\n[state]\ntimeout = '30s'\n")}), encoding="ascii")

    def add_secret(self, name, *files):
        self.server.call("POST", "/api/v1/namespaces/shop/secrets", {
            "metadata": {"name": name}, "data": {file.name: base64.b64encode(file.read_bytes()).decode() for file in files}})

    def deploy(self, command, version):
        self.helm.run(command, "bank", CHART, BANK, PLUGIN_IMAGE, "--values=test.yaml", f"--set=appVersion={version}")
        self.version = version
        self.template = self.spec_of("/apis/apps/v1", "statefulsets")["template"]
        self.server.write_token(self.template["spec"]["serviceAccountName"])

    def spec_of(self, api, plural):
        return json.loads(self.server.call("GET", f"{api}/namespaces/shop/{plural}/bank"))["spec"]

    def start(self, number):
        return Pod(self.folder / f"{number}-{self.version}", self.server, f"bank-{number}", self.template)

    def client(self, port, token=None):
        """Verifies the certificate, but not the name, because it connects to 127.0.0.1."""
        tls = ssl.create_default_context(cafile=self.folder / "api/ca.crt")
        tls.check_hostname = False
        return Api(port, (self.folder / f"{token}.token").read_text(encoding="ascii").strip() if token else "", tls)

    def ask(self, pod, account, message, key=None, **fields):
        """Calls the port that the Service selects, and retries as a client should."""
        service = self.spec_of("/api/v1", "services")
        assert service["selector"].items() <= self.template["metadata"]["labels"].items()
        api = self.client(pod.ports[service["ports"][0]["targetPort"]], "web")
        headers = {"Host": "bank.shop.svc", **({"Idempotency-Key": key} if key else {})}

        def call():
            response = api.ask(f"bank.account/{account}", f"bank.{message}", headers, **fields)
            invariant(response.status in (200, 503, 504), response.body)
            return response.status == 200 and response.json()
        return int(eventually(f"{account} replies", call)["message"]["amount"])


def check_admission(server, template):
    server.call("POST", f"{PODS}?dryRun=All", {"metadata": {"name": "good"}, "spec": template["spec"]})
    with pytest.raises(urllib.error.HTTPError) as refusal:
        server.call("POST", f"{PODS}?dryRun=All", {"metadata": {"name": "bad"}, "spec": {**template["spec"], "securityContext": {}}})
    assert 'violates PodSecurity "restricted' in json.load(refusal.value)["message"]


def check_scrape(release, pod):
    (scrape,) = release.helm.render(BANK, MONITORING)["PodMonitor"]["spec"]["podMetricsEndpoints"]
    assert scrape["relabelings"][0]["replacement"] == "goakt/shop/bank"
    connection = release.client(pod.ports[scrape["port"]]).connect()
    connection.connect()
    assert ("DNS", scrape["tlsConfig"]["serverName"]) in connection.sock.getpeercert()["subjectAltName"]
    connection.close()
    assert b"goakt_uptime_seconds" in release.client(pod.ports[scrape["port"]], "prometheus").get(scrape["path"]).body
    assert release.client(pod.ports[scrape["port"]]).get(scrape["path"]).status == 401


def wait_until_ready(pod):
    for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
        eventually(f"{probe} of {pod.name}", lambda: pod.probe(probe), 3 * DEADLINE)


def wait_for_versions(pod, versions):
    eventually(f"the members run {versions}",
               lambda: sorted(pod.node.try_ctl("members", "--jq", ".items[].appVersion").stdout.split()) == versions)
    eventually("the cluster has settled",
               lambda: pod.node.try_ctl("wait", "cluster", "--for", "settled", "--wait-timeout", "10s").returncode == 0, 3 * DEADLINE)


@pytest.mark.slow
def test_the_installed_chart_runs_the_bank_and_updates_it(folder, etcd):
    with KubeServer(folder, etcd) as server, Postgres(folder) as database:
        release = Release(folder, server, database)
        release.deploy("install", "1.0.0")
        check_admission(server, release.template)

        pods = [release.start(0)]
        eventually("the first pod is alive", lambda: pods[0].probe("livenessProbe"))
        assert not pods[0].probe("readinessProbe"), "without a quorum"
        pods += [release.start(1), release.start(2)]
        for pod in pods:
            wait_until_ready(pod)
        wait_for_versions(pods[0], ["1.0.0"] * 3)
        assert sorted(pods[0].node.ctl("members", "--jq", ".items[].name").split()) == [pod.name for pod in pods]
        check_scrape(release, pods[0])
        assert release.client(pods[0].ports["api"]).ask("bank.account/alice", "bank.GetBalance").status == 401

        for name, amount in ("alice", 100), ("bob", 0):
            credit = "ask", f"bank.account/{name}", "--type", "bank.Credit", "--json", json.dumps({"amount": amount})
            eventually("the deposit", lambda: pods[0].node.try_ctl(*credit, "--idempotency-key", "deposit").returncode == 0)
        assert [release.ask(pod, "alice", "Transfer", "first", to="bob", amount=5) for pod in pods] == [95] * 3

        release.deploy("upgrade", "1.1.0")
        for done, number in enumerate((2, 1, 0), 1):
            pods[number].delete()
            pods[number].node.said("drain finished")
            assert release.ask(pods[number - 1], "alice", "Transfer", f"update-{done}", to="bob", amount=5) == 95 - 5 * done
            pods[number] = release.start(number)
            wait_until_ready(pods[number])
            wait_for_versions(pods[number], ["1.0.0"] * (3 - done) + ["1.1.0"] * done)
        eventually("bob has all transfers", lambda: release.ask(pods[0], "bob", "GetBalance") == 20)
        assert database.sql("SELECT count(*) > 0 FROM pg_tables WHERE schemaname = 'goakt'") == "t"

"""Three nodes in network namespaces, and a Prometheus on a fourth host that scrapes them with TLS and a token."""
import json
import math
import time
import urllib.parse

import yaml

from monitoring import shipped
from support.certificates import make_certificate
from support.cluster import start_node, wait_for_members
from support.network import PORTS
from support.node import run_goaktd
from support.server import Server, requires
from support.waiting import DEADLINE, eventually

ADMIN_PORT = 4258
API_PORT = 8080


class Prometheus(Server):
    """Has the shipped configuration and rules, except for the targets, shorter intervals and shorter `for` durations."""
    ADDRESS = "127.0.0.1:9090"

    def __init__(self, folder, host, targets):
        requires("prometheus", "apt-get install prometheus")
        self.host = host
        rules = shipped.read_yaml(shipped.RULES)
        for alert in shipped.alerts_of(rules):
            if "for" in alert:
                alert["for"] = "1s"
        configuration = shipped.read_yaml(shipped.CONFIGURATION)
        # The scrape interval is also the timeout of a scrape.
        configuration["global"] = {"scrape_interval": "3s", "evaluation_interval": "1s"}
        configuration["scrape_configs"][0]["static_configs"] = [{"targets": targets}]
        for original, document in ((shipped.RULES, rules), (shipped.CONFIGURATION, configuration)):
            (folder / original.name).write_text(yaml.safe_dump(document), encoding="utf-8")
        super().__init__(["prometheus", f"--config.file={folder / shipped.CONFIGURATION.name}", f"--storage.tsdb.path={folder}/tsdb",
                          f"--web.listen-address={self.ADDRESS}"], folder / "prometheus.log", preexec_fn=host.enter)

    def is_ready(self):
        return "is Ready" in self.host.curl(f"http://{self.ADDRESS}/-/ready")

    def query_all(self, expressions):
        """Returns the series of each expression, by expression. Leaves out those whose value is not a number."""
        urls = [f"http://{self.ADDRESS}/api/v1/query?{urllib.parse.urlencode({'query': one})}" for one in expressions]
        lines = self.host.curl("--write-out", r"\n", *urls).splitlines()
        assert len(lines) == len(urls) and all(lines), "Prometheus has not responded"
        results = {}
        for expression, response in zip(expressions, map(json.loads, lines)):
            assert response["status"] == "success", f"{expression}: {response}"
            results[expression] = [one["metric"] for one in response["data"]["result"] if not math.isnan(float(one["value"][1]))]
        return results

    def query(self, expression):
        return self.query_all([expression])[expression]

    def scrape_errors(self):
        targets = json.loads(self.host.curl(f"http://{self.ADDRESS}/api/v1/targets") or "{}").get("data", {})
        return [target["lastError"] for target in targets.get("activeTargets", [])]

    def wait_for_alerts(self, expected, since, deadline=DEADLINE):
        """Waits until each (alert, instance) has fired after `since`, a time.monotonic(). An alert of the cluster has no instance."""
        def look():
            seconds = math.ceil(time.monotonic() - since)
            fired = {(one["alertname"], one.get("instance"))
                     for one in self.query(f'count_over_time(ALERTS{{alertstate="firing"}}[{seconds}s])')}
            assert expected <= fired
            return fired
        for name, instance in sorted(eventually(look, deadline=deadline), key=str):
            print(f"fired: {name} {instance or ''}")


class ScrapedCluster:
    """The processes end with the test."""

    def __init__(self, folder, network, *flags):
        *self.hosts, monitor = network.hosts
        self.instances = [f"{host.address}:{ADMIN_PORT}" for host in self.hosts]
        certificate, key = make_certificate(folder, "goakt-ca", "-days", "365", "-addext",
                                            "subjectAltName=" + ",".join(f"IP:{host.address}" for host in self.hosts))
        token = run_goaktd(f"--admin.token-file={folder}/tokens", "token", "new", "--role=viewer", "--name=prometheus")
        assert token.returncode == 0, token.stderr
        (folder / "goakt.token").write_text(token.stdout, encoding="utf-8")
        self.prometheus = Prometheus(folder, monitor, self.instances)
        self.prometheus.start()

        # Without the resolver, no member stops itself if a busy machine makes it suspect the others.
        flags = ("--cluster.split-brain.strategy=off", "--cluster.bootstrap-timeout=60s",
                 f"--admin.listen=0.0.0.0:{ADMIN_PORT}",
                 f"--admin.tls.cert={certificate}", f"--admin.tls.key={key}", f"--admin.token-file={folder}/tokens",
                 f"--api.listen=127.0.0.1:{API_PORT}", "--api.loopback-role=caller", *flags)
        self.nodes = [start_node(folder, self.hosts, number, flags=flags) for number in range(len(self.hosts))]
        for node in self.nodes:
            wait_for_members(node.ready(), [f"{host.address}:{PORTS['map']}" for host in self.hosts])
        self.prometheus.wait_until_ready()
        eventually(self.check_scraped)

    def check_scraped(self):
        members = self.prometheus.query(f'max_over_time(goakt_cluster_members{{state="active"}}[1h]) == {len(self.nodes)}')
        assert {one["instance"] for one in members} == set(self.instances), self.prometheus.scrape_errors()

    def call(self, number, path, body):
        """Posts to the API for applications of a node, and ignores the outcome."""
        self.hosts[number].curl("--insecure", "--json", json.dumps(body), f"https://127.0.0.1:{API_PORT}{path}")

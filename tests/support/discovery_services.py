"""Consul, Kubernetes, DNS and PostgreSQL as clusters that are set up from their pages. services.py has the interface, NATS and etcd."""
import contextlib
import os
import shutil
import uuid

import yaml

from support import mounts
from support.consul import ConsulAgent
from support.dnsmasq import NameServer
from support.etcd import Etcd
from support.kubernetes import PODS, KubeServer
from support.postgres import Postgres
from support.services import ClusteredService, page_block, replaced
from support.waiting import DEADLINE, eventually


class ConsulService(ClusteredService):
    """Three servers, and as the last member the client agent that all nodes use."""
    PAGE, SECRET, SIZE = "consul", "CONSUL_TOKEN", 4

    def __init__(self, folder, *uses):
        members = [ConsulAgent(folder / f"consul-{number + 1}") for number in range(self.SIZE)]
        super().__init__(folder, uses, members, [member.ports["http"] for member in members])
        *servers, self.agent = members
        self.names = {"127.0.0.1:8500": self.addresses[-1]}
        seeds = {f"10.0.1.{number + 1}:8301": f"127.0.0.1:{server.ports['serf_lan']}" for number, server in enumerate(servers)}
        for member in members:
            (member.folder / "consul.hcl").write_text(replaced(self.block("Setting up Consul", "hcl"), {
                **seeds, "10.0.1.1": "127.0.0.1", "/opt/consul": member.data}), encoding="utf-8")
        for server in servers:
            (server.folder / "server.hcl").write_text(self.block("The servers", "hcl"), encoding="utf-8")
        (folder / "orders.hcl").write_text(self.block("The token", "hcl"), encoding="utf-8")

    @property
    def wrong_environment(self):
        return {self.SECRET: str(uuid.UUID(int=1))}

    def follow(self, heading, member):
        """Runs the commands below that heading on the machine of the member."""
        self.run("set -o pipefail\n" + self.block(heading, "sh"), PATH=os.environ["PATH"], CONSUL_HTTP_ADDR=member.address,
                 NODE=member.folder.name)

    def is_available(self):
        """Consul removes a server that has failed. Some seconds after its return, it votes again."""
        running = self.running()
        if not all(member.is_ready() for member in running):
            return False
        return not self.agent.admin_token or {member.folder.name for member in running if member is not self.agent} == {
            server["Node"] for server in self.agent.call("GET", "operator/raft/configuration")["Servers"] if server["Voter"]}

    def grant(self):
        # Old versions of Consul turn their access control on a moment after the election.
        eventually(lambda: self.follow("The servers", self.members[0]))
        for member in self.members:
            member.admin_token = (self.folder / "admin.token").read_text(encoding="ascii").strip()
            eventually("the agent accepts the token", member.accepts_token)
            self.follow("The agents", member)
        self.follow("The token", self.agent)
        self.secret = (self.folder / "consul.token").read_text(encoding="ascii").strip()

    def erase(self, member):
        shutil.rmtree(member.data)
        member.admin_token = ""


class KubernetesService(ClusteredService):
    """Two API servers on one etcd, which is no member: EtcdService shows what its clients see when it fails."""
    PAGE, SIZE = "kubernetes", 2

    def __init__(self, folder, *uses):
        self.etcd = Etcd(folder)
        first = KubeServer(folder, self.etcd)
        members = [first, first.replica()]
        super().__init__(folder, uses, members, [member.port for member in members])
        self.account = first.account
        # The server through which the test changes pods.
        self.server = first

    def __enter__(self):
        self.etcd.__enter__()
        return super().__enter__()

    def __exit__(self, *_):
        super().__exit__()
        self.etcd.stop()

    @property
    def environment(self):
        """Replaces what a pod would have."""
        return {"POD_IP": "127.0.0.1", "GOAKTD_DISCOVERY_KUBERNETES_API_SERVER": ",".join(self.addresses),
                "GOAKTD_DISCOVERY_KUBERNETES_ACCOUNT_FOLDER": str(self.account)}

    @property
    def wrong_environment(self):
        account = shutil.copytree(self.account, self.folder / "wrong-account", dirs_exist_ok=True)
        (account / "token").write_text("wrong-secret", encoding="ascii")
        return {**self.environment, "GOAKTD_DISCOVERY_KUBERNETES_ACCOUNT_FOLDER": str(account)}

    def is_available(self):
        return all(member.is_ready() for member in self.running())

    def grant(self):
        server = self.members[0]
        server.create_account()
        for item in yaml.safe_load_all(page_block(self.PAGE, "Rights", "yaml")):
            group = "api/v1" if item["apiVersion"] == "v1" else f"apis/{item['apiVersion']}"
            server.call("POST", f"/{group}/namespaces/{item['metadata']['namespace']}/{item['kind'].lower()}s", item)
        server.write_token(yaml.safe_load(page_block(self.PAGE, "Discovery", "yaml"))["spec"]["serviceAccountName"])

    def erase(self, member):
        if member is self.members[0]:
            self.etcd.lose_data()

    def kill(self, *numbers):
        self.avoid(numbers)
        super().kill(*numbers)

    def frozen(self, number):
        self.avoid([number])
        return super().frozen(number)

    def avoid(self, numbers):
        self.server = self.members[1 if 0 in numbers else 0]

    def add_pod(self, name, system, port):
        """Creates a running pod from the template of the page."""
        pod = yaml.safe_load(replaced(page_block(self.PAGE, "Discovery", "yaml"), {"3322": port, "app: orders": f"app: {system}"}))
        pod["metadata"]["name"] = name
        self.server.call("POST", PODS, pod)
        self.server.call("PATCH", f"{PODS}/{name}/status", {"status": {"phase": "Running", "podIP": "127.0.0.1"}})

    def delete_pod(self, name):
        self.server.call("DELETE", f"{PODS}/{name}")


class DnsService(ClusteredService):
    """Two name servers with the records of the page for these three gossip ports. A process with the preexec_fn `use` asks them."""
    PAGE, SIZE = "dns", 2
    environment = {}

    def __init__(self, folder, *uses, ports):
        members = []
        for number in range(self.SIZE):
            (folder / f"dns-{number + 1}").mkdir()
            members.append(NameServer(folder / f"dns-{number + 1}", "--local=/example.com/"))
        # Nodes do not use the relays, which have no UDP.
        super().__init__(folder, uses, members, [53] * self.SIZE)
        self.names = {f"10.0.1.{number + 1}": member.address for number, member in enumerate(members)}
        (folder / "resolv.conf").write_text(self.block("Name servers", "text"), encoding="ascii")
        self.use = mounts.replacing("/etc/resolv.conf", folder / "resolv.conf")
        self.records = replaced(page_block(self.PAGE, "The records", "text"), {
            **{f"node-{number + 1}.example.com,3322": f"node-{number + 1}.example.com,{port}" for number, port in enumerate(ports)},
            **{f"10.0.0.{number + 1}": "127.0.0.1" for number in range(len(ports))}})
        for member in members:
            member.records.write_text(self.records, encoding="ascii")

    def is_available(self):
        return all(member.is_ready() for member in self.running())

    def grant(self):
        """There are no users."""

    def serve(self, records):
        self.kill(*range(self.SIZE))
        for member in self.members:
            member.records.write_text(records, encoding="ascii")
        self.restart(*range(self.SIZE))


class PostgresService(ClusteredService):
    """A primary and its synchronous standby. If one of them is lost, the other continues as the primary."""
    PAGE, SECRET, SIZE = "postgresql", "PGPASSWORD", 2
    environment = {}

    def __init__(self, folder, *uses):
        with Postgres(folder, name="db1", tls=True) as self.primary:
            members = [self.primary, Postgres(folder, name="db2", tls=True, standby_of=self.primary)]
        super().__init__(folder, uses, members, [member.port for member in members])
        for member in members:
            # With TLS, the standby looks for a client certificate there.
            member.options["env"] = {"HOME": str(member.home)}
        (folder / "db-ca.pem").write_bytes(b"".join(member.certificate.read_bytes() for member in members))
        (folder / "pgpass").touch(mode=0o600)
        (folder / "pgpass").write_text(f"*:*:shop:node:{self.secret}\n", encoding="ascii")
        # The superuser of the tests has the name that the page gives to the nodes' user.
        self.names = {"host=db1,db2": "host=127.0.0.1,127.0.0.1 port=" + ",".join(str(relay.port) for relay in self.relays),
                      "/etc/goaktd/db-ca.pem": folder / "db-ca.pem", "/etc/goaktd/pgpass": folder / "pgpass", "'...'": f"'{self.secret}'",
                      **{f"{word}goakt": f"{word}node" for word in ("user=", "USER ", "TO ", "AUTHORIZATION ")}}

    def is_available(self):
        return all(member.is_ready() for member in self.running())

    def grant(self):
        self.primary.sql("CREATE DATABASE shop", r"\connect shop", "REVOKE ALL ON DATABASE shop FROM PUBLIC",
                         "REVOKE ALL ON SCHEMA public FROM PUBLIC", self.block("The least privileges", "sql"))
        self.primary.require_standby(self.members[1])

    @contextlib.contextmanager
    def failed_over(self, number):
        """Does what the operator's tooling would do."""
        other = self.members[1 - number]
        if other is not self.primary:
            other.promote()
        self.primary = other
        other.configure("synchronous_standby_names", "")
        yield
        self.kill(number)
        self.members[number].become_standby_of(other)
        self.relays[number].delay = 0
        self.relays[number].start()

    def without(self, *numbers):
        if len(numbers) == self.SIZE:
            return super().without(*numbers)
        self.kill(*numbers)
        return self.failed_over(*numbers)

    def frozen(self, number):
        """A signal would stop only one of the server's processes."""
        self.relays[number].delay = 10 * DEADLINE
        return self.failed_over(number)

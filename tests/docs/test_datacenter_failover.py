"""Follows docs/reference/operations/datacenter-failover.md in two datacenters under load. The first line of a block says where it runs."""
import os
import re
import shlex
import shutil
import subprocess

import pytest

from faults.customers import PLUGINS, Customers
from faults.runs import RECOVERY, keeping_evidence
from support import build
from support.findings import check_says, check_says_healthy
from support.postgres import PASSWORD, USER
from support.standby import SHORT_RECORDS, World
from support.waiting import eventually

PAGE = (build.SOURCE / "docs/reference/operations/datacenter-failover.md").read_text(encoding="utf-8")
BLOCKS = {section.partition("\n")[0]: re.findall(r"```sh\n(.*?)\n```", section, re.S) for section in PAGE.split("\n## ")[1:]}


def exchanged(block):
    return re.sub(r"\b(fra|nyc)\b", lambda name: {"fra": "nyc", "nyc": "fra"}[name[0]], block)


class Operator:
    """Its goaktctl uses a node of nyc."""

    def __init__(self, world):
        self.world, self.servers = world, {each.name: each.database for each in world.datacenters}

    def run(self, *blocks):
        for block in blocks:
            print(block, flush=True)
            place = re.match(r"# On db-(\w+)", block)
            script, options = self.on_server(self.servers[place[1]], block) if place else self.at_desk(block)
            result = subprocess.run(["sh", "-ec", script], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                    text=True, timeout=RECOVERY, check=False, **options)
            print(result.stdout, flush=True)
            assert result.returncode == 0, f"{block}\n{result.stdout}"

    def at_desk(self, block):
        return block, {"env": {**self.world.datacenters[1].node.environment, "PATH": f"{build.goaktctl().parent}:{os.environ['PATH']}"}}

    def on_server(self, server, block):
        """The servers of the tests have other addresses, and their settings are options."""
        for name, each in self.servers.items():
            block = block.replace(f"host=db-{name}", f"host={each.address} port={each.port}")
        settings = shlex.join(word for word in map(str, server.command) if word.startswith("--"))
        block = block.replace("pg_ctl start", f"pg_ctl start --log=restarted.log --options={shlex.quote(settings)}")
        return block, {"cwd": server.home, "preexec_fn": server.enter, "env": {
            "PATH": f"{server.programs}:{os.environ['PATH']}", "PGDATA": str(server.data), "PGHOST": str(server.home), "PGPORT": str(server.port),
            "PGUSER": USER, "PGPASSWORD": PASSWORD, "PGDATABASE": "postgres"}}


@pytest.mark.whole
@pytest.mark.timeout(1200)
@pytest.mark.skipif(os.geteuid() != 0, reason="other users are root in their network namespaces, which PostgreSQL refuses")
def test_a_switch_a_disaster_and_the_way_back_lose_nothing(folder):
    def is_in_order(owner, standby):
        world.primary = owner.database
        world.wait_until_served_by(owner)
        eventually("the standby is synchronous",
                   lambda: owner.database.sql("SELECT application_name, sync_state FROM pg_stat_replication") == f"{standby.name}|sync")
        customers.are_served()
        check_says_healthy(owner.node, standby.node)

    assert list(BLOCKS) == ["Prepare", "A planned switch", "A disaster", "The way back", "If the standby is lost"]
    (*replication, look), switch, disaster, (*rebuild, await_return), without_standby = BLOCKS.values()
    with World(folder, *SHORT_RECORDS, is_synchronous=False, plugins=PLUGINS) as world, Customers(world) as customers, \
            keeping_evidence(folder, "datacenter-failover"):
        (fra, nyc), operator = world.datacenters, Operator(world)
        world.flags += customers.flags
        nyc.database.stop()
        shutil.rmtree(nyc.database.data)
        fra.database.sql(f"CREATE USER replicator REPLICATION PASSWORD '{PASSWORD}'")
        operator.run(*replication)
        world.start()
        customers.begin()
        is_in_order(fra, nyc)
        operator.run(look)

        operator.run(*switch)
        is_in_order(nyc, fra)
        operator.run(*map(exchanged, switch))
        is_in_order(fra, nyc)

        fra.unplug()
        fra.kill_nodes()
        fra.database.run("pg_ctl", "stop", f"--pgdata={fra.database.data}", "--mode=immediate")
        check_says(nyc.node, {"datacenter-failed": "fra", "store-unserved": ""})
        operator.run(*disaster)
        customers.are_served()

        fra.plug_in()
        operator.run(*rebuild)
        fra.launch()
        operator.run(await_return)
        is_in_order(nyc, fra)
        operator.run(*map(exchanged, switch))
        is_in_order(fra, nyc)

        nyc.database.run("pg_ctl", "stop", f"--pgdata={nyc.database.data}", "--mode=immediate")
        check_says(fra.node, {"state-store": "standby"})
        operator.run(*without_standby)
        customers.verify(fra, nyc)

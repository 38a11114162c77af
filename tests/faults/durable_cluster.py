"""Three nodes with durable accounts, PostgreSQL with a synchronous standby, and the faults that hit them."""
import itertools
import random

from faults.cluster import FaultyCluster
from faults.schedule import Fault
from support import ledger
from support.postgres import url_of

NODES = range(3)
# After `drop`, the node still reaches the database, so its actors compete with their successors.
NODE_FAULTS = ("kill", "freeze", "drop")
DATABASE_FAULTS = ("lose-database", "crash-database", "fail-over")
KINDS = (*NODE_FAULTS, *DATABASE_FAULTS)


def random_fault(chance, kind):
    node = chance.choice(NODES)
    if kind in NODE_FAULTS:
        # The other nodes take over the names after about 6 seconds.
        begin, length = chance.uniform(1, 3), chance.uniform(9, 14) if chance.random() < 0.8 else chance.uniform(0.2, 9)
    else:
        # Some end before state.timeout, and some after it.
        begin, length = chance.uniform(1, 12), chance.uniform(0.2, 7)
    return Fault(kind, round(begin, 1), round(begin + length, 1), node, tuple(each for each in NODES if each != node),
                 refuses=chance.random() < 0.3 and kind == "lose-database", inbound=chance.random() < 0.5, port="")


def rounds(seed, kinds):
    """Yields the faults of each round, without end: one of a node and one of the database. No kind is repeated before all have occurred."""
    chance = random.Random(f"{seed} durable")
    while True:
        order = chance.sample(kinds, len(kinds))
        for pair in itertools.zip_longest(*([kind for kind in order if kind in family] for family in (NODE_FAULTS, DATABASE_FAULTS))):
            yield [random_fault(chance, kind) for kind in pair if kind]


class DurableCluster(FaultyCluster):
    """The names are in the distributed map, which gives a name two owners far more often than etcd."""
    NUMBERS = NODES

    def __init__(self, folder, hosts, primary, standby):
        self.primary, self.standby = primary, standby
        primary.require_standby(standby)
        super().__init__(folder, hosts, etcd=None, periods=[])

    def application_flags(self):
        return ledger.node_flags(url_of(self.primary, self.standby))

    def checks(self, _):
        return []

    def lose_database(self, fault):
        """Either the requests or the responses are lost."""
        node, server = fault.node, self.hosts.index(self.primary.host)
        yield from self.block([(server, node) if fault.inbound else (node, server)], fault.refuses)

    def crash_database(self, _):
        self.primary.stop()
        yield
        self.primary.start()
        self.primary.wait_until_ready()
        self.primary.require_standby(self.standby)

    def fail_over(self, _):
        """Replication fails first, so that the primary has commits which the standby never gets."""
        self.standby.host.drop(self.primary.host)
        yield
        self.primary.stop()
        self.standby.promote()
        self.standby.host.heal()
        self.primary, self.standby = self.standby, self.primary
        self.standby.follow(self.primary)
        self.standby.start()
        self.standby.wait_until_ready()
        self.primary.require_standby(self.standby)

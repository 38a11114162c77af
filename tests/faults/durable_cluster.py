"""Three nodes with durable accounts, PostgreSQL with a synchronous standby, and the faults that hit them."""
import concurrent.futures
import itertools
import random

from faults.cluster import FaultyCluster
from faults.schedule import Fault
from support import ledger
from support.postgres import url_of

NODES = range(3)
ACCOUNTS = [f"account-{number}" for number in range(6)]
# The tallies that send and receive the credits of large transactions and backlogs.
SOURCE, SINK = "source", "sink"
# After `drop`, the node still reaches the database, so its actors compete with their successors.
NODE_FAULTS = ("kill", "freeze", "drop")
DATABASE_FAULTS = ("lose-database", "crash-database", "fail-over")
# These concern single actors, and must fail no others.
ACTOR_FAULTS = ("lock-row", "large-transactions", "backlog")
FAMILIES = (NODE_FAULTS, DATABASE_FAULTS, ACTOR_FAULTS)
KINDS = tuple(itertools.chain(*FAMILIES))


def random_fault(chance, kind):
    node = chance.choice(NODES)
    if kind in NODE_FAULTS:
        # The other nodes take over the names after about 6 seconds.
        begin, length = chance.uniform(1, 3), chance.uniform(9, 14) if chance.random() < 0.8 else chance.uniform(0.2, 9)
    elif kind in ACTOR_FAULTS:
        # They begin while the database is still up, and outlast state.timeout.
        begin, length = chance.uniform(0.1, 0.9), chance.uniform(7, 12)
    elif kind == "lose-database" and chance.random() < 0.7:
        # The node hands its grains over after twice state.timeout.
        begin, length = chance.uniform(1, 2), chance.uniform(12, 15)
    else:
        # Some end before state.timeout, and some after it.
        begin, length = chance.uniform(1, 12), chance.uniform(0.2, 7)
    return Fault(kind, round(begin, 1), round(begin + length, 1), node, tuple(each for each in NODES if each != node),
                 refuses=chance.random() < 0.3 and kind == "lose-database", inbound=chance.random() < 0.5, port="")


def rounds(seed, kinds):
    """Yields the faults of each round, without end: one of each family. No kind is repeated before all have occurred."""
    chance = random.Random(f"{seed} durable")
    while True:
        order = chance.sample(kinds, len(kinds))
        for together in itertools.zip_longest(*([kind for kind in order if kind in family] for family in FAMILIES)):
            yield [random_fault(chance, kind) for kind in together if kind]


def locked_account(fault):
    return ACCOUNTS[fault.node] if fault.kind == "lock-row" else None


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

    def lock_row(self, fault):
        """A crash of the database ends the lock early."""
        with self.primary.holding(f"SELECT FROM goakt.actors WHERE id = '{ledger.KIND}/{locked_account(fault)}' FOR UPDATE"):
            yield

    def large_transactions(self, fault):
        yield from self.send_credits(fault.node, bursts=2, count=10_000)

    def backlog(self, fault):
        """The receiver can commit none of its messages until the fault ends."""
        with self.primary.holding(f"SELECT FROM goakt.actors WHERE id = '{ledger.TALLY}/{SINK}' FOR UPDATE"):
            yield from self.send_credits(fault.node, bursts=5, count=1_000)

    def send_credits(self, number, bursts, count):
        with concurrent.futures.ThreadPoolExecutor(bursts) as pool:
            for _ in range(bursts):
                pool.submit(ledger.ask_tally, self.nodes[number], SOURCE, SINK, count, timeout=3)
            yield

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
        self.standby.become_standby_of(self.primary)

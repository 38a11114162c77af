"""The load on an AnchoredCluster: transfers between durable accounts, and an audit at the end."""
import concurrent.futures
import contextlib
import itertools
import random
import signal
import threading
import uuid

from faults.durable_checker import violations
from faults.runs import RECOVERY, keeping_evidence
from support.anchored import wait_until_united
from support.ledger import Ledger, Outcome, activate, ask_tally
from support.waiting import eventually

# The seconds after which a client gives up a call.
TIMEOUT = 3


class Bank(Ledger):
    """Each of the nodes begins with one account."""

    def __init__(self, nodes):
        super().__init__(*(f"of-{node.name}" for node in nodes), "shared")
        for node, account in zip(nodes, self.accounts):
            eventually(f"{account} is active", lambda node=node, account=account: activate(node, account) == 200)
        self.wait_until_served_by(nodes[0])

    def pays(self, node, account):
        receiver = self.accounts[self.accounts.index(account) - 1]
        return self.ask(node, account, self.new_transfer(receiver), timeout=TIMEOUT).outcome == Outcome.DONE

    def wait_until_served_by(self, *nodes):
        for node, account in itertools.product(nodes, self.accounts):
            eventually(f"{account} pays through {node.name}", lambda node=node, account=account: self.pays(node, account), RECOVERY)

    def is_refused_by(self, node):
        return not any(self.pays(node, account) for account in self.accounts) and not commits(node)

    def audit(self, node, database):
        feed, balances = eventually("all credits arrive", lambda: self.final_state(node, database), RECOVERY)
        assert violations(self.calls, feed, self.followed, balances) == []


@contextlib.contextmanager
def busy_bank(cluster, nodes):
    """Clients make transfers through each of the nodes. At the end, those that still run must be one cluster, and pass the audit."""
    bank, has_ended = Bank(nodes), threading.Event()

    def keep_paying(node):
        while not has_ended.wait(0.3):
            bank.pays(node, random.choice(bank.accounts))

    with keeping_evidence(cluster.folder, f"store-lease-{cluster.folder.name}"), concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        clients = [pool.submit(keep_paying, node) for node in nodes]
        try:
            yield bank
            running = [node for node in cluster.nodes if node.process.poll() not in (0, -signal.SIGKILL)]
            wait_until_united(*running)
            bank.wait_until_served_by(*running)
        finally:
            has_ended.set()
        for client in clients:
            client.result()
        bank.audit(running[0], cluster.database)


def commits(node):
    """Uses a new grain, for which no other node competes, so only the store lease can keep a second side from committing."""
    name = str(uuid.uuid4())
    return ask_tally(node, name, name, 1, TIMEOUT) is not None

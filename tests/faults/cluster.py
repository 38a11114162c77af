"""Five nodes on hosts of their own, what can be done to them, and what can be seen of them."""
import collections
import concurrent.futures
import math
import signal
import time

from faults.checker import REPAIR, Message, Period, Survey, Trouble
from faults.schedule import NODES
from faults.workload import identify
from support import build
from support.admin import request
from support.findings import findings
from support.network import PORTS, closed_port
from support.node import Node

# The exit code of a node that has not found its members or its store in time. A service manager starts it again.
TRY_AGAIN = 75
# The exit code after a drain that has left actors or tells behind, and the warnings that say so.
NOT_DRAINED = 81
NOT_DRAINED_WARNINGS = "the drain has ended before all actors have moved", "the node stops before all tells were delivered; they may be lost"
# `cluster check` begins so many seconds after a fault, if that lasts until the probes of the check have timed out.
CHECK_BEGIN, CHECKED_LENGTH = 2, 9
# A shutdown and a restore of etcd keep no actor from running.
HARMLESS = ("terminate", "restore")


class FaultyCluster:
    """Without `etcd`, the names are in the distributed map. Faults that can excuse something are added to `periods`."""
    NUMBERS = NODES

    def __init__(self, folder, hosts, etcd, periods):
        self.folder, self.hosts, self.etcd, self.periods = folder, hosts, etcd, periods
        self.history = folder / "history"
        self.history.touch()
        self.history_read = 0
        # The nodes that must not start yet, and the exit codes of those that were told to end.
        self.held_down, self.exit_codes = set(), {}
        self.nodes = [self.start(number) for number in self.NUMBERS]

    def id(self, number):
        return f"{self.hosts[number].address}:3320"

    def application_flags(self):
        return (f"--plugin={build.plugin('faults_plugin')}",)

    def start(self, number):
        home = self.folder / str(number)
        # With the map, only a quorum keeps a node that starts alone from forming a cluster of its own.
        store = self.etcd.store_flags if self.etcd else (f"--cluster.minimum-peers-quorum={len(self.NUMBERS) // 2 + 1}",)
        return Node(home, *self.application_flags(), "--cluster.enabled=true", *store, f"--data.dir={home}/data",
                    f"--remoting.bind={self.hosts[number].address}", "--remoting.insecure=true",
                    "--discovery.static.hosts=" + ",".join(f"{self.hosts[each].address}:3322" for each in self.NUMBERS),
                    "--shutdown.drain-timeout=10s", environment={"FAULTS_HISTORY": str(self.history), "FAULTS_NODE": str(number)},
                    preexec_fn=self.hosts[number].enter)

    def supervise(self):
        """Starts the nodes that have ended. One that has ended without a reason fails the test."""
        for number, node in enumerate(self.nodes):
            if (code := node.process.poll()) is not None and number not in self.held_down:
                # Another fault can keep the drain of a shutdown from moving the actors, or from forwarding their messages.
                if code == NOT_DRAINED and any(map(node.lines, NOT_DRAINED_WARNINGS)):
                    code = 0
                assert code == self.exit_codes.pop(number, TRY_AGAIN), f"node {number} has ended with {code}: {node.stderr()}"
                self.nodes[number] = self.start(number)

    def run_until(self, moment):
        while (left := moment - time.monotonic()) > 0:
            time.sleep(min(left, 0.1))
            self.supervise()

    def run_round(self, faults):
        begin = time.monotonic()
        steps = []
        for fault in faults:
            effect = getattr(self, fault.kind.replace("-", "_"))(fault)
            steps += [(fault.begin, effect), (fault.end, effect)]
        for offset, effect in sorted(steps + self.checks(faults), key=lambda step: step[0]):
            self.run_until(begin + offset)
            next(effect, None)

    def checks(self, faults):
        """Returns further steps of a round. The end of one fault can end another, so only single faults are checked."""
        fault, *others = faults
        if others or fault.kind in HARMLESS or fault.end - fault.begin < CHECKED_LENGTH:
            return []
        check = self.check_during(fault)
        return [(fault.begin + CHECK_BEGIN, check), (fault.end, check)]

    def check_during(self, fault):
        """Asks another node, which must report a finding about the affected one, or one that this has made."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            check = pool.submit(findings, self.nodes[(fault.node + 1) % len(NODES)])
            yield
        affected, found = self.id(fault.node), check.result()
        # The other end of a broken link may have isolated itself already.
        assert any(one["subject"].startswith(affected) or one["nodes"] == [affected]
                   or ("has isolated itself" in one["detail"] and affected in one["detail"]) for one in found), \
            f"during {fault}, cluster check has found: {found}"

    def findings(self):
        return [f"cluster check: {one['check']}: {one['detail']}" for one in findings(self.nodes[0])]

    # Each kind of fault is a generator that begins the fault, yields, and ends it.

    def kill(self, fault):
        crash = self.note(Trouble.CRASHED, fault.node)
        self.nodes[fault.node].kill()
        crash.end = time.monotonic()
        yield from self.stay_down(fault.node, -signal.SIGKILL)

    def terminate(self, fault):
        self.nodes[fault.node].send(signal.SIGTERM)
        yield from self.stay_down(fault.node, 0)

    def freeze(self, fault):
        self.note_cut_off(fault.node)
        self.nodes[fault.node].send(signal.SIGSTOP)
        yield
        resumption = self.note(Trouble.RESUMED, fault.node)
        self.nodes[fault.node].send(signal.SIGCONT)
        resumption.end = time.monotonic()

    def unplug(self, fault):
        self.note_cut_off(fault.node)
        self.hosts[fault.node].unplug()
        yield
        self.hosts[fault.node].plug_in()

    def drop(self, fault):
        self.note_split()
        yield from self.block(self.links(fault.node, fault.peers), refuses=False)

    def reject(self, fault):
        yield from self.block(self.links(fault.node, fault.peers), refuses=True)

    def one_way(self, fault):
        self.note_split()
        links = [(sender, receiver) for sender, receiver in self.links(fault.node, fault.peers)
                 if (receiver == fault.node) == fault.inbound]
        yield from self.block(links, fault.refuses)

    def closed_port(self, fault):
        self.note_split()
        with closed_port(self.hosts[fault.node], [self.hosts[peer] for peer in fault.peers], PORTS[fault.port],
                         fault.inbound, fault.refuses):
            yield

    def lose_etcd(self, fault):
        self.note(Trouble.LOST_STORE, fault.node)
        yield from self.block(self.links(fault.node, [len(NODES)]), fault.refuses)

    def restore(self, _):
        snapshot = self.folder / "snapshot"
        assert self.etcd.succeeds("snapshot", "save", str(snapshot)), "snapshot"
        yield
        loss = self.note(Trouble.DATA_LOST)
        self.etcd.restore(snapshot)
        loss.end = time.monotonic()
        self.run_until(loss.end + REPAIR)

    def stay_down(self, number, exit_code):
        self.exit_codes[number] = exit_code
        self.held_down.add(number)
        yield
        self.held_down.remove(number)

    @staticmethod
    def links(number, peers):
        """Returns (sender, receiver) for both directions."""
        return [link for peer in peers for link in ((number, peer), (peer, number))]

    def block(self, links, refuses):
        """Its end also ends what another fault has blocked at the same receivers."""
        for sender, receiver in links:
            (self.hosts[receiver].reject if refuses else self.hosts[receiver].drop)(self.hosts[sender])
        yield
        for receiver in {receiver for _, receiver in links}:
            self.hosts[receiver].heal()

    def note(self, trouble, node=None):
        """The period lasts until the cluster has recovered, unless the caller ends it."""
        self.periods.append(Period(trouble, node, time.monotonic()))
        return self.periods[-1]

    def note_cut_off(self, number):
        self.note(Trouble.LOST_STORE, number)
        self.note_split()

    def note_split(self):
        if not self.etcd:
            self.note(Trouble.MAP_SPLIT)

    def note_recovery(self):
        for period in self.periods:
            if period.end == math.inf:
                period.end = time.monotonic()

    def new_messages(self):
        """Returns what the actors have added to the history since the last call."""
        with open(self.history, "rb") as history:
            history.seek(self.history_read)
            lines, newline, _ = history.read().rpartition(b"\n")
        self.history_read += len(lines) + len(newline)
        return [Message.parse(line) for line in lines.decode().splitlines()]

    def obstacles(self):
        """Returns what keeps the nodes from being one cluster in which each record has all its copies."""
        self.supervise()
        found = [f"node {number} has not ended" for number in self.exit_codes]
        for number, node in enumerate(self.nodes):
            status, cluster = request(node, "GET", "/v1/cluster")
            if status != 200 or request(node, "GET", "/readyz")[0] != 200:
                found.append(f"node {number} is not ready")
            elif cluster["members"]["active"] != len(self.NUMBERS):
                found.append(f"node {number} has the members {cluster['members']}")
            elif not self.etcd and (cluster["partitions"]["owned"] == 0 or cluster["partitions"]["moving"] != 0):
                found.append(f"node {number} has the partitions {cluster['partitions']}")
        return found

    def survey(self):
        """Returns None if a node does not list its actors."""
        hosts = collections.defaultdict(list)
        for number, node in enumerate(self.nodes):
            status, actors = request(node, "GET", "/v1/actors?node=self&limit=1000")
            if status != 200:
                return None
            for actor in actors["items"]:
                hosts[actor["name"]].append(number)
        replies = {name: [identify(node, name)[1] for node in self.nodes] for name in hosts}
        return Survey(dict(hosts), replies, set(self.etcd.actor_names()) if self.etcd else None)

"""An etcd with authentication is restarted and compacted for --fault-seconds, under a light load and with the default settings.

No pause of a node may outlast its fault by more than LIMIT. A fault ends when etcd says that it is healthy again.
"""

import contextlib
import itertools
import json
import random
import time
import urllib.request

import pytest

from faults.runs import announce, keeping_evidence, seed_of
from support.admin import request
from support.cluster import Cluster
from support.etcd import ACTORS, AS_ROOT, PATIENT, ROOT, start_etcd_members
from support.findings import check_says_healthy
from support.waiting import DEADLINE, eventually

LIMIT = 10
# The seconds between two faults. They are enough for a node that no longer renews its lease to pause, and to exceed the limit.
CALM = 25
PAUSED, CONTINUED = "the actor registry does not respond; actors wait until it does", "the actor registry responds again; actors continue"


class Run:
    def __init__(self, members, nodes, seed):
        self.members, self.nodes, self.random = members, nodes, random.Random(seed)
        self.names = (f"n{number}" for number in itertools.count())
        self.sums = [0] * len(nodes)
        self.fault_end = time.monotonic()
        # The longest time for which a pause or a call has outlasted a fault.
        self.worst = 0

    def ctl(self, *words):
        return eventually(words[0], lambda: self.members[0].ctl(ROOT, *words, "-w", "json").stdout)

    def restart(self, members, seconds):
        is_clean = self.random.random() < 0.5
        for member in members:
            if is_clean:
                member.process.terminate()
                member.process.wait(DEADLINE)
            member.stop()
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            # These may fail. They keep requests in flight.
            for node in self.nodes:
                request(node, "DELETE", "/v1/actors/absent", timeout=0.5)
            time.sleep(0.5)
        for member in members:
            member.start()

    def restart_one(self):
        self.restart([self.random.choice(self.members)], self.random.choice((0, 5)))

    def restart_all_at_once(self):
        self.restart(self.members, 0)

    def restart_all_after_the_lease(self):
        self.restart(self.members, self.random.uniform(10, 20))

    def compact(self):
        revision = json.loads(self.ctl("put", "other", "x"))["header"]["revision"]
        assert self.members[0].succeeds(ROOT, *PATIENT, "compact", "--physical", str(revision)), "compact"

    def compact_and_restart(self):
        self.compact()
        self.restart_all_at_once()

    def revoke_tokens(self):
        self.members[0].revoke_tokens()

    def is_serving(self):
        """Returns whether a member is healthy, which needs a majority. The beginning of the first such check ends the fault."""
        self.fault_end = time.monotonic()
        for member in self.members:
            with contextlib.suppress(OSError), urllib.request.urlopen(f"{member.endpoint}/health", timeout=2):
                return True
        return False

    def note_delay(self, what, begin):
        delay = time.monotonic() - begin
        self.worst = max(self.worst, delay)
        if delay > LIMIT:
            pytest.fail(f"{what} has outlasted the fault by {delay:.1f} s", pytrace=False)

    def insist(self, what, attempt):
        """Repeats an attempt until it succeeds, and returns its result."""
        begin = time.monotonic()
        while not (result := attempt()):
            self.note_delay(what, begin)
            time.sleep(0.2)
        self.note_delay(what, begin)
        return result

    def wait_until_working(self, node):
        while len(node.lines(PAUSED)) > len(node.lines(CONTINUED)):
            self.note_delay("the pause of the actors", self.fault_end)
            time.sleep(0.1)

    def spawn(self, node):
        name = next(self.names)
        return request(node, "POST", "/v1/actors", {"name": name, "kind": "demo.counter"}, LIMIT)[0] == 201 and name

    def add_one(self, node, name):
        status, reply = request(node, "POST", f"/v1/actors/{name}/ask", {"type": "google.protobuf.Int64Value", "message": 1}, LIMIT)
        return status == 200 and int(reply["message"])

    def use(self, node, other):
        """An actor is spawned, found by the other node, and stopped."""
        name = self.insist("a spawn", lambda: self.spawn(node))
        self.insist("an ask", lambda: self.add_one(other, name))
        self.insist("a stop", lambda: request(node, "DELETE", f"/v1/actors/{name}", timeout=LIMIT)[0] in (204, 404))

    def check_watch_and_state(self, number):
        """The node notices that the record of its first actor is deleted, and that actor has never lost its state."""
        name = f"sum{number}"
        self.ctl("del", ACTORS + name)
        self.insist("the repair of a record", lambda: "kvs" in json.loads(self.ctl("get", ACTORS + name)))
        total = self.insist("an ask", lambda: self.add_one(self.nodes[number], name))
        assert total > self.sums[number], f"{name} has started again"
        self.sums[number] = total

    def round(self, fault):
        fault()
        eventually("etcd serves", self.is_serving)
        for turn in itertools.count():
            for node in self.nodes:
                self.wait_until_working(node)
            for node, other in itertools.permutations(self.nodes):
                self.use(node, other)
            if turn == 0:
                self.note_delay("the first use of the registry", self.fault_end)
            if time.monotonic() > self.fault_end + CALM:
                break
            time.sleep(5)
        self.check_watch_and_state(self.random.randrange(len(self.nodes)))

    def faults(self):
        """Yields each kind once before any is repeated."""
        kinds = [
            self.restart_one,
            self.restart_all_at_once,
            self.restart_all_after_the_lease,
            self.compact,
            self.compact_and_restart,
            self.revoke_tokens,
        ]
        while True:
            yield from self.random.sample(kinds, len(kinds))


@pytest.mark.long(minutes=2)
@pytest.mark.timeout(0)  # The duration is an option, and each wait has a deadline.
def test_no_pause_outlasts_a_restart_or_a_compaction_of_etcd_by_ten_seconds(folder, pytestconfig):
    seed = seed_of(pytestconfig)
    print(f"\nto repeat these faults, add: --fault-seed={seed}", flush=True)
    members = start_etcd_members(folder, 3)
    print(json.loads(members[0].ctl("endpoint", "status", "-w", "json").stdout)[0]["Status"]["version"], "is the version of etcd")
    members[0].enable_authentication()
    cluster = Cluster(
        folder, 2, "--cluster.store=etcd", "--etcd.endpoints=" + ",".join(member.endpoint for member in members), *AS_ROOT, "--demo.kinds=true"
    )
    with contextlib.ExitStack() as stack, keeping_evidence(folder, f"etcd-restarts-{seed}"):
        nodes = [stack.enter_context(cluster.start(number)) for number in range(2)]
        cluster.settled()
        for number, node in enumerate(nodes):
            node.ctl("spawn", f"sum{number}", "--kind", "demo.counter")
        run, end, worst = Run(members, nodes, seed), time.monotonic() + pytestconfig.getoption("fault_seconds"), []
        for fault in itertools.takewhile(lambda _: time.monotonic() < end, run.faults()):
            announce([fault.__name__])
            run.worst = 0
            run.round(fault)
            worst.append(run.worst)
            print(f"    outlasted by at most {run.worst:.1f} s", flush=True)
        check_says_healthy(*nodes)
        print(f"{len(worst)} faults and {sum(len(node.lines(PAUSED)) for node in nodes)} pauses; the longest delay was {max(worst):.1f} s")

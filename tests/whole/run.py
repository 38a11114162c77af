"""Runs the probes against a deployment, lets events happen, and fails the test if the judge objects."""
import concurrent.futures
import contextlib
import itertools
import random
import threading
import time

import pytest

from faults.runs import RECOVERY
from support.waiting import eventually
from whole.deployment import NAMES
from whole.exceptions import Effect, excused
from whole.judge import Judge
from whole.probes import configure, features_of, make_probes, start_application

# The time within which each feature must work again, and for which it may be stuck without a critical finding.
LIMIT = 30
# The documented time until a failover begins.
DETECTION = 20
PROBE_PAUSE, CHECK_PAUSE = 1.5, 4


def say(text):
    print(time.strftime("%T", time.gmtime()), text, flush=True)


class Run:
    def __init__(self, cluster, limit=LIMIT):
        self.features = features_of(cluster.registry)
        self.cluster, self.judge, self.probes = cluster, Judge(limit), make_probes(self)
        # The names of the current events, which remain until the next ones begin, and whether one still lasts.
        self.events, self.is_disturbed = (), False
        self.has_ended, self.tasks = threading.Event(), []

    @contextlib.contextmanager
    def probing(self):
        self.cluster.wait_until_settled()
        start_application(self.cluster.members[0])
        configure(self.cluster)
        with concurrent.futures.ThreadPoolExecutor(len(self.probes) + 2) as pool:
            self.tasks = [pool.submit(self.keep_supervising), pool.submit(self.keep_checking),
                          *(pool.submit(self.keep_using, probe) for probe in self.probes)]
            try:
                self.expect_progress("at the start", self.features, RECOVERY)
                self.conclude()
                yield self
            finally:
                self.has_ended.set()
        self.conclude()

    # -- In the background

    def keep_supervising(self):
        while not self.has_ended.wait(0.5):
            self.cluster.supervise()

    def keep_using(self, probe):
        """A few calls go to nodes in trouble, which need not reply, but must not reply wrongly."""
        for turn in itertools.count(random.randrange(12)):
            if self.has_ended.wait(random.uniform(0.5, 1.5) * PROBE_PAUSE):
                return
            members = self.cluster.serving()
            if not members or random.random() < 0.1:
                members = list(self.cluster.members)
            probe.use(members[turn % len(members)])

    def keep_checking(self):
        while not self.has_ended.wait(CHECK_PAUSE):
            if self.judge.stuck_since(time.monotonic() - 2 * CHECK_PAUSE):
                self.judge.note_check(time.monotonic(), self.check().returncode == 0, self.excused(Effect.ENDS))

    def check(self):
        return random.choice(self.cluster.serving() or self.cluster.members).node.try_ctl("cluster", "check")

    # -- For probes and events

    @property
    def is_alone(self):
        return len(self.events) == 1

    def excused(self, effect):
        """Two events amount to a full restart if one stops the last node that the other has left running."""
        implied = ["full-restart"] if self.cluster.has_stopped_fully else []
        return excused(effect, self.cluster.registry, *self.events, *implied)

    def keeps_memory(self, feature):
        """A second event can keep a shutdown from moving its actors."""
        return self.is_alone and feature not in self.excused(Effect.RESETS)

    def command(self, member, *words):
        """Runs goaktctl, and returns true if its effect can be confirmed. A second event may make it fail, or undo its effect."""
        result = member.node.try_ctl(*words, "--wait-timeout=45s")
        assert result.returncode == 0 or not self.is_alone, f"goaktctl {' '.join(words)}: {result.stdout}{result.stderr}"
        return self.is_alone

    @staticmethod
    def insist(member, *words):
        eventually(lambda: member.node.ctl(*words), deadline=RECOVERY)

    def confirm(self, command, complaint, offenders):
        if offenders:
            self.judge.fail("honesty", command, f"it has succeeded, but {complaint}: {sorted(offenders)}")

    def save_probes(self):
        """Returns a function that makes the probes forget what they see from now on."""
        saved = [dict(probe.last) for probe in self.probes]

        def rewind():
            for probe, last in zip(self.probes, saved):
                with probe.lock:
                    probe.last = last
        return rewind

    # -- For tests

    def undergo(self, event, member):
        """The event lasts until the features work in spite of it, or until `cluster check` must have noticed that they do not."""
        say(f"{event.name} ({member.name})")
        self.begin(event)
        waiting = self.excused(Effect.WAITS)
        with event.happening(self, self.cluster, member):
            begin = time.monotonic()
            if len(self.cluster.serving()) != len(NAMES) or waiting:
                self.expect_progress("during the event", set(self.features) - waiting - self.excused(Effect.ENDS), DETECTION + self.judge.limit)
                if unavailable := self.wait_for(waiting, begin + DETECTION, begin + self.judge.limit + 2 * CHECK_PAUSE):
                    say(f"    waiting, as expected: {' '.join(sorted(unavailable))}")
        self.recover()

    def undergo_together(self, events, chance):
        """The events overlap, and last for random times. Some end just before or after a failover."""
        def happen(event, member, delay, length):
            time.sleep(delay)
            say(f"{event.name} ({member.name}) for {length:.1f} s")
            with event.happening(self, self.cluster, member):
                time.sleep(length)

        self.begin(*events)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for task in [pool.submit(happen, event, chance.choice(self.cluster.members[:len(NAMES)]), chance.uniform(0, 4), chance.uniform(4, 15))
                         for event in events]:
                task.result()
        self.recover()

    def begin(self, *events):
        self.events, self.is_disturbed = tuple(event.name for event in events), True
        self.cluster.has_stopped_fully = False

    def recover(self):
        self.is_disturbed = False
        begin, may_end = time.monotonic(), self.excused(Effect.ENDS)
        self.expect_progress("after the event", set(self.features) - may_end, self.judge.limit)
        if ended := self.wait_for(may_end, begin, begin + self.judge.limit):
            say(f"    ended, as expected: {' '.join(sorted(ended))}")
            start_application(self.cluster.members[0])
            self.expect_progress("after a new start", may_end, self.judge.limit)
        self.conclude()
        self.cluster.wait_until_settled()
        self.insist(self.cluster.members[0], "cluster", "check")

    def wait_for(self, features, moment, deadline):
        """Returns the features that have not worked through each serving node between the two times."""
        while (behind := self.judge.behind(features, [member.name for member in self.cluster.serving()], moment)) \
                and time.monotonic() < deadline:
            time.sleep(0.2)
        return behind

    def expect_progress(self, when, features, limit):
        begin = time.monotonic()
        behind = self.wait_for(features, begin, begin + limit)
        say(f"    {when}, {len(features) - len(behind)} of {len(features)} features work within {time.monotonic() - begin:.0f} s")
        for feature, reason in behind.items():
            self.judge.fail("recovery", feature, f"no progress for {limit} s {when}, {reason}")
        if behind:
            say(self.check().stdout)

    def conclude(self):
        for task in self.tasks:
            if task.done():
                task.result()
        if verdict := self.judge.verdict():
            pytest.fail("\n".join([f"with {' and '.join(self.events) or 'no event'}:", *verdict]), pytrace=False)

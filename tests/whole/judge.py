"""Applies the rules of safety, recovery and honesty to what the probes have seen. It uses no clock and no process."""
import collections
import math
import threading


class Judge:
    """Any thread may call it. `limit` is the time for which a feature may be stuck in a cluster that calls itself healthy."""

    def __init__(self, limit):
        self.limit = limit
        self.lock = threading.RLock()
        # The first failure for each rule and subject.
        self.failures = {}
        # By feature: the uses whose goals have not been reached, and the time at which one last was.
        self.open, self.progressed = collections.defaultdict(list), {}
        # By feature and node: the beginning of the latest use that has reached its goal, and the latest result.
        self.reached, self.results = {}, {}
        self.last_alarm = -math.inf

    def fail(self, rule, subject, detail):
        with self.lock:
            self.failures.setdefault((rule, subject), detail)

    def note_violation(self, feature, violation):
        self.fail("safety", feature, violation)

    def note_error(self, feature, node, error):
        self.results[feature, node] = error

    def note_reading(self, feature, node, begin, end, progress, goal):
        with self.lock:
            self.results[feature, node] = f"at {progress} of {goal}"
            uses, self.open[feature] = [*self.open[feature], (node, begin, goal)], []
            for its_node, its_begin, its_goal in uses:
                if its_goal > progress:
                    self.open[feature].append((its_node, its_begin, its_goal))
                else:
                    self.reached[feature, its_node] = max(its_begin, self.reached.get((feature, its_node), its_begin))
                    self.progressed[feature] = end

    def behind(self, features, nodes, moment):
        """Returns the features that have not completed a use through each node that began after the moment, each with a reason."""
        with self.lock:
            return {feature: f"through {node}: {self.results.get((feature, node))}" for feature in features for node in nodes
                    if self.reached.get((feature, node), -math.inf) < moment}

    def stuck_since(self, moment):
        with self.lock:
            return [feature for feature, last in self.progressed.items() if last <= moment]

    def note_check(self, moment, is_healthy, excused=()):
        """Takes the result of `cluster check`."""
        if not is_healthy:
            self.last_alarm = moment
        elif moment - self.last_alarm >= self.limit:
            for feature in set(self.stuck_since(moment - self.limit)) - set(excused):
                self.fail("honesty", feature, f"stuck for {self.limit} s in a cluster that is called healthy")

    def verdict(self):
        with self.lock:
            return [f"{rule}: {subject}: {detail}" for (rule, subject), detail in self.failures.items()]

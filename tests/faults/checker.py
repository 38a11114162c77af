"""Judges a run of the fault suite. It uses no clock and no process, only what the others have recorded.

At all times:

- No two instances of a name handle messages at once.
- An actor does not return after a stop has been acknowledged.

When the faults have ended:

- Each actor whose spawn was acknowledged runs, unless it may have been stopped.
- No name runs twice, and all nodes reach the instance that runs.
- etcd has records of exactly the names that run.

`Excuse` lists the exceptions. One more needs no rule: a handler that has begun may end while a successor runs, and so the
history has only the times at which handlers begin. All times are seconds of time.monotonic().
"""
import collections
import dataclasses
import enum
import math

# A node pauses its actors this long before it can lose their names. So the guarantees assume that a thread which is ready
# runs within this time, and the checker assumes no more.
REACTION = 2
# After the store has lost data, the registry agrees with what runs within this time.
REPAIR = 15
# An instance that may run handles five messages a second. After this long without one, it counts as paused.
SILENCE = REACTION / 2


class Excuse(enum.Enum):
    JUST_RESUMED = "messages of a replaced instance just after its frozen process resumed"
    STORE_LOST_DATA = "messages of a duplicate just after the store lost data"
    STOP_AFTER_DATA_LOSS = "actors that survived a stop just after the store lost data, when names can have duplicates"
    STOP_NOT_STORED = "actors that survived a stop because their node failed or lost the store before it had removed the record"
    STOP_DURING_SPLIT = "actors that survived a stop during a split of the distributed map"


class Trouble(enum.Enum):
    """The faults that are the precondition of an excuse."""
    CRASHED = enum.auto()
    RESUMED = enum.auto()
    LOST_STORE = enum.auto()
    MAP_SPLIT = enum.auto()
    DATA_LOST = enum.auto()


@dataclasses.dataclass
class Period:
    """`node` is None if the whole cluster is affected."""
    trouble: Trouble
    node: object
    begin: float
    end: float = math.inf


@dataclasses.dataclass(frozen=True)
class Message:
    """An instance has begun to handle a message. `origin` identifies the spawn; a move or relocation makes a new instance."""
    time: float
    name: str
    origin: str
    instance: str

    @staticmethod
    def parse(line):
        nanoseconds, name, origin, instance = line.split()
        return Message(int(nanoseconds) / 1e9, name, origin, instance)

    @property
    def node(self):
        return node_of(self.instance)


@dataclasses.dataclass(frozen=True)
class Spawn:
    """An acknowledged spawn. Others promise nothing."""
    name: str
    origin: str
    begin: float
    end: float


@dataclasses.dataclass(frozen=True)
class Stop:
    """A stop that was acknowledged at `end`. Without that, it may take effect at any time, or never."""
    name: str
    begin: float
    end: float = math.inf


@dataclasses.dataclass(frozen=True)
class Survey:
    """What the nodes say after the faults."""
    # For each name, the nodes that list such an actor.
    hosts: dict
    # For each of these names, what an ask through each node has returned: an instance, or None.
    replies: dict
    # The names that have records, or None if the store cannot be read from outside.
    records: object = None


def node_of(instance):
    return int(instance.partition("/")[0])


class Turns:
    """Follows which instance of each name has handled the latest message."""

    def __init__(self):
        self.latest = {}
        # For each instance that has been replaced: its last message, and the next one of its name.
        self.replaced = {}

    def add(self, message):
        """If the instance of the message had been replaced, returns its entry of `replaced`."""
        previous, self.latest[message.name] = self.latest.get(message.name), message
        if previous and previous.instance != message.instance:
            self.replaced[previous.instance] = previous, message
        return self.replaced.pop(message.instance, None)


class Checker:
    """Calls and periods must be added before the messages that follow them."""

    def __init__(self):
        self.periods = []
        self.spawns, self.stops = collections.defaultdict(list), collections.defaultdict(list)
        self.excused = collections.Counter()
        self.messages = 0
        # The first violation for each name.
        self.violations = {}
        self.all_turns, self.strict_turns = Turns(), Turns()
        self.hosts = collections.defaultdict(set)
        self.survivors = set()

    def add_call(self, call):
        (self.spawns if isinstance(call, Spawn) else self.stops)[call.name].append(call)

    def add_messages(self, messages):
        for message in sorted(messages, key=lambda each: each.time):
            self.messages += 1
            self.hosts[message.name].add(message.node)
            has_returned = self.all_turns.add(message)
            if excuse := self.excuse_for_message(message):
                self.excused[excuse] += bool(has_returned)
            else:
                self.check_alone(message)
            if excuse is not Excuse.JUST_RESUMED:
                self.check_not_stopped(message)

    def check_alone(self, message):
        if turn := self.strict_turns.add(message):
            last, rival = turn
            # A paused instance may get its name back when its successor has failed. If the successor in fact still runs,
            # its own next message is the violation.
            if rival.time - last.time < SILENCE:
                self.violate(message, f"{message.instance} handled messages at {last.time:.3f} and {message.time:.3f}, "
                                      f"and {rival.instance} at {rival.time:.3f}")

    def check_not_stopped(self, message):
        spawn = next((each for each in self.spawns[message.name] if each.origin == message.origin), None)
        stops = [stop for stop in self.stops[message.name]
                 if spawn and spawn.end < stop.begin and stop.end < message.time and (spawn, stop) not in self.survivors]
        if not stops:
            return
        # The actor has handled no message since the first of these stops, so the later ones were those of its successors.
        first = min(stops, key=lambda stop: stop.end)
        if excuse := self.excuse_for_stop(first):
            self.survivors.update((spawn, stop) for stop in stops)
            self.excused[excuse] += 1
        else:
            self.violate(message, f"it was stopped at {first.end:.3f}, "
                                  f"but {message.instance} handled a message at {message.time:.3f}")

    def violate(self, message, text):
        self.violations.setdefault(message.name, f"{message.name}: {text}")

    def excuse_for_message(self, message):
        if message.node in self.affected(Trouble.RESUMED, message.time - REACTION, message.time):
            return Excuse.JUST_RESUMED
        if self.affected(Trouble.DATA_LOST, message.time - REPAIR, message.time):
            return Excuse.STORE_LOST_DATA
        return None

    def excuse_for_stop(self, stop):
        # A node acknowledges a stop before it has removed the record.
        during = stop.begin, stop.end + REACTION
        if self.affected(Trouble.DATA_LOST, stop.begin - REPAIR, stop.end):
            return Excuse.STOP_AFTER_DATA_LOSS
        if self.affected(Trouble.MAP_SPLIT, *during):
            return Excuse.STOP_DURING_SPLIT
        if self.hosts[stop.name] & (self.affected(Trouble.CRASHED, *during) | self.affected(Trouble.LOST_STORE, *during)):
            return Excuse.STOP_NOT_STORED
        return None

    def affected(self, trouble, begin, end):
        """Returns the nodes that had this trouble at some moment between these times."""
        return {each.node for each in self.periods if each.trouble is trouble and each.begin <= end and begin <= each.end}

    def required(self):
        """Returns the names with an acknowledged spawn that no stop can have followed."""
        return {name for name, spawns in self.spawns.items()
                if any(all(stop.end < spawn.begin for stop in self.stops[name]) for spawn in spawns)}

    def unsettled(self, survey):
        """Returns what contradicts the promises for the time after the faults."""
        found = [f"{name}: it runs nowhere" for name in self.required() - set(survey.hosts)]
        for name, hosts in survey.hosts.items():
            replies = survey.replies[name]
            if len(hosts) > 1:
                found.append(f"{name}: it runs on the nodes {hosts}")
            elif None in replies or len(set(replies)) > 1 or node_of(replies[0]) != hosts[0]:
                found.append(f"{name}: it runs on node {hosts[0]}, but the nodes reach {replies}")
        if survey.records is not None:
            found += [f"{name}: it has no record" for name in set(survey.hosts) - set(survey.records)]
            found += [f"{name}: it has a record but no actor" for name in set(survey.records) - set(survey.hosts)]
        return sorted(found)

    def summary(self):
        return "\n".join([f"{self.messages} messages of {len(self.hosts)} names were checked. Exceptions:",
                          *(f"{self.excused[excuse]:6} {excuse.name}: {excuse.value}" for excuse in Excuse)])

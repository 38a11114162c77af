"""What entries share: floors, the steps that prepare their scenes, and the populations of the sites."""

import signal

from wide.clients import App, Ctl, Http, Pages, Step
from wide.entry import Entry
from wide.steps import Crash, File, Launch, Pick, Settled, Signal, Steps, Until, ask, body, line, tell


def spawn(name: str = "$name", kind: str = "demo.counter", at: str | None = None) -> Http:
    return Http("POST /v1/actors", {"name": name, "kind": kind, "placement": "local"}, at)


def call(grain: str, kind: str, **message: object) -> Http:
    return Http(f"POST /v1/grains/{grain}/ask", body(kind, message))


def declare(source: str, document: object) -> Steps:
    """Waits until the actors run."""
    agrees = Until(Http(f"GET /v1/declared-actors?source={source}&differing=true", has='"agrees":true'))
    return Steps(Http(f"PUT /v1/declarations/{source}?prune=true&force=true&acceptLosses=true", document), agrees)


def lacks(request: str, text: str) -> Http:
    return Http(request, has=rf"(?s)\A(?!.*{text})")


ONE, ADD = body("Int64Value", 1), body("api.Add", {"amount": 1})
LATER = ONE | {"target": "one", "inMs": 36_000_000}
ALL = "n0", "n1", "n2"
IS_EMPTY = r'"items":\[\]'

# Actors and grains. They run on the first node, unless their name says otherwise.
ACTOR, ACTORS, FAR_ACTORS = spawn("$p"), spawn(), spawn(at="n1")
GRAINS, FAR_GRAINS = ask("grain/tally/$name", "api.Add", {}), ask("grain/tally/$name", "api.Add", {}, at="n1")
SUSPENDED = Http("POST /v1/actors/$name/suspend")
GONE = lacks("GET /v1/actors?prefix=$p&nodes=all", "$p")
INACTIVE = Http("GET /v1/grains?prefix=tally/$p", has=IS_EMPTY)
COUNTED = Http("POST /v1/actors/$p/ask", body("Empty", {}), has='"message":"?$n\\b')
NAMES = File("$p.names", "$name")
TO_ACTOR, TO_ACTORS, TO_GRAINS = (
    File("$p.ndjson", each) for each in (line("$p", "Int64Value", 1), line("$name", "Int64Value", 1), line("grain/tally/$name", "api.Bump", {}))
)
BACKLOG = Steps(ACTOR, Http("POST /v1/actors/$p/suspend"), tell("$p", "Int64Value", 1))
# The grain waits until the file exists.
GRAIN_BACKLOG = Steps(Http("POST /v1/grains/tally/$p/messages", body("api.Wait", {"file": "$folder/$p.go"})), tell("grain/tally/$p", "api.Bump", {}))
GRAIN_CONTINUES = File("$p.go", "")
DEAD_LETTERS = Steps(BACKLOG, Http("POST /v1/actors/$p/mailbox/purge", {}), Http("POST /v1/actors/$p/reinstate"))
LETTER_IDS = Steps(DEAD_LETTERS, Until(Pick(Http("GET /v1/deadletters?to=$p&limit=1000"))))
WORDS, NEWS = tell("$p", "StringValue", "$word"), Http("POST /v1/topics/$p/messages", body("StringValue", "$word"), repeats=True)
SCHEDULES = Http("POST /v1/schedules", LATER | {"ref": "$name"})
CANCELLED = Http("DELETE /v1/schedules/$name")
PINNED, UNPINNED = Http("PUT /v1/placement/pins/$p", {"node": "n0", "force": True}), Http("DELETE /v1/placement/pins/$p")
POLICY, NO_POLICY = Http("PUT /v1/placement/demo.pinger", {"strategy": "rr"}), Http("DELETE /v1/placement/demo.pinger")
KEYS = Steps(spawn("$p", "interop.replica"), ask("$p", "StringValue", "write counter-$name 1", has='"ok"'))
OPERATION = Pick(Http("POST /v1/state/prune"))
CONTEXT = Ctl("context set $p endpoints=unix:///none")

# Declarations.
DOCUMENT = {"actors": [{"name": "$p", "kind": "demo.echo", "count": "$n"}]}
DECLARED, UNDECLARED = declare("$p", DOCUMENT), declare("$p", {})
COUNTED_FILE = File("$p.yaml", "actors: [{name: $p, kind: demo.echo, count: $n}]", repeats=False)
LISTED_FILE = File("$p.yaml", "  - {name: $name, kind: demo.echo}", head="actors:\n")
APPLIED = Ctl("apply -f $p.yaml --source $p", at="n0")

# Durable grains.
STATES = ask("grain/ledger/$name", "api.Add", {"amount": 1})
NO_STATES = Http("GET /v1/state/actors?prefix=ledger/$p", has=IS_EMPTY)
EVENTS = Http("POST /v1/grains/source/$p/ask", body("UInt32Value", "$n"))
WAITING = call("durable.counter/$p", "durable.Transfer", to="nobody", furtherCopies="$n")
WAITING_IDS = Steps(WAITING, Pick(Pages("GET /v1/state/messages?to=durable.missing/nobody&limit=1000")))
REMINDERS = ask("grain/durable.counter/$p", "durable.Remind", {"name": "$name", "delayMs": 36_000_000})
DELIVERED = Until(Http("GET /v1/state/messages?limit=1", has=IS_EMPTY))
FOLLOWED = Until(Http("GET /v1/projections/sum", has='"lag":0,'))
STOPPED = Steps(
    Http("POST /v1/grains/source/$p/ask", body("Int32Value", -1)), Until(Pick(Http("GET /v1/projections/sum"), r'"failure":\{"cursor":"(\w+)'))
)
ABANDONED = Steps(EVENTS, FOLLOWED, Signal("n0", signal.SIGTERM), Launch("n0", without="projection_plugin"))
CRASH = Crash(call("durable.counter/$p", "durable.Add", then="crash"))
QUARANTINED = Steps(CRASH, Until(call("durable.counter/$p", "durable.Get")), CRASH, Until(Http("GET /v1/quarantine", has="quarantined")))

# Members.
SETTLED = Settled()
ON_N2, UNCORDONED = spawn(at="n2"), Http("POST /v1/nodes/n2/uncordon", {})
N2_IS_EMPTY = Http("GET /v1/actors?node=self", at="n2", has=IS_EMPTY)
REMOVED = Http("DELETE /v1/actors/$name")
# The drain waits for the busy actor.
DRAINING = Steps(
    spawn("$p", "demo.sleeper", "n2"),
    Http("POST /v1/actors/$p/messages", body("Duration", "3600s"), "n2"),
    Pick(Http("POST /v1/nodes/n2/drain", {"actorGraceMs": 600_000, "acceptLosses": True}, detached=True)),
    Until(Http("GET /v1/operations/$name", has='"total":[1-9]')),
)
NOT_DRAINING = Steps(Until(Http("GET /v1/operations/$name", has='"state":"cancelled"')), Http("DELETE /v1/actors/$p"), UNCORDONED)
RESTARTS = [Steps(Signal(node, signal.SIGTERM), Launch(node)) for node in ("n2", "n1", "n0")]
N2_RETURNS = Steps(Signal("n2"), Launch("n2"), SETTLED)
N2_HAS_FAILED = Steps(Signal("n2", signal.SIGKILL), Until(Http("GET /v1/nodes?state=failed", has='"n2"')))
SPLIT = Steps(Signal("n1", signal.SIGSTOP), Signal("n2", signal.SIGSTOP), Until(Http("POST /v1/cluster/down-unreachable?dryRun=true", has="without")))
REUNITED = Steps(Signal("n1", signal.SIGKILL), Signal("n2", signal.SIGKILL), Launch("n1"), Launch("n2"), SETTLED)
ROLLING = Http("POST /v1/cluster/roll/step", {"run": "$p", "first": True, "commandHash": "wide"}, has='"run":"$p"')
NOT_ROLLING = Http("DELETE /v1/cluster/roll", has="cancelled")


# Datacenters.
def is_active(name: str, role: str) -> Until:
    return Until(Steps(*(Http(f"GET /v1/dcs/{name}", has=has) for has in ('"state":"active"', f'"role":"{role}"', '"stale":false'))))


def evacuate(source: str, target: str) -> Steps:
    activate = Http(f"POST /v1/dcs/{source}/activate")
    return Steps(Until(Http(f"POST /v1/dcs/{source}/evacuate", {"to": target}, source)), activate, is_active(source, "standby"))


HOME_SERVES = Steps(is_active("home", "serving"), is_active("away", "standby"))
AWAY_IS_DRAINED, AWAY_IS_ACTIVE = Http("POST /v1/dcs/away/drain", {}), Steps(Http("POST /v1/dcs/away/activate"), HOME_SERVES)
AWAY_HAS_FAILED = Steps(Signal("away", signal.SIGKILL), Until(Http("GET /v1/dcs/away", has='"state":"failed"')))
UNSERVED = Steps(evacuate("home", "away"), Signal("away", signal.SIGTERM), Until(Http("POST /v1/dcs/home/promote?dryRun=true")))
AWAY_RETURNS = Steps(Launch("away"), HOME_SERVES)

# Floors.
START = Entry("start", Ctl("version"))
BYTES = Entry("bytes", Http("GET /v1/nodes/self/config"))
TRIVIAL = Entry("trivial request", Http("GET /v1/version", repeats=True))
TRIVIAL_CALL = Entry("trivial call", App("GET /livez", repeats=True))
MEMBERS = Entry("request to all members", Http("GET /v1/version?nodes=all", repeats=True))
READ = Entry("read of a state", Http("GET /v1/state/actors/ledger%2F$p", repeats=True), given=[call("ledger/$p", "api.Add", amount=1)])
COMMIT = Entry("durable call", Http("POST /v1/grains/ledger/$p/ask", ADD, repeats=True), given=[call("ledger/$p", "api.Add")])
SPAWN = Entry("spawn", ACTORS, then=[REMOVED])
ACTIVATION = Entry("batch that activates", GRAINS)
TELLS = Entry("batch of tells", tell("$p", "Int64Value", 1), given=[ACTOR])
COMMITS = Entry("batch of durable calls", STATES)
SHUTDOWN = Entry("SIGTERM", Signal("n2", signal.SIGTERM), then=[N2_RETURNS], once=True)
BUNDLED = "/v1/nodes/self/config", "/v1/tree", "/metrics", "/v1/events", "/v1/deadletters", "/v1/logs", "/v1/debug/stacks"

STORE: list[tuple[int, Step]] = [
    (1000, ask("grain/parcel/$name", "api.Parcel", {"owner": "$name", "stage": "SENT", "tags": ["red"]})),
    (1000, Steps(EVENTS, FOLLOWED)),
    (100, Steps(WAITING, ask("grain/durable.counter/$name", "durable.Remind", {"name": "later", "delayMs": 36_000_000}))),
]
CROWD: list[tuple[int, Step]] = [
    (1, Steps(spawn("one", at="n1"), spawn("source", "load.source"), spawn("sink", "load.unbounded-sink"))),
    *((5000, Steps(spawn(f"tree-{at}", "demo.tree", at), ask(f"tree-{at}", "Int64Value", 1, at))) for at in ("n0", "n1")),
    (1000, GRAINS),
    (100, Steps(spawn("topic-$name", "behaviours.player"), ask("topic-$name", "behaviours.Do", {"action": "subscribe"}))),
    (100, declare("crowd", {"actors": [{"name": "declared", "kind": "demo.echo", "count": "$n"}]})),
    (100, Steps(SCHEDULES, Http("PUT /v1/placement/pins/pinned-$name", {"node": "n0", "force": True}))),
    (100, Steps(spawn("replica", "interop.replica"), ask("replica", "StringValue", "write counter-$name 1", has='"ok"'))),
    (100, DEAD_LETTERS),
    *STORE,
]

"""Calls the durable accounts of tests/faults/plugin/ledger.cc, and reads their events from PostgreSQL."""
import dataclasses
import enum
import re
import time
import typing

from support import build
from support.admin import NOT_SENT, request
from support.waiting import DEADLINE

KIND = "ledger.account"
# An account refuses a transfer that would leave it with a greater debt.
OVERDRAFT = 100


class Balance(typing.NamedTuple):
    """`count` is the number of operations that the account has applied."""
    count: int
    amount: int


class Transfer(typing.NamedTuple):
    id: str
    to: str
    amount: int


class Entry(typing.NamedTuple):
    """An event: the debit or the credit of a transfer, and the state after it."""
    position: int
    account: str
    id: str
    change: int
    balance: Balance


class Outcome(enum.Enum):
    DONE = enum.auto()
    REFUSED = enum.auto()
    NOT_APPLIED = enum.auto()
    UNKNOWN = enum.auto()


@dataclasses.dataclass(frozen=True)
class Call:
    """A read if it has no `transfer`. `balance` is the state that its reply or refusal shows. Times are of time.monotonic()."""
    account: str
    transfer: typing.Optional[Transfer]
    begin: float
    end: float
    outcome: Outcome
    balance: typing.Optional[Balance] = None
    problem: str = ""


def node_flags(url):
    return f"--plugin={build.plugin('ledger_plugin')}", "--state.engine=postgres", f"--state.postgres.url={url}"


def spawn(node, account, **options):
    """Returns the status and the document of the response."""
    return request(node, "POST", "/v1/actors", {"name": account, "kind": KIND, "ifAbsent": True, **options})


def message(transfer, padding=""):
    if not transfer:
        return {"type": "ledger.Read", "message": {}}
    return {"type": "ledger.Transfer", "message": {**transfer._asdict(), "padding": padding}}


def ask(node, account, transfer=None, timeout=DEADLINE / 2, padding=""):
    """Makes the transfer or reads the balance, and returns the Call. Never repeats the request."""
    begin = time.monotonic()
    status, document = request(node, "POST", f"/v1/actors/{account}/ask",
                               {**message(transfer, padding), "timeoutMs": int(1000 * timeout)}, 2 * timeout)
    return Call(account, transfer, begin, time.monotonic(), *interpret(status, document))


def interpret(status, document):
    """Returns the outcome, the balance and the problem of a response."""
    if status == 200:
        return Outcome.DONE, Balance(document["message"].get("count", 0), document["message"].get("amount", 0)), ""
    problem = document["code"] if document else str(status)
    if problem == "actor-error" and (found := re.search(r"refused at (\d+) (-?\d+)", document["detail"])):
        return Outcome.REFUSED, Balance(int(found[1]), int(found[2])), problem
    is_certain = problem in ("state-conflict", "state-unavailable", NOT_SENT)
    return Outcome.NOT_APPLIED if is_certain else Outcome.UNKNOWN, None, problem

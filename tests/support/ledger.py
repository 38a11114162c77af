"""Calls the durable accounts of tests/faults/plugin/ledger.cc, and reads their events."""
import dataclasses
import enum
import itertools
import re
import time
import typing

from support import build
from support.admin import NOT_SENT, request
from support.cursors import UNPUBLISHED, position_of
from support.waiting import DEADLINE

KIND = "ledger.account"
TALLY = "ledger.tally"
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


def node_flags(url=None):
    flags = f"--plugin={build.plugin('ledger_plugin')}", "--state.engine=postgres"
    return (*flags, f"--state.postgres.url={url}") if url else flags


def activate(node, account):
    """Returns the status of the response. An account that is not active is activated on that node."""
    return request(node, "POST", f"/v1/grains/{KIND}/{account}/activate", {"dryRun": False})[0]


def message(transfer, padding=""):
    if not transfer:
        return {"type": "ledger.Read", "message": {}}
    return {"type": "ledger.Transfer", "message": {**transfer._asdict(), "padding": padding}}


def ask(node, account, transfer=None, timeout=DEADLINE / 2, padding=""):
    """Makes the transfer or reads the balance, and returns the Call. Never repeats the request."""
    begin = time.monotonic()
    status, document = request(node, "POST", f"/v1/grains/{KIND}/{account}/ask",
                               {**message(transfer, padding), "timeoutMs": int(1000 * timeout)}, 2 * timeout)
    return Call(account, transfer, begin, time.monotonic(), *interpret(status, document))


def ask_tally(node, tally, to=None, count=0, timeout=DEADLINE / 2):
    """Makes a tally send credits to another one, or only reads it. Returns its Balance, or None after an error."""
    body = {"type": "ledger.Burst", "message": {"to": to, "credits": count}} if to else message(None)
    return interpret(*request(node, "POST", f"/v1/grains/{TALLY}/{tally}/ask", {**body, "timeoutMs": int(1000 * timeout)}, 2 * timeout))[1]


def interpret(status, document):
    """Returns the outcome, the balance and the problem of a response."""
    if status == 200:
        return Outcome.DONE, Balance(document["message"].get("count", 0), document["message"].get("amount", 0)), ""
    problem = document["code"] if document else str(status)
    if problem == "actor-error" and (found := re.search(r"refused at (\d+) (-?\d+)", document["detail"])):
        return Outcome.REFUSED, Balance(int(found[1]), int(found[2])), problem
    is_certain = problem in ("state-conflict", "state-unavailable", NOT_SENT)
    return Outcome.NOT_APPLIED if is_certain else Outcome.UNKNOWN, None, problem


def read_feed(node, entries, timeout=DEADLINE):
    """Appends the events that follow the last entry. Returns true if it has reached the end of the feed."""
    while True:
        status, page = request(node, "GET", f"/v1/state/events?after={entries[-1].position if entries else 0}&limit=500",
                               timeout=timeout)
        assert status != 410, page
        if status != 200 or not page["items"]:
            return status == 200
        for event in page["items"]:
            transfer, change, count, amount = event["message"]["text"].split()[:4]
            entries.append(Entry(position_of(event["cursor"]), event["actor"].partition("/")[2], transfer, int(change),
                                 Balance(int(count), int(amount))))


class Ledger:
    """Makes calls and records them, for faults/durable_checker.py. Several threads can make calls, and one can follow the feed."""

    def __init__(self, *accounts):
        self.accounts = accounts
        self.calls, self.followed = [], []
        self.numbers = itertools.count()

    def new_transfer(self, to, amount=1):
        return Transfer(f"transfer-{next(self.numbers)}", to, amount)

    def ask(self, node, account, transfer=None, **options):
        call = ask(node, account, transfer, **options)
        self.calls.append(call)
        return call

    def final_state(self, node, database):
        """Returns the feed and the balances, or None if a credit is on its way or something has changed meanwhile."""
        def balances():
            return {account: self.ask(node, account).balance for account in self.accounts}

        before, feed = balances(), []
        waiting = database.sql(f"SELECT id FROM goakt.messages UNION {UNPUBLISHED}")
        is_complete = all(before.values()) and not waiting and read_feed(node, feed) and read_feed(node, self.followed)
        return (feed, before) if is_complete and balances() == before else None

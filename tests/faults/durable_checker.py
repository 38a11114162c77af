"""Judges a run with durable accounts. It uses no clock and no process, only what the others have recorded.

Each account numbers the operations that it applies, and records them as events. So the feed says in which order they took
effect, and the check for linearizability needs no search:

- The feed has no gap, and a reader that followed it during the run has seen all of it.
- The events of an account lead to its final state, and the sum of all balances is zero.
- A transfer that was acknowledged is applied, and one that was refused or reported as not applied is not.
- A transfer that is applied is debited once and credited once. Credits from one account to another keep their order.
- Each reply and each refusal shows a state that the account has had, and none contradicts a call that had ended before.
"""
import collections
import math

from support.ledger import OVERDRAFT, Balance, Outcome


def violations(calls, feed, followed, balances):
    """`feed` and `balances` are read when no credit is on its way any more. `followed` is what the reader has seen."""
    entries = {account: [] for account in balances}
    for entry in feed:
        entries.get(entry.account, []).append(entry)
    return [*check_feed(feed, followed), *check_states(entries, balances), *check_transfers(calls, feed),
            *check_replies(calls, entries), *check_real_time(calls, feed)]


def check_feed(feed, followed):
    for position, entry in enumerate(feed, 1):
        if entry.position != position:
            yield f"the feed has {entry} at position {position}"
            break
    if followed != feed:
        differing = next((pair for pair in zip(followed, feed) if pair[0] != pair[1]), "the end")
        yield f"the reader has seen {len(followed)} of {len(feed)} events, and they differ at {differing}"


def check_states(entries, balances):
    for account, final in balances.items():
        balance = Balance(0, 0)
        for entry in entries[account]:
            if entry.balance != (balance.count + 1, balance.amount + entry.change):
                yield f"{entry} does not follow from {balance}"
            balance = entry.balance
        if final != balance:
            yield f"{account} has {final}, but its events end with {balance}"
    if total := sum(balance.amount for balance in balances.values()):
        yield f"the sum of all balances is {total}"


def check_transfers(calls, feed):
    by_id = collections.defaultdict(list)
    for entry in feed:
        by_id[entry.id].append(entry)
    routes = collections.defaultdict(list)
    for call in (call for call in calls if call.transfer):
        found = sorted(by_id.pop(call.transfer.id, []), key=lambda entry: entry.change)
        expected = [(call.account, -call.transfer.amount), (call.transfer.to, call.transfer.amount)]
        if not found:
            if call.outcome == Outcome.DONE:
                yield f"{call} was acknowledged, but is lost"
        elif call.outcome in (Outcome.REFUSED, Outcome.NOT_APPLIED):
            yield f"{call} has failed, but was applied: {found}"
        elif [(entry.account, entry.change) for entry in found] != expected:
            yield f"{call} was not applied exactly once: {found}"
        else:
            debit, credit = found
            routes[call.account, call.transfer.to].append((debit.balance.count, credit.balance.count, call.transfer.id))
            if call.outcome == Outcome.DONE and call.balance != debit.balance:
                yield f"{call} has another reply than its event {debit}"
    for found in by_id.values():
        yield f"no call has caused {found}"
    for route in map(sorted, routes.values()):
        for (_, earlier, first), (_, later, second) in zip(route, route[1:]):
            if later < earlier:
                yield f"the credit of {second} has overtaken that of {first}"


def check_replies(calls, entries):
    states = {account: {Balance(0, 0), *(entry.balance for entry in own)} for account, own in entries.items()}
    for call in (call for call in calls if call.balance):
        if call.balance not in states[call.account]:
            yield f"{call} shows a state that was never committed"
        if call.outcome == Outcome.REFUSED and call.balance.amount - call.transfer.amount >= -OVERDRAFT:
            yield f"{call} was refused without a reason"


def check_real_time(calls, feed):
    """Operation n of an account has the rank 2n, and a call that only sees it has 2n + 1. No call may end before one with a
    lower rank begins. A credit, or a transfer without a reply, can take effect at any time after the call has begun.
    """
    ranked = collections.defaultdict(list)
    transfers = {call.transfer.id: call for call in calls if call.transfer}
    for entry in feed:
        if call := transfers.get(entry.id):
            is_acknowledged = call.outcome == Outcome.DONE and entry.change < 0
            ranked[entry.account].append((2 * entry.balance.count, call.end if is_acknowledged else math.inf, call))
    for call in calls:
        if call.balance and (not call.transfer or call.outcome == Outcome.REFUSED):
            ranked[call.account].append((2 * call.balance.count + 1, call.end, call))
    for account, operations in ranked.items():
        last_begun = None
        # Calls of equal rank are in the order of their ends, so that they cannot contradict each other.
        for _, end, call in sorted(operations, key=lambda operation: operation[:2]):
            if last_begun and end < last_begun.begin:
                yield f"{account} is not linearizable: {call} had ended, but {last_begun} comes before it"
                break
            if not last_begun or call.begin > last_begun.begin:
                last_begun = call

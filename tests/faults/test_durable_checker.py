"""The checker of the durable accounts must reject each broken promise, and accept what may happen."""
import dataclasses

import pytest

from faults.durable_checker import violations
from support.ledger import Balance, Call, Entry, Outcome, Transfer, interpret

FIRST = Call("a", Transfer("first", "b", 60), 10, 11, Outcome.DONE, Balance(1, -60))
SECOND = Call("a", Transfer("second", "b", 5), 20, 21, Outcome.DONE, Balance(2, -65))
# The account, the transfer and the change of each operation.
BOTH = [("a", "first", -60), ("b", "first", 60), ("a", "second", -5), ("b", "second", 5)]


def applied(operations):
    """Returns the feed and the final balances."""
    feed, balances = [], {"a": Balance(0, 0), "b": Balance(0, 0)}
    for account, transfer, change in operations:
        balances[account] = Balance(balances[account].count + 1, balances[account].amount + change)
        feed.append(Entry(len(feed) + 1, account, transfer, change, balances[account]))
    return feed, balances


def check(calls=(FIRST, SECOND), operations=BOTH, **replaced):
    feed, balances = applied(operations)
    feed = replaced.get("feed", feed)
    return "\n".join(violations(calls, feed, replaced.get("followed", feed), replaced.get("balances", balances)))


def failed(call, outcome, balance=None):
    return dataclasses.replace(call, outcome=outcome, balance=balance)


def with_read(account, begin, end, *balance):
    return check([FIRST, SECOND, Call(account, None, begin, end, Outcome.DONE, Balance(*balance))])


def with_refusal(amount, begin, *balance):
    return check([FIRST, SECOND, Call("a", Transfer("third", "b", amount), begin, begin + 1, Outcome.REFUSED, Balance(*balance))])


class TestFeed:
    FEED = applied(BOTH)[0]

    def test_a_gap_is_rejected(self):
        assert "at position 4" in check(feed=[*self.FEED[:3], self.FEED[3]._replace(position=5)])

    @pytest.mark.parametrize("followed", [FEED[1:], FEED[:3], [*FEED[:3], FEED[3]._replace(id="other")]])
    def test_the_reader_must_have_seen_the_same_events(self, followed):
        assert "the reader has seen" in check(followed=followed)

    def test_the_events_of_an_account_must_be_in_its_order(self):
        swapped = [entry._replace(position=position) for position, entry in enumerate(self.FEED[2:] + self.FEED[:2], 1)]
        assert "does not follow" in check(feed=swapped)

    def test_the_events_must_lead_to_the_final_state(self):
        assert "its events end with" in check(balances=applied(BOTH[:2])[1])


class TestTransfers:
    def test_a_sound_history_is_accepted(self):
        assert not check()

    def test_an_acknowledged_transfer_must_not_be_lost(self):
        assert "is lost" in check(operations=BOTH[:2])

    @pytest.mark.parametrize("operations", [BOTH, BOTH[:2]])
    def test_one_with_an_unknown_outcome_may_be_applied_or_not(self, operations):
        assert not check([FIRST, failed(SECOND, Outcome.UNKNOWN)], operations)

    @pytest.mark.parametrize("outcome", [Outcome.NOT_APPLIED, Outcome.REFUSED])
    def test_one_that_has_failed_must_not_be_applied(self, outcome):
        assert not check([FIRST, failed(SECOND, outcome)], BOTH[:2])
        assert "but was applied" in check([FIRST, failed(SECOND, outcome)])

    @pytest.mark.parametrize("operations", [BOTH[:3], BOTH + BOTH[3:], BOTH + BOTH[2:], BOTH[:3] + [("a", "second", 5)]])
    def test_each_is_debited_once_and_credited_once_to_its_receiver(self, operations):
        assert "exactly once" in check(operations=operations)

    def test_the_total_must_be_conserved(self):
        assert "the sum of all balances is -5" in check(operations=BOTH[:3])

    def test_each_event_needs_a_call(self):
        assert "no call has caused" in check([FIRST])

    def test_credits_must_keep_their_order(self):
        assert "has overtaken" in check(operations=[BOTH[0], BOTH[2], BOTH[3], BOTH[1]])

    def test_the_reply_must_be_that_of_the_transfer(self):
        assert "another reply" in check([FIRST, dataclasses.replace(SECOND, balance=FIRST.balance)])


class TestLinearizability:
    @pytest.mark.parametrize("balance", [(0, 0), (1, -60), (2, -65)])
    def test_a_read_may_see_concurrent_transfers_or_not(self, balance):
        assert not with_read("a", 10.5, 20.5, *balance)

    def test_reads_of_one_state_may_be_in_any_order(self):
        early, late = (Call("a", None, begin, begin + 1, Outcome.DONE, SECOND.balance) for begin in (30, 40))
        assert not check([FIRST, SECOND, late, early]) and not check([FIRST, SECOND, early, late])

    def test_a_credit_may_arrive_after_the_acknowledgement(self):
        assert not with_read("b", 30, 31, 0, 0)

    def test_a_stale_read_is_rejected(self):
        assert "not linearizable" in with_read("a", 22, 23, 1, -60)

    @pytest.mark.parametrize("account, amount", [("a", -65), ("b", 65)])
    def test_a_read_of_the_future_is_rejected(self, account, amount):
        assert "not linearizable" in with_read(account, 12, 13, 2, amount)

    def test_a_read_must_not_go_back_behind_another(self):
        reads = [Call("b", None, 30, 31, Outcome.DONE, Balance(2, 65)), Call("b", None, 32, 33, Outcome.DONE, Balance(1, 60))]
        assert "not linearizable" in check([FIRST, SECOND, *reads])

    def test_a_read_of_uncommitted_state_is_rejected(self):
        assert "never committed" in with_read("a", 20, 21, 2, -61)

    def test_only_a_transfer_without_a_reply_may_be_overtaken(self):
        earlier = dataclasses.replace(SECOND, begin=1, end=2)
        assert "not linearizable" in check([FIRST, earlier])
        assert not check([FIRST, failed(earlier, Outcome.UNKNOWN)])

    def test_a_refusal_is_a_read(self):
        assert not with_refusal(50, 12, 1, -60)
        assert "not linearizable" in with_refusal(50, 22, 1, -60)
        assert "without a reason" in with_refusal(40, 12, 1, -60)


@pytest.mark.parametrize("code, outcome", [("state-conflict", Outcome.NOT_APPLIED), ("state-unavailable", Outcome.NOT_APPLIED),
                                           ("state-outcome-unknown", Outcome.UNKNOWN), ("ask-timeout", Outcome.UNKNOWN)])
def test_only_some_problems_promise_that_nothing_was_applied(code, outcome):
    assert interpret(503, {"code": code})[0] == outcome

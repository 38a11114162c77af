"""Tests the linearizability checker of test_partition.py: it must accept possible histories and reject impossible ones."""
import itertools
import random

from support.history import FREE, NEVER, Call, conflict, overlap


def claim(actor, begin, end):
    return Call("claim", actor, begin, end)


def reject(begin, end):
    return Call("reject", FREE, begin, end)


def release(actor, begin, end):
    return Call("release", actor, begin, end)


def find(actor, begin, end):
    return Call("find", actor, begin, end)


class TestPossibleHistories:
    def check(self, *calls):
        assert conflict(calls) is None

    def test_nothing(self):
        self.check()

    def test_one_call_after_the_other(self):
        self.check(find(FREE, 0, 1), claim("a", 2, 3), find("a", 4, 5), reject(6, 7), release("a", 8, 9), find(FREE, 10, 11))

    def test_concurrent_claims_with_one_winner(self):
        self.check(claim("a", 0, 10), reject(0, 10), find(FREE, 1, 2), find("a", 3, 4))

    def test_a_claim_during_a_release(self):
        self.check(claim("a", 0, 1), release("a", 2, 10), claim("b", 3, 9), find("b", 11, 12))

    def test_two_releases_at_the_same_time(self):
        self.check(claim("a", 0, 1), release(FREE, 2, 4), release(FREE, 3, 5), claim("b", 6, 7))

    def test_a_claim_with_an_unknown_outcome_may_have_succeeded(self):
        self.check(claim("a", 0, NEVER), reject(5, 6), find("a", 7, 8))

    def test_a_claim_with_an_unknown_outcome_may_have_failed(self):
        self.check(claim("a", 0, NEVER), claim("b", 5, 6), find("b", 7, 8))

    def test_an_actor_that_may_have_lost_its_name(self):
        self.check(claim("a", 0, 1), release("a", 2, NEVER), find("a", 5, 6), claim("b", 7, 8))

    def test_random_histories_of_a_correct_store(self):
        for seed in range(200):
            chance, owner, names, calls = random.Random(seed), FREE, itertools.count(), []
            for time in range(60):
                begin, end = time - chance.uniform(0, 5), time + chance.uniform(0, 5)
                action = chance.randrange(3)
                if action == 0 and owner is FREE:
                    owner = next(names)
                    calls.append(claim(owner, begin, end))
                elif action == 0:
                    calls.append(reject(begin, end))
                elif action == 1 and owner is not FREE:
                    calls.append(release(chance.choice([FREE, owner]), begin, chance.choice([end, NEVER])))
                    owner = FREE
                else:
                    calls.append(find(owner, begin, end))
            self.check(*calls)


class TestImpossibleHistories:
    def check(self, *calls):
        assert conflict(calls) is not None

    def test_two_winners(self):
        self.check(claim("a", 0, 10), claim("b", 0, 10))

    def test_no_winner(self):
        self.check(reject(0, 10), reject(0, 10))

    def test_a_former_owner_responds(self):
        self.check(claim("a", 0, 1), release("a", 2, 3), claim("b", 4, 5), find("a", 6, 7))

    def test_two_owners_respond_by_turns(self):
        self.check(claim("a", 0, 1), release("a", 2, NEVER), claim("b", 3, 4), find("b", 5, 6), find("a", 7, 8))

    def test_an_actor_is_not_found(self):
        self.check(claim("a", 0, 1), find(FREE, 2, 3))

    def test_a_released_name_cannot_be_claimed(self):
        self.check(claim("a", 0, 1), release("a", 2, 3), reject(4, 5))

    def test_a_stopped_actor_responds(self):
        self.check(claim("a", 0, 1), release(FREE, 2, 3), find("a", 4, 5))

    def test_an_owner_from_nowhere(self):
        self.check(find("a", 0, 1))

    def test_a_call_that_has_not_begun(self):
        self.check(find("a", 0, 1), claim("a", 2, NEVER))

    def test_one_wrong_answer_among_many(self):
        calls = [claim("a", 0, 1), *(find("a", time, time + 3) for time in range(2, 200))]
        assert conflict(calls) is None
        self.check(*calls, find("b", 100, 101))


class TestHandledMessages:
    def test_one_actor_after_the_other(self):
        assert overlap([]) is None
        assert overlap([(3, "b"), (1, "a"), (2, "a"), (4, "b")]) is None

    def test_two_actors_at_the_same_time(self):
        assert overlap([(1, "a"), (2, "b"), (3, "a")]) is not None

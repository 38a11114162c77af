"""The judge must notice each broken rule, and the published table must say what the test requires."""
from whole import table
from whole.judge import Judge


def test_a_feature_recovers_only_by_reaching_a_new_goal_through_each_node():
    judge = Judge(limit=30)
    judge.note_reading("FLOW", "n1", begin=9, end=11, progress=1, goal=1)
    assert judge.behind(["FLOW"], ["n1"], moment=10)
    judge.note_reading("FLOW", "n1", begin=12, end=13, progress=2, goal=3)
    assert judge.behind(["FLOW"], ["n1"], moment=10)
    judge.note_reading("FLOW", "n2", begin=14, end=15, progress=3, goal=4)
    assert not judge.behind(["FLOW"], ["n1"], moment=10)
    assert judge.behind(["FLOW"], ["n1", "n2"], moment=10) == {"FLOW": "through n2: at 3 of 4"}


def test_a_cluster_may_not_stay_healthy_while_a_feature_replies_without_progress():
    judge = Judge(limit=30)
    judge.note_reading("FLOW", "n1", begin=0, end=1, progress=1, goal=1)
    judge.note_check(20, is_healthy=False)
    judge.note_reading("FLOW", "n1", begin=40, end=41, progress=1, goal=2)
    judge.note_reading("TOPIC", "n1", begin=40, end=41, progress=2, goal=2)
    judge.note_check(49, is_healthy=True)
    assert not judge.failures
    judge.note_check(50, is_healthy=True)
    assert list(judge.failures) == [("honesty", "FLOW")]


def test_the_published_table_is_current():
    assert table.PAGE.read_text(encoding="utf-8") == table.page(), "run: PYTHONPATH=tests /usr/bin/python3 -m whole.table"

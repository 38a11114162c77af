"""Tests topics in a cluster."""
import json
import signal

from support.cluster import Cluster, events
from support.node import Node
from support.topics import Tail
from support.waiting import DEADLINE, eventually


def publish_and_check(nodes, tails, prefix):
    """Publishes messages through each node. Checks that each subscriber gets each of them once, in the sender's order."""
    sent = [[f"{prefix}-{number}-{each}" for each in range(10)] for number in range(len(nodes))]
    for node, texts in zip(nodes, sent):
        for text in texts:
            node.ctl("topic", "publish", "news", "--string", text)
    for tail in tails:
        def received(tail=tail):
            return [text for text in tail.texts() if text.startswith(prefix + "-")]
        eventually("the last messages", lambda received=received: {texts[-1] for texts in sent} <= set(received()))
        for number, texts in enumerate(sent):
            assert [text for text in received() if text.startswith(f"{prefix}-{number}-")] == texts


def test_messages_are_published_to_all_nodes(folder):
    cluster = Cluster(folder, 4)
    ids = [cluster.id(number) for number in range(4)]
    with cluster.start(0) as first, cluster.start(1) as second, cluster.start(2) as third:
        nodes = [first, second, third]
        for node in nodes:
            node.ready()
            node.said("member joined", 2)
        with Tail(first) as one, Tail(second) as two, Tail(third) as three:
            publish_and_check(nodes, [one, two, three], "all")
            # The same id through every node: each subscriber gets the message once.
            for node in nodes:
                node.ctl("topic", "publish", "news", "--string", "repeated", "--idempotency-key", "7")
            publish_and_check(nodes, [one, two, three], "later")
            assert [tail.texts().count("repeated") for tail in (one, two, three)] == [1, 1, 1]
            topic = json.loads(first.ctl("topic", "get", "news", "-o", "json"))
            assert [topic["subscribers"], topic["nodes"]] == [1, 3]

            # A killed node does not affect the others, and what it misses is reported.
            third.send(signal.SIGSTOP)  # otherwise the others may notice the end before they publish
            publish_and_check([first, second], [one, two], "killed")
            third.kill()
            lost = eventually("dead letters", lambda: json.loads(
                first.ctl("deadletter", "list", "--node", "self", "-o", "json"))["items"])
            assert {(letter["to"], letter["type"]) for letter in lost} == \
                {(f"goakt://goakt@127.0.0.1:{cluster.remoting[2]}/GoAktTopicActor", "internalpb.TopicMessage")}, "dead letters"

            with cluster.start(3) as late:
                late.ready()
                for node in (first, second):
                    eventually("the new member", lambda node=node: ids[3] in events(node, "node.joined"))
                eventually("the old members", lambda: {*ids[:2]} <= set(events(late, "node.joined")))
                with Tail(late) as four:
                    publish_and_check([first, second, late], [one, two, four], "late")


def test_a_tail_fails_when_its_node_stops(folder):
    with Node(folder) as node, Tail(node.ready()) as tail:
        node.ctl("topic", "publish", "news", "--string", "hi")
        eventually("the message", tail.texts)
        node.stop()
        assert tail.process.wait(DEADLINE) == 6
        assert tail.errors.read_text(encoding="utf-8")

"""The healthy members of a cluster keep their actors and take over those of others while one member has a fault."""
import contextlib
import json

import pytest

from support.actors import actors_of
from support.cluster import start_node, wait_for_members, wait_for_partitions
from support.etcd import SHORT_LEASE, Etcd
from support.findings import check_says
from support.waiting import eventually

pytestmark = pytest.mark.slow


def id_of(host):
    return f"{host.address}:3320"


@contextlib.contextmanager
def three_members(folder, hosts, *flags, etcd=None):
    """The first node is the oldest."""
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(start_node(folder, hosts[:number + 1], number, etcd, flags=flags)).ready() for number in range(3)]
        for node in nodes:
            wait_for_members(node, [id_of(host) for host in hosts[:3]])
        wait_for_partitions(*nodes)
        yield nodes


def spawn(node, name, *flags):
    node.ctl("spawn", name, "--kind", "demo.counter", *flags)


def leader_of(node):
    return json.loads(node.ctl("cluster", "leader", "-o", "json"))["leader"]


def test_actors_are_relocated_while_the_oldest_member_has_lost_only_etcd(folder, network):
    *hosts, store = network.hosts
    with Etcd(folder, host=store) as etcd, three_members(folder, hosts, SHORT_LEASE, etcd=etcd) as (oldest, second, third):
        spawn(oldest, "one", "--singleton")
        spawn(third, "of-third")
        store.drop(hosts[0])
        oldest.said("the store of names does not respond; actors wait until it does")
        third.kill()
        eventually("the remaining node has the actors of both", lambda: sorted(actors_of(second)) == ["of-third", "one"])
        assert [leader_of(node) for node in (oldest, second)] == [id_of(hosts[1])] * 2
        check_says(second, {"paused": f"{id_of(hosts[0])} cannot register names"})

        store.heal()
        eventually("the oldest member leads again", lambda: [leader_of(node) for node in (oldest, second)] == [id_of(hosts[0])] * 2)
        eventually("it has stopped its instance of the singleton", lambda: actors_of(oldest) == [])

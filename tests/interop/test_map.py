"""Tests the distributed map together with members written in Go (olric-peer/), as coordinator and as follower."""
import json
import subprocess

import pytest

from support.actors import COLLIDING_NAMES
from support.go_peers import peer_program
from support.map_client import MapClient
from support.node import Node
from support.ports import free_ports
from support.waiting import DEADLINE, eventually

pytestmark = pytest.mark.go
MAP = "goakt.dmap"
# A request to the owner has timed out, or one from the owner to a member that may still have the entry.
TIMEOUTS = ("OPERATIONTIMEOUT operation timeout", "READQUORUM read quorum cannot be reached")
KEYS = [f"actors::{i}" for i in range(400)]


class Client(MapClient):
    """A connection that can send many requests at once."""

    def ask_all(self, requests):
        """Repeats the requests that time out. A Go member handles them one by one, which a busy machine makes slow."""
        replies = {}

        def ask_the_rest():
            rest = [number for number in range(len(requests)) if number not in replies or replies[number] in TIMEOUTS]
            for number in rest:
                self.send(*requests[number])
            replies.update((number, self.reply()) for number in rest)
            return not any(reply in TIMEOUTS for reply in replies.values())
        eventually("all requests are answered", ask_the_rest)
        return list(replies.values())


class OlricMember:
    def __init__(self, port, gossip, seeds, push="5s"):
        self.port = port
        program = peer_program("olric-peer", "GOAKT_MAP_PEER")
        self.process = subprocess.Popen(
            [program, "-port", str(port), "-gossip", str(gossip), "-seeds", seeds, "-push", push, "-system", "ours"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        line = self.process.stdout.readline().strip()
        assert line == "ready", f"the Go member: {line or 'ended'}"

    def leave(self):
        self.process.stdin.write("leave\n")
        self.process.stdin.flush()
        assert self.process.wait(DEADLINE) == 0

    def kill(self):
        self.process.kill()
        self.process.wait(DEADLINE)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()
        self.process.stdin.close()
        self.process.stdout.close()


class Ports:
    """The ports of a member: of the map, of gossip, of remoting."""

    def __init__(self):
        self.map, self.gossip, self.remoting = free_ports(3)


def our_member(folder, ports, seeds):
    return Node(folder, "--system.name=ours", "--cluster.enabled=true", "--cluster.store=map", "--cluster.replica-count=2",
                f"--cluster.peers-port={ports.map}", f"--cluster.discovery-port={ports.gossip}",
                f"--remoting.port={ports.remoting}", f"--discovery.static.hosts={seeds}")


def members_of(port):
    """Returns 0 while the member does not answer."""
    try:
        with Client(port) as client:
            reply = client.ask("cluster.members")
            return len(reply) if isinstance(reply, list) else 0
    except OSError:
        return 0


def wait_for_members(count, *ports):
    for port in ports:
        eventually(f"{count} members at {port}", lambda port=port: members_of(port) == count)


def write(port):
    with Client(port) as client:
        for reply in client.ask_all([("dm.put", MAP, key, f"value of {key}") for key in KEYS]):
            assert reply == "OK"


def unreadable(port):
    """Returns the keys that the member cannot read."""
    with Client(port) as client:
        replies = client.ask_all([("dm.get", MAP, key) for key in KEYS])
        return [key for key, reply in zip(KEYS, replies) if reply != f"value of {key}".encode()]


def check_readable(what, *ports):
    for port in ports:
        assert unreadable(port) == [], f"{what}: not readable through {port}"


def entries_of(port):
    """Returns how many entries the member owns, and of how many it has backups."""
    with Client(port) as client:
        stats = json.loads(client.ask("stats"))
        return [sum(partition["length"] for partition in stats[copies].values()) for copies in ("partitions", "backups")]


def is_settled(*ports):
    """Asserts that each entry has an owner and a backup, and the routing table lists no former ones. Our nodes have
    some entries of their own."""
    owned, backups = [sum(counts) for counts in zip(*map(entries_of, ports))]
    with Client(ports[0]) as client:
        table = client.ask("cluster.routingtable")
    assert owned == backups >= len(KEYS), list(map(entries_of, ports))
    assert [row for row in table if not len(row[1]) == len(row[2]) == 1] == []
    return True


def wait_for_copies(*ports):
    """Members written in Go complete the backups of entries that they have received with the next routing table. Before
    that, their entries are lost if they leave."""
    eventually("an owner and a backup of each entry", lambda: is_settled(*ports))


def check_names_are_taken(port):
    with Client(port) as client:
        replies = client.ask_all([("dm.put", MAP, key, "other", "NX") for key in KEYS])
        assert [key for key, reply in zip(KEYS, replies) if not reply.startswith("KEYFOUND")] == [], "taken names"


@pytest.mark.slow
def test_go_leads(folder):
    ours, first, second = Ports(), Ports(), Ports()
    seeds = ",".join(f"127.0.0.1:{ports.gossip}" for ports in (first, second, ours))
    with OlricMember(first.map, first.gossip, seeds) as leader:
        write(first.map)
        with our_member(folder, ours, seeds):
            wait_for_members(2, first.map, ours.map)
            check_readable("while we join", first.map, ours.map)
            with OlricMember(second.map, second.gossip, seeds) as follower:
                wait_for_members(3, first.map, ours.map, second.map)
                check_readable("while a Go member joins", first.map, ours.map, second.map)
                wait_for_copies(first.map, ours.map, second.map)
                follower.leave()
            wait_for_members(2, first.map, ours.map)
            eventually("readable after a leave", lambda: not unreadable(first.map) and not unreadable(ours.map))
            wait_for_copies(first.map, ours.map)
            leader.kill()
            wait_for_members(1, ours.map)
            eventually("readable after a crash", lambda: not unreadable(ours.map))
            check_names_are_taken(ours.map)


@pytest.mark.slow
def test_we_lead(folder):
    ours, first, second = Ports(), Ports(), Ports()
    seeds = ",".join(f"127.0.0.1:{ports.gossip}" for ports in (ours, first, second))
    with our_member(folder, ours, seeds) as node:
        wait_for_members(1, ours.map)
        write(ours.map)
        with OlricMember(first.map, first.gossip, seeds) as one:
            wait_for_members(2, first.map, ours.map)
            check_readable("while a Go member joins", first.map, ours.map)
            with OlricMember(second.map, second.gossip, seeds):
                wait_for_members(3, first.map, ours.map, second.map)
                check_readable("while another one joins", first.map, ours.map, second.map)
                wait_for_copies(first.map, ours.map, second.map)
                one.kill()
                wait_for_members(2, ours.map, second.map)
                eventually("readable after a crash", lambda: not unreadable(second.map) and not unreadable(ours.map))
                wait_for_copies(second.map, ours.map)
                with OlricMember(first.map, first.gossip, seeds):
                    wait_for_members(3, first.map, ours.map, second.map)
                    check_readable("after a restart at the same address", first.map, ours.map, second.map)
                    wait_for_copies(first.map, ours.map, second.map)
                    node.stop()
                    wait_for_members(2, first.map, second.map)
                    eventually("readable after we have left",
                               lambda: not unreadable(first.map) and not unreadable(second.map))


def test_removed_names_stay_away(folder):
    ours, first = Ports(), Ports()
    seeds = f"127.0.0.1:{first.gossip},127.0.0.1:{ours.gossip}"
    with OlricMember(first.map, first.gossip, seeds) as leader:
        write(first.map)
        with our_member(folder, ours, seeds):
            wait_for_members(2, first.map, ours.map)
            with Client(ours.map) as client:
                for reply in client.ask_all([("dm.del", MAP, key) for key in KEYS]):
                    assert reply == 1
            assert len(KEYS) - len(unreadable(first.map)) == 0
            leader.kill()
            wait_for_members(1, ours.map)
            assert len(KEYS) - len(unreadable(ours.map)) == 0, "returned after a crash"


def test_keys_with_the_same_hash_beside_a_go_member(folder):
    ours, theirs = Ports(), Ports()
    seeds = f"127.0.0.1:{ours.gossip}"
    keys = [f"actors::{name}" for name in COLLIDING_NAMES]
    # The hash covers the name of the map. Keys collide in all maps whose names have this length, in other partitions.
    maps = [f"goakt.dm{number:02}" for number in range(20)]
    with our_member(folder, ours, seeds):
        wait_for_members(1, ours.map)
        write(ours.map)
        with Client(ours.map) as client:
            assert set(client.ask_all([("dm.put", one, key, key) for one in maps for key in keys[:2]])) == {"OK"}
        with OlricMember(theirs.map, theirs.gossip, seeds), Client(ours.map) as client:
            wait_for_members(2, ours.map, theirs.map)

            def stored(one):
                entries = client.ask_all([("dm.get", one, key, "RW") for key in keys])
                found = {key: entry for key, entry in zip(keys, entries) if isinstance(entry, bytes)}
                assert all(entry.endswith(key.encode()) for key, entry in found.items()), "the value of another key"
                return found

            eventually("the Go member has its partitions", lambda: entries_of(theirs.map)[0] > 0 and all(
                len(owners) == 1 for _, owners, _ in client.ask("cluster.routingtable")))
            eventually("the other entries are readable", lambda: not unreadable(theirs.map))
            of_go = [one for one in maps if "NOTOWNER" in str(client.ask("goaktd.owner.dm.get", one, keys[2]))]
            assert 0 < len(of_go) < len(maps), "both members own some of the partitions"
            for one in maps:
                key, entry = max(stored(one).items())
                version = int.from_bytes(entry[1 + len(key) + 8:][:8], "big")
                client.ask("goaktd.remove", one, keys[2], str(version))
                written = client.ask("goaktd.write", one, keys[2], "0", keys[2])
                if one in of_go:
                    assert "same hash" in written and key in stored(one), "a partition of the Go member"
                else:
                    assert written[0] == 1 and set(stored(one)) == set(keys), "our partition"

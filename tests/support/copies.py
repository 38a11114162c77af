"""The nodes' copies of replicated data, as the admin API shows them. support/replicas.py changes them."""
from support import build
from support.admin import request
from support.waiting import eventually


def plugin_flag():
    """Loads the actor of a Replica."""
    return f"--plugin={build.plugin('interop_plugin')}"


def keys(node):
    return {one["id"]: one for one in request(node, "GET", "/v1/data?limit=1000")[1]["items"]}


def value(node, key):
    """Returns a Python set for a set, and None if the key has no value."""
    found = request(node, "GET", f"/v1/data/{key}")[1].get("value")
    return set(found) if isinstance(found, list) else found


def converge(nodes, expected):
    """Waits until each node has these values, and all have the same keys with the same hashes."""
    def look():
        for node in nodes:
            assert {key: value(node, key) for key in expected} == expected
        first, *others = ({key: one.get("hash") for key, one in keys(node).items()} for node in nodes)
        assert all(other == first for other in others)
    eventually(look)

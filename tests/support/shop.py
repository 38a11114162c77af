"""The two versions of the application in tests/integration/shop_plugin."""
from support import build
from support.admin import admin_of, request
from support.waiting import eventually

CART = "shop.cart"
# Only the second version has this kind.
WISHLIST = "shop.wishlist"


def node_flags(version, database):
    return (f"--plugin={build.plugin(f'shop_v{version}')}", f"--cluster.app-version={version}.0", "--state.engine=postgres",
            f"--state.postgres.url={database.url}")


def grain_counts(nodes, kind):
    """Returns the number of active grains of that kind on each node."""
    def count(node):
        lines = admin_of(node).ask("GET", "/metrics")[1].splitlines()
        return sum(int(float(line.split()[1])) for line in lines if line.startswith(f'goakt_grains{{kind="{kind}"}} '))
    return [count(node) for node in nodes]


def is_even(counts):
    """Returns true if each is within 20 % of the mean."""
    mean = sum(counts) / len(counts)
    return all(abs(count - mean) <= mean / 5 for count in counts)


def read_events(node, events):
    """Appends the events of the feed that follow the last one."""
    while True:
        path = f"/v1/state/events?after={events[-1]['cursor'] if events else 0}&limit=500"
        status, page = eventually("a page of the feed", lambda path=path: (got := request(node, "GET", path))[0] != 503 and got)
        assert status == 200, page
        if not page["items"]:
            return
        events += page["items"]

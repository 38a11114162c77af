"""Tests what operators see of a cluster that has only the URL of its database. The faults are in faults/test_store_lease.py."""
from support.admin import metric, request
from support.cluster import Cluster
from support.postgres import Postgres, url_of
from support.postgres_proxy import PostgresProxy
from support.waiting import becomes, eventually


def test_a_node_waits_for_a_working_url_and_then_joins(folder):
    # Neither node has a durable kind.
    cluster = Cluster(folder, 2, "--shutdown.linger=1ms")
    cluster.seeds = []
    secret = folder / "url"

    def set_url(url):
        (folder / "new").write_text(url)
        (folder / "new").rename(secret)

    with Postgres(folder) as database:
        set_url(url_of(database, password="outdated"))
        with (cluster.start(0, "--node.name=first", f"--database={database.url}") as first,
              cluster.start(1, "--node.name=second", environment={"GOAKTD_STATE_POSTGRES_URL_FILE": str(secret)}) as second):
            second.said("waiting for the store lease")
            eventually("the check gives the reason", lambda: "password authentication failed" in second.try_ctl(
                "cluster", "check", "--retries=0").stderr)
            assert [request(second, "GET", probe)[0] for probe in ("/livez", "/readyz")] == [200, 503]

            set_url(database.url)
            cluster.settled()

            def listed():
                return request(first, "GET", "/v1/cluster")[1]["storeLease"]["members"]
            becomes(listed, ["first", "second"])
            becomes(lambda: metric(second, "goakt_store_lease_held"), 1)
            assert "postgres" in second.ctl("cluster", "discovery")
            second.stop()
            becomes(listed, ["first"])


def test_a_login_may_take_longer_than_the_timeout_of_the_store_lease(folder):
    cluster = Cluster(folder, 2, "--shutdown.linger=1ms")
    cluster.seeds = []
    # The timeout is 4 seconds. If load makes one step miss it, the node tries again.
    with Postgres(folder) as database, PostgresProxy(database, delays=[0.9] * 5) as distant:
        with cluster.start(0, f"--database={database.url}") as creator:
            creator.said("goaktd ready")
            creator.stop()
        # The other connections give up early, so that they do not delay the start.
        with cluster.start(1, f"--database={distant.url}", "--state.timeout=1s") as node:
            node.said("this node holds the store lease")
            node.kill()

"""The counts of bench/cluster_size.py, with three nodes."""
import pytest

from support.metered_cluster import MeteredCluster, traffic
from support.waiting import eventually


@pytest.mark.privileged
def test_members_open_few_connections_and_followers_make_calls_no_dearer(folder):
    with MeteredCluster(folder, 3) as cluster:
        cluster.form_one_by_one()
        # The nodes open their lasting connections in the first seconds.
        eventually("few new connections", lambda: traffic(cluster.nodes, 4).connections <= 3)

        def check_followers():
            rows, announcements = cluster.costs_beside_followers(100)
            assert rows <= 2 and announcements <= 1
        eventually(check_followers)

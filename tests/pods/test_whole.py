"""The test of the whole in pods: the application, the probes, the judge and the exceptions are those of tests/whole."""
import contextlib
import dataclasses
import signal

import pytest

from faults.cluster import TRY_AGAIN
from whole import deployment, events
from whole.run import Run

pytestmark = pytest.mark.pods

KILLED = 128 + signal.SIGKILL


class Member(deployment.Member):
    """The successive pods and containers that have one name."""

    def __init__(self, release, pod):
        super().__init__(pod.name, release.kubernetes.machine, node=pod)
        self.release = release

    def process_id(self):
        return self.node.container_id[:12]

    def api(self):
        return dataclasses.replace(self.release.service, address=self.node.address, port=8443)


class Pods(deployment.Members):
    """Three pods of the chart, with only the URL of a database."""
    registry = "anchored"
    # All pods have the same settings, so only a role that is made from the name can single one out.
    big_node = big_role = "bank-2"

    def __init__(self, release, database):
        super().__init__()
        self.release, self.kubernetes, self.database = release, release.kubernetes, database
        release.install(database={"url": database.url}, plugins={"load": ["whole_plugin"]},
                        config=f'state.event-retention = "{deployment.EVENT_RETENTION}s"',
                        env=[{"name": "GOAKTD_CLUSTER_ROLES", "value": "$(GOAKTD_NODE_NAME)"}])
        self.members = [Member(release, pod) for pod in release.ready()]

    def supervise(self):
        """Follows the containers that Kubernetes starts. A crash fails the test."""
        with self.lock:
            pods = {pod.name: pod for pod in self.kubernetes.pods()}
            for member in self.members:
                pod = pods.get(member.name, member.node)
                assert not pod.end or (pod.end["exitCode"] in (0, TRY_AGAIN, KILLED) and pod.end["reason"] != "OOMKilled"), \
                    f"{pod.name} has ended with {pod.end}"
                if pod.address and pod.container_id != member.node.container_id and pod.pid:
                    member.node = pod


def kill(_run, cluster, member):
    with cluster.troubled(member):
        pod = member.node
        pod.send(signal.SIGKILL)
        yield
        cluster.release.ready(without=[pod])


def freeze(_run, cluster, member):
    with cluster.troubled(member):
        member.node.send(signal.SIGSTOP)
        yield
        member.node.send(signal.SIGCONT)
        cluster.release.ready()


def majority_replaced(_run, cluster, member):
    lost = events.others(cluster, member)
    with cluster.troubled(*lost):
        pods = [each.node for each in lost]
        cluster.kubernetes.lose(*pods)
        cluster.kubernetes.replace(*pods)
        yield
        cluster.release.ready(without=pods)


def database_down(_run, cluster, _member):
    with cluster.kubernetes.unreachable(cluster.database):
        yield


@contextlib.contextmanager
def replacing_all(cluster):
    old = cluster.kubernetes.pods()
    yield
    cluster.release.ready(without=old)


def rolling_update(_run, cluster, _member):
    with replacing_all(cluster):
        cluster.release.upgrade(appVersion="1.1.0")
    yield


def rollback(_run, cluster, _member):
    with replacing_all(cluster):
        cluster.kubernetes.run("helm rollback bank --wait")
    yield


def scaling(_run, cluster, _member):
    cluster.release.upgrade(replicas=4)
    cluster.members.append(Member(cluster.release, cluster.release.ready(4)[-1]))
    yield
    cluster.members.pop()
    cluster.release.upgrade(replicas=3)
    cluster.release.ready()


def full_restart(_run, cluster, _member):
    """After a deletion of all pods, new ones can meet old ones. After scaling to zero, they cannot."""
    with replacing_all(cluster):
        cluster.kubernetes.delete(*cluster.kubernetes.pods())
    for replicas in (0, 3):
        cluster.kubernetes.run(f"kubectl scale statefulset bank --replicas={replicas}")
        cluster.release.ready(replicas)
    yield


SERIES = {"failures": (kill, freeze, database_down, majority_replaced), "operations": (rolling_update, rollback, scaling, full_restart)}


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("series", SERIES)
def test_all_features_undergo_events_in_pods(release, database, series):
    """Each function brings about the event of the same name with the means of Kubernetes."""
    with Run(Pods(release, database)).probing() as run:
        for function in SERIES[series]:
            event = dataclasses.replace(events.EVENTS[function.__name__.replace("_", "-")], happening=contextlib.contextmanager(function))
            for member in run.cluster.members[:None if event.of_one_node else 1]:
                run.undergo(event, member)

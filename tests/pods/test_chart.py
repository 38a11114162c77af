"""The bank, installed with the Helm chart, under the ordinary accidents of a Kubernetes cluster."""
import json
import re
import shlex
import signal
import types

import pytest

from faults.runs import RECOVERY
from pods.kubernetes import ROLLOUT
from support import build
from support.admin import request
from support.rolls import Traffic
from support.waiting import eventually

pytestmark = [pytest.mark.pods, pytest.mark.timeout(900)]

MISSPELT = "system.dispatcher-wrokers = 2"


class Bank:
    """Opens so many accounts that each pod has some, and uses them through the Service."""
    ACCOUNTS, BALANCE = 30, 100

    def __init__(self, release):
        self.release, self.rounds = release, 0
        pod, message = release.kubernetes.pods()[0], json.dumps({"accounts": self.ACCOUNTS, "balance": self.BALANCE})
        eventually(lambda: pod.ctl("ask", "bank.office/main", "--type=bank.Open", f"--json={message}", "--idempotency-key=open"))
        eventually(self.check)

    def transfer(self):
        """Each account pays the next one, so the balances stay the same unless a payment is lost or repeated."""
        self.rounds += 1
        for number in range(self.ACCOUNTS):
            self.release.ask(f"bank.account/account-{number}", "bank.Transfer", key=f"round-{self.rounds}",
                             to=f"account-{(number + 1) % self.ACCOUNTS}", amount=1)
        eventually(self.check)

    def check(self):
        for number in range(self.ACCOUNTS):
            assert self.release.ask(f"bank.account/account-{number}", "bank.GetBalance") == {"amount": str(self.BALANCE), "transfers": str(self.rounds)}


def expect_health(kubernetes):
    eventually(lambda: kubernetes.run("kubectl exec bank-0 -- goaktctl cluster check"))


def application_findings(pod):
    """Returns their details as one text."""
    status, report = request(pod, "GET", "/v1/cluster/check")
    assert status == 200, report
    return " ".join(one["detail"] for one in report["findings"] if one["check"] == "application")


def containers(pods):
    return [pod.container_id for pod in pods]


def test_the_documented_installation_serves_and_an_upgrade_keeps_its_secrets(folder, kubernetes, release, database):
    section = (build.SOURCE / "docs/operate/kubernetes.md").read_text().split("\n## Installing\n")[1].split("\n## ")[0]
    section = re.sub(r"postgresql://[^\s'\"}]+", database.url, section)
    (folder / "packaging").symlink_to(build.SOURCE / "packaging")
    for name, text in re.findall(r"```\w+ file=(\S+)\n(.*?)```", section, re.DOTALL):
        (folder / name).write_text(text)
    notes = kubernetes.run("\n".join(re.findall(r"^[$>] (.*)", section, re.MULTILINE)))
    expect_health(kubernetes)
    # The commands that Helm prints must work too. A person would wait until the port is forwarded.
    printed = "\n".join(re.findall(r"^  (.*)", notes, re.MULTILINE))
    assert "bank-2" in kubernetes.run(printed.replace(" &\n", " >ports &\ntrap 'kill $!' EXIT; until [ -s ports ]; do sleep 1; done\n"))

    old, secrets = release.ready(), release.secrets()
    bank = Bank(release)
    bank.transfer()
    release.upgrade(appVersion="1.1.0")
    release.ready(without=old)
    assert release.secrets() == secrets
    bank.transfer()
    expect_health(kubernetes)


@pytest.mark.parametrize("replicas", [2, 3])
def test_a_release_that_throws_is_held_up_and_can_be_rolled_back(kubernetes, release, database, replicas):
    release.install(database={"url": database.url}, plugins={"load": ["rolled_plugin"]}, replicas=replicas)
    *kept, replaced = release.ready(replicas)
    with Traffic(types.SimpleNamespace(started=kept)) as traffic:
        release.upgrade(flags="", appVersion="1.1.0", env=[{"name": "ROLLED_FAULT", "value": "throw"}])
        eventually("the rejection", lambda: "the total is wrong" in application_findings(kept[0]), ROLLOUT)
        # This is longer than minReadySeconds.
        assert "timed out" in kubernetes.run("kubectl rollout status statefulset/bank --timeout=35s", code=1)
        *others, updated = kubernetes.pods()
        assert containers(others) == containers(kept) and all(pod.is_ready for pod in others)
        assert updated.uid != replaced.uid and not updated.is_ready
        assert not request(updated, "GET", "/v1/actors")[1]["items"], "it has given its share back"

        kubernetes.run("helm rollback bank --wait; kubectl rollout status statefulset/bank")
        assert containers(release.ready(replicas, without=[updated])[:-1]) == containers(kept)
    eventually(traffic.assert_nothing_is_lost)
    for name in traffic.actors:
        eventually(f"{name} works", lambda name=name: traffic.ask(name, "Int64Value", 1)[0] == 200)


def test_declared_actors_follow_the_values_and_outlast_all_pods(kubernetes, release, database):
    def tills(count):
        return {"actors": [{"name": "till", "kind": "demo.counter", "count": count}]}

    def running():
        return sorted(kubernetes.pods()[0].ctl("ls", "-o", "name").replace("actor/", "").split())

    def add(number):
        return eventually(lambda: kubernetes.pods()[0].ctl("ask", "till-0", "--int", str(number), "--jq", ".message").strip())

    release.install(database={"url": database.url}, config="demo.kinds = true")
    kubernetes.run("kubectl expose service bank-nodes --name=admin --port=4258 --target-port=4258 --cluster-ip=10.96.0.99")
    release.upgrade(declarations=tills(2))
    assert running() == ["till-0", "till-1"]
    assert add(5) == "5"
    release.upgrade(declarations=tills(3))
    assert running() == ["till-0", "till-1", "till-2"]
    release.upgrade(declarations=tills(2), code=1)
    assert "--accept-losses" in kubernetes.run("kubectl logs job/bank-apply")
    release.upgrade(replicas=0, declarations=tills(3))
    release.ready(0)
    release.upgrade(replicas=3)
    assert add(1) == "6"


def test_with_volumes_new_pods_refuse_a_restored_database_until_an_operator_accepts_it(kubernetes, release, database):
    release.install(database={"url": database.url}, persistence={"enabled": False})
    release.ready()
    bank = Bank(release)
    assert "delete statefulset bank" in release.upgrade(persistence={"enabled": True}, code=1)
    kubernetes.run("kubectl delete statefulset bank --cascade=foreground")
    assert not kubernetes.pods()
    release.upgrade(persistence={"enabled": True})
    release.ready()
    bank.transfer()

    backup = database.dump()
    # Accounts do not expose Credit, so only an operator can send it.
    eventually(lambda: kubernetes.pods()[0].ctl("ask", "bank.account/account-0", "--type=bank.Credit", '--json={"amount":1}', "--idempotency-key=lost"))
    release.upgrade(replicas=0)
    release.ready(0)
    database.sql("DROP SCHEMA goakt CASCADE")
    database.restore(backup)
    release.upgrade(flags="", replicas=3)
    for number in range(3):
        eventually("the pod refuses", lambda: "this node refuses its database" in kubernetes.run(f"kubectl logs bank-{number}"), RECOVERY)
    assert [pod.is_ready for pod in kubernetes.pods()] == 3 * [False]
    eventually(lambda: kubernetes.run("kubectl exec bank-0 -- goaktctl state acknowledge-loss --yes"))
    release.ready()
    bank.transfer()
    expect_health(kubernetes)


def test_the_cluster_returns_after_a_machine_with_two_of_three_pods_is_lost(kubernetes, release, database):
    release.install(database={"url": database.url})
    *lost, survivor = release.ready()
    bank = Bank(release)
    bank.transfer()
    kubernetes.lose(*lost)
    kubernetes.replace(*lost)
    assert survivor.container_id in containers(release.ready(without=lost))
    bank.transfer()
    expect_health(kubernetes)


def test_without_a_database_deleted_pods_can_count_as_dead(kubernetes, release):
    release.install(downDeletedPods=True, plugins={"load": []}, config='demo.kinds = "true"')
    *lost, survivor = release.ready()
    eventually(lambda: lost[0].ctl("spawn", "echo", "--kind=demo.echo"))
    kubernetes.lose(*lost)
    eventually("the minority pauses", lambda: not kubernetes.pods()[-1].is_ready)
    kubernetes.replace(*lost)
    assert survivor.container_id in containers(release.ready(without=lost))
    eventually("the actor has failed over", lambda: "hello" in survivor.ctl("ask", "echo", "--string=hello"))
    expect_health(kubernetes)


def test_the_younger_of_two_pods_serves_while_the_older_is_frozen(kubernetes, release, database):
    release.install(database={"url": database.url}, replicas=1)
    (older,) = release.ready(1)
    bank = Bank(release)
    bank.transfer()
    release.upgrade(replicas=2)
    assert older.container_id in containers(release.ready(2))
    older.send(signal.SIGSTOP)
    bank.transfer()
    older.send(signal.SIGCONT)
    release.ready(2)
    bank.transfer()
    expect_health(kubernetes)


def test_a_misspelt_setting_is_refused_and_without_the_check_spares_the_first_pod(kubernetes, release, database):
    release.install(database={"url": database.url})
    old = release.ready()
    assert "dispatcher-wrokers" in release.upgrade(config=MISSPELT, code=1)
    assert containers(release.ready()) == containers(old)

    release.upgrade(flags="", config=MISSPELT, check={"enabled": False})
    eventually("the first new pod fails", lambda: (pod := kubernetes.pods()[2]).uid != old[2].uid and pod.end)
    first = kubernetes.pods()[0]
    assert first.uid == old[0].uid
    kubernetes.delete(first)
    eventually("the replaced pod is ready", lambda: (pod := kubernetes.pods()[0]).name == "bank-0" and pod.uid != first.uid and pod.is_ready)
    Bank(release).transfer()


def test_a_pod_with_96_mib_survives_messages_to_40000_new_grains(kubernetes, release, database):
    release.install(database={"url": database.url}, replicas=1, resources={kind: {"memory": "96Mi"} for kind in ("requests", "limits")})
    old = release.ready(1)
    line = json.dumps({"to": "grain/bank.account/new-%g", "type": "bank.Credit", "message": {"amount": 1}})
    # goaktctl shares the limit with the node, and fails if a message is refused.
    flood = shlex.quote(f"seq --format '{line}' 40000 | goaktctl send -f -")
    responses = kubernetes.run(f"kubectl exec bank-0 -- sh -c {flood} || true").splitlines()
    assert containers(release.ready(1)) == containers(old), kubernetes.pods()[0].end
    assert len(responses) == 40_000
    # When memory is short, the node also refuses to lengthen the queue of the grains that it has yet to look up.
    outcomes = '"committed"', '"overloaded"', "too many messages are waiting for grains"
    assert not [response for response in responses if not any(outcome in response for outcome in outcomes)][:3]
    assert release.ask("bank.account/new-1", "bank.GetBalance")["amount"] == "1"
    Bank(release).transfer()

"""The bank, installed with the Helm chart, under the ordinary accidents of a Kubernetes cluster."""
import json
import re
import signal

import pytest

from support import build
from support.waiting import eventually

pytestmark = [pytest.mark.pods, pytest.mark.timeout(900)]

# There are so many that each pod has some.
ACCOUNTS = [f"bank.account/account-{number}" for number in range(30)]
MISSPELT = "system.dispatcher-wrokers = 2"


def deposit(release, total):
    """Adds 1 to each account, which must then have that balance."""
    for account in ACCOUNTS:
        release.ask(account, "bank.Credit", key=f"deposit-{total}", amount=1)
        assert release.ask(account, "bank.GetBalance")["amount"] == str(total)


def expect_health(kubernetes):
    eventually(lambda: kubernetes.run("kubectl exec bank-0 -- goaktctl cluster check"))


def containers(pods):
    return [pod.container_id for pod in pods]


def test_the_documented_installation_serves_and_an_upgrade_keeps_its_secrets(folder, kubernetes, release, database):
    section = (build.SOURCE / "docs/kubernetes/README.md").read_text().split("\n## Installing\n")[1].split("\n## ")[0]
    section = re.sub(r"postgresql://[^\s'\"}]+", database.url, section)
    (folder / "packaging").symlink_to(build.SOURCE / "packaging")
    for name, text in re.findall(r"```\w+ file=(\S+)\n(.*?)```", section, re.DOTALL):
        (folder / name).write_text(text)
    commands = re.findall(r"^[$>] (.*)", section, re.MULTILINE)
    # There is no DNS, and kube-proxy learns of ready pods a little later than Helm does.
    curl = ('curl() { command curl --fail --retry 5 --retry-connrefused '
            '--resolve bank.shop.svc:443:$(kubectl get service bank --output jsonpath={.spec.clusterIP}) "$@"; }')
    assert '"transfers"' in kubernetes.run("\n".join([curl, *commands]))

    old, secrets = release.ready(), release.secrets()
    deposit(release, 1)
    release.upgrade(appVersion="1.1.0")
    release.ready(without=old)
    assert release.secrets() == secrets
    deposit(release, 2)
    expect_health(kubernetes)


def test_the_cluster_returns_after_a_machine_with_two_of_three_pods_is_lost(kubernetes, release, database):
    release.install(database={"url": database.url})
    *lost, survivor = release.ready()
    deposit(release, 1)
    kubernetes.lose(*lost)
    kubernetes.replace(*lost)
    assert survivor.container_id in containers(release.ready(without=lost))
    deposit(release, 2)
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
    deposit(release, 1)
    release.upgrade(replicas=2)
    assert older.container_id in containers(release.ready(2))
    older.send(signal.SIGSTOP)
    deposit(release, 2)
    older.send(signal.SIGCONT)
    release.ready(2)
    deposit(release, 3)
    expect_health(kubernetes)


def test_a_misspelt_setting_reaches_no_pod_of_the_previous_revision(kubernetes, release, database):
    release.install(database={"url": database.url})
    old = release.ready()
    assert "dispatcher-wrokers" in release.upgrade(config=MISSPELT, code=1)
    assert containers(release.ready()) == containers(old)

    release.upgrade(flags="", config=MISSPELT, check={"enabled": False})
    eventually("the first new pod fails", lambda: (pod := kubernetes.pods()[2]).uid != old[2].uid and pod.end)
    kubernetes.run("kubectl delete pod bank-0")
    eventually("the replaced pod is ready", lambda: (pod := kubernetes.pods()[0]).name == "bank-0" and pod.is_ready)
    deposit(release, 1)


def test_a_pod_with_96_mib_survives_messages_to_40000_new_grains(folder, kubernetes, release, database):
    release.install(database={"url": database.url}, replicas=1, resources={kind: {"memory": "96Mi"} for kind in ("requests", "limits")})
    old = release.ready(1)
    (folder / "deposits").write_text("".join(
        json.dumps({"to": f"grain/bank.account/new-{number}", "type": "bank.Credit", "message": {"amount": 1}}) + "\n" for number in range(40_000)))
    output = kubernetes.run("kubectl exec --stdin bank-0 -- goaktctl send -f - <deposits 2>&1 || echo $?")
    print(len(output.splitlines()), output[:600], output[-1500:])
    assert containers(release.ready(1)) == containers(old), kubernetes.pods()[0].end
    assert release.ask("bank.account/new-0", "bank.GetBalance")["amount"] == "1"
    deposit(release, 1)

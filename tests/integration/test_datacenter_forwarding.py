"""Tests goaktctl --dc, and the memory of failed datacenters, with a real etcd and a real NATS server."""
import contextlib
import json
import signal
import subprocess

import pytest

from support import build
from support.admin import metric, request
from support.certificates import make_loopback_certificate
from support.datacenters import LONG_LEASES, SHORT_LEASES, EtcdPlane, NatsPlane, Site, crash, view, wait_for, wait_for_state
from support.findings import check_says, check_says_healthy
from support.node import run_goaktd
from support.ports import free_ports
from support.waiting import eventually

DEMO = "--demo.kinds=true"
PLANES = [pytest.param(EtcdPlane, id="etcd"), pytest.param(NatsPlane, id="nats", marks=pytest.mark.slow)]


def document(node, *words, code=0):
    result = node.try_ctl(*words, "-o", "json", "--retries", "0")
    assert result.returncode == code, result.stderr
    return json.loads(result.stdout)


def names(listed):
    return sorted(item["name"] for item in listed["items"])


def audited(node, request_id):
    [line] = eventually("the audit log", lambda: [line for line in node.lines("request") if line["requestId"] == request_id])
    return line


def check_commands(here, first, second):
    assert names(document(here, "members", "--dc", "nyc")) == ["nyc-0", "nyc-1"]
    assert names(document(here, "members", "--dc", "fra")) == ["fra-0"], "its own datacenter"
    assert "dc-not-found" in here.ctl("members", "--dc", "ams", code=3)
    assert "node-not-found" in here.ctl("ls", "--dc", "nyc", "--node", "fra-0", code=3)
    here.ctl("spawn", "far", "--kind", "demo.echo", "--dc", "nyc", "--node", "nyc-1")
    assert document(second, "get", "far")["node"] == "nyc-1"
    assert "far" in here.ctl("tree", "--dc", "nyc") and "far" not in here.ctl("tree")
    assert "hello" in here.ctl("ask", "far", "--string", "hello", "--dc", "nyc")
    here.ctl("send", "far", "--string", "hello", "--dc", "nyc")
    here.ctl("placement", "set", "--kind", "demo.counter", "--strategy", "random", "--dc", "nyc")
    assert "demo.counter" in first.ctl("placement", "get", "-o", "yaml")
    assert "demo.counter" not in here.ctl("placement", "get", "-o", "yaml")
    assert "would" in here.ctl("stop", "far", "--dry-run", "--dc", "nyc")
    assert here.ctl("stop", "far", "none", "--dry-run", "--dc", "nyc", code=10).startswith("would stop far\n")
    assert here.ctl("restart", "far", "none", "far", "-o", "name", "--dc", "nyc", code=10).startswith("actor/far\nactor/far\n")
    here.ctl("send", "far", "--string", "hello", "--count", "3", "--dc", "nyc")
    assert document(here, "drain", "nyc-1", "-y", "--dc", "nyc")["state"] == "succeeded", "an operation is followed"
    assert document(first, "get", "far")["node"] == "nyc-0"
    here.ctl("uncordon", "nyc-1", "--dc", "nyc")


def check_stream(here, there):
    words = [build.goaktctl(), "events", "--follow", "--since", "1h", "--type", "actor.started", "--dc", "fra", "--node", "self", "-o", "ndjson"]
    with open(here.folder / "events", "w", encoding="utf-8") as out, subprocess.Popen(words, env=here.environment, stdout=out) as follower:
        try:
            for name in ("before", "after"):
                there.spawn_here(name, "demo.echo")
                eventually(f"the event of {name}", lambda name=name: f'/{name}"' in (here.folder / "events").read_text(encoding="utf-8"))
        finally:
            follower.kill()


def check_all_datacenters(here):
    listed = document(here, "members", "--dc", "all")["items"]
    assert {one["dc"]: names(one["document"]) for one in listed} == {"fra": ["fra-0"], "nyc": ["nyc-0", "nyc-1"]}
    for words in (["tree"], ["ls"], ["health"], ["placement", "get"], ["kinds"], ["events"], ["op", "list"],
                  ["quarantine", "list"]):
        assert all(one["document"] for one in document(here, *words, "--dc", "all")["items"]), words
    fra, nyc = here.ctl("ls", "--dc", "all").split("\ndatacenter nyc\n")
    assert fra.startswith("datacenter fra\n") and "far" in nyc and "far" not in fra


def check_roles_and_audit(here, second, tokens, endpoint):
    def cordon(role, code):
        return here.ctl("cordon", "nyc-1", "--dc", "nyc", *endpoint, "--token", tokens[role], "--request-id", role, code=code)
    here.ctl("members", "--dc", "nyc", *endpoint, "--token", tokens["viewer"])
    assert "forbidden" in cordon("viewer", 5)
    cordon("admin", 0)
    lines = [audited(node, "admin") for node in (here, second)]
    assert {(line["caller"], line["role"], line["status"]) for line in lines} == {("token:admin", "admin", 200)}
    assert [line["toDc"] for line in lines] == ["nyc", ""]


@pytest.mark.slow
@pytest.mark.parametrize("kind", PLANES)
def test_one_endpoint_operates_another_datacenter_with_tls(folder, kind):
    certificate, key = make_loopback_certificate(folder, "node")
    flags = (*LONG_LEASES, DEMO, f"--tls.cert={certificate}", f"--tls.key={key}", f"--tls.ca={certificate}", "--remoting.trust-loopback=false")
    token_file = f"--admin.token-file={folder}/tokens"
    tokens = {role: run_goaktd(token_file, "token", "new", "--role", role, "--name", role).stdout.strip() for role in ("viewer", "admin")}
    [port] = free_ports(1)
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(kind(folder))
        here = Site(folder, stack, plane, "fra", 1, *flags).start(0, "--node.name=fra-0", token_file, f"--admin.listen=127.0.0.1:{port}")
        nyc = Site(folder, stack, plane, "nyc", 2, *flags)
        first, second = (nyc.start(number, f"--node.name=nyc-{number}") for number in range(2))
        wait_for(here, fra=1, nyc=2)
        unsafe = check_says(here, {"security": "neither TLS nor a password; anyone who reaches it can forge the records of the control plane"})
        assert unsafe["security"]["subject"] == {EtcdPlane: "etcd.endpoints", NatsPlane: "nats.servers"}[kind]
        check_commands(here, first, second)
        check_stream(first, here)
        check_all_datacenters(here)
        check_roles_and_audit(here, second, tokens, ("--endpoint", f"http://127.0.0.1:{port}"))


def test_stale_records_are_used_and_their_members_are_checked(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(NatsPlane(folder))
        [here] = Site(folder, stack, plane, "fra", 1, *LONG_LEASES, "--datacenter.max-staleness=1s").start_all()
        nyc = Site(folder, stack, plane, "nyc", 2, *LONG_LEASES, "--remoting.trust-loopback=false")
        first, second = (nyc.start(number, f"--node.name=nyc-{number}") for number in range(2))
        wait_for(here, fra=1, nyc=2)
        plane.stop()
        eventually("the view is stale", lambda: view(here)["nyc"]["stale"])
        assert names(document(here, "members", "--dc", "nyc")) == ["nyc-0", "nyc-1"]
        assert all(one["document"] for one in document(here, "members", "--dc", "all", code=10)["items"]), "others may be missing"
        assert "the role viewer only" in here.ctl("cordon", "nyc-1", "--dc", "nyc", code=5), "without trust"

        first.send(signal.SIGSTOP)
        assert document(here, "members", "self", "--dc", "nyc")["name"] == "nyc-1", "a silent member is skipped"
        crash(first)
        crash(second)
        Site(folder, stack, plane, "ams", 1).start(0, f"--remoting.port={nyc.remoting[1]}")
        status, problem = request(here, "POST", "/v1/nodes/self/cordon?dc=nyc")
        assert (status, problem["executed"]) == (502, False), "a node of another datacenter has the address"
        own, lost = document(here, "members", "--dc", "all", code=10)["items"]
        assert own["document"] and "no member of the datacenter nyc responds" in lost["problem"]["detail"]


def test_a_member_that_waits_for_its_cluster_says_so(folder):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(NatsPlane(folder))
        [here] = Site(folder, stack, plane, "fra", 1, *LONG_LEASES).start_all()
        nyc = Site(folder, stack, plane, "nyc", 1, *LONG_LEASES)
        [there] = nyc.start_all()
        wait_for(here, fra=1, nyc=1)
        crash(there)
        nyc.launch(0, "--cluster.minimum-peers-quorum=2")
        eventually("the reason", lambda: "it is still starting" in request(here, "GET", "/v1/nodes?dc=nyc")[1]["detail"])


@pytest.mark.slow
@pytest.mark.parametrize("kind", [EtcdPlane, NatsPlane], ids=["etcd", "nats"])
def test_a_lost_datacenter_is_failed_until_it_is_forgotten(folder, kind):
    with contextlib.ExitStack() as stack:
        plane = stack.enter_context(kind(folder))
        fra, nyc, ams = (Site(folder, stack, plane, name, size, *SHORT_LEASES) for name, size in (("fra", 2), ("nyc", 1), ("ams", 1)))
        old, victim, third = fra.start(0), nyc.start(0), ams.start(0)
        for node in (old, third):
            wait_for(node, fra=1, nyc=1, ams=1)
        assert "has not failed" in old.ctl("dc", "forget", "nyc", "-y", code=4)
        crash(victim)
        old.ctl("wait", "dc/nyc", "--for", "failed")
        wait_for_state(third, "nyc", "failed")
        check_says(old, {"datacenter-failed": "the datacenter nyc has failed"})
        assert metric(old, 'goakt_dc_nodes{dc="nyc",state="failed"}') == 1
        assert "datacenter nyc (failed)" in old.ctl("cluster", "check", "--dc", "all", "--retries", "0", code=11)
        assert "has failed" in old.ctl("dc", "drain", "nyc", "-y", code=4)

        new = fra.start(1)
        wait_for_state(new, "nyc", "failed")
        old.stop()
        assert view(new)["nyc"]["endpoints"] == [f"127.0.0.1:{nyc.remoting[0]}"], "known to a node that has never seen it"

        assert "forgotten" in new.ctl("dc", "forget", "nyc", "-y", "--request-id", "forget")
        assert audited(new, "forget")["method"] == "DELETE"
        for node in (new, third):
            eventually("it is forgotten", lambda node=node: "nyc" not in view(node))
        check_says_healthy(third)
        nyc.start(0)
        wait_for(third, fra=1, nyc=1, ams=1)

"""Two datacenters with stores of their own call each other's grains and actors."""
import contextlib
import json

from support.admin import create_actor
from support.api import Api
from support.datacenters import LONG_LEASES, EtcdPlane, Site, wait_for
from support.ports import free_ports
from support.tokens import token_file_flag
from support.waiting import eventually

ROLES = {"shop": "caller", "other": "caller", "clerk": "caller=ledger"}  # Each name is also the token.


def settled(call):
    """Repeats a call while it is not applied."""
    return eventually("a status other than 503", lambda: (response := call()).status != 503 and response)


def add(api, grain, amount=0, headers=None):
    response = settled(lambda: api.ask(grain, "api.Add", headers, amount=amount))
    assert response.status == 200, response.body
    return response.json()["message"]["value"]


def check_calls_of_grains(fra, nyc):
    for _ in range(2):
        assert add(fra, "ledger@nyc/bob", 5, {"Idempotency-Key": "once"}) == 5
    assert add(nyc, "ledger/bob", 5, {"Idempotency-Key": "once"}) == 5, "the key belongs to the same caller"
    assert add(fra, "ledger@fra/bob", 1) == 1
    assert settled(lambda: fra.post("/v1/grains/ledger@nyc/bob/messages", {"type": "api.Bump"})).status == 204
    assert [add(fra, "ledger/bob"), add(nyc, "ledger@fra/bob"), add(nyc, "ledger/bob"), add(fra, "ledger/bob@nyc")] == [1, 1, 6, 0]
    assert add(fra, "tally@nyc/a", 2) == add(nyc, "tally/a") == 2
    assert settled(lambda: fra.ask("tally@nyc/a", "api.Add", {"Idempotency-Key": "k"})).problem() == (400, "invalid-argument")
    for grain, problem in (("ledger@ams/bob", (404, "dc-not-found")), ("missing@nyc/bob", (404, "kind-not-found")),
                           ("ledger@/bob", (400, "invalid-argument"))):
        assert settled(lambda grain=grain: fra.ask(grain, "api.Add")).problem() == problem, grain


def check_access(fra):
    other, clerk = Api(fra.port, "other"), Api(fra.port, "clerk")
    assert settled(lambda: fra.ask("desk@nyc/d", "api.Sample")).json()["message"]["firstName"].startswith("token:shop")
    assert add(clerk, "ledger@nyc/bob") == 6
    for api, grain, message in ((other, "desk@nyc/d", "api.Add"), (fra, "desk@nyc/d", "api.Bump"), (fra, "vault@nyc/v", "api.Add"),
                                (clerk, "tally@nyc/a", "api.Add")):
        assert api.ask(grain, message).problem() == (403, "forbidden"), grain


def check_actors(fra):
    def ask(api, name, message="api.Sample"):
        return settled(lambda: api.post(f"/v1/actors/{name}/ask/{message}", {}))

    assert ask(fra, "far@nyc").status == ask(fra, "near@fra").status == ask(fra, "near").status == 200
    assert ask(fra, "far@nyc", "api.Add").problem() == ask(Api(fra.port, "other"), "far@nyc").problem() == (403, "forbidden")
    assert ask(fra, "far").problem() == ask(fra, "near@nyc").problem() == (404, "actor-not-found")
    assert ask(fra, "far@ams").problem() == (404, "dc-not-found")


def check_goaktctl(node):
    def ask(grain):
        return node.try_ctl("ask", grain, "--type", "api.Add", "--json", '{"amount": 0}')

    assert "committed" in node.ctl("send", "ledger@nyc/bob", "--type", "api.Bump", "--json", "{}")
    assert "committed" in node.ctl("send", "-f", "-", "-o", "json", stdin=json.dumps({"to": "grain/ledger@nyc/bob", "type": "api.Bump"}))
    assert json.loads(ask("ledger@nyc/bob").stdout) == {"value": 8}
    assert "write ledger@nyc/bob" in ask("ledger/bob@nyc").stderr
    assert ask("ledger/bob@ams").stderr == ""
    for command in (("get",), ("activate",), ("state", "get"), ("state", "history")):
        assert "--dc nyc" in node.ctl(*command, "ledger@nyc/bob", code=2), command


def check_nothing_reads_the_local_store(node, api):
    for path in ("/v1/grains/ledger@nyc/bob/events", "/v1/grains/parcel@nyc", "/v1/state/events?actor=ledger@nyc/bob",
                 "/v1/state/events?kind=ledger@nyc"):
        response = api.get(path)
        assert response.status == 400 and "--dc nyc" in response.json()["hint"], path
    for path in ("/v1/grains/ledger@nyc/bob", "/v1/state/actors/ledger@nyc%2Fbob", "/v1/state/actors?prefix=ledger@nyc"):
        assert "--dc nyc" in node.ctl("api", "GET", path, code=2), path


def test_an_address_names_the_datacenter_of_a_grain_or_an_actor(folder):
    tokens = token_file_flag(folder / "tokens", {f"{role}:{name}": name for name, role in ROLES.items()})
    with EtcdPlane(folder) as plane, contextlib.ExitStack() as stack:
        def start(name):
            (port,) = free_ports(1)
            site = Site(folder, stack, plane, name, 1, *LONG_LEASES, f"--api.listen=127.0.0.1:{port}",
                        tokens, "--remoting.trust-loopback=true", f"--state.sqlite.path={folder}/{name}.db", plugin="api_plugin")
            return site.start(0), Api(port, "shop")

        (fra, fra_api), (nyc, nyc_api) = start("fra"), start("nyc")
        for node, actor in ((fra, "near"), (nyc, "far")):
            wait_for(node, fra=1, nyc=1)
            create_actor(node, {"name": actor, "kind": "api.teller"})
        check_calls_of_grains(fra_api, nyc_api)
        check_access(fra_api)
        check_actors(fra_api)
        check_goaktctl(fra)
        check_nothing_reads_the_local_store(fra, fra_api)

"""The members, the charts and proxies in the web console, in Chromium: scripts/test console."""
import json
import re
import time

from support.admin import create_actor, schedule_on_node
from support.api import Api
from support.cluster import CRASH_DETECTION, Cluster, three_nodes
from support.console import DIALOG, NAVIGATION, TOKEN, change, confirm, enter_token, row_of, sign_in
from support.node import Node
from support.ports import free_ports
from support.tls_proxy import TlsProxy
from support.tokens import ADMIN_AUDIENCE, Issuer, provider_flags
from support.waiting import eventually

FINDINGS = "//section[@aria-label='Findings']"
FILL_IN = """const input = document.querySelector("input[type=password]");
    if (input) { input.value = arguments[0]; input.dispatchEvent(new Event("input")); }"""
NOTE = {"type": "google.protobuf.StringValue", "message": "hello"}


def chart(title):
    return f"//figure[@aria-label='{title}']"


def tile_of(name):
    return f"//li[header[contains(., '{name}')]]"


def maximum(page, title):
    """Returns the digits of the highest value in a chart, or None while it has no values."""
    found = re.search(r"max ([\d.]+)", page.text(chart(title)))
    return found and float(found[1])


def visit_a_member(page, node, name):
    page.click(name, tile_of(name))
    page.shows("MiB", chart("Memory"))
    page.shows("%", chart("CPU"))

    page.click("Configuration")
    page.shows(name, row_of("node.name"))
    assert not page.has(row_of("admin.max-streams"))
    page.choose("All settings")
    page.shows("default", row_of("admin.max-streams"))

    page.click("Log")
    page.type("//input[@aria-label='Text in the line']", "/ping")
    page.shows("Nothing matches the filter")
    change(node, "/v1/nodes/self/ping", {})
    page.shows('path="/v1/nodes/self/ping"', "//section[@aria-label='Log']//table")


def plan_a_drain(page, node):
    create_actor(node, {"name": "pinned", "kind": "demo.tree", "relocatable": False})
    node.ctl("spawn", "leaf", "--kind", "demo.counter", "--parent", "pinned")
    schedule_on_node(node, "pinned/leaf", ref="tomorrow", inMs=86_400_000)
    page.click("Drain", "//main")
    page.eventually("the plan", lambda: not page.try_click("Check again", DIALOG) and "1 schedule will end" in page.text(DIALOG))
    page.shows("pinned/leaf: it exists only on this node", DIALOG)
    page.shows("actors that stop with the node", DIALOG)
    page.click("Cancel", DIALOG)


def test_an_operator_inspects_a_member_and_forgets_a_failed_one(folder, page, port, flags):
    # Without the resolver, no member stops itself if a busy machine makes it suspect the others.
    cluster = Cluster(folder, 3, *flags, "--remoting.trust-loopback=true", "--cluster.split-brain.strategy=off")
    cluster.seeds = cluster.gossip[:1]
    (api,) = free_ports(1)
    with three_nodes(cluster, ["--node.name=ash", f"--admin.listen=127.0.0.1:{port}"], ["--node.name=birch", f"--api.listen=127.0.0.1:{api}"],
                     ["--node.name=cedar"]) as (_, second, third):
        def call():
            Api(api, TOKEN).ask("bank.account/alice", "bank.GetBalance")
            Api(api, TOKEN).ask("missing/a", "bank.GetBalance")
            return all(maximum(page, title) for title in ("Calls", "Errors", "Latency", "Messages"))

        sign_in(page, port)
        page.eventually("the charts show the calls of another member", call)
        visit_a_member(page, second, "birch")
        plan_a_drain(page, second)

        page.click("Overview", NAVIGATION)
        third.kill()
        page.shows("Failed at", tile_of("cedar"), CRASH_DETECTION)
        page.shows("critical", f"{FINDINGS}//*[@role='alert'][contains(., 'cedar')]", CRASH_DETECTION)
        page.eventually("no banner remains", lambda: not re.search("Unreachable:|data of some members", page.text()), CRASH_DETECTION)
        page.click("Show the member", f"{FINDINGS}//*[@role='alert'][.//code = 'failed']")
        page.shows("It stays listed")
        page.click("Forget")
        page.shows("goaktctl node forget cedar", DIALOG)
        confirm(page, "Forget", "Done|is not a")
        page.shows("no such member")


def test_consequences_are_below_their_cause(folder, page, port):
    """The consequences of a real failure depend on its timing, so the findings are given."""
    def finding(check, severity, *consequences):
        return {"check": check, "severity": severity, "subject": "", "detail": f"detail of {check}", "remedy": "wait",
                "consequences": consequences}

    report = json.dumps({"findings": [finding("failed", "critical", finding("waiting", "warning")), finding("clock", "warning")]})
    page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": f"""const original = fetch;
        fetch = async (url, options) => url === "/v1/cluster/check" ? Response.json({report}) : original(url, options);"""})
    with Node(folder, f"--admin.listen=127.0.0.1:{port}").ready():
        page.driver.get(f"http://127.0.0.1:{port}/ui/")
        page.shows("detail of waiting", f"{FINDINGS}//*[@role='alert'][contains(., 'detail of failed')]//ul[@aria-label='Consequences']")
        page.shows("warning", f"{FINDINGS}//*[@role='status'][contains(., 'detail of clock')]")


def test_datacenters_have_their_states_roles_and_replicas(folder, page, port):
    """Real ones would need three clusters and a replicated PostgreSQL, so the datacenters are given."""
    def datacenter(name, state, **more):
        return {"id": name, "name": name, "region": "", "zone": "", "state": state, "nodes": 3, "local": False, "stale": False,
                "store": "5f0c2a91-7be4-4d1c-9a55-0d3e8f6b1c27", "role": "standby", **more}

    replicas = [{"name": "pg-east", "synchronous": True, "lagSeconds": 0}, {"name": "pg-west", "synchronous": False, "lagSeconds": 75},
                {"name": "pg-north"}]
    listed = json.dumps({"items": [datacenter("ams", "failed", role="serving"), datacenter("fra", "draining", successor="nyc"),
                                   datacenter("nyc", "active", role="serving", local=True, replicas=replicas)]})
    page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": f"""const original = fetch;
        fetch = async (url, options) => url === "/v1/dcs" ? Response.json({listed}) : original(url, options);"""})
    with Node(folder, f"--admin.listen=127.0.0.1:{port}").ready():
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/members")
        rows = {name: f"//section[@aria-label='Datacenters']//tr[td[1] = '{name}']" for name in ("ams", "fra", "nyc")}
        for name, texts in {"ams": ["failed"], "fra": ["evacuated to nyc", "standby"],
                            "nyc": ["serving", "pg-east: synchronous, lag under 1 s", "pg-west: asynchronous, lag 1 min 15 s", "pg-north"]}.items():
            for text in texts:
                page.shows(text, rows[name])
        assert "serving" not in page.text(rows["ams"]) and "pg-north:" not in page.text(rows["nyc"])


def test_a_restart_is_no_spike_in_the_charts(folder, page):
    def readings():
        return sum("goakt_messages_processed_total" in path for path in proxy.paths)

    def start(number):
        return Node(folder / str(number), f"--admin.listen=127.0.0.1:{ports[number]}", "--node.name=ash", "--demo.kinds=true")

    # The successor is ready beforehand, so that its first reading has a higher counter and a higher uptime.
    ports = free_ports(2)
    with start(1).ready() as successor, start(0).ready(), TlsProxy(folder, ports[0]) as proxy:
        create_actor(successor, {"name": "echo", "kind": "demo.echo"})
        change(successor, "/v1/actors/echo/ask", NOTE)
        page.driver.get(f"{proxy.url}/ui/")
        page.eventually("the first rate", lambda: maximum(page, "Messages") == 0)
        proxy.upstream_port = ports[1]
        before = readings()
        eventually("the page has shown a reading of the successor", lambda: readings() >= before + 3)
        assert maximum(page, "Messages") == 0
        page.eventually("new messages count", lambda: change(successor, "/v1/actors/echo/ask", NOTE) or maximum(page, "Messages"))


def test_the_console_works_behind_a_proxy_and_with_an_identity_provider(folder, page, port, closed_flags):
    def token(**claims):
        return issuer.token(**{"aud": ADMIN_AUDIENCE, "groups": ["ops"], **claims})

    def ask():
        page.click("Ask", "//main")
        page.choose("bank.Credit")
        page.type("//input[@name='amount']", "5")
        confirm(page, "Ask", r"Reply bank\.Balance")

    issuer = Issuer(folder)
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", *closed_flags, *provider_flags(issuer.file)).ready() as node, TlsProxy(folder, port) as proxy:
        page.driver.get(f"{proxy.url}/ui/#/grain?id=bank.account/alice")
        enter_token(page, token(groups=[]))
        page.shows("grants no role")
        enter_token(page, TOKEN)
        ask()
        page.click("Sign out", NAVIGATION)

        # On a busy machine, a token can expire before the node has seen it.
        def signs_in_briefly():
            if re.search("jwt:alice$|no longer accepts", page.text(), re.MULTILINE):
                return True
            page.driver.execute_script(FILL_IN, token(exp=int(time.time()) + 3))
            page.try_click("Sign in", "//form")
            return False
        page.eventually("a token that expires soon is accepted", signs_in_briefly)
        page.shows("no longer accepts your token")
        assert "bank.account" not in page.text()

        proxy.token = token(sub="bob")
        page.shows("jwt:bob", NAVIGATION)
        ask()
        eventually("the audit entry", lambda: any(entry["caller"] == "jwt:bob" for entry in node.lines("request")))
        proxy.token = token(sub="eve", groups=[])
        page.shows("jwt:eve, who has no role")
        proxy.token = token(sub="bob")
        page.shows("jwt:bob", NAVIGATION)
        proxy.requires_login = True
        page.shows("Your session at the proxy has ended")
        page.eventually("the data is discarded", lambda: "bank.account" not in page.text())

"""The web console in Chromium, against real nodes: scripts/test console."""
import json
from urllib.parse import quote

from support import build
from support.admin import create_actor, get, post
from support.cluster import CRASH_DETECTION, Cluster, three_nodes
from support.console import DIALOG, NAVIGATION, TOKEN, change, confirm, enter_token, navigate, row_of, sign_in
from support.node import Node
from support.waiting import eventually

MARKUP = '<img src="x" onerror="alert(1)"><b>é</b>'


def deposit(node, account):
    change(node, f"/v1/grains/bank.account/{quote(account, safe='')}/ask", {"type": "bank.Credit", "message": {"amount": 500}})


def find_and_ask_a_grain(page, node):
    for account in ("alice", "bob"):
        deposit(node, account)
    page.click("Actors", NAVIGATION)
    page.click("Active grains")
    page.type("//section[@aria-label='Active grains']//input", "ali")
    page.shows("goaktctl ls --grains bank.account/ali")
    page.click("bank.account/alice")

    page.click("Ask", "//main")
    page.choose("bank.Credit")
    page.type("//input[@name='amount']", "500")
    page.shows("""goaktctl ask bank.account/alice --type bank.Credit --json '{"amount":"500"}'""", DIALOG)
    amount = int(confirm(page, "Ask", r'Reply bank\.Balance[^{]*{\s*"amount": "(\d+)"')[1])
    assert amount >= 1000 and amount % 500 == 0
    page.shows('"amount"', "//section[@aria-label='State']")


def replay_a_dead_letter(page, node):
    def dead_letters():
        return json.loads(get(node, "/v1/deadletters/stats")[1])["total"]

    change(node, "/v1/actors", {"name": "pinger", "kind": "demo.pinger", "placement": "local", "ifAbsent": True})
    change(node, "/v1/actors/pinger/messages", {"type": "google.protobuf.Duration", "message": "-1s"})
    navigate(page, "Events", "Dead letters")
    page.click("Replay", "//tr[contains(., 'google.protobuf.Duration')]")
    confirm(page, "Replay", "succeeded")
    eventually("the pinger refuses the message again", lambda: dead_letters() >= 2)


def drain_while_another_node_is_killed(page, member, victim):
    def drain():
        page.click("Drain", row_of(member))
        victim.kill()
        # The first drain may fail, because it chooses the killed node as a target.
        return confirm(page, "Drain", r"(?m)^(succeeded|partial|failed)\b")[1] == "succeeded"

    page.click("Members", NAVIGATION)
    page.eventually("a complete drain", drain, 2 * CRASH_DETECTION)
    page.shows("drained", row_of(member), CRASH_DETECTION)


def test_an_operator_works_with_a_cluster(folder, page, port, flags):
    # Without the resolver, no member stops itself if a busy machine makes it suspect the others.
    cluster = Cluster(folder, 3, *flags, "--remoting.trust-loopback=true", "--cluster.split-brain.strategy=off")
    with three_nodes(cluster, [f"--admin.listen=127.0.0.1:{port}"], [], []) as (first, second, third):
        sign_in(page, port)
        page.shows("The cluster is healthy", deadline=CRASH_DETECTION)
        find_and_ask_a_grain(page, first)
        replay_a_dead_letter(page, second)
        second.ctl("node", "set", "self", "--weight", "101")
        page.click("Placement", NAVIGATION)
        page.shows("weight 101", "//section[@aria-label='Weights and cordons']" + row_of(cluster.id(1)))
        drain_while_another_node_is_killed(page, cluster.id(1), third)

        page.shows("failed", row_of(cluster.id(2)), CRASH_DETECTION)
        navigate(page, "Members", "Operations")
        page.shows("token:ada", row_of("node.drain"))
        navigate(page, "Members", "Partitions")
        page.shows(cluster.id(0), "//table")


def test_a_viewer_reads_all_views_and_names_are_not_markup(folder, page, port, flags):
    def visit(*views):
        for link, text in views:
            page.click(link)
            page.shows(text, "//main")
            assert not page.has("//main//img | //main//b")

    with Node(folder, f"--admin.listen=127.0.0.1:{port}", *flags).ready() as node:
        create_actor(node, {"name": "root", "kind": "demo.tree"})
        node.ctl("schedule", "create", "root", "--in", "24h", "--int", "1", "--ref", "tomorrow")
        page.driver.get(f"http://127.0.0.1:{port}/ui/")
        page.shows("No member reports a finding")
        visit(("Members", "leader"), ("Operations", "No operations"), ("Events", "actor.started"), ("Dead letters", "No dead letters"),
              ("Actors", "demo.tree"), ("Schedules", "tomorrow"), ("Actors", "demo.tree"))
        deposit(node, MARKUP)
        visit(("Tree", "1 grain"), ("Active grains", MARKUP), ("Top", MARKUP), (f"bank.account/{MARKUP}", "requires the role operator"))
        page.shows(f"goaktctl get 'bank.account/{MARKUP}'")
        assert page.has("//button[. = 'Ask'][@disabled]")
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/actors?prefix=--endpoint%3Dhttp://evil%03")
        page.shows("goaktctl ls ' --endpoint=http://evil '")

        page.click("Events", NAVIGATION)
        page.shows("actor.started")
        page.click("Pause")
        node.ctl("ask", "root", "--int", "500", "--ask-timeout", "50s", "--timeout", "55s")
        page.click("Resume")
        page.shows("Some events are missing")
        page.shows("root/root-500")

        page.click("Actors", NAVIGATION)
        page.click("Next")
        page.shows("Page 2")
        page.type("//main//input[@type='search']", "root-499")
        page.shows("root/root-499")


def test_the_page_survives_its_node_and_its_token(folder, page, port, closed_flags):
    flags = (f"--admin.listen=127.0.0.1:{port}", *closed_flags)
    with Node(folder / "first", *flags).ready():
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/actors")
        enter_token(page, "wrong")
        page.shows("does not accept this token")
        enter_token(page, TOKEN)
        page.shows("No actor is running")
        assert page.driver.execute_script("return [localStorage.length, sessionStorage.length, document.cookie]") == [0, 0, ""]
    page.shows("The node does not respond")

    with Node(folder / "second", *flags).ready() as node:
        create_actor(node, {"name": "newcomer", "kind": "demo.echo"})
        page.shows("newcomer")
        page.eventually("the banner is gone", lambda: "does not respond" not in page.text())

        (folder / "tokens").write_text("")
        node.ctl("config", "reload")
        page.shows("no longer accepts your token")
        assert "newcomer" not in page.text()


def test_recorded_events_and_streamed_replies_are_live(folder, page, port, flags):
    def bump():
        change(node, "/v1/grains/ledger/a/ask", {"type": "api.Bump"})

    def open_sources():
        return post(node, "/v1/grains/fountain/f/ask", {"type": "api.GetSources", "timeoutMs": 50_000})[1]["message"].get("open", 0)

    events = "//section[@aria-label='History']"
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", *flags, f"--plugin={build.plugin('api_plugin')}").ready() as node:
        bump()
        sign_in(page, port)
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/grain?id=ledger/a")
        page.shows("api.Bump", events)
        bump()
        page.shows("api.Bump", f"{events}//tbody/tr[2]")

        page.driver.get(f"http://127.0.0.1:{port}/ui/#/grain?id=fountain/f")
        page.shows("goaktctl get fountain/f")
        page.click("Ask", "//main")
        page.choose("api.List")
        page.type("//input[@name='count']", "2")
        page.type("//*[@name='then']", "wait")
        confirm(page, "Ask", r'(?s)2 elements so far.*"number": 2')
        eventually("closing the dialog cancels the stream", lambda: open_sources() == 0)

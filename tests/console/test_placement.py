"""The work of members and the placement rules in the web console, in Chromium: scripts/test console."""
import contextlib
import re

from support import build
from support.admin import create_actor, request
from support.cluster import CRASH_DETECTION, NO_SPREAD, Cluster, three_nodes
from support.console import DIALOG, NAVIGATION, card, change, confirm, navigate, plan_shows, row_of, sign_in
from support.node import Node
from support.waiting import eventually

SUCCEEDED = r"(?m)^succeeded\b"
LOSSLESS = "Refuse every loss, also of timers and idle grains"
ACCEPT = "Accept the loss of state that has no snapshot"


@contextlib.contextmanager
def nodes_in_zones(folder, port, *flags):
    """Yields ash, which serves the page and is alone in the zone east, and birch and cedar in the zone west."""
    # Without the resolver, no member stops itself if a busy machine makes it suspect the others.
    cluster = Cluster(folder, 3, NO_SPREAD, *flags, "--remoting.trust-loopback=true", "--cluster.split-brain.strategy=off")
    cluster.seeds = cluster.gossip[:1]
    with three_nodes(cluster, ["--node.name=ash", "--node.zone=east", f"--admin.listen=127.0.0.1:{port}"],
                     ["--node.name=birch", "--node.zone=west"], ["--node.name=cedar", "--node.zone=west"]) as nodes:
        yield nodes


def rules(node):
    def read():
        status, document = request(node, "GET", "/v1/placement")
        return status == 200 and document
    return {rule["scope"]: rule for rule in eventually("the rules", read)["items"]}


def node_of(node, actor):
    return request(node, "GET", f"/v1/actors/{actor}")[1].get("node")


def exclude_a_zone_and_rebalance(page, node):
    page.click("Add a policy")
    page.choose("demo.counter")
    assert page.has(f"{DIALOG}//button[. = 'Set'][@disabled]")
    page.click("east", "//*[@aria-label='Excluded node zones']")
    page.shows("goaktctl placement set --kind demo.counter --exclude-node-zone east", DIALOG)
    plan_shows(page, "east", DIALOG + row_of("kind/demo.counter"))
    plan_shows(page, "ash", DIALOG + row_of("visits"))
    page.shows("A rebalance afterwards would move 1 actor", DIALOG)
    assert "demo.counter" not in rules(node)
    confirm(page, "Set", "Done")
    page.shows("excludes east", card("Policies") + row_of("demo.counter"))
    assert node_of(node, "visits") == "ash"

    page.click("Rebalance", "//main")
    page.click("Also actors that have started or moved in the last minute")
    page.shows("goaktctl placement rebalance --min-age 0s", DIALOG)
    plan_shows(page, "ash", DIALOG + row_of("visits"))
    confirm(page, "Rebalance", SUCCEEDED)
    eventually("the actor has left the zone", lambda: node_of(node, "visits") in ("birch", "cedar"))


def change_a_policy_while_another_operator_does(page, node):
    page.click("Change", card("Policies"))
    page.click("east", "//*[@aria-label='Excluded node zones']")
    page.click("Spread over node zones")
    page.shows("goaktctl placement set --kind demo.counter --spread-node-zones --reset ", DIALOG)
    node.ctl("placement", "set", "--kind", "demo.counter", "--strategy", "weighted")
    confirm(page, "Set", "Done")
    policy = rules(node)["demo.counter"]
    assert (policy["strategy"], policy["spreadNodeZones"], policy.get("excludeNodeZones")) == ("weighted", True, None)

    page.click("Remove", card("Policies"))
    confirm(page, "Remove", "Done")
    page.shows("None.", card("Policies"))


def set_a_weight(page, node):
    page.click("Set weight", card("Work") + row_of("cedar"))
    page.type("//input[@name='weight']", "1001")
    page.shows("1000", f"{DIALOG}//*[@role='alert']")
    assert page.has(f"{DIALOG}//button[. = 'Set'][@disabled]")
    page.type("//input[@name='weight']", "250")
    plan_shows(page, "weight 250", DIALOG + row_of("weight/cedar"))
    assert "weight/cedar" not in rules(node)
    confirm(page, "Set", "Done")
    page.shows("weight 250", card("Weights and cordons") + row_of("cedar"))


def pin_and_unpin_a_grain(page, node):
    change(node, "/v1/grains/bank.account/alice/activate", {})
    page.click("Add a pin")
    page.type("//input[@name='name']", "bank.account/alice")
    page.choose("cedar")
    plan_shows(page, "pin to cedar")
    assert "grain/bank.account/alice" not in rules(node)
    confirm(page, "Pin", "Done")
    page.shows("cedar", card("Pins") + row_of("bank.account/alice"))

    page.driver.execute_script("location.hash = '#/grain?id=bank.account/alice'")
    page.click("Pin", "//main")
    page.choose("birch")
    confirm(page, "Pin", "Done")
    page.click("Placement", NAVIGATION)
    page.shows("birch", card("Pins") + row_of("bank.account/alice"))
    page.click("Unpin", card("Pins"))
    confirm(page, "Unpin", "Done|is not pinned")
    page.shows("None.", card("Pins"))


def test_an_operator_sees_the_plan_before_a_rule_changes(folder, page, port, flags):
    with nodes_in_zones(folder, port, *flags) as (first, _, _):
        create_actor(first, {"name": "visits", "kind": "demo.counter"})
        sign_in(page, port)
        page.click("Placement", NAVIGATION)
        page.shows("west", card("Work") + row_of("birch"))
        exclude_a_zone_and_rebalance(page, first)
        change_a_policy_while_another_operator_does(page, first)
        set_a_weight(page, first)
        pin_and_unpin_a_grain(page, first)

        page.click("Rebalance", "//main")
        page.choose("Work of the members")
        page.shows("goaktctl placement rebalance --by work", DIALOG)
        confirm(page, "Rebalance", SUCCEEDED)


def test_an_operator_requires_lossless_moves_and_forces_a_drain(folder, page, port, flags):
    def is_refused(reason):
        def says_it():
            if reason in page.text(f"{DIALOG}//form/*[@role='alert']"):
                return True
            page.try_click("Check again", DIALOG)  # On a busy machine, the dry run may time out.
            return False
        page.eventually(f"the refusal says {reason}", says_it)
        assert page.has(f"{DIALOG}//button[@class = 'primary'][@disabled]")

    def refuses_to_lose_the_state(command):
        is_refused("needs consent")
        page.click(ACCEPT)
        page.shows(f"goaktctl {command} --accept-losses", DIALOG)
        page.shows("Would lose the state of 1 actor", DIALOG)
        page.click(LOSSLESS)
        page.shows(f"goaktctl {command} --require-lossless", DIALOG)
        is_refused("would lose")
        page.click("Cancel", DIALOG)

    with nodes_in_zones(folder, port, *flags) as (first, _, _):
        create_actor(first, {"name": "echo", "kind": "demo.tree"})
        sign_in(page, port)
        page.driver.execute_script("location.hash = '#/actor?name=echo'")
        page.click("Move", "//main")
        refuses_to_lose_the_state("move echo")

        page.click("Members", NAVIGATION)
        page.click("Drain", row_of("ash"))
        refuses_to_lose_the_state("drain ash")

        first.ctl("placement", "pin", "echo", "birch")
        page.click("Placement", NAVIGATION)
        page.click("Rebalance", "//main")
        page.click("Also actors that have started or moved in the last minute")
        refuses_to_lose_the_state("placement rebalance --min-age 0s")

        first.ctl("placement", "pin", "echo", "ash")
        page.click("Members", NAVIGATION)
        page.click("Drain", row_of("ash"))
        is_refused("pinned")
        page.click("Skip the checks, and override pins and policies")
        page.shows("goaktctl drain ash --force", DIALOG)
        is_refused("needs consent")
        page.click(ACCEPT)
        confirm(page, "Drain", SUCCEEDED)
        eventually("the actor has left its pin", lambda: node_of(first, "echo") in ("birch", "cedar"))


def test_a_viewer_finds_the_actor_that_keeps_another_member_busy(folder, page, port):
    with nodes_in_zones(folder, port, f"--plugin={build.plugin('cli_plugin')}", "--system.dispatcher-workers=2") as (_, second, _):
        create_actor(second, {"name": "stuck", "kind": "ping.stuck"})
        second.ctl("send", "stuck", "--json", "{}")
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/placement")
        page.shows("stuck", card("Work") + row_of("birch"), CRASH_DETECTION)
        page.shows("None.", card("Pins"))
        for label in ("Rebalance", "Set weight", "Add a policy", "Add a pin"):
            assert page.has(f"//button[. = '{label}'][@disabled]"), label

        page.click("Members", NAVIGATION)
        row = card("Members") + row_of("birch")
        page.shows("west", f"{row}/td[@data-title='Node zone']")
        for title in ("Load", "Busy"):
            page.eventually(f"{title} exceeds 0", lambda title=title: re.search("[1-9]", page.text(f"{row}/td[@data-title='{title}']")))
        page.click("birch", row)
        page.shows("ping.stuck", card("Busiest actors and grains") + row_of("stuck"))

        navigate(page, "Actors", "Top")
        page.choose("By work")
        page.shows("goaktctl top --sort work")
        page.shows("stuck", "//tbody/tr[1]")


def test_unknown_work_is_not_shown_as_idle(folder, page, port):
    """Members that run GoAkt (Go) report no work. Real ones would need a Go peer, so the members are given."""
    page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": """const original = fetch;
        const member = (name, more) => ({id: name, name, state: "active", impl: "cpp", roles: [], load: 0, ...more});
        const busiest = [{name: "grain/cart/a/b", kind: "cart", grain: true, workers: 0.75}];
        const items = [member("old"), member("new", {work: {load: 2.5, utilization: 0.97, workers: 1, busiest}})];
        fetch = async (url, options) => url.split("?")[0] === "/v1/nodes" ? Response.json({items}) : original(url, options);"""})
    with Node(folder, f"--admin.listen=127.0.0.1:{port}").ready():
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/placement")
        for text in ("2.5", "97 %", "saturated", "cart/a/b (0.75)"):
            page.shows(text, card("Work") + row_of("new"))
        assert not re.search(r"\d", page.text(card("Work") + row_of("old")))
        assert "Node zone" not in page.text(card("Work"))
        page.click("cart/a/b")
        page.shows("goaktctl get cart/a/b")

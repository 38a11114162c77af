"""What the web console sends when an operator confirms or retries a change, in Chromium: scripts/test console."""
import pytest

from support import build
from support.admin import create_actor, request
from support.cluster import NO_SPREAD, Cluster
from support.console import DIALOG, card, change, confirm, on_load, plan_shows, row_of, sign_in, visit
from support.node import Node
from support.waiting import eventually

ACCEPT = "Accept the loss of state that has no snapshot"
HAS_CHANGED = "The plan has changed"

# The node executes the ask, but while `window.loss` is set, the page gets that instead of the reply.
LOSE_REPLIES = """const original = fetch;
    fetch = async (url, options) => {
        const response = await original(url, options);
        if (!url.endsWith("/ask") || !window.loss) return response;
        if (window.loss === "connection") throw new TypeError("Failed to fetch");
        return Response.json({status: 504, code: "ask-timeout", detail: "no reply"},
                             {status: 504, headers: {"Content-Type": "application/problem+json"}});
    };"""


@pytest.fixture
def nodes(folder, port, flags):
    """ash, which serves the page, and birch."""
    cluster = Cluster(folder, 2, NO_SPREAD, *flags, f"--plugin={build.plugin('grain_plugin')}", "--remoting.trust-loopback=true",
                      "--cluster.split-brain.strategy=off")
    cluster.seeds = cluster.gossip[:1]
    with cluster.start(0, "--node.name=ash", f"--admin.listen=127.0.0.1:{port}") as ash, ash.ready() and cluster.start(1, "--node.name=birch") as birch:
        cluster.settled()
        yield ash, birch


def test_a_retry_has_the_same_key_until_the_input_changes_or_the_outcome_is_known(folder, page, port, flags):
    def credit(amount):
        page.click("Ask", "//main")
        page.choose("bank.Credit")
        page.type("//input[@name='amount']", amount)
        page.shows(f'"amount":"{amount}"', DIALOG)

    def ask_in_vain(loss):
        page.driver.execute_script("window.loss = arguments[0]", loss)
        page.click("Ask", DIALOG)
        page.click("Back", DIALOG)
        page.shows("An earlier attempt may have been executed", DIALOG)
        page.driver.execute_script("window.loss = undefined")

    def balance():
        return int(confirm(page, "Ask", r'Reply bank\.Balance[^{]*{\s*"amount": "(\d+)"')[1])

    on_load(page, LOSE_REPLIES)
    with Node(folder, f"--admin.listen=127.0.0.1:{port}", *flags).ready():
        sign_in(page, port)
        visit(page, "grain?id=bank.account/alice")
        credit("5")
        ask_in_vain("timeout")
        ask_in_vain("connection")
        page.click("Cancel", DIALOG)
        credit("5")
        assert balance() == 5

        credit("5")
        ask_in_vain("timeout")
        page.type("//input[@name='amount']", "100")
        page.shows('"amount":"100"', DIALOG)
        assert balance() == 110


def test_a_plan_that_no_longer_holds_is_not_run_and_all_of_its_losses_have_names(page, port, nodes):
    def is_asked_again(text):
        page.click("Drain", DIALOG)
        page.shows(text, DIALOG)
        page.shows(HAS_CHANGED, DIALOG)
        assert request(ash, "GET", "/v1/nodes/birch")[1]["state"] == "active"

    ash, birch = nodes
    for number in range(100, 220):
        create_actor(birch, {"name": f"tree-{number}", "kind": "demo.tree"})
    sign_in(page, port)
    visit(page, "members")
    page.click("Drain", row_of("birch"))
    page.click(ACCEPT)
    plan_shows(page, "Would lose the state of 120 actors")

    create_actor(birch, {"name": "harmless", "kind": "demo.counter"})
    is_asked_again("would move 121 actors")
    create_actor(birch, {"name": "tree-220", "kind": "demo.tree"})
    is_asked_again("Would lose the state of 121 actors")

    losses = f"{DIALOG}//details"
    page.driver.find_element("xpath", f"{losses}/summary").click()
    for first in range(100, 220, 20):
        page.shows(f"tree-{first}: it saves no snapshot", f"{losses}/ul")
        page.click("Next", losses)
    page.shows("tree-220", f"{losses}/ul")

    # The page has said that it does not ask again about a move without a loss.
    create_actor(birch, {"name": "late", "kind": "demo.counter"})
    page.click("Drain", DIALOG)
    page.shows("Lost the state of 121 actors", DIALOG)


def test_the_plan_of_a_rebalance_has_the_loss_of_a_pinned_grain(page, port, nodes):
    ash, _ = nodes
    # The first is kept active, so its loss needs consent. The second could be deactivated at any time.
    for grain in ("grains.counter/a", "grains.spread/a"):
        ash.ctl("placement", "pin", grain, "ash")
        change(ash, f"/v1/grains/{grain}/activate", {})
        ash.ctl("placement", "pin", grain, "birch")
    sign_in(page, port)
    visit(page, "placement")
    page.click("Rebalance", "//main")
    page.click("Also actors that have started or moved in the last minute")
    page.shows("needs consent", DIALOG)
    page.click(ACCEPT)
    plan_shows(page, "Would lose the state of 2 grains")
    page.shows("birch", DIALOG + row_of("grains.counter/a"))
    confirm(page, "Rebalance", "Lost the state of 2 grains.*grains.counter.*grains.spread")


def test_an_edit_of_a_policy_keeps_its_exclusions_and_those_that_another_operator_adds(page, port, nodes):
    def policy(kind):
        (found,) = request(ash, "GET", f"/v1/placement?kind={kind}")[1]["items"]
        return found["scope"], found["strategy"], sorted(found["exclude"])

    def exclude(kind, *members):
        assert request(ash, "PATCH", f"/v1/placement/{kind}", {"exclude": members, "force": True})[0] == 200

    ash, _ = nodes
    exclude("default", "away")
    sign_in(page, port)
    visit(page, "kind?name=demo.counter")
    page.click("Add a policy")
    page.choose("hash")
    confirm(page, "Set", "Done")
    assert policy("demo.counter") == ("demo.counter", "hash", ["away"])

    page.click("Change", card("Placement rules") + row_of("demo.counter"))
    page.click("birch", "//*[@aria-label='Excluded members']")
    plan_shows(page, "birch", DIALOG + row_of("kind/demo.counter"))
    exclude("demo.counter", "away", "gone")
    page.shows("The policy has changed since you opened it", DIALOG)
    confirm(page, "Set", "Done")
    assert policy("demo.counter") == ("demo.counter", "hash", ["away", "birch", "gone"])


def test_the_link_of_a_descendant_follows_its_tree(page, port, nodes):
    def link_of(text):
        find = "return [...document.querySelectorAll('main a')].find((link) => link.innerText === arguments[0])?.href"
        return page.eventually(f"a link to {text}", lambda: page.driver.execute_script(find, text))

    ash, birch = nodes
    create_actor(birch, {"name": "shop", "kind": "demo.counter"})
    birch.ctl("spawn", "orders", "--kind", "demo.counter", "--parent", "shop")
    birch.ctl("spawn", "payment", "--kind", "demo.counter", "--parent", "shop/orders")
    sign_in(page, port)
    visit(page, "actors")
    links = [link_of("shop/orders/payment")]
    visit(page, "events")
    page.shows("Events", "//h1")
    links.append(link_of("shop/orders/payment"))
    visit(page, "tree")
    for parent in ("shop", "orders"):
        page.eventually(f"the children of {parent}", lambda parent=parent: page.has(f"//button[@aria-label='Children of {parent}']"))
        page.driver.find_element("xpath", f"//button[@aria-label='Children of {parent}']").click()
    links.append(link_of("payment"))

    for target in ("ash", "birch"):
        ash.ctl("move", "shop", "--to", target, "--yes")
        eventually("the tree has moved", lambda target=target: request(ash, "GET", "/v1/actors/shop")[1].get("node") == target)
        for link in links:
            visit(page, "members")
            page.shows("Members", "//h1")
            page.driver.get(link)
            page.shows("shop/orders/payment", "//h1")
            page.shows(target, card("Details"))
    page.click("shop/orders", card("Details"))
    page.click("1", card("Details"))
    page.shows("shop/orders/payment", "//table")

"""The durable state in the web console, and its search, in Chromium: scripts/test console."""
import pytest

from support import build, projections
from support.admin import create_actor, request
from support.cluster import CRASH_DETECTION, Cluster
from support.console import ADMIN_TOKEN, DIALOG, NAVIGATION, card, change, confirm, navigate, row_of, sign_in
from support.node import Node
from support.waiting import eventually

TABS = "//nav[@aria-label='Durable state']"
QUERY = "//form[@aria-label='Query']"


@pytest.fixture
def node(folder, port, flags):
    """Its trips never end, because their service refuses connections."""
    plugins = [f"--plugin={build.plugin(name)}" for name in ("durable_plugin", "projection_plugin", "trips")]
    cluster = Cluster(folder, 1, *flags, *plugins, "--trips.service=http://127.0.0.1:1", "--remoting.insecure=true", "--state.timeout=60s")
    with cluster.start(0, f"--admin.listen=127.0.0.1:{port}") as started:
        yield started.ready()


def ask(node, grain, message_type, /, **fields):
    change(node, f"/v1/grains/{grain}/ask", {"type": message_type, "message": fields})


def stored(node, grain):
    return request(node, "GET", f"/v1/state/actors/{grain.replace('/', '%2F')}")[1].get("state")


def shows(page, text, within="//main"):
    """On a busy machine, a request takes so long that the page postpones the next one."""
    def look():
        page.try_click("Update now")
        return text in page.text(within)
    page.eventually(f"{within} shows {text}", look, CRASH_DETECTION)


def lists(page, names):
    def look():
        page.try_click("Update now")
        return page.driver.execute_script("return [...document.querySelectorAll('main td:first-child')].map((cell) => cell.innerText)") == names
    page.eventually(f"the list is {names}", look)


def open_tab(page, title):
    navigate(page, "Data", "Durable state")
    page.click(title, TABS)


def test_an_operator_finds_a_failed_transfer_from_the_overview_and_retries_it(page, port, node):
    bob = "durable.counter/bob"
    ask(node, "durable.counter/alice", "durable.Transfer", to="bob", amount=30, then="if-open", maxAttempts=1)
    sign_in(page, port)
    shows(page, "Show the dead letters")
    page.click("Show the dead letters")
    shows(page, "the account has not been opened", row_of(bob))
    page.shows("goaktctl state messages --dead")
    assert page.has(f"{row_of(bob)}//button[. = 'Drop'][@disabled][@title = 'Requires the role admin']")

    ask(node, bob, "durable.Add", amount=100)
    opened = stored(node, bob)["value"]
    page.click("Retry", row_of(bob))
    page.shows(f"goaktctl state retry {bob}/", DIALOG)
    page.shows("was told of its failure", DIALOG)
    page.click("The sender has neither undone nor repeated it", DIALOG)
    page.shows("would deliver", DIALOG)
    confirm(page, "Retry", "Done")
    eventually("the transfer arrives", lambda: stored(node, bob) == {"value": opened + 30, "padding": ""})
    shows(page, "No message has used up its attempts")


def query_trips(page, node):
    for name, customer in (("a", "ann"), ("b", "bob"), ("c", "ann")):
        ask(node, f"trip/{name}", "trip.Book", customer=customer)
    open_tab(page, "Database")
    page.click("Stored grains", card("Durable kinds") + "//tr[td[1] = 'trip']")
    lists(page, ["trip/a", "trip/b", "trip/c"])
    page.shows("bob", row_of("trip/b"))
    page.choose("customer")
    page.type(f"{QUERY}//input", "ann")
    page.click("Add condition")
    lists(page, ["trip/a", "trip/c"])
    shows(page, "The query finds 2 grains")
    page.click("customer = ann", QUERY)
    page.choose("By customer, descending")
    lists(page, ["trip/b", "trip/c", "trip/a"])
    page.shows("goaktctl state list trip --sort=-customer --states")


def drop_a_failing_activity(page, node):
    open_tab(page, "Activities")
    shows(page, "activity step", row_of("trip/b"))
    page.click("Drop", row_of("trip/b"))
    confirm(page, "Drop activity", "Done")
    assert request(node, "GET", "/v1/state/messages?to=trip/b")[1]["items"] == []


def skip_an_event_and_reset(page, node):
    for value in (5, -1, 7):
        projections.record(node, value)
    open_tab(page, "Projections")
    shows(page, "a negative number", row_of(projections.NAME))
    page.click("Skip", row_of(projections.NAME))
    confirm(page, "Skip", "Done")
    eventually("the projection continues", lambda: projections.total(node) == 12)
    page.click("Reset", row_of(projections.NAME))
    confirm(page, "Reset", "Done")
    eventually("the projection replays the feed", lambda: projections.total(node) == 5)


def test_an_admin_queries_grains_and_repairs_activities_and_projections(page, port, node):
    sign_in(page, port, ADMIN_TOKEN)
    query_trips(page, node)
    drop_a_failing_activity(page, node)
    skip_an_event_and_reset(page, node)


def search(page, text):
    page.type(f"{NAVIGATION}//input", text)
    page.driver.execute_script("document.querySelector('aside form').requestSubmit()")


def test_the_search_finds_a_grain_that_is_not_active_and_its_page_has_what_is_stored(page, port, node):
    grain = "durable.counter/carol"
    ask(node, grain, "durable.Add", amount=7, then="record")
    problem = request(node, "POST", f"/v1/grains/{grain}/ask", {"type": "durable.Add", "message": {"then": "throw"}})[1]
    ask(node, grain, "durable.Remind", name="interest", delayMs=3_600_000)
    ask(node, "bank.account/carl", "bank.Credit", amount=1)
    create_actor(node, {"name": "cart", "kind": "demo.echo"})
    change(node, f"/v1/grains/{grain}/deactivate", {})
    sign_in(page, port, ADMIN_TOKEN)
    search(page, "car")
    lists(page, ["bank.account/carl", grain, "cart"])
    shows(page, "active", row_of("carl"))
    shows(page, "stored", row_of(grain))
    search(page, "durable.counter/car")
    lists(page, [grain])

    page.click(grain)
    page.shows('"value"', card("State"))
    page.shows("durable.Add", card("History"))
    page.shows("inactive", card("Details"))
    page.shows("reminder interest", f"{card('History')}//tbody/tr[1]")
    shows(page, "thrown as ordered", card("History"))
    assert problem["requestId"] not in page.text(card("History"))
    page.driver.find_element("xpath", f"{card('History')}//summary[contains(., 'thrown as ordered')]").click()
    page.shows(problem["requestId"], card("History"))
    page.shows("durable_plugin", f"{card('History')}//details[@open]/pre")
    page.click("Cancel", card("Reminders"))
    page.shows(f"goaktctl reminder cancel {grain} interest", DIALOG)
    confirm(page, "Cancel reminder", "Done")
    shows(page, "No reminder is set", card("Reminders"))


def test_a_viewer_pages_through_grains_and_learns_what_is_missing(folder, page, port, flags):
    listen = f"--admin.listen=127.0.0.1:{port}"
    with Node(folder / "bank", listen, *flags).ready() as node:
        ask(node, "bank.office/main", "bank.Open", accounts=61, balance=1)
        eventually("all accounts are stored", lambda: len(request(node, "GET", "/v1/state/actors?prefix=bank.account/")[1]["items"]) == 61)
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/database")
        page.shows("SQLite", card("Status"))
        page.click("Stored grains", row_of("bank.account"))
        page.click("Next")
        lists(page, ["bank.account/account-9"])
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/stored?kind=bank.account&where.amount.gt=0")
        page.shows("A query requires the role operator")
    with Node(folder / "plain", listen, "--state.engine=none").ready():
        page.click("Messages", TABS)
        shows(page, "This node has no database")

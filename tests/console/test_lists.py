"""The pages, filters and numbers of lists in the web console, in Chromium: scripts/test console."""
import pytest

from support.admin import create_actor, post, request, schedule_on_node
from support.cluster import Cluster
from support.console import card, row_of, sign_in, visit
from support.copies import plugin_flag
from support.replicas import Replica
from support.waiting import eventually

CELLS = "return [...document.querySelectorAll(`main td[data-title='${arguments[0]}']`)].map((cell) => cell.innerText)"


@pytest.fixture
def node(folder, page, port, flags):
    cluster = Cluster(folder, 1, *flags, plugin_flag(), "--remoting.trust-loopback=true")
    with cluster.start(0, "--node.name=ash", f"--admin.listen=127.0.0.1:{port}").ready() as started:
        sign_in(page, port)
        yield started


def cells_of_all_pages(page, title):
    cells = []
    for number in range(1, 100):
        page.eventually(f"page {number}", lambda number=number: f"Page {number}." in page.text() and page.has("//main//table"))
        cells += page.driver.execute_script(CELLS, title)
        if not page.try_click("Next"):
            break
    return cells


def test_lists_can_be_read_to_their_end(page, node):
    create_actor(node, {"name": "pinger", "kind": "demo.pinger"})
    create_actor(node, {"name": "counter", "kind": "demo.counter"})
    references = [f"job-{number}" for number in range(230)]
    for reference in references:
        schedule_on_node(node, "counter", ref=reference, inMs=86_400_000)
        assert post(node, "/v1/actors/pinger/messages", {"type": "google.protobuf.Duration", "message": "-1s"})[0] == 202
    eventually("all are dead letters", lambda: request(node, "GET", "/v1/deadletters/stats")[1]["total"] == 230)

    visit(page, "schedules")
    assert cells_of_all_pages(page, "Reference") == references
    visit(page, "dead-letters")
    page.shows("Dead letters", "//h1")
    assert cells_of_all_pages(page, "To") == ["pinger"] * 230
    visit(page, "events")
    page.click("Load older ones")
    page.click("Next")
    page.shows("actor.started")


@pytest.mark.usefixtures("node")
def test_a_filter_without_a_match_gives_no_all_clear(page):
    for route in ("dead-letters?to=nobody", "dead-letters?reason=none", "messages?to=bank.account/nobody", "activities?to=bank.account/nobody",
                  "events?type=node.failed", "actors?prefix=nobody", "actors?state=suspended", "grains?name=nobody", "data?prefix=nothing",
                  "stored?name=nobody", "operations?state=failed", "operations?actor=nobody", "declared?name=nobody", "search?text=nobody",
                  "log?name=ash&grep=nothing-like-this", "configuration?name=ash&key=nothing"):
        visit(page, "schedules")
        page.shows("No schedules.")
        visit(page, route)
        page.shows("Nothing matches the filter.", "//main")
    visit(page, "dead-letters")
    page.shows("No dead letters.")
    visit(page, "actors?kind=no.such")
    page.eventually("the filter shows its value", lambda: page.has("//select[@aria-label='Kind']/option[. = 'no.such']"))


def test_integers_are_exact(page, node):
    numbers = [2**53 + 1, -2**53 - 1, 2**63 - 1]
    replica = Replica(node)
    for number in numbers:
        assert replica.write("numbers-large", number) == "ok"
    replica.write("register-text", f'"{2**53 + 1}"')
    visit(page, "data")
    page.click("numbers-large", row_of("numbers-large"))
    page.shows("[", f"{card('Value')}//pre")
    assert sorted(int(text) for text in page.text(f"{card('Value')}//pre").strip("[]\n").split(",")) == sorted(numbers)
    visit(page, "key?id=register-text")
    page.shows(rf'"\"{2**53 + 1}\""', card("Value"))

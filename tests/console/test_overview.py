"""The navigation, the application's version and the gaps of charts in the web console."""
import pytest

from support.cluster import CRASH_DETECTION, Cluster
from support.console import NAVIGATION, navigate, row_of
from support.node import Node

MIXED = "//*[@role='status'][contains(., 'different versions')]"
APP_VERSION = "//div[dt = 'App version']"


def test_rare_views_are_below_their_subject_and_keep_their_addresses(folder, page, port):
    with Node(folder, f"--admin.listen=127.0.0.1:{port}").ready():
        page.driver.get(f"http://127.0.0.1:{port}/ui/")
        page.shows("Members", NAVIGATION)
        assert page.text(f"{NAVIGATION}/nav").split() == ["Overview", "Members", "Kinds", "Actors", "Placement", "Data", "Events"]
        for view, subject, title in (("partitions", "Members", "Partitions"), ("operations", "Members", "Operations"), ("top", "Actors", "Top"),
                                     ("schedules", "Actors", "Schedules"), ("database", "Data", "Durable state"),
                                     ("data", "Data", "Replicated data"), ("dead-letters", "Events", "Dead letters")):
            page.driver.get(f"http://127.0.0.1:{port}/ui/#/{view}")
            page.shows(title, "//h1")
            page.shows(title, f"{NAVIGATION}//*[@aria-label='{subject}']/a[@aria-current]")


def test_mixed_versions_of_the_application_are_visible(folder, page, port):
    cluster = Cluster(folder, 2, "--cluster.split-brain.strategy=off")
    with cluster.start(0, "--node.name=ash", "--cluster.app-version=1.4.2", f"--admin.listen=127.0.0.1:{port}").ready():
        page.driver.get(f"http://127.0.0.1:{port}/ui/")
        page.shows("1.4.2", APP_VERSION)
        assert not page.has(MIXED)
        with cluster.start(1, "--node.name=birch", "--cluster.app-version=1.5.0").ready():
            page.shows("1.4.2 on ash\n1.5.0 on birch", MIXED, CRASH_DETECTION)
            page.shows("mixed", APP_VERSION)
            navigate(page, "Members")
            page.shows("1.5.0", row_of("birch"))
            assert page.has(MIXED)


# Each script withholds data while `window.isCut` is set, and sets `window.hasMissed` when a reading has been lost.
CUTS = {
    "failed request": """const original = fetch;
        fetch = async (url, options) => {
            if (!window.isCut || !url.includes("process_resident")) return original(url, options);
            window.hasMissed = true;
            throw new TypeError("Failed to fetch");
        };""",
    "silent member": """const original = fetch;
        fetch = async (url, options) => {
            const response = await original(url, options);
            if (!url.includes("process_resident")) return response;
            const {items: [own]} = await response.json();
            const other = window.isCut ? {node: "other", problem: {code: "timeout", detail: "no response"}} : {...own, node: "other"};
            window.hasMissed ||= window.isCut;
            return Response.json({items: [own, other]});
        };""",
    # A poll counts as missed after twice its interval of three seconds.
    "hidden tab": """let since;
        Object.defineProperty(document, "hidden", {get() {
            if (window.isCut) window.hasMissed = Date.now() - (since ??= Date.now()) > 6500;
            return Boolean(window.isCut);
        }});""",
}


@pytest.mark.parametrize("cause", CUTS)
def test_a_chart_has_a_gap_where_it_has_no_data(folder, page, port, cause):
    def line():
        """The SVG path, in which M begins a part of the line and L continues it."""
        return page.driver.execute_script(
            """return document.querySelector("figure[aria-label='Memory'] path:not([class])")?.getAttribute("d") ?? ''""")

    page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": CUTS[cause]})
    with Node(folder, "--node.name=ash", f"--admin.listen=127.0.0.1:{port}").ready():
        page.driver.get(f"http://127.0.0.1:{port}/ui/#/member?name=ash")
        page.eventually("a continuous line", lambda: "L" in line())
        parts = line().count("M")
        page.driver.execute_script("window.isCut = true")
        page.eventually("a reading is lost", lambda: page.driver.execute_script("return window.hasMissed"))
        page.driver.execute_script("window.isCut = false")
        page.eventually("the line resumes after a gap", lambda: line().count("M") > parts)

"""Steps that the tests of the web console share. `page` is a Browser."""
import re

from support import build
from support.admin import post
from support.cluster import CRASH_DETECTION
from support.waiting import eventually

TOKEN = "the-token-of-ada"
ADMIN_TOKEN = "the-token-of-grace"
DIALOG = "//dialog"
NAVIGATION = "//aside"


def enter_token(page, token):
    page.type("//input[@type='password']", token)
    page.click("Sign in", "//form")


def sign_in(page, port, token=TOKEN):
    page.driver.get(f"http://127.0.0.1:{port}/ui/")
    page.click("Sign in", NAVIGATION)
    enter_token(page, token)
    page.shows("Sign out", NAVIGATION)


def navigate(page, *titles):
    """Follows entries of the navigation, from the top level down."""
    for title in titles:
        page.click(title, NAVIGATION)


def visit(page, route):
    """Opens a route without loading the page, which would end the session."""
    page.driver.execute_script("location.hash = arguments[0]", f"#/{route}")


def on_load(page, script):
    page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": script})


def photograph(page, title):
    """Saves screenshots in BUILD/screenshots, and checks that the page is no wider than a phone."""
    (build.folder / "screenshots").mkdir(exist_ok=True)
    for width in (390, 1280):
        page.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": width, "height": 1200, "deviceScaleFactor": 1, "mobile": False})
        page.driver.save_screenshot(str(build.folder / f"screenshots/{title}-{width}.png"))
        assert page.driver.execute_script("return document.documentElement.scrollWidth") <= width, title


def plan_shows(page, text, within=DIALOG):
    """On a busy machine, the dry run may time out."""
    page.eventually(f"the plan shows {text}", lambda: not page.try_click("Check again", DIALOG) and text in page.text(within))


def confirm(page, verb, outcome):
    """Confirms the open dialog until it shows the pattern `outcome`, closes it, and returns the match.

    On a busy machine, the dry run or the change may time out. The dialog then offers to repeat it.
    """
    def step():
        if found := re.search(outcome, page.text(DIALOG)):
            return found
        if page.has(f"{DIALOG}//form/*[@role='alert']"):
            page.try_click("Check again", DIALOG)
            page.try_click("Back", DIALOG)
        page.try_click(verb, DIALOG)
        return None

    found = page.eventually(f"the outcome of {verb}", step, CRASH_DETECTION)
    page.click("Close", DIALOG)
    return found


def change(node, path, body):
    eventually(f"POST {path} succeeds", lambda: post(node, path, body)[0] < 300)


def card(title):
    return f"//section[@aria-label='{title}']"


def row_of(text):
    return f"//tr[td[1][contains(., '{text}')]]"

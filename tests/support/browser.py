"""The web console in a headless Chromium. The page changes by itself, so no method keeps an element."""
import os
import shutil
import tempfile

from selenium import webdriver
from selenium.common import exceptions
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By

from support.ports import free_ports
from support.waiting import DEADLINE, eventually

FLAGS = ("--headless", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run", "--no-proxy-server", "--disable-quic",
         "--disable-background-networking", "--disable-component-update", "--disable-sync", "--window-size=1280,900")
NOT_READY = (exceptions.NoSuchElementException, exceptions.StaleElementReferenceException,
             exceptions.ElementNotInteractableException, exceptions.InvalidElementStateException)
FIND = "const element = document.evaluate(arguments[0], document, null, XPathResult.FIRST_ORDERED_NODE_TYPE).singleNodeValue;"


class Browser:
    """The parameter `within` is an XPath that selects a part of the page."""

    def __init__(self):
        # Not in the folder of the test, whose files *.log are printed after a failure.
        self.home = tempfile.TemporaryDirectory(prefix="goakt-", ignore_cleanup_errors=True)
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in (*FLAGS, f"--user-data-dir={self.home.name}/profile"):
            options.add_argument(flag)
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")  # Chromium cannot run its sandbox as root
        options.accept_insecure_certs = True
        options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
        environment = {**os.environ, "HOME": self.home.name, "TMPDIR": self.home.name}
        service = Service(shutil.which("chromedriver"), port=free_ports(1)[0], env=environment)
        self.driver = webdriver.Chrome(service=service, options=options)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with self.home:
            self.driver.quit()

    def text(self, within="//body"):
        """Returns an empty text if the page has no such part."""
        return self.driver.execute_script(FIND + "return element?.innerText ?? ''", within)

    def has(self, xpath):
        return self.driver.execute_script(FIND + "return element !== null", xpath)

    def eventually(self, what, condition, deadline=DEADLINE):
        try:
            return eventually(what, condition, deadline)
        except AssertionError as error:
            raise AssertionError(f"{error}; the page says:\n{self.text()}") from None

    def shows(self, text, within="//body", deadline=DEADLINE):
        self.eventually(f"{within} shows {text}", lambda: text in self.text(within), deadline)

    def try_click(self, text, within=""):
        """Clicks the link, the label or the enabled button with this text, if there is one.

        A click at a position could hit another button, because a banner may move the page at any time.
        """
        xpath = f"{within}//*[self::a or self::button or self::label[@class = 'check']][not(@disabled)][normalize-space() = '{text}']"
        return self.driver.execute_script(FIND + "element?.click(); return element !== null", xpath)

    def click(self, text, within=""):
        self.eventually(f"a click on {text}", lambda: self.try_click(text, within))

    def _retry(self, xpath, action):
        def attempt():
            try:
                return action(self.driver.find_element(By.XPATH, xpath))
            except NOT_READY:
                return False
        self.eventually(f"an input in {xpath}", attempt)

    def type(self, xpath, text):
        def replace(element):
            element.clear()
            element.send_keys(text)
            return element.get_property("value") == text
        self._retry(xpath, replace)

    def choose(self, text):
        def select(option):
            option.click()
            return option.is_selected()
        self._retry(f"//option[. = '{text}']", select)

    def errors(self):
        """Returns the exceptions and the violations of the content security policy, without failed requests."""
        return [entry["message"] for entry in self.driver.get_log("browser") if entry["source"] != "network"]

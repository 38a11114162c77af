"""The fixtures of the tests of the web console."""
import pytest

from support import build
from support.console import ADMIN_TOKEN, TOKEN
from support.ports import free_ports
from support.tokens import token_file_flag


@pytest.fixture
def page():
    from support.browser import Browser  # The part `ui` runs without Selenium.
    with Browser() as browser:
        yield browser
        assert browser.errors() == []


@pytest.fixture
def port():
    return free_ports(1)[0]


@pytest.fixture
def closed_flags(folder):
    """The flags of nodes with the bank, the demo kinds and the tokens of an operator and an admin."""
    tokens = token_file_flag(folder / "tokens", {"operator:ada": TOKEN, "admin:grace": ADMIN_TOKEN})
    return (tokens, f"--plugin={build.plugin('bank')}", f"--state.sqlite.path={folder}/bank.db", "--demo.kinds=true")


@pytest.fixture
def flags(closed_flags):
    """The same, but a visitor who has not signed in is a viewer."""
    return (*closed_flags, "--admin.loopback-role=viewer")

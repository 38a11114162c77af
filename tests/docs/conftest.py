"""The fixtures of the tests that follow the handbook."""
import pytest

from support.handbook import Site


@pytest.fixture
def machines(folder):
    """The machines before chapter 1."""
    with Site(folder) as site:
        yield site


@pytest.fixture
def site(machines):
    """The running cluster of chapter 1."""
    return machines.install()

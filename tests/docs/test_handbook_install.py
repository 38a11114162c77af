"""Follows chapter 1 of the handbook."""
import pytest

from support.handbook import Chapter


@pytest.mark.slow
def test_install(machines):
    with Chapter(machines, "1-install"):
        pass

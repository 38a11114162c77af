"""Checks what the tests that run the pages of docs/services cannot notice, because their nodes share one machine."""
import re
import tomllib

import pytest

from support import build


@pytest.mark.parametrize("page", sorted(path.name for path in (build.SOURCE / "docs/services").glob("*.md") if path.name != "README.md"))
def test_other_machines_can_reach_a_node_with_the_configuration_of_the_page(page):
    blocks = re.findall(r"^```toml\n(.*?)^```", (build.SOURCE / "docs/services" / page).read_text(encoding="utf-8"), re.M | re.S)
    assert blocks
    for block in blocks:
        settings = tomllib.loads(block)
        # Only with discovery through PostgreSQL is the default not loopback.
        finds_its_address = settings.get("state", {}).get("engine") == "postgres" and "discovery" not in settings
        assert finds_its_address or "bind" in settings.get("remoting", {}), block

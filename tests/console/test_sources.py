"""The sources of the web console, and the built files that are committed: scripts/test ui."""
import shutil
import subprocess

import pytest

from support import build

SOURCES = build.SOURCE / "ui"


def contents(folder):
    return {path.name: path.read_bytes() for path in folder.iterdir()}


@pytest.mark.ui
@pytest.mark.skipif(not shutil.which("npm"), reason="requires Node.js and npm")
def test_the_committed_files_are_built_from_valid_sources(folder):
    copy = shutil.copytree(SOURCES, folder / "ui", ignore=shutil.ignore_patterns("node_modules", "dist"))
    for words in (["ci", "--no-audit", "--no-fund", "--prefer-offline"], ["run", "check"], ["run", "build"]):
        subprocess.run(["npm", *words], cwd=copy, check=True, timeout=300)
    is_current = contents(copy / "dist") == contents(SOURCES / "dist")
    assert is_current, "ui/dist is stale; run `npm ci && npm run build` in ui, and commit the result"

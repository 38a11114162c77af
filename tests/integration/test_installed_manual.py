"""The step of the installation that completes the manual. tests/install runs it through CMake."""
import shutil
import subprocess
import sys

import pytest

from support import build


@pytest.mark.slow
def test_the_installed_manual_has_no_dead_link(folder):
    manual = folder / "share/doc/goaktd/manual"
    shutil.copytree(build.SOURCE / "docs", manual / "docs", ignore=shutil.ignore_patterns("site"))
    shutil.copytree(build.SOURCE / "packaging/monitoring", folder / "share/goaktd/monitoring")
    added = subprocess.check_output([build.SOURCE / "packaging/goaktd/link-manual.sh", build.SOURCE, manual], text=True).split()
    assert {"CONTRIBUTING.md", "examples/bank/README.md", "examples/chat/chat.cc", "starter/README.md"} <= set(added)
    subprocess.run([sys.executable, build.SOURCE / "tests/install/manual.py", folder], check=True)

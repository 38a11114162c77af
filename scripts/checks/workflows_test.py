"""The workflows of GitHub Actions."""
import subprocess

import pytest

from support import build
from support.server import requires

pytestmark = pytest.mark.conda


def test_actionlint_accepts_the_workflows():
    requires("actionlint", "`scripts/test conda` installs it, and needs micromamba")
    workflows = sorted((build.SOURCE / ".github/workflows").glob("*.yml"))
    assert workflows
    workflows.append(build.SOURCE / "examples/ci/github-actions.yml")
    result = subprocess.run(["actionlint", *workflows], capture_output=True, text=True)
    assert result.returncode == 0, result.stdout + result.stderr

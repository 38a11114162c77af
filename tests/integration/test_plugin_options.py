"""Tests plugins that were compiled with other options than goaktd."""
import os
import subprocess

import pytest

from support import build
from support.node import Node, run_goaktd

# The plugins take long to compile, because they cannot use a precompiled header.
pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def plain_build():
    if build.is_sanitized():
        pytest.skip("these plugins are built only without sanitizers; use the preset dev")


@pytest.mark.parametrize("name, reason", [("debug_mode_plugin", "-D_GLIBCXX_DEBUG"), ("old_abi_plugin", "-D_GLIBCXX_USE_CXX11_ABI=0"),
                                          ("asan_plugin", "-fsanitize=address")])
def test_an_incompatible_plugin_is_refused_before_its_code_runs(name, reason):
    result = run_goaktd("kinds", f"--plugin={build.plugin(name)}")
    assert result.returncode == 65
    assert f"{name}.so: it was built with " in result.stderr
    assert reason in result.stderr
    assert "the plugin's code runs" not in result.stderr


def test_a_plugin_with_asan_runs_with_the_preloaded_runtime(folder):
    plugin = f"--plugin={build.plugin('asan_plugin')}"
    runtime = subprocess.run(["g++", "-print-file-name=libasan.so"], capture_output=True, text=True, check=True).stdout.strip()
    preload = {"LD_PRELOAD": runtime, "ASAN_OPTIONS": ""}
    with Node(folder, plugin, "--demo.kinds=true", environment=preload) as node:
        node.ready().ctl("spawn", "crasher", "--kind", "demo.crasher")
        assert "boom" in node.ctl("ask", "crasher", "--string", "boom", code=12), "exceptions pass through the runtime"
        node.stop()
    assert "heap-use-after-free" in run_goaktd("kinds", plugin, env={**os.environ, **preload, "USE_AFTER_FREE": "1"}).stderr

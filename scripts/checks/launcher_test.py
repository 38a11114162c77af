"""The compiler cache that all clones share never returns the precompiled header of other sources."""
import os
import shutil
import subprocess

import pytest

from support import build
from support.server import requires

pytestmark = pytest.mark.slow  # ccache is not among the packages of the quick tests.


def build_and_run(clone, header):
    """Builds a program with this precompiled header, as CMake would, and returns its exit code."""
    launcher = clone / "cmake/compiler-launcher.sh"
    launcher.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(build.SOURCE / "cmake/compiler-launcher.sh", launcher)
    sources = {"value.h": f"#pragma once\n{header}\n", "pch.h": '#include "value.h"\n', "empty.cc": "",
               "main.cc": '#include "value.h"\nint main() { return kValue; }\n'}
    for name, text in sources.items():
        (clone / name).write_text(text, encoding="ascii")
        os.utime(clone / name, (len(clone.name),) * 2)  # ccache does not cache sources that have only just been written.
    compiler = f"{launcher} g++ -Winvalid-pch -include pch.h -MD"
    subprocess.run(f"{compiler} -x c++-header -o pch.h.gch -c empty.cc && {compiler} -o main.o -c main.cc && g++ -o main main.o",
                   shell=True, cwd=clone, check=True)
    return subprocess.run([clone / "main"], check=False).returncode


@pytest.fixture(autouse=True)
def empty_cache(tmp_path, monkeypatch):
    requires("ccache", "apt-get install ccache")
    monkeypatch.setenv("CCACHE_DIR", str(tmp_path / "cache"))


def test_two_clones_change_a_header_in_different_ways(tmp_path):
    for clone, values in {"one": (1, 2), "another": (1, 3)}.items():
        for value in values:
            assert build_and_run(tmp_path / clone, f"constexpr int kValue = {value};") == value


def test_two_clones_differ_only_in_a_comment(tmp_path):
    for clone in "one", "another":
        assert build_and_run(tmp_path / clone, f"constexpr int kValue = 1;  // {clone}") == 1

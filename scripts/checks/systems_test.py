"""On a system that lacks packages, scripts/demo and scripts/test say at once what is missing, and what to do about it."""
import shutil
import subprocess

import pytest

from support import build

DEBIAN_12 = "ID=debian\nVERSION_CODENAME=bookworm\n"
DEBIAN_13 = "ID=debian\nVERSION_CODENAME=trixie\n"
UBUNTU = "ID=ubuntu\nID_LIKE=debian\nVERSION_CODENAME=noble\n"
FEDORA = 'ID=fedora\nVERSION_CODENAME=""\n'
CONTAINER = "podman run "
BOTH_SCRIPTS = pytest.mark.parametrize("script", ["demo", "test"])


class System:
    """A copy of the scripts that reads its own os-release, with a PATH in which nothing can be installed or built."""

    def __init__(self, folder):
        self.folder = folder
        for name in "bin", "scripts", "packaging":
            (folder / name).mkdir()
        for name in ("scripts/demo", "scripts/test", "scripts/test-parts.txt", "scripts/lib.sh", "packaging/debian-packages",
                     "packaging/package-probes"):
            shutil.copy(build.SOURCE / name, folder / name)
        self.edit("scripts/lib.sh", "/etc/os-release", str(folder / "os-release"))
        for name in "bash", "awk", "cat", "dirname", "env", "grep", "mkdir", "rm", "tr":
            (folder / "bin" / name).symlink_to(shutil.which(name))
        self.program("uname", "echo Linux")
        self.program("id", "echo 0")
        self.program("apt-get", 'echo "$*" >>apt.log')
        self.program("dpkg-query", '[ "$3" = libfmt-dev ] || echo installed')
        self.program("cmake", "echo the build has begun; exit 1")

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        assert old in text
        (self.folder / name).write_text(text.replace(old, new))

    def program(self, name, body):
        (self.folder / "bin" / name).write_text(f"#!/bin/sh\n{body}\n")
        (self.folder / "bin" / name).chmod(0o755)

    def run(self, os_release, *command, path=""):
        if os_release:
            (self.folder / "os-release").write_text(os_release)
        result = subprocess.run(command, cwd=self.folder, env={"PATH": f"{self.folder}/bin{path}"}, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return result.returncode, result.stdout

    def refusal(self, os_release, script):
        status, output = self.run(os_release, f"scripts/{script}")
        assert status == 1 and "building" not in output, output
        assert not (self.folder / "apt.log").exists()
        assert CONTAINER in output and f"run scripts/{script} in it" in output
        return output


@pytest.fixture
def system(tmp_path):
    return System(tmp_path)


@BOTH_SCRIPTS
@pytest.mark.parametrize("os_release", [UBUNTU, FEDORA], ids=["ubuntu", "fedora"])
def test_another_distribution_is_told_all_that_it_lacks(system, os_release, script):
    system.edit("packaging/package-probes", "cjose/cjose.h", "cjose/absent.h")
    system.edit("packaging/package-probes", "module   yaml", "module   absent")
    output = system.refusal(os_release, script)
    assert "the program ninja (in Debian: ninja-build)" in output
    assert "the header cjose/absent.h (in Debian: libcjose-dev)" in output
    assert "the module absent (in Debian: python3-yaml)" in output
    assert "cmake" not in output and "libfmt-dev" not in output
    assert ("clang-format" in output) == (script == "test")


@pytest.mark.parametrize("version, is_too_old", [("3.6.1", True), ("3.20.3", True), ("3.21.12", False), ("35.1", False)])
def test_a_protobuf_that_is_too_old_is_named(system, version, is_too_old):
    system.program("protoc", f"echo libprotoc {version}")
    assert (f"protobuf 3.21 or newer (this system has {version})" in system.refusal(FEDORA, "demo")) == is_too_old


@BOTH_SCRIPTS
def test_macos_is_told_to_use_linux(system, script):
    system.program("uname", "echo Darwin")
    assert "runs only on Linux" in system.refusal(None, script)


def test_another_distribution_with_all_packages_goes_on(system):
    """This machine has the packages, so the test also shows that each probe finds its package."""
    status, output = system.run(FEDORA, "bash", "-c", "source scripts/lib.sh; packages build test demo postgres", path=":/usr/bin")
    assert status == 0 and "going on" in output, output


def test_each_package_of_the_two_scripts_has_a_probe(system):
    _, packages = system.run(DEBIAN_12, "bash", "-c", "source scripts/lib.sh; packages_of build test demo postgres starter")
    lines = (build.SOURCE / "packaging/package-probes").read_text().splitlines()
    assert {line.split()[0] for line in lines if line and not line.startswith("#")} >= set(packages.split()) >= {"g++"}


@pytest.mark.parametrize("os_release", [DEBIAN_12, DEBIAN_13], ids=["12", "13"])
def test_debian_installs_what_is_missing_and_builds(system, os_release):
    _, output = system.run(os_release, "scripts/demo")
    assert (system.folder / "apt.log").read_text().endswith("install -y --no-install-recommends libfmt-dev\n")
    assert "the build has begun" in output and CONTAINER not in output


@BOTH_SCRIPTS
@pytest.mark.parametrize("has_sudo", [False, True], ids=["no sudo", "sudo refuses"])
def test_debian_without_root_names_the_packages(system, has_sudo, script):
    system.program("id", "echo 1000")
    if has_sudo:
        system.program("sudo", "exit 1")
    assert "apt-get install libfmt-dev\n" in system.refusal(DEBIAN_12, script)


def test_root_on_debian_is_told_only_to_check_the_network_if_apt_fails(system):
    system.program("apt-get", "exit 100")
    status, output = system.run(DEBIAN_12, "scripts/demo")
    assert status == 1 and output.endswith("check the network and /etc/apt\n")

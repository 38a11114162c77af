"""The maintainer scripts of the Debian package, on a private root. scripts/test-packages runs them through apt."""
import shutil
import subprocess

from support import build


def purge(root):
    """Runs postrm with no other program than rmdir, so that it cannot reach systemd or the data of this machine."""
    (root / "bin").mkdir()
    (root / "bin/rmdir").symlink_to(shutil.which("rmdir"))
    return subprocess.run(["/bin/sh", build.SOURCE / "packaging/debian/postrm", "purge"], env={"PATH": root / "bin", "DPKG_ROOT": root},
                          capture_output=True, text=True, check=True).stdout


def test_a_purge_keeps_the_data_and_says_where_it_is(folder):
    state = folder / "var/lib/goaktd/state.db"
    state.parent.mkdir(parents=True)
    state.write_text("accounts")
    assert "kept in /var/lib/goaktd" in purge(folder)
    assert state.read_text() == "accounts"


def test_a_purge_removes_an_empty_directory(folder):
    data = folder / "var/lib/goaktd"
    data.mkdir(parents=True)
    assert purge(folder) == ""
    assert not data.exists()

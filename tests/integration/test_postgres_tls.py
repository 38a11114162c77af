"""A node verifies a PostgreSQL on another machine, unless a mode is named.

The servers listen on loopback. Linux connects 0.0.0.0 to them too, and a node does not take that for a loopback address.
"""
import os

import pytest

from support.certificates import make_loopback_certificate
from support.node import run_goaktd
from support.postgres import PASSWORD, USER, Postgres
from support.waiting import DEADLINE

pytestmark = pytest.mark.slow
REMOTE = "0.0.0.0"


def check(folder, server, options, **variables):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PG")}
    environment |= {"HOME": str(folder), "PGSYSCONFDIR": str(folder), **variables}
    url = f"port={server.port} dbname=postgres user={USER} password={PASSWORD} {options}"
    return run_goaktd(f"--database={url}", f"--data.dir={folder}/data", "--state.create=true", f"--state.timeout={DEADLINE // 2}s",
                      "config", "check", "--connect", env=environment)


def assert_used(result):
    assert result.returncode == 0, result.stderr


def assert_refused(result, reason):
    assert result.returncode == 69 and reason in result.stderr, result.stderr
    assert "sslrootcert=FILE" in result.stderr and "name an sslmode" in result.stderr, result.stderr
    assert PASSWORD not in result.stderr


def test_plain_text_needs_a_mode_or_this_machine(folder):
    services = f"[unnamed]\nhost={REMOTE}\n#sslmode=prefer\n[named]\nhost={REMOTE}\n  sslmode=prefer\n[off]\nhost={REMOTE}\nsslmode=disable\n"
    (folder / "pg_service.conf").write_text(services, encoding="ascii")
    (folder / "own").write_text(f"[named]\nhost={REMOTE}\n[unnamed]\nhost={REMOTE}\nsslmode=prefer\n", encoding="ascii")
    own = {"PGSERVICEFILE": str(folder / "own")}
    with Postgres(folder) as server:
        for options, variables in (
                (f"host={REMOTE}", {}), (f"hostaddr={REMOTE}", {}), (f"host=localhost hostaddr={REMOTE}", {}), (f"host={REMOTE} sslmode=''", {}),
                (f"host={REMOTE},{REMOTE}", {}), (f"host={folder}/no-socket,{REMOTE}", {}), ("", {"PGHOST": REMOTE}),
                ("host=localhost", {"PGHOSTADDR": REMOTE}), ("host=,", {"PGHOST": REMOTE}), ("service=unnamed", {}), ("service=named", own)):
            assert_refused(check(folder, server, options, **variables), "server does not support SSL")
        for options, variables in (
                ("host=127.0.0.1", {}), ("host=localhost", {}), ("host=db.test hostaddr=127.0.0.1", {}), (f"host={server.home}", {}),
                (f"host={REMOTE},127.0.0.1", {}), (f"host={REMOTE} sslmode=disable", {}), (f"host={REMOTE} sslmode=prefer", {}),
                (f"host={REMOTE}", {"PGSSLMODE": "prefer"}), ("service=off", {}), ("service=named", {}), ("", {"PGSERVICE": "unnamed", **own})):
            assert_used(check(folder, server, options, **variables))
        assert "name an sslmode" not in check(folder, server, f"host={REMOTE} sslmode=require").stderr


def test_the_certificate_must_have_a_known_root_and_the_name_of_the_host(folder):
    with Postgres(folder, tls=True) as server:
        named, root = f"host=127.0.0.1 hostaddr={REMOTE}", f"sslrootcert={server.certificate}"
        assert_used(check(folder, server, f"{named} {root}"))
        assert_used(check(folder, server, named, PGSSLROOTCERT=str(server.certificate)))
        assert_used(check(folder, server, f"{named} sslmode=require"))
        assert_refused(check(folder, server, named), "root certificate file")
        assert_refused(check(folder, server, f"{named} sslrootcert={make_loopback_certificate(folder, 'other')[0]}"), "certificate verify failed")
        assert_refused(check(folder, server, f"host=db.test hostaddr={REMOTE} {root}"), "does not match host name")
        assert_refused(check(folder, server, f"hostaddr={REMOTE} {root}"), f'does not match host name "{REMOTE}"')
        wrong = check(folder, server, f"{named} {root} password=wrong").stderr
        assert "password authentication failed" in wrong and "sslmode" not in wrong

"""A real PgBouncer."""
import os
import shutil

import pytest

from support.ports import free_ports, listens
from support.postgres import PASSWORD, USER, url_of
from support.server import Server


class PgBouncer(Server):
    """Gives each transaction the next of two connections to the server, and discards the state of its session afterwards."""

    def __init__(self, folder, database):
        # Debian puts it in a folder that is only in the PATH of root.
        program = shutil.which("pgbouncer", path=f"{os.environ['PATH']}:/usr/sbin") or pytest.skip(
            "PgBouncer is not installed; apt-get install pgbouncer")
        self.port, = free_ports(1)
        self.endpoint = f"127.0.0.1:{self.port}"
        self.url = url_of(self)
        users, settings = database.home / "pgbouncer.users", database.home / "pgbouncer.ini"
        users.write_text(f'"{USER}" "{PASSWORD}"\n')
        settings.write_text("\n".join([
            "[databases]", f"postgres = host={database.address} port={database.port}",
            "[pgbouncer]", "listen_addr = 127.0.0.1", f"listen_port = {self.port}", "unix_socket_dir =",
            "auth_type = scram-sha-256", f"auth_file = {users}", "pool_mode = transaction", "default_pool_size = 2",
            "server_round_robin = 1", "server_reset_query_always = 1", "server_login_retry = 1", ""]))
        for path in (users, settings):
            path.chmod(0o644)
        super().__init__([program, settings], folder / "pgbouncer.log", preexec_fn=database.enter)

    def is_ready(self):
        return listens(self.port)

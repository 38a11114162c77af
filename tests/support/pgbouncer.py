"""A real PgBouncer."""
import os
import shutil
import signal

import pytest

from support.ports import free_ports
from support.postgres import PASSWORD, USER, url_of
from support.server import Server


class PgBouncer(Server):
    """Gives each transaction the next of two connections to the server, and discards the state of its session afterwards.

    It runs on the host of that server.
    """

    def __init__(self, folder, database):
        # Debian puts it in a folder that is only in the PATH of root.
        program = shutil.which("pgbouncer", path=f"{os.environ['PATH']}:/usr/sbin") or pytest.skip(
            "PgBouncer is not installed; apt-get install pgbouncer")
        self.port, = free_ports(1)
        self.endpoint = f"{database.address}:{self.port}"
        self.url = url_of(self)
        users, settings, self.target = (database.home / f"pgbouncer.{suffix}" for suffix in ("users", "ini", "target"))
        self.write_target(database)
        users.write_text(f'"{USER}" "{PASSWORD}"\n')
        settings.write_text("\n".join([
            "[databases]", f"%include {self.target}",
            "[pgbouncer]", f"listen_addr = {database.address}", f"listen_port = {self.port}", "unix_socket_dir =",
            "auth_type = scram-sha-256", f"auth_file = {users}", "pool_mode = transaction", "default_pool_size = 2",
            "server_round_robin = 1", "server_reset_query_always = 1", "server_login_retry = 1", ""]))
        for path in (users, settings, self.target):
            path.chmod(0o644)
        super().__init__([program, settings], folder / "pgbouncer.log", preexec_fn=database.enter)

    def is_ready(self):
        return b"process up" in self.log.read_bytes()

    def write_target(self, database):
        self.target.write_text(f"postgres = host={database.address} port={database.port}\n")

    def lead_to(self, database):
        """Later transactions go to that server. The clients keep their connections."""
        self.write_target(database)
        self.process.send_signal(signal.SIGHUP)

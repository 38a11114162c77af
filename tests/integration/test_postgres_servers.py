"""Servers of PostgreSQL that differ from the default one: in their settings, their version, or what stands in front of them."""

import contextlib
import os
import select
import socket
import ssl

import pytest

from support import build, stores
from support.admin import request
from support.api import REQUEST_TIMEOUT_MS
from support.certificates import make_certificate, make_loopback_certificate, openssl
from support.findings import check_says
from support.node import Node, run_goaktd
from support.postgres import Postgres
from support.postgres_proxy import PostgresProxy
from support.waiting import DEADLINE, becomes, eventually

pytestmark = pytest.mark.slow


def node_on(folder, url, *flags, plugin="durable_plugin", **options):
    return Node(folder / "node", f"--plugin={build.plugin(plugin)}", f"--database={url}", *flags, **options)


def ask(node, grain, message_type, **message):
    return request(node, "POST", f"/v1/grains/{grain}/ask", {"type": message_type, "message": message, "timeoutMs": REQUEST_TIMEOUT_MS})


def add(node):
    return ask(node, "durable.counter/a", "durable.Add", amount=1)[1].get("message", {}).get("value")


def init(folder, url, **process):
    return run_goaktd("state", "init", f"--data.dir={folder}/installer", f"--database={url}", f"--state.timeout={DEADLINE // 2}s", **process)


class TlsProxy(PostgresProxy):
    """Ends TLS, and sends each response in records of 16 KiB. PostgreSQL itself sends at most 8 KiB."""

    def __init__(self, folder, database):
        super().__init__(database)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(*make_loopback_certificate(folder, "proxy"))

    def serve(self, client):
        with contextlib.suppress(OSError), client, socket.create_connection(self.server) as server:
            client.recv(8)  # SSLRequest
            client.sendall(b"S")
            with self.context.wrap_socket(client, server_side=True) as secure:
                self.relay(secure, server)

    @staticmethod
    def relay(client, server):
        response = b""
        while True:
            for source in select.select([client, server], [], [])[0]:
                if not (chunk := source.recv(65536)):
                    return
                if source is client:
                    server.sendall(chunk)
                else:
                    response += chunk
            # A large response is held until its end, which is the message ReadyForQuery.
            if response and (len(response) < 8192 or response[-6:-1] == b"Z\0\0\0\5"):
                client.sendall(response)
                response = b""


def test_a_response_in_full_tls_records_arrives(folder):
    with (
        Postgres(folder) as database,
        TlsProxy(folder, database) as proxy,
        node_on(folder, f"{proxy.url}?sslmode=require&gssencmode=disable", f"--state.timeout={DEADLINE // 4}s") as node,
    ):
        node.said("goaktd ready")
        # The second record does not fit beside the rest of the first in the buffer of libpq.
        database.sql(
            "INSERT INTO goakt.messages (id, due, body) SELECT 'durable.counter/' || n, '2200-01-01', repeat('x', 6200)::bytea "
            "FROM generate_series(1, 5) n"
        )
        status, page = request(node, "GET", "/v1/state/messages")
        assert (status, len(page.get("items", []))) == (200, 5), page


def test_neon_needs_no_fsync_while_commits_wait_for_its_safekeepers(folder):
    with Postgres(folder, "fsync=off") as database, Postgres(folder, name="walproposer", standby_of=database):
        for options, standby in ("", "walproposer"), ("?options=-cneon.safekeepers%3Dlocalhost", ""):
            database.configure("synchronous_standby_names", standby)
            refused = init(folder, database.url + options)
            assert refused.returncode == 69 and "fsync = off" in refused.stderr, refused.stderr
        database.sql("ALTER DATABASE postgres SET neon.safekeepers = 'localhost'")
        database.configure("synchronous_standby_names", "walproposer")
        with node_on(folder, database.url, f"--state.timeout={DEADLINE}s") as node:
            assert add(node.ready()) == 1


def test_a_node_is_called_ready_only_when_its_database_serves_it(folder):
    with Postgres(folder) as database, node_on(folder, database.url, environment={"GOAKTD_STATE_CREATE": "false"}) as node:
        assert node.said("goaktd started, but is not ready")[0]["reason"]
        check_says(node, {"state-store": "state init"})
        assert not node.lines("goaktd ready")
        assert init(folder, database.url).returncode == 0
        node.said("goaktd ready")
        assert len(node.lines("goaktd started, but is not ready")) == 1


def test_backslashes_may_be_escapes(folder):
    with (
        Postgres(folder, "standard_conforming_strings=off") as database,
        node_on(folder, database.url, f"--state.timeout={DEADLINE}s", plugin="api_plugin") as node,
    ):
        node.ready()
        for name, limit in ("a", 1), ("b", 2):
            assert ask(node, f"parcel/{name}", "api.Parcel", stage="SENT", limit=limit)[0] in (200, 204)

        def found():
            page = request(node, "GET", "/v1/state/actors?kind=parcel&where.stage=SENT&order=-limit")[1]
            return [item["id"] for item in page.get("items", [])]

        becomes(found, ["parcel/b", "parcel/a"])


@pytest.mark.parametrize("setting", ["standard_conforming_strings = off", "exit_on_error = on", "plpgsql.extra_errors = 'all'"])
def test_a_migration_keeps_each_time_to_live_with_an_unusual_setting(folder, setting):
    with Postgres(folder) as database:
        stores.restore_postgres(stores.STORES / "3.1.0/postgres.sql", database)
        database.sql(
            "INSERT INTO goakt.messages (id, name, due, schedule) VALUES ('cart/1', '.expiry', '2200-01-01', '60000')",
            f"ALTER DATABASE postgres SET {setting}",
        )
        with Node(folder / "node", f"--database={database.url}", *stores.plugin_flags("3.1.0")) as node:
            node.said("goaktd ready")
        assert database.sql("SELECT time_to_live_ms FROM goakt.messages WHERE id = 'cart/1'") == "60000"


def test_the_functions_of_the_store_pass_the_extra_checks_of_plpgsql(folder):
    with Postgres(folder, "plpgsql.extra_errors=all") as database, node_on(folder, database.url, f"--state.timeout={DEADLINE}s") as node:
        node.said("goaktd ready")
        assert add(node) == 1
        database.sql(
            "INSERT INTO goakt.replies (id, key, body, expires) VALUES ('k/1', 'first', '', '2200-01-01')",
            "INSERT INTO goakt.actors (id, type, stamp) VALUES ('k/1', 't', 'a'), ('k/2', 't', 'b')",
        )
        caller = "(SELECT ARRAY[store::text, '', layout::text] FROM goakt.meta)"
        assert database.sql(f"SELECT name FROM goakt.read_actors({caller}, ARRAY['k/1'], 9, 9, 9, 9, 999) WHERE part = 'key'") == "first"
        # Both stamps lack the field.
        query = f"goakt.query_index({caller}, '(k,c,,,f,f,,,,)', '{{}}', 'count', '(9,999,9,9999)')"
        assert database.sql(f"SELECT incomplete_stamp FROM {query}") == "a"


def test_an_encrypted_key_is_opened_with_sslpassword_and_never_with_a_prompt(folder):
    certificate, key = make_certificate(folder, "client")
    encrypted = folder / "encrypted.key"
    openssl("pkey", "-in", key, "-aes128", "-passout", "pass:secret", "-out", encrypted)
    encrypted.chmod(0o600)
    reading, writing = os.pipe()
    with Postgres(folder, tls=True) as database, open(reading, "rb") as silent, open(writing, "wb"):
        url = f"{database.url}?sslmode=require&sslcert={certificate}&sslkey={encrypted}"
        refused = init(folder, url, stdin=silent, start_new_session=True)
        assert refused.returncode == 69 and "encrypted.key" in refused.stderr and "pass phrase" not in refused.stderr, refused.stderr
        assert init(folder, f"{url}&sslpassword=secret").returncode == 0


def test_commits_that_wait_for_the_standby_are_found_although_the_server_shows_no_statements(folder):
    with Postgres(folder, "track_activities=off") as database, node_on(folder, database.url, "--state.timeout=3s") as node:
        node.said("goaktd ready")
        eventually("a commit", lambda: add(node))
        database.configure("synchronous_standby_names", "missing")
        call = {"type": "durable.Add", "message": {"amount": 1}, "timeoutMs": 500}
        request(node, "POST", "/v1/grains/durable.counter/a/ask", call)
        check_says(node, {"state-store": "commits wait for the synchronous standby 'missing'"})


def test_a_policy_that_hides_rows_is_an_outage_and_no_loss(folder):
    with Postgres(folder) as database:
        database.sql("CREATE USER plain PASSWORD 'secret'", "GRANT CREATE ON DATABASE postgres TO plain")
        with node_on(folder, f"postgresql://plain:secret@{database.endpoint}/postgres", f"--state.timeout={DEADLINE}s") as node:
            node.said("goaktd ready")
            assert add(node) == 1
            database.sql("ALTER TABLE goakt.actors ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY")
            request(node, "POST", "/v1/grains/durable.counter/a/ask", {"type": "durable.Add", "message": {"amount": 1}, "timeoutMs": 500})
            eventually("the log names the cause", lambda: "row-level security" in node.log())
            database.sql("ALTER TABLE goakt.actors DISABLE ROW LEVEL SECURITY")
            eventually("a commit", lambda: add(node))
            assert database.sql("SELECT count(*) FROM goakt.losses") == "0"


def test_the_id_of_a_server_in_the_lease_does_not_depend_on_how_a_session_prints_times(folder):
    with Postgres(folder) as database:
        assert init(folder, database.url).returncode == 0
        read = "SET search_path = goakt", "SELECT current_history()"
        assert database.sql("SET TimeZone = 'Asia/Kolkata'", "SET DateStyle = German", *read) == database.sql(*read)


@pytest.mark.conda
def test_a_server_that_is_too_old_is_refused(folder, monkeypatch):
    programs = build.VERSIONS / "postgresql-14/bin"
    monkeypatch.setenv("PATH", f"{programs}:{os.environ['PATH']}")
    monkeypatch.setattr(Postgres, "template", None)
    with Postgres(folder) as database:
        refused = init(folder, database.url)
        assert refused.returncode == 69 and "version 15 or later is required" in refused.stderr, refused.stderr
        assert database.sql("SELECT to_regnamespace('goakt')") == ""

"""The stores that earlier releases have written. tests/stores/record.py describes them."""
import contextlib
import shutil
import sqlite3

from support import build
from support.postgres import Postgres

STORES = build.SOURCE / "tests/stores"
RELEASES = sorted(path.parent.name for path in STORES.glob("*/sqlite.sql"))
# It was a valid name of an actor in 1.2.0, but KIND/NAME is too long for a grain.
TOO_LONG = "durable.counter/" + 240 * "n"
# The sums of the actors that are stored since 4.0.
ACTORS = {"kept": 7, "kept/inner": 8, "till": 9}


def major(release):
    return int(release.partition(".")[0])


def plugin_flags(release):
    """The plugins that have written the store, from the build under test."""
    names = ("durable", "grain") if major(release) == 1 else ("durable", "neighbour", "projection")
    return [f"--plugin={build.plugin(f'{name}_plugin')}" for name in names]


def restore_sqlite(script, path):
    with contextlib.closing(sqlite3.connect(path)) as database:
        database.executescript(script.read_text(encoding="utf-8"))


def restore_postgres(script, server):
    # The user of the server may not be able to read the repository.
    copy, text = server.home / script.name, script.read_bytes()
    if "lz4" not in server.sql("SELECT enumvals FROM pg_settings WHERE name = 'default_toast_compression'"):
        text = text.replace(b" SET COMPRESSION lz4;", b" SET COMPRESSION default;")
    copy.write_bytes(text)
    copy.chmod(0o644)
    server.run("psql", *server.socket_options(), "--dbname=postgres", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--single-transaction",
               f"--file={script.name}")


def sqlite_flags(folder):
    return [f"--state.sqlite.path={folder}/state.db"]


def postgres_flags(server):
    return ["--state.engine=postgres", f"--state.postgres.url={server.url}"]


def restore_data_directory(release, engine, node_folder):
    """Release 1.2.0 has left nothing there."""
    if major(release) >= 2:
        shutil.copytree(STORES / release / f"{engine}-data", node_folder / "data")


@contextlib.contextmanager
def database_of(release, engine, folder):
    """Yields the flags of a node that uses the database of that release."""
    script = STORES / release / f"{engine}.sql"
    if engine == "sqlite":
        restore_sqlite(script, folder / "state.db")
        yield sqlite_flags(folder)
    else:
        with Postgres(folder) as server:
            restore_postgres(script, server)
            yield postgres_flags(server)

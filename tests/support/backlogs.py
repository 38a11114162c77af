"""Makes backlogs in a store directly, because that is much faster than through a node."""


def multiply_reminder(run, original, count, on_postgres=False):
    """Gives the grains ORIGINAL1 to ORIGINALcount a copy of the one reminder of `original`. The copies are due now.

    `run` executes a statement, and returns its result as rows. Works with each layout of the tables.
    """
    schema, now = ("goakt.", "now()") if on_postgres else ("", "1000000000 * (strftime('%s') - 1)")
    for table in ("messages", "wake_ups"):
        columns = [row[0] for row in run(
            f"SELECT column_name FROM information_schema.columns WHERE table_schema = 'goakt' AND table_name = '{table}'"
            if on_postgres else f"SELECT name FROM pragma_table_info('{table}')") if row[0] not in ("n", "number", "written_by")]
        if not columns:
            continue
        changed = {"id": "id || i", "due": now, "wake": now, "at": now}
        values = ", ".join(changed.get(column, column) for column in columns)
        run(f"WITH RECURSIVE numbers (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM numbers WHERE i < {count}) "
            f"INSERT INTO {schema}{table} ({', '.join(columns)}) SELECT {values} FROM {schema}{table}, numbers WHERE id = '{original}'")


def multiply_grains(run, kind, count, on_postgres=False):
    """Makes `count` copies of each grain of a kind, with their index entries."""
    schema = "goakt." if on_postgres else ""
    for table, columns in (("index_entries", "field, value, kind"), ("actors", "token, version, type, state, created, stamp, digest")):
        run(f"WITH RECURSIVE numbers (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM numbers WHERE i < {count}) "
            f"INSERT INTO {schema}{table} (id, {columns}) SELECT id || '-' || i, {columns} FROM {schema}{table}, numbers WHERE id LIKE '{kind}/%'")

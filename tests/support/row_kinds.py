"""The kinds of rows in the table `messages`, for tests that write them directly."""

KINDS = ("message", "expiry", "position", "activity", "reminder")


def key_values(label, on_postgres):
    """Returns the SQL values of the columns `kind` and `name` for a row that operators know by this label."""
    if label in ("", ".expiry", ".position"):
        kind, name = label[1:] or "message", ""
    else:
        kind, name = ("activity" if label.startswith("activity:") else "reminder"), label.removeprefix("activity:")
    if not on_postgres:
        return str(KINDS.index(kind)), f"'{name}'"
    return f"'{kind}'", f"'{name}'" if label else "NULL"

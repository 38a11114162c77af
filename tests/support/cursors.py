"""Looks into the feed as no application may, so that tests can prove that it has no gaps."""

# Selects the grains whose events no poll has published yet.
UNPUBLISHED = "SELECT id FROM goakt.events, goakt.feed_progress WHERE serial >= next_serial OR serial <@ gaps"


def position_of(cursor):
    """Returns the position in the feed, or the number in a history; see event_cursor.cc."""
    if cursor.startswith("e"):
        return int(cursor[1:9], 16) ^ int(cursor[9:], 16)
    return int(cursor.removeprefix("p"), 16)

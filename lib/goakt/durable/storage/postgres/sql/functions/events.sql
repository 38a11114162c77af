-- Returns the events of the history of `i`, or of the feed if that is empty, behind `x`. One row
-- without `actor` has the cursor of EventRows::before. It is one statement, so it has one snapshot.
CREATE FUNCTION list_events(caller text[], i text, x bigint, most bigint, has_bodies bool, max_bytes bigint)
RETURNS TABLE (p bigint, actor text, t text, b bytea, w timestamptz, num bigint, g bigint) AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT NULL::bigint, NULL::text, NULL::text, NULL::bytea, NULL::timestamptz, c.* FROM (
      (SELECT position, tag FROM events WHERE i = '' AND position <= x ORDER BY position DESC LIMIT 1)
      UNION ALL (SELECT number, tag FROM events WHERE i <> '' AND id = i AND number <= x ORDER BY number DESC LIMIT 1)
      UNION ALL (SELECT number, tag FROM horizons WHERE id = i) ORDER BY 1 DESC LIMIT 1) c
    UNION ALL SELECT position, id, type, CASE WHEN has_bodies THEN body END, at, number, tag FROM (
      SELECT *, sum(length(body)) OVER (ROWS UNBOUNDED PRECEDING) - length(body) AS earlier FROM (
        (SELECT * FROM events WHERE i = '' AND position > x ORDER BY position LIMIT most)
        UNION ALL (SELECT * FROM events WHERE i <> '' AND id = i AND number > x ORDER BY number LIMIT most)) q) r
      WHERE earlier < max_bytes OR NOT has_bodies;
END $$ LANGUAGE plpgsql;

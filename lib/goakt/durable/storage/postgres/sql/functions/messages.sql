CREATE FUNCTION retry_message(caller text[], i text, x bigint) RETURNS bool AS $$ BEGIN
  PERFORM guard(caller);
  UPDATE messages SET due = now(), dead = false WHERE id = i AND n = x;
  IF NOT FOUND THEN RETURN false; END IF;
  PERFORM rewake(ARRAY[i], ARRAY[now()], NULL, false);
  RETURN true;
END $$ LANGUAGE plpgsql;

-- Returns at least one row for each request, which has one limit for reminders and one for the other
-- queues. A sent message is due even if the clock has stepped back, so that no later one overtakes it.
CREATE FUNCTION verify(caller text[], ids text[], tokens uuid[], versions bigint[], reminder_limits bigint[],
  limits bigint[], creations bigint[], max_bytes bigint)
RETURNS TABLE (num bigint, reminder text, message bytea, recurs text, failures int, request bigint,
  refusal text) AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT n, name, body, schedule, attempts, o - 1, r
    FROM (SELECT i, rl, l, o,
        CASE WHEN (SELECT token = t AND version = v FROM actors WHERE id = i) IS NOT TRUE
          THEN refuse(i, c, v) END AS r
      FROM unnest(ids, tokens, versions, reminder_limits, limits, creations)
        WITH ORDINALITY u (i, t, v, rl, l, c, o)) w
    LEFT JOIN LATERAL (
      SELECT *, row_number() OVER so_far AS place, sum(length(body)) OVER so_far - length(body) AS earlier
      FROM ((SELECT * FROM messages WHERE id = i COLLATE "POSIX"
          AND name IS NOT NULL AND attempts = 0 AND due <= now() ORDER BY due, n LIMIT rl)
        UNION ALL (SELECT * FROM messages WHERE id = i COLLATE "POSIX" AND name IS NULL AND attempts = 0
          ORDER BY n LIMIT l)
        UNION ALL (SELECT * FROM messages WHERE id = i COLLATE "POSIX"
          AND attempts > 0 AND NOT dead AND due <= now() ORDER BY due, n LIMIT l)) q
      WHERE r IS NULL AND rl > 0 WINDOW so_far AS (ROWS UNBOUNDED PRECEDING)) m ON earlier < max_bytes
    ORDER BY o, place;
END $$ LANGUAGE plpgsql;

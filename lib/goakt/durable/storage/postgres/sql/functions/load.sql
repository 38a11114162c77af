-- The first half of a load. It returns only tokens, because the server keeps the row locks while it
-- waits to send a large result to a node that hangs. The token of a locked row is NULL.
CREATE FUNCTION fence(caller text[], ids text[]) RETURNS SETOF uuid AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY WITH fenced AS (
    INSERT INTO actors (id, token, created)
      SELECT i, gen_random_uuid(), (SELECT (extract(epoch FROM now()) * 1000000)::bigint) FROM unnest(ids) i
      WHERE CASE WHEN (SELECT is_free(xmin, xmax) FROM actors WHERE id = i) IS FALSE
        THEN lock_row(i, cardinality(ids) = 1) ELSE true END
      ON CONFLICT (id) DO UPDATE SET token = excluded.token RETURNING id, token)
    -- A full join cannot be planned as a nested loop, which would take quadratic time.
    SELECT token FROM unnest(ids) WITH ORDINALITY u (i, o) FULL JOIN fenced ON id = i ORDER BY o;
END $$ LANGUAGE plpgsql;

-- The second half. It needs its own statement, because the first would miss the keys of a save that
-- it has waited for. Returns for each actor a row with its state, one for each key, and one for each
-- reminder. A row that was removed in between had no state.
CREATE FUNCTION read(caller text[], ids text[], most_keys bigint, most_reminders bigint)
RETURNS TABLE (request bigint, v bigint, t text, b bytea, c bigint, k text, w timestamptz, d bool) AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT o - 1, r.* FROM unnest(ids) WITH ORDINALITY u (i, o), LATERAL (
    (SELECT version, type, state, created, NULL::text, NULL::timestamptz, NULL::bool
      FROM actors WHERE id = i LIMIT 1)
    -- IS TRUE keeps the plan from using the index on `expires`, which has the keys of all actors.
    UNION ALL (SELECT NULL, NULL, NULL, NULL, key, NULL, NULL
      FROM replies WHERE id = i AND (expires > now()) IS TRUE LIMIT most_keys)
    UNION ALL (SELECT NULL, schedule, NULL, NULL, name, due, dead
      FROM messages WHERE id = i COLLATE "POSIX" AND name IS NOT NULL ORDER BY name LIMIT most_reminders)) r;
END $$ LANGUAGE plpgsql;

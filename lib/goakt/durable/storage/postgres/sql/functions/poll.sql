-- Never waits for a row, and writes nothing if there is nothing to do. Times are in milliseconds. An
-- actor is returned twice if another transaction commits a wake-up for it meanwhile.
CREATE FUNCTION poll(caller text[], kinds text[], most bigint, wake_interval bigint, retention bigint,
  most_keys bigint) RETURNS TABLE (woken text, is_repeated bool) AS $$
DECLARE oldest timestamptz := after(-nullif(retention, 0)); last bigint; e tid; recorded timestamptz;
  newest bigint; p bigint; expired bigint; BEGIN
  PERFORM guard(caller);
  IF (SELECT true FROM events WHERE position IS NULL ORDER BY position, n LIMIT 1)
     OR (SELECT at < oldest FROM events ORDER BY position LIMIT 1)
     OR (SELECT min(expires) <= now() FROM tombstones) THEN
    -- Events get their positions after their commit, from one node at a time. So they become
    -- visible in the order of the positions.
    SELECT last_event INTO last FROM meta FOR UPDATE SKIP LOCKED;
  END IF;
  IF last IS NOT NULL THEN
    FOR e IN SELECT ctid FROM events WHERE position IS NULL ORDER BY position, n LIMIT 20000 LOOP
      last := last + 1;
      UPDATE events SET position = last WHERE ctid = e;
    END LOOP;
    UPDATE meta SET last_event = last WHERE last_event <> last;
    FOR p, recorded IN SELECT position, at FROM events WHERE position IS NOT NULL
        ORDER BY position LIMIT 20000 LOOP
      EXIT WHEN oldest IS NULL OR recorded >= oldest;
      expired := p;
    END LOOP;
    IF expired IS NOT NULL THEN
      WITH removed AS (DELETE FROM events WHERE position <= expired RETURNING position, id, number, tag)
      INSERT INTO horizons (id, number, tag) SELECT '', position, tag FROM removed WHERE position = expired
        UNION ALL (SELECT DISTINCT ON (id) id, number, tag FROM removed WHERE id <> '' ORDER BY id, number DESC)
        ON CONFLICT (id) DO UPDATE SET number = excluded.number, tag = excluded.tag;
    END IF;
    FOR e IN SELECT ctid FROM tombstones WHERE expires <= now() ORDER BY expires LIMIT most_keys LOOP
      DELETE FROM tombstones WHERE ctid = e RETURNING greatest(created, newest) INTO newest;
    END LOOP;
    UPDATE meta SET forgotten = newest WHERE forgotten < newest;
  END IF;
  FOR e IN SELECT ctid FROM replies WHERE expires <= now() ORDER BY expires LIMIT most_keys
      FOR UPDATE SKIP LOCKED LOOP
    DELETE FROM replies WHERE ctid = e;
  END LOOP;
  RETURN QUERY SELECT * FROM take(kinds, most, after(wake_interval));
END $$ LANGUAGE plpgsql;

-- Returns the Refusal for an activation that has seen that version of that row committed, and
-- records a loss.
CREATE FUNCTION refuse(i text, c bigint, seen bigint) RETURNS text AS $$ BEGIN
  IF coalesce((SELECT version >= seen FROM actors WHERE id = i AND created = c),
      seen <= 0 OR c <= (SELECT forgotten FROM meta)
      OR EXISTS (SELECT FROM tombstones WHERE id = i AND created = c)) THEN
    RETURN 'fenced';
  END IF;
  INSERT INTO losses VALUES (i, seen, now()) ON CONFLICT DO NOTHING;
  RETURN 'lost';
END $$ LANGUAGE plpgsql;

-- Each actor has one 'save' row, followed by its effects. Returns for each NULL or its Refusal. The
-- effects 'remind' and 'remind_at' follow one 'schedule' if they have one. The last three arrays have the
-- index entries of all states.
CREATE FUNCTION save(caller text[], ids text[], tokens uuid[], ops text[], keys text[], nums bigint[],
  bodies bytea[], creations bigint[], stamps text[], digests bigint[], owners text[], fields text[],
  vals bytea[], waits bool = true) RETURNS SETOF text AS $$
DECLARE i text; t uuid; op text; k text; x bigint; b bytea; c bigint; m text; g bigint; fresh bool; s text;
  d timestamptz; unapplied text[]; receivers text[]; times timestamptz[]; changed text[]; reminded text[];
  differs bool; reindexed text[]; BEGIN
  PERFORM guard(caller);
  IF NOT waits THEN SET LOCAL lock_timeout = '1ms'; END IF;
  FOR i, t, op, k, x, b, c, m, g IN SELECT *
      FROM unnest(ids, tokens, ops, keys, nums, bodies, creations, stamps, digests) u (id, token, what)
      WHERE what <> 'send' LOOP
    IF op = 'save' THEN
      UPDATE actors SET version = x, type = coalesce(k, type), state = coalesce(b, state),
          stamp = coalesce(m, stamp), digest = coalesce(g, digest), has_new_digest = digest <> g,
          state_version = CASE WHEN k IS NULL THEN state_version ELSE x END
        WHERE id = i AND token = t AND version = x - 1 AND is_free(xmin, xmax)
        RETURNING has_new_digest INTO differs;
      fresh := FOUND;
      IF NOT fresh THEN
        IF NOT lock_row(i, ids[1] = ids[cardinality(ids)]) THEN
          unapplied := unapplied || i;
          RETURN NEXT 'locked';
          CONTINUE;
        END IF;
        UPDATE actors SET version = x, type = coalesce(k, type), state = coalesce(b, state),
            stamp = coalesce(m, stamp), digest = coalesce(g, digest), has_new_digest = digest <> g,
            state_version = CASE WHEN k IS NULL THEN state_version ELSE x END
          WHERE id = i AND token = t AND version = x - 1 RETURNING has_new_digest INTO differs;
        fresh := FOUND;
        IF NOT fresh THEN
          unapplied := unapplied || i;
          -- A repetition writes too, so that its commit waits for the standby.
          UPDATE actors SET version = x WHERE id = i AND token = t AND version = x;
        END IF;
      END IF;
      IF differs THEN reindexed := reindexed || i; END IF;
      IF FOUND THEN RETURN NEXT NULL; ELSE RETURN NEXT refuse(i, c, x - 1); END IF;
    ELSIF fresh THEN CASE op
      WHEN 'done' THEN
        DELETE FROM messages WHERE id = i AND n = x;
        changed := changed || i;
      WHEN 'fail', 'give_up' THEN
        UPDATE messages SET attempts = attempts + 1, error = k, dead = (op = 'give_up'),
          due = CASE op WHEN 'fail' THEN retry(attempts) ELSE now() END WHERE id = i AND n = x;
        changed := changed || i;
      WHEN 'forget' THEN
        IF k = '' THEN DELETE FROM messages WHERE id = i COLLATE "POSIX" AND name IS NOT NULL;
        ELSE DELETE FROM messages WHERE id = i COLLATE "POSIX" AND name = k; END IF;
        IF FOUND THEN changed := changed || i; END IF;
      WHEN 'schedule' THEN s := k;
      WHEN 'remind', 'remind_at' THEN
        d := CASE op WHEN 'remind' THEN now() ELSE 'epoch' END + x * interval '1 millisecond';
        INSERT INTO messages (id, name, body, due, schedule) VALUES (i, k, b, d, s);
        s := NULL;
        IF d <= now() THEN reminded := reminded || i; ELSE changed := changed || i; END IF;
      WHEN 'event' THEN INSERT INTO events (id, type, body, at, tag, number) VALUES (i, k, b, now(), x,
        1 + coalesce((SELECT number FROM events WHERE id = i ORDER BY number DESC LIMIT 1),
          (SELECT number FROM horizons WHERE id = i), 0));
      WHEN 'reply' THEN INSERT INTO replies VALUES (i, k, b, after(x))
        ON CONFLICT (id, key) DO UPDATE SET body = b, expires = after(x);
      WHEN 'release' THEN
        -- No activation sees the version that the release itself has written.
        WITH removed AS (DELETE FROM actors WHERE id = i AND type = '' RETURNING created, version)
        INSERT INTO tombstones SELECT i, created, after(x) FROM removed WHERE version > 1
          ON CONFLICT DO NOTHING;
    END CASE; END IF;
  END LOOP;
  IF reindexed IS NOT NULL THEN PERFORM write_entries(reindexed, owners, fields, vals); END IF;
  IF 'send' = ANY (ops) THEN
    WITH sends AS (SELECT * FROM unnest(ids, ops, keys, nums, bodies)
        WITH ORDINALITY u (sender, what, receiver, taken_for, message, o)
      WHERE what = 'send' AND (sender = ANY (unapplied)) IS NOT TRUE),
    sent AS (INSERT INTO messages (id, body, due) SELECT receiver, message, now() FROM sends ORDER BY o)
    SELECT array_agg(receiver), array_agg(after(taken_for)) INTO receivers, times
      FROM (SELECT DISTINCT receiver, taken_for FROM sends) s;
  END IF;
  IF coalesce(reminded, receivers, changed) IS NOT NULL THEN
    -- The shorter arrays continue with NULL.
    PERFORM rewake(reminded || receivers || changed,
      array_fill(now(), ARRAY[coalesce(cardinality(reminded), 0)]) || times,
      array_fill(true, ARRAY[coalesce(cardinality(reminded), 0)]), false);
  END IF;
END $$ LANGUAGE plpgsql;

-- Like `save`, for a batch that has waited for a lock in vain. Only a subtransaction for each actor
-- finds all those that need it, whatever table or row it is on. That is too slow for every batch.
CREATE FUNCTION save_each(caller text[], ids text[], tokens uuid[], ops text[], keys text[], nums bigint[],
  bodies bytea[], creations bigint[], stamps text[], digests bigint[], owners text[], fields text[],
  vals bytea[]) RETURNS SETOF text AS $$ DECLARE a int; z int; BEGIN
  FOR a, z IN SELECT o, lead(o - 1, 1, cardinality(ops)::bigint) OVER (ORDER BY o)
      FROM unnest(ops) WITH ORDINALITY u (op, o) WHERE op = 'save' ORDER BY o LOOP
    BEGIN
      RETURN NEXT (SELECT * FROM save(caller, ids[a:z], tokens[a:z], ops[a:z], keys[a:z], nums[a:z],
        bodies[a:z], creations[a:z], stamps[a:z], digests[a:z], owners, fields, vals, false));
    EXCEPTION WHEN lock_not_available THEN
      RETURN NEXT 'locked';
    END;
  END LOOP;
END $$ LANGUAGE plpgsql;

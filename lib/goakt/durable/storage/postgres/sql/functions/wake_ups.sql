-- Replaces the wake-ups of these actors with one each, by the rules of wake_up_rules.h. `times` says
-- when their due messages need one, or is NULL if the present one serves, which it does not in a poll.
-- A later time means that the caller takes the wake-up. Returns the actors that have due messages.
--
-- Every transaction that changes messages ends with this. It skips the wake-ups that others hold,
-- so an actor has several until the next call. None is lost: a wake-up commits together with the
-- messages that need it, so the statement that deletes it sees them.
CREATE FUNCTION rewake(ids text[], times timestamptz[], are_reminders bool[], is_poll bool)
RETURNS TABLE (woken text, is_repeated bool) AS $$ BEGIN
  RETURN QUERY WITH removed AS (
    DELETE FROM wake_ups WHERE ctid = ANY (ARRAY(SELECT w.ctid FROM (SELECT DISTINCT unnest(ids) AS i) u,
      LATERAL (SELECT ctid FROM wake_ups WHERE id = i FOR UPDATE SKIP LOCKED) w))
    RETURNING id AS i, CASE WHEN NOT is_poll THEN at END AS at, is_reminder, was_taken),
  merged AS (
    SELECT i, coalesce(min(at), now()) AS at, min(at) FILTER (WHERE is_reminder) AS reminder_at,
      bool_or(was_taken) AS was_taken
    FROM (TABLE removed UNION ALL SELECT *, (t > now()) IS TRUE AND NOT is_poll
      FROM unnest(ids, times, are_reminders) u (i, t, r)) w GROUP BY i),
  outlook AS MATERIALIZED (
    SELECT *, coalesce(
        (SELECT true FROM messages WHERE id = i COLLATE "POSIX" AND name IS NULL AND attempts = 0
          ORDER BY n LIMIT 1),
        (SELECT true FROM messages WHERE id = i COLLATE "POSIX"
          AND name IS NOT NULL AND attempts = 0 AND due <= now() ORDER BY due LIMIT 1),
        (SELECT true FROM messages WHERE id = i COLLATE "POSIX" AND attempts > 0 AND NOT dead AND due <= now()
          ORDER BY due LIMIT 1), false) AS has_due,
      (SELECT due FROM messages WHERE id = i COLLATE "POSIX"
        AND name IS NOT NULL AND attempts = 0 AND due > now() ORDER BY due LIMIT 1) AS next_reminder,
      (SELECT due FROM messages WHERE id = i COLLATE "POSIX" AND attempts > 0 AND NOT dead AND due > now()
        ORDER BY due LIMIT 1) AS next_retry
    FROM merged),
  added AS (
    INSERT INTO wake_ups (id, kind, at, is_reminder, was_taken)
    SELECT i, lower(split_part(i, '/', 1)), t, (t = next_reminder OR has_due AND t = reminder_at) IS TRUE,
      has_due AND (was_taken OR is_poll)
    FROM outlook, least(CASE WHEN has_due THEN at END, next_reminder, next_retry) t WHERE t IS NOT NULL)
  SELECT i, was_taken FROM outlook WHERE has_due;
END $$ LANGUAGE plpgsql;

-- Takes the wake-ups of a poll, in the order of wake_up_rules.h.
CREATE FUNCTION take(kinds text[], most bigint, lease timestamptz)
RETURNS TABLE (woken text, is_repeated bool) AS $$
DECLARE k text; later bigint; share bigint; taken bigint; ids text[]; BEGIN
  FOR k, later IN SELECT kind, count(*) OVER (ORDER BY due DESC, o DESC)
      FROM (SELECT lower(name COLLATE "C") AS kind, o FROM unnest(kinds) WITH ORDINALITY u (name, o)) u,
        LATERAL (SELECT count(*) AS due FROM
          (SELECT FROM wake_ups WHERE kind = u.kind AND at <= now() ORDER BY at LIMIT most) w) c
      WHERE due > 0 ORDER BY due, o LOOP
    share := ceil(most::numeric / later);
    -- The number of rounds bounds the work if many wake-ups are obsolete.
    FOR round IN 0..10 LOOP
      EXIT WHEN share = 0;
      IF round = 0 THEN
        ids := ARRAY(SELECT id FROM wake_ups WHERE kind = k COLLATE "POSIX" AND is_reminder AND at <= now()
          ORDER BY at DESC LIMIT share - share / 2 FOR UPDATE SKIP LOCKED);
        CONTINUE WHEN ids = '{}';
      ELSE
        ids := ARRAY(SELECT id FROM wake_ups WHERE kind = k AND at <= now()
          ORDER BY at LIMIT share FOR UPDATE SKIP LOCKED);
        EXIT WHEN ids = '{}';
      END IF;
      RETURN QUERY SELECT * FROM rewake(ids, array_fill(lease, ARRAY[cardinality(ids)]), NULL, true);
      GET DIAGNOSTICS taken = ROW_COUNT;
      share := share - taken;
      most := most - taken;
    END LOOP;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Counts up to `most` rows of each sort. A row without `kind_at` comes first, and has these numbers.
-- Each kind with wake-ups then has one with the first of them, and with the time at which its oldest
-- message is due.
CREATE FUNCTION backlog(caller text[], most bigint, most_kinds bigint, most_actors bigint,
  wake_interval bigint) RETURNS TABLE (first_id text, kind_at timestamptz, oldest timestamptz,
  failed bigint, dead_letters bigint, lost bigint) AS $$ DECLARE k text := ''; BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT (SELECT min(id) FROM losses), NULL::timestamptz, NULL::timestamptz,
    (SELECT count(*) FROM (SELECT FROM messages WHERE attempts > 0 AND NOT dead LIMIT most) f),
    (SELECT count(*) FROM (SELECT FROM messages WHERE dead LIMIT most) d),
    (SELECT count(*) FROM (SELECT FROM losses LIMIT most) l);
  FOR counted IN 1..most_kinds LOOP
    SELECT kind, id, at INTO k, first_id, kind_at FROM wake_ups WHERE kind > k ORDER BY kind, at LIMIT 1;
    EXIT WHEN NOT FOUND;
    SELECT least(now(), min(least(
        (SELECT due FROM messages WHERE id = i COLLATE "POSIX" AND name IS NULL AND attempts = 0
          ORDER BY n LIMIT 1),
        (SELECT due FROM messages WHERE id = i COLLATE "POSIX"
          AND name IS NOT NULL AND attempts = 0 ORDER BY due LIMIT 1),
        (SELECT due FROM messages WHERE id = i COLLATE "POSIX" AND attempts > 0 AND NOT dead
          ORDER BY due LIMIT 1))))
      INTO oldest FROM (SELECT id AS i FROM wake_ups WHERE kind = k AND at <= after(wake_interval)
        ORDER BY at LIMIT most_actors) w;
    RETURN NEXT;
  END LOOP;
END $$ LANGUAGE plpgsql;

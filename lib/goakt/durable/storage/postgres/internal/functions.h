#pragma once

namespace goakt::storage::postgres {

// Statements of PL/pgSQL that create the functions of the current schema version; see migrations.h.
// They are replaced only by a migration, so each change here needs a new schema version.
//
// `caller` has the id of the store, the name of the actor system and the schema version that the
// node expects. Texts are escaped as values.h describes. The functions fix their plans, because one
// that was made for empty tables would stay in the cache while they grow. COLLATE "POSIX" selects a
// partial index; see migrations.cc.
inline constexpr const char* kCreateFunctions = R"sql(
CREATE FUNCTION after(milliseconds float8) RETURNS timestamptz STABLE
  RETURN now() + milliseconds * interval '1 millisecond';
CREATE FUNCTION retry(attempts int) RETURNS timestamptz STABLE
  RETURN after(1000 * least(2 ^ least(attempts, 10), 600));

-- Nodes of layout 1 call this for each new connection.
CREATE FUNCTION guard(expected uuid) RETURNS bool STABLE AS $$ BEGIN
  RAISE object_not_in_prerequisite_state USING MESSAGE = format(
    'the store has layout %s, but this version supports only layout 1', (SELECT layout FROM {schema}.meta));
END $$ LANGUAGE plpgsql;

-- Part of every request, because settings and the store's system can change, and a pooler can change
-- the server. All later layouts must keep this signature, so that they refuse older nodes.
CREATE FUNCTION guard(caller text[]) RETURNS bool STABLE AS $$ DECLARE m record; problem text; BEGIN
  SELECT store, layout, system INTO STRICT m FROM {schema}.meta;
  problem := CASE
    WHEN m.store <> caller[1]::uuid THEN format('the store has the id %s instead of %s', m.store, caller[1])
    WHEN m.layout <> caller[3]::int THEN
      format('the store has layout %s, but this version supports only layout %s', m.layout, caller[3])
    WHEN caller[2] NOT IN ('', m.system) THEN
      format('the store belongs to the actor system "%s", not to "%s"; give each system its own '
        'state.postgres.schema, or take the store over with goaktctl state reassign', m.system, caller[2])
    WHEN current_setting('transaction_read_only') = 'on' THEN 'the server is read-only'
    WHEN current_setting('fsync') = 'off' THEN 'with fsync = off, a crash loses commits'
    WHEN current_setting('synchronous_commit') = 'off' THEN
      'with synchronous_commit = off, a crash loses commits'
    WHEN current_setting('synchronous_commit') = 'local'
      AND current_setting('synchronous_standby_names') <> '' THEN
      'with synchronous_commit = local, a failover loses commits'
  END;
  IF problem IS NOT NULL THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = problem;
  END IF;
  -- Only a warning tells that a commit has not reached the standby.
  IF current_setting('client_min_messages') = 'error' THEN
    PERFORM set_config('client_min_messages', 'warning', true);
  END IF;
  RETURN true;
END $$ LANGUAGE plpgsql;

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

-- Returns true if no transaction has locked a row, except for the one that has committed it. This
-- spares the usual request a lock of its own.
CREATE FUNCTION is_free(creator xid, locker xid) RETURNS bool IMMUTABLE
  RETURN locker = '0' OR locker = creator;

-- Locks the row of an actor. Returns false if another transaction has it, and `waits` is not set.
CREATE FUNCTION lock_row(i text, waits bool) RETURNS bool AS $$ BEGIN
  IF waits THEN
    PERFORM FROM actors WHERE id = i FOR NO KEY UPDATE;
    RETURN true;
  END IF;
  PERFORM FROM actors WHERE id = i FOR NO KEY UPDATE SKIP LOCKED;
  RETURN FOUND OR NOT EXISTS (SELECT FROM actors WHERE id = i);
END $$ LANGUAGE plpgsql;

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

-- Returns one row for each request, which is NULL if there is no reply.
CREATE FUNCTION look_up(caller text[], ids text[], keys text[]) RETURNS SETOF bytea AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT (SELECT CASE WHEN expires > now() THEN body END FROM replies WHERE id = i AND key = k)
    FROM unnest(ids, keys) WITH ORDINALITY w (i, k, o) ORDER BY o;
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
)sql";

// Gives the functions that nodes call their settings.
inline constexpr const char* kConfigureFunctions = R"sql(
-- A background request gives up early, so that it does not keep a connection from the actors. Unlike
-- a bitmap scan, an index scan marks the entries of deleted rows, and later ones skip them.
FOREACH f IN ARRAY '{fence, read, save, save_each, retry_message, verify, look_up, poll, list_events,
    backlog, query_index, list_stale, reindex}'::text[] LOOP
  EXECUTE format('ALTER FUNCTION {schema}.%I SET search_path = {schema}, pg_temp SET enable_seqscan = off '
    'SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan '
    'SET lock_timeout = %L', f, CASE WHEN f IN ('poll', 'backlog') THEN '250ms' ELSE '500ms' END);
END LOOP;
)sql";

// The names of the functions of this schema version and of all earlier ones, as an array of
// PostgreSQL.
inline constexpr const char* kFunctionNames =
    "{after, retry, guard, refuse, is_free, lock_row, fence, read, rewake, save, save_each, "
    "retry_message, verify, look_up, take, poll, list_events, backlog, write_entries, reindex, "
    "stale_stamps, list_stale, time_out, in_time, in_order, with_value, find_matches, query_index}";

}  // namespace goakt::storage::postgres

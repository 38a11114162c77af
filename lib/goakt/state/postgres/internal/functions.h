#pragma once

namespace goakt::state::postgres {

// Statements of PL/pgSQL that create the functions of the current layout; see layout.h. They are
// replaced only by a migration, so each change here needs a new layout.
//
// `caller` has the id of the store, the name of the actor system and the layout that the node
// expects. Texts are escaped as values.h describes. The functions fix their plans, because one that
// was made for empty tables would stay in the cache while they grow.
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

-- The first half of a load. It returns only tokens, because the server keeps the row locks while it
-- waits to send a large result to a node that hangs.
CREATE FUNCTION fence(caller text[], ids text[]) RETURNS SETOF uuid AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY WITH fenced AS (
    INSERT INTO actors (id, token, created)
      SELECT unnest(ids), gen_random_uuid(), (SELECT (extract(epoch FROM now()) * 1000000)::bigint)
      ON CONFLICT (id) DO UPDATE SET token = excluded.token RETURNING id, token)
    SELECT token FROM fenced ORDER BY id;
END $$ LANGUAGE plpgsql;

-- The second half. It needs its own statement, because the first would miss the keys of a save that
-- it has waited for. Returns for each actor a row with its state, and then one for each key. A row
-- that was removed in between had no state.
CREATE FUNCTION read(caller text[], ids text[], most_keys bigint)
RETURNS TABLE (v bigint, t text, b bytea, k text, c bigint) AS $$ DECLARE i text; BEGIN
  PERFORM guard(caller);
  FOREACH i IN ARRAY ids LOOP
    SELECT version, type, state, created INTO v, t, b, c FROM actors WHERE id = i;
    RETURN NEXT;
    -- IS TRUE keeps the plan from using the index on `expires`, which has the keys of all actors.
    RETURN QUERY SELECT NULL::bigint, NULL::text, NULL::bytea, key COLLATE "default", NULL::bigint
      FROM replies WHERE id = i AND (expires > now()) IS TRUE LIMIT most_keys;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Each actor has one 'save' row, followed by its effects. Returns for each NULL or its Refusal.
CREATE FUNCTION save(caller text[], ids text[], tokens uuid[], ops text[], keys text[], nums bigint[],
  bodies bytea[], creations bigint[]) RETURNS SETOF text AS $$
DECLARE i text; t uuid; op text; k text; x bigint; b bytea; c bigint; fresh bool; BEGIN
  PERFORM guard(caller);
  FOR i, t, op, k, x, b, c IN SELECT * FROM unnest(ids, tokens, ops, keys, nums, bodies, creations) LOOP
    IF op = 'save' THEN
      UPDATE actors SET version = x, type = coalesce(k, type), state = coalesce(b, state)
        WHERE id = i AND token = t AND version = x - 1;
      fresh := FOUND;
      -- A repetition writes too, so that its commit waits for the standby.
      IF NOT fresh THEN UPDATE actors SET version = x WHERE id = i AND token = t AND version = x; END IF;
      IF FOUND THEN RETURN NEXT NULL; ELSE RETURN NEXT refuse(i, c, x - 1); END IF;
    ELSIF fresh THEN CASE op
      WHEN 'send' THEN INSERT INTO messages (id, body, due, wake) VALUES (k, b, now(), after(x));
      WHEN 'done' THEN DELETE FROM messages WHERE id = i AND n = x;
      WHEN 'fail' THEN UPDATE messages SET attempts = attempts + 1, error = k,
        due = retry(attempts), wake = retry(attempts) WHERE id = i AND n = x;
      WHEN 'quarantine' THEN UPDATE messages SET attempts = attempts + 1, error = k,
        due = now() + '36500 days', wake = now() + '36500 days' WHERE id = i AND n = x;
      WHEN 'forget' THEN
        IF k = '' THEN DELETE FROM messages WHERE id = i AND name IS NOT NULL;
        ELSE DELETE FROM messages WHERE id = i AND name = k; END IF;
      WHEN 'remind' THEN INSERT INTO messages (id, name, body, due, wake) VALUES (i, k, b, after(x), after(x));
      WHEN 'event' THEN INSERT INTO events (id, type, body, at) VALUES (i, k, b, now());
      WHEN 'reply' THEN INSERT INTO replies VALUES (i, k, b, after(x))
        ON CONFLICT (id, key) DO UPDATE SET body = b, expires = after(x);
      WHEN 'release' THEN
        -- No activation sees the version that the release itself has written.
        WITH removed AS (DELETE FROM actors WHERE id = i AND type = '' RETURNING created, version)
        INSERT INTO tombstones SELECT i, created, after(x) FROM removed WHERE version > 1
          ON CONFLICT DO NOTHING;
    END CASE; END IF;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns at least one row for each request. A sent message is due even if the clock has stepped
-- back, so that no later one overtakes it.
CREATE FUNCTION verify(caller text[], ids text[], tokens uuid[], versions bigint[], limits bigint[],
  creations bigint[], max_bytes bigint)
RETURNS TABLE (request bigint, num bigint, reminder text, message bytea, refusal text) AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT o - 1, n, name, body, r
    FROM (SELECT i, l, o,
        CASE WHEN (SELECT token = t AND version = v FROM actors WHERE id = i) IS NOT TRUE
          THEN refuse(i, c, v) END AS r
      FROM unnest(ids, tokens, versions, limits, creations) WITH ORDINALITY u (i, t, v, l, c, o)) w
    LEFT JOIN LATERAL (
      SELECT *, sum(length(body)) OVER (ORDER BY n ROWS UNBOUNDED PRECEDING) - length(body) AS earlier
      FROM messages WHERE r IS NULL AND id = i AND (due <= now() OR (name IS NULL AND attempts = 0))
      ORDER BY n LIMIT l) m ON earlier < max_bytes
    ORDER BY o, n;
END $$ LANGUAGE plpgsql;

-- Returns one row for each request, which is NULL if there is no reply.
CREATE FUNCTION look_up(caller text[], ids text[], keys text[]) RETURNS SETOF bytea AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT (SELECT CASE WHEN expires > now() THEN body END FROM replies WHERE id = i AND key = k)
    FROM unnest(ids, keys) WITH ORDINALITY w (i, k, o) ORDER BY o;
END $$ LANGUAGE plpgsql;

-- Never waits for a row, and writes nothing if there is nothing to do. Times are in milliseconds.
CREATE FUNCTION poll(caller text[], most bigint, wake_interval bigint, retention bigint,
  most_keys bigint) RETURNS SETOF text AS $$
DECLARE oldest timestamptz := after(-nullif(retention, 0)); last bigint; e tid; recorded timestamptz;
  i text; x bigint; newest bigint; BEGIN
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
    FOR e, recorded IN SELECT ctid, at FROM events WHERE position IS NOT NULL ORDER BY position LIMIT 20000 LOOP
      EXIT WHEN oldest IS NULL OR recorded >= oldest;
      DELETE FROM events WHERE ctid = e;
    END LOOP;
    FOR e IN SELECT ctid FROM tombstones WHERE expires <= now() ORDER BY expires LIMIT most_keys LOOP
      DELETE FROM tombstones WHERE ctid = e RETURNING greatest(created, newest) INTO newest;
    END LOOP;
    UPDATE meta SET forgotten = newest WHERE forgotten < newest;
  END IF;
  FOR e IN SELECT ctid FROM replies WHERE expires <= now() ORDER BY expires LIMIT most_keys
      FOR UPDATE SKIP LOCKED LOOP
    DELETE FROM replies WHERE ctid = e;
  END LOOP;
  FOR i, x IN SELECT id, n FROM messages WHERE wake <= now() ORDER BY wake LIMIT most
      FOR UPDATE SKIP LOCKED LOOP
    UPDATE messages SET wake = after(wake_interval) WHERE id = i AND n = x;
    RETURN NEXT i;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Counts up to `most` rows of each kind. `oldest` is when the oldest due message became due.
CREATE FUNCTION backlog(caller text[], most bigint, wake_interval bigint)
RETURNS TABLE (failed bigint, oldest timestamptz, lost bigint, first_lost text) AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT (SELECT count(*) FROM (SELECT FROM messages WHERE attempts > 0 LIMIT most) f),
    (SELECT least(min(due), now()) FROM
      (SELECT due FROM messages WHERE wake <= after(wake_interval) ORDER BY wake LIMIT most) d),
    (SELECT count(*) FROM (SELECT FROM losses LIMIT most) l),
    (SELECT min(id) COLLATE "default" FROM losses);
END $$ LANGUAGE plpgsql;

-- A background request gives up early, so that it does not keep a connection from the actors.
FOREACH f IN ARRAY '{fence, read, save, verify, look_up, poll, backlog}'::text[] LOOP
  EXECUTE format('ALTER FUNCTION {schema}.%I SET search_path = {schema}, pg_temp '
    'SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan '
    'SET lock_timeout = %L', f, CASE WHEN f IN ('poll', 'backlog') THEN '250ms' ELSE '2s' END);
END LOOP;
)sql";

// The names of the functions of this layout and of all earlier ones, as an array of PostgreSQL.
inline constexpr const char* kFunctionNames =
    "{after, retry, guard, refuse, fence, read, save, verify, look_up, poll, backlog}";

}  // namespace goakt::state::postgres

-- A store of release 1.2.0: its statement, unchanged, and then a save through its functions.
DO $create$ DECLARE f regprocedure; BEGIN
PERFORM pg_advisory_xact_lock(x'676f616b74'::bigint);  -- "goakt"
IF EXISTS (SELECT FROM pg_tables WHERE schemaname = 'goakt' AND tablename = 'meta') THEN RETURN; END IF;
-- IF NOT EXISTS would require the privilege to create it.
IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'goakt') THEN CREATE SCHEMA goakt; END IF;
SET LOCAL search_path = goakt, pg_temp;

CREATE TABLE meta AS SELECT gen_random_uuid() AS store, 1 AS layout, 0::bigint AS last_event;
CREATE TABLE actors (id text COLLATE "C" PRIMARY KEY, token uuid, version bigint DEFAULT 0,
  type text DEFAULT '', state bytea DEFAULT '') WITH (fillfactor = 70);
CREATE TABLE messages (id text COLLATE "C", n bigserial, name text, body bytea,
  due timestamptz, wake timestamptz, attempts int DEFAULT 0, error text, PRIMARY KEY (id, n));
CREATE TABLE events (n bigserial, position bigint, id text, type text, body bytea, at timestamptz);
CREATE TABLE replies (id text COLLATE "C", key text COLLATE "C", body bytea, expires timestamptz,
  PRIMARY KEY (id, key));
CREATE INDEX ON replies (expires);
CREATE INDEX ON messages (wake);
CREATE INDEX ON messages (id, name) WHERE name IS NOT NULL;
CREATE INDEX ON messages (n) WHERE attempts > 0;
CREATE INDEX ON events (position, n);

CREATE FUNCTION after(milliseconds float8) RETURNS timestamptz STABLE
  RETURN now() + milliseconds * interval '1 millisecond';
CREATE FUNCTION retry(attempts int) RETURNS timestamptz STABLE
  RETURN after(1000 * least(2 ^ least(attempts, 10), 600));

-- Part of every request, because settings can change, and a pooler can change the server.
CREATE FUNCTION guard(expected uuid) RETURNS bool STABLE AS $$ DECLARE m record; problem text; BEGIN
  SELECT store, layout INTO STRICT m FROM goakt.meta;
  problem := CASE
    WHEN m.store <> expected THEN format('the store has the id %s instead of %s', m.store, expected)
    WHEN m.layout > 1 THEN
      format('the store has layout %s, but this version supports only layout 1', m.layout)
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

-- The first half of a load. It returns only tokens, because the server keeps the row locks while it
-- waits to send a large result to a node that hangs.
CREATE FUNCTION fence(expected uuid, ids text[]) RETURNS SETOF uuid AS $$ BEGIN
  PERFORM guard(expected);
  RETURN QUERY WITH fenced AS (
    INSERT INTO actors (id, token) SELECT unnest(ids), gen_random_uuid()
      ON CONFLICT (id) DO UPDATE SET token = excluded.token RETURNING id, token)
    SELECT token FROM fenced ORDER BY id;
END $$ LANGUAGE plpgsql;

-- The second half. It needs its own statement, because the first would miss the keys of a save that
-- it has waited for. Returns for each actor a row with its state, and then one for each key. A row
-- that was removed in between had no state.
CREATE FUNCTION read(expected uuid, ids text[], most_keys bigint)
RETURNS TABLE (v bigint, t text, b bytea, k text) AS $$ DECLARE i text; BEGIN
  PERFORM guard(expected);
  FOREACH i IN ARRAY ids LOOP
    SELECT version, type, state INTO v, t, b FROM actors WHERE id = i;
    RETURN NEXT;
    -- IS TRUE keeps the plan from using the index on `expires`, which has the keys of all actors.
    RETURN QUERY SELECT NULL::bigint, NULL::text, NULL::bytea, key COLLATE "default" FROM replies
      WHERE id = i AND (expires > now()) IS TRUE LIMIT most_keys;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Each actor has one 'save' row, followed by its effects. Returns for each whether it is saved.
CREATE FUNCTION save(expected uuid, ids text[], tokens uuid[], ops text[], keys text[], nums bigint[],
  bodies bytea[]) RETURNS SETOF bool AS $$
DECLARE i text; t uuid; op text; k text; x bigint; b bytea; fresh bool; BEGIN
  PERFORM guard(expected);
  FOR i, t, op, k, x, b IN SELECT * FROM unnest(ids, tokens, ops, keys, nums, bodies) LOOP
    IF op = 'save' THEN
      UPDATE actors SET version = x, type = coalesce(k, type), state = coalesce(b, state)
        WHERE id = i AND token = t AND version = x - 1;
      fresh := FOUND;
      -- A repetition writes too, so that its commit waits for the standby.
      IF NOT fresh THEN UPDATE actors SET version = x WHERE id = i AND token = t AND version = x; END IF;
      RETURN NEXT FOUND;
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
      WHEN 'release' THEN DELETE FROM actors WHERE id = i AND type = '';
    END CASE; END IF;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns at least one row for each request that is accepted. A sent message is due even if the
-- clock has stepped back, so that no later one overtakes it.
CREATE FUNCTION verify(expected uuid, ids text[], tokens uuid[], versions bigint[], limits bigint[],
  max_bytes bigint) RETURNS TABLE (request bigint, num bigint, reminder text, message bytea) AS $$ BEGIN
  PERFORM guard(expected);
  RETURN QUERY SELECT o - 1, n, name, body
    FROM unnest(ids, tokens, versions, limits) WITH ORDINALITY w (i, t, v, l, o)
    LEFT JOIN LATERAL (
      SELECT *, sum(length(body)) OVER (ORDER BY n ROWS UNBOUNDED PRECEDING) - length(body) AS earlier
      FROM messages WHERE id = i AND (due <= now() OR (name IS NULL AND attempts = 0))
      ORDER BY n LIMIT l) m ON earlier < max_bytes
    WHERE (SELECT token = t AND version = v FROM actors WHERE id = i) ORDER BY o, n;
END $$ LANGUAGE plpgsql;

-- Returns one row for each request, which is NULL if there is no reply.
CREATE FUNCTION look_up(expected uuid, ids text[], keys text[]) RETURNS SETOF bytea AS $$ BEGIN
  PERFORM guard(expected);
  RETURN QUERY SELECT (SELECT CASE WHEN expires > now() THEN body END FROM replies WHERE id = i AND key = k)
    FROM unnest(ids, keys) WITH ORDINALITY w (i, k, o) ORDER BY o;
END $$ LANGUAGE plpgsql;

-- Never waits for a lock, and writes nothing if there is nothing to do. Times are in milliseconds.
CREATE FUNCTION poll(expected uuid, most bigint, wake_interval bigint, retention bigint,
  most_keys bigint) RETURNS SETOF text AS $$
DECLARE oldest timestamptz := after(-nullif(retention, 0)); last bigint; e tid; recorded timestamptz;
  i text; x bigint; BEGIN
  PERFORM guard(expected);
  IF (SELECT true FROM events WHERE position IS NULL ORDER BY position, n LIMIT 1)
     OR (SELECT at < oldest FROM events ORDER BY position LIMIT 1) THEN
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

FOREACH f IN ARRAY '{fence, read, save, verify, look_up, poll}'::regproc[] LOOP
  EXECUTE format('ALTER FUNCTION %s SET search_path = goakt, pg_temp SET enable_seqscan = off '
    'SET jit = off SET plan_cache_mode = force_generic_plan SET lock_timeout = ''2s''', f);
END LOOP;
END $create$;

SELECT goakt.fence(store, '{a/1}') FROM goakt.meta;
SELECT goakt.save(store, '{a/1, a/1, a/1, a/1, a/1}', ARRAY[token], '{save, send, remind, event, reply}',
  '{test.State, a/1, later, test.Event, key}', '{1, 5000, 3600000, 0, 3600000}', '{one, m, r, first, kept}')
  FROM goakt.meta, goakt.actors;
SELECT goakt.poll(store, 1000, 5000, 0, 1000) FROM goakt.meta;

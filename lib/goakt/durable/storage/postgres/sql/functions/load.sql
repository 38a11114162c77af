-- A load is two transactions, which a node sends in one round trip: `fence`, and then `read_actors`. In
-- one transaction, the server would keep the row locks while it waits to send a large response to a node
-- that hangs.

-- Gives each row a new token, which ends earlier activations, and creates it if necessary. Returns the
-- tokens in order. That of a locked row is NULL; only a load that is alone in its batch may wait.
CREATE FUNCTION fence(caller text[], ids text[], may_wait bool DEFAULT false)
RETURNS TABLE (new_token uuid, at timestamptz) AS $$
DECLARE
  actor text;
  found_at tid;
BEGIN
  PERFORM guard(caller);
  at := now();
  FOREACH actor IN ARRAY ids LOOP
    new_token := gen_random_uuid();
    SELECT address INTO found_at FROM row_of(actor);
    IF FOUND THEN
      UPDATE actors SET token = new_token WHERE ctid = found_at AND is_free(xmin, xmax);
    END IF;
    IF NOT FOUND THEN
      IF found_at IS NULL OR lock_row(actor, waits => may_wait) THEN
        INSERT INTO actors (id, token, created) VALUES (actor, new_token, extract(epoch FROM now()) * 1000000)
        ON CONFLICT (id) DO UPDATE SET token = new_token;
      ELSE
        new_token := NULL;
      END IF;
    END IF;
    RETURN NEXT;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- A row of the response to a load. Those of each actor begin with its 'state'.
--
--   part        name     data      number   other fields
--   'state'     type     state     version  created; flag: a message is due
--   'lone'               body      number
--   'key'       key
--   'own'       name     body      to live  kind; schedule; due; ended_at; waits_until; flag: it is a dead letter
--   'waiting'   name               number   kind; due; flag: it has failed
CREATE TYPE loaded_part AS (
  part text, name text, data bytea, number bigint, created bigint, schedule text, due timestamptz, flag bool,
  kind message_kind, ended_at timestamptz, waits_until timestamptz
);

-- Reads the actors in order, and ends after the one with which the response reaches `most_bytes`. A row
-- that was removed since the fence had no state.
CREATE FUNCTION read_actors(caller text[], ids text[], most_keys bigint, most_reminders bigint, most_others bigint,
  most_waiting bigint, most_bytes bigint) RETURNS SETOF loaded_part
SET enable_sort = off AS $$
DECLARE
  row_overhead CONSTANT int := 64;
  actor text;
  stored record;
  fronts queue_fronts;
  one_key text;
  loaded loaded_part;
  has_messages bool;
  has_due bool;
  lone record;
  is_expiring bool;
  waiting bigint;
BEGIN
  PERFORM guard(caller);
  FOREACH actor IN ARRAY ids LOOP
    EXIT WHEN most_bytes <= 0;
    SELECT * INTO stored FROM row_of(actor);
    fronts := or_beginning(stored.fronts);
    has_messages := NOT is_without_messages(actor, fronts);
    has_due := has_messages AND due_since(actor, fronts) IS NOT NULL;
    RETURN NEXT ('state', stored.type, stored.state, stored.version, stored.created, NULL, NULL, has_due,
      NULL, NULL, NULL)::loaded_part;
    most_bytes := most_bytes - coalesce(length(stored.state), 0);
    IF has_due THEN
      lone := lone_message(actor, fronts);
      IF lone.number IS NOT NULL THEN
        RETURN NEXT ('lone', NULL, lone.body, lone.number, NULL, NULL, NULL, NULL, NULL, NULL, NULL)::loaded_part;
        most_bytes := most_bytes - length(lone.body);
      END IF;
    END IF;

    FOR one_key IN SELECT * FROM some_keys(actor, most_keys) LOOP
      RETURN NEXT ('key', one_key, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL)::loaded_part;
      most_bytes := most_bytes - row_overhead - length(one_key);
    END LOOP;
    CONTINUE WHEN NOT has_messages;

    is_expiring := false;
    FOR loaded IN
      SELECT 'own', name, CASE WHEN kind = 'position' THEN body END, time_to_live_ms, NULL::bigint, schedule, due, dead,
        kind, ended_at, waits_until
      FROM (SELECT * FROM own_rows(actor, fronts, 'expiry', 'activity', most_others)
        UNION ALL SELECT * FROM own_rows(actor, fronts, 'reminder', 'reminder', most_reminders)) own
    LOOP
      RETURN NEXT loaded;
      most_bytes := most_bytes - row_overhead - length(loaded.name) - coalesce(length(loaded.schedule), 0);
      -- This is Expiry::is_due() of expiry.h.
      IF loaded.kind = 'expiry' AND (loaded.due <= now() OR loaded.waits_until IS NOT NULL) THEN is_expiring := true; END IF;
    END LOOP;

    -- An expiry waits for the work that is owed to the state.
    IF is_expiring THEN
      RETURN QUERY SELECT 'waiting', name, NULL::bytea, number, NULL::bigint, NULL, due, attempts > 0,
        kind, NULL::timestamptz, NULL::timestamptz
      FROM queued_messages WHERE id = actor AND NOT dead ORDER BY number LIMIT most_waiting;
      GET DIAGNOSTICS waiting = ROW_COUNT;
      most_bytes := most_bytes - waiting * row_overhead;
    END IF;
  END LOOP;
END $$ LANGUAGE plpgsql;

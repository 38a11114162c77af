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
  rank int;
  tokens uuid[];
BEGIN
  PERFORM guard(caller);
  at := now();
  -- This takes the rows that exist and are free; see write_rows.
  IF cardinality(ids) > 2 THEN
    FOR rank, new_token IN
      UPDATE actors SET token = gen_random_uuid() FROM unnest(ids) WITH ORDINALITY wanted (name)
      WHERE ctid = (SELECT address FROM row_of(wanted.name)) AND is_free(xmin, xmax) IS TRUE
      RETURNING ordinality, token
    LOOP
      tokens[rank] := new_token;
    END LOOP;
  END IF;
  FOR rank IN 1..cardinality(ids) LOOP
    new_token := tokens[rank];
    IF new_token IS NOT NULL THEN
      RETURN NEXT;
      CONTINUE;
    END IF;
    actor := ids[rank];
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

-- A row of the response to a load. A 'state' begins the parts of the next actor, and 'queues' continues
-- those of an earlier one.
--
--   part        name     data      number   other fields
--   'state'     type     state     version  created; flag: the actor is incomplete without 'queues'
--   'key'       key
--   'queues'                       subscript of the actor
--   'due'                                   Some message is due.
--   'lone'      name     body      number   kind; schedule. It takes the place of 'due'.
--   'own'       name     body      to live  kind; schedule; due; ended_at; waits_until; flag: it is a dead letter
--   'waiting'   name               number   kind; due; flag: it has failed
CREATE TYPE loaded_part AS (
  part text, name text, data bytea, number bigint, created bigint, schedule text, due timestamptz, flag bool,
  kind message_kind, ended_at timestamptz, waits_until timestamptz
);

CREATE TYPE queued_actor AS (rank bigint, id text, fronts queue_fronts);

-- Reads the actors in order, and ends after the one with which the response reaches `most_bytes`. A row
-- that was removed since the fence had no state. The queues follow, because their statement takes long
-- to start, and most loads do not need it.
CREATE FUNCTION read_actors(caller text[], ids text[], most_keys bigint, most_reminders bigint, most_others bigint,
  most_waiting bigint, most_bytes bigint) RETURNS SETOF loaded_part
STABLE SET enable_sort = off AS $$
DECLARE
  row_overhead CONSTANT int := 64;
  bytes bigint := 0;
  one record;
  one_key text;
  queued queued_actor[];
BEGIN
  PERFORM guard(caller);
  -- Lateral joins can only be nested loops, which keep the order.
  FOR one IN
    SELECT wanted.*, type, state, version, created, queues.*, ARRAY(SELECT * FROM some_keys(id, most_keys)) AS keys
    FROM unnest(ids) WITH ORDINALITY wanted (id, rank) LEFT JOIN LATERAL row_of(id) stored ON true,
      LATERAL queues_of(id, stored.fronts) queues
  LOOP
    RETURN NEXT ('state', one.type, one.state, one.version, one.created, NULL, NULL, one.may_have_messages,
      NULL, NULL, NULL)::loaded_part;
    bytes := bytes + coalesce(length(one.state), 0);
    FOREACH one_key IN ARRAY one.keys LOOP
      RETURN NEXT ('key', one_key, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL)::loaded_part;
      bytes := bytes + row_overhead + length(one_key);
    END LOOP;
    IF one.may_have_messages THEN queued := array_append(queued, (one.rank, one.id, one.fronts)::queued_actor); END IF;
    EXIT WHEN bytes >= most_bytes;
  END LOOP;
  IF queued IS NOT NULL THEN
    RETURN QUERY SELECT * FROM read_queues(queued, most_reminders, most_others, most_waiting, most_bytes);
  END IF;
END $$ LANGUAGE plpgsql;

-- It also ends after the actor with which its own parts reach `most_bytes`.
CREATE FUNCTION read_queues(actors queued_actor[], most_reminders bigint, most_others bigint, most_waiting bigint,
  most_bytes bigint) RETURNS SETOF loaded_part STABLE AS $$
DECLARE
  row_overhead CONSTANT int := 64;
  loaded loaded_part;
  begun int := 0;
  waiting bigint;
BEGIN
  FOR loaded IN
    SELECT parts.* FROM unnest(actors) actor, LATERAL (
      SELECT 'queues', NULL::text, NULL::bytea, actor.rank, NULL::bigint, NULL::text, NULL::timestamptz, NULL::bool,
        NULL::message_kind, NULL::timestamptz, NULL::timestamptz
      UNION ALL
      SELECT CASE WHEN is_lone THEN 'lone' ELSE 'due' END, name, CASE WHEN is_lone THEN body END, number, NULL, schedule,
        NULL, NULL, kind, NULL, NULL
      FROM first_due(actor.id, actor.fronts)
      UNION ALL
      SELECT 'own', name, CASE WHEN kind = 'position' THEN body END, time_to_live_ms, NULL, schedule, due, dead,
        kind, ended_at, waits_until
      FROM (SELECT * FROM own_rows(actor.id, actor.fronts, 'expiry', 'activity', most_others)
        UNION ALL SELECT * FROM own_rows(actor.id, actor.fronts, 'reminder', 'reminder', most_reminders)) own) parts
  LOOP
    IF loaded.part = 'queues' THEN
      EXIT WHEN most_bytes <= 0;
      begun := begun + 1;
    END IF;
    RETURN NEXT loaded;
    most_bytes := most_bytes - row_overhead - coalesce(length(loaded.name), 0) - coalesce(length(loaded.data), 0)
      - coalesce(length(loaded.schedule), 0);

    -- An expiry waits for the work that is owed to the state. This is Expiry::is_due() of expiry.h.
    IF loaded.kind = 'expiry' AND (loaded.due <= now() OR loaded.waits_until IS NOT NULL) THEN
      RETURN QUERY SELECT 'waiting', name, NULL::bytea, number, NULL::bigint, NULL, due, attempts > 0,
        kind, NULL::timestamptz, NULL::timestamptz
      FROM queued_messages WHERE id = (actors[begun]).id AND NOT dead ORDER BY number LIMIT most_waiting;
      GET DIAGNOSTICS waiting = ROW_COUNT;
      most_bytes := most_bytes - waiting * row_overhead;
    END IF;
  END LOOP;
END $$ LANGUAGE plpgsql;

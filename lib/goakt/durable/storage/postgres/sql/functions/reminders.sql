-- The rows that an actor sets for itself. All their kinds share the queue and the index of the reminders.
-- Many actors postpone an expiry or a position with every save.

-- See RowKey in engine.h.
CREATE TYPE row_key AS (kind message_kind, name text);

CREATE TYPE new_reminder AS (
  kind message_kind,
  name text,
  body bytea,
  schedule text,
  delay_ms bigint,  -- It is due after this time, or if that is NULL, ...
  epoch_ms bigint,  -- ... at this time since 1970.
  replaces bool,    -- The actor may have a row of this kind and name already.
  time_to_live_ms bigint,
  ended_at timestamptz,
  waits_until timestamptz
);

-- A row that a save of the actor `id` sets. `rank` is the subscript of its queue_change.
CREATE TYPE set_row AS (rank int, id text, front timestamptz, due timestamptz, content new_reminder);

-- Finds the row with a key, which is usually behind those that the actor has had before. It can wait
-- until `later` if it is not due yet, and not due after that. The planner inlines this function.
CREATE FUNCTION own_row(actor text, front timestamptz, of_kind message_kind, of_name text, later timestamptz)
RETURNS TABLE (address tid, number bigint, can_wait bool) STABLE AS $$
  SELECT address, number, attempts = 0 AND due > now() AND due <= later FROM queued_messages
  WHERE id = actor AND kind = of_kind AND name = of_name AND place >= least(front, now())
  ORDER BY place DESC LIMIT 1
$$ LANGUAGE sql;

-- Sets a reminder. Returns 'added', 'replaced', or 'postponed' if it replaces one that can wait.
-- That update is heap-only, because the row keeps its place in the queue.
CREATE FUNCTION set_reminder(actor text, front timestamptz, due_at timestamptz, reminder new_reminder)
RETURNS text AS $$
DECLARE
  former record;
  outcome text;
BEGIN
  IF reminder.replaces THEN
    SELECT * INTO former FROM own_row(actor, front, reminder.kind, reminder.name, due_at);
    IF former.can_wait THEN
      UPDATE messages SET postponed_to = due_at, body = reminder.body, schedule = nullif(reminder.schedule, ''),
        time_to_live_ms = reminder.time_to_live_ms, ended_at = reminder.ended_at, waits_until = reminder.waits_until
      WHERE ctid = former.address;
      -- Otherwise a poll has just requeued it.
      IF FOUND THEN RETURN 'postponed'; END IF;
    END IF;
    IF former.number IS NOT NULL THEN
      DELETE FROM messages WHERE id = actor AND number = former.number;
      outcome := 'replaced';
    END IF;
  END IF;
  INSERT INTO messages (id, kind, name, body, schedule, due, time_to_live_ms, ended_at, waits_until)
  VALUES (actor, reminder.kind, reminder.name, reminder.body, nullif(reminder.schedule, ''), due_at,
    reminder.time_to_live_ms, reminder.ended_at, reminder.waits_until);
  RETURN coalesce(outcome, 'added');
END $$ LANGUAGE plpgsql;

-- Makes the postponements among many reminders in one statement. Returns the others.
CREATE FUNCTION postpone_reminders(wanted set_row[]) RETURNS set_row[] AS $$
DECLARE
  postponed int;
BEGIN
  FOR postponed IN
    UPDATE messages SET postponed_to = one.due, body = (content).body, schedule = nullif((content).schedule, ''),
      time_to_live_ms = (content).time_to_live_ms, ended_at = (content).ended_at, waits_until = (content).waits_until
    FROM unnest(wanted) WITH ORDINALITY one
    WHERE (content).replaces
      AND ctid = (SELECT address FROM own_row(one.id, front, (content).kind, (content).name, one.due) WHERE can_wait)
    RETURNING ordinality
  LOOP
    wanted[postponed] := NULL;
  END LOOP;
  RETURN array_remove(wanted, NULL);
END $$ LANGUAGE plpgsql;

-- Returns the row with that key, if there is one, or all rows if it has no kind.
CREATE FUNCTION find_reminders(actor text, key row_key, fronts queue_fronts) RETURNS message_key[] AS $$
DECLARE
  stored bigint;
BEGIN
  IF key.kind IS NULL THEN
    RETURN ARRAY(SELECT (id, number)::message_key FROM own_rows(actor, fronts, 'expiry', 'reminder', NULL));
  END IF;
  SELECT number INTO stored FROM own_row(actor, fronts.due, key.kind, key.name, NULL);
  RETURN CASE WHEN FOUND THEN ARRAY[(actor, stored)::message_key] ELSE '{}' END;
END $$ LANGUAGE plpgsql;

-- Moves postponed reminders that have reached the head of the queue to the places of their due times.
CREATE FUNCTION requeue_postponed(actor text, fronts queue_fronts) RETURNS void AS $$ BEGIN
  UPDATE messages SET due = postponed_to, postponed_to = NULL WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM messages
    WHERE ctid = ANY (ARRAY(SELECT address FROM head_of_queue(actor, 'reminders', fronts, now(), 256) WHERE due > place))
    FOR UPDATE SKIP LOCKED));
END $$ LANGUAGE plpgsql;

-- Returns the first rows of these kinds by key, including those that have failed.
CREATE FUNCTION own_rows(actor text, fronts queue_fronts, first_kind message_kind, last_kind message_kind, most bigint)
RETURNS SETOF queued_messages STABLE AS $$
  SELECT * FROM queued_messages
  WHERE id = actor AND name IS NOT NULL AND kind BETWEEN first_kind AND last_kind AND place >= least(fronts.due, now())
  ORDER BY kind, name LIMIT most
$$ LANGUAGE sql;

-- Returns the positions of the projections. It skips backwards from one kind of grains to the next,
-- and so past the old versions of these rows.
CREATE FUNCTION projection_positions(caller text[]) RETURNS SETOF listed_message
SET enable_sort = off AS $$
DECLARE
  grain_kind text := chr(127) || 'g';  -- behind all kinds; see values.h
  stored listed_message;
  ascending listed_message[];
BEGIN
  PERFORM guard(caller);
  LOOP
    SELECT number, kind, name, body, schedule, attempts, id, due, error, dead INTO stored FROM queued_messages
    WHERE kind = 'position' AND id LIKE '%/main' AND split_part(id, '/', 1) < grain_kind
    ORDER BY split_part(id, '/', 1) DESC LIMIT 1;
    EXIT WHEN NOT FOUND;
    grain_kind := split_part(stored.id, '/', 1);
    ascending := stored || ascending;
  END LOOP;
  RETURN QUERY SELECT * FROM unnest(ascending);
END $$ LANGUAGE plpgsql;

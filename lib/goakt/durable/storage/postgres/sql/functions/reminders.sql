-- The rows that an actor sets for itself. All their kinds share the queue and the index of the reminders.
-- Many actors postpone an expiry or a position with every save.

-- Sets a reminder. Returns 'added', 'replaced', or 'postponed' if it replaces one that is not due yet
-- and is not due later. That update is heap-only, because the row keeps its place in the queue.
CREATE FUNCTION set_reminder(actor text, reminder new_reminder, due_at timestamptz, fronts queue_fronts)
RETURNS text AS $$
DECLARE
  former record;
  outcome text;
BEGIN
  IF reminder.replaces THEN
    -- The live version of a row is usually the last one.
    SELECT address, number, attempts = 0 AND due > now() AND due <= due_at AS can_wait INTO former FROM queued_messages
    WHERE id = actor AND kind = reminder.kind AND name = reminder.name AND place >= least(fronts.due, now())
    ORDER BY place DESC LIMIT 1;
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

-- Moves postponed reminders that have reached the head of the queue to the places of their due times.
CREATE FUNCTION requeue_postponed(actor text, fronts queue_fronts) RETURNS void AS $$ BEGIN
  UPDATE messages SET due = postponed_to, postponed_to = NULL WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM messages
    WHERE ctid = ANY (ARRAY(SELECT address FROM head_of_queue(actor, 'reminders', fronts, now(), 256) WHERE due > place))
    FOR UPDATE SKIP LOCKED));
END $$ LANGUAGE plpgsql;

-- Removes the row with that key, or all if it has no kind. Returns false if there was none.
-- An actor has one with each key, which is usually behind those that it has cancelled before.
CREATE FUNCTION cancel_reminders(actor text, key row_key, fronts queue_fronts) RETURNS bool AS $$
DECLARE
  cancelled bigint;
BEGIN
  IF key.kind IS NULL THEN
    FOR cancelled IN SELECT number FROM own_rows(actor, fronts, 'expiry', 'reminder', NULL) LOOP
      DELETE FROM messages WHERE id = actor AND number = cancelled;
    END LOOP;
  ELSE
    SELECT number INTO cancelled FROM queued_messages
    WHERE id = actor AND kind = key.kind AND name = key.name AND place >= least(fronts.due, now())
    ORDER BY place DESC LIMIT 1;
    IF FOUND THEN DELETE FROM messages WHERE id = actor AND number = cancelled; END IF;
  END IF;
  RETURN FOUND;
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

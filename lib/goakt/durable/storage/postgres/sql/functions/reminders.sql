-- A reminder is a message with a name, which an actor addresses to itself. A time to live and the
-- position of a projection are reminders too, so many actors postpone one with every save.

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
    WHERE id = actor AND name = reminder.name AND place >= least(fronts.due, now()) ORDER BY place DESC LIMIT 1;
    IF former.can_wait THEN
      UPDATE messages SET postponed_to = due_at, body = reminder.body, schedule = nullif(reminder.schedule, '')
      WHERE ctid = former.address;
      -- Otherwise a poll has just requeued it.
      IF FOUND THEN RETURN 'postponed'; END IF;
    END IF;
    IF former.number IS NOT NULL THEN
      DELETE FROM messages WHERE id = actor AND number = former.number;
      outcome := 'replaced';
    END IF;
  END IF;
  INSERT INTO messages (id, name, body, schedule, due)
  VALUES (actor, reminder.name, reminder.body, nullif(reminder.schedule, ''), due_at);
  RETURN coalesce(outcome, 'added');
END $$ LANGUAGE plpgsql;

-- Moves postponed reminders that have reached the head of the queue to the places of their due times.
CREATE FUNCTION requeue_postponed(actor text, fronts queue_fronts) RETURNS void AS $$ BEGIN
  UPDATE messages SET due = postponed_to, postponed_to = NULL WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM messages
    WHERE ctid = ANY (ARRAY(SELECT address FROM head_of_queue(actor, 'reminders', fronts, now(), 256) WHERE due > place))
    FOR UPDATE SKIP LOCKED));
END $$ LANGUAGE plpgsql;

-- Removes the reminder of that name, or all if the name is empty. Returns false if there was none.
-- An actor has one of each name, which is usually behind those that it has cancelled before.
CREATE FUNCTION cancel_reminders(actor text, reminder text, fronts queue_fronts) RETURNS bool AS $$
DECLARE
  cancelled bigint;
BEGIN
  IF reminder = '' THEN
    FOR cancelled IN SELECT number FROM reminders_of(actor, fronts, NULL) LOOP
      DELETE FROM messages WHERE id = actor AND number = cancelled;
    END LOOP;
  ELSE
    SELECT number INTO cancelled FROM queued_messages
    WHERE id = actor AND name = reminder AND place >= least(fronts.due, now()) ORDER BY place DESC LIMIT 1;
    IF FOUND THEN DELETE FROM messages WHERE id = actor AND number = cancelled; END IF;
  END IF;
  RETURN FOUND;
END $$ LANGUAGE plpgsql;

-- Returns the first reminders of an actor by name, including those that have failed.
CREATE FUNCTION reminders_of(actor text, fronts queue_fronts, most bigint) RETURNS SETOF queued_messages STABLE AS $$
  SELECT * FROM queued_messages WHERE id = actor AND name IS NOT NULL AND place >= least(fronts.due, now())
  ORDER BY name LIMIT most
$$ LANGUAGE sql;

-- Returns the reminders in which projections keep their positions. It skips backwards from kind to kind,
-- and so past the old versions of these rows.
CREATE FUNCTION projection_positions(caller text[]) RETURNS SETOF listed_message
SET enable_sort = off AS $$
DECLARE
  kind text := chr(127) || 'g';  -- behind all kinds; see values.h
  stored listed_message;
  ascending listed_message[];
BEGIN
  PERFORM guard(caller);
  LOOP
    SELECT number, name, body, schedule, attempts, id, due, error, dead INTO stored FROM queued_messages
    WHERE name = '.position' AND id LIKE '%/main' AND split_part(id, '/', 1) < kind
    ORDER BY split_part(id, '/', 1) DESC LIMIT 1;
    EXIT WHEN NOT FOUND;
    kind := split_part(stored.id, '/', 1);
    ascending := stored || ascending;
  END LOOP;
  RETURN QUERY SELECT * FROM unnest(ascending);
END $$ LANGUAGE plpgsql;

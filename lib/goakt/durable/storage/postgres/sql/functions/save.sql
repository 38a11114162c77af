-- A save commits what the handlers of an actor have done: its new state and all their effects, or
-- nothing. One transaction applies the saves of many actors, and gives each its own verdict.
--
-- A save applies only if the actor's row still has the token that its activation got from the load,
-- and the version before the new one. So an activation that was replaced cannot write, and a save that
-- is sent again after a lost response is not applied twice. It is reported as stored, unless the row
-- has been loaded again or removed since: a refusal says nothing about earlier attempts.

-- What has become of a message that the actor has fetched.
CREATE TYPE handled_message AS (
  number bigint,
  error text,       -- NULL if the handler has succeeded
  is_given_up bool  -- After this error, there is no further attempt.
);

CREATE TYPE new_reminder AS (
  name text,
  body bytea,
  schedule text,
  delay_ms bigint,  -- It is due after this time, or if that is NULL, ...
  epoch_ms bigint,  -- ... at this time since 1970.
  replaces bool     -- The actor may have a reminder of this name already.
);

CREATE TYPE new_message AS (
  receiver text,
  body bytea,
  lease_ms bigint  -- For this time, polls leave it to the sender's node to wake the receiver.
);

CREATE TYPE new_event AS (type text, body bytea, tag bigint);

-- The reply to a call with an idempotency key.
CREATE TYPE new_reply AS (key text, body bytea, retention_ms bigint);

-- The save of one actor. A field is NULL if there is nothing to change.
CREATE TYPE actor_save AS (
  id text,
  token uuid,
  created bigint,    -- of the row that was loaded
  version bigint,    -- the new one
  type text,
  state bytea,
  stamp text,        -- the indexed fields
  digest bigint,     -- of the state's index entries
  handled handled_message[],
  cancelled text[],  -- names of reminders; the empty name stands for all
  reminders new_reminder[],
  sends new_message[],
  events new_event[],
  replies new_reply[],
  tombstone_ms bigint  -- Asks to remove the row if it has no state, and to remember that for this time.
);

-- Returns a verdict for each save, in order: NULL if it is stored, 'locked' if another transaction is
-- in the way, and otherwise 'fenced' or 'lost'; see losses.sql. `entries` has the index entries of all
-- new states.
--
-- Only a save that is alone in its batch may wait for its row, so one locked row does not hold up other actors.
CREATE FUNCTION save(caller text[], saves actor_save[], entries index_entry[], may_wait bool DEFAULT false) RETURNS SETOF text
SET enable_sort = off AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT unnest(apply_saves(saves, entries, may_wait));
END $$ LANGUAGE plpgsql;

-- Nodes call this when `save` has timed out on some other lock, such as that of a table. It finds the
-- saves that need the lock by giving each a subtransaction, which would be too slow for every batch.
CREATE FUNCTION save_each(caller text[], saves actor_save[], entries index_entry[], may_wait bool DEFAULT false) RETURNS SETOF text
SET enable_sort = off AS $$
DECLARE
  request actor_save;
BEGIN
  PERFORM guard(caller);
  SET LOCAL lock_timeout = '1ms';
  FOREACH request IN ARRAY saves LOOP
    BEGIN
      RETURN NEXT (apply_saves(ARRAY[request], entries, may_wait))[1];
    EXCEPTION WHEN lock_not_available THEN
      RETURN NEXT 'locked';
    END;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Does the work of both, and returns the verdicts.
CREATE FUNCTION apply_saves(saves actor_save[], entries index_entry[], may_wait bool) RETURNS text[] AS $$
DECLARE
  drawn bigint := last_number_of_older_transactions();  -- for `move_fronts`; must precede all writes
  request actor_save;
  written record;
  verdict text;
  verdicts text[];
  reindexed text[];
  sends new_message[];
BEGIN
  FOREACH request IN ARRAY saves LOOP
    verdict := NULL;
    -- Usually nobody has locked the row, and this one statement suffices.
    written := write_row(request, has_lock => false);
    IF NOT written.is_applied THEN
      IF lock_row(request.id, waits => may_wait) THEN
        written := write_row(request, has_lock => true);
        IF NOT written.is_applied THEN verdict := confirm_or_refuse(request); END IF;
      ELSE
        verdict := 'locked';
      END IF;
    END IF;
    verdicts := array_append(verdicts, verdict);
    CONTINUE WHEN NOT written.is_applied;

    IF num_nonnulls(request.handled, request.cancelled, request.reminders) > 0 THEN
      PERFORM change_own_messages(request, written.fronts, drawn);
    END IF;
    FOR i IN 1..coalesce(cardinality(request.events), 0) LOOP
      PERFORM append_event(request.id, request.events[i].type, request.events[i].body, request.events[i].tag);
    END LOOP;
    FOR i IN 1..coalesce(cardinality(request.replies), 0) LOOP
      PERFORM store_reply(request.id, request.replies[i].key, request.replies[i].body, request.replies[i].retention_ms);
    END LOOP;
    IF request.tombstone_ms IS NOT NULL THEN PERFORM release_row(request.id, request.tombstone_ms); END IF;
    IF written.has_new_entries THEN reindexed := array_append(reindexed, request.id); END IF;
    FOR i IN 1..coalesce(cardinality(request.sends), 0) LOOP
      sends := array_append(sends, request.sends[i]);
    END LOOP;
  END LOOP;

  -- These are cheaper for the whole batch at once.
  IF reindexed IS NOT NULL THEN PERFORM write_entries(reindexed, entries); END IF;
  IF sends IS NOT NULL THEN PERFORM send_messages(sends); END IF;
  RETURN verdicts;
END $$ LANGUAGE plpgsql;

-- Writes the version and the state if the save applies. Unless the caller has the row's lock, this
-- also leaves a row alone that somebody may have locked, because the update would wait for it.
CREATE FUNCTION write_row(request actor_save, has_lock bool,
  OUT is_applied bool, OUT has_new_entries bool, OUT fronts queue_fronts) AS $$
DECLARE
  stored record;
BEGIN
  UPDATE actors SET
    version = request.version,
    type = coalesce(request.type, type),
    state = coalesce(request.state, state),
    state_version = CASE WHEN request.type IS NULL THEN state_version ELSE request.version END,
    stamp = coalesce(request.stamp, stamp),
    digest = coalesce(request.digest, digest),
    has_new_digest = digest <> request.digest
  WHERE ctid = (SELECT address FROM row_of(request.id))
    AND token = request.token AND version = request.version - 1
    AND (has_lock OR is_free(xmin, xmax))
  RETURNING has_new_digest, actors.fronts INTO stored;
  is_applied := FOUND;
  has_new_entries := stored.has_new_digest;
  fronts := or_beginning(stored.fronts);
END $$ LANGUAGE plpgsql;

-- Returns the verdict on a save that does not apply. If the row has its token and its version, an
-- earlier attempt has stored it.
CREATE FUNCTION confirm_or_refuse(request actor_save) RETURNS text AS $$ BEGIN
  -- That attempt may not have reached the standby yet. A write makes this commit wait until it has.
  UPDATE actors SET version = version
  WHERE id = request.id AND token = request.token AND version = request.version;
  IF FOUND THEN RETURN NULL; END IF;
  RETURN refuse(request.id, request.created, seen_version => request.version - 1);
END $$ LANGUAGE plpgsql;

-- Settles the messages that the actor has handled, cancels and sets its reminders, and then gives it
-- the wake-up that the remaining ones need. `fronts` says where its queues begin; see fronts.sql.
CREATE FUNCTION change_own_messages(request actor_save, fronts queue_fronts, drawn bigint) RETURNS void AS $$
DECLARE
  has_changed_queues bool := request.handled IS NOT NULL;
  reminder new_reminder;
  due_at timestamptz;
  earliest timestamptz;  -- of the added reminders
  former removed_wake_ups;
BEGIN
  FOR i IN 1..coalesce(cardinality(request.handled), 0) LOOP
    PERFORM settle_message(request.id, request.handled[i]);
  END LOOP;
  FOR i IN 1..coalesce(cardinality(request.cancelled), 0) LOOP
    IF cancel_reminders(request.id, request.cancelled[i], fronts) THEN has_changed_queues := true; END IF;
  END LOOP;
  FOREACH reminder IN ARRAY coalesce(request.reminders, '{}') LOOP
    due_at := coalesce(after(reminder.delay_ms), timestamptz 'epoch' + reminder.epoch_ms * interval '1 millisecond');
    IF reminder.replaces THEN
      CONTINUE WHEN postpone_reminder(request.id, reminder, due_at, fronts);
      PERFORM cancel_reminders(request.id, reminder.name, fronts);
    END IF;
    INSERT INTO messages (id, name, body, schedule, due)
    VALUES (request.id, reminder.name, reminder.body, nullif(reminder.schedule, ''), due_at);
    earliest := least(earliest, due_at);
    has_changed_queues := true;
  END LOOP;
  -- A postponement only makes the wake-up early, which does no harm.
  IF NOT has_changed_queues THEN RETURN; END IF;

  -- The queues must be read after this; see wake_ups.sql.
  former := remove_wake_ups(request.id, fronts);
  fronts := move_fronts(request, fronts, least(earliest, now()), former.last_number, drawn);
  -- Messages that were due before keep their wake-up. A new reminder that is due needs one now.
  IF earliest <= now() AND (former.at IS NULL OR former.at >= now()) THEN
    former.at := now();
    former.is_reminder := true;
  END IF;
  PERFORM add_next_wake_up(request.id, fronts,
    due_at => coalesce(former.at, now()), is_for_reminder => former.is_reminder, is_taken => former.was_taken);
END $$ LANGUAGE plpgsql;

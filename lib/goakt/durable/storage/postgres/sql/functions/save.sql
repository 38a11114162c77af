-- A save commits what the handlers of an actor have done: its new state and all their effects, or
-- nothing. One transaction applies the saves of many actors, and gives each its own verdict.
--
-- A save applies only if the actor's row still has the token that its activation got from the load,
-- and the version before the new one. So an activation that was replaced cannot write, and a save that
-- is sent again after a lost response is not applied twice. It is reported as stored, unless the row
-- has been loaded again or removed since: a refusal says nothing about earlier attempts.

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
  cancelled row_key[],  -- NULL as the kind stands for all
  reminders new_reminder[],
  sends new_message[],
  events new_event[],
  replies new_reply[],
  tombstone_ms bigint  -- Asks to remove the row if it has no state, and to remember that for this time.
);

CREATE TYPE written_row AS (has_new_entries bool, fronts queue_fronts);

-- Returns a verdict for each save, in order: NULL if it is stored, 'locked' if another transaction is
-- in the way, and otherwise 'fenced' or 'lost'; see losses.sql. `entries` has the index entries of all
-- new states.
--
-- Only a save that is alone in its batch may wait for its row, so one locked row does not hold up other actors.
-- With `raises_mark`, each row also has the mark of the transaction; see marks.sql.
CREATE FUNCTION save(caller text[], saves actor_save[], entries index_entry[], may_wait bool DEFAULT false,
  raises_mark bool DEFAULT false)
RETURNS TABLE (verdict text, server bigint, slot int, commits bigint, at timestamptz)
SET enable_sort = off AS $$
DECLARE
  verdicts text[];
  raised mark;
BEGIN
  PERFORM guard(caller);
  verdicts := apply_saves(saves, entries, may_wait);
  IF raises_mark THEN
    raised := raise_mark(caller[4]::bigint, 1);
    server := raised.server; slot := raised.slot; commits := raised.commits; at := raised.at;
  END IF;
  FOREACH verdict IN ARRAY verdicts LOOP
    RETURN NEXT;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Nodes call this when `save` has timed out on some other lock, such as that of a table. It finds the
-- saves that need the lock by giving each a subtransaction, which would be too slow for every batch.
CREATE FUNCTION save_each(caller text[], saves actor_save[], entries index_entry[], may_wait bool DEFAULT false,
  raises_mark bool DEFAULT false)
RETURNS TABLE (verdict text, server bigint, slot int, commits bigint, at timestamptz)
SET enable_sort = off AS $$
DECLARE
  request actor_save;
  verdicts text[] := '{}';
  raised mark;
BEGIN
  PERFORM guard(caller);
  SET LOCAL lock_timeout = '1ms';
  FOREACH request IN ARRAY saves LOOP
    BEGIN
      verdicts := verdicts || apply_saves(ARRAY[request], entries, may_wait);
    EXCEPTION WHEN lock_not_available THEN
      verdicts := array_append(verdicts, 'locked');
    END;
  END LOOP;
  IF raises_mark THEN raised := raise_mark(caller[4]::bigint, 1); END IF;
  RETURN QUERY SELECT unnest(verdicts), raised.server, raised.slot, raised.commits, raised.at;
END $$ LANGUAGE plpgsql;

-- Does the work of both, and returns the verdicts.
CREATE FUNCTION apply_saves(saves actor_save[], entries index_entry[], may_wait bool) RETURNS text[] AS $$
DECLARE
  drawn bigint := last_number_of_older_transactions();  -- for `move_fronts`; must precede all writes
  -- A statement for many rows takes longer to start than one for a single row.
  is_batch bool := cardinality(saves) > 2;
  batch written_row[];
  request actor_save;
  written written_row;
  verdicts text[] := array_fill(NULL::text, ARRAY[cardinality(saves)]);
  event new_event;
  reply new_reply;
  send new_message;
  changes queue_change[];
  reindexed text[];
  repliers text[];
  replies new_reply[];
  sends new_message[];
BEGIN
  IF is_batch THEN batch := write_rows(saves); END IF;
  FOR place IN 1..cardinality(saves) LOOP
    request := saves[place];
    -- Usually nobody has locked the row, and this suffices.
    written := coalesce(batch[place], write_row(request, has_lock => false));
    IF written IS NULL THEN
      IF NOT lock_row(request.id, waits => may_wait) THEN
        verdicts[place] := 'locked';
        CONTINUE;
      END IF;
      written := write_row(request, has_lock => true);
      IF written IS NULL THEN
        verdicts[place] := confirm_or_refuse(request);
        CONTINUE;
      END IF;
    END IF;

    IF num_nonnulls(request.handled, request.cancelled, request.reminders) > 0 THEN
      changes := array_append(changes,
        (request.id, request.version, written.fronts, request.handled, request.cancelled, request.reminders)::queue_change);
    END IF;
    FOREACH event IN ARRAY coalesce(request.events, '{}') LOOP
      PERFORM append_event(request.id, event.type, event.body, event.tag);
    END LOOP;
    FOREACH reply IN ARRAY coalesce(request.replies, '{}') LOOP
      IF is_batch OR cardinality(request.replies) > 2 THEN
        repliers := array_append(repliers, request.id);
        replies := array_append(replies, reply);
      ELSE
        PERFORM store_reply(request.id, reply);
      END IF;
    END LOOP;
    IF request.type = '' THEN PERFORM remove_failures(request.id, kept => 0); END IF;
    IF request.tombstone_ms IS NOT NULL THEN PERFORM release_row(request.id, request.tombstone_ms); END IF;
    IF written.has_new_entries THEN reindexed := array_append(reindexed, request.id); END IF;
    FOREACH send IN ARRAY coalesce(request.sends, '{}') LOOP
      sends := array_append(sends, send);
    END LOOP;
  END LOOP;

  -- These are cheaper for the whole batch at once.
  IF changes IS NOT NULL THEN PERFORM change_queues(changes, drawn); END IF;
  IF replies IS NOT NULL THEN PERFORM store_replies(repliers, replies); END IF;
  IF reindexed IS NOT NULL THEN PERFORM write_entries(reindexed, entries); END IF;
  IF sends IS NOT NULL THEN PERFORM send_messages(sends); END IF;
  RETURN verdicts;
END $$ LANGUAGE plpgsql;

-- Writes the version and the state if the save applies, and otherwise returns NULL. Unless the caller has
-- the row's lock, it also leaves a row alone that somebody may have locked, because it would wait for it.
CREATE FUNCTION write_row(request actor_save, has_lock bool, OUT written written_row) AS $$ BEGIN
  UPDATE actors SET
    version = request.version,
    type = coalesce(request.type, type),
    state = coalesce(request.state, state),
    state_version = CASE WHEN request.type IS NULL THEN state_version ELSE request.version END,
    stamp = coalesce(request.stamp, stamp),
    digest = coalesce(request.digest, digest),
    has_new_digest = digest <> request.digest
  WHERE ctid = (SELECT ctid FROM actors WHERE id BETWEEN request.id AND request.id ORDER BY id DESC LIMIT 1)  -- see row_of
    AND token = request.token AND version = request.version - 1
    AND (has_lock OR is_free(xmin, xmax))
  RETURNING has_new_digest, or_beginning(fronts) INTO written;
END $$ LANGUAGE plpgsql;

-- Does the same for many saves, without locks. IS TRUE leaves the address as the only way to join them.
CREATE FUNCTION write_rows(saves actor_save[], OUT written written_row[]) AS $$
DECLARE
  updated record;
BEGIN
  FOR updated IN
    UPDATE actors SET
      version = (request).version,
      type = coalesce((request).type, type),
      state = coalesce((request).state, state),
      state_version = CASE WHEN (request).type IS NULL THEN state_version ELSE (request).version END,
      stamp = coalesce((request).stamp, stamp),
      digest = coalesce((request).digest, digest),
      has_new_digest = digest <> (request).digest
    FROM (SELECT unnest(saves) AS request, generate_subscripts(saves, 1) AS place) batch
    WHERE ctid = (SELECT address FROM row_of((request).id))
      AND (token = (request).token AND version = (request).version - 1 AND is_free(xmin, xmax)) IS TRUE
    RETURNING place, (has_new_digest, or_beginning(fronts))::written_row AS result
  LOOP
    written[updated.place] := updated.result;
  END LOOP;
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

-- While an old snapshot is open, the rows that an actor has removed from its queues stay in the indexes,
-- ahead of the live ones. So the actor's row says where each queue begins, and all scans start there.
-- The fronts commit together with the messages, so they are also right after a failover or a restore.
--
-- A message before its front would never be found. Two rules prevent that: whoever gives a reminder or
-- a retry an earlier place, or adds one, holds the lock of the actor's row; and the sequence of message
-- numbers neither caches values nor is set back.

-- An actor has no fronts until it has used its queues for a while.
CREATE FUNCTION or_beginning(fronts queue_fronts) RETURNS queue_fronts IMMUTABLE
  RETURN coalesce(fronts, '(0,0,-infinity,0,,)');

-- Returns one row. An actor without fronts has left few dead rows, so if it has no messages, one scan can
-- stand in for those of all its queues. The planner inlines it; OFFSET has each column computed once.
CREATE FUNCTION queues_of(actor text, stored queue_fronts) RETURNS TABLE (fronts queue_fronts, may_have_messages bool)
STABLE AS $$
  SELECT or_beginning(stored),
    stored.version > 0 IS TRUE OR (SELECT number FROM messages WHERE id = actor ORDER BY number DESC LIMIT 1) IS NOT NULL
  OFFSET 0
$$ LANGUAGE sql;

-- One scan that is repeated for each of these starts faster than three.
CREATE FUNCTION all_queues() RETURNS text[] IMMUTABLE RETURN '{sent, reminders, retries}'::text[];

-- Returns the first messages of a queue whose places are not later than `until`. The planner inlines it.
CREATE FUNCTION head_of_queue(actor text, which text, fronts queue_fronts, until timestamptz, most bigint)
RETURNS SETOF queued_messages STABLE AS $$
  SELECT * FROM queued_messages
  WHERE id = actor AND queue = which AND NOT dead AND place <= until AND (place, number) >= (
    CASE which WHEN 'sent' THEN '-infinity' ELSE fronts.due END,
    CASE which WHEN 'sent' THEN fronts.sent ELSE 0 END)
  ORDER BY place, number LIMIT most
$$ LANGUAGE sql;

-- A sender writes its own row, and so gets its transaction id, before it draws a message number. All
-- numbers so far thus belong to lower ids than this transaction will get. Returns NULL if it has one.
CREATE FUNCTION last_number_of_older_transactions() RETURNS bigint
  RETURN CASE WHEN pg_current_xact_id_if_assigned() IS NULL THEN pg_sequence_last_value('messages_number_seq') END;

-- Returns true if the sequence was set back nevertheless, as by a switch to a logical replica.
CREATE FUNCTION is_ahead_of(fronts queue_fronts, last_number bigint) RETURNS bool IMMUTABLE
  RETURN greatest((fronts).sent - 1, (fronts).drawn) > last_number;

-- Makes the scans of an actor's queues start at their beginnings, unless its row is locked.
CREATE FUNCTION forget_fronts(actor text) RETURNS void AS $$ BEGIN
  UPDATE actors SET fronts = NULL WHERE ctid = (SELECT ctid FROM actors WHERE id = actor FOR UPDATE SKIP LOCKED);
END $$ LANGUAGE plpgsql;

-- Returns true if a transaction with a lower id is running and may have sent a message. A sender locks
-- the table before it draws a number, and until its commit is visible.
CREATE FUNCTION has_sender_before(bound xid8) RETURNS bool AS $$
DECLARE
  oldest xid8 := pg_snapshot_xmin(pg_current_snapshot());
BEGIN
  IF oldest >= bound THEN RETURN false; END IF;
  -- Reading the locks is expensive, and a young transaction will probably end soon.
  IF age(oldest::xid) < 200 THEN RETURN true; END IF;
  RETURN EXISTS (
    SELECT FROM pg_locks GROUP BY virtualtransaction
    HAVING bool_or(relation = 'messages'::regclass AND mode = 'RowExclusiveLock')
      AND bool_or(age(transactionid) > age(bound::xid)));
END $$ LANGUAGE plpgsql;

-- Returns the fronts after a save that has changed the queues, and has given no message a place before
-- `earliest`. Since they cost a second update of the row, they advance only with every eighth save.
-- They retreat at once, for a reminder in the past or after a step of the clock.
CREATE FUNCTION move_fronts(actor text, saved_version bigint, former queue_fronts, earliest timestamptz,
  last_removed_wake_up bigint, drawn bigint) RETURNS queue_fronts AS $$
DECLARE
  moved queue_fronts := former;
BEGIN
  IF is_ahead_of(former, drawn) THEN
    PERFORM forget_fronts(actor);
    RETURN or_beginning(NULL);
  END IF;
  IF saved_version < former.version + 8 AND earliest >= former.due THEN RETURN former; END IF;
  moved.version := saved_version;
  moved.wake_up := coalesce(last_removed_wake_up + 1, former.wake_up);
  moved.due := least(earliest,
    (SELECT place FROM head_of_queue(actor, 'reminders', former, now(), 1)),
    (SELECT place FROM head_of_queue(actor, 'retries', former, now(), 1)));

  -- Senders do not commit in the order of their numbers. The front passes a number only when all
  -- transactions that could have it have ended. So it takes two moves: one notes the last number drawn
  -- and its own id, and a later one passes that number if no sender with a lower id is running. An id in
  -- the future is from before a restore.
  IF former.drawn IS NULL OR former.drawn_before > pg_current_xact_id() OR NOT has_sender_before(former.drawn_before) THEN
    moved.sent := least(coalesce(former.drawn + 1, former.sent),
      (SELECT number FROM head_of_queue(actor, 'sent', former, now(), 1)));
    moved.drawn := drawn;
    moved.drawn_before := pg_current_xact_id();
  END IF;
  UPDATE actors SET fronts = moved WHERE ctid = (SELECT address FROM row_of(actor));
  RETURN moved;
END $$ LANGUAGE plpgsql;

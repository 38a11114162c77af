-- An actor with waiting messages has a wake-up, which tells the polls when to look at them. It may be
-- early, but never late. The rules are those of wake_up_rules.h.
--
-- Senders only add wake-ups, and so does a save that only adds reminders for the future. The actor's other
-- saves and the polls replace those that they can lock with one, so nobody waits. None is lost: a wake-up
-- commits together with the messages that need it, and whoever removes one reads the queues afterwards.

CREATE TYPE removed_wake_ups AS (
  at timestamptz,    -- of the earliest; NULL if there was none
  is_reminder bool,  -- likewise
  was_taken bool,    -- any of them
  last_number bigint
);

CREATE FUNCTION wake_up_kind(actor text) RETURNS text IMMUTABLE
  RETURN lower(split_part(actor, '/', 1) COLLATE "C");

-- The caller must go on with `add_next_wake_up`.
CREATE FUNCTION remove_wake_ups(actor text, fronts queue_fronts) RETURNS removed_wake_ups AS $$
DECLARE
  summary removed_wake_ups := (NULL, false, false, NULL)::removed_wake_ups;
  removed record;
BEGIN
  FOR removed IN
    DELETE FROM wake_ups WHERE ctid = ANY (ARRAY(
      SELECT ctid FROM wake_ups WHERE id = actor AND number >= fronts.wake_up
      ORDER BY number LIMIT 10000 FOR UPDATE SKIP LOCKED))
    RETURNING at, is_reminder, was_taken, number
  LOOP
    IF summary.at IS NULL OR removed.at < summary.at OR removed.at = summary.at AND removed.is_reminder THEN
      summary.at := removed.at;
      summary.is_reminder := removed.is_reminder;
    END IF;
    summary.was_taken := summary.was_taken OR removed.was_taken;
    summary.last_number := greatest(summary.last_number, removed.number);
  END LOOP;
  RETURN summary;
END $$ LANGUAGE plpgsql;

-- Adds the wake-up that an actor needs, if any. The last three parameters describe the one for messages
-- that are due already. Returns true if there are such messages.
CREATE FUNCTION add_next_wake_up(actor text, fronts queue_fronts, due_at timestamptz, is_for_reminder bool, is_taken bool)
RETURNS bool AS $$
DECLARE
  has_due bool;
  next_reminder timestamptz;
  next_retry timestamptz;
  wake_at timestamptz;
BEGIN
  IF is_without_messages(actor, fronts) THEN RETURN false; END IF;
  SELECT EXISTS (SELECT FROM head_of_queue(actor, 'sent', fronts, now(), 1)),
    (SELECT place FROM head_of_queue(actor, 'reminders', fronts, 'infinity', 1)),
    (SELECT place FROM head_of_queue(actor, 'retries', fronts, 'infinity', 1))
  INTO has_due, next_reminder, next_retry;
  IF next_retry <= now() THEN
    has_due := true;
    next_retry := next_place(actor, 'retries');
  END IF;
  IF next_reminder <= now() THEN
    PERFORM requeue_postponed(actor, fronts);
    -- A postponed one that could not be requeued counts as due, because it must not be left behind.
    has_due := has_due OR EXISTS (SELECT FROM head_of_queue(actor, 'reminders', fronts, now(), 1));
    next_reminder := next_place(actor, 'reminders');
  END IF;

  wake_at := least(CASE WHEN has_due THEN due_at END, next_reminder, next_retry);
  IF wake_at IS NOT NULL THEN
    INSERT INTO wake_ups (id, kind, at, is_reminder, was_taken)
    VALUES (actor, wake_up_kind(actor), wake_at,
      (wake_at = next_reminder OR has_due AND wake_at = due_at AND is_for_reminder) IS TRUE, has_due AND is_taken);
  END IF;
  RETURN has_due;
END $$ LANGUAGE plpgsql;

-- Returns the first place of a queue that is in the future.
CREATE FUNCTION next_place(actor text, which text) RETURNS timestamptz AS $$ BEGIN
  RETURN (SELECT place FROM queued_messages WHERE id = actor AND queue = which AND NOT dead AND place > now() ORDER BY place LIMIT 1);
END $$ LANGUAGE plpgsql;

CREATE TYPE due_actor AS (id text, is_repeated bool);

-- Takes wake-ups that the caller has locked. Returns those of their actors that have due messages, for
-- which no poll returns them again before `lease_end`.
CREATE FUNCTION take_wake_ups(addresses tid[], lease_end timestamptz) RETURNS SETOF due_actor AS $$
DECLARE
  actor due_actor;
  others removed_wake_ups;
  fronts queue_fronts;
BEGIN
  FOR actor IN
    WITH taken AS (DELETE FROM wake_ups WHERE ctid = ANY (addresses) RETURNING id, was_taken)
    SELECT id, bool_or(was_taken) FROM taken GROUP BY id
  LOOP
    others := remove_wake_ups(actor.id, fronts_of(actor.id));
    actor.is_repeated := actor.is_repeated OR others.was_taken;
    -- The fronts are read again, because they may have retreated with one of those wake-ups.
    fronts := fronts_of(actor.id);
    IF fronts.sent > 0 AND is_ahead_of(fronts, pg_sequence_last_value('messages_number_seq')) THEN
      PERFORM forget_fronts(actor.id);
      fronts := or_beginning(NULL);
    END IF;
    IF add_next_wake_up(actor.id, fronts, lease_end, is_for_reminder => false, is_taken => true) THEN
      RETURN NEXT actor;
    END IF;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns up to `most` actors of these kinds that have due messages; see Poll in engine.h. The kinds
-- with the fewest go first, so that the others get what those leave of their shares.
CREATE FUNCTION take_due_actors(kinds text[], fronts kind_front[], most bigint, lease_end timestamptz)
RETURNS SETOF due_actor
SET enable_sort = off SET enable_incremental_sort = off AS $$
DECLARE
  turn record;
  share bigint;
  taken bigint;
  addresses tid[];
BEGIN
  FOR turn IN
    SELECT front.kind, front.at AS front, count(*) OVER (ORDER BY due DESC, rank DESC) AS kinds_left
    FROM unnest(kinds) WITH ORDINALITY wanted (name, rank)
      JOIN unnest(fronts) front ON front.kind = wake_up_kind(name) AND front.has_due,
      LATERAL (SELECT count(*) AS due FROM (
        SELECT FROM wake_ups WHERE kind = front.kind AND at BETWEEN front.at AND now() ORDER BY at LIMIT most) head) counted
    WHERE due > 0 ORDER BY due, rank
  LOOP
    share := ceil(most::numeric / turn.kinds_left);
    -- Early wake-ups do not count for the share, so the number of rounds bounds the work.
    FOR round IN 0..10 + 500 / greatest(share, 1) LOOP
      EXIT WHEN share = 0;
      IF round = 0 THEN
        -- Half goes to the newest reminders, so that a backlog does not delay them.
        addresses := ARRAY(
          SELECT ctid FROM wake_ups WHERE kind = turn.kind AND is_reminder AND at BETWEEN turn.front AND now()
          ORDER BY at DESC, number DESC LIMIT share - share / 2 FOR UPDATE SKIP LOCKED);
        CONTINUE WHEN addresses = '{}';
      ELSE
        addresses := ARRAY(
          SELECT ctid FROM wake_ups WHERE kind = turn.kind AND at BETWEEN turn.front AND now()
          ORDER BY at LIMIT share FOR UPDATE SKIP LOCKED);
        EXIT WHEN addresses = '{}';
      END IF;
      RETURN QUERY SELECT * FROM take_wake_ups(addresses, lease_end);
      GET DIAGNOSTICS taken = ROW_COUNT;
      share := share - taken;
      most := most - taken;
    END LOOP;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- An actor with waiting messages has a wake-up, which tells the polls when to look at them. It may be
-- early, but never late. The rules are those of wake_up_rules.h.
--
-- Senders only add wake-ups, and so does a save that only adds reminders for the future. The actor's other
-- saves and the polls replace those that they can lock with one, so nobody waits. None is lost: a wake-up
-- commits together with the messages that need it, and whoever removes one reads the queues afterwards.

CREATE TYPE new_wake_up AS (id text, at timestamptz, is_reminder bool, was_taken bool);

-- An actor between `remove_wake_ups` and `add_next_wake_ups`.
CREATE TYPE waking_actor AS (
  id text,
  fronts queue_fronts,
  may_have_messages bool,
  -- These three describe the earliest removed wake-up, if any, and then the one for messages that are due.
  at timestamptz,
  is_reminder bool,
  was_taken bool,     -- any of them
  last_number bigint  -- of those that were removed
);

CREATE FUNCTION wake_up_kind(actor text) RETURNS text IMMUTABLE
  RETURN lower(split_part(actor, '/', 1) COLLATE "C");

CREATE FUNCTION add_wake_ups(added new_wake_up[]) RETURNS void AS $$ BEGIN
  INSERT INTO wake_ups (id, kind, at, is_reminder, was_taken)
  SELECT id, wake_up_kind(id), at, is_reminder, was_taken FROM unnest(added);
END $$ LANGUAGE plpgsql;

-- Returns the actors in order. The caller must go on with `add_next_wake_ups`. One snapshot shows the
-- wake-ups, the messages that need them, and the fronts, which may have retreated with one of them.
CREATE FUNCTION remove_wake_ups(ids text[], OUT actors waking_actor[]) AS $$
DECLARE
  one record;
  addresses tid[];
BEGIN
  FOR one IN
    SELECT (actor, queues.fronts, may_have_messages, at, is_reminder, was_taken, last_number)::waking_actor AS actor,
      locked.addresses
    FROM unnest(ids) actor LEFT JOIN LATERAL row_of(actor) stored ON true, LATERAL queues_of(actor, stored.fronts) queues,
      LATERAL (
        SELECT min(at) AS at, (min(at) FILTER (WHERE is_reminder) = min(at)) IS TRUE AS is_reminder,
          bool_or(was_taken) IS TRUE AS was_taken, max(number) AS last_number, array_agg(ctid) AS addresses
        FROM (SELECT ctid, at, is_reminder, was_taken, number FROM wake_ups WHERE id = actor AND number >= (queues.fronts).wake_up
          ORDER BY number LIMIT 10000 FOR UPDATE SKIP LOCKED) free) locked
  LOOP
    actors := array_append(actors, one.actor);
    addresses := addresses || one.addresses;
  END LOOP;
  IF addresses IS NOT NULL THEN DELETE FROM wake_ups WHERE ctid = ANY (addresses); END IF;
END $$ LANGUAGE plpgsql;

-- Returns one row; see Outlook in wake_up_rules.h. The planner inlines it.
--
-- A postponed reminder stays at its former place until it is requeued. If they are too many to be
-- read, they count as due, because none must be left behind.
CREATE FUNCTION outlook_of(actor text, fronts queue_fronts)
RETURNS TABLE (has_due bool, next_reminder timestamptz, next_retry timestamptz, has_postponed bool) STABLE AS $$
  SELECT bool_or(at <= now()) IS TRUE OR count(*) FILTER (WHERE is_postponed) = 256,
    min(at) FILTER (WHERE at > now() AND which = 'reminders'),
    min(at) FILTER (WHERE at > now() AND which = 'retries'),
    bool_or(is_postponed)
  FROM unnest(all_queues()) which, LATERAL (
    SELECT CASE which WHEN 'reminders' THEN due ELSE place END, which = 'reminders' AND due > place
    FROM head_of_queue(actor, which, fronts, now(), CASE which WHEN 'reminders' THEN 256 ELSE 1 END)
    UNION ALL (
      SELECT place, false FROM queued_messages
      WHERE id = actor AND queue = which AND which <> 'sent' AND NOT dead AND place > now() ORDER BY place LIMIT 1)
  ) heads (at, is_postponed)
$$ LANGUAGE sql;

-- Adds the wake-up that each actor needs, if any. Returns the subscripts of those that have due messages.
CREATE FUNCTION add_next_wake_ups(actors waking_actor[]) RETURNS int[] AS $$
DECLARE
  one record;
  wake_at timestamptz;
  added new_wake_up[];
  due int[] := '{}';
BEGIN
  FOR one IN
    SELECT * FROM unnest(actors) WITH ORDINALITY actor, LATERAL outlook_of(actor.id, actor.fronts) WHERE may_have_messages
  LOOP
    IF one.has_postponed THEN PERFORM requeue_postponed(one.id, one.fronts); END IF;
    IF one.has_due THEN due := array_append(due, one.ordinality::int); END IF;
    wake_at := least(CASE WHEN one.has_due THEN one.at END, one.next_reminder, one.next_retry);
    CONTINUE WHEN wake_at IS NULL;
    added := array_append(added, (one.id, wake_at,
      (wake_at = one.next_reminder OR one.has_due AND wake_at = one.at AND one.is_reminder) IS TRUE,
      one.has_due AND one.was_taken)::new_wake_up);
  END LOOP;
  IF added IS NOT NULL THEN PERFORM add_wake_ups(added); END IF;
  RETURN due;
END $$ LANGUAGE plpgsql;

CREATE TYPE due_actor AS (id text, is_repeated bool);

-- Takes wake-ups that the caller has locked. Returns those of their actors that have due messages, for
-- which no poll returns them again before `lease_end`.
CREATE FUNCTION take_wake_ups(addresses tid[], lease_end timestamptz) RETURNS SETOF due_actor AS $$
DECLARE
  ids text[];
  are_repeated bool[];
  actors waking_actor[];
  actor waking_actor;
  rank int;
BEGIN
  WITH taken AS (DELETE FROM wake_ups WHERE ctid = ANY (addresses) RETURNING id, was_taken)
  SELECT array_agg(id), array_agg(was_taken) INTO ids, are_repeated
  FROM (SELECT id, bool_or(was_taken) AS was_taken FROM taken GROUP BY id) grouped;
  actors := remove_wake_ups(ids);
  FOR rank IN 1..cardinality(actors) LOOP
    actor := actors[rank];
    are_repeated[rank] := are_repeated[rank] OR actor.was_taken;
    IF (actor.fronts).sent > 0 AND is_ahead_of(actor.fronts, pg_sequence_last_value('messages_number_seq')) THEN
      PERFORM forget_fronts(actor.id);
      actor.fronts := or_beginning(NULL);
    END IF;
    actors[rank] := (actor.id, actor.fronts, actor.may_have_messages, lease_end, false, true, NULL)::waking_actor;
  END LOOP;
  FOREACH rank IN ARRAY add_next_wake_ups(actors) LOOP
    RETURN NEXT (ids[rank], are_repeated[rank])::due_actor;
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

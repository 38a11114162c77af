-- What the saves of a batch do to the queues of their own actors.

-- See actor_save. `fronts` says where the actor's queues begin; see fronts.sql.
CREATE TYPE queue_change AS (
  id text,
  version bigint,
  fronts queue_fronts,
  handled handled_message[],
  cancelled row_key[],
  reminders new_reminder[]
);

-- Settles the messages that the actors have handled, cancels and sets their reminders, and then gives
-- them the wake-ups that the remaining ones need. A save names each key once; see net_effects.h.
CREATE FUNCTION change_queues(changes queue_change[], drawn bigint) RETURNS void AS $$
DECLARE
  change queue_change;
  handled handled_message;
  key row_key;
  stored message_key;
  reminder new_reminder;
  one set_row;
  outcome text;
  removed message_key[];
  wanted set_row[];
  has_removed bool[];      -- by rank
  earliest timestamptz[];  -- of the added reminders, by rank
BEGIN
  FOR rank IN 1..cardinality(changes) LOOP
    change := changes[rank];
    FOREACH handled IN ARRAY coalesce(change.handled, '{}') LOOP
      has_removed[rank] := true;
      IF handled.error IS NULL THEN
        removed := array_append(removed, (change.id, handled.number)::message_key);
      ELSE
        PERFORM fail_message(change.id, handled);
      END IF;
    END LOOP;
    FOREACH key IN ARRAY coalesce(change.cancelled, '{}') LOOP
      FOREACH stored IN ARRAY find_reminders(change.id, key, change.fronts) LOOP
        has_removed[rank] := true;
        removed := array_append(removed, stored);
      END LOOP;
    END LOOP;
    FOREACH reminder IN ARRAY coalesce(change.reminders, '{}') LOOP
      wanted := array_append(wanted, (rank, change.id, (change.fronts).due,
        coalesce(after(reminder.delay_ms), timestamptz 'epoch' + reminder.epoch_ms * interval '1 millisecond'),
        reminder)::set_row);
    END LOOP;
  END LOOP;

  IF removed IS NOT NULL THEN PERFORM remove_messages(removed); END IF;
  IF cardinality(wanted) > 2 THEN wanted := postpone_reminders(wanted); END IF;
  FOREACH one IN ARRAY coalesce(wanted, '{}') LOOP
    outcome := set_reminder(one.id, one.front, one.due, one.content);
    -- A postponement only makes the wake-up early, which does no harm.
    CONTINUE WHEN outcome = 'postponed';
    earliest[one.rank] := least(earliest[one.rank], one.due);
    IF outcome = 'replaced' THEN has_removed[one.rank] := true; END IF;
  END LOOP;
  IF num_nonnulls(has_removed, earliest) > 0 THEN PERFORM update_wake_ups(changes, has_removed, earliest, drawn); END IF;
END $$ LANGUAGE plpgsql;

-- The last step of `change_queues`. It also moves the fronts.
CREATE FUNCTION update_wake_ups(changes queue_change[], has_removed bool[], earliest timestamptz[], drawn bigint)
RETURNS void AS $$
DECLARE
  added new_wake_up[];
  ids text[];
  ranks int[];
  rank int;
  actor waking_actor;
  waking waking_actor[];
  i int := 0;
BEGIN
  FOR rank IN 1..cardinality(changes) LOOP
    IF has_removed[rank] OR earliest[rank] <= greatest(now(), (changes[rank]).fronts.due) THEN
      ids := array_append(ids, (changes[rank]).id);
      ranks := array_append(ranks, rank);
    ELSIF earliest[rank] IS NOT NULL THEN
      -- The other messages have their wake-up, so reminders in the future need no look at the queues.
      added := array_append(added, ((changes[rank]).id, earliest[rank], true, false)::new_wake_up);
    END IF;
  END LOOP;
  IF added IS NOT NULL THEN PERFORM add_wake_ups(added); END IF;
  IF ids IS NULL THEN RETURN; END IF;

  FOREACH actor IN ARRAY remove_wake_ups(ids) LOOP
    i := i + 1;
    rank := ranks[i];
    actor.fronts := move_fronts(actor.id, (changes[rank]).version, actor.fronts, least(earliest[rank], now()),
      actor.last_number, drawn);
    CONTINUE WHEN NOT actor.may_have_messages;
    -- Messages that were due before keep their wake-up. A new reminder that is due needs one now.
    IF earliest[rank] <= now() AND (actor.at IS NULL OR actor.at >= now()) THEN
      actor.at := now();
      actor.is_reminder := true;
    END IF;
    actor.at := coalesce(actor.at, now());
    waking := array_append(waking, actor);
  END LOOP;
  IF waking IS NOT NULL THEN PERFORM add_next_wake_ups(waking); END IF;
END $$ LANGUAGE plpgsql;

-- What a poll may remove.
CREATE TYPE cleanup AS (
  event_retention_ms bigint,  -- These three are the parameters of `expire_events`.
  event_max_age_ms bigint,
  passed_position bigint,
  most_rows bigint            -- of replies, and of tombstones
);

-- Each node calls this several times a second. It publishes new events, removes what has expired, and
-- returns up to `most` actors that have due messages. One is returned twice if another transaction
-- commits a wake-up for it meanwhile. The last row has only the bookmark for the next call.
--
-- A poll never waits for a row, and writes nothing if there is nothing to do.
CREATE FUNCTION poll(caller text[], kept_bookmark text, kinds text[], most bigint, lease_ms bigint, rules cleanup)
RETURNS TABLE (actor text, is_repeated bool, next_bookmark text)
SET DateStyle = ISO AS $$
DECLARE
  mark bookmark;
BEGIN
  PERFORM guard(caller);
  -- This precedes all writes, so that the next poll counts the wake-ups that this one adds as new.
  mark := advance_bookmark(kept_bookmark);
  PERFORM publish_events();
  PERFORM expire_events(rules.event_retention_ms, rules.event_max_age_ms, rules.passed_position);
  mark.replies := expire_replies(mark.replies, rules.most_rows);
  mark.tombstones := expire_tombstones(mark.tombstones, rules.most_rows);
  IF EXISTS (SELECT FROM unnest(mark.wake_ups) WHERE has_due) THEN
    RETURN QUERY SELECT *, NULL FROM take_due_actors(kinds, mark.wake_ups, most, after(lease_ms));
  END IF;
  next_bookmark := mark;
  RETURN NEXT;
END $$ LANGUAGE plpgsql;

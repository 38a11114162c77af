-- Spares the receiver of a single message its fetch; see LoneMessage and Prefetch in engine.h.

-- Returns the first due message of an actor, if it has one. The planner inlines it.
CREATE FUNCTION first_due(actor text, fronts queue_fronts)
RETURNS TABLE (number bigint, kind message_kind, name text, body bytea, schedule text, is_lone bool) STABLE AS $$
  SELECT number, kind, name, body, schedule, lead(number) OVER () IS NULL
    AND kind IN ('message', 'reminder') AND attempts = 0 AND length(body) <= 8192  -- LoneMessage::kMaxSize
  FROM unnest(all_queues()) which, LATERAL head_of_queue(actor, which, fronts, now(), NULL)
  WHERE which = 'sent' OR due <= now() LIMIT 1
$$ LANGUAGE sql;

-- A node sends this behind the commit of a save, in the same round trip. Within that transaction, the
-- senders' rows would stay locked until the node has read the bodies. A token and its message are from
-- the same snapshot.
CREATE FUNCTION prefetches(caller text[], receivers text[])
RETURNS TABLE (receiver text, token uuid, number bigint, body bytea)
STABLE SET enable_sort = off AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor, stored.token, due.number, due.body
  FROM unnest(receivers) actor LEFT JOIN LATERAL row_of(actor) stored ON true,
    LATERAL first_due(actor, or_beginning(stored.fronts)) due
  WHERE due.is_lone AND due.kind = 'message';
END $$ LANGUAGE plpgsql;

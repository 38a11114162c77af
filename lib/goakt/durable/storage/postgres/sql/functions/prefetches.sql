-- Spares the receiver of a single message its fetch; see LoneMessage and Prefetch in engine.h.

-- Returns NULLs unless the actor has a lone message.
CREATE FUNCTION lone_message(actor text, fronts queue_fronts, OUT number bigint, OUT body bytea) STABLE AS $$
DECLARE
  max_size CONSTANT int := 8192;  -- LoneMessage::kMaxSize
  sent record;
  count int := 0;
BEGIN
  FOR sent IN SELECT head.number, head.body FROM head_of_queue(actor, 'sent', fronts, now(), 2) head LOOP
    count := count + 1;
  END LOOP;
  IF count <> 1 THEN RETURN; END IF;
  IF length(sent.body) <= max_size
    AND NOT EXISTS (SELECT FROM head_of_queue(actor, 'reminders', fronts, now(), 1))
    AND NOT EXISTS (SELECT FROM head_of_queue(actor, 'retries', fronts, now(), 1))
  THEN
    number := sent.number;
    body := sent.body;
  END IF;
END $$ LANGUAGE plpgsql;

-- A node sends this behind the commit of a save, in the same round trip. Within that transaction, the
-- senders' rows would stay locked until the node has read the bodies. Because the function is STABLE, a
-- token and its message are from the same snapshot.
CREATE FUNCTION prefetches(caller text[], receivers text[])
RETURNS TABLE (receiver text, token uuid, number bigint, body bytea)
STABLE SET enable_sort = off AS $$
DECLARE
  stored record;
  message record;
BEGIN
  PERFORM guard(caller);
  FOREACH receiver IN ARRAY receivers LOOP
    SELECT actor.token, actor.fronts INTO stored FROM row_of(receiver) actor;
    message := lone_message(receiver, or_beginning(stored.fronts));
    CONTINUE WHEN message.number IS NULL;
    token := stored.token;
    number := message.number;
    body := message.body;
    RETURN NEXT;
  END LOOP;
END $$ LANGUAGE plpgsql;

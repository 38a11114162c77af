-- An activation verifies that it is still the current one before it answers a read. The same request
-- fetches its due messages.

CREATE TYPE actor_check AS (
  id text,
  token uuid,
  created bigint,
  version bigint,
  most_reminders bigint,  -- to fetch; 0 fetches nothing at all
  most_others bigint      -- from each of the other queues
);

CREATE TYPE fetched_message AS (number bigint, kind message_kind, name text, body bytea, schedule text, attempts int);

-- Returns for each request its messages, and then a row without a number that has the verdict: NULL,
-- that of `refuse`, or 'deferred' if the response has no room for a fetch. The limits of bytes are
-- exceeded by at most one message and one fetch.
CREATE FUNCTION verify(caller text[], checks actor_check[], fetch_bytes bigint, response_bytes bigint)
RETURNS TABLE (number bigint, kind message_kind, name text, body bytea, schedule text, attempts int,
  verdict text, at timestamptz)
SET enable_sort = off AS $$
DECLARE
  request actor_check;
  stored record;
  bytes bigint;
BEGIN
  PERFORM guard(caller);
  at := now();
  FOREACH request IN ARRAY checks LOOP
    verdict := NULL;
    SELECT fronts INTO stored FROM row_of(request.id) WHERE token = request.token AND version = request.version;
    IF NOT FOUND THEN
      verdict := refuse(request.id, request.created, request.version);
    ELSIF request.most_reminders > 0 AND response_bytes <= 0 THEN
      verdict := 'deferred';
    ELSIF request.most_reminders > 0 THEN
      bytes := 0;
      FOR number, kind, name, body, schedule, attempts IN
        SELECT * FROM due_messages(request.id, or_beginning(stored.fronts), request.most_reminders, request.most_others)
      LOOP
        RETURN NEXT;
        bytes := bytes + length(body);
        EXIT WHEN bytes >= fetch_bytes;
      END LOOP;
      response_bytes := response_bytes - bytes;
      number := NULL;
      kind := NULL;
      name := NULL;
      body := NULL;
      schedule := NULL;
    END IF;
    RETURN NEXT;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns the first due messages of one queue after the other.
CREATE FUNCTION due_messages(actor text, fronts queue_fronts, most_reminders bigint, most_others bigint)
RETURNS SETOF fetched_message STABLE AS $$
  -- A postponed reminder is ahead of its turn until it is requeued. So the candidates are all up to the
  -- last one that could be fetched among those that are not postponed.
  (SELECT number, kind, name, body, schedule, attempts FROM (
     SELECT *, count(*) FILTER (WHERE due = place) OVER (ORDER BY place, number ROWS UNBOUNDED PRECEDING) AS in_turn
     FROM head_of_queue(actor, 'reminders', fronts, now(), NULL)) candidates
   WHERE in_turn <= most_reminders AND due <= now() ORDER BY due, number LIMIT most_reminders)
  UNION ALL SELECT number, kind, name, body, schedule, attempts FROM head_of_queue(actor, 'sent', fronts, now(), most_others)
  UNION ALL SELECT number, kind, name, body, schedule, attempts FROM head_of_queue(actor, 'retries', fronts, now(), most_others)
$$ LANGUAGE sql;

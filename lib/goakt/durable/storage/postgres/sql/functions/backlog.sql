-- Reports what does not get through; see Backlog in engine.h. Each kind with wake-ups that are due has
-- a row with the first of them. The last row has the first lost actor, the time since which the oldest
-- message is due, and the counts, each up to `most_rows`.
CREATE FUNCTION backlog(caller text[], kept_bookmark text, lease_ms bigint, most_rows bigint, most_kinds bigint, most_actors bigint)
RETURNS TABLE (first_id text, since timestamptz, read_at timestamptz, failed bigint, dead_letters bigint, lost bigint,
  lost_commits bigint)
SET enable_sort = off SET DateStyle = ISO AS $$
DECLARE
  mark bookmark;
  front kind_front;
  oldest timestamptz := now();
BEGIN
  PERFORM guard(caller);
  read_at := now();
  mark := advance_bookmark(kept_bookmark);
  FOR front IN SELECT * FROM unnest(mark.wake_ups) ORDER BY kind COLLATE "C" LIMIT most_kinds LOOP
    SELECT id, at INTO first_id, since FROM wake_ups WHERE kind = front.kind AND at BETWEEN front.at AND now()
    ORDER BY at LIMIT 1;
    IF FOUND THEN RETURN NEXT; END IF;
    -- The wake-up of a due message is at most one lease ahead.
    SELECT least(oldest, min(due_since(id, or_beginning(stored.fronts)))) INTO oldest FROM (
      SELECT DISTINCT id FROM (
        SELECT id FROM wake_ups WHERE kind = front.kind AND at BETWEEN front.at AND after(lease_ms)
        ORDER BY at LIMIT most_actors) head) waiting LEFT JOIN LATERAL row_of(id) stored ON true;
  END LOOP;
  RETURN QUERY SELECT (SELECT min(id) FROM losses), oldest, now(),
    (SELECT count(*) FROM (
      SELECT FROM messages WHERE attempts > 0 AND NOT dead AND due >= oldest LIMIT most_rows) counted),
    (SELECT count(*) FROM (SELECT FROM messages WHERE dead LIMIT most_rows) counted),
    (SELECT count(*) FROM (SELECT FROM losses LIMIT most_rows) counted),
    (SELECT meta.lost_commits FROM meta);
END $$ LANGUAGE plpgsql;

-- Returns the earliest due time at the heads of an actor's queues, or NULL if no message is due.
CREATE FUNCTION due_since(actor text, fronts queue_fronts) RETURNS timestamptz AS $$ BEGIN
  RETURN least(
    (SELECT due FROM head_of_queue(actor, 'sent', fronts, now(), 1)),
    (SELECT due FROM head_of_queue(actor, 'reminders', fronts, now(), NULL) WHERE due <= now() LIMIT 1),
    (SELECT due FROM head_of_queue(actor, 'retries', fronts, now(), 1)));
END $$ LANGUAGE plpgsql;

-- Appends an event to the history of an actor. The transaction has already updated the actor's row, so
-- no other one appends to this history, and it has its id before it draws a serial number, as
-- publish_events requires.
CREATE FUNCTION append_event(actor text, event_type text, event_body bytea, event_tag bigint)
RETURNS void AS $$ BEGIN
  -- The last number moves from each of these three tables to the next, so they are read in that order.
  INSERT INTO events (id, type, body, at, number, tag)
  SELECT actor, event_type, event_body, now(), last.number + 1, event_tag FROM events last
  WHERE id = actor ORDER BY last.number DESC LIMIT 1;
  IF FOUND THEN RETURN; END IF;
  INSERT INTO events (id, type, body, at, number, tag) VALUES (actor, event_type, event_body, now(), 1 + coalesce(
    (SELECT number FROM horizons WHERE id = actor ORDER BY number DESC LIMIT 1),
    (SELECT forgotten_number FROM feed_progress ORDER BY step DESC LIMIT 1)), event_tag);
END $$ LANGUAGE plpgsql;

-- Returns the first events of the feed behind a position. A quiet store has a run for almost every event,
-- so one scan reads all runs whose serial numbers follow each other closely.
CREATE FUNCTION read_feed(after_position bigint, max_events bigint)
RETURNS TABLE (place bigint, id text, type text, body bytea, at timestamptz, number bigint, tag bigint)
STABLE AS $$
DECLARE
  max_distance CONSTANT int := 16;
  run feed;
  previous feed;
  firsts bigint[];  -- the first serial number of each run of the scan
  lasts bigint[];
  shifts bigint[];  -- from its serial numbers to its positions
  returned bigint;
BEGIN
  WHILE max_events > 0 LOOP
    previous := NULL;
    firsts := '{}';
    lasts := '{}';
    shifts := '{}';
    FOR run IN SELECT * FROM feed WHERE last_position > after_position ORDER BY last_position LIMIT max_events LOOP
      EXIT WHEN run.first_serial - previous.last_serial NOT BETWEEN 1 AND max_distance;
      firsts := array_append(firsts, serial_behind(run, after_position));
      lasts := array_append(lasts, run.last_serial);
      shifts := array_append(shifts, run.last_position - run.last_serial);
      previous := run;
      EXIT WHEN run.last_position - after_position >= max_events;
    END LOOP;
    EXIT WHEN NOT FOUND;

    -- width_bucket finds the run of an event. Events between the runs have their positions elsewhere.
    -- The slices are flat copies; it would otherwise flatten the variable for each row.
    RETURN QUERY
      SELECT serial + shifts[width_bucket(serial, (SELECT firsts[:]))],
        event.id, event.type, event.body, event.at, event.number, event.tag
      FROM events event
      WHERE serial BETWEEN firsts[1] AND previous.last_serial AND serial <= lasts[width_bucket(serial, (SELECT firsts[:]))]
      ORDER BY serial LIMIT max_events;
    GET DIAGNOSTICS returned = ROW_COUNT;
    max_events := max_events - returned;
    after_position := previous.last_position;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns EventRows::before for the feed.
CREATE FUNCTION feed_cursor(after_position bigint, OUT place bigint, OUT event_tag bigint) STABLE AS $$
DECLARE
  progress feed_progress := current_feed_progress();
BEGIN
  place := greatest(least(after_position, progress.last_position), progress.expired_position);
  IF place = progress.expired_position THEN
    event_tag := progress.expired_tag;
  ELSE
    SELECT tag INTO event_tag FROM read_feed(place - 1, 1);
  END IF;
END $$ LANGUAGE plpgsql;

-- Returns EventRows::before for a history.
CREATE FUNCTION history_cursor(actor text, after_number bigint, OUT place bigint, OUT event_tag bigint)
STABLE AS $$
DECLARE
  horizon horizons := horizon_of(actor);
BEGIN
  IF after_number > horizon.number THEN
    SELECT number, tag INTO place, event_tag FROM events
      WHERE id = actor AND number > horizon.number AND number <= after_number ORDER BY number DESC LIMIT 1;
  END IF;
  IF NOT FOUND THEN
    place := horizon.number;
    event_tag := horizon.tag;
  END IF;
END $$ LANGUAGE plpgsql;

CREATE TYPE event_range AS (
  actor text,  -- empty for the feed
  after bigint,
  size bigint,
  omits_bodies bool
);

-- Serves Connection::list_event_ranges. Each range returns a row without an `id`, whose `place` and `tag`
-- are EventRows::before, and then its events. Because the function is STABLE, all its statements have the
-- same snapshot.
CREATE FUNCTION list_events(caller text[], ranges event_range[], max_events bigint, max_bytes bigint)
RETURNS TABLE (place bigint, id text, type text, body bytea, at timestamptz, number bigint, tag bigint)
STABLE AS $$
DECLARE
  wanted event_range;
  start record;
  range_bytes bigint;
  total_bytes bigint := 0;
  total_events bigint := 0;
BEGIN
  PERFORM guard(caller);
  FOREACH wanted IN ARRAY ranges LOOP
    start := CASE wanted.actor WHEN '' THEN feed_cursor(wanted.after) ELSE history_cursor(wanted.actor, wanted.after) END;
    place := start.place;
    tag := start.event_tag;
    id := NULL;
    body := NULL;
    RETURN NEXT;

    range_bytes := 0;
    FOR place, id, type, body, at, number, tag IN
      SELECT * FROM read_feed(start.place, wanted.size) WHERE wanted.actor = ''
      UNION ALL (
        SELECT NULL, event.id, event.type, event.body, event.at, event.number, event.tag FROM events event
        WHERE wanted.actor <> '' AND event.id = wanted.actor AND event.number > start.place
        ORDER BY event.number LIMIT wanted.size)
    LOOP
      IF wanted.omits_bodies THEN body := ''; END IF;
      RETURN NEXT;
      total_events := total_events + 1;
      range_bytes := range_bytes + length(body);
      EXIT WHEN range_bytes >= max_bytes;
    END LOOP;
    total_bytes := total_bytes + range_bytes;
    EXIT WHEN total_bytes >= max_bytes OR total_events >= max_events;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Serves Connection::delete_events.
CREATE FUNCTION delete_events(caller text[], actor text, max_events bigint) RETURNS bigint
SET lock_timeout = '2s' AS $$
DECLARE
  progress feed_progress;
  horizon horizons;
  event record;
  deleted bigint := 0;
BEGIN
  PERFORM guard(caller);
  IF actor = '' THEN RETURN 0; END IF;
  -- With this lock, polls leave the events alone instead of waiting for them.
  progress := current_feed_progress();
  SELECT * INTO STRICT progress FROM feed_progress WHERE step >= progress.step FOR UPDATE;

  horizon := horizon_of(actor);
  FOR event IN
    SELECT serial, number, tag FROM events WHERE id = actor AND number > horizon.number
    ORDER BY number LIMIT max_events
  LOOP
    UPDATE events SET id = '', type = '', body = '' WHERE serial = event.serial;
    deleted := deleted + 1;
  END LOOP;
  IF deleted > 0 THEN PERFORM move_horizon(actor, event.number, event.tag); END IF;
  IF deleted < max_events THEN progress := forget_history(progress, horizon_of(actor)); END IF;
  PERFORM store_feed_progress(progress);
  RETURN deleted;
END $$ LANGUAGE plpgsql;

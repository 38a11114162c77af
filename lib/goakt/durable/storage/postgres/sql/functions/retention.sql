-- Returns the horizon of a history. If it has none, the number is 0.
CREATE FUNCTION horizon_of(actor text, OUT horizon horizons) STABLE AS $$
BEGIN
  SELECT * INTO horizon FROM horizons WHERE id = actor ORDER BY number DESC LIMIT 1;
  horizon.number := coalesce(horizon.number, 0);
END $$ LANGUAGE plpgsql;

CREATE FUNCTION move_horizon(actor text, new_number bigint, new_tag bigint) RETURNS void AS $$
DECLARE
  horizon horizons := horizon_of(actor);
BEGIN
  DELETE FROM horizons WHERE id = actor AND number = horizon.number;
  INSERT INTO horizons (id, number, tag) VALUES (actor, new_number, new_tag);
END $$ LANGUAGE plpgsql;

-- Removes the last trace of a history without events. If it begins again, its numbers are higher.
CREATE FUNCTION forget_history(INOUT progress feed_progress, horizon horizons) AS $$
BEGIN
  DELETE FROM horizons WHERE id = horizon.id AND number = horizon.number;
  progress.forgotten_number := greatest(progress.forgotten_number, horizon.number);
END $$ LANGUAGE plpgsql;

-- Examines the next horizons in turn, and forgets the abandoned histories; see retention.h. It goes
-- backward, so that it meets the current version of each horizon first.
CREATE FUNCTION sweep_horizons(INOUT progress feed_progress, max_horizons bigint, moved_before timestamptz) AS $$
DECLARE
  horizon horizons;
BEGIN
  FOR examined IN 1..max_horizons LOOP
    IF progress.swept_id IS NULL THEN
      SELECT * INTO horizon FROM horizons ORDER BY id DESC, number DESC LIMIT 1;
    ELSE
      SELECT * INTO horizon FROM horizons WHERE id < progress.swept_id ORDER BY id DESC, number DESC LIMIT 1;
    END IF;
    progress.swept_id := horizon.id;
    EXIT WHEN horizon.id IS NULL;
    CONTINUE WHEN horizon.moved_at >= moved_before;
    CONTINUE WHEN EXISTS (SELECT FROM events WHERE id = horizon.id AND number > horizon.number)
      OR EXISTS (SELECT FROM actors WHERE id = horizon.id);
    progress := forget_history(progress, horizon);
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Removes the oldest events of the feed by the rules of retention.h. An age of 0 sets no limit.
CREATE FUNCTION expire_events(retention_ms bigint, max_age_ms bigint, passed_position bigint,
  max_events bigint = 20000) RETURNS void AS $$
DECLARE
  retained_from timestamptz := now() - nullif(retention_ms, 0) * interval '1 millisecond';
  allowed_from timestamptz := now() - nullif(max_age_ms, 0) * interval '1 millisecond';
  progress feed_progress;
  start bigint;
  run feed;
  event record;
  expired bigint[] := '{}';
  moved_horizons bigint := 0;
BEGIN
  IF retained_from IS NULL AND allowed_from IS NULL THEN RETURN; END IF;
  progress := current_feed_progress();
  start := progress.expired_position;
  <<runs>>
  FOR run IN SELECT * FROM feed WHERE last_position > start ORDER BY last_position LIMIT max_events LOOP
    FOR event IN
      SELECT serial, at, tag, position_in_run(run, serial) AS place FROM events
      WHERE serial BETWEEN serial_behind(run, start) AND run.last_serial ORDER BY serial LIMIT max_events
    LOOP
      EXIT runs WHEN (event.at < allowed_from OR event.at < retained_from AND event.place <= passed_position)
        IS NOT TRUE;
      expired := array_append(expired, event.serial);
      progress.expired_position := event.place;
      progress.expired_tag := event.tag;
      EXIT runs WHEN cardinality(expired) = max_events;
    END LOOP;
  END LOOP;
  IF cardinality(expired) = 0 THEN RETURN; END IF;
  IF NOT claim_feed(progress) THEN RETURN; END IF;

  DELETE FROM feed WHERE last_position > start AND last_position <= progress.expired_position;
  FOR event IN
    WITH removed AS (DELETE FROM events WHERE serial = ANY (expired) RETURNING id, number, tag)
    SELECT DISTINCT ON (id) * FROM removed WHERE id <> '' ORDER BY id, number DESC
  LOOP
    PERFORM move_horizon(event.id, event.number, event.tag);
    moved_horizons := moved_horizons + 1;
  END LOOP;
  -- The sweep is faster than the table can grow.
  PERFORM store_feed_progress(
    sweep_horizons(progress, 2 * moved_horizons + 8, greatest(retained_from, allowed_from)));
END $$ LANGUAGE plpgsql;

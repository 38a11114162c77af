-- Returns the only row of `feed_progress`, without visiting its earlier versions.
CREATE FUNCTION current_feed_progress(OUT progress feed_progress) STABLE AS $$
BEGIN
  SELECT * INTO STRICT progress FROM feed_progress ORDER BY step DESC LIMIT 1;
END $$ LANGUAGE plpgsql;

-- Fails if new events would get serial numbers that the feed has passed, and so would never be published,
-- or if new messages would get the first numbers again, and so overtake those that wait.
CREATE FUNCTION check_sequences() RETURNS void STABLE AS $$ BEGIN
  IF (current_feed_progress()).next_serial > coalesce(pg_sequence_last_value('events_serial_seq'), 0) + 1
    OR (pg_sequence_last_value('messages_number_seq') IS NULL AND EXISTS (SELECT FROM messages))
  THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE =
      'the sequences of the store are behind its tables, as on a logical replica; advance them with setval()';
  END IF;
END $$ LANGUAGE plpgsql;

-- Takes the right to change `feed`, `horizons` and the progress. Returns false if another transaction
-- has it, or has made progress since `progress` was read.
CREATE FUNCTION claim_feed(progress feed_progress) RETURNS bool AS $$
BEGIN
  PERFORM FROM feed_progress WHERE step = progress.step FOR UPDATE SKIP LOCKED;
  RETURN FOUND;
END $$ LANGUAGE plpgsql;

CREATE FUNCTION store_feed_progress(progress feed_progress) RETURNS void AS $$
BEGIN
  UPDATE feed_progress SET
    step = step + 1,
    last_position = progress.last_position,
    next_serial = progress.next_serial,
    gaps = progress.gaps,
    marked_serial = progress.marked_serial,
    marked_by = progress.marked_by,
    expired_position = progress.expired_position,
    expired_tag = progress.expired_tag,
    swept_id = progress.swept_id,
    forgotten_number = progress.forgotten_number
  WHERE step = progress.step;
END $$ LANGUAGE plpgsql;

CREATE FUNCTION position_in_run(run feed, event_serial bigint) RETURNS bigint IMMUTABLE
  RETURN run.last_position - (run.last_serial - event_serial);

-- Returns the serial number of the first event of a run that is behind a position.
CREATE FUNCTION serial_behind(run feed, after_position bigint) RETURNS bigint IMMUTABLE
  RETURN greatest(run.first_serial, run.last_serial - (run.last_position - after_position) + 1);

-- Returns true if a committed transaction is older than all that are running. An id that this server
-- has not reached comes from a dump of another one.
CREATE FUNCTION precedes_all_writers(committed xid8) RETURNS bool STABLE
  RETURN committed < pg_snapshot_xmin(pg_current_snapshot())
    OR committed >= pg_snapshot_xmax(pg_current_snapshot());

-- Gives positions to the events that have been committed since the last call. Call it before the
-- transaction writes or locks anything; otherwise it closes no gaps.
--
-- A missing serial number belongs to a transaction that is still running or has failed, so each call
-- looks into the gaps again. To close them, a call marks how far it has read, with a transaction id that
-- it gets after the reading. All that could fill a gap below the mark have lower ids, and when they have
-- ended, one more look is final.
CREATE FUNCTION publish_events(max_events bigint = 20000) RETURNS void AS $$
DECLARE
  progress feed_progress := current_feed_progress();
  is_final_look bool;
  unpublished int8multirange;
  visible int8multirange;
  run int8range;
BEGIN
  IF isempty(progress.gaps) THEN
    PERFORM FROM events WHERE serial >= progress.next_serial ORDER BY serial LIMIT 1;
    IF NOT FOUND THEN RETURN; END IF;
  END IF;
  is_final_look := precedes_all_writers(progress.marked_by) AND pg_current_xact_id_if_assigned() IS NULL;
  unpublished := progress.gaps + multirange(int8range(progress.next_serial, NULL));
  -- One snapshot for all ranges, so that no event overtakes one that was committed before it began.
  SELECT coalesce(range_agg(int8range(serial, serial + 1)), '{}'), is_final_look AND count(*) < max_events
    INTO visible, is_final_look
    FROM (
      SELECT serial FROM unnest(unpublished) serials, LATERAL (
        SELECT serial FROM events
        WHERE serial >= lower(serials) AND serial < coalesce(upper(serials), 9223372036854775807)
        ORDER BY serial LIMIT max_events) in_range
      ORDER BY serial LIMIT max_events) oldest;
  IF isempty(visible) AND (isempty(progress.gaps) OR NOT is_final_look) THEN RETURN; END IF;
  IF NOT claim_feed(progress) THEN RETURN; END IF;

  FOR run IN SELECT unnest(visible) LOOP
    progress.last_position := progress.last_position + upper(run) - lower(run);
    INSERT INTO feed (last_position, first_serial, last_serial)
      VALUES (progress.last_position, lower(run), upper(run) - 1);
  END LOOP;
  progress.next_serial := greatest(progress.next_serial, upper(visible));
  progress.gaps := unpublished - visible - multirange(int8range(progress.next_serial, NULL));
  IF is_final_look THEN
    progress.gaps := progress.gaps - multirange(int8range(NULL, progress.marked_serial));
    progress.marked_serial := progress.next_serial;
    progress.marked_by := pg_current_xact_id();
  END IF;
  PERFORM store_feed_progress(progress);
END $$ LANGUAGE plpgsql;

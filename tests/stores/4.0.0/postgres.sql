-- Written by release 4.0.0; see ../record.py.
-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;


CREATE SCHEMA goakt;



CREATE TYPE goakt.actor_check AS (
	id text,
	token uuid,
	created bigint,
	version bigint,
	most_reminders bigint,
	most_others bigint
);



CREATE TYPE goakt.handled_message AS (
	number bigint,
	error text,
	is_given_up boolean
);



CREATE TYPE goakt.message_kind AS ENUM (
    'message',
    'expiry',
    'position',
    'activity',
    'reminder'
);



CREATE TYPE goakt.new_event AS (
	type text,
	body bytea,
	tag bigint
);



CREATE TYPE goakt.new_message AS (
	receiver text,
	body bytea,
	lease_ms bigint
);



CREATE TYPE goakt.new_reminder AS (
	kind goakt.message_kind,
	name text,
	body bytea,
	schedule text,
	delay_ms bigint,
	epoch_ms bigint,
	replaces boolean,
	time_to_live_ms bigint,
	ended_at timestamp with time zone,
	waits_until timestamp with time zone
);



CREATE TYPE goakt.new_reply AS (
	key text,
	body bytea,
	retention_ms bigint
);



CREATE TYPE goakt.row_key AS (
	kind goakt.message_kind,
	name text
);



CREATE TYPE goakt.actor_save AS (
	id text,
	token uuid,
	created bigint,
	version bigint,
	type text,
	state bytea,
	stamp text,
	digest bigint,
	handled goakt.handled_message[],
	cancelled goakt.row_key[],
	reminders goakt.new_reminder[],
	sends goakt.new_message[],
	events goakt.new_event[],
	replies goakt.new_reply[],
	tombstone_ms bigint
);



CREATE TYPE goakt.kind_front AS (
	kind text,
	at timestamp with time zone,
	has_due boolean
);



CREATE TYPE goakt.bookmark AS (
	history text,
	seen pg_snapshot,
	wake_ups goakt.kind_front[],
	tombstones timestamp with time zone,
	replies timestamp with time zone
);



CREATE TYPE goakt.cleanup AS (
	event_retention_ms bigint,
	event_max_age_ms bigint,
	passed_position bigint,
	most_rows bigint
);



CREATE TYPE goakt.due_actor AS (
	id text,
	is_repeated boolean
);



CREATE TYPE goakt.event_range AS (
	actor text,
	after bigint,
	size bigint,
	omits_bodies boolean
);



CREATE TYPE goakt.fetched_message AS (
	number bigint,
	kind goakt.message_kind,
	name text,
	body bytea,
	schedule text,
	attempts integer
);



CREATE TYPE goakt.index_entry AS (
	id text COLLATE pg_catalog."C",
	field text COLLATE pg_catalog."C",
	value bytea
);



CREATE TYPE goakt.index_equality AS (
	field text COLLATE pg_catalog."C",
	value bytea
);



CREATE TYPE goakt.index_position AS (
	value bytea,
	id text COLLATE pg_catalog."C"
);



CREATE TYPE goakt.index_scope AS (
	kind text,
	field text,
	from_value bytea,
	to_value bytea,
	is_descending boolean,
	is_repeated boolean,
	lower_value bytea,
	lower_id text,
	upper_value bytea,
	upper_id text
);



CREATE TYPE goakt.lease_condition AS (
	epoch bigint,
	epoch_token bigint,
	server bigint,
	unrenewed bigint[],
	renewals bigint[]
);



CREATE TYPE goakt.lease_node AS (
	process bigint,
	name text,
	address text,
	datacenter text,
	cluster bigint
);



CREATE TYPE goakt.lease_record AS (
	datacenter text,
	cluster bigint,
	epoch bigint,
	epoch_token bigint,
	lease_nanoseconds bigint,
	arbiter bigint,
	members bigint[],
	tickets bigint[]
);



CREATE TYPE goakt.listed_message AS (
	number bigint,
	kind goakt.message_kind,
	name text,
	body bytea,
	schedule text,
	attempts integer,
	id text,
	due timestamp with time zone,
	error text,
	dead boolean
);



CREATE TYPE goakt.loaded_part AS (
	part text,
	name text,
	data bytea,
	number bigint,
	created bigint,
	schedule text,
	due timestamp with time zone,
	flag boolean,
	kind goakt.message_kind,
	ended_at timestamp with time zone,
	waits_until timestamp with time zone
);



CREATE TYPE goakt.mark AS (
	server bigint,
	slot integer,
	commits bigint,
	at timestamp with time zone
);



CREATE TYPE goakt.message_key AS (
	id text,
	number bigint
);



CREATE TYPE goakt.message_query AS (
	id text,
	kind goakt.message_kind,
	name text,
	only_failed boolean,
	only_sent boolean,
	only_reminders boolean,
	only_dead_letters boolean,
	after_id text,
	after_number bigint,
	after_kind goakt.message_kind,
	after_name text,
	most bigint
);



CREATE TYPE goakt.new_failure AS (
	id text,
	digest bigint,
	first_us bigint,
	last_us bigint,
	occurrences bigint,
	failure bytea
);



CREATE TYPE goakt.new_record AS (
	kind text,
	key text,
	value bytea,
	lineage bytea
);



CREATE TYPE goakt.new_wake_up AS (
	id text,
	at timestamp with time zone,
	is_reminder boolean,
	was_taken boolean
);



CREATE TYPE goakt.query_limits AS (
	max_rows bigint,
	max_bytes bigint,
	steps bigint,
	milliseconds bigint
);



CREATE TYPE goakt.queue_fronts AS (
	version bigint,
	sent bigint,
	due timestamp with time zone,
	wake_up bigint,
	drawn bigint,
	drawn_before xid8
);



CREATE TYPE goakt.queue_change AS (
	id text,
	version bigint,
	fronts goakt.queue_fronts,
	handled goakt.handled_message[],
	cancelled goakt.row_key[],
	reminders goakt.new_reminder[]
);



CREATE TYPE goakt.queued_actor AS (
	rank bigint,
	id text,
	fronts goakt.queue_fronts
);



CREATE TYPE goakt.reindexed_state AS (
	id text COLLATE pg_catalog."C",
	created bigint,
	state_version bigint,
	stamp text,
	digest bigint
);



CREATE TYPE goakt.set_row AS (
	rank integer,
	id text,
	front timestamp with time zone,
	due timestamp with time zone,
	content goakt.new_reminder
);



CREATE TYPE goakt.stale_query AS (
	kind text,
	is_exact boolean,
	after_id text,
	max_rows bigint,
	max_bytes bigint
);



CREATE TYPE goakt.stored_write AS (
	name text,
	expected bigint,
	token bigint,
	record bytea,
	children bytea,
	state bytea
);



CREATE TYPE goakt.waking_actor AS (
	id text,
	fronts goakt.queue_fronts,
	may_have_messages boolean,
	at timestamp with time zone,
	is_reminder boolean,
	was_taken boolean,
	last_number bigint
);



CREATE TYPE goakt.written_row AS (
	has_new_entries boolean,
	fronts goakt.queue_fronts
);



CREATE FUNCTION goakt.acknowledge_losses(caller text[], OUT removed bigint) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET lock_timeout TO '500'
    SET jit TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  UPDATE meta SET lost_commits = 0 WHERE lost_commits <> 0;
  DELETE FROM losses;
  GET DIAGNOSTICS removed = ROW_COUNT;
END $$;



CREATE FUNCTION goakt.actors_with(of_kind text, equality goakt.index_equality, after_id text) RETURNS SETOF goakt.index_position
    LANGUAGE sql STABLE
    AS $$
  SELECT value, id FROM index_entries
    WHERE kind = of_kind AND field = equality.field
      AND (value, id) > (equality.value, after_id) AND value <= equality.value
    ORDER BY value, id
$$;



CREATE FUNCTION goakt.add_failures(caller text[], added goakt.new_failure[], max_rows bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'goakt', 'pg_temp'
    SET jit TO 'off'
    SET lock_timeout TO '500'
    SET enable_bitmapscan TO 'off'
    SET row_security TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  latest new_failure;
BEGIN
  PERFORM guard(caller);
  FOREACH latest IN ARRAY added LOOP
    IF latest.occurrences = 0 THEN
      PERFORM remove_failures(latest.id, kept => 0);
      CONTINUE;
    END IF;
    INSERT INTO failures (id, digest, first_at, last_at, occurrences, failure)
    VALUES (latest.id, latest.digest, timestamptz 'epoch' + latest.first_us * interval '1 microsecond',
      timestamptz 'epoch' + latest.last_us * interval '1 microsecond', latest.occurrences, latest.failure)
    ON CONFLICT (id, digest) DO UPDATE
    SET last_at = excluded.last_at, occurrences = failures.occurrences + excluded.occurrences, failure = excluded.failure;
    PERFORM remove_failures(latest.id, kept => max_rows);
  END LOOP;
END $$;



CREATE FUNCTION goakt.add_next_wake_ups(actors goakt.waking_actor[]) RETURNS integer[]
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.add_wake_ups(added goakt.new_wake_up[]) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  INSERT INTO wake_ups (id, kind, at, is_reminder, was_taken)
  SELECT id, wake_up_kind(id), at, is_reminder, was_taken FROM unnest(added);
END $$;



CREATE FUNCTION goakt.adopt_stored(caller text[], own_cluster text, former text, most bigint) RETURNS bigint
    LANGUAGE plpgsql
    SET lock_timeout TO '5s'
    SET jit TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $$
DECLARE
  adopted bigint;
BEGIN
  PERFORM guard(caller);
  -- With the lock, a call that meets another one takes further rows, and does not mistake the conflict for the end.
  UPDATE stored_actors SET cluster = own_cluster WHERE ctid = ANY (ARRAY(
    SELECT theirs.ctid FROM stored_actors theirs WHERE theirs.cluster = former AND NOT EXISTS (
      SELECT FROM stored_actors ours WHERE ours.cluster = own_cluster AND ours.name = theirs.name OFFSET 0)
    LIMIT most FOR UPDATE));
  GET DIAGNOSTICS adopted = ROW_COUNT;
  RETURN adopted;
END $$;



CREATE FUNCTION goakt.advance_bookmark(kept text) RETURNS goakt.bookmark
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  mark bookmark := nullif(kept, '')::bookmark;
BEGIN
  IF (mark.history = current_history() AND pg_snapshot_xmax(mark.seen) <= pg_snapshot_xmax(pg_current_snapshot()))
    IS NOT TRUE
  THEN
    PERFORM check_sequences();  -- Behind a pooler, a session outlasts its server.
    mark := first_bookmark();
  END IF;
  mark.wake_ups := ARRAY(
    WITH known AS (
      SELECT kind, at FROM unnest(mark.wake_ups)
      UNION ALL SELECT kind, at FROM wake_ups WHERE written_by = ANY (ARRAY(SELECT pg_snapshot_xip(mark.seen)))
      UNION ALL SELECT kind, at FROM wake_ups
        WHERE written_by >= pg_snapshot_xmax(mark.seen) AND written_by < pg_snapshot_xmax(pg_current_snapshot()))
    SELECT (front.kind, coalesce(first_due.at, greatest(front.at, now())), first_due.at IS NOT NULL)::kind_front
    FROM (SELECT kind, min(at) AS at FROM known GROUP BY kind) front
      LEFT JOIN LATERAL (
        SELECT at FROM wake_ups WHERE kind = front.kind AND at BETWEEN front.at AND now() ORDER BY at LIMIT 1
      ) first_due ON true);
  mark.seen := pg_current_snapshot();
  RETURN mark;
END $$;



CREATE FUNCTION goakt.after(milliseconds double precision) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    RETURN (now() + (milliseconds * '00:00:00.001'::interval));



CREATE FUNCTION goakt.all_queues() RETURNS text[]
    LANGUAGE sql IMMUTABLE
    RETURN '{sent,reminders,retries}'::text[];



CREATE FUNCTION goakt.append_event(actor text, event_type text, event_body bytea, event_tag bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  -- The last number moves from each of these three tables to the next, so they are read in that order.
  INSERT INTO events (id, type, body, at, number, tag)
  SELECT actor, event_type, event_body, now(), last.number + 1, event_tag FROM events last
  WHERE id = actor ORDER BY last.number DESC LIMIT 1;
  IF FOUND THEN RETURN; END IF;
  INSERT INTO events (id, type, body, at, number, tag) VALUES (actor, event_type, event_body, now(), 1 + coalesce(
    (SELECT number FROM horizons WHERE id = actor ORDER BY number DESC LIMIT 1),
    (SELECT forgotten_number FROM feed_progress ORDER BY step DESC LIMIT 1)), event_tag);
END $$;



CREATE FUNCTION goakt.append_records(caller text[], owner text, known_position bigint, known_tag bigint, new_tag bigint, added goakt.new_record[], remembered bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET lock_timeout TO '5s'
    SET enable_sort TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    AS $$
DECLARE
  latest record;
  one new_record;
BEGIN
  PERFORM guard(caller);
  SELECT batch.position, batch.tag INTO latest FROM record_batches batch
  WHERE batch.cluster = owner ORDER BY batch.position DESC LIMIT 1;
  IF coalesce(latest.position, 0) <> known_position OR coalesce(latest.tag, 0) <> known_tag THEN RETURN false; END IF;
  INSERT INTO record_batches (cluster, position, tag) VALUES (owner, known_position + 1, new_tag) ON CONFLICT DO NOTHING;
  IF NOT FOUND THEN RETURN false; END IF;
  FOREACH one IN ARRAY added LOOP
    INSERT INTO records (cluster, kind, key, key_digest, position, value, lineage)
    VALUES (owner, one.kind, one.key, sha256(convert_to(one.key, 'UTF8')), known_position + 1, one.value, one.lineage)
    ON CONFLICT (cluster, kind, key_digest) DO UPDATE
    SET position = excluded.position, value = excluded.value, lineage = excluded.lineage;
  END LOOP;
  DELETE FROM record_batches batch WHERE batch.cluster = owner AND batch.position = known_position + 1 - remembered;
  DELETE FROM records gone WHERE gone.cluster = owner AND gone.position = known_position + 1 - remembered AND gone.value IS NULL;
  RETURN true;
END $$;



CREATE FUNCTION goakt.apply_saves(saves goakt.actor_save[], entries goakt.index_entry[], may_wait boolean) RETURNS text[]
    LANGUAGE plpgsql
    AS $$
DECLARE
  drawn bigint := last_number_of_older_transactions();  -- for `move_fronts`; must precede all writes
  -- A statement for many rows takes longer to start than one for a single row.
  is_batch bool := cardinality(saves) > 2;
  batch written_row[];
  request actor_save;
  written written_row;
  verdicts text[] := array_fill(NULL::text, ARRAY[cardinality(saves)]);
  event new_event;
  reply new_reply;
  send new_message;
  changes queue_change[];
  reindexed text[];
  repliers text[];
  replies new_reply[];
  sends new_message[];
BEGIN
  IF is_batch THEN batch := write_rows(saves); END IF;
  FOR place IN 1..cardinality(saves) LOOP
    request := saves[place];
    -- Usually nobody has locked the row, and this suffices.
    written := coalesce(batch[place], write_row(request, has_lock => false));
    IF written IS NULL THEN
      IF NOT lock_row(request.id, waits => may_wait) THEN
        verdicts[place] := 'locked';
        CONTINUE;
      END IF;
      written := write_row(request, has_lock => true);
      IF written IS NULL THEN
        verdicts[place] := confirm_or_refuse(request);
        CONTINUE;
      END IF;
    END IF;

    IF num_nonnulls(request.handled, request.cancelled, request.reminders) > 0 THEN
      changes := array_append(changes,
        (request.id, request.version, written.fronts, request.handled, request.cancelled, request.reminders)::queue_change);
    END IF;
    FOREACH event IN ARRAY coalesce(request.events, '{}') LOOP
      PERFORM append_event(request.id, event.type, event.body, event.tag);
    END LOOP;
    FOREACH reply IN ARRAY coalesce(request.replies, '{}') LOOP
      IF is_batch OR cardinality(request.replies) > 2 THEN
        repliers := array_append(repliers, request.id);
        replies := array_append(replies, reply);
      ELSE
        PERFORM store_reply(request.id, reply);
      END IF;
    END LOOP;
    IF request.type = '' THEN PERFORM remove_failures(request.id, kept => 0); END IF;
    IF request.tombstone_ms IS NOT NULL THEN PERFORM release_row(request.id, request.tombstone_ms); END IF;
    IF written.has_new_entries THEN reindexed := array_append(reindexed, request.id); END IF;
    FOREACH send IN ARRAY coalesce(request.sends, '{}') LOOP
      sends := array_append(sends, send);
    END LOOP;
  END LOOP;

  -- These are cheaper for the whole batch at once.
  IF changes IS NOT NULL THEN PERFORM change_queues(changes, drawn); END IF;
  IF replies IS NOT NULL THEN PERFORM store_replies(repliers, replies); END IF;
  IF reindexed IS NOT NULL THEN PERFORM write_entries(reindexed, entries); END IF;
  IF sends IS NOT NULL THEN PERFORM send_messages(sends); END IF;
  RETURN verdicts;
END $$;



CREATE FUNCTION goakt.backlog(caller text[], kept_bookmark text, lease_ms bigint, most_rows bigint, most_kinds bigint, most_actors bigint) RETURNS TABLE(first_id text, since timestamp with time zone, read_at timestamp with time zone, failed bigint, dead_letters bigint, lost bigint, lost_commits bigint)
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET "DateStyle" TO 'iso'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '250'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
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
END $$;



CREATE FUNCTION goakt.begin_generation(caller text[], accepted bigint, forgiven bigint[], unacknowledged bigint) RETURNS void
    LANGUAGE plpgsql
    SET lock_timeout TO '5s'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET enable_seqscan TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  UPDATE meta SET generation = DEFAULT, lost_commits = lost_commits + unacknowledged
  WHERE server_id(tableoid, generation) = accepted;
  IF NOT FOUND THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'the server has changed since it was examined; try again';
  END IF;
  INSERT INTO forgiven_servers (server) SELECT unnest(forgiven) ON CONFLICT DO NOTHING;
  DELETE FROM places;
  PERFORM raise_mark(server_id(tableoid, generation), 1) FROM meta;
END $$;



CREATE FUNCTION goakt.caller_problem(expected_store uuid, own_system text, own_version integer) RETURNS text
    LANGUAGE sql STABLE
    AS $$
  SELECT CASE
    WHEN store <> expected_store THEN format('the store has the id %s instead of %s', store, expected_store)
    WHEN own_version < oldest_version THEN
      format('the store has schema version %s, which nodes of schema version %s cannot use; upgrade this node',
        layout, own_version)
    WHEN own_version > layout THEN
      format('the store has schema version %s, and has yet to be migrated to version %s', layout, own_version)
    WHEN own_system NOT IN ('', system) THEN
      format('the store belongs to the actor system "%s", not to "%s"; give each system its own '
        'state.postgres.schema, or take the store over with goaktctl state reassign', system, own_system)
  END FROM "goakt".meta
$$;



CREATE FUNCTION goakt.change_lease(expected goakt.lease_condition, fresh goakt.lease_record, server bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  UPDATE meta SET (datacenter, cluster, epoch, epoch_token, lease_nanoseconds, arbiter, members, tickets) = ROW(fresh.*)
  WHERE epoch = expected.epoch AND epoch_token = expected.epoch_token AND expected.server IN (0, server)
    AND NOT EXISTS (
      SELECT FROM unnest(expected.unrenewed, expected.renewals) seen (process, renewals)
      WHERE seen.renewals <> coalesce((SELECT renewals FROM last_exchange(seen.process)), 0));
END $$;



CREATE FUNCTION goakt.change_queues(changes goakt.queue_change[], drawn bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.check_sequences() RETURNS void
    LANGUAGE plpgsql STABLE
    AS $$ BEGIN
  IF (current_feed_progress()).next_serial > coalesce(pg_sequence_last_value('events_serial_seq'), 0) + 1
    OR (pg_sequence_last_value('messages_number_seq') IS NULL AND EXISTS (SELECT FROM messages))
  THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE =
      'the sequences of the store are behind its tables, as on a logical replica; advance them with setval()';
  END IF;
END $$;


SET default_tablespace = '';

SET default_table_access_method = heap;


CREATE TABLE goakt.feed_progress (
    step bigint DEFAULT 0 NOT NULL,
    last_position bigint DEFAULT 0 NOT NULL,
    next_serial bigint DEFAULT 1 NOT NULL,
    gaps int8multirange DEFAULT '{}'::int8multirange NOT NULL,
    marked_serial bigint DEFAULT 0 NOT NULL,
    marked_by xid8 DEFAULT '0'::xid8 NOT NULL,
    expired_position bigint DEFAULT 0 NOT NULL,
    expired_tag bigint,
    swept_id text COLLATE pg_catalog."C",
    forgotten_number bigint DEFAULT 0 NOT NULL
);



CREATE FUNCTION goakt.claim_feed(progress goakt.feed_progress) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
  PERFORM FROM feed_progress WHERE step = progress.step FOR UPDATE SKIP LOCKED;
  RETURN FOUND;
END $$;



CREATE FUNCTION goakt.claim_store(caller text[], new_system text) RETURNS void
    LANGUAGE plpgsql
    SET lock_timeout TO '5s'
    SET enable_seqscan TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  UPDATE meta SET system = new_system WHERE system = '';
END $$;



CREATE FUNCTION goakt.confirm_or_refuse(request goakt.actor_save) RETURNS text
    LANGUAGE plpgsql
    AS $$ BEGIN
  -- That attempt may not have reached the standby yet. A write makes this commit wait until it has.
  UPDATE actors SET version = version
  WHERE id = request.id AND token = request.token AND version = request.version;
  IF FOUND THEN RETURN NULL; END IF;
  RETURN refuse(request.id, request.created, seen_version => request.version - 1);
END $$;



CREATE FUNCTION goakt.current_feed_progress(OUT progress goakt.feed_progress) RETURNS goakt.feed_progress
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  SELECT * INTO STRICT progress FROM feed_progress ORDER BY step DESC LIMIT 1;
END $$;



CREATE FUNCTION goakt.current_history() RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$ BEGIN
  RETURN concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()),
    extract(epoch FROM pg_stat_get_bgwriter_stat_reset_time()), pg_relation_filepath('wake_ups_by_time'));
END $$;



CREATE FUNCTION goakt.delete_events(caller text[], actor text, max_events bigint) RETURNS bigint
    LANGUAGE plpgsql
    SET lock_timeout TO '2s'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    AS $$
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
END $$;



CREATE FUNCTION goakt.due_messages(actor text, fronts goakt.queue_fronts, most_reminders bigint, most_others bigint) RETURNS SETOF goakt.fetched_message
    LANGUAGE sql STABLE
    AS $$
  -- A postponed reminder is ahead of its turn until it is requeued. So the candidates are all up to the
  -- last one that could be fetched among those that are not postponed.
  (SELECT number, kind, name, body, schedule, attempts FROM (
     SELECT *, count(*) FILTER (WHERE due = place) OVER (ORDER BY place, number ROWS UNBOUNDED PRECEDING) AS in_turn
     FROM head_of_queue(actor, 'reminders', fronts, now(), NULL)) candidates
   WHERE in_turn <= most_reminders AND due <= now() ORDER BY due, number LIMIT most_reminders)
  UNION ALL SELECT number, kind, name, body, schedule, attempts FROM head_of_queue(actor, 'sent', fronts, now(), most_others)
  UNION ALL SELECT number, kind, name, body, schedule, attempts FROM head_of_queue(actor, 'retries', fronts, now(), most_others)
$$;



CREATE FUNCTION goakt.due_since(actor text, fronts goakt.queue_fronts) RETURNS timestamp with time zone
    LANGUAGE plpgsql
    AS $$ BEGIN
  RETURN least(
    (SELECT due FROM head_of_queue(actor, 'sent', fronts, now(), 1)),
    (SELECT due FROM head_of_queue(actor, 'reminders', fronts, now(), NULL) WHERE due <= now() LIMIT 1),
    (SELECT due FROM head_of_queue(actor, 'retries', fronts, now(), 1)));
END $$;



CREATE FUNCTION goakt.erase_replies(caller text[], actor text, after_key text, max_rows bigint, OUT erased bigint, OUT last_key text) RETURNS record
    LANGUAGE plpgsql
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  keys text[];
  one_key text;
BEGIN
  PERFORM guard(caller);
  keys := ARRAY(SELECT key FROM replies WHERE id = actor AND key > after_key ORDER BY key LIMIT max_rows);
  erased := 0;
  FOREACH one_key IN ARRAY keys LOOP
    UPDATE replies SET body = '' WHERE id = actor AND key = one_key AND length(body) > 0;
    erased := erased + FOUND::int;
  END LOOP;
  last_key := coalesce(keys[max_rows], '');
END $$;



CREATE FUNCTION goakt.exchange_lease(caller text[], own goakt.lease_node, renews boolean, leaves boolean, retention_ms bigint, changes boolean, expected goakt.lease_condition, fresh goakt.lease_record) RETURNS TABLE(server bigint, datacenter text, cluster bigint, epoch bigint, epoch_token bigint, lease_nanoseconds bigint, arbiter bigint, process bigint, place bigint, ticket bigint, name text, address text, node_datacenter text, node_cluster bigint, renewals bigint, silence_ms bigint)
    LANGUAGE plpgsql
    SET lock_timeout TO '2s'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  PERFORM lock_lease(changes);
  server := hashtextextended(current_history(), 0) | 1;
  IF changes THEN PERFORM change_lease(expected, fresh, server); END IF;
  PERFORM note_exchange(own, renews);
  PERFORM forget_nodes(CASE WHEN leaves THEN own.process END, after(-retention_ms));
  RETURN QUERY
    SELECT server, meta.datacenter, meta.cluster, meta.epoch, meta.epoch_token, meta.lease_nanoseconds, meta.arbiter,
      coalesce(member.process, node.process), member.place, member.ticket,
      node.name, node.address, node.datacenter, node.cluster, latest.renewals,
      greatest(0, extract(epoch FROM now() - latest.seen_at) * 1000)::bigint
    FROM meta LEFT JOIN (
      unnest(meta.members, meta.tickets) WITH ORDINALITY member (process, ticket, place)
      FULL JOIN lease_nodes node ON node.process = member.process) ON true
    LEFT JOIN last_exchange(node.process) latest ON true
    ORDER BY member.place;
END $$;



CREATE FUNCTION goakt.expire_events(retention_ms bigint, max_age_ms bigint, passed_position bigint, max_events bigint DEFAULT 20000) RETURNS void
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.expire_failures(caller text[], retention_ms bigint, max_rows bigint, OUT removed bigint) RETURNS bigint
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET lock_timeout TO '500'
    AS $$ BEGIN
  PERFORM guard(caller);
  DELETE FROM failures WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM failures WHERE last_at < after(-retention_ms) ORDER BY last_at LIMIT max_rows FOR UPDATE SKIP LOCKED));
  GET DIAGNOSTICS removed = ROW_COUNT;
END $$;



CREATE FUNCTION goakt.expire_replies(since timestamp with time zone, max_rows bigint) RETURNS timestamp with time zone
    LANGUAGE plpgsql
    AS $$
DECLARE
  front timestamptz;
BEGIN
  SELECT expires INTO front FROM replies WHERE expires BETWEEN since AND now() ORDER BY expires LIMIT 1;
  IF NOT FOUND THEN RETURN now(); END IF;
  DELETE FROM replies WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM replies WHERE expires BETWEEN front AND now() ORDER BY expires LIMIT max_rows FOR UPDATE SKIP LOCKED));
  RETURN front;
END $$;



CREATE FUNCTION goakt.expire_tombstones(since timestamp with time zone, most bigint) RETURNS timestamp with time zone
    LANGUAGE plpgsql
    AS $$
DECLARE
  front timestamptz;
  newest bigint;
  previous bigint;
BEGIN
  SELECT expires INTO front FROM tombstones WHERE expires BETWEEN since AND now() ORDER BY expires LIMIT 1;
  IF NOT FOUND THEN RETURN now(); END IF;
  -- One poll at a time does this, so that none waits for another.
  IF NOT pg_try_advisory_xact_lock('tombstones'::regclass::int, 0) THEN RETURN front; END IF;

  WITH removed AS (
    DELETE FROM tombstones WHERE ctid = ANY (ARRAY(
      SELECT ctid FROM tombstones WHERE expires BETWEEN front AND now()
      ORDER BY expires LIMIT most FOR UPDATE SKIP LOCKED))
    RETURNING created)
  SELECT max(created) INTO newest FROM removed;
  SELECT created INTO previous FROM expired_tombstones ORDER BY created DESC LIMIT 1;
  IF newest > coalesce(previous, 0) THEN
    INSERT INTO expired_tombstones (created) VALUES (newest);
    DELETE FROM expired_tombstones WHERE created = previous;
  END IF;
  RETURN front;
END $$;



CREATE FUNCTION goakt.fail_message(actor text, outcome goakt.handled_message) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  UPDATE messages SET attempts = attempts + 1, error = outcome.error, dead = outcome.is_given_up, postponed_to = NULL,
    due = CASE WHEN outcome.is_given_up THEN now() ELSE after(1000 * least(2 ^ least(attempts, 10), 600)) END
  WHERE id = actor AND number = outcome.number;
END $$;



CREATE TABLE goakt.messages (
    id text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL,
    name text COLLATE pg_catalog."C",
    due timestamp with time zone,
    body bytea,
    postponed_to timestamp with time zone,
    attempts integer DEFAULT 0,
    error text,
    schedule text,
    dead boolean DEFAULT false NOT NULL,
    kind goakt.message_kind DEFAULT 'message'::goakt.message_kind NOT NULL,
    time_to_live_ms bigint,
    ended_at timestamp with time zone,
    waits_until timestamp with time zone
)
WITH (fillfactor='80');
ALTER TABLE ONLY goakt.messages ALTER COLUMN body SET COMPRESSION lz4;



CREATE VIEW goakt.queued_messages AS
 SELECT messages.id,
    messages.number,
    messages.name,
    messages.body,
    messages.schedule,
    messages.attempts,
    messages.error,
    messages.dead,
    messages.ctid AS address,
    COALESCE(messages.postponed_to, messages.due) AS due,
        CASE
            WHEN (messages.attempts > 0) THEN 'retries'::text
            WHEN (messages.name IS NULL) THEN 'sent'::text
            ELSE 'reminders'::text
        END AS queue,
        CASE
            WHEN messages.dead THEN 'infinity'::timestamp with time zone
            WHEN ((messages.name IS NULL) AND (messages.attempts = 0)) THEN '-infinity'::timestamp with time zone
            ELSE messages.due
        END AS place,
    messages.kind,
    messages.time_to_live_ms,
    messages.ended_at,
    messages.waits_until
   FROM goakt.messages;



CREATE FUNCTION goakt.failed_messages(wanted goakt.message_query) RETURNS SETOF goakt.queued_messages
    LANGUAGE sql STABLE
    AS $$
  SELECT * FROM queued_messages WHERE dead AND id >= wanted.after_id AND (wanted.id = '' OR id = wanted.id)
  UNION ALL
  SELECT * FROM queued_messages WHERE NOT wanted.only_dead_letters AND NOT dead
    AND CASE WHEN wanted.id = '' THEN attempts > 0 ELSE id = wanted.id AND queue = 'retries' END
$$;



CREATE FUNCTION goakt.feed_cursor(after_position bigint, OUT place bigint, OUT event_tag bigint) RETURNS record
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  progress feed_progress := current_feed_progress();
BEGIN
  place := greatest(least(after_position, progress.last_position), progress.expired_position);
  IF place = progress.expired_position THEN
    event_tag := progress.expired_tag;
  ELSE
    SELECT tag INTO event_tag FROM read_feed(place - 1, 1);
  END IF;
END $$;



CREATE FUNCTION goakt.fence(caller text[], ids text[], may_wait boolean DEFAULT false) RETURNS TABLE(new_token uuid, at timestamp with time zone)
    LANGUAGE plpgsql
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET lock_timeout TO '500'
    AS $$
DECLARE
  actor text;
  found_at tid;
  rank int;
  tokens uuid[];
BEGIN
  PERFORM guard(caller);
  at := now();
  -- This takes the rows that exist and are free; see write_rows.
  IF cardinality(ids) > 2 THEN
    FOR rank, new_token IN
      UPDATE actors SET token = gen_random_uuid() FROM unnest(ids) WITH ORDINALITY wanted (name)
      WHERE ctid = (SELECT address FROM row_of(wanted.name)) AND is_free(xmin, xmax) IS TRUE
      RETURNING ordinality, token
    LOOP
      tokens[rank] := new_token;
    END LOOP;
  END IF;
  FOR rank IN 1..cardinality(ids) LOOP
    new_token := tokens[rank];
    IF new_token IS NOT NULL THEN
      RETURN NEXT;
      CONTINUE;
    END IF;
    actor := ids[rank];
    new_token := gen_random_uuid();
    SELECT address INTO found_at FROM row_of(actor);
    IF FOUND THEN
      UPDATE actors SET token = new_token WHERE ctid = found_at AND is_free(xmin, xmax);
    END IF;
    IF NOT FOUND THEN
      IF found_at IS NULL OR lock_row(actor, waits => may_wait) THEN
        INSERT INTO actors (id, token, created) VALUES (actor, new_token, extract(epoch FROM now()) * 1000000)
        ON CONFLICT (id) DO UPDATE SET token = new_token;
      ELSE
        new_token := NULL;
      END IF;
    END IF;
    RETURN NEXT;
  END LOOP;
END $$;



CREATE FUNCTION goakt.find_matches(scope goakt.index_scope, equalities goakt.index_equality[], limits goakt.query_limits) RETURNS SETOF goakt.index_position
    LANGUAGE sql STABLE
    AS $$
  SELECT * FROM walk_range(scope, equalities, limits) WHERE scope.field <> ''
  UNION ALL
  SELECT * FROM walk_equality(scope, equalities, limits) WHERE scope.field = '' AND cardinality(equalities) > 0
  UNION ALL
  (SELECT '', id FROM actors
    WHERE scope.field = '' AND cardinality(equalities) = 0
      AND id > scope.lower_id AND id < scope.upper_id AND type <> '' AND in_time(limits)
    ORDER BY id LIMIT limits.max_rows)
$$;



CREATE FUNCTION goakt.find_reminders(actor text, key goakt.row_key, fronts goakt.queue_fronts) RETURNS goakt.message_key[]
    LANGUAGE plpgsql
    AS $$
DECLARE
  stored bigint;
BEGIN
  IF key.kind IS NULL THEN
    RETURN ARRAY(SELECT (id, number)::message_key FROM own_rows(actor, fronts, 'expiry', 'reminder', NULL));
  END IF;
  SELECT number INTO stored FROM own_row(actor, fronts.due, key.kind, key.name, NULL);
  RETURN CASE WHEN FOUND THEN ARRAY[(actor, stored)::message_key] ELSE '{}' END;
END $$;



CREATE FUNCTION goakt.first_bookmark() RETURNS goakt.bookmark
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  fronts kind_front[] := '{}';
  front kind_front := ('', NULL, NULL);
BEGIN
  LOOP
    SELECT kind, at, NULL INTO front FROM wake_ups WHERE kind > front.kind ORDER BY kind, at LIMIT 1;
    EXIT WHEN NOT FOUND;
    fronts := fronts || front;
  END LOOP;
  RETURN (current_history(), pg_current_snapshot(), fronts, '-infinity', '-infinity')::bookmark;
END $$;



CREATE FUNCTION goakt.first_due(actor text, fronts goakt.queue_fronts) RETURNS TABLE(number bigint, kind goakt.message_kind, name text, body bytea, schedule text, is_lone boolean)
    LANGUAGE sql STABLE
    AS $$
  SELECT number, kind, name, body, schedule, lead(number) OVER () IS NULL
    AND kind IN ('message', 'reminder') AND attempts = 0 AND length(body) <= 8192  -- LoneMessage::kMaxSize
  FROM unnest(all_queues()) which, LATERAL head_of_queue(actor, which, fronts, now(), NULL)
  WHERE which = 'sent' OR due <= now() LIMIT 1
$$;



CREATE FUNCTION goakt.forget_fronts(actor text) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  UPDATE actors SET fronts = NULL WHERE ctid = (SELECT ctid FROM actors WHERE id = actor FOR UPDATE SKIP LOCKED);
END $$;



CREATE TABLE goakt.horizons (
    id text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL,
    tag bigint NOT NULL,
    moved_at timestamp with time zone DEFAULT now() NOT NULL
);



CREATE FUNCTION goakt.forget_history(INOUT progress goakt.feed_progress, horizon goakt.horizons) RETURNS goakt.feed_progress
    LANGUAGE plpgsql
    AS $$
BEGIN
  DELETE FROM horizons WHERE id = horizon.id AND number = horizon.number;
  progress.forgotten_number := greatest(progress.forgotten_number, horizon.number);
END $$;



CREATE FUNCTION goakt.forget_nodes(leaving bigint, silent_since timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  gone bigint;
BEGIN
  FOR gone IN
    SELECT node.process FROM meta, lease_nodes node
    WHERE node.process <> ALL (members)
      AND (node.process = leaving OR (SELECT seen_at FROM last_exchange(node.process)) < silent_since)
    FOR UPDATE OF node SKIP LOCKED
  LOOP
    DELETE FROM lease_nodes WHERE process = gone;
    DELETE FROM lease_exchanges WHERE process = gone;
  END LOOP;
END $$;



CREATE FUNCTION goakt.get_actor(caller text[], wanted_id text) RETURNS TABLE(id text, version bigint, size integer, type text, state bytea)
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_custom_plan'
    SET row_security TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET lock_timeout TO '500'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor.id, actor.version, length(actor.state), actor.type, actor.state FROM actors actor
  WHERE actor.id = wanted_id AND actor.type <> '';
END $$;



CREATE FUNCTION goakt.guard(caller text[]) RETURNS boolean
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  admitted record;
BEGIN
  SELECT store, system, oldest_version, layout, epoch, tickets, generation, tableoid AS meta_table
  INTO STRICT admitted FROM "goakt".meta;
  IF caller[1]::uuid <> admitted.store OR caller[2] NOT IN ('', admitted.system)
      OR caller[3]::int NOT BETWEEN admitted.oldest_version AND admitted.layout
      OR "goakt".server_problem() IS NOT NULL THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE =
      coalesce("goakt".caller_problem(caller[1]::uuid, caller[2], caller[3]::int), "goakt".server_problem());
  END IF;
  IF caller[4]::bigint NOT IN (0, "goakt".server_id(admitted.meta_table, admitted.generation)) THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'the session leads to another server than before';
  END IF;
  IF (CASE cardinality(caller)
      WHEN 5 THEN cardinality(admitted.tickets) > 0
      WHEN 6 THEN caller[5]::bigint <> ALL (admitted.tickets) OR caller[6]::bigint > admitted.epoch
      WHEN 7 THEN caller[6]::bigint > admitted.epoch END) THEN
    PERFORM "goakt".guard_lease(caller[5] <> '0' OR cardinality(caller) = 7, caller[6]::bigint, admitted.epoch);
  END IF;
  -- Only a warning tells that a commit has not reached the standby.
  IF current_setting('client_min_messages') = 'error' THEN
    PERFORM set_config('client_min_messages', 'warning', true);
  END IF;
  RETURN true;
END $$;



CREATE FUNCTION goakt.guard(expected_store uuid) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT "goakt".guard(ARRAY[expected_store::text, '', '1'])
$$;



CREATE FUNCTION goakt.guard_lease(has_pass boolean, seen_epoch bigint, stored_epoch bigint) RETURNS void
    LANGUAGE plpgsql STABLE
    AS $$ BEGIN
  IF has_pass AND seen_epoch > stored_epoch THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE =
      format('the store has been rewound from epoch %s of its lease to epoch %s', seen_epoch, stored_epoch);
  ELSIF seen_epoch IS NOT NULL THEN
    RAISE SQLSTATE '55L01' USING MESSAGE = 'this node does not hold the store lease'
      || (SELECT coalesce(': it could not renew it in time, or is a standby; then use --dc '
        || nullif(datacenter, ''), '') FROM "goakt".meta);
  ELSIF "goakt".serving_nodes() IS NOT NULL THEN
    RAISE SQLSTATE '55L01' USING MESSAGE = format('a cluster serves the store, with the nodes %s; join it, '
      'or give this node its own state.postgres.schema; in a fresh copy of its database, wait some seconds',
      "goakt".serving_nodes());
  END IF;
END $$;



CREATE FUNCTION goakt.guard_session(caller text[]) RETURNS void
    LANGUAGE plpgsql STABLE
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  PERFORM check_sequences();
END $$;



CREATE FUNCTION goakt.has_sender_before(bound xid8) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE
  oldest xid8 := pg_snapshot_xmin(pg_current_snapshot());
BEGIN
  IF oldest >= bound THEN RETURN false; END IF;
  -- Reading the locks is expensive, and a young transaction will probably end soon.
  IF age(oldest::xid) < 200 THEN RETURN true; END IF;
  RETURN EXISTS (
    SELECT FROM pg_locks GROUP BY virtualtransaction
    HAVING bool_or(relation = 'messages'::regclass AND mode = 'RowExclusiveLock')
      AND bool_or(age(transactionid) > age(bound::xid)));
END $$;



CREATE FUNCTION goakt.head_of_queue(actor text, which text, fronts goakt.queue_fronts, until timestamp with time zone, most bigint) RETURNS SETOF goakt.queued_messages
    LANGUAGE sql STABLE
    AS $$
  SELECT * FROM queued_messages
  WHERE id = actor AND queue = which AND NOT dead AND place <= until AND (place, number) >= (
    CASE which WHEN 'sent' THEN '-infinity' ELSE fronts.due END,
    CASE which WHEN 'sent' THEN fronts.sent ELSE 0 END)
  ORDER BY place, number LIMIT most
$$;



CREATE FUNCTION goakt.history_cursor(actor text, after_number bigint, OUT place bigint, OUT event_tag bigint) RETURNS record
    LANGUAGE plpgsql STABLE
    AS $$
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
END $$;



CREATE FUNCTION goakt.horizon_of(actor text, OUT horizon goakt.horizons) RETURNS goakt.horizons
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
  SELECT * INTO horizon FROM horizons WHERE id = actor ORDER BY number DESC LIMIT 1;
  horizon.number := coalesce(horizon.number, 0);
END $$;



CREATE FUNCTION goakt.if_first_value(scope goakt.index_scope, actor_id text, own_value bytea) RETURNS SETOF boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT true WHERE NOT scope.is_repeated OR NOT EXISTS (
    SELECT FROM values_of(actor_id, scope.field,
      CASE WHEN scope.is_descending THEN own_value || E'\\x00'::bytea ELSE scope.from_value END,
      CASE WHEN scope.is_descending THEN scope.to_value ELSE own_value END))
$$;



CREATE FUNCTION goakt.if_meets_all(of_kind text, actor_id text, equalities goakt.index_equality[]) RETURNS SETOF boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT true
    -- The first equality is probed without the cost of a loop.
    WHERE (cardinality(equalities) = 0 OR EXISTS (
      SELECT FROM index_entries
        WHERE (kind, field, value, id) = (of_kind, equalities[1].field, equalities[1].value, actor_id) OFFSET 0))
    AND (cardinality(equalities) <= 1 OR NOT EXISTS (
      SELECT FROM unnest(equalities[2:]) equality WHERE NOT EXISTS (
        SELECT FROM index_entries
          WHERE (kind, field, value, id) = (of_kind, equality.field, equality.value, actor_id) OFFSET 0)))
$$;



CREATE FUNCTION goakt.time_out() RETURNS boolean
    LANGUAGE plpgsql COST 1
    AS $$ BEGIN
  RAISE query_canceled USING MESSAGE = 'the query has examined too many index entries to end in time';
END $$;



CREATE FUNCTION goakt.in_time(limits goakt.query_limits) RETURNS boolean
    LANGUAGE sql
    RETURN (((clock_timestamp() - now()) < (((limits).milliseconds)::double precision * '00:00:00.001'::interval)) OR goakt.time_out());



CREATE FUNCTION goakt.inspect_sessions(caller text[], labels text[], greeting_process bigint) RETURNS TABLE(label text, is_running boolean, awaits_standby boolean, standby_names text, own_process integer)
    LANGUAGE plpgsql
    SET jit TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    AS $$
BEGIN
  PERFORM guard(caller);
  IF pg_backend_pid() = greeting_process THEN
    PERFORM set_config('default_transaction_isolation', 'read committed', false);
  END IF;
  RETURN QUERY
    SELECT wanted, backend.pid IS NOT NULL, (backend.wait_event = 'SyncRep') IS TRUE,
      current_setting('synchronous_standby_names'), pg_backend_pid()
    FROM unnest(labels) wanted
    LEFT JOIN pg_stat_activity backend ON backend.wait_event_type IS DISTINCT FROM 'Client' AND CASE backend.state
      WHEN 'active' THEN starts_with(backend.query, wanted)
      WHEN 'disabled' THEN split_part(wanted, ' ', 2) = backend.pid::text END;
END $$;



CREATE FUNCTION goakt.is_ahead_of(fronts goakt.queue_fronts, last_number bigint) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN (GREATEST(((fronts).sent - 1), (fronts).drawn) > last_number);



CREATE FUNCTION goakt.is_free(creator xid, locker xid) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    RETURN ((locker = '0'::xid) OR (locker = creator));



CREATE FUNCTION goakt.is_in_range(wanted goakt.message_query, last_id text, id text, kind goakt.message_kind, name text, number bigint) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT (wanted.id = '' OR id = wanted.id) AND (last_id = '' OR id <= last_id) AND CASE WHEN wanted.only_reminders
    THEN name IS NOT NULL AND (id, kind, name) > (wanted.after_id, wanted.after_kind, wanted.after_name)
      AND (wanted.kind IS NULL OR kind = wanted.kind) AND (wanted.name = '' OR name = wanted.name)
    ELSE (id, number) > (wanted.after_id, wanted.after_number)
      AND (wanted.id = '' OR wanted.id <> wanted.after_id OR number > wanted.after_number) END
$$;



CREATE TABLE goakt.lease_exchanges (
    process bigint NOT NULL,
    serial bigint NOT NULL,
    seen_at timestamp with time zone NOT NULL,
    renewals bigint NOT NULL,
    renewed_at timestamp with time zone
)
WITH (vacuum_truncate=off);



CREATE FUNCTION goakt.last_exchange(wanted bigint) RETURNS SETOF goakt.lease_exchanges
    LANGUAGE sql STABLE
    AS $$
  SELECT * FROM "goakt".lease_exchanges WHERE process = wanted ORDER BY serial DESC LIMIT 1
$$;



CREATE SEQUENCE goakt.messages_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;



ALTER SEQUENCE goakt.messages_number_seq OWNED BY goakt.messages.number;



CREATE FUNCTION goakt.last_number_of_older_transactions() RETURNS bigint
    LANGUAGE sql
    RETURN CASE WHEN (pg_current_xact_id_if_assigned() IS NULL) THEN pg_sequence_last_value('goakt.messages_number_seq'::regclass) ELSE NULL::bigint END;



CREATE FUNCTION goakt.list_actors(caller text[], prefix text, after_id text, max_rows bigint) RETURNS TABLE(id text, version bigint, size integer, type text, state bytea)
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_custom_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor.id, actor.version, length(actor.state), actor.type, ''::bytea FROM actors actor
  WHERE starts_with(actor.id, prefix) AND actor.id > after_id AND actor.type <> ''
  ORDER BY actor.id LIMIT max_rows;
END $$;



CREATE FUNCTION goakt.list_empty_rows(caller text[], after_id text, max_rows bigint) RETURNS TABLE(id text, token uuid, version bigint, created bigint, age_in_seconds bigint)
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_custom_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET lock_timeout TO '500'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor.id, actor.token, actor.version, actor.created,
    extract(epoch FROM now())::bigint - actor.created / 1000000
  FROM actors actor WHERE actor.type = '' AND actor.id > after_id ORDER BY actor.id LIMIT max_rows;
END $$;



CREATE FUNCTION goakt.list_events(caller text[], ranges goakt.event_range[], max_events bigint, max_bytes bigint) RETURNS TABLE(place bigint, id text, type text, body bytea, at timestamp with time zone, number bigint, tag bigint)
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET enable_seqscan TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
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
END $$;



CREATE FUNCTION goakt.list_failures(caller text[], actor text) RETURNS TABLE(encoded bytea, first_time timestamp with time zone, last_time timestamp with time zone, total bigint)
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT failure, first_at, last_at, occurrences
  FROM (SELECT failure, first_at, last_at, occurrences FROM failures WHERE id = actor OFFSET 0) of_actor ORDER BY last_at;
END $$;



CREATE FUNCTION goakt.list_last_replies(caller text[], actor text, max_rows bigint, max_bytes bigint) RETURNS SETOF bytea
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT latest.body FROM (
    SELECT id, body, expires FROM replies
    WHERE hashtextextended(id, 0) = hashtextextended(actor, 0) AND expires > now()
    ORDER BY expires DESC LIMIT max_rows) latest
  WHERE latest.id = actor AND length(latest.body) <= max_bytes ORDER BY latest.expires DESC;
END $$;



CREATE FUNCTION goakt.list_messages(caller text[], wanted goakt.message_query, last_id text, max_examined bigint, max_bytes bigint) RETURNS TABLE(number bigint, kind goakt.message_kind, name text, body bytea, schedule text, attempts integer, id text, due timestamp with time zone, error text, dead boolean, ends_scan boolean)
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_custom_plan'
    SET enable_sort TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET enable_seqscan TO 'off'
    AS $$
#variable_conflict use_column
DECLARE
  are_few bool := false;
  candidates refcursor;
  examined bigint := 0;
  returned bigint := 0;
  bytes bigint := 0;
BEGIN
  PERFORM guard(caller);
  IF wanted.only_failed OR wanted.only_dead_letters THEN
    SELECT count(*) < max_examined INTO are_few FROM (SELECT FROM failed_messages(wanted) LIMIT max_examined) failed;
  END IF;
  IF are_few THEN
    -- OFFSET keeps the planner from using another index for the conditions and the order.
    OPEN candidates FOR SELECT number, kind, name, body, schedule, attempts, id, due, error, dead
    FROM (SELECT * FROM failed_messages(wanted) OFFSET 0) failed WHERE is_in_range(wanted, last_id, id, kind, name, number)
    ORDER BY id, CASE WHEN wanted.only_reminders THEN kind END, CASE WHEN wanted.only_reminders THEN name END, number;
  ELSE
    OPEN candidates FOR SELECT number, kind, name, body, schedule, attempts, id, due, error, dead FROM queued_messages
    WHERE is_in_range(wanted, last_id, id, kind, name, number)
      AND (wanted.only_reminders OR NOT wanted.only_dead_letters OR dead)
    ORDER BY id, CASE WHEN wanted.only_reminders THEN kind END, CASE WHEN wanted.only_reminders THEN name END,
      CASE WHEN NOT wanted.only_reminders THEN number END
    LIMIT max_examined;
  END IF;
  LOOP
    FETCH candidates INTO number, kind, name, body, schedule, attempts, id, due, error, dead;
    EXIT WHEN NOT FOUND;
    examined := examined + 1;
    CONTINUE WHEN examined < max_examined AND (wanted.only_failed AND attempts = 0 OR wanted.only_dead_letters AND NOT dead
      OR wanted.only_sent AND kind <> 'message');
    returned := returned + 1;
    IF returned > wanted.most THEN RETURN; END IF;
    bytes := bytes + coalesce(length(body), 0);
    ends_scan := examined = max_examined OR bytes >= max_bytes;
    RETURN NEXT;
    IF ends_scan OR returned = wanted.most THEN RETURN; END IF;
  END LOOP;
END $$;



CREATE FUNCTION goakt.list_replicas(caller text[]) RETURNS TABLE(synchronous_standbys text, replica text, is_synchronous boolean, lag_ms bigint)
    LANGUAGE plpgsql
    SET enable_seqscan TO 'on'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT names, application_name, sync_state IN ('sync', 'quorum'),
    -- An idle replica reports no lag.
    CASE WHEN state IS NOT NULL THEN coalesce(extract(epoch FROM replay_lag) * 1000, 0)::bigint END
  FROM current_setting('synchronous_standby_names') AS names
    LEFT JOIN pg_stat_replication ON state IS DISTINCT FROM 'backup'
  ORDER BY application_name LIMIT 16;
END $$;



CREATE FUNCTION goakt.list_stale(caller text[], wanted goakt.stale_query, fields text[]) RETURNS TABLE(id text, created bigint, state_version bigint, type text, state bytea)
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET enable_seqscan TO 'off'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET lock_timeout TO '500'
    AS $$
#variable_conflict use_column
DECLARE
  after_name text := substr(wanted.after_id, strpos(wanted.after_id, '/') + 1);
  bytes bigint := 0;
BEGIN
  PERFORM guard(caller);
  FOR id, created, state_version, type, state IN
    SELECT stale.* FROM stale_stamps(wanted.kind, fields, wanted.is_exact), LATERAL (
      SELECT id, created, state_version, type, state FROM actors
        WHERE split_part(id, '/', 1) = wanted.kind AND stamp = stale_stamp AND type <> ''
          AND substr(id, strpos(id, '/') + 1) >= after_name AND id <> wanted.after_id
        ORDER BY substr(id, strpos(id, '/') + 1) LIMIT wanted.max_rows) stale
    ORDER BY id LIMIT wanted.max_rows
  LOOP
    RETURN NEXT;
    bytes := bytes + length(state);
    EXIT WHEN bytes >= wanted.max_bytes;
  END LOOP;
END $$;



CREATE FUNCTION goakt.list_stored(caller text[], own_cluster text, after_name text, most bigint, live text[]) RETURNS TABLE(name text, token bigint, owner text, record bytea)
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET enable_seqscan TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT kept.name, kept.token, kept.owner, kept.record FROM stored_actors kept
  WHERE kept.cluster = own_cluster AND kept.name > after_name AND kept.owner <> ALL (live) ORDER BY kept.name LIMIT most;
END $$;



CREATE FUNCTION goakt.lock_lease(changes boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  IF changes THEN
    PERFORM pg_advisory_xact_lock(hashtext('goakt.lease'), hashtext('"goakt"'));
  ELSE
    PERFORM pg_advisory_xact_lock_shared(hashtext('goakt.lease'), hashtext('"goakt"'));
  END IF;
END $$;



CREATE FUNCTION goakt.lock_row(actor text, waits boolean) RETURNS boolean
    LANGUAGE plpgsql
    AS $$ BEGIN
  IF waits THEN
    PERFORM FROM actors WHERE id = actor FOR NO KEY UPDATE;
    RETURN true;
  END IF;
  PERFORM FROM actors WHERE id = actor FOR NO KEY UPDATE SKIP LOCKED;
  RETURN FOUND OR NOT EXISTS (SELECT FROM actors WHERE id = actor);
END $$;



CREATE FUNCTION goakt.look_up(caller text[], ids text[], keys text[], max_bytes bigint) RETURNS SETOF bytea
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
DECLARE
  reply bytea;
  bytes bigint := 0;
BEGIN
  PERFORM guard(caller);
  FOR reply IN
    SELECT (SELECT CASE WHEN expires > now() THEN body END FROM replies WHERE id = wanted.id AND key = wanted.key)
    FROM unnest(ids, keys) WITH ORDINALITY wanted (id, key, place) ORDER BY place
  LOOP
    RETURN NEXT reply;
    bytes := bytes + coalesce(length(reply), 0);
    EXIT WHEN bytes >= max_bytes;
  END LOOP;
END $$;



CREATE FUNCTION goakt.mark_commit(caller text[]) RETURNS goakt.mark
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    AS $$ BEGIN
  PERFORM guard(caller);
  RETURN raise_mark(caller[4]::bigint, 1);
END $$;



CREATE FUNCTION goakt.marks_of(wanted bigint) RETURNS SETOF goakt.mark
    LANGUAGE sql STABLE
    AS $$
  SELECT live.* FROM generate_series(0,
      (SELECT slot FROM "goakt".marks WHERE server = wanted ORDER BY slot DESC LIMIT 1)) slots (one),
    LATERAL (SELECT server, slot, commits, at FROM "goakt".marks WHERE server = wanted AND slot BETWEEN one AND one
      ORDER BY slot DESC LIMIT 1) live
$$;



CREATE FUNCTION goakt.move_fronts(actor text, saved_version bigint, former goakt.queue_fronts, earliest timestamp with time zone, last_removed_wake_up bigint, drawn bigint) RETURNS goakt.queue_fronts
    LANGUAGE plpgsql
    AS $$
DECLARE
  moved queue_fronts := former;
BEGIN
  IF is_ahead_of(former, drawn) THEN
    PERFORM forget_fronts(actor);
    RETURN or_beginning(NULL);
  END IF;
  IF saved_version < former.version + 8 AND earliest >= former.due THEN RETURN former; END IF;
  moved.version := saved_version;
  moved.wake_up := coalesce(last_removed_wake_up + 1, former.wake_up);
  moved.due := least(earliest,
    (SELECT place FROM head_of_queue(actor, 'reminders', former, now(), 1)),
    (SELECT place FROM head_of_queue(actor, 'retries', former, now(), 1)));

  -- Senders do not commit in the order of their numbers. The front passes a number only when all
  -- transactions that could have it have ended. So it takes two moves: one notes the last number drawn
  -- and its own id, and a later one passes that number if no sender with a lower id is running. An id in
  -- the future is from before a restore.
  IF former.drawn IS NULL OR former.drawn_before > pg_current_xact_id() OR NOT has_sender_before(former.drawn_before) THEN
    moved.sent := least(coalesce(former.drawn + 1, former.sent),
      (SELECT number FROM head_of_queue(actor, 'sent', former, now(), 1)));
    moved.drawn := drawn;
    moved.drawn_before := pg_current_xact_id();
  END IF;
  UPDATE actors SET fronts = moved WHERE ctid = (SELECT address FROM row_of(actor));
  RETURN moved;
END $$;



CREATE FUNCTION goakt.move_horizon(actor text, new_number bigint, new_tag bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  horizon horizons := horizon_of(actor);
BEGIN
  DELETE FROM horizons WHERE id = actor AND number = horizon.number;
  INSERT INTO horizons (id, number, tag) VALUES (actor, new_number, new_tag);
END $$;



CREATE FUNCTION goakt.note_exchange(own goakt.lease_node, renews boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  INSERT INTO lease_nodes AS node (process, name, address, datacenter, cluster) VALUES (own.*)
  ON CONFLICT (process) DO UPDATE
    SET name = own.name, address = own.address, datacenter = own.datacenter, cluster = own.cluster
    WHERE (node.name, node.address, node.datacenter, node.cluster) <> (own.name, own.address, own.datacenter, own.cluster);
  UPDATE lease_exchanges SET serial = serial + 1, seen_at = now(), renewals = renewals + renews::int,
    renewed_at = CASE WHEN renews THEN now() ELSE renewed_at END
  WHERE process = own.process AND serial = (SELECT serial FROM last_exchange(own.process));
  IF NOT FOUND THEN
    INSERT INTO lease_exchanges (process, serial, seen_at, renewals, renewed_at)
    VALUES (own.process, 1, now(), renews::int, CASE WHEN renews THEN now() END);
  END IF;
END $$;



CREATE FUNCTION goakt.oldest_snapshot(caller text[]) RETURNS TABLE(holder text, horizon bigint, transactions bigint)
    LANGUAGE plpgsql
    SET enable_seqscan TO 'on'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET lock_timeout TO '500'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY WITH sessions AS (
    SELECT datname, backend_xid, backend_xmin,
      format('the session %s (%s)', pid, concat_ws(', ', 'user ' || usename, nullif(application_name, ''))) AS title
    FROM pg_stat_activity
    -- Vacuum ignores the snapshots of other vacuums.
    WHERE pid <> pg_backend_pid() AND usename IS NOT NULL AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
  ), holders (title, held, has_written) AS (
    SELECT title, backend_xid, true FROM sessions
    -- The session that serves a standby has no database.
    UNION ALL SELECT title, backend_xmin, false FROM sessions WHERE datname = current_database() OR datname IS NULL
    UNION ALL SELECT format('the prepared transaction %L', gid), transaction, true FROM pg_prepared_xacts
    UNION ALL SELECT format('the replication slot %s', slot_name), xmin, false FROM pg_replication_slots
  )
  SELECT title, held::text::bigint, greatest(age(held), 0)::bigint FROM holders
  WHERE held IS NOT NULL ORDER BY age(held) DESC, has_written DESC, title LIMIT 1;
END $$;



CREATE FUNCTION goakt.or_beginning(fronts goakt.queue_fronts) RETURNS goakt.queue_fronts
    LANGUAGE sql IMMUTABLE
    RETURN COALESCE(fronts, '(0,0,-infinity,0,,)'::goakt.queue_fronts);



CREATE FUNCTION goakt.outlook_of(actor text, fronts goakt.queue_fronts) RETURNS TABLE(has_due boolean, next_reminder timestamp with time zone, next_retry timestamp with time zone, has_postponed boolean)
    LANGUAGE sql STABLE
    AS $$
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
$$;



CREATE FUNCTION goakt.own_row(actor text, front timestamp with time zone, of_kind goakt.message_kind, of_name text, later timestamp with time zone) RETURNS TABLE(address tid, number bigint, can_wait boolean)
    LANGUAGE sql STABLE
    AS $$
  SELECT address, number, attempts = 0 AND due > now() AND due <= later FROM queued_messages
  WHERE id = actor AND kind = of_kind AND name = of_name AND place >= least(front, now())
  ORDER BY place DESC LIMIT 1
$$;



CREATE FUNCTION goakt.own_rows(actor text, fronts goakt.queue_fronts, first_kind goakt.message_kind, last_kind goakt.message_kind, most bigint) RETURNS SETOF goakt.queued_messages
    LANGUAGE sql STABLE
    AS $$
  SELECT * FROM queued_messages
  WHERE id = actor AND name IS NOT NULL AND kind BETWEEN first_kind AND last_kind AND place >= least(fronts.due, now())
  ORDER BY kind, name LIMIT most
$$;



CREATE FUNCTION goakt.place_at(host text) RETURNS text
    LANGUAGE sql STABLE
    RETURN format('%s/%s (schema %s)'::text, host, current_database(), btrim('"goakt"'::text, '"'::text));



CREATE FUNCTION goakt.poll(caller text[], kept_bookmark text, kinds text[], most bigint, lease_ms bigint, rules goakt.cleanup) RETURNS TABLE(actor text, is_repeated boolean, next_bookmark text)
    LANGUAGE plpgsql
    SET "DateStyle" TO 'iso'
    SET search_path TO 'goakt', 'pg_temp'
    SET lock_timeout TO '250'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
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
END $$;



CREATE TABLE goakt.feed (
    last_position bigint NOT NULL,
    first_serial bigint NOT NULL,
    last_serial bigint NOT NULL
);



CREATE FUNCTION goakt.position_in_run(run goakt.feed, event_serial bigint) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    RETURN ((run).last_position - ((run).last_serial - event_serial));



CREATE FUNCTION goakt.positions_in(scope goakt.index_scope, steps bigint) RETURNS SETOF goakt.index_position
    LANGUAGE sql STABLE
    AS $$
  (SELECT value, id FROM index_entries
    WHERE NOT scope.is_descending AND kind = scope.kind AND field = scope.field
      AND (value, id) > (scope.lower_value, scope.lower_id) AND (value, id) < (scope.upper_value, scope.upper_id)
    ORDER BY value, id LIMIT steps)
  UNION ALL
  (SELECT value, id FROM index_entries
    WHERE scope.is_descending AND kind = scope.kind AND field = scope.field
      AND (value, id) > (scope.lower_value, scope.lower_id) AND (value, id) < (scope.upper_value, scope.upper_id)
    ORDER BY value DESC, id DESC LIMIT steps)
$$;



CREATE FUNCTION goakt.postpone_reminders(wanted goakt.set_row[]) RETURNS goakt.set_row[]
    LANGUAGE plpgsql
    AS $$
DECLARE
  postponed int;
BEGIN
  FOR postponed IN
    UPDATE messages SET postponed_to = one.due, body = (content).body, schedule = nullif((content).schedule, ''),
      time_to_live_ms = (content).time_to_live_ms, ended_at = (content).ended_at, waits_until = (content).waits_until
    FROM unnest(wanted) WITH ORDINALITY one
    WHERE (content).replaces
      AND ctid = (SELECT address FROM own_row(one.id, front, (content).kind, (content).name, one.due) WHERE can_wait)
    RETURNING ordinality
  LOOP
    wanted[postponed] := NULL;
  END LOOP;
  RETURN array_remove(wanted, NULL);
END $$;



CREATE FUNCTION goakt.precedes_all_writers(committed xid8) RETURNS boolean
    LANGUAGE sql STABLE
    RETURN ((committed < pg_snapshot_xmin(pg_current_snapshot())) OR (committed >= pg_snapshot_xmax(pg_current_snapshot())));



CREATE FUNCTION goakt.prefetches(caller text[], receivers text[]) RETURNS TABLE(receiver text, token uuid, number bigint, body bytea)
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor, stored.token, due.number, due.body
  FROM unnest(receivers) actor LEFT JOIN LATERAL row_of(actor) stored ON true,
    LATERAL first_due(actor, or_beginning(stored.fronts)) due
  WHERE due.is_lone AND due.kind = 'message';
END $$;



CREATE FUNCTION goakt.projection_positions(caller text[]) RETURNS SETOF goakt.listed_message
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    AS $$
DECLARE
  grain_kind text := chr(127) || 'g';  -- behind all kinds; see values.h
  stored listed_message;
  ascending listed_message[];
BEGIN
  PERFORM guard(caller);
  LOOP
    SELECT number, kind, name, body, schedule, attempts, id, due, error, dead INTO stored FROM queued_messages
    WHERE kind = 'position' AND id LIKE '%/main' AND split_part(id, '/', 1) < grain_kind
    ORDER BY split_part(id, '/', 1) DESC LIMIT 1;
    EXIT WHEN NOT FOUND;
    grain_kind := split_part(stored.id, '/', 1);
    ascending := stored || ascending;
  END LOOP;
  RETURN QUERY SELECT * FROM unnest(ascending);
END $$;



CREATE FUNCTION goakt.publish_events(max_events bigint DEFAULT 20000) RETURNS void
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.query_index(caller text[], scope goakt.index_scope, equalities goakt.index_equality[], output text, limits goakt.query_limits) RETURNS TABLE(value bytea, id text, version bigint, type text, state bytea, total bigint, incomplete_stamp text)
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    AS $$
#variable_conflict use_column
DECLARE
  fields text[] := array_remove(ARRAY[scope.field], '');
BEGIN
  PERFORM guard(caller);
  FOR place IN 1..cardinality(equalities) LOOP
    fields := fields || equalities[place].field;
  END LOOP;
  SELECT stale_stamp INTO incomplete_stamp FROM stale_stamps(scope.kind, fields, is_exact => false) LIMIT 1;
  IF FOUND THEN
    RETURN NEXT;
  ELSIF output = 'count' THEN
    limits.max_rows := NULL;
    SELECT count(*) INTO total FROM find_matches(scope, equalities, limits);
    RETURN NEXT;
  ELSIF output = 'ids' THEN
    RETURN QUERY SELECT value, id, 0::bigint, NULL::text, NULL::bytea, NULL::bigint, NULL::text
      FROM find_matches(scope, equalities, limits);
  ELSE
    RETURN QUERY SELECT value, id, CASE WHEN fits THEN version END, type, CASE WHEN fits THEN state END,
        NULL::bigint, NULL::text
      FROM (
        SELECT *, sum(length(state)) OVER (ROWS UNBOUNDED PRECEDING) - length(state) < limits.max_bytes AS fits
          FROM find_matches(scope, equalities, limits) matched,
            LATERAL (SELECT version, type, state FROM actors WHERE id = matched.id OFFSET 0) actor) page;
  END IF;
END $$;



CREATE FUNCTION goakt.queues_of(actor text, stored goakt.queue_fronts) RETURNS TABLE(fronts goakt.queue_fronts, may_have_messages boolean)
    LANGUAGE sql STABLE
    AS $$
  SELECT or_beginning(stored),
    stored.version > 0 IS TRUE OR (SELECT number FROM messages WHERE id = actor ORDER BY number DESC LIMIT 1) IS NOT NULL
  OFFSET 0
$$;



CREATE FUNCTION goakt.raise_mark(own_server bigint, step integer) RETURNS goakt.mark
    LANGUAGE plpgsql
    AS $$
DECLARE
  free int := 0;
  raised mark;
BEGIN
  WHILE NOT pg_try_advisory_xact_lock('marks'::regclass::int, free) LOOP
    free := free + 1;
  END LOOP;
  UPDATE marks SET commits = commits + step, at = CASE WHEN step > 0 THEN now() ELSE at END
  WHERE ctid = (SELECT ctid FROM marks WHERE server = own_server AND slot BETWEEN free AND free
    ORDER BY slot DESC LIMIT 1)  -- see row_of
  RETURNING server, slot, commits, at INTO raised;
  IF NOT FOUND THEN
    INSERT INTO marks (server, slot, commits, at) VALUES (own_server, free, step, CASE WHEN step > 0 THEN now() END)
    RETURNING server, slot, commits, at INTO raised;
  END IF;
  RETURN raised;
END $$;



CREATE FUNCTION goakt.read_actors(caller text[], ids text[], most_keys bigint, most_reminders bigint, most_others bigint, most_waiting bigint, most_bytes bigint) RETURNS SETOF goakt.loaded_part
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
DECLARE
  row_overhead CONSTANT int := 64;
  bytes bigint := 0;
  one record;
  one_key text;
  queued queued_actor[];
BEGIN
  PERFORM guard(caller);
  -- Lateral joins can only be nested loops, which keep the order.
  FOR one IN
    SELECT wanted.*, type, state, version, created, queues.*, ARRAY(SELECT * FROM some_keys(id, most_keys)) AS keys
    FROM unnest(ids) WITH ORDINALITY wanted (id, rank) LEFT JOIN LATERAL row_of(id) stored ON true,
      LATERAL queues_of(id, stored.fronts) queues
  LOOP
    RETURN NEXT ('state', one.type, one.state, one.version, one.created, NULL, NULL, one.may_have_messages,
      NULL, NULL, NULL)::loaded_part;
    bytes := bytes + coalesce(length(one.state), 0);
    FOREACH one_key IN ARRAY one.keys LOOP
      RETURN NEXT ('key', one_key, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL)::loaded_part;
      bytes := bytes + row_overhead + length(one_key);
    END LOOP;
    IF one.may_have_messages THEN queued := array_append(queued, (one.rank, one.id, one.fronts)::queued_actor); END IF;
    EXIT WHEN bytes >= most_bytes;
  END LOOP;
  IF queued IS NOT NULL THEN
    RETURN QUERY SELECT * FROM read_queues(queued, most_reminders, most_others, most_waiting, most_bytes);
  END IF;
END $$;



CREATE FUNCTION goakt.read_catalog(caller text[]) RETURNS bytea
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  RETURN coalesce((SELECT document FROM type_catalog WHERE is_only_row), '');
END $$;



CREATE FUNCTION goakt.read_feed(after_position bigint, max_events bigint) RETURNS TABLE(place bigint, id text, type text, body bytea, at timestamp with time zone, number bigint, tag bigint)
    LANGUAGE plpgsql STABLE
    AS $$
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
END $$;



CREATE FUNCTION goakt.read_history(caller text[], host text) RETURNS TABLE(server bigint, slot integer, commits bigint, at timestamp with time zone, own_server bigint, generation bigint, latest bigint, place text, served_at text, store bigint, is_superseded boolean, is_served boolean)
    LANGUAGE plpgsql STABLE
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    AS $$
BEGIN
  PERFORM guard(caller);
  SELECT server_id(tableoid, meta.generation), meta.generation, hashtextextended(meta.store::text, 0),
    datacenter <> '' AND cluster = 0, serving_nodes() IS NOT NULL
  INTO own_server, generation, store, is_superseded, is_served FROM meta;
  SELECT marks.server INTO latest FROM marks WHERE marks.commits > 0 ORDER BY number DESC LIMIT 1;
  place := place_at(host);
  SELECT CASE WHEN NOT bool_or(known.place = place_at(host) OR known.server = own_server) THEN min(known.place) END
  INTO served_at FROM places known;
  RETURN NEXT;
  FOR server, slot, commits, at IN
    WITH RECURSIVE servers (one) AS (  -- one step in the index for each, as in marks_of
      SELECT max(marks.server) FROM marks
      UNION ALL SELECT (SELECT max(marks.server) FROM marks WHERE marks.server < one) FROM servers WHERE one IS NOT NULL)
    SELECT found.* FROM servers, marks_of(one) found
    UNION ALL SELECT forgiven.server, NULL, NULL, NULL FROM forgiven_servers forgiven
  LOOP
    RETURN NEXT;
  END LOOP;
END $$;



CREATE FUNCTION goakt.read_marks(caller text[]) RETURNS SETOF goakt.mark
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT * FROM marks_of(caller[4]::bigint);
END $$;



CREATE FUNCTION goakt.read_queues(actors goakt.queued_actor[], most_reminders bigint, most_others bigint, most_waiting bigint, most_bytes bigint) RETURNS SETOF goakt.loaded_part
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  row_overhead CONSTANT int := 64;
  loaded loaded_part;
  begun int := 0;
  waiting bigint;
BEGIN
  FOR loaded IN
    SELECT parts.* FROM unnest(actors) actor, LATERAL (
      SELECT 'queues', NULL::text, NULL::bytea, actor.rank, NULL::bigint, NULL::text, NULL::timestamptz, NULL::bool,
        NULL::message_kind, NULL::timestamptz, NULL::timestamptz
      UNION ALL
      SELECT CASE WHEN is_lone THEN 'lone' ELSE 'due' END, name, CASE WHEN is_lone THEN body END, number, NULL, schedule,
        NULL, NULL, kind, NULL, NULL
      FROM first_due(actor.id, actor.fronts)
      UNION ALL
      SELECT 'own', name, CASE WHEN kind = 'position' THEN body END, time_to_live_ms, NULL, schedule, due, dead,
        kind, ended_at, waits_until
      FROM (SELECT * FROM own_rows(actor.id, actor.fronts, 'expiry', 'activity', most_others)
        UNION ALL SELECT * FROM own_rows(actor.id, actor.fronts, 'reminder', 'reminder', most_reminders)) own) parts
  LOOP
    IF loaded.part = 'queues' THEN
      EXIT WHEN most_bytes <= 0;
      begun := begun + 1;
    END IF;
    RETURN NEXT loaded;
    most_bytes := most_bytes - row_overhead - coalesce(length(loaded.name), 0) - coalesce(length(loaded.data), 0)
      - coalesce(length(loaded.schedule), 0);

    -- An expiry waits for the work that is owed to the state. This is Expiry::is_due() of expiry.h.
    IF loaded.kind = 'expiry' AND (loaded.due <= now() OR loaded.waits_until IS NOT NULL) THEN
      RETURN QUERY SELECT 'waiting', name, NULL::bytea, number, NULL::bigint, NULL, due, attempts > 0,
        kind, NULL::timestamptz, NULL::timestamptz
      FROM queued_messages WHERE id = (actors[begun]).id AND NOT dead ORDER BY number LIMIT most_waiting;
      GET DIAGNOSTICS waiting = ROW_COUNT;
      most_bytes := most_bytes - waiting * row_overhead;
    END IF;
  END LOOP;
END $$;



CREATE FUNCTION goakt.read_records(caller text[], owner text, known_position bigint, known_tag bigint) RETURNS TABLE(last_position bigint, last_tag bigint, is_whole boolean, kind text, key text, value bytea, lineage bytea)
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    AS $$
DECLARE
  unread bigint;
BEGIN
  PERFORM guard(caller);
  SELECT batch.position, batch.tag INTO last_position, last_tag FROM record_batches batch
  WHERE batch.cluster = owner ORDER BY batch.position DESC LIMIT 1;
  is_whole := NOT EXISTS (
    SELECT FROM record_batches batch WHERE batch.cluster = owner AND batch.position = known_position AND batch.tag = known_tag);
  unread := CASE WHEN is_whole THEN 0 ELSE known_position + 1 END;
  RETURN NEXT;
  RETURN QUERY SELECT NULL::bigint, NULL::bigint, NULL::bool, one.kind, one.key, one.value, one.lineage FROM records one
  WHERE one.cluster = owner AND one.position >= unread ORDER BY one.position;
END $$;



CREATE FUNCTION goakt.read_stored(caller text[], own_cluster text, names text[]) RETURNS TABLE(name text, token bigint, owner text, record bytea, children bytea, state bytea)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT found.* FROM unnest(names) wanted (one), LATERAL (
    SELECT kept.name, kept.token, kept.owner, kept.record, kept.children, kept.state FROM stored_actors kept
    WHERE kept.cluster = own_cluster AND kept.name = wanted.one LIMIT 1) found;
END $$;



CREATE FUNCTION goakt.reassign_store(caller text[], new_system text) RETURNS void
    LANGUAGE plpgsql
    SET lock_timeout TO '5s'
    SET jit TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET row_security TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  PERFORM lock_lease(true);
  UPDATE meta SET system = new_system, epoch = epoch + 1, cluster = 0, arbiter = 0, members = '{}', tickets = '{}'
  WHERE system <> new_system;
  IF FOUND THEN PERFORM forget_nodes(NULL, 'infinity'); END IF;
  UPDATE meta SET datacenter = '', epoch = epoch + 1 WHERE datacenter <> '' AND serving_nodes() IS NULL;
END $$;



CREATE FUNCTION goakt.record_visit(caller text[], hosts text[]) RETURNS goakt.mark
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET enable_bitmapscan TO 'off'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
DECLARE
  own_server bigint := caller[4];
BEGIN
  PERFORM guard(caller);
  PERFORM pg_advisory_xact_lock('places'::regclass::int, 0);
  DELETE FROM places WHERE server <> own_server;
  INSERT INTO places (place, server) SELECT place_at(host), own_server FROM unnest(hosts) host ON CONFLICT DO NOTHING;
  RETURN raise_mark(own_server, 0);
END $$;



CREATE FUNCTION goakt.refuse(actor text, row_created bigint, seen_version bigint) RETURNS text
    LANGUAGE plpgsql
    AS $$ BEGIN
  IF coalesce(
    (SELECT version >= seen_version FROM actors WHERE id = actor AND created = row_created),
    seen_version <= 0
      OR EXISTS (SELECT FROM tombstones WHERE id = actor AND created = row_created)
      OR row_created <= coalesce((SELECT created FROM expired_tombstones ORDER BY created DESC LIMIT 1), 0))
  THEN
    RETURN 'fenced';
  END IF;
  INSERT INTO losses (id, version, at) VALUES (actor, seen_version, now()) ON CONFLICT DO NOTHING;
  RETURN 'lost';
END $$;



CREATE FUNCTION goakt.reindex(caller text[], states goakt.reindexed_state[], entries goakt.index_entry[]) RETURNS bigint
    LANGUAGE plpgsql
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
DECLARE
  computed reindexed_state;
  is_unchanged bool;
  written text[] := '{}';
BEGIN
  PERFORM guard(caller);
  FOREACH computed IN ARRAY states LOOP
    SELECT created = computed.created AND state_version = computed.state_version AND type <> '' INTO is_unchanged
      FROM actors WHERE id = computed.id FOR NO KEY UPDATE SKIP LOCKED;
    IF is_unchanged THEN
      UPDATE actors SET stamp = computed.stamp, digest = computed.digest WHERE id = computed.id;
      written := written || computed.id;
    END IF;
  END LOOP;
  PERFORM write_entries(written, entries);
  RETURN cardinality(written);
END $$;



CREATE FUNCTION goakt.release_row(actor text, tombstone_ms bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  removed record;
BEGIN
  DELETE FROM actors WHERE ctid = (SELECT address FROM row_of(actor)) AND type = ''
  RETURNING created, version INTO removed;
  IF removed.version > 1 THEN
    INSERT INTO tombstones (id, created, expires) VALUES (actor, removed.created, after(tombstone_ms))
    ON CONFLICT DO NOTHING;
  END IF;
END $$;



CREATE FUNCTION goakt.remove_failures(actor text, kept bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  places tid[];
BEGIN
  SELECT array_agg(ctid ORDER BY last_at DESC) INTO places FROM failures WHERE id = actor;
  IF coalesce(cardinality(places), 0) <= kept THEN RETURN; END IF;
  DELETE FROM failures WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM failures WHERE ctid = ANY (places[kept + 1:]) FOR UPDATE SKIP LOCKED));
END $$;



CREATE FUNCTION goakt.remove_messages(keys goakt.message_key[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  removed bigint;
  key message_key;
BEGIN
  IF cardinality(keys) > 2 THEN
    DELETE FROM messages WHERE ctid = ANY (ARRAY(
      SELECT (SELECT ctid FROM messages WHERE id = wanted.id AND number = wanted.number) FROM unnest(keys) wanted));
    GET DIAGNOSTICS removed = ROW_COUNT;
    -- Otherwise a row may have another address, because a poll has just requeued it.
    IF removed = cardinality(keys) THEN RETURN; END IF;
  END IF;
  FOREACH key IN ARRAY keys LOOP
    DELETE FROM messages WHERE id = key.id AND number = key.number;
  END LOOP;
END $$;



CREATE FUNCTION goakt.remove_wake_ups(ids text[], OUT actors goakt.waking_actor[]) RETURNS goakt.waking_actor[]
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.replace_catalog(caller text[], expected bytea, replacement bytea) RETURNS boolean
    LANGUAGE plpgsql
    SET lock_timeout TO '500'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$ BEGIN
  PERFORM guard(caller);
  INSERT INTO type_catalog (document) VALUES (replacement)
    ON CONFLICT (is_only_row) DO UPDATE SET document = replacement WHERE type_catalog.document = expected;
  RETURN FOUND;
END $$;



CREATE FUNCTION goakt.requeue_postponed(actor text, fronts goakt.queue_fronts) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  UPDATE messages SET due = postponed_to, postponed_to = NULL WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM messages
    WHERE ctid = ANY (ARRAY(SELECT address FROM head_of_queue(actor, 'reminders', fronts, now(), 256) WHERE due > place))
    FOR UPDATE SKIP LOCKED));
END $$;



CREATE FUNCTION goakt.retry_unchanged_message(caller text[], actor text, message bigint, listed_body bytea, was_dead boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET row_security TO 'off'
    SET jit TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  -- The new place may be before the front. The lock keeps saves from passing it until it is visible.
  -- If the actor has no row to lock, one that exists only within this transaction makes its load wait.
  INSERT INTO actors (id) VALUES (actor) ON CONFLICT (id) DO UPDATE SET fronts = NULL;
  DELETE FROM actors WHERE id = actor AND token IS NULL AND type = '';
  UPDATE messages SET due = now(), postponed_to = NULL, dead = false
  WHERE id = actor AND number = message AND coalesce(body, '') = listed_body AND dead = was_dead;
  IF NOT FOUND THEN RETURN false; END IF;
  INSERT INTO wake_ups (id, kind, at) VALUES (actor, wake_up_kind(actor), now());
  RETURN true;
END $$;



CREATE FUNCTION goakt.row_of(actor text) RETURNS TABLE(address tid, token uuid, created bigint, version bigint, type text, state bytea, fronts goakt.queue_fronts)
    LANGUAGE sql STABLE
    AS $$
  SELECT ctid, token, created, version, type, state, fronts FROM actors
  WHERE id BETWEEN actor AND actor ORDER BY id DESC LIMIT 1
$$;



CREATE FUNCTION goakt.sample_percentage(relation regclass) RETURNS double precision
    LANGUAGE sql
    RETURN (((100 * 1000))::double precision / GREATEST((1000)::double precision, ((pg_relation_size(relation))::double precision / (current_setting('block_size'::text))::double precision)));



CREATE FUNCTION goakt.save(caller text[], saves goakt.actor_save[], entries goakt.index_entry[], may_wait boolean DEFAULT false, raises_mark boolean DEFAULT false) RETURNS TABLE(verdict text, server bigint, slot integer, commits bigint, at timestamp with time zone)
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET lock_timeout TO '500'
    SET row_security TO 'off'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
DECLARE
  verdicts text[];
  raised mark;
BEGIN
  PERFORM guard(caller);
  verdicts := apply_saves(saves, entries, may_wait);
  IF raises_mark THEN
    raised := raise_mark(caller[4]::bigint, 1);
    server := raised.server; slot := raised.slot; commits := raised.commits; at := raised.at;
  END IF;
  FOREACH verdict IN ARRAY verdicts LOOP
    RETURN NEXT;
  END LOOP;
END $$;



CREATE FUNCTION goakt.save_each(caller text[], saves goakt.actor_save[], entries goakt.index_entry[], may_wait boolean DEFAULT false, raises_mark boolean DEFAULT false) RETURNS TABLE(verdict text, server bigint, slot integer, commits bigint, at timestamp with time zone)
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    AS $$
DECLARE
  request actor_save;
  verdicts text[] := '{}';
  raised mark;
BEGIN
  PERFORM guard(caller);
  SET LOCAL lock_timeout = '1ms';
  FOREACH request IN ARRAY saves LOOP
    BEGIN
      verdicts := verdicts || apply_saves(ARRAY[request], entries, may_wait);
    EXCEPTION WHEN lock_not_available THEN
      verdicts := array_append(verdicts, 'locked');
    END;
  END LOOP;
  IF raises_mark THEN raised := raise_mark(caller[4]::bigint, 1); END IF;
  RETURN QUERY SELECT unnest(verdicts), raised.server, raised.slot, raised.commits, raised.at;
END $$;



CREATE FUNCTION goakt.send_messages(sends goakt.new_message[]) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  INSERT INTO messages (id, body, due) SELECT receiver, body, now() FROM unnest(sends);
  INSERT INTO wake_ups (id, kind, at, was_taken)
  SELECT receiver, wake_up_kind(receiver), after(min(lease_ms)), max(lease_ms) > 0
  FROM unnest(sends) GROUP BY receiver;
END $$;



CREATE FUNCTION goakt.serial_behind(run goakt.feed, after_position bigint) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    RETURN GREATEST((run).first_serial, (((run).last_serial - ((run).last_position - after_position)) + 1));



CREATE FUNCTION goakt.server_id(meta_table oid, generation bigint) RETURNS bigint
    LANGUAGE sql STABLE
    RETURN (hashfloat8extended(date_part('epoch'::text, pg_postmaster_start_time()), hashnameextended(current_database(), ((meta_table)::bigint # generation))) | (1)::bigint);



CREATE FUNCTION goakt.server_problem() RETURNS text
    LANGUAGE sql STABLE
    RETURN CASE WHEN (current_setting('transaction_read_only'::text) = 'on'::text) THEN 'the server is read-only'::text WHEN ((current_setting('fsync'::text) = 'off'::text) AND (NOT ((current_setting('synchronous_standby_names'::text) = 'walproposer'::text) AND (COALESCE(current_setting('neon.safekeepers'::text, true), ''::text) <> ''::text)))) THEN 'with fsync = off, a crash loses commits'::text ELSE CASE current_setting('synchronous_commit'::text) WHEN 'off'::text THEN 'with synchronous_commit = off, a crash loses commits'::text WHEN 'local'::text THEN CASE WHEN (current_setting('synchronous_standby_names'::text) <> ''::text) THEN 'with synchronous_commit = local, a failover loses commits'::text ELSE NULL::text END ELSE NULL::text END END;



CREATE FUNCTION goakt.serving_nodes() RETURNS text
    LANGUAGE plpgsql STABLE
    AS $$ BEGIN
  RETURN (SELECT string_agg(coalesce(nullif(node.name, ''), node.address), ', ' ORDER BY node.name)
    FROM "goakt".meta, "goakt".lease_nodes node, "goakt".last_exchange(node.process) latest
    WHERE node.process = ANY (members) AND latest.renewed_at > "goakt".after(-lease_nanoseconds / 1e6));
END $$;



CREATE FUNCTION goakt.set_reminder(actor text, front timestamp with time zone, due_at timestamp with time zone, reminder goakt.new_reminder) RETURNS text
    LANGUAGE plpgsql
    AS $$
DECLARE
  former record;
  outcome text;
BEGIN
  IF reminder.replaces THEN
    SELECT * INTO former FROM own_row(actor, front, reminder.kind, reminder.name, due_at);
    IF former.can_wait THEN
      UPDATE messages SET postponed_to = due_at, body = reminder.body, schedule = nullif(reminder.schedule, ''),
        time_to_live_ms = reminder.time_to_live_ms, ended_at = reminder.ended_at, waits_until = reminder.waits_until
      WHERE ctid = former.address;
      -- Otherwise a poll has just requeued it.
      IF FOUND THEN RETURN 'postponed'; END IF;
    END IF;
    IF former.number IS NOT NULL THEN
      DELETE FROM messages WHERE id = actor AND number = former.number;
      outcome := 'replaced';
    END IF;
  END IF;
  INSERT INTO messages (id, kind, name, body, schedule, due, time_to_live_ms, ended_at, waits_until)
  VALUES (actor, reminder.kind, reminder.name, reminder.body, nullif(reminder.schedule, ''), due_at,
    reminder.time_to_live_ms, reminder.ended_at, reminder.waits_until);
  RETURN coalesce(outcome, 'added');
END $$;



CREATE FUNCTION goakt.some_keys(actor text, max_keys bigint) RETURNS TABLE(key text)
    LANGUAGE sql STABLE
    AS $$
  SELECT key FROM replies
  WHERE (hashtextextended(id, 0), expires) > (hashtextextended(actor, 0), now())
    AND hashtextextended(id, 0) <= hashtextextended(actor, 0)
  ORDER BY hashtextextended(id, 0), expires LIMIT max_keys
$$;



CREATE FUNCTION goakt.sort_equality(scope goakt.index_scope, walked goakt.index_equality, others goakt.index_equality[], limits goakt.query_limits) RETURNS SETOF goakt.index_position
    LANGUAGE plpgsql STABLE
    AS $$ BEGIN
  RETURN QUERY SELECT value, id
    FROM (
      SELECT own.value, id
        FROM actors_with(scope.kind, walked, ''),
          values_of(id, scope.field, scope.lower_value, scope.upper_value || E'\\x00'::bytea) own
        WHERE in_time(limits) AND (own.value, id) > (scope.lower_value, scope.lower_id)
          AND (own.value, id) < (scope.upper_value, scope.upper_id)
        ORDER BY CASE WHEN scope.is_descending THEN own.value END DESC,
          CASE WHEN scope.is_descending THEN id END DESC, own.value, id
        OFFSET 0) candidate,
      if_meets_all(scope.kind, id, others), if_first_value(scope, id, value)
    WHERE in_time(limits)
    LIMIT limits.max_rows;
END $$;



CREATE FUNCTION goakt.sparsest(of_kind text, equalities goakt.index_equality[], after_id text, steps bigint) RETURNS TABLE(field text, value bytea, is_short boolean)
    LANGUAGE sql STABLE
    AS $$
  SELECT equality.field, equality.value, reached.id IS NULL
    FROM unnest(equalities) equality
      LEFT JOIN LATERAL (SELECT id FROM actors_with(of_kind, equality, after_id) OFFSET steps LIMIT 1) reached ON true
    ORDER BY reached.id DESC NULLS FIRST LIMIT 1
$$;



CREATE FUNCTION goakt.stale_stamps(of_kind text, fields text[], is_exact boolean) RETURNS TABLE(stale_stamp text)
    LANGUAGE sql STABLE
    AS $$
  WITH RECURSIVE used (stamp) AS (
    (SELECT stamp FROM actors WHERE split_part(id, '/', 1) = of_kind AND type <> '' ORDER BY stamp LIMIT 1)
    UNION ALL
    SELECT (SELECT stamp FROM actors WHERE split_part(id, '/', 1) = of_kind AND type <> '' AND stamp > used.stamp
        ORDER BY stamp LIMIT 1)
      FROM used WHERE used.stamp IS NOT NULL)
  SELECT stamp FROM used
    WHERE NOT string_to_array(stamp, ' ') @> fields OR is_exact AND NOT string_to_array(stamp, ' ') <@ fields
$$;



CREATE FUNCTION goakt.store_feed_progress(progress goakt.feed_progress) RETURNS void
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.store_owner(caller text[]) RETURNS text
    LANGUAGE plpgsql STABLE
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    AS $$ BEGIN
  PERFORM guard(caller);
  RETURN (SELECT system FROM meta);
END $$;



CREATE FUNCTION goakt.store_replies(ids text[], added goakt.new_reply[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  inserted bigint;
BEGIN
  INSERT INTO replies (id, key, body, expires)
  SELECT DISTINCT ON (actor COLLATE "C", (reply).key COLLATE "C") actor, (reply).key, (reply).body, after((reply).retention_ms)
  FROM (SELECT unnest(ids) AS actor, unnest(added) AS reply) batch
  WHERE NOT EXISTS (SELECT FROM replies WHERE id = actor AND key = (reply).key OFFSET 0);
  GET DIAGNOSTICS inserted = ROW_COUNT;
  IF inserted = cardinality(ids) THEN RETURN; END IF;
  FOR place IN 1..cardinality(ids) LOOP
    PERFORM store_reply(ids[place], added[place]);
  END LOOP;
END $$;



CREATE FUNCTION goakt.store_reply(actor text, reply goakt.new_reply) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  INSERT INTO replies (id, key, body, expires) SELECT actor, reply.key, reply.body, after(reply.retention_ms)
  WHERE NOT EXISTS (SELECT FROM replies WHERE id = actor AND key = reply.key);
  IF FOUND THEN RETURN; END IF;
  INSERT INTO replies (id, key, body, expires) VALUES (actor, reply.key, reply.body, after(reply.retention_ms))
  ON CONFLICT (id, key) DO UPDATE SET body = excluded.body, expires = excluded.expires;
END $$;



CREATE FUNCTION goakt.store_status(caller text[], OUT server_version text, OUT states bigint, OUT empty_rows bigint, OUT sent bigint, OUT reminders bigint, OUT last_event bigint, OUT keys bigint, OUT is_estimate boolean, OUT activities bigint, OUT expiries bigint, OUT spawned bigint) RETURNS record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    SET enable_seqscan TO 'off'
    AS $$
DECLARE
  of_actors float8;
  of_messages float8;
  of_replies float8;
  of_spawned float8;
BEGIN
  PERFORM guard(caller);
  server_version := split_part(current_setting('server_version'), ' ', 1);
  last_event := (current_feed_progress()).last_position;
  of_actors := sample_percentage('actors');
  of_messages := sample_percentage('messages');
  of_replies := sample_percentage('replies');
  of_spawned := sample_percentage('stored_actors');
  is_estimate := least(of_actors, of_messages, of_replies, of_spawned) < 100;
  SELECT count(*) FILTER (WHERE type <> '') * 100 / of_actors, count(*) FILTER (WHERE type = '') * 100 / of_actors
    INTO states, empty_rows FROM actors TABLESAMPLE SYSTEM (of_actors) REPEATABLE (0);
  SELECT count(*) FILTER (WHERE kind = 'message') * 100 / of_messages, count(*) FILTER (WHERE kind = 'reminder') * 100 / of_messages,
    count(*) FILTER (WHERE kind = 'activity') * 100 / of_messages, count(*) FILTER (WHERE kind = 'expiry') * 100 / of_messages
    INTO sent, reminders, activities, expiries FROM messages TABLESAMPLE SYSTEM (of_messages) REPEATABLE (0);
  SELECT count(*) * 100 / of_replies INTO keys FROM replies TABLESAMPLE SYSTEM (of_replies) REPEATABLE (0);
  SELECT count(*) * 100 / of_spawned INTO spawned FROM stored_actors TABLESAMPLE SYSTEM (of_spawned) REPEATABLE (0);
END $$;



CREATE FUNCTION goakt.sweep_horizons(INOUT progress goakt.feed_progress, max_horizons bigint, moved_before timestamp with time zone) RETURNS goakt.feed_progress
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.table_sizes(caller text[]) RETURNS TABLE(table_name text, live_rows bigint, bytes bigint)
    LANGUAGE plpgsql
    SET enable_seqscan TO 'on'
    SET lock_timeout TO '500'
    SET jit TO 'off'
    SET enable_bitmapscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'goakt', 'pg_temp'
    SET row_security TO 'off'
    AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT heap.relname::text,
    -- The counter of live rows lags, and a crash or a failover resets it.
    greatest(pg_stat_get_live_tuples(heap.oid), heap.reltuples::bigint),
    (SELECT sum(part.relpages) * current_setting('block_size')::bigint FROM pg_class part
      WHERE part.oid = ANY (ARRAY[heap.oid, heap.reltoastrelid]
        || ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = heap.oid)))::bigint
  FROM pg_class heap WHERE heap.relnamespace = '"goakt"'::regnamespace AND heap.relkind = 'r'
  ORDER BY heap.relname;
END $$;



CREATE FUNCTION goakt.take_due_actors(kinds text[], fronts goakt.kind_front[], most bigint, lease_end timestamp with time zone) RETURNS SETOF goakt.due_actor
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET enable_incremental_sort TO 'off'
    AS $$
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
END $$;



CREATE FUNCTION goakt.take_wake_ups(addresses tid[], lease_end timestamp with time zone) RETURNS SETOF goakt.due_actor
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.update_wake_ups(changes goakt.queue_change[], has_removed boolean[], earliest timestamp with time zone[], drawn bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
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
END $$;



CREATE FUNCTION goakt.values_of(actor_id text, of_field text, from_value bytea, to_value bytea) RETURNS TABLE(value bytea)
    LANGUAGE sql STABLE
    AS $$
  SELECT value FROM index_entries
    WHERE id = actor_id AND (field, value) >= (of_field, from_value) AND (field, value) < (of_field, to_value)
    ORDER BY field, value
$$;



CREATE FUNCTION goakt.verify(caller text[], checks goakt.actor_check[], fetch_bytes bigint, response_bytes bigint) RETURNS TABLE(number bigint, kind goakt.message_kind, name text, body bytea, schedule text, attempts integer, verdict text, at timestamp with time zone)
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET lock_timeout TO '500'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET row_security TO 'off'
    AS $$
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
END $$;



CREATE FUNCTION goakt.wake_up_kind(actor text) RETURNS text
    LANGUAGE sql IMMUTABLE
    RETURN lower((split_part(actor, '/'::text, 1) COLLATE "C"));



CREATE FUNCTION goakt.walk_equality(scope goakt.index_scope, equalities goakt.index_equality[], limits goakt.query_limits) RETURNS SETOF goakt.index_position
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  walked index_equality := equalities[1];
BEGIN
  IF cardinality(equalities) > 1 THEN
    SELECT field, value INTO walked FROM sparsest(scope.kind, equalities, scope.lower_id, steps => 100);
  END IF;
  equalities := array_remove(equalities, walked);
  RETURN QUERY SELECT ''::bytea, id
    FROM (SELECT id FROM actors_with(scope.kind, walked, scope.lower_id) WHERE in_time(limits) OFFSET 0) candidate,
      if_meets_all(scope.kind, id, equalities)
    LIMIT limits.max_rows;
END $$;



CREATE FUNCTION goakt.walk_range(scope goakt.index_scope, equalities goakt.index_equality[], limits goakt.query_limits) RETURNS SETOF goakt.index_position
    LANGUAGE plpgsql STABLE
    AS $$
DECLARE
  short index_equality;
  returned bigint;
  reached index_position;
BEGIN
  LOOP
    SELECT field, value INTO short FROM sparsest(scope.kind, equalities, '', limits.steps) WHERE is_short;
    IF FOUND THEN
      RETURN QUERY SELECT * FROM sort_equality(scope, short, array_remove(equalities, short), limits);
      RETURN;
    END IF;

    RETURN QUERY SELECT value, id
      FROM (SELECT * FROM positions_in(scope, limits.steps) WHERE in_time(limits) OFFSET 0) candidate,
        if_meets_all(scope.kind, id, equalities), if_first_value(scope, id, value)
      LIMIT limits.max_rows;
    GET DIAGNOSTICS returned = ROW_COUNT;
    limits.max_rows := limits.max_rows - returned;
    EXIT WHEN limits.max_rows = 0;

    SELECT * INTO reached FROM positions_in(scope, limits.steps) OFFSET limits.steps - 1;
    EXIT WHEN NOT FOUND;
    IF scope.is_descending THEN
      scope.upper_value := reached.value;
      scope.upper_id := reached.id;
    ELSE
      scope.lower_value := reached.value;
      scope.lower_id := reached.id;
    END IF;
    limits.steps := 4 * limits.steps;
  END LOOP;
END $$;



CREATE FUNCTION goakt.write_entries(ids text[], entries goakt.index_entry[]) RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN
  -- A nested loop would take quadratic time. IS TRUE makes IN a lookup in a hash table, and a full join
  -- is never a nested loop.
  WITH wanted AS (
    SELECT id, field, value, true AS is_wanted FROM unnest(entries) WHERE (id IN (SELECT unnest(ids))) IS TRUE),
  stored AS (
    SELECT id, field, value, place FROM unnest(ids) actor_id, LATERAL (
      SELECT id, field, value, ctid AS place FROM index_entries WHERE id = actor_id ORDER BY field, value) entry),
  compared AS MATERIALIZED (
    SELECT * FROM wanted FULL JOIN stored USING (id, field, value)),
  removed AS (
    DELETE FROM index_entries WHERE ctid = ANY (ARRAY(SELECT place FROM compared WHERE is_wanted IS NULL)))
  INSERT INTO index_entries (id, field, value, kind)
    SELECT id, field, value, split_part(id, '/', 1) FROM compared WHERE place IS NULL;
END $$;



CREATE FUNCTION goakt.write_row(request goakt.actor_save, has_lock boolean, OUT written goakt.written_row) RETURNS goakt.written_row
    LANGUAGE plpgsql
    AS $$ BEGIN
  UPDATE actors SET
    version = request.version,
    type = coalesce(request.type, type),
    state = coalesce(request.state, state),
    state_version = CASE WHEN request.type IS NULL THEN state_version ELSE request.version END,
    stamp = coalesce(request.stamp, stamp),
    digest = coalesce(request.digest, digest),
    has_new_digest = digest <> request.digest
  WHERE ctid = (SELECT ctid FROM actors WHERE id BETWEEN request.id AND request.id ORDER BY id DESC LIMIT 1)  -- see row_of
    AND token = request.token AND version = request.version - 1
    AND (has_lock OR is_free(xmin, xmax))
  RETURNING has_new_digest, or_beginning(fronts) INTO written;
END $$;



CREATE FUNCTION goakt.write_rows(saves goakt.actor_save[], OUT written goakt.written_row[]) RETURNS goakt.written_row[]
    LANGUAGE plpgsql
    AS $$
DECLARE
  updated record;
BEGIN
  FOR updated IN
    UPDATE actors SET
      version = (request).version,
      type = coalesce((request).type, type),
      state = coalesce((request).state, state),
      state_version = CASE WHEN (request).type IS NULL THEN state_version ELSE (request).version END,
      stamp = coalesce((request).stamp, stamp),
      digest = coalesce((request).digest, digest),
      has_new_digest = digest <> (request).digest
    FROM (SELECT unnest(saves) AS request, generate_subscripts(saves, 1) AS place) batch
    WHERE ctid = (SELECT address FROM row_of((request).id))
      AND (token = (request).token AND version = (request).version - 1 AND is_free(xmin, xmax)) IS TRUE
    RETURNING place, (has_new_digest, or_beginning(fronts))::written_row AS result
  LOOP
    written[updated.place] := updated.result;
  END LOOP;
END $$;



CREATE FUNCTION goakt.write_stored(caller text[], own_cluster text, writer text, writes goakt.stored_write[]) RETURNS SETOF bigint
    LANGUAGE plpgsql
    SET lock_timeout TO '5s'
    SET jit TO 'off'
    SET search_path TO 'goakt', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET row_security TO 'off'
    AS $$
DECLARE
  one stored_write;
BEGIN
  PERFORM guard(caller);
  FOREACH one IN ARRAY writes LOOP
    IF one.token = 0 THEN
      DELETE FROM stored_actors kept WHERE kept.cluster = own_cluster AND kept.name = one.name AND kept.token = one.expected;
    ELSIF one.expected = 0 THEN
      INSERT INTO stored_actors (cluster, name, token, owner, record, children, state)
      VALUES (own_cluster, one.name, one.token, writer, one.record, one.children, coalesce(one.state, '')) ON CONFLICT DO NOTHING;
    ELSE
      UPDATE stored_actors kept
      SET token = one.token, owner = writer, record = one.record, children = one.children, state = coalesce(one.state, kept.state)
      WHERE kept.cluster = own_cluster AND kept.name = one.name AND kept.token = one.expected;
    END IF;
    IF FOUND THEN
      RETURN NEXT one.token;
    ELSE
      RETURN NEXT coalesce((SELECT kept.token FROM stored_actors kept WHERE kept.cluster = own_cluster AND kept.name = one.name), 0);
    END IF;
  END LOOP;
END $$;



CREATE TABLE goakt.actors (
    id text NOT NULL COLLATE pg_catalog."C",
    token uuid,
    type text DEFAULT ''::text,
    stamp text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C",
    fronts goakt.queue_fronts,
    created bigint DEFAULT 0 NOT NULL,
    digest bigint DEFAULT 0 NOT NULL,
    has_new_digest boolean,
    version bigint DEFAULT 0,
    state_version bigint DEFAULT 0 NOT NULL,
    state bytea DEFAULT '\x'::bytea
)
WITH (fillfactor='70');
ALTER TABLE ONLY goakt.actors ALTER COLUMN state SET COMPRESSION lz4;



CREATE TABLE goakt.events (
    serial bigint NOT NULL,
    id text COLLATE pg_catalog."C",
    type text,
    body bytea,
    at timestamp with time zone,
    number bigint DEFAULT 0 NOT NULL,
    tag bigint DEFAULT 0 NOT NULL
);
ALTER TABLE ONLY goakt.events ALTER COLUMN body SET COMPRESSION lz4;



CREATE SEQUENCE goakt.events_serial_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;



ALTER SEQUENCE goakt.events_serial_seq OWNED BY goakt.events.serial;



CREATE TABLE goakt.expired_tombstones (
    created bigint NOT NULL
);



CREATE TABLE goakt.failures (
    id text NOT NULL COLLATE pg_catalog."C",
    digest bigint NOT NULL,
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    occurrences bigint NOT NULL,
    failure bytea NOT NULL
);



CREATE TABLE goakt.forgiven_servers (
    server bigint NOT NULL
);



CREATE TABLE goakt.index_entries (
    id text NOT NULL COLLATE pg_catalog."C",
    field text NOT NULL COLLATE pg_catalog."C",
    value bytea NOT NULL,
    kind text NOT NULL COLLATE pg_catalog."C"
)
WITH (autovacuum_vacuum_scale_factor='0.02', autovacuum_vacuum_insert_scale_factor='0.02');



CREATE TABLE goakt.lease_nodes (
    process bigint NOT NULL,
    name text NOT NULL,
    address text NOT NULL,
    datacenter text NOT NULL,
    cluster bigint NOT NULL
);



CREATE TABLE goakt.losses (
    id text NOT NULL COLLATE pg_catalog."C",
    version bigint,
    at timestamp with time zone
);



CREATE TABLE goakt.marks (
    server bigint NOT NULL,
    slot integer NOT NULL,
    number bigint NOT NULL,
    commits bigint NOT NULL,
    at timestamp with time zone
)
WITH (vacuum_truncate=off);



ALTER TABLE goakt.marks ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME goakt.marks_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);



CREATE TABLE goakt.meta (
    store uuid NOT NULL,
    layout integer,
    oldest_version integer DEFAULT 6 NOT NULL,
    system text DEFAULT ''::text NOT NULL,
    datacenter text DEFAULT ''::text NOT NULL,
    cluster bigint DEFAULT 0 NOT NULL,
    epoch bigint DEFAULT 0 NOT NULL,
    epoch_token bigint DEFAULT 0 NOT NULL,
    lease_nanoseconds bigint DEFAULT 0 NOT NULL,
    arbiter bigint DEFAULT 0 NOT NULL,
    members bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    tickets bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    generation bigint DEFAULT hashtextextended((gen_random_uuid())::text, (0)::bigint) NOT NULL,
    lost_commits bigint DEFAULT 0 NOT NULL
);



CREATE TABLE goakt.places (
    place text NOT NULL COLLATE pg_catalog."C",
    server bigint NOT NULL
);



CREATE TABLE goakt.record_batches (
    cluster text NOT NULL COLLATE pg_catalog."C",
    "position" bigint NOT NULL,
    tag bigint NOT NULL
);



CREATE TABLE goakt.records (
    cluster text NOT NULL COLLATE pg_catalog."C",
    kind text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    key_digest bytea NOT NULL,
    "position" bigint NOT NULL,
    value bytea,
    lineage bytea NOT NULL
);



CREATE TABLE goakt.replies (
    id text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    body bytea,
    expires timestamp with time zone
);
ALTER TABLE ONLY goakt.replies ALTER COLUMN body SET COMPRESSION lz4;



CREATE TABLE goakt.stored_actors (
    cluster text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    token bigint NOT NULL,
    owner text NOT NULL COLLATE pg_catalog."C",
    record bytea NOT NULL,
    children bytea NOT NULL,
    state bytea NOT NULL
);



CREATE TABLE goakt.tombstones (
    id text NOT NULL COLLATE pg_catalog."C",
    created bigint NOT NULL,
    expires timestamp with time zone
);



CREATE TABLE goakt.type_catalog (
    is_only_row boolean DEFAULT true NOT NULL,
    document bytea NOT NULL,
    CONSTRAINT type_catalog_is_only_row_check CHECK (is_only_row)
);



CREATE TABLE goakt.wake_ups (
    id text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL,
    kind text NOT NULL COLLATE pg_catalog."C",
    at timestamp with time zone NOT NULL,
    is_reminder boolean DEFAULT false NOT NULL,
    was_taken boolean DEFAULT false NOT NULL,
    written_by xid8 DEFAULT pg_current_xact_id()
)
WITH (autovacuum_vacuum_scale_factor='0.02');



ALTER TABLE goakt.wake_ups ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME goakt.wake_ups_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);



ALTER TABLE ONLY goakt.events ALTER COLUMN serial SET DEFAULT nextval('goakt.events_serial_seq'::regclass);



ALTER TABLE ONLY goakt.messages ALTER COLUMN number SET DEFAULT nextval('goakt.messages_number_seq'::regclass);



COPY goakt.actors (id, token, type, stamp, fronts, created, digest, has_new_digest, version, state_version, state) FROM stdin;
durable.counter/x--a_b	7e50814a-2320-4b6a-a448-623fb4bbfd20	durable.Count		\N	1590968345410466	0	\N	2	1	\\x0807
durable.counter/ann	f61dabb7-9c75-4388-aae5-9f7a982097d5	durable.Count		\N	1590968345359337	0	f	3	3	\\x0803
durable.counter/receiver	c93a0664-9e96-42d9-a910-777545d1c14f	durable.Count		\N	1590968345443489	0	f	1	1	\\x0802
sum/main	da5fa97a-a666-4084-a5a4-249783f026bb	google.protobuf.Int64Value		\N	1590968341637903	0	\N	3	2	\\x0814
neighbour.listed/a	b026d56f-f771-4178-a00d-6860ed5f3d13	google.protobuf.Field	name:342d2c7f410c number:5a60d46041a3	\N	1590968345755068	1491912553071205905	t	1	1	\\x18072205666f756e64
neighbour.ledger/busy0	45a55fdf-5321-4903-a5b3-74babb861d3d	google.protobuf.Int64Value		\N	1590968345826641	0	f	1	1	\\x0801
\.



COPY goakt.events (serial, id, type, body, at, number, tag) FROM stdin;
1	durable.counter/ann	durable.Add	\\x080512067265636f7264	2020-05-31 23:39:05.369079+00	1	528432789
2	durable.counter/x--a_b	durable.Add	\\x080712067265636f7264	2020-05-31 23:39:05.418992+00	1	354031578
3	source/a	google.protobuf.Int32Value	\\x0814	2020-05-31 23:39:05.467872+00	1	128822041
\.



COPY goakt.expired_tombstones (created) FROM stdin;
\.



COPY goakt.failures (id, digest, first_at, last_at, occurrences, failure) FROM stdin;
\.



COPY goakt.feed (last_position, first_serial, last_serial) FROM stdin;
3	1	3
\.



COPY goakt.feed_progress (step, last_position, next_serial, gaps, marked_serial, marked_by, expired_position, expired_tag, swept_id, forgotten_number) FROM stdin;
1	3	4	{}	4	830	0	\N	\N	0
\.



COPY goakt.forgiven_servers (server) FROM stdin;
\.



COPY goakt.horizons (id, number, tag, moved_at) FROM stdin;
\.



COPY goakt.index_entries (id, field, value, kind) FROM stdin;
neighbour.listed/a	number:5a60d46041a3	\\x018000000000000007	neighbour.listed
neighbour.listed/a	name:342d2c7f410c	\\x01666f756e64	neighbour.listed
\.



COPY goakt.lease_exchanges (process, serial, seen_at, renewals, renewed_at) FROM stdin;
\.



COPY goakt.lease_nodes (process, name, address, datacenter, cluster) FROM stdin;
\.



COPY goakt.losses (id, version, at) FROM stdin;
\.



COPY goakt.marks (server, slot, number, commits, at) FROM stdin;
4938211849604682449	0	1	32	2020-05-31 23:39:05.850597+00
\.



COPY goakt.messages (id, number, name, due, body, postponed_to, attempts, error, schedule, dead, kind, time_to_live_ms, ended_at, waits_until) FROM stdin;
durable.counter/x--a_b	2	later	2020-06-01 00:39:05.427597+00	\\x97ab64757261626c652e416464a2080ab664757261626c652e636f756e7465722f782d2d615f628000acfe6361abfdffe26571d039e1ba3031453950484d52544a5a47464b435130585232544b50504d39	\N	0	\N	\N	f	reminder	\N	\N	\N
sum/main	1		2120-06-01 05:39:01.684781+00	\\x7b226166746572223a226530376164616231393037616461623161227d	2120-06-01 05:39:05.740174+00	0	\N	\N	f	position	\N	\N	\N
neighbour.caller/early	4	0	2020-05-31 23:39:05.78439+00	\\x97b4676f616b742e53746f7265644163746976697479da00a30a056f74686572122433313836383038612d646664662d343563612d386461382d6434643336326231323536631a740a2a747970652e676f6f676c65617069732e636f6d2f676f6f676c652e70726f746f6275662e53747275637412460a1f0a0375726c12181a16687474703a2f2f736572766963652e746573742f6f6b0a0f0a046b696e6412071a056f746865720a120a05636f756e74120911000000000000f03fb66e65696768626f75722e63616c6c65722f6561726c798000a0ba3031453950484d533541544d315250484838465a574b35375839	\N	0	\N	\N	f	activity	\N	\N	\N
durable.counter/yearly	5	new-year	2021-01-01 00:00:00+00	\\x96ab64757261626c652e416464a20801b664757261626c652e636f756e7465722f796561726c798000acc0cc204b5f11dbd76cf4d4f8	\N	0	\N	1609459200000 utc 0 0 0 1 1 *	f	reminder	\N	\N	\N
neighbour.ledger/busy0	7	\N	2020-05-31 23:39:05.821376+00	\\x97ba676f6f676c652e70726f746f6275662e496e74333256616c7565a308f403b76e65696768626f75722e6c65646765722f73656e6465728000ac5f68e7fc98d51b680f1e7be0ba3031453950484d53365354545141595758394b5a325333463251	\N	0	\N	\N	f	message	\N	\N	\N
neighbour.ledger/busy0	8	\N	2020-05-31 23:39:05.821376+00	\\x97ba676f6f676c652e70726f746f6275662e496e74333256616c7565a308f403b76e65696768626f75722e6c65646765722f73656e6465728000ac4d18e5e542b892073f698be3ba3031453950484d53365354545141595758394b5a325333463251	\N	0	\N	\N	f	message	\N	\N	\N
\.



COPY goakt.meta (store, layout, oldest_version, system, datacenter, cluster, epoch, epoch_token, lease_nanoseconds, arbiter, members, tickets, generation, lost_commits) FROM stdin;
2bcbe0ac-a435-4c9e-81f6-796bd382f110	8	8	goakt		-4754443556531335281	4	-729352026086308499	6000000000	0	{}	{}	-6046720400728277725	0
\.



COPY goakt.places (place, server) FROM stdin;
vm:127.0.0.1:26150/postgres (schema goakt)	4938211849604682449
\.



COPY goakt.record_batches (cluster, "position", tag) FROM stdin;
goakt	1	-2033799634172000586
goakt	2	-4447213966520396062
goakt	3	5694893069553203962
goakt	4	8716915135614333530
goakt	5	-8949792134084925682
goakt	6	8995638334010859434
goakt	7	6291163765085721947
goakt	8	5400684749441583327
goakt	9	4142733376592511507
goakt	10	-8626272736902652776
goakt	11	-5903419915034417336
goakt	12	4959580184743634516
goakt	13	-409155609022175415
goakt	14	-782189203839195556
goakt	15	-989871638554661312
goakt	16	-1619188590037844259
goakt	17	4863758656687594066
goakt	18	-7198479749425548091
\.



COPY goakt.records (cluster, kind, key, key_digest, "position", value, lineage) FROM stdin;
goakt	crash	127.0.0.1:21905/1590968339438728076	\\x594422ad60c41928516c729e810ee76bd9dc92abc4f9d2b4f69062dd1b37354c	2	\\x0a0f3132372e302e302e313a3231393035108ce78d89e8a8908a16180220e69fa3bcf0a8908a1630003a004000480050005800600068007000	\\x0a0012002a0d0898948cd48d88ce8f8d01100230d2a9e9e8a62e3801
goakt	operation	op-553697eb-01E9PHMPZMKXHFVMTT37PEJ6YT	\\x05395f1cd9440b8631e3709ba0a458da5cb945e332baa3595ce44c7100913d56	6	\\x0a08353533363937656212026e321a0a6e6f64652e647261696e22026e322a06736f636b6574321a3031453950484d505a48443952514a573556333330524751313338034083f8f4acf7a8908a1648e998f5acf7a8908a1650f6e1e5b3f7a8908a1658006000680070008a010092012f7b226163746f7273223a5b5d2c226163746f72735472756e6361746564223a302c2272656d61696e696e67223a307d	\\x0a0012002a0c08a8b781c2dcf19aa2641006308ab8e9e8a62e3801
goakt	operation	op-553697eb-01E9PHMQ51F49GJJH0GGMQCV42	\\x551a7d4ef326c04fd537392751d36471a9bd4433bb83ec38ca9ebcb886088884	11	\\x0a08353533363937656212026e321a0a6e6f64652e647261696e22026e322a0873687574646f776e32003803408282a4fff7a8908a164884d3a4fff7a8908a1650e082c983f8a8908a1658006000680070008a010092012f7b226163746f7273223a5b5d2c226163746f72735472756e6361746564223a302c2272656d61696e696e67223a307d	\\x0a0012002a0c08a8b781c2dcf19aa264100b30b8b9e9e8a62e3801
goakt	roll	roll	\\xacfe1fecda8bf79f258fb28a532d3a5b901217497a8f7e86b6d5e81baa27de17	9	\\x080e122f0a026e3212093132372e302e302e3118012218323032302d30352d33315432333a33393a30322e3131305a2801300012170a026e3112093132372e302e302e3118002200280030001a026e32221a3031453950484d50514a574d4332435438534335464d4d424d4e2a086336363734666531300238a8d5cfaad5b1908a1642226f702d726f6c6c2d3031453950484d5057364a544456425945484d42394e435936454a06736f636b657450f69bedfff6a8908a16580560d3f7d3eff7a8908a16680070008201009201380a0e636f6d6d616e642d6661696c6564122474686520636f6d6d616e6420666f72206e322068617320657869746564207769746820311a00980100a201a10a08fa8c1d08f180cc2c08c88dd62d08dfe2de2e08c4d6ba3108d2b1c13108fbbbc33108edf0c33108a0c5dc3108b7ea9c4808bf97e24d08e1cafe5108f8cba57408a99bc576089dab838501088484de960108fb82a1970108d2b8a3970108eddcb4970108dffbe8970108a0effa970108e4b9dc9d0108cd8bc09e010886e4deb00108fbead6b80108deb4add8010884e5d4f10108ed9abef20108d8a9c983020897a2b5840208d7a7d38d02089690d6960208f1a7cf9c0208fcfed09c0208eafcd59c020883c2f09c0208ce9bad9d0208958cb39d0208d89ed59d0208cac0c5a90208a1a1cea90208eefdccaa0208f7a4dbaa0208e5f3b7ad0208e8bf84ae0208d8efc9ae02088c87bbb6020888df9eb802089ea1a5b80208a1cda7b80208f7c6abb80208c5bbe3b80208afc582b90208a696e3fc0208d39dfd880308a8ccc88f0308a5c7cd920308f6c0e3990308e0a5b2a30308afbb81a70308fd9f83a70308b6fa83a70308c8d6b8a8030883a0c7a80308cef985aa0308d29f92ab0308f2ae8ead0308fdf7fbaf030888d2f2b4030880a7c3bf030888a2e8ca03088bc2a0f50308dbd2fb800408f3a8a692040898f3bfa104089cb3d4ad040882ffb1bc0408f4f3dbce0408ade1b0d30408cf94c5d60408f3eaf1e10408f7eebae90408e7c5b4f70408f582f6a20508ad919bba05089ea6e6ce0508e0c689db0508fca2c2e70508eebb9ef50508a4ced9800608de92d58806088b8c82a90608a2e5a5e20608e9b5dcea06088af7fef10608d08cb9f50608a3b1c7f50608eed5b4f60608f1ecc5f60608ca9acff6060887d2d8f60608d8d8f9f6060895b7cdf70608fca3d1f70608b0bcdefd0608ab9af28707088ae5ce8b0708a4ff86b60708838affd40708e7aefdd50708ad9ba6dc0708de88d7dd070886ede8df07089f99e9df0708f49490e2070881d2b38b0808a7a1949d0808fc8c9d9d0808b1bfaf9d08088edbb19d0808eac2e99d080883d8fc9d0808c09bed9f0808f991f79f0808eafcc2b40808a2d79ab80808fdc3a6d90808a1fcb2de0808c9f6a5ec080894bcfaed0808c0f2c7fe0808e793a3830908db8cbb98090893b1949a0908d899b2a3090895dacda4090883c3a3b10908dee0b5b10908fac9e5b10908c8d6eab1090891f8fbb10908b5a5d3b20908acdcf1b209089093c4bb0908e0a38ebe0908c9c3c8d20908ecd0a6d70908c2dce0e80908fbebce850a0898e9b8900a08aa84c4900a08b19fc9900a08c383fe900a089dd9adab0a08ff838db80a088de8dec00a08b0b2efc40a08e88994cb0a08a5b5e3de0a08e5d0bff10a08f3ea82f50a089cf8fefe0a08aecad4890b08e3c0dc930b08add0f0ad0b08d2c7fabc0b08baa6c8dc0b0891b2c9dc0b0885f3f2de0b08dbb594e10b0890a49ae30b0898f1abee0b08f298a3f00b08d98ea5f00b08eefde8890c08dbd3ae910c08bfa5eeab0c08fdbb8db30c08c5bfc2c10c08e9e7b3c30c08e4fdfcc70c08dea8d1d20c088ef7f1f50c08c794db8b0d08d186f3910d08be91bd9a0d08a8b498a90d08e3b4a3ab0d089ed1d8ac0d08baaed1ae0d08ce9c8ec80d08b9fad7cd0d08e1e7a9e20d08cef3ade20d08859ee6e20d08f7e9e6e20d089ca7ffe20d08aa85d5e30d08b8e2d8e30d08d382fde30d08e9fbf9e50d08ed90eaed0d08afdbc5ef0d08bacad4f20d08a087ec850e08adedda8a0e08eeeffd8b0e08bbedd38e0e08f9f4b5970e08a5ccc6aa0e08c1febfd60e0889c4fff20e08f7ce86f70e08a595cda70f08a6ecb4b10f0897a8aabb0f08bb8ce3cb0f08f7acc7dc0f08e5f4f8e00f08d1f0aae70f089bdb9bee0f1000	\\x0a0012002a0d0898948cd48d88ce8f8d0110093083b9e9e8a62e3800
goakt	policy	zoned	\\x94a54131c2c62727571c195a0e1247de2f4fac06c4b7bde2afce3bf71624c47d	12	\\x0a0764656661756c74120020012a01613201623800	\\x0a0012002a0d0898948cd48d88ce8f8d01100c30e0c0e9e8a62e3800
goakt	policy	demo.counter	\\x6b174eea4ae4f5632f8a74f1e305d43fa1432d612089c4715e9b3e1e4d3b90fd	13	\\x0a046861736812001a026e3320023800	\\x0a0012002a0d0898948cd48d88ce8f8d01100d3096c1e9e8a62e3800
goakt	weight	n1	\\x676b8bb84ce7267dd520deca4811c8f10a53e636352f06987f42fe425acedd80	14	\\x0832	\\x0a0012002a0d0898948cd48d88ce8f8d01100e30bdc1e9e8a62e3800
goakt	pin	sum	\\x09f5ffef28309853265c4a98d0e56e1be522b6b402d8193594fd05103064fc6a	15	\\x0a026e31	\\x0a0012002a0d0898948cd48d88ce8f8d01100f309bc2e9e8a62e3800
goakt	schedule	often	\\x93c68148f4acfe0d728451ad16f9ecc126da864b61f2012c31e344d2b7b7aa4b	16	\\x0a0373756d1085c4e9e8a62e18c80122002a0030003a1a676f6f676c652e70726f746f6275662e496e74363456616c756542044341453d	\\x0a0012002a0d0898948cd48d88ce8f8d01101030bec2e9e8a62e3800
goakt	rule_changes	cluster	\\x164cf1ca8391532e4f239c556c0c19589ae8877cb25ecfaf0b310c6c3713ba1f	17	\\x0806109ffefe83c7bdedd1ae01	\\x0a0012002a0d0898948cd48d88ce8f8d01101130eec2e9e8a62e3800
goakt	schedule	nightly	\\x2a3b62b53ddb9f167b63d22202a360811ba78df015021f704d01ee9abad4169c	17	\\x0a0373756d10001800220b3020302033202a202a202a2a0d4575726f70652f4265726c696e30003a1a676f6f676c652e70726f746f6275662e496e74363456616c75654200	\\x0a0012002a0d0898948cd48d88ce8f8d01101130eec2e9e8a62e3800
goakt	declaration	till	\\xa64e98ff18a83009e15ef5bf714722bffd0a669d9c2700cf7ccd9ee625dc5733	18	\\x0a0473686f70120c64656d6f2e636f756e7465721a002208080110002800300028003000380042004802	\\x0a0012002a0d0898948cd48d88ce8f8d01101230aec4e9e8a62e3800
\.



COPY goakt.replies (id, key, body, expires) FROM stdin;
durable.counter/ann	added	\\x94cf7bf856676cde7d39ad64757261626c652e436f756e74a2080590	2120-05-07 23:39:05.369079+00
durable.counter/ann	refused	\\x94cf225f740349a9a433a0a095a475736572af64757261626c652e52656675736564b272656675736564206173206f726465726564a000	2120-05-07 23:39:05.392169+00
source/a	f41d8e18-d684-4983-8c50-e8814a9f6a60	\\x94cf0fa56ffb6fb80faaa0a095a86e6f5f7265706c79b26572726f72732e6572726f72537472696e67da002d746865206163746f722068616e646c656420746865206d65737361676520776974686f75742061207265706c79a000	2120-05-07 23:39:05.467872+00
neighbour.caller/early	start	\\x94cfe4fb6adf41031f49a0a095a86e6f5f7265706c79b26572726f72732e6572726f72537472696e67da002d746865206163746f722068616e646c656420746865206d65737361676520776974686f75742061207265706c79a000	2120-05-07 23:39:05.78439+00
\.



COPY goakt.stored_actors (cluster, name, token, owner, record, children, state) FROM stdin;
goakt	sum	1002306511093499619	127.0.0.1:21905/1590968339438728076/0	\\x0a21676f616b743a2f2f676f616b74403132372e302e302e313a32313930352f73756d120c64656d6f2e636f756e74657220012a021a00622439313062363432332d643138372d346561382d383636302d616637633466666434316464a0068ce78d89e8a8908a16	\\x	\\x22020804
goakt	till	-1499976417943058607	127.0.0.1:21905/1590968339438728076/0	\\x0a22676f616b743a2f2f676f616b74403132372e302e302e313a32313930352f74696c6c120c64656d6f2e636f756e74657220012a021a00622434303635636334322d313635302d343031362d396532632d636465653434313262626161a0068ce78d89e8a8908a16	\\x	\\x22020809
goakt	kept	8911251718804464491	127.0.0.1:21905/1590968339438728076/0	\\x0a22676f616b743a2f2f676f616b74403132372e302e302e313a32313930352f6b657074120c64656d6f2e636f756e74657220012a021a00622433336664346338372d323136312d346661652d613333362d623465393561616665343266a0068ce78d89e8a8908a16	\\x32220a0a6b6570742f696e6e6572120c64656d6f2e636f756e7465721a062a021a004200	\\x2202080732260a0a6b6570742f696e6e6572120c64656d6f2e636f756e7465721a062a021a00420022020808
\.



COPY goakt.tombstones (id, created, expires) FROM stdin;
neighbour.ledger/sender	1590968345818256	2020-06-01 00:39:05.849206+00
source/a	1590968345446790	2020-06-01 00:39:05.847398+00
durable.counter/yearly	1590968345803603	2020-06-01 00:39:05.8549+00
neighbour.caller/early	1590968345776673	2020-06-01 00:39:05.848503+00
\.



COPY goakt.type_catalog (is_only_row, document) FROM stdin;
t	\\x7b226275696c6473223a5b7b22646967657374223a3836393837353031362c2267656e65726174696f6e223a317d5d2c226665617475726573223a5b3930363433392c31343434353434312c33353035363335392c34313733383235302c34373039373538302c37323130353832312c38303036363036382c3134303331333535372c3134303333393339352c3135343735393237392c3136323437323433382c3136333533383032302c3137383033373839322c3138383534303432362c3232393735343036302c3233363730323237352c3234323930353230372c3235303035353839392c3237353033303531372c3331333330343830392c3332383332363037382c3334383535343635322c3334383535383334322c3335303839313631362c3335323035333331342c3336373134333139362c3337383332383330372c3430393531333839372c3431373632303135302c3431383239313633332c3433383138353531332c3436303838373639342c3436383032383534312c3439353035363031332c3530373837333834382c3532393430333238372c3533353738303932372c3533393131373832352c3537363835333732382c3538313834373139352c3538333134393131372c3539353736363635362c3539383735373232382c3630363535313439332c3631353039333231382c3632323633333135342c3633373033363735352c3634343134393832372c3635313934353436362c3637303739363030362c3637353038363132342c3637393434383933302c3731303330323835342c3732333939303839312c3733373232343236302c3734333237323832302c3734373837393039372c3735323238393634312c3737313036353931382c3738323234313433382c3739343038303838342c3830313031323038322c3830313632303134392c3830393034363833372c3832383038393932352c3836313737373732382c3836393630353232362c3837353734363831302c3837363431313230322c3839313338303333322c3930303631363732362c3930363531323535342c3931303032323738342c3931363733383936302c3932343235343131302c3933303231393432362c3933383234383230352c3934363733393038322c3934393738333134342c313030353237363237362c313031303636323539352c313031313839303835302c313031323239333638352c313032393135313033332c313033353136373239322c313034333835393132372c313034363535343133302c313037363236303634392c313037383131363530332c313038323637343035312c313038373737343839372c313039353630303434352c313130373633303535302c313131303031333131372c313133363130303036352c313134343033323931382c313134373632393938322c313135313836383232322c313135323432383235362c313136313639363034372c313136323736373331342c313136353934343230342c313137373330353934392c313138393134353534372c313230373036323334372c313230393535373530342c313232303532363230312c313232323336323735342c313233333336393834372c313234373836363938332c313239353335393833322c313330313039343734332c313331313130303437392c313332333731383337382c313332363330363837332c313333303638343434372c313333333538393035312c313334353639373938362c313335333736393432372c313335353630333734342c313337373637343034342c313431363131303039302c313433343035323236302c313433383939313531302c313435363432363239332c313436343739303434332c313436353233373439332c313436383134353134372c313437363532313737372c313438323438363833372c313531383437343337342c313533303039323735352c313534313838383432352c313534393530373934342c313535323337393831322c313535333939343934362c313535383039313832332c313536303837383630352c313536363831343634312c313538323938393034322c313538373139373536332c313539303833363434302c313630323736373137382c313632333636383133362c313639393832323333342c313733313938393632372c313733333036333731312c313733333430313731382c313734333533363132322c313735323039383030322c313735343932343334352c313735353735363432382c313735373438333034392c313736373930383434362c313736383831303237382c313737383938373933352c313738393431313133342c313739313736383033312c313739323638303832322c313830373338383430382c313831383230323130392c313832343231383636322c313833343039383033382c313833393335373734342c313834383436333736382c313835333238383135362c313837313732333432302c313838313536333635352c313839323534353431392c313933363032373830362c313934333331363138342c313934363638313832342c313936333030303738372c313937323239373432392c323030313737353234372c323030333830353435302c323031313434353331342c323031343139313735362c323032313434363034302c323033323034363238342c323034303030313431392c323035353238343237332c323035363335373936332c323036323533363336302c323038343332303434372c323039333739313331312c323132373936323532342c323135333138303239342c323137343134353731312c323230363236373530312c323234323536373433372c323235343831393438342c323236393731373738342c323238303839373738372c323238343637303838352c323238373030303539372c323238383831373539372c323239393830373137342c323331313935313830342c323334323539363532322c323334373239323631362c323335343933363731392c323336323636383335382c323336393235303431342c323337353037373433382c323337373138353031342c323338303135313436352c323338333738393130352c323339303337303538382c323430313530313637352c323431383231303638302c323433373431393931392c323434373231313630312c323434393938363134352c323435393930323131302c323437313436323730372c323438303932363535362c323438323135303637392c323438333039383232372c323439373234393737322c323530303037323534392c323531323837373434312c323531323838383830302c323531333031343139372c323531363537363535342c323531383039353032382c323532323733393539312c323533343134323337392c323533383338363138312c323534303930373732332c323534343733343537362c323535303333383637332c323536373234333839312c323537313139313333312c323537333932343731362c323539393332393536372c323630303539363330322c323630313639303632372c323631303831353539342c323633323432363139372c323634353730353033392c323636373033323034342c323638363032353038352c323639363632373835342c323731353337303432352c323734303439343933362c323735363131373637392c323736383630323431332c323737373039303539392c323738313730323239362c323738343933333433332c323739313037323635322c323830323835353238342c323830383136393032342c323831343938333136312c323834373435343037382c323837353034353831362c323839383032303931312c323930303437383737342c323930303532393538362c323930393535373837332c323931323639333830312c323931343833373733332c323931383234313831302c323936393633383238372c323937333133353632302c323938343933303938332c323939333836393131382c323939363133343030382c323939373433323332392c333032393034343933332c333033323937373836312c333033383132393238302c333033383336333734382c333035323832323731362c333036333139373839392c333037313734333532322c333039363339303830352c333132333731343131312c333133363430363033302c333135303430323236302c333137313331393031382c333230303336303230392c333230343338383133392c333231353137323732382c333234303631313935312c333234373036323132342c333235303130383933312c333235313735363135372c333237303031363130382c333330323639383138312c333331363136393634342c333336333138383532302c333337353331393232322c333430353632323634322c333431333730333239362c333435343034303634342c333437303132393732382c333437323432303536312c333439383739323036332c333532303036363337332c333532393331363833332c333535343933313133342c333539303639303938302c333539313734343032322c333630313431383333382c333630363134343939332c333631383033353534372c333632313339343035342c333633353132303636382c333635373633363333322c333635373838353536352c333635383933313835352c333636313233373233342c333636353136363135302c333638393934303635332c333639323835313435352c333639393739333233372c333730373339323431302c333733323237363537372c333734333238393731362c333734363237373930372c333735313435383536362c333737313038353237372c333739363030393536312c333830383333393631342c333831303830393730332c333831303938333539322c333831363539363533322c333832303532373138322c333832393837363333302c333833313037303037362c333833323831343034392c333833363135353736362c333835313833323735372c333835353538373936372c333835373635313735342c333837323635323134332c333837373137323136322c333839313038323736392c333839383436313535302c333930343031343136332c333930363333363137372c333930383636383438332c333931333538333439392c333932343136373438382c333934363637393335382c333936303935363731382c333936313139373132392c333937353636353734382c333938353334393033302c333939383630303830332c343030303139383534332c343031363634393633392c343031393736343634362c343034393333323633302c343037363437353438382c343038313537303635382c343039383631343231372c343131343430303532372c343131383138393534392c343133333232323933362c343133343730373539362c343136333833303230372c343138313133353531352c343139303838383230392c343230373437383530332c343233323232313636372c343236323034363336342c343236343634333234332c343237393238343730352c343237393935323833342c343238343636353139305d2c2268616e646c657273223a7b2262797374616e6465722e64757261626c65223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c22676f6f676c652e70726f746f6275662e456d707479223a22227d2c2264656d6f2e74616c6c79223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c22676f6f676c652e70726f746f6275662e456d707479223a22222c22676f6f676c652e70726f746f6275662e496e74363456616c7565223a22227d2c2264757261626c652e636f756e746572223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c2264757261626c652e416464223a22222c2264757261626c652e4572617365223a22222c2264757261626c652e476574223a22222c2264757261626c652e506164223a22222c2264757261626c652e52656d696e64223a22222c2264757261626c652e5472616e73666572223a22222c22676f616b742e44656c69766572794661696c6564223a22227d2c22666c6f772e626f6f6b223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c2264757261626c652e476574223a22222c2264757261626c652e4974656d223a22222c2264757261626c652e50726f64756365223a22227d2c226e65696768626f75722e63616c6c6572223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c22676f616b742e41637469766974794163636570746564223a22222c22676f616b742e41637469766974794661696c6564223a22222c22676f6f676c652e70726f746f6275662e456d707479223a22222c22676f6f676c652e70726f746f6275662e537472696e6756616c7565223a22222c22676f6f676c652e70726f746f6275662e537472756374223a22222c22676f6f676c652e70726f746f6275662e56616c7565223a22227d2c226e65696768626f75722e6c6564676572223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c22676f6f676c652e70726f746f6275662e456d707479223a22222c22676f6f676c652e70726f746f6275662e496e74333256616c7565223a22222c22676f6f676c652e70726f746f6275662e537472696e6756616c7565223a22222c22676f6f676c652e70726f746f6275662e537472756374223a22227d2c226e65696768626f75722e6c6973746564223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c22676f6f676c652e70726f746f6275662e4669656c64223a22227d2c22736f75726365223a7b226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c22676f6f676c652e70726f746f6275662e446f75626c6556616c7565223a22222c22676f6f676c652e70726f746f6275662e496e74333256616c7565223a22222c22676f6f676c652e70726f746f6275662e537472696e6756616c7565223a22222c22676f6f676c652e70726f746f6275662e537472756374223a22222c22676f6f676c652e70726f746f6275662e55496e74333256616c7565223a22227d2c2273756d223a7b225265636f726465643c676f6f676c652e70726f746f6275662e496e74333256616c75653e223a22222c226163746976697479206861737479223a22222c2261637469766974792070617469656e74223a22222c22676f6f676c652e70726f746f6275662e456d707479223a22227d7d2c227479706573223a7b2264757261626c652e416464223a5b7b226e616d65223a22616d6f756e74222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a227468656e222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d5d2c2264757261626c652e436f756e74223a5b7b226e616d65223a2276616c7565222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a2270616464696e67222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d5d2c2264757261626c652e4572617365223a5b5d2c2264757261626c652e476574223a5b5d2c2264757261626c652e4974656d223a5b7b226e616d65223a226e756d626572222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a22626f6f6b222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2269735f72656675736564222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22626f6f6c222c22747970654e616d65223a22227d5d2c2264757261626c652e4974656d73223a5b7b226e616d65223a2270726f6475636564222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a227265636569766564222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22726570656174656420696e743332222c22747970654e616d65223a22227d5d2c2264757261626c652e506164223a5b7b226e616d65223a226279746573222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d5d2c2264757261626c652e50726f64756365223a5b7b226e616d65223a2275705f746f222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a226f7574626f78222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2272656675736564222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d5d2c2264757261626c652e52656d696e64223a5b7b226e616d65223a226e616d65222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2264656c61795f6d73222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a22616d6f756e74222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a2263616e63656c222c226e756d626572223a342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22626f6f6c222c22747970654e616d65223a22227d2c7b226e616d65223a227468656e222c226e756d626572223a352c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2263726f6e222c226e756d626572223a362c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d5d2c2264757261626c652e5472616e73666572223a5b7b226e616d65223a22746f222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a22616d6f756e74222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a227468656e222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a22667572746865725f636f70696573222c226e756d626572223a342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a226d61785f617474656d707473222c226e756d626572223a352c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d5d2c22676f616b742e41637469766974794163636570746564223a5b7b226e616d65223a226e616d65222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226b696e64222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226964222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2272657175657374222c226e756d626572223a342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e416e79227d2c7b226e616d65223a22726561736f6e222c226e756d626572223a352c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a22737461747573222c226e756d626572223a362c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a22626f6479222c226e756d626572223a372c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226279746573222c22747970654e616d65223a22227d5d2c22676f616b742e41637469766974794661696c6564223a5b7b226e616d65223a226e616d65222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226b696e64222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226964222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2272657175657374222c226e756d626572223a342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e416e79227d2c7b226e616d65223a226572726f72222c226e756d626572223a352c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226572726f725f74797065222c226e756d626572223a362c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a22617474656d707473222c226e756d626572223a372c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d5d2c22676f616b742e44656c69766572794661696c6564223a5b7b226e616d65223a227265636569766572222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2272656d696e646572222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226d657373616765222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e416e79227d2c7b226e616d65223a226572726f72222c226e756d626572223a342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226572726f725f74797065222c226e756d626572223a352c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e416e79223a5b7b226e616d65223a22747970655f75726c222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2276616c7565222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226279746573222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e446f75626c6556616c7565223a5b7b226e616d65223a2276616c7565222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22646f75626c65222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e456d707479223a5b5d2c22676f6f676c652e70726f746f6275662e4669656c64223a5b7b226e616d65223a226b696e64222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e4669656c642e4b696e64227d2c7b226e616d65223a2263617264696e616c697479222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e4669656c642e43617264696e616c697479227d2c7b226e616d65223a226e756d626572222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a226e616d65222c226e756d626572223a342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a22747970655f75726c222c226e756d626572223a362c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a226f6e656f665f696e646578222c226e756d626572223a372c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d2c7b226e616d65223a227061636b6564222c226e756d626572223a382c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22626f6f6c222c22747970654e616d65223a22227d2c7b226e616d65223a226f7074696f6e73222c226e756d626572223a392c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a227265706561746564206d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e4f7074696f6e227d2c7b226e616d65223a226a736f6e5f6e616d65222c226e756d626572223a31302c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2264656661756c745f76616c7565222c226e756d626572223a31312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e4669656c642e43617264696e616c697479223a5b7b226e616d65223a2243415244494e414c4954595f554e4b4e4f574e222c226e756d626572223a302c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a2243415244494e414c4954595f4f5054494f4e414c222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a2243415244494e414c4954595f5245515549524544222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a2243415244494e414c4954595f5245504541544544222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e4669656c642e4b696e64223a5b7b226e616d65223a22545950455f554e4b4e4f574e222c226e756d626572223a302c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f444f55424c45222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f464c4f4154222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f494e543634222c226e756d626572223a332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f55494e543634222c226e756d626572223a342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f494e543332222c226e756d626572223a352c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f46495845443634222c226e756d626572223a362c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f46495845443332222c226e756d626572223a372c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f424f4f4c222c226e756d626572223a382c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f535452494e47222c226e756d626572223a392c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f47524f5550222c226e756d626572223a31302c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f4d455353414745222c226e756d626572223a31312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f4259544553222c226e756d626572223a31322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f55494e543332222c226e756d626572223a31332c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f454e554d222c226e756d626572223a31342c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f5346495845443332222c226e756d626572223a31352c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f5346495845443634222c226e756d626572223a31362c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f53494e543332222c226e756d626572223a31372c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d2c7b226e616d65223a22545950455f53494e543634222c226e756d626572223a31382c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e496e74333256616c7565223a5b7b226e616d65223a2276616c7565222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743332222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e496e74363456616c7565223a5b7b226e616d65223a2276616c7565222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22696e743634222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e4c69737456616c7565223a5b7b226e616d65223a2276616c756573222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a227265706561746564206d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e56616c7565227d5d2c22676f6f676c652e70726f746f6275662e4e756c6c56616c7565223a5b7b226e616d65223a224e554c4c5f56414c5545222c226e756d626572223a302c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22656e756d2076616c7565222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e4f7074696f6e223a5b7b226e616d65223a226e616d65222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2276616c7565222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e416e79227d5d2c22676f6f676c652e70726f746f6275662e537472696e6756616c7565223a5b7b226e616d65223a2276616c7565222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e537472756374223a5b7b226e616d65223a226669656c6473222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226d6170206f66206d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e5374727563742e4669656c6473456e747279227d5d2c22676f6f676c652e70726f746f6275662e5374727563742e4669656c6473456e747279223a5b7b226e616d65223a226b6579222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a2276616c7565222c226e756d626572223a322c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a226d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e56616c7565227d5d2c22676f6f676c652e70726f746f6275662e55496e74333256616c7565223a5b7b226e616d65223a2276616c7565222c226e756d626572223a312c226f6e656f66223a22222c2272656d6f766564223a66616c73652c2274797065223a2275696e743332222c22747970654e616d65223a22227d5d2c22676f6f676c652e70726f746f6275662e56616c7565223a5b7b226e616d65223a226e756c6c5f76616c7565222c226e756d626572223a312c226f6e656f66223a226b696e64222c2272656d6f766564223a66616c73652c2274797065223a22656e756d222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e4e756c6c56616c7565227d2c7b226e616d65223a226e756d6265725f76616c7565222c226e756d626572223a322c226f6e656f66223a226b696e64222c2272656d6f766564223a66616c73652c2274797065223a22646f75626c65222c22747970654e616d65223a22227d2c7b226e616d65223a22737472696e675f76616c7565222c226e756d626572223a332c226f6e656f66223a226b696e64222c2272656d6f766564223a66616c73652c2274797065223a22737472696e67222c22747970654e616d65223a22227d2c7b226e616d65223a22626f6f6c5f76616c7565222c226e756d626572223a342c226f6e656f66223a226b696e64222c2272656d6f766564223a66616c73652c2274797065223a22626f6f6c222c22747970654e616d65223a22227d2c7b226e616d65223a227374727563745f76616c7565222c226e756d626572223a352c226f6e656f66223a226b696e64222c2272656d6f766564223a66616c73652c2274797065223a226d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e537472756374227d2c7b226e616d65223a226c6973745f76616c7565222c226e756d626572223a362c226f6e656f66223a226b696e64222c2272656d6f766564223a66616c73652c2274797065223a226d657373616765222c22747970654e616d65223a22676f6f676c652e70726f746f6275662e4c69737456616c7565227d5d7d7d
\.



COPY goakt.wake_ups (id, number, kind, at, is_reminder, was_taken, written_by) FROM stdin;
sum/main	1	sum	2120-06-01 05:39:01.684781+00	t	f	772
durable.counter/x--a_b	2	durable.counter	2020-06-01 00:39:05.427597+00	t	f	824
neighbour.caller/early	4	neighbour.caller	2020-05-31 23:39:05.78439+00	t	f	837
durable.counter/yearly	5	durable.counter	2021-01-01 00:00:00+00	t	f	839
neighbour.ledger/busy0	7	neighbour.ledger	2020-05-31 23:39:10.821376+00	f	t	851
\.



SELECT pg_catalog.setval('goakt.events_serial_seq', 3, true);



SELECT pg_catalog.setval('goakt.marks_number_seq', 1, true);



SELECT pg_catalog.setval('goakt.messages_number_seq', 8, true);



SELECT pg_catalog.setval('goakt.wake_ups_number_seq', 7, true);



ALTER TABLE ONLY goakt.actors
    ADD CONSTRAINT actors_pkey PRIMARY KEY (id) WITH (deduplicate_items=off);



ALTER TABLE ONLY goakt.events
    ADD CONSTRAINT events_pkey PRIMARY KEY (serial);



ALTER TABLE ONLY goakt.expired_tombstones
    ADD CONSTRAINT expired_tombstones_pkey PRIMARY KEY (created);



ALTER TABLE ONLY goakt.failures
    ADD CONSTRAINT failures_pkey PRIMARY KEY (id, digest);



ALTER TABLE ONLY goakt.feed
    ADD CONSTRAINT feed_pkey PRIMARY KEY (last_position);



ALTER TABLE ONLY goakt.feed_progress
    ADD CONSTRAINT feed_progress_pkey PRIMARY KEY (step);



ALTER TABLE ONLY goakt.forgiven_servers
    ADD CONSTRAINT forgiven_servers_pkey PRIMARY KEY (server);



ALTER TABLE ONLY goakt.horizons
    ADD CONSTRAINT horizons_pkey PRIMARY KEY (id, number);



ALTER TABLE ONLY goakt.index_entries
    ADD CONSTRAINT index_entries_pkey PRIMARY KEY (id, field, value);



ALTER TABLE ONLY goakt.lease_exchanges
    ADD CONSTRAINT lease_exchanges_pkey PRIMARY KEY (process, serial);



ALTER TABLE ONLY goakt.lease_nodes
    ADD CONSTRAINT lease_nodes_pkey PRIMARY KEY (process);



ALTER TABLE ONLY goakt.losses
    ADD CONSTRAINT losses_pkey PRIMARY KEY (id);



ALTER TABLE ONLY goakt.marks
    ADD CONSTRAINT marks_pkey PRIMARY KEY (server, slot) WITH (deduplicate_items=off);



ALTER TABLE ONLY goakt.messages
    ADD CONSTRAINT messages_pkey PRIMARY KEY (id, number);



ALTER TABLE ONLY goakt.meta
    ADD CONSTRAINT meta_pkey PRIMARY KEY (store);



ALTER TABLE ONLY goakt.places
    ADD CONSTRAINT places_pkey PRIMARY KEY (place);



ALTER TABLE ONLY goakt.record_batches
    ADD CONSTRAINT record_batches_pkey PRIMARY KEY (cluster, "position");



ALTER TABLE ONLY goakt.records
    ADD CONSTRAINT records_pkey PRIMARY KEY (cluster, kind, key_digest);



ALTER TABLE ONLY goakt.replies
    ADD CONSTRAINT replies_pkey PRIMARY KEY (id, key);



ALTER TABLE ONLY goakt.stored_actors
    ADD CONSTRAINT stored_actors_pkey PRIMARY KEY (cluster, name);



ALTER TABLE ONLY goakt.tombstones
    ADD CONSTRAINT tombstones_pkey PRIMARY KEY (id, created);



ALTER TABLE ONLY goakt.type_catalog
    ADD CONSTRAINT type_catalog_pkey PRIMARY KEY (is_only_row);



ALTER TABLE ONLY goakt.wake_ups
    ADD CONSTRAINT wake_ups_pkey PRIMARY KEY (id, number);



CREATE INDEX activities ON goakt.messages USING btree (id, kind, name) WHERE (kind = 'activity'::goakt.message_kind);



CREATE INDEX dead_letters ON goakt.messages USING btree (id, number) WHERE dead;



CREATE INDEX empty_rows ON goakt.actors USING btree (id) WHERE (type = ''::text);



CREATE INDEX entries_by_value ON goakt.index_entries USING btree (kind, field, value, id);



CREATE INDEX failures_by_time ON goakt.failures USING btree (last_at);



CREATE INDEX histories ON goakt.events USING btree (id, number);



CREATE INDEX marks_in_order ON goakt.marks USING btree (number);



CREATE INDEX positions ON goakt.messages USING btree (split_part(id, '/'::text, 1)) WITH (deduplicate_items=off) WHERE (kind = 'position'::goakt.message_kind);



CREATE INDEX queues ON goakt.messages USING btree (id, (
CASE
    WHEN (attempts > 0) THEN 'retries'::text
    WHEN (name IS NULL) THEN 'sent'::text
    ELSE 'reminders'::text
END), (
CASE
    WHEN dead THEN 'infinity'::timestamp with time zone
    WHEN ((name IS NULL) AND (attempts = 0)) THEN '-infinity'::timestamp with time zone
    ELSE due
END), number) WHERE (NOT dead);



CREATE INDEX records_in_order ON goakt.records USING btree (cluster, "position");



CREATE INDEX reminders ON goakt.messages USING btree (id, kind, name, (
CASE
    WHEN dead THEN 'infinity'::timestamp with time zone
    WHEN ((name IS NULL) AND (attempts = 0)) THEN '-infinity'::timestamp with time zone
    ELSE due
END)) WITH (deduplicate_items=off) WHERE (name IS NOT NULL);



CREATE INDEX replies_by_actor ON goakt.replies USING btree (hashtextextended(id, (0)::bigint), expires);



CREATE INDEX replies_expires_idx ON goakt.replies USING btree (expires);



CREATE INDEX retries ON goakt.messages USING btree (due) WHERE ((attempts > 0) AND (NOT dead));



CREATE INDEX stamps ON goakt.actors USING btree (split_part(id, '/'::text, 1), stamp, substr(id, (strpos(id, '/'::text) + 1))) WHERE (type <> ''::text);



CREATE INDEX tombstones_expires_idx ON goakt.tombstones USING btree (expires);



CREATE INDEX wake_ups_by_time ON goakt.wake_ups USING btree (kind, at);



CREATE INDEX wake_ups_by_writer ON goakt.wake_ups USING btree (written_by);



CREATE INDEX wake_ups_of_reminders ON goakt.wake_ups USING btree (kind, at, number) WHERE is_reminder;

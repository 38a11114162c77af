-- The requests of operators and of the upkeep. None of them reads a whole table.

-- Returns the percentage of a table that a count may read, which is 100 up to 1,000 pages.
CREATE FUNCTION sample_percentage(relation regclass) RETURNS float8
  RETURN 100 * 1000 / greatest(1000, pg_relation_size(relation) / current_setting('block_size')::float8);

-- Extrapolates from a sample, because the planner's statistics may be missing or hours old.
CREATE FUNCTION store_status(caller text[], OUT server_version text, OUT states bigint, OUT empty_rows bigint,
  OUT sent bigint, OUT reminders bigint, OUT last_event bigint, OUT keys bigint, OUT is_estimate bool,
  OUT activities bigint, OUT expiries bigint, OUT spawned bigint) AS $$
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
END $$ LANGUAGE plpgsql;

-- The bytes are those that autovacuum has last seen, because pg_total_relation_size waits for locks.
CREATE FUNCTION table_sizes(caller text[]) RETURNS TABLE (table_name text, live_rows bigint, bytes bigint)
SET enable_seqscan = on AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT heap.relname::text,
    -- The counter of live rows lags, and a crash or a failover resets it.
    greatest(pg_stat_get_live_tuples(heap.oid), heap.reltuples::bigint),
    (SELECT sum(part.relpages) * current_setting('block_size')::bigint FROM pg_class part
      WHERE part.oid = ANY (ARRAY[heap.oid, heap.reltoastrelid]
        || ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = heap.oid)))::bigint
  FROM pg_class heap WHERE heap.relnamespace = '{schema}'::regnamespace AND heap.relkind = 'r'
  ORDER BY heap.relname;
END $$ LANGUAGE plpgsql;

-- Returns what keeps vacuum from removing the dead rows of this database, if anything does. It uses
-- only columns that every role may read.
--
-- An open transaction that has written holds back the snapshots of all others, in all databases. So
-- if several holders have the same age, it is the cause.
CREATE FUNCTION oldest_snapshot(caller text[]) RETURNS TABLE (holder text, horizon bigint, transactions bigint)
SET enable_seqscan = on AS $$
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
END $$ LANGUAGE plpgsql;

-- Returns a row for each replica, or one without a name. A role without pg_monitor sees only the
-- names. The result is limited, because datacenters publish it.
CREATE FUNCTION list_replicas(caller text[])
RETURNS TABLE (synchronous_standbys text, replica text, is_synchronous boolean, lag_ms bigint)
SET enable_seqscan = on AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT names, application_name, sync_state IN ('sync', 'quorum'),
    -- An idle replica reports no lag.
    CASE WHEN state IS NOT NULL THEN coalesce(extract(epoch FROM replay_lag) * 1000, 0)::bigint END
  FROM current_setting('synchronous_standby_names') AS names
    LEFT JOIN pg_stat_replication ON state IS DISTINCT FROM 'backup'
  ORDER BY application_name LIMIT 16;
END $$ LANGUAGE plpgsql;

-- Only a plan for the given prefix can turn it into a range of the index.
CREATE FUNCTION list_actors(caller text[], prefix text, after_id text, max_rows bigint)
RETURNS TABLE (id text, version bigint, size int, type text, state bytea)
SET plan_cache_mode = force_custom_plan AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor.id, actor.version, length(actor.state), actor.type, ''::bytea FROM actors actor
  WHERE starts_with(actor.id, prefix) AND actor.id > after_id AND actor.type <> ''
  ORDER BY actor.id LIMIT max_rows;
END $$ LANGUAGE plpgsql;

CREATE FUNCTION get_actor(caller text[], wanted_id text)
RETURNS TABLE (id text, version bigint, size int, type text, state bytea)
SET plan_cache_mode = force_custom_plan AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor.id, actor.version, length(actor.state), actor.type, actor.state FROM actors actor
  WHERE actor.id = wanted_id AND actor.type <> '';
END $$ LANGUAGE plpgsql;

-- `created` is a time in microseconds. A plan from the time of an empty table might use the primary key.
CREATE FUNCTION list_empty_rows(caller text[], after_id text, max_rows bigint)
RETURNS TABLE (id text, token uuid, version bigint, created bigint, age_in_seconds bigint)
SET plan_cache_mode = force_custom_plan AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT actor.id, actor.token, actor.version, actor.created,
    extract(epoch FROM now())::bigint - actor.created / 1000000
  FROM actors actor WHERE actor.type = '' AND actor.id > after_id ORDER BY actor.id LIMIT max_rows;
END $$ LANGUAGE plpgsql;

-- Serves Connection::list_last_replies. It scans replies_by_actor backwards; see some_keys.
CREATE FUNCTION list_last_replies(caller text[], actor text, max_rows bigint, max_bytes bigint) RETURNS SETOF bytea AS $$
BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT latest.body FROM (
    SELECT id, body, expires FROM replies
    WHERE hashtextextended(id, 0) = hashtextextended(actor, 0) AND expires > now()
    ORDER BY expires DESC LIMIT max_rows) latest
  WHERE latest.id = actor AND length(latest.body) <= max_bytes ORDER BY latest.expires DESC;
END $$ LANGUAGE plpgsql;

-- Serves Connection::erase_replies. The keys remain, so that a late retry cannot store the data again.
CREATE FUNCTION erase_replies(caller text[], actor text, after_key text, max_rows bigint,
  OUT erased bigint, OUT last_key text) AS $$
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
END $$ LANGUAGE plpgsql;

-- The frame of the transaction that creates or migrates a store; see internal/migrations.cc.

-- name: begin()
-- Later statements must see what the node before this one has committed.
BEGIN ISOLATION LEVEL READ COMMITTED;

-- name: configure()
-- A migration may take any time, but must end soon after its node has died or hangs.
DO $$ BEGIN
  SET LOCAL search_path = {schema}, pg_temp;
  SET LOCAL check_function_bodies = off;  -- A function may call one of a later file.
  SET LOCAL standard_conforming_strings = on;  -- Regular expressions have backslashes.
  SET LOCAL row_security = off;  -- A policy must not keep a row from being migrated.
  SET LOCAL exit_on_error = off;  -- It also ends the session for an error that a script catches.
  SET LOCAL lock_timeout = 0;
  SET LOCAL statement_timeout = 0;
  IF current_setting('transaction_timeout', true) IS NOT NULL THEN SET LOCAL transaction_timeout = 0; END IF;
  SET LOCAL idle_in_transaction_session_timeout = '30s';
  BEGIN
    SET LOCAL client_connection_check_interval = '250ms';
  EXCEPTION WHEN invalid_parameter_value THEN
    NULL;  -- A server on Windows notices a dead node only at the end of the statement.
  END;
END $$;

-- name: wait_for_turn()
SELECT pg_advisory_xact_lock(hashtext('goakt'), hashtext('{schema}'));

-- name: find_store()
-- Unlike to_regclass(), this does not use a cache that may date from before the turn.
SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = btrim('{schema}', '"') AND tablename = 'meta'),
  quote_ident(current_user);

-- name: read_version()
SELECT layout FROM {schema}.meta;

-- name: create_schema()
-- IF NOT EXISTS would require the privilege to create it.
DO $$ BEGIN
  IF to_regnamespace('{schema}') IS NULL THEN CREATE SCHEMA {schema}; END IF;
END $$;

-- name: exclude_old_nodes()
-- Each request reads `meta`, so none overlaps the migration. The timeout exceeds the time after which
-- autovacuum gives up a table.
DO $$ BEGIN
  SET LOCAL lock_timeout = '5s';
  LOCK meta;
END $$;

-- name: spare_old_nodes()
-- Their requests queue behind a statement that waits for a table, so it gives up before they do.
SET LOCAL lock_timeout = '100ms';

-- name: insert_meta(version, oldest_version)
INSERT INTO meta (store, layout, oldest_version) VALUES (gen_random_uuid(), $1, $2);

-- name: update_meta(version, oldest_version)
UPDATE meta SET layout = $1, oldest_version = $2;

-- name: commit()
COMMIT;

-- What a new session asks before it knows the schema version of the store. These statements must work
-- with all versions.

-- name: describe_server()
SELECT current_setting('server_version_num')::int >= 150000 AS is_supported,
  to_regclass('{schema}.meta') IS NOT NULL AS has_store;

-- name: wait_for_meta()
-- A backend that waits for a lock does not notice that its client has left, so without a timeout each
-- attempt during a long migration would leave one behind.
DO $$ BEGIN
  SET LOCAL lock_timeout = '1s';
  PERFORM FROM {schema}.meta;
EXCEPTION WHEN lock_not_available THEN
  IF pg_try_advisory_xact_lock_shared(hashtext('goakt'), hashtext('{schema}')) THEN RAISE; END IF;
  RAISE SQLSTATE '55L02' USING MESSAGE = 'the store is being migrated; the node that does so logs the progress';
END $$;

-- name: read_meta()
SELECT store, layout, to_jsonb(meta) ->> 'system' FROM {schema}.meta;

-- name: check_right_to_migrate()
DO $$ BEGIN
  IF NOT (SELECT pg_has_role(relowner, 'USAGE') AND has_schema_privilege(relnamespace, 'CREATE')
    FROM pg_class WHERE oid = '{schema}.meta'::regclass)
  THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = format('the role %I cannot migrate the store in the '
      'schema {schema}; start one node with the role that owns the schema and its tables', current_user);
  END IF;
END $$;

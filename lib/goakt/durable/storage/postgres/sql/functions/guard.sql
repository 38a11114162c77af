-- Nodes of layout 1 call this for each new connection.
CREATE FUNCTION guard(expected uuid) RETURNS bool STABLE AS $$ BEGIN
  RAISE object_not_in_prerequisite_state USING MESSAGE = format(
    'the store has layout %s, but this version supports only layout 1', (SELECT layout FROM {schema}.meta));
END $$ LANGUAGE plpgsql;

-- Part of every request, because settings and the store's system can change, and a pooler can change
-- the server. All later layouts must keep this signature, so that they refuse older nodes.
CREATE FUNCTION guard(caller text[]) RETURNS bool STABLE AS $$ DECLARE m record; problem text; BEGIN
  SELECT store, layout, system INTO STRICT m FROM {schema}.meta;
  problem := CASE
    WHEN m.store <> caller[1]::uuid THEN format('the store has the id %s instead of %s', m.store, caller[1])
    WHEN m.layout <> caller[3]::int THEN
      format('the store has layout %s, but this version supports only layout %s', m.layout, caller[3])
    WHEN caller[2] NOT IN ('', m.system) THEN
      format('the store belongs to the actor system "%s", not to "%s"; give each system its own '
        'state.postgres.schema, or take the store over with goaktctl state reassign', m.system, caller[2])
    WHEN current_setting('transaction_read_only') = 'on' THEN 'the server is read-only'
    WHEN current_setting('fsync') = 'off' THEN 'with fsync = off, a crash loses commits'
    WHEN current_setting('synchronous_commit') = 'off' THEN
      'with synchronous_commit = off, a crash loses commits'
    WHEN current_setting('synchronous_commit') = 'local'
      AND current_setting('synchronous_standby_names') <> '' THEN
      'with synchronous_commit = local, a failover loses commits'
  END;
  IF problem IS NOT NULL THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = problem;
  END IF;
  -- Only a warning tells that a commit has not reached the standby.
  IF current_setting('client_min_messages') = 'error' THEN
    PERFORM set_config('client_min_messages', 'warning', true);
  END IF;
  RETURN true;
END $$ LANGUAGE plpgsql;

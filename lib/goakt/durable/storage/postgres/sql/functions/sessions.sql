-- Tells a node what has become of its sessions whose statements have timed out. Each statement
-- begins with the label of its session. One that waits for its client does not count as running,
-- because it ends only if the node closes the connection. With track_activities = off, the server shows no
-- statements, so the process id in the label must do.
--
-- A session that has this process to itself gets the isolation level once; see Session::send_all().
CREATE FUNCTION inspect_sessions(caller text[], labels text[], greeting_process bigint)
RETURNS TABLE (label text, is_running bool, awaits_standby bool, standby_names text, own_process int) AS $$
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
END $$ LANGUAGE plpgsql;

-- Nodes of earlier schema versions cannot use this one, so their functions are removed. The schema may
-- also have functions of an administrator.
EXECUTE (
  SELECT coalesce('DROP FUNCTION ' || string_agg(oid::regprocedure::text, ', '), '') FROM pg_proc
  WHERE pronamespace = '{schema}'::regnamespace AND proname = ANY ('{
    after, retry, guard, refuse, is_free, lock_row, fence, read, rewake, save, save_each, retry_message,
    verify, look_up, take, poll, list_events, backlog, write_entries, reindex, stale_stamps, list_stale,
    time_out, in_time, in_order, with_value, find_matches, query_index}'));

-- The second statement rewrites the table. That removes the dead rows of earlier polls, and hides the
-- row from older snapshots: a request of an old node that has waited for this migration fails.
ALTER TABLE meta ADD oldest_version int NOT NULL DEFAULT 6;
ALTER TABLE meta ALTER oldest_version TYPE int USING 6;

-- An exchange that reads only a sample of the table of nodes; see LeaseSample in lease/lease_connection.h. The two
-- statements share a transaction.

-- name: begin_sample(caller)
-- The functions of the store expect the settings of exchange_lease(); see function_settings.sql. The lock has its
-- own statement, so that the snapshot of the next one contains each change that has preceded the renewal.
SELECT set_config('search_path', '{schema}, pg_temp', true), set_config('plan_cache_mode', 'force_generic_plan', true),
  set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
  set_config('jit', 'off', true), set_config('lock_timeout', '2s', true),
  {schema}.guard($1), {schema}.lock_lease(false);

-- name: exchange_sample(caller, own, renews, leaves, retention_ms, changes, expected, fresh,
--   epoch, epoch_token, server, nodes, processes)
-- Returns the columns of exchange_lease(), and whether the rows are a sample. Counting a column that has no index
-- reads each page of `lease_nodes` once, instead of one for each row.
WITH noted AS MATERIALIZED (
  SELECT {schema}.note_exchange($2, $3) FROM {schema}.meta
  WHERE epoch = $9 AND epoch_token = $10 AND hashtextextended({schema}.current_history(), 0) | 1 = $11
    AND (SELECT count(name) FROM {schema}.lease_nodes) = $12)
SELECT *, false FROM {schema}.exchange_lease($1, $2, $3, $4, $5, $6, $7, $8) WHERE NOT EXISTS (SELECT FROM noted)
UNION ALL
SELECT $11, NULL, NULL, NULL, NULL, NULL, NULL, latest.process, NULL, NULL, '', NULL, NULL, NULL, latest.renewals,
  greatest(0, extract(epoch FROM now() - latest.seen_at) * 1000)::bigint, true
FROM noted, unnest($13) wanted (process), {schema}.last_exchange(wanted.process) latest;

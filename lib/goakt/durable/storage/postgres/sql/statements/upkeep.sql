-- name: transaction_id_age(caller)
-- All databases of a server share its transaction ids, so the oldest one stops the writes of all. A
-- connection limit of -2 marks a database whose removal was interrupted, which does not count.
SELECT datname::text, age(datfrozenxid)::bigint FROM pg_database
WHERE {schema}.guard($1) AND datconnlimit <> -2 ORDER BY 2 DESC, 1 LIMIT 1;

-- name: store_status(caller, activity_prefix, expiry, position)
-- The function counts all rows that have names as reminders. Their counts by type follow its columns.
SELECT status.*, named.* FROM {schema}.store_status($1) status,
  {schema}.sample_percentage('{schema}.messages') percentage, LATERAL (
    SELECT (count(*) FILTER (WHERE NOT starts_with(name, $2) AND name NOT IN ($3, $4)) * 100 / percentage)::bigint,
      (count(*) FILTER (WHERE starts_with(name, $2)) * 100 / percentage)::bigint,
      (count(*) FILTER (WHERE name = $3) * 100 / percentage)::bigint
    FROM {schema}.messages TABLESAMPLE SYSTEM (percentage) REPEATABLE (0)) named (reminders, activities, expiries);

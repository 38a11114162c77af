-- name: transaction_id_age(caller)
-- All databases of a server share its transaction ids, so the oldest one stops the writes of all. A
-- connection limit of -2 marks a database whose removal was interrupted, which does not count.
SELECT datname::text, age(datfrozenxid)::bigint FROM pg_database
WHERE {schema}.guard($1) AND datconnlimit <> -2 ORDER BY 2 DESC, 1 LIMIT 1;

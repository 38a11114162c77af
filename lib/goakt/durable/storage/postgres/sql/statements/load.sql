-- name: names_after(caller, id, after, most)
-- Continues the 'reminder' rows of read_actors(); see rest_of_load() in durable_work.h.
SELECT 'reminder'::text, name, NULL::bytea, NULL::bigint, NULL::bigint, schedule, due, dead
FROM {schema}.queued_messages WHERE (SELECT {schema}.guard($1)) AND id = $2 AND name > $3
ORDER BY name LIMIT $4;

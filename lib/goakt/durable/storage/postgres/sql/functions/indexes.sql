-- Writes index entries, and finds the states whose entries are stale. durable/storage/index.h defines
-- the terms.

CREATE TYPE index_entry AS (id text COLLATE "C", field text COLLATE "C", value bytea);

-- The new stamp and digest of a state, which the first three members identify.
CREATE TYPE reindexed_state AS (id text COLLATE "C", created bigint, state_version bigint, stamp text, digest bigint);

-- See StaleQuery.
CREATE TYPE stale_query AS (kind text, is_exact bool, after_id text, max_rows bigint, max_bytes bigint);

-- Gives the actors `ids` exactly their `entries`, and writes only the differences. Entries of other
-- actors are ignored. The caller has locked the rows of the actors.
CREATE FUNCTION write_entries(ids text[], entries index_entry[]) RETURNS void AS $$ BEGIN
  -- A nested loop would take quadratic time. IS TRUE makes IN a lookup in a hash table, and a full join
  -- is never a nested loop.
  WITH wanted AS (
    SELECT id, field, value, true AS is_wanted FROM unnest(entries) WHERE (id IN (SELECT unnest(ids))) IS TRUE),
  stored AS (
    SELECT id, field, value, place FROM unnest(ids) actor_id, LATERAL (
      SELECT id, field, value, ctid AS place FROM index_entries WHERE id = actor_id ORDER BY field, value) entry),
  compared AS MATERIALIZED (
    SELECT * FROM wanted FULL JOIN stored USING (id, field, value)),
  removed AS (
    DELETE FROM index_entries WHERE ctid = ANY (ARRAY(SELECT place FROM compared WHERE is_wanted IS NULL)))
  INSERT INTO index_entries (id, field, value, kind)
    SELECT id, field, value, split_part(id, '/', 1) FROM compared WHERE place IS NULL;
END $$ LANGUAGE plpgsql;

-- Writes what a backfill has computed. Skips the states that are locked or have been saved since, and
-- returns the number of the others.
CREATE FUNCTION reindex(caller text[], states reindexed_state[], entries index_entry[]) RETURNS bigint AS $$
DECLARE
  computed reindexed_state;
  is_unchanged bool;
  written text[] := '{}';
BEGIN
  PERFORM guard(caller);
  FOREACH computed IN ARRAY states LOOP
    SELECT created = computed.created AND state_version = computed.state_version AND type <> '' INTO is_unchanged
      FROM actors WHERE id = computed.id FOR NO KEY UPDATE SKIP LOCKED;
    IF is_unchanged THEN
      UPDATE actors SET stamp = computed.stamp, digest = computed.digest WHERE id = computed.id;
      written := written || computed.id;
    END IF;
  END LOOP;
  PERFORM write_entries(written, entries);
  RETURN cardinality(written);
END $$ LANGUAGE plpgsql;

-- Returns the stamps of a kind that lack one of the fields or, if `is_exact`, have a further one. It
-- reads one row for each distinct stamp.
CREATE FUNCTION stale_stamps(of_kind text, fields text[], is_exact bool) RETURNS TABLE (stale_stamp text) STABLE AS $$
  WITH RECURSIVE used (stamp) AS (
    (SELECT stamp FROM actors WHERE split_part(id, '/', 1) = of_kind AND type <> '' ORDER BY stamp LIMIT 1)
    UNION ALL
    SELECT (SELECT stamp FROM actors WHERE split_part(id, '/', 1) = of_kind AND type <> '' AND stamp > used.stamp
        ORDER BY stamp LIMIT 1)
      FROM used WHERE used.stamp IS NOT NULL)
  SELECT stamp FROM used
    WHERE NOT string_to_array(stamp, ' ') @> fields OR is_exact AND NOT string_to_array(stamp, ' ') <@ fields
$$ LANGUAGE sql;

-- Returns the next stale states in the order of their ids, up to the one with which they reach `max_bytes`.
CREATE FUNCTION list_stale(caller text[], wanted stale_query, fields text[])
RETURNS TABLE (id text, created bigint, state_version bigint, type text, state bytea)
STABLE SET enable_sort = off AS $$
#variable_conflict use_column
DECLARE
  after_name text := substr(wanted.after_id, strpos(wanted.after_id, '/') + 1);
  bytes bigint := 0;
BEGIN
  PERFORM guard(caller);
  FOR id, created, state_version, type, state IN
    SELECT stale.* FROM stale_stamps(wanted.kind, fields, wanted.is_exact), LATERAL (
      SELECT id, created, state_version, type, state FROM actors
        WHERE split_part(id, '/', 1) = wanted.kind AND stamp = stale_stamp AND type <> ''
          AND substr(id, strpos(id, '/') + 1) >= after_name AND id <> wanted.after_id
        ORDER BY substr(id, strpos(id, '/') + 1) LIMIT wanted.max_rows) stale
    ORDER BY id LIMIT wanted.max_rows
  LOOP
    RETURN NEXT;
    bytes := bytes + length(state);
    EXIT WHEN bytes >= wanted.max_bytes;
  END LOOP;
END $$ LANGUAGE plpgsql;

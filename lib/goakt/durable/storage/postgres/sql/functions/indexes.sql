-- Writes the differences between the stored entries of `ids` and those in the other arrays, which may
-- also have entries of other actors. The caller has locked the rows of the actors.
CREATE FUNCTION write_entries(ids text[], owners text[], fields text[], vals bytea[]) RETURNS void AS $$ BEGIN
  -- IS TRUE makes it a hash lookup, and a full join cannot be planned as a nested loop.
  WITH wanted AS (SELECT *, true AS is_wanted FROM unnest(owners, fields, vals) u (i, f, v)
    WHERE (i IN (SELECT unnest(ids))) IS TRUE),
  stored AS (SELECT e.* FROM unnest(ids) u (actor), LATERAL (
    SELECT id AS i, field AS f, value AS v, ctid AS place FROM index_entries WHERE id = actor OFFSET 0) e),
  compared AS MATERIALIZED (SELECT * FROM wanted FULL JOIN stored USING (i, f, v)),
  removed AS (DELETE FROM index_entries
    WHERE ctid = ANY (ARRAY(SELECT place FROM compared WHERE is_wanted IS NULL)))
  INSERT INTO index_entries (id, field, value, kind)
    SELECT i, f, v, split_part(i, '/', 1) FROM compared WHERE place IS NULL;
END $$ LANGUAGE plpgsql;

-- Returns the number of rows that it has written.
CREATE FUNCTION reindex(caller text[], ids text[], creations bigint[], versions bigint[], stamps text[],
  digests bigint[], owners text[], fields text[], vals bytea[]) RETURNS bigint AS $$
DECLARE i text; c bigint; v bigint; s text; g bigint; written text[] := '{}'; BEGIN
  PERFORM guard(caller);
  FOR i, c, v, s, g IN SELECT * FROM unnest(ids, creations, versions, stamps, digests) LOOP
    CONTINUE WHEN NOT lock_row(i, false);
    UPDATE actors SET stamp = s, digest = g WHERE id = i AND created = c AND state_version = v AND type <> '';
    IF FOUND THEN written := written || i; END IF;
  END LOOP;
  PERFORM write_entries(written, owners, fields, vals);
  RETURN cardinality(written);
END $$ LANGUAGE plpgsql;

-- Returns the stamps of a kind that a StaleQuery selects, with one probe for each distinct stamp.
CREATE FUNCTION stale_stamps(k text, fields text[], is_exact bool) RETURNS TABLE (s text) STABLE AS $$
  WITH RECURSIVE found (s) AS (
    (SELECT stamp FROM actors WHERE split_part(id, '/', 1) = k AND type <> '' ORDER BY stamp LIMIT 1)
    UNION ALL SELECT (SELECT stamp FROM actors WHERE split_part(id, '/', 1) = k AND type <> '' AND stamp > s
      ORDER BY stamp LIMIT 1) FROM found WHERE s IS NOT NULL)
  SELECT s FROM found WHERE NOT string_to_array(s, ' ') @> fields
    OR is_exact AND NOT string_to_array(s, ' ') <@ fields
$$ LANGUAGE sql;

CREATE FUNCTION list_stale(caller text[], k text, fields text[], is_exact bool, after_id text, most bigint,
  max_bytes bigint) RETURNS TABLE (i text, c bigint, v bigint, t text, b bytea) STABLE AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT id, created, state_version, type, state FROM (
      SELECT *, sum(length(state)) OVER (ROWS UNBOUNDED PRECEDING) - length(state) AS earlier FROM (
        SELECT a.* FROM stale_stamps(k, fields, is_exact), LATERAL (
          SELECT * FROM actors WHERE split_part(id, '/', 1) = k AND type <> '' AND stamp = s
            AND id > after_id COLLATE "POSIX" ORDER BY id COLLATE "POSIX" LIMIT most) a
        ORDER BY id LIMIT most) q) r
    WHERE earlier < max_bytes;
END $$ LANGUAGE plpgsql;

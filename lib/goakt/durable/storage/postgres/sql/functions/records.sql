-- The records of each cluster; see durable/storage/record_rows.h.

CREATE TYPE new_record AS (kind text, key text, value bytea, lineage bytea);

-- Serves Connection::read_records. The first row has only the last batch, and the others only a record.
CREATE FUNCTION read_records(caller text[], owner text, known_position bigint, known_tag bigint)
RETURNS TABLE (last_position bigint, last_tag bigint, is_whole bool, kind text, key text, value bytea, lineage bytea)
STABLE SET enable_sort = off AS $$
DECLARE
  unread bigint;
BEGIN
  PERFORM guard(caller);
  SELECT batch.position, batch.tag INTO last_position, last_tag FROM record_batches batch
  WHERE batch.cluster = owner ORDER BY batch.position DESC LIMIT 1;
  is_whole := NOT EXISTS (
    SELECT FROM record_batches batch WHERE batch.cluster = owner AND batch.position = known_position AND batch.tag = known_tag);
  unread := CASE WHEN is_whole THEN 0 ELSE known_position + 1 END;
  RETURN NEXT;
  RETURN QUERY SELECT NULL::bigint, NULL::bigint, NULL::bool, one.kind, one.key, one.value, one.lineage FROM records one
  WHERE one.cluster = owner AND one.position >= unread ORDER BY one.position;
END $$ LANGUAGE plpgsql;

-- Serves Connection::append_records. Of two batches with the same position, the second waits for the first.
CREATE FUNCTION append_records(caller text[], owner text, known_position bigint, known_tag bigint, new_tag bigint,
  added new_record[], remembered bigint) RETURNS bool SET lock_timeout = '5s' SET enable_sort = off AS $$
DECLARE
  latest record;
  one new_record;
BEGIN
  PERFORM guard(caller);
  SELECT batch.position, batch.tag INTO latest FROM record_batches batch
  WHERE batch.cluster = owner ORDER BY batch.position DESC LIMIT 1;
  IF coalesce(latest.position, 0) <> known_position OR coalesce(latest.tag, 0) <> known_tag THEN RETURN false; END IF;
  INSERT INTO record_batches (cluster, position, tag) VALUES (owner, known_position + 1, new_tag) ON CONFLICT DO NOTHING;
  IF NOT FOUND THEN RETURN false; END IF;
  FOREACH one IN ARRAY added LOOP
    INSERT INTO records (cluster, kind, key, key_digest, position, value, lineage)
    VALUES (owner, one.kind, one.key, sha256(convert_to(one.key, 'UTF8')), known_position + 1, one.value, one.lineage)
    ON CONFLICT (cluster, kind, key_digest) DO UPDATE
    SET position = excluded.position, value = excluded.value, lineage = excluded.lineage;
  END LOOP;
  DELETE FROM record_batches batch WHERE batch.cluster = owner AND batch.position = known_position + 1 - remembered;
  DELETE FROM records gone WHERE gone.cluster = owner AND gone.position = known_position + 1 - remembered AND gone.value IS NULL;
  RETURN true;
END $$ LANGUAGE plpgsql;

-- Writes index entries, and finds the states whose entries are stale. durable/storage/index.h defines
-- the terms.

-- name: next_stamp(kind, least_stamp)
SELECT stamp FROM actors INDEXED BY stamps
WHERE substr(id, 1, instr(id, '/') - 1) = :kind AND stamp >= :least_stamp AND type <> ''
ORDER BY stamp LIMIT 1;

-- name: entries_of(id)
SELECT field, value FROM index_entries WHERE id = :id ORDER BY field, value;

-- name: delete_entry(id, field, value)
DELETE FROM index_entries WHERE id = :id AND field = :field AND value = :value;

-- name: insert_entry(id, field, value, kind)
INSERT INTO index_entries (id, field, value, kind) VALUES (:id, :field, :value, :kind);

-- name: restamp(stamp, digest, id, created, state_version)
-- Changes nothing if the state has been saved since the backfill has read it.
UPDATE actors SET stamp = :stamp, digest = :digest
WHERE id = :id AND created = :created AND state_version = :state_version AND type <> '';

-- name: ids_with_stamp(kind, stamp, after_id, max_rows)
SELECT id FROM actors INDEXED BY stamps
WHERE substr(id, 1, instr(id, '/') - 1) = :kind AND stamp = :stamp AND id > :after_id AND type <> ''
ORDER BY id LIMIT :max_rows;

-- name: stale_state(id)
SELECT created, state_version, type, state FROM actors WHERE id = :id;

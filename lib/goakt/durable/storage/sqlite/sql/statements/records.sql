-- The records of each cluster; see durable/storage/record_rows.h.

-- name: last_batch(cluster)
SELECT position, tag FROM record_batches WHERE cluster = :cluster ORDER BY position DESC LIMIT 1;

-- name: has_batch(cluster, position, tag)
SELECT 1 FROM record_batches WHERE cluster = :cluster AND position = :position AND tag = :tag;

-- name: written_after(cluster, position)
SELECT kind, key, value IS NULL, value, lineage FROM records INDEXED BY records_in_order
WHERE cluster = :cluster AND position > :position;

-- name: add_batch(cluster, position, tag)
INSERT INTO record_batches (cluster, position, tag) VALUES (:cluster, :position, :tag);

-- name: put(cluster, kind, key, position, is_removed, value, lineage)
INSERT OR REPLACE INTO records (cluster, kind, key, position, value, lineage)
VALUES (:cluster, :kind, :key, :position, CASE WHEN NOT :is_removed THEN :value END, :lineage);

-- name: forget_batch(cluster, position)
DELETE FROM record_batches WHERE cluster = :cluster AND position = :position;

-- name: forget_removals(cluster, position)
DELETE FROM records INDEXED BY records_in_order WHERE cluster = :cluster AND position = :position AND value IS NULL;

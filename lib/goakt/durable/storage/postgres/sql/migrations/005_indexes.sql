-- See durable/storage/index.h. A save that keeps the type and the stamp is still a heap-only update. The last
-- column only tells a save what it has replaced, which RETURNING cannot.
ALTER TABLE actors ADD stamp text COLLATE "C" NOT NULL DEFAULT '', ADD digest bigint NOT NULL DEFAULT 0,
  ADD state_version bigint NOT NULL DEFAULT 0, ADD has_new_digest bool;
CREATE INDEX stamps ON actors (split_part(id, '/', 1), stamp, id COLLATE "POSIX") WHERE type <> '';
-- Frequent vacuums let queries use index-only scans.
CREATE TABLE index_entries (id text COLLATE "C", field text COLLATE "C", value bytea,
  kind text COLLATE "C" NOT NULL, PRIMARY KEY (id, field, value))
  WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_insert_scale_factor = 0.02);
CREATE INDEX entries_by_value ON index_entries (kind, field, value, id COLLATE "POSIX");

-- See durable/storage/index.h.
ALTER TABLE actors ADD COLUMN stamp TEXT NOT NULL DEFAULT '';
ALTER TABLE actors ADD COLUMN digest INTEGER NOT NULL DEFAULT 0;
ALTER TABLE actors ADD COLUMN state_version INTEGER NOT NULL DEFAULT 0;
CREATE INDEX stamps ON actors (substr(id, 1, instr(id, '/') - 1), stamp, id) WHERE type <> '';
CREATE TABLE index_entries (id TEXT NOT NULL, field TEXT NOT NULL, value BLOB NOT NULL,
  kind TEXT NOT NULL, PRIMARY KEY (id, field, value)) WITHOUT ROWID;
CREATE INDEX entries_by_value ON index_entries (kind, field, value, id);

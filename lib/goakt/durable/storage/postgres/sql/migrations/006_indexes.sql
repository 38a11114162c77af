-- These indexes lose their second collation. The tables are only read.
DROP INDEX stamps, entries_by_value;
CREATE INDEX entries_by_value ON index_entries (kind, field, value, id);
CREATE INDEX stamps ON actors (split_part(id, '/', 1), stamp, substr(id, strpos(id, '/') + 1)) WHERE type <> '';

-- SQLite cannot add a primary key to a table.
ALTER TABLE meta RENAME TO old_meta;
CREATE TABLE meta (
  store TEXT PRIMARY KEY,
  layout INTEGER NOT NULL,
  oldest_version INTEGER NOT NULL DEFAULT 6,
  system TEXT NOT NULL DEFAULT '',
  forgotten INTEGER NOT NULL DEFAULT 0
);
INSERT INTO meta (store, layout, system, forgotten) SELECT store, layout, system, forgotten FROM old_meta;
DROP TABLE old_meta;

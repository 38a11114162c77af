-- A store of release 1.2.0: its statements, unchanged, and then the rows of one save.
PRAGMA journal_mode = WAL;
CREATE TABLE meta (store TEXT NOT NULL, layout INTEGER NOT NULL);
CREATE TABLE actors (id TEXT PRIMARY KEY, token TEXT NOT NULL, version INTEGER NOT NULL DEFAULT 0,
  type TEXT NOT NULL DEFAULT '', state BLOB NOT NULL DEFAULT x'');
CREATE TABLE messages (n INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT NOT NULL, name TEXT NOT NULL,
  due INTEGER NOT NULL, wake INTEGER NOT NULL, attempts INTEGER NOT NULL DEFAULT 0,
  error TEXT NOT NULL DEFAULT '', body BLOB NOT NULL);
CREATE TABLE events (position INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT NOT NULL,
  at INTEGER NOT NULL, type TEXT NOT NULL, body BLOB NOT NULL);
CREATE TABLE replies (id TEXT NOT NULL, key TEXT NOT NULL, expires INTEGER NOT NULL,
  body BLOB NOT NULL, PRIMARY KEY (id, key));
CREATE INDEX replies_by_expiry ON replies (expires);
CREATE INDEX messages_by_id ON messages (id);
CREATE INDEX messages_by_wake ON messages (wake);
CREATE INDEX failed_messages ON messages (n) WHERE attempts > 0;
CREATE INDEX reminders ON messages (id, name) WHERE name <> '';

INSERT INTO meta VALUES ('0b9e3c52-6f1d-4a7e-9c35-2d8f41a6b7e0', 1);
INSERT INTO actors VALUES ('a/1', '7c1f0a44-93d2-4b6e-8a17-5e0c2d9b3f61', 1, 'test.State', CAST('one' AS BLOB));
INSERT INTO messages (id, name, due, wake, body) VALUES ('a/1', '', 1, 1, CAST('m' AS BLOB)),
  ('a/1', 'later', 9e18, 9e18, CAST('r' AS BLOB));
INSERT INTO events (id, at, type, body) VALUES ('a/1', 1, 'test.Event', CAST('first' AS BLOB));
INSERT INTO replies VALUES ('a/1', 'key', 9e18, CAST('kept' AS BLOB));

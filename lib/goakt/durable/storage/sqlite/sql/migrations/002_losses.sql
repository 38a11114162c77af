-- `forgotten` is the greatest `created` of the tombstones that have expired.
ALTER TABLE meta ADD COLUMN system TEXT NOT NULL DEFAULT '';
ALTER TABLE meta ADD COLUMN forgotten INTEGER NOT NULL DEFAULT 0;
ALTER TABLE actors ADD COLUMN created INTEGER NOT NULL DEFAULT 0;
CREATE TABLE tombstones (id TEXT NOT NULL, created INTEGER NOT NULL, expires INTEGER NOT NULL,
  PRIMARY KEY (id, created));
CREATE INDEX tombstones_by_expiry ON tombstones (expires);
CREATE TABLE losses (id TEXT PRIMARY KEY, version INTEGER NOT NULL, at INTEGER NOT NULL);

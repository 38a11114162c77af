ALTER TABLE horizons ADD COLUMN moved_at INTEGER NOT NULL DEFAULT 0;
UPDATE horizons SET moved_at = strftime('%s') * 1000000000;

CREATE TABLE feed_progress (
  only_row INTEGER PRIMARY KEY,
  swept_id TEXT NOT NULL DEFAULT '',
  forgotten_number INTEGER NOT NULL DEFAULT 0
);
INSERT INTO feed_progress DEFAULT VALUES;

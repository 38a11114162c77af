-- `horizons` has the cursor of the last expired event of each history, and under the empty id
-- that of the feed. Deleted events have left gaps, which get empty events.
ALTER TABLE events ADD COLUMN number INTEGER NOT NULL DEFAULT 0;
ALTER TABLE events ADD COLUMN tag INTEGER NOT NULL DEFAULT 0;
UPDATE events SET number = counted.number
  FROM (SELECT position, row_number() OVER (PARTITION BY id ORDER BY position) AS number FROM events) counted
  WHERE events.position = counted.position;
CREATE INDEX histories ON events (id, number);
CREATE TABLE horizons (id TEXT PRIMARY KEY, number INTEGER NOT NULL, tag INTEGER NOT NULL) WITHOUT ROWID;
INSERT INTO horizons
  SELECT '', expired, 0 FROM (SELECT coalesce((SELECT min(position) - 1 FROM events), seq) AS expired
    FROM sqlite_sequence WHERE name = 'events') WHERE expired > 0;
WITH RECURSIVE assigned (p) AS (SELECT min(position) FROM events UNION ALL
    SELECT p + 1 FROM assigned WHERE p < (SELECT seq FROM sqlite_sequence WHERE name = 'events'))
  INSERT INTO events (position, id, at, type, body) SELECT p, '', 0, '', x'' FROM assigned
  WHERE p IS NOT NULL AND NOT EXISTS (SELECT 1 FROM events WHERE position = p);

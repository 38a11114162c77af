ALTER TABLE events ALTER id TYPE text COLLATE "C", ADD number bigint NOT NULL DEFAULT 0,
  ADD tag bigint NOT NULL DEFAULT 0;
UPDATE events SET number = counted.number
  FROM (SELECT n, row_number() OVER (PARTITION BY id ORDER BY position, n) AS number FROM events) counted
  WHERE events.n = counted.n;
CREATE INDEX histories ON events (id, number);
-- The cursor of the last expired event of each history, and under the empty id that of the feed.
CREATE TABLE horizons (id text COLLATE "C" PRIMARY KEY, number bigint NOT NULL, tag bigint NOT NULL);
INSERT INTO horizons SELECT '', expired, 0
  FROM meta, coalesce((SELECT min(position) - 1 FROM events), last_event) expired WHERE expired > 0;
-- Deleted events have left gaps, which get empty events.
INSERT INTO events (position, id, type, body, at) SELECT p, '', '', '', 'epoch'
  FROM generate_series((SELECT min(position) FROM events), (SELECT last_event FROM meta)) p
  WHERE NOT EXISTS (SELECT FROM events WHERE position = p);

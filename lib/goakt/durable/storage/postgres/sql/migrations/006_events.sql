-- The positions move from `events` to `feed`, and keep their values. No event is rewritten.
ALTER TABLE events RENAME n TO serial;
ALTER SEQUENCE events_n_seq RENAME TO events_serial_seq;

CREATE TABLE feed (
  last_position bigint PRIMARY KEY,
  first_serial bigint NOT NULL,
  last_serial bigint NOT NULL
);

CREATE TABLE feed_progress (
  step bigint PRIMARY KEY DEFAULT 0,
  last_position bigint NOT NULL DEFAULT 0,
  next_serial bigint NOT NULL DEFAULT 1,
  gaps int8multirange NOT NULL DEFAULT '{}',
  marked_serial bigint NOT NULL DEFAULT 0,
  marked_by xid8 NOT NULL DEFAULT '0',
  expired_position bigint NOT NULL DEFAULT 0,
  expired_tag bigint,
  swept_id text COLLATE "C",
  forgotten_number bigint NOT NULL DEFAULT 0
);

-- Within a run, both differences are constant.
INSERT INTO feed (last_position, first_serial, last_serial)
  SELECT max(position), min(serial), max(serial)
  FROM (
    SELECT position, serial, row_number() OVER (PARTITION BY position - serial ORDER BY position) AS ordinal
    FROM events WHERE position IS NOT NULL) published
  GROUP BY position - serial, position - ordinal ORDER BY max(position);

INSERT INTO feed_progress (last_position, next_serial, gaps, expired_position, expired_tag)
  SELECT last_event,
    (SELECT coalesce(max(serial), 0) + 1 FROM events),
    (SELECT coalesce(range_agg(int8range(serial, serial + 1)), '{}') FROM events WHERE position IS NULL),
    coalesce(horizons.number, 0), horizons.tag
  FROM meta LEFT JOIN horizons ON horizons.id = '';

DELETE FROM horizons WHERE id = '';
ALTER TABLE horizons ADD moved_at timestamptz NOT NULL DEFAULT now(),
  DROP CONSTRAINT horizons_pkey, ADD PRIMARY KEY (id, number);
ALTER TABLE events DROP position;
ALTER TABLE meta DROP last_event;

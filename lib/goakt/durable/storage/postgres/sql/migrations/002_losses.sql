-- An administrator may have added these keys already.
IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = 'meta'::regclass AND indisprimary) THEN
  ALTER TABLE meta ADD PRIMARY KEY (store);
END IF;
IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = 'events'::regclass AND indisprimary) THEN
  ALTER TABLE events ADD PRIMARY KEY (n);
END IF;
-- `forgotten` is the greatest `created` of the tombstones that have expired.
ALTER TABLE meta ADD system text NOT NULL DEFAULT '', ADD forgotten bigint NOT NULL DEFAULT 0;
ALTER TABLE actors ADD created bigint NOT NULL DEFAULT 0;
CREATE TABLE tombstones (id text COLLATE "C", created bigint, expires timestamptz,
  PRIMARY KEY (id, created));
CREATE INDEX ON tombstones (expires);
CREATE TABLE losses (id text COLLATE "C" PRIMARY KEY, version bigint, at timestamptz);

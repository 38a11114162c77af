-- The tables of the current schema version. A new store is made from this file, and a test compares it
-- with the result of the migrations.
--
-- Each table needs a primary key. Without one, PostgreSQL refuses to update or delete its rows as soon
-- as a publication includes it.

-- One row, which says which store this is and which nodes may use it: those of the actor system `system`
-- whose schema version is between `oldest_version` and `layout`, the schema version of the store. All
-- releases read `store` and `layout`, so these keep their names.
CREATE TABLE meta (
  store uuid PRIMARY KEY,
  layout int,
  oldest_version int NOT NULL DEFAULT 6,
  system text NOT NULL DEFAULT '',
  forgotten bigint NOT NULL DEFAULT 0
);

CREATE TABLE actors (
  id text COLLATE "C" PRIMARY KEY,
  token uuid,
  version bigint DEFAULT 0,
  type text DEFAULT '',
  state bytea DEFAULT '',
  created bigint NOT NULL DEFAULT 0,
  stamp text COLLATE "C" NOT NULL DEFAULT '',
  digest bigint NOT NULL DEFAULT 0,
  state_version bigint NOT NULL DEFAULT 0,
  has_new_digest bool
) WITH (fillfactor = 70);

CREATE TABLE tombstones (
  id text COLLATE "C",
  created bigint,
  expires timestamptz,
  PRIMARY KEY (id, created)
);
CREATE INDEX tombstones_expires_idx ON tombstones (expires);

CREATE TABLE losses (
  id text COLLATE "C" PRIMARY KEY,
  version bigint,
  at timestamptz
);

CREATE TABLE messages (
  id text COLLATE "C",
  n bigserial,
  name text COLLATE "C",
  body bytea,
  due timestamptz,
  attempts int DEFAULT 0,
  error text,
  schedule text,
  dead bool NOT NULL DEFAULT false,
  PRIMARY KEY (id, n)
);
CREATE INDEX reminders ON messages (id COLLATE "POSIX", name) WHERE name IS NOT NULL;
CREATE INDEX reminder_queue ON messages (id COLLATE "POSIX", due, n) WHERE name IS NOT NULL AND attempts = 0;
CREATE INDEX sent_queue ON messages (id COLLATE "POSIX", n) WHERE name IS NULL AND attempts = 0;
CREATE INDEX retry_queue ON messages (id COLLATE "POSIX", due, n) WHERE attempts > 0 AND NOT dead;
CREATE INDEX dead_letters ON messages (id, n) WHERE dead;

CREATE TABLE wake_ups (
  id text COLLATE "C",
  n bigint GENERATED ALWAYS AS IDENTITY,
  kind text COLLATE "C" NOT NULL,
  at timestamptz NOT NULL,
  is_reminder bool NOT NULL DEFAULT false,
  was_taken bool NOT NULL DEFAULT false,
  PRIMARY KEY (id, n)
) WITH (autovacuum_vacuum_scale_factor = 0.02);
CREATE INDEX wake_ups_by_time ON wake_ups (kind, at);
CREATE INDEX wake_ups_of_reminders ON wake_ups (kind COLLATE "POSIX", at) WHERE is_reminder;

-- The reply to each message with an idempotency key, until the key expires.
CREATE TABLE replies (
  id text COLLATE "C",
  key text COLLATE "C",
  body bytea,
  expires timestamptz,
  PRIMARY KEY (id, key)
);
CREATE INDEX replies_expires_idx ON replies (expires);
-- For loads. Every key writes an entry, which the hash keeps small.
CREATE INDEX replies_by_actor ON replies (hashtextextended(id, 0), expires);

-- An event is written once. Only delete_events updates it.
CREATE TABLE events (
  serial bigserial PRIMARY KEY,  -- The sequence must not cache values; see publish_events.
  id text COLLATE "C",  -- of the actor; empty if the event was deleted
  type text,
  body bytea,
  at timestamptz,
  number bigint NOT NULL DEFAULT 0,  -- in the history of the actor
  tag bigint NOT NULL DEFAULT 0  -- random; see EventCursor
);
CREATE INDEX histories ON events (id, number);

-- The order of the feed. Each row is a run of events whose serial numbers and positions are both
-- consecutive. It is removed with its last event.
CREATE TABLE feed (
  last_position bigint PRIMARY KEY,
  first_serial bigint NOT NULL,
  last_serial bigint NOT NULL
);

-- One row. Each update increases `step`, so the current version is at the end of the index, however
-- many earlier ones an old snapshot keeps.
CREATE TABLE feed_progress (
  step bigint PRIMARY KEY DEFAULT 0,
  last_position bigint NOT NULL DEFAULT 0,
  next_serial bigint NOT NULL DEFAULT 1,  -- All lower ones are published, except for the gaps.
  gaps int8multirange NOT NULL DEFAULT '{}',
  marked_serial bigint NOT NULL DEFAULT 0,  -- see publish_events
  marked_by xid8 NOT NULL DEFAULT '0',
  expired_position bigint NOT NULL DEFAULT 0,  -- the cursor of the last expired event
  expired_tag bigint,
  swept_id text COLLATE "C",  -- see sweep_horizons
  forgotten_number bigint NOT NULL DEFAULT 0  -- New histories begin above it.
);
INSERT INTO feed_progress DEFAULT VALUES;

-- The cursor of the last event that a history has lost. An actor has at most one row; the key includes
-- `number` for the same reason as `step` above.
CREATE TABLE horizons (
  id text COLLATE "C",
  number bigint NOT NULL,
  tag bigint NOT NULL,
  moved_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id, number)
);

-- One row for each value of each indexed field of a state; see durable/storage/index.h.
-- Frequent vacuums let queries use index-only scans.
CREATE TABLE index_entries (
  id text COLLATE "C",
  field text COLLATE "C",
  value bytea,
  kind text COLLATE "C" NOT NULL,
  PRIMARY KEY (id, field, value)
) WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_insert_scale_factor = 0.02);
CREATE INDEX entries_by_value ON index_entries (kind, field, value, id);

-- The states by kind, stamp and name, which finds those whose entries are stale.
CREATE INDEX stamps ON actors (split_part(id, '/', 1), stamp, substr(id, strpos(id, '/') + 1)) WHERE type <> '';

-- The fields of all protobuf types that applications may have stored, as JSON.
CREATE TABLE type_catalog (
  is_only_row bool PRIMARY KEY DEFAULT true CHECK (is_only_row),
  document bytea NOT NULL
);

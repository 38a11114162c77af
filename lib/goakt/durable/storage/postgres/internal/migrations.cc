#include "goakt/durable/storage/postgres/internal/migrations.h"

#include "goakt/base/names.h"
#include "goakt/durable/storage/postgres/internal/functions.h"
#include "goakt/durable/storage/postgres/internal/index_functions.h"

#include <cstddef>
#include <iterator>

namespace goakt::storage::postgres {

namespace {

// Entry N turns the tables of schema version N into those of schema version N + 1. To change the
// tables, append an entry, which may be empty if only functions.h changes. Never edit one that has
// been released, and keep the columns `store` and `layout` of `meta`.
//
// Each table needs a primary key. Without one, PostgreSQL refuses to update or delete its rows as
// soon as a publication includes it.
constexpr const char* kMigrations[] = {
    R"sql(
-- IF NOT EXISTS would require the privilege to create it.
IF to_regnamespace('{schema}') IS NULL THEN CREATE SCHEMA {schema}; END IF;
CREATE TABLE meta AS SELECT gen_random_uuid() AS store, 1 AS layout, 0::bigint AS last_event;
CREATE TABLE actors (id text COLLATE "C" PRIMARY KEY, token uuid, version bigint DEFAULT 0,
  type text DEFAULT '', state bytea DEFAULT '') WITH (fillfactor = 70);
CREATE TABLE messages (id text COLLATE "C", n bigserial, name text, body bytea,
  due timestamptz, wake timestamptz, attempts int DEFAULT 0, error text, PRIMARY KEY (id, n));
CREATE TABLE events (n bigserial, position bigint, id text, type text, body bytea, at timestamptz);
CREATE TABLE replies (id text COLLATE "C", key text COLLATE "C", body bytea, expires timestamptz,
  PRIMARY KEY (id, key));
CREATE INDEX ON replies (expires);
CREATE INDEX ON messages (wake);
CREATE INDEX ON messages (id, name) WHERE name IS NOT NULL;
CREATE INDEX ON messages (n) WHERE attempts > 0;
CREATE INDEX ON events (position, n);
)sql",
    R"sql(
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
)sql",
    R"sql(
DROP INDEX IF EXISTS messages_n_idx, messages_id_name_idx;
ALTER TABLE messages DROP wake, ALTER name TYPE text COLLATE "C", ADD schedule text,
  ADD dead bool NOT NULL DEFAULT false;
-- A quarantined message was due after 36,500 days, and becomes a dead letter.
UPDATE messages SET dead = true, due = due - interval '36500 days'
  WHERE attempts > 0 AND due > now() + interval '18250 days';
-- The partial indexes have the collation "POSIX", which sorts as "C" does. A query that names it cannot
-- use a complete index instead, which looks as good in the statistics but has the actor's whole backlog.
CREATE INDEX reminders ON messages (id COLLATE "POSIX", name) WHERE name IS NOT NULL;
CREATE INDEX reminder_queue ON messages (id COLLATE "POSIX", due, n) WHERE name IS NOT NULL AND attempts = 0;
CREATE INDEX sent_queue ON messages (id COLLATE "POSIX", n) WHERE name IS NULL AND attempts = 0;
CREATE INDEX retry_queue ON messages (id COLLATE "POSIX", due, n) WHERE attempts > 0 AND NOT dead;
CREATE INDEX dead_letters ON messages (id, n) WHERE dead;
-- `id` alone is not unique, so that no transaction waits for another; see the function `rewake`.
CREATE TABLE wake_ups (id text COLLATE "C", n bigint GENERATED ALWAYS AS IDENTITY,
  kind text COLLATE "C" NOT NULL, at timestamptz NOT NULL, is_reminder bool NOT NULL DEFAULT false,
  was_taken bool NOT NULL DEFAULT false, PRIMARY KEY (id, n))
  WITH (autovacuum_vacuum_scale_factor = 0.02);
INSERT INTO wake_ups (id, kind, at, is_reminder)
  SELECT DISTINCT ON (id) id, lower(split_part(id, '/', 1)), due, name IS NOT NULL AND attempts = 0
  FROM messages WHERE NOT dead ORDER BY id, due;
CREATE INDEX wake_ups_by_time ON wake_ups (kind, at);
CREATE INDEX wake_ups_of_reminders ON wake_ups (kind COLLATE "POSIX", at) WHERE is_reminder;
)sql",
    R"sql(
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
)sql",
    R"sql(
-- See durable/storage/index.h. A save that keeps the type and the stamp is still a heap-only update. The last
-- column only tells a save what it has replaced, which RETURNING cannot.
ALTER TABLE actors ADD stamp text COLLATE "C" NOT NULL DEFAULT '', ADD digest bigint NOT NULL DEFAULT 0,
  ADD state_version bigint NOT NULL DEFAULT 0, ADD has_new_digest bool;
CREATE INDEX stamps ON actors (split_part(id, '/', 1), stamp, id COLLATE "POSIX") WHERE type <> '';
-- Frequent vacuums let queries use index-only scans.
CREATE TABLE index_entries (id text COLLATE "C", field text COLLATE "C", value bytea,
  kind text COLLATE "C" NOT NULL, PRIMARY KEY (id, field, value))
  WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_insert_scale_factor = 0.02);
CREATE INDEX entries_by_value ON index_entries (kind, field, value, id COLLATE "POSIX");
)sql",
};

// The timeout keeps sessions from piling up behind a long migration, and requests behind one that
// waits for a table.
constexpr const char* kBeginMigration = R"sql(
SET LOCAL lock_timeout = '2s';
SET LOCAL search_path = {schema}, pg_temp;
PERFORM pg_advisory_xact_lock(x'676f616b74'::bigint);  -- "goakt"
IF EXISTS (SELECT FROM pg_tables WHERE schemaname = btrim('{schema}', '"') AND tablename = 'meta') THEN
  SELECT layout INTO STRICT stored FROM meta;
  IF stored >= wanted THEN RETURN; END IF;
  -- Each request reads this table, so none overlaps the migration.
  LOCK meta;
  EXECUTE (SELECT 'DROP FUNCTION ' || string_agg(oid::regprocedure::text, ', ') FROM pg_proc
    WHERE pronamespace = '{schema}'::regnamespace AND proname = ANY (functions));
END IF;
)sql";

constexpr const char* kEndMigration = R"sql(
UPDATE meta SET layout = wanted;
EXCEPTION WHEN insufficient_privilege THEN
  RAISE insufficient_privilege USING MESSAGE = CASE stored
    WHEN 0 THEN format('the role %I cannot create a store in the schema {schema}: %s; grant it CREATE on '
      'the database, or make it the owner of the schema', current_user, SQLERRM)
    ELSE format('the role %I cannot migrate the store in the schema {schema} from layout %s to layout %s: '
      '%s; start one node with the role that owns the schema and its tables', current_user, stored,
      wanted, SQLERRM) END;
)sql";

}  // namespace

std::int64_t current_schema_version() {
  return std::ssize(kMigrations);
}

std::string migration_statement() {
  std::string sql = "DO $migration$ DECLARE f text; stored int := 0; wanted int := " +
                    std::to_string(current_schema_version()) + "; functions name[] := '" +
                    kFunctionNames + "'; BEGIN" + kBeginMigration;
  for (std::size_t i = 0; i < std::size(kMigrations); ++i)
    sql += "IF stored <= " + std::to_string(i) + " THEN" + kMigrations[i] + "END IF;\n";
  return sql + kCreateFunctions + kCreateIndexFunctions + kConfigureFunctions + kEndMigration +
         "END $migration$";
}

Status check_schema_name(std::string_view schema) {
  constexpr std::size_t kMaxLength = 63;
  if (names::check_system(schema) && schema.size() <= kMaxLength && !schema.starts_with("pg_"))
    return {};
  return fail(
      ErrorCode::state_unavailable,
      "the name of the schema must have at most 63 letters, digits, '-' and '_', start with a "
      "letter or digit, and not start with pg_");
}

std::string in_schema(std::string_view schema, std::string_view statement) {
  constexpr std::string_view kPlaceholder = "{schema}";
  std::string sql;
  for (std::size_t at; (at = statement.find(kPlaceholder)) != std::string_view::npos;
       statement.remove_prefix(at + kPlaceholder.size()))
    sql.append(statement.substr(0, at)).append("\"").append(schema).append("\"");
  return sql.append(statement);
}

}  // namespace goakt::storage::postgres

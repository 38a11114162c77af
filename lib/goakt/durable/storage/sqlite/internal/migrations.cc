#include "goakt/durable/storage/sqlite/internal/migrations.h"

#include <cstddef>
#include <iterator>
#include <optional>

namespace goakt::storage::sqlite {

namespace {

// Entry N turns schema version N into schema version N + 1; an empty file has schema version 0. To
// change the tables, append an entry. Never edit one that has been released, and keep the columns
// `store` and `layout` of `meta`, with which older nodes refuse the store.
constexpr const char* kMigrations[] = {
    // Times are nanoseconds since 1970. The name of a message is empty unless it is a reminder.
    // AUTOINCREMENT never uses a number again.
    R"(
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
)",
    // `forgotten` is the greatest `created` of the tombstones that have expired.
    R"(
ALTER TABLE meta ADD COLUMN system TEXT NOT NULL DEFAULT '';
ALTER TABLE meta ADD COLUMN forgotten INTEGER NOT NULL DEFAULT 0;
ALTER TABLE actors ADD COLUMN created INTEGER NOT NULL DEFAULT 0;
CREATE TABLE tombstones (id TEXT NOT NULL, created INTEGER NOT NULL, expires INTEGER NOT NULL,
  PRIMARY KEY (id, created));
CREATE INDEX tombstones_by_expiry ON tombstones (expires);
CREATE TABLE losses (id TEXT PRIMARY KEY, version INTEGER NOT NULL, at INTEGER NOT NULL);
)",
    // A quarantined message was due after 36,500 days, and becomes a dead letter. The indexes of
    // the three queues end with the rowid `n`, as every index does.
    R"(
DROP INDEX messages_by_wake;
DROP INDEX failed_messages;
ALTER TABLE messages DROP COLUMN wake;
ALTER TABLE messages ADD COLUMN schedule TEXT NOT NULL DEFAULT '';
ALTER TABLE messages ADD COLUMN dead INTEGER NOT NULL DEFAULT 0;
UPDATE messages SET dead = 1, due = due - 36500 * 86400 * 1000000000
  WHERE attempts > 0 AND due / 1000000000 > strftime('%s', 'now') + 18250 * 86400;
CREATE INDEX reminder_queue ON messages (id, due) WHERE name <> '' AND attempts = 0;
CREATE INDEX sent_queue ON messages (id) WHERE name = '' AND attempts = 0;
CREATE INDEX retry_queue ON messages (id, due) WHERE attempts > 0 AND dead = 0;
CREATE INDEX dead_letters ON messages (id) WHERE dead;
CREATE TABLE wake_ups (id TEXT PRIMARY KEY, kind TEXT NOT NULL, at INTEGER NOT NULL,
  is_reminder INTEGER NOT NULL DEFAULT 0, was_taken INTEGER NOT NULL DEFAULT 0) WITHOUT ROWID;
INSERT INTO wake_ups (id, kind, at, is_reminder)
  SELECT id, lower(substr(id, 1, instr(id || '/', '/') - 1)), min(due), name <> '' AND attempts = 0
  FROM messages WHERE dead = 0 GROUP BY id;
CREATE INDEX wake_ups_by_time ON wake_ups (kind, at);
CREATE INDEX wake_ups_of_reminders ON wake_ups (kind, at) WHERE is_reminder;
)",
    // `horizons` has the cursor of the last expired event of each history, and under the empty id
    // that of the feed. Deleted events have left gaps, which get empty events.
    R"(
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
)",
    // See durable/storage/index.h.
    R"(
ALTER TABLE actors ADD COLUMN stamp TEXT NOT NULL DEFAULT '';
ALTER TABLE actors ADD COLUMN digest INTEGER NOT NULL DEFAULT 0;
ALTER TABLE actors ADD COLUMN state_version INTEGER NOT NULL DEFAULT 0;
CREATE INDEX stamps ON actors (substr(id, 1, instr(id, '/') - 1), stamp, id) WHERE type <> '';
CREATE TABLE index_entries (id TEXT NOT NULL, field TEXT NOT NULL, value BLOB NOT NULL,
  kind TEXT NOT NULL, PRIMARY KEY (id, field, value)) WITHOUT ROWID;
CREATE INDEX entries_by_value ON index_entries (kind, field, value, id);
)",
};

constexpr std::int64_t kSchemaVersion = std::ssize(kMigrations);

void migrate(Database& db, std::int64_t from) {
  for (std::int64_t schema_version = from; schema_version < kSchemaVersion; ++schema_version)
    db.run_script(kMigrations[static_cast<std::size_t>(schema_version)]);
}

}  // namespace

bool Meta::is_up_to_date(std::string_view caller) const {
  return schema_version == kSchemaVersion && (caller.empty() || !system.empty());
}

Result<Uuid> set_up(Database& db) {
  const auto has_tables = [&] {
    return db.number("SELECT count(*) FROM sqlite_master WHERE name = 'meta'") != 0;
  };
  if (!has_tables()) {
    db.run("BEGIN IMMEDIATE");
    if (!has_tables()) {
      migrate(db, 0);
      db.run("INSERT INTO meta (store, layout) VALUES (?, ?)", Uuid::random().to_string(),
             kSchemaVersion);
    }
  }
  const Uuid id = read_meta(db, {}, {}).store;
  if (const Status done = db.finish(); !done)
    return fail(ErrorCode::state_unavailable, done.error().message());
  return id;
}

Meta read_meta(Database& db, Uuid store, std::string_view system) {
  Meta meta;
  if (auto row = db.query("SELECT store, layout FROM meta"); row.next())
    meta = {Uuid::parse(row.bytes(0)).value_or(Uuid()), row.number(1)};
  if (meta.store.is_none())
    db.refuse("the table meta has no store id");
  else if (meta.schema_version < 1 || meta.schema_version > kSchemaVersion)
    db.refuse("the store has layout " + std::to_string(meta.schema_version) +
              ", but this version supports only layout " + std::to_string(kSchemaVersion));
  else if (!store.is_none() && meta.store != store)
    db.refuse("the store has the id " + meta.store.to_string() + " instead of " +
              store.to_string());
  if (meta.schema_version == 1) return meta;
  if (auto row = db.query("SELECT system FROM meta"); row.next()) meta.system = row.bytes(0);
  if (!system.empty() && !meta.system.empty() && meta.system != system)
    db.refuse("the store belongs to the actor system \"" + meta.system + "\", not to \"" +
              std::string(system) +
              "\"; give each system its own state.sqlite.path, or take the store over with "
              "goaktctl state reassign");
  return meta;
}

void bring_up_to_date(Database& db, const Meta& meta, std::string_view system) {
  if (db.has_failed()) return;
  migrate(db, meta.schema_version);
  db.run("UPDATE meta SET layout = ?, system = iif(system = '', ?, system)", kSchemaVersion,
         system);
}

}  // namespace goakt::storage::sqlite

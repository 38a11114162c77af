#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

Result<StoreStatus> ServerConnection::status() {
  GOAKT_TRY(const Table row, execute(R"(
      SELECT split_part(current_setting('server_version'), ' ', 1), a.*, m.*, last_event,
        (SELECT count(*) FROM {schema}.replies)
      FROM {schema}.meta,
        (SELECT count(*) FILTER (WHERE type <> ''), count(*) FILTER (WHERE type = '')
         FROM {schema}.actors) a,
        (SELECT count(*) - count(name), count(name) FROM {schema}.messages) m
      WHERE {schema}.guard($1))"));
  GOAKT_CHECK(check_rows(row, 1));
  return StoreStatus{.store = store_->id(),
                     .version = "PostgreSQL " + row.text(0, 0),
                     .actors = row.number(0, 1),
                     .empty_rows = row.number(0, 2),
                     .messages = row.number(0, 3),
                     .reminders = row.number(0, 4),
                     .last_event = row.number(0, 5),
                     .keys = row.number(0, 6)};
}

Result<std::vector<ActorRow>> ServerConnection::list_actors(std::string_view prefix,
                                                            std::string_view after,
                                                            std::size_t limit) {
  GOAKT_TRY(const Table rows, execute(R"(
      SELECT id, version, length(state), type, ''::bytea FROM {schema}.actors
      WHERE {schema}.guard($1) AND starts_with(id, $2) AND id > $3 AND type <> ''
      ORDER BY id LIMIT $4)",
                                      text(prefix), text(after), row_limit(limit)));
  std::vector<ActorRow> actors;
  for (int i = 0; i < rows.rows(); ++i) actors.push_back(actor_of(rows, i));
  return actors;
}

Result<std::optional<ActorRow>> ServerConnection::get_actor(std::string_view id) {
  GOAKT_TRY(const Table rows, execute(R"(
      SELECT id, version, length(state), type, state FROM {schema}.actors
      WHERE {schema}.guard($1) AND id = $2 AND type <> '')",
                                      text(id)));
  if (rows.rows() == 0) return std::nullopt;
  return actor_of(rows, 0);
}

Result<std::int64_t> ServerConnection::prune() {
  // Waiting for a row that is in use could deadlock with a batch.
  GOAKT_TRY(const Table row, execute(R"(
      WITH deleted AS (DELETE FROM {schema}.actors WHERE {schema}.guard($1) AND id IN (
        SELECT id FROM {schema}.actors WHERE type = '' FOR UPDATE SKIP LOCKED)
        RETURNING id, created, version),
      marked AS (INSERT INTO {schema}.tombstones
        SELECT id, created, {schema}.after($2) FROM deleted WHERE version > 0 ON CONFLICT DO NOTHING),
      forgotten AS (DELETE FROM {schema}.horizons h WHERE {schema}.guard($1) AND id <> ''
        AND NOT EXISTS (SELECT FROM {schema}.events WHERE id = h.id)
        AND NOT EXISTS (SELECT FROM {schema}.actors WHERE id = h.id AND type <> ''))
      SELECT count(*) FROM deleted)",
                                     in_milliseconds(kTombstoneTime)));
  return row.number(0, 0);
}

Status ServerConnection::backup(const std::string&) {
  return unexpected(Error(ErrorCode::invalid_argument, "the PostgreSQL engine makes no backups")
                        .with_hint("use pg_dump or pg_basebackup"));
}

ActorRow ServerConnection::actor_of(const Table& rows, int i) {
  return {rows.text(i, 0),
          rows.number(i, 1),
          static_cast<std::size_t>(rows.number(i, 2)),
          {rows.text(i, 3), std::string(rows.bytes(i, 4))}};
}

}  // namespace goakt::storage::postgres

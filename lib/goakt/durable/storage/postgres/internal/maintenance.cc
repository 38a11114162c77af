#include "goakt/durable/storage/postgres/internal/connection.h"

#include <chrono>
#include <utility>

namespace goakt::storage::postgres {

namespace {

ActorRow actor_of(const Table& rows, int i) {
  return {rows.text(i, 0),
          rows.number(i, 1),
          static_cast<std::size_t>(rows.number(i, 2)),
          {rows.text(i, 3), std::string(rows.bytes(i, 4))}};
}

Replication replication_of(const Table& rows) {
  Replication replication{rows.text(0, 0)};
  for (int i = 0; i < rows.rows() && !rows.is_null(i, 1); ++i) {
    Replica& replica = replication.replicas.emplace_back(Replica{rows.text(i, 1)});
    if (!rows.is_null(i, 2)) replica.is_synchronous = rows.number(i, 2) != 0;
    if (!rows.is_null(i, 3)) replica.lag = std::chrono::milliseconds(rows.number(i, 3));
  }
  return replication;
}

}  // namespace

Result<StoreStatus> ServerConnection::status() {
  GOAKT_TRY(const Table row, execute_read("SELECT * FROM {schema}.store_status($1)"));
  GOAKT_CHECK(check_rows(row, 1));
  return StoreStatus{.store = store_->id(),
                     .version = "PostgreSQL " + row.text(0, 0),
                     .actors = row.number(0, 1),
                     .empty_rows = row.number(0, 2),
                     .messages = row.number(0, 3),
                     .reminders = row.number(0, 4),
                     .activities = row.number(0, 8),
                     .expiries = row.number(0, 9),
                     .last_event = row.number(0, 5),
                     .keys = row.number(0, 6),
                     .is_estimate = row.number(0, 7) != 0,
                     .stored_actors = row.number(0, 10)};
}

Result<std::vector<ActorRow>> ServerConnection::list_actors(std::string_view prefix,
                                                            std::string_view after,
                                                            std::size_t limit) {
  GOAKT_TRY(const Table rows, execute_read("SELECT * FROM {schema}.list_actors($1, $2, $3, $4)",
                                           text(prefix), text(after), row_limit(limit)));
  std::vector<ActorRow> actors;
  for (int i = 0; i < rows.rows(); ++i) actors.push_back(actor_of(rows, i));
  return actors;
}

Result<std::optional<ActorRow>> ServerConnection::get_actor(std::string_view id) {
  GOAKT_TRY(const Table rows, execute_read("SELECT * FROM {schema}.get_actor($1, $2)", text(id)));
  if (rows.rows() == 0) return std::nullopt;
  return actor_of(rows, 0);
}

Result<Vitals> ServerConnection::vitals() {
  Vitals vitals;
  vitals.problem = store_->recent_warning();
  // A server may deny one of its statistics to this role, which must not hide the others.
  const auto read_statistic = [&](const char* sql) -> Result<Table> {
    Result<Table> rows = execute_read(sql);
    if (rows || !is_denied(rows.error())) return rows;
    if (vitals.problem.empty()) vitals.problem = rows.error().message();
    return Table(nullptr);
  };
  GOAKT_TRY(const Table sizes, read_statistic("SELECT * FROM {schema}.table_sizes($1)"));
  for (int i = 0; i < sizes.rows(); ++i)
    vitals.tables.push_back(
        {std::string(sizes.bytes(i, 0)), sizes.number(i, 1), sizes.number(i, 2)});
  GOAKT_TRY(const Table oldest, read_statistic("SELECT * FROM {schema}.oldest_snapshot($1)"));
  if (oldest.rows() != 0)
    vitals.oldest_snapshot =
        Snapshot{std::string(oldest.bytes(0, 0)), oldest.number(0, 1), oldest.number(0, 2)};
  GOAKT_TRY(const Table replicas, read_statistic("SELECT * FROM {schema}.list_replicas($1)"));
  if (replicas.rows() != 0) vitals.replication = replication_of(replicas);
  GOAKT_TRY(const Table frozen,
            read_statistic(store_->named_read("upkeep.transaction_id_age").sql.c_str()));
  if (frozen.rows() != 0) vitals.transaction_ids = {frozen.text(0, 0), frozen.number(0, 1)};
  return vitals;
}

Result<std::vector<std::string>> ServerConnection::list_last_replies(std::string_view id,
                                                                     std::size_t limit) {
  GOAKT_TRY(const Table rows,
            execute_read("SELECT * FROM {schema}.list_last_replies($1, $2, $3, $4)", text(id),
                         row_limit(limit), row_limit(kMaxListedReplyBytes)));
  std::vector<std::string> bodies;
  for (int i = 0; i < rows.rows(); ++i) bodies.emplace_back(rows.bytes(i, 0));
  return bodies;
}

Result<ErasedReplies> ServerConnection::erase_replies(std::string_view id, std::string_view after,
                                                      std::size_t limit) {
  GOAKT_TRY(const Table row,
            commit(statement(Access::write, "SELECT * FROM {schema}.erase_replies($1, $2, $3, $4)",
                             text(id), text(after), row_limit(limit))));
  GOAKT_CHECK(check_rows(row, 1));
  return ErasedReplies{row.number(0, 0), row.text(0, 1)};
}

Result<std::vector<EmptyRow>> ServerConnection::list_empty_rows(std::string_view after,
                                                                std::size_t limit) {
  GOAKT_TRY(const Table rows, execute_read("SELECT * FROM {schema}.list_empty_rows($1, $2, $3)",
                                           text(after), row_limit(limit)));
  std::vector<EmptyRow> found;
  for (int i = 0; i < rows.rows(); ++i)
    found.push_back({rows.text(i, 0), rows.uuid(i, 1), rows.number(i, 2), rows.number(i, 3),
                     std::chrono::seconds(rows.number(i, 4))});
  return found;
}

Status ServerConnection::backup(const std::string&) {
  return unexpected(Error(ErrorCode::invalid_argument, "the PostgreSQL engine makes no backups")
                        .with_hint("use pg_dump or pg_basebackup"));
}

}  // namespace goakt::storage::postgres

#include "goakt/durable/storage/postgres/internal/connection.h"
#include "goakt/durable/storage/retention.h"

#include <algorithm>
#include <limits>
#include <unordered_set>

namespace goakt::storage::postgres {

Result<std::vector<DueActor>> ServerConnection::poll(const Poll& poll) {
  Array kinds(Type::text);
  for (const std::string& kind : poll.kinds) kinds.add(text(kind));
  GOAKT_TRY(const std::int64_t passed, passed_position(poll));
  Record cleanup;
  for (const Duration age : {options_.event_retention, options_.event_max_age})
    cleanup.add(in_milliseconds(std::max(age, Duration::zero())));
  cleanup.add(bigint(passed)).add(row_limit(kMaxExpiredKeys));
  GOAKT_TRY(const Table rows,
            execute("SELECT * FROM {schema}.poll($1, $2, $3, $4, $5, $6)", store_->bookmark(),
                    std::move(kinds).finish(), row_limit(poll.limit),
                    in_milliseconds(kWakeInterval), cleanup.finish()));
  const int last = rows.rows() - 1;
  if (last < 0) return wrong_number_of_rows();
  store_->keep_bookmark(rows.bytes(last, 2));
  std::vector<DueActor> actors;
  std::unordered_set<std::string_view> seen;
  for (int i = 0; i < last; ++i)
    if (seen.insert(rows.bytes(i, 0)).second)
      actors.push_back({rows.text(i, 0), rows.number(i, 1) != 0});
  return actors;
}

Result<std::int64_t> ServerConnection::passed_position(const Poll& poll) {
  if (options_.event_retention.count() <= 0) return std::numeric_limits<std::int64_t>::max();
  GOAKT_TRY(const auto positions, list_messages({.only_positions = true}));
  return passed_by_all(positions, poll);
}

Result<Backlog> ServerConnection::backlog() {
  GOAKT_TRY(const Table rows, execute_read("SELECT * FROM {schema}.backlog($1, $2, $3, $4, $5, $6)",
                                           store_->bookmark(), in_milliseconds(kWakeInterval),
                                           bigint(Backlog::kMaxRows), bigint(Backlog::kMaxKinds),
                                           bigint(Backlog::kMaxActors)));
  const int last = rows.rows() - 1;
  if (last < 0) return wrong_number_of_rows();
  const auto delay_in = [&](int row) { return rows.time(row, 2) - rows.time(row, 1); };
  Backlog backlog{.failed = rows.number(last, 3),
                  .delay = delay_in(last),
                  .lost_actors = rows.number(last, 5),
                  .first_lost = rows.text(last, 0),
                  .dead_letters = rows.number(last, 4),
                  .lost_commits = rows.number(last, 6),
                  .event_retention = options_.event_retention};
  for (int i = 0; i < last; ++i) backlog.kinds.push_back({rows.text(i, 0), delay_in(i)});
  return backlog;
}

Result<std::vector<MessageRow>> ServerConnection::list_messages(const MessageQuery& query) {
  Record wanted;
  wanted.add(text(query.id));
  if (query.kind)
    wanted.add(message_kind(*query.kind));
  else
    wanted.add_null(Type::inferred);
  wanted.add(text(query.name));
  for (const bool filter :
       {query.only_failed, query.only_sent, query.only_reminders, query.only_dead_letters})
    wanted.add(boolean(filter));
  wanted.add(text(query.after_id)).add(bigint(query.after_number));
  wanted.add(message_kind(query.after_key.kind)).add(text(query.after_key.name));
  wanted.add(row_limit(query.limit));
  const auto read = [&] {
    if (query.only_positions)
      return execute_read("SELECT * FROM {schema}.projection_positions($1)");
    return execute_read("SELECT * FROM {schema}.list_messages($1, $2, $3, $4, $5)", wanted.finish(),
                        text(query.last_id), bigint(MessageQuery::kMaxExamined),
                        row_limit(kMaxResponseBytes));
  };
  GOAKT_TRY(const Table rows, read());
  std::vector<MessageRow> messages;
  for (int i = 0; i < rows.rows(); ++i)
    messages.push_back({rows.text(i, 6), message_of(rows, i), rows.time(i, 7), rows.text(i, 8),
                        rows.number(i, 9) != 0, !query.only_positions && rows.number(i, 10) != 0});
  return messages;
}

Result<bool> ServerConnection::retry_message(const MessageRow& listed) {
  GOAKT_TRY(const Table row,
            commit(statement(Access::write,
                             "SELECT * FROM {schema}.retry_unchanged_message($1, $2, $3, $4, $5)",
                             text(listed.id), bigint(listed.message.number),
                             bytea(listed.message.body), boolean(listed.is_dead_letter))));
  GOAKT_CHECK(check_rows(row, 1));
  return row.number(0, 0) != 0;
}

DueMessage ServerConnection::message_of(const Table& rows, int i) {
  return {rows.number(i, 0), RowKey{rows.kind(i, 1), rows.text(i, 2)},
          std::string(rows.bytes(i, 3)), rows.text(i, 4), static_cast<int>(rows.number(i, 5))};
}

}  // namespace goakt::storage::postgres

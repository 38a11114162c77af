#include "goakt/durable/storage/postgres/internal/connection.h"
#include "goakt/durable/storage/projection_position.h"
#include "goakt/durable/storage/retention.h"

#include <algorithm>
#include <limits>
#include <unordered_set>
#include <utility>

namespace goakt::storage::postgres {

namespace {

constexpr std::int64_t kEndOfFeed = std::numeric_limits<std::int64_t>::max();

constexpr const char* kPlainPoll =
    "SELECT * FROM {schema}.poll($1, $2, $3, $4, least(nullif($5, 0), nullif($7, 0)), $6)";

// The function `poll` removes events until it meets one that is young enough. So the retention is
// extended to the age of the first event behind position $8, which may get its position only now.
constexpr const char* kRetainingPoll = R"(
  SELECT * FROM {schema}.poll($1, $2, $3, $4, least(nullif($7, 0), greatest($5,
    1 + ceil(1000 * extract(epoch FROM now() - coalesce(
      (SELECT at FROM {schema}.events WHERE position > $8 ORDER BY position LIMIT 1),
      (SELECT at FROM {schema}.events WHERE position IS NULL ORDER BY position, n LIMIT 1)
    )))::bigint)), $6))";

// No index begins with the name, so this skips from kind to kind: '0' is the character after '/'.
constexpr const char* kListPositions = R"(
  WITH RECURSIVE kinds (kind) AS (
    SELECT '' COLLATE "C" UNION
    SELECT (SELECT split_part(id, '/', 1) FROM {schema}.messages
      WHERE name IS NOT NULL AND id >= (kind || '0') COLLATE "POSIX"
      ORDER BY id COLLATE "POSIX" LIMIT 1) FROM kinds WHERE kind IS NOT NULL)
  SELECT stored.* FROM kinds, LATERAL (
    SELECT n, name, body, schedule, attempts, id, due, error, dead FROM {schema}.messages
    WHERE id = (kind || '/main') COLLATE "POSIX" AND name = $2 LIMIT 1) stored
  WHERE {schema}.guard($1))";

}  // namespace

Result<std::vector<DueActor>> ServerConnection::poll(const Poll& poll) {
  Array kinds(Type::text);
  for (const std::string& kind : poll.kinds) kinds.add(text(kind));
  GOAKT_TRY(const std::int64_t passed, passed_position(poll));
  const auto age = [](Duration limit) {
    return in_milliseconds(std::max(limit, Duration::zero()));
  };
  const auto send = [&](const char* sql, auto... more) {
    return execute(sql, std::move(kinds).finish(), row_limit(poll.limit),
                   in_milliseconds(kWakeInterval), age(options_.event_retention),
                   row_limit(kMaxExpiredKeys), age(options_.event_max_age), std::move(more)...);
  };
  GOAKT_TRY(const Table rows,
            passed == kEndOfFeed ? send(kPlainPoll) : send(kRetainingPoll, bigint(passed)));
  std::vector<DueActor> wake_ups;
  std::unordered_set<std::string_view> seen;
  for (int i = 0; i < rows.rows(); ++i)
    if (seen.insert(rows.bytes(i, 0)).second)
      wake_ups.push_back({rows.text(i, 0), rows.number(i, 1) != 0});
  return wake_ups;
}

Result<Backlog> ServerConnection::backlog() {
  GOAKT_TRY(const Table rows, execute("SELECT *, now() FROM {schema}.backlog($1, $2, $3, $4, $5)",
                                      bigint(Backlog::kMaxRows), bigint(Backlog::kMaxKinds),
                                      bigint(Backlog::kMaxActors), in_milliseconds(kWakeInterval)));
  if (rows.rows() == 0) return wrong_number_of_rows();
  Backlog backlog{.failed = rows.number(0, 3),
                  .lost_actors = rows.number(0, 5),
                  .first_lost = rows.text(0, 0),
                  .dead_letters = rows.number(0, 4),
                  .event_retention = options_.event_retention};
  const WallTime now = rows.time(0, 6);
  for (int i = 1; i < rows.rows(); ++i) {
    if (const WallTime at = rows.time(i, 1); at <= now)
      backlog.kinds.push_back({rows.text(i, 0), now - at});
    backlog.delay = std::max(backlog.delay, now - rows.time(i, 2));
  }
  return backlog;
}

Result<std::vector<MessageRow>> ServerConnection::list_messages(const MessageQuery& query) {
  const auto by_number = [&] {
    return execute(R"(
      SELECT n, name, body, schedule, attempts, id, due, error, dead FROM {schema}.messages
      WHERE {schema}.guard($1) AND ($2 = '' OR id = $2) AND (id, n) > ($3, $4)
        AND (attempts > 0 AND NOT dead OR dead OR NOT $5) AND (dead OR NOT $6)
        AND (name IS NULL OR NOT $8)
      ORDER BY id, n LIMIT $7)",
                   text(query.id), text(query.after_id), bigint(query.after_number),
                   boolean(query.only_failed), boolean(query.only_dead_letters),
                   row_limit(query.limit), boolean(query.only_sent));
  };
  const auto by_name = [&] {
    return execute(R"(
      SELECT n, name, body, schedule, attempts, id, due, error, dead FROM {schema}.messages
      WHERE {schema}.guard($1) AND name IS NOT NULL AND ($2 = '' OR id = $2 COLLATE "POSIX")
        AND id >= $3 COLLATE "POSIX" AND (id > $3 OR name COLLATE "C" > $4)
        AND (attempts > 0 AND NOT dead OR dead OR NOT $5) AND (dead OR NOT $6)
        AND ($8 = '' OR name = $8) AND starts_with(name, $9)
      ORDER BY id COLLATE "POSIX", name COLLATE "C" LIMIT $7)",
                   text(query.id), text(query.after_id), text(query.after_reminder),
                   boolean(query.only_failed), boolean(query.only_dead_letters),
                   row_limit(query.limit), text(query.reminder), text(query.reminder_prefix));
  };
  GOAKT_TRY(const Table rows, query.only_positions
                                  ? execute(kListPositions, text(ProjectionPosition::kReminder))
                              : query.only_reminders ? by_name()
                                                     : by_number());
  std::vector<MessageRow> messages;
  for (int i = 0; i < rows.rows(); ++i)
    messages.push_back({rows.text(i, 5), message_of(rows, i), rows.time(i, 6), rows.text(i, 7),
                        rows.number(i, 8) != 0});
  return messages;
}

Result<bool> ServerConnection::retry_message(std::string_view id, std::int64_t number) {
  GOAKT_TRY(const Table row,
            execute("SELECT {schema}.retry_message($1, $2, $3)", text(id), bigint(number)));
  GOAKT_CHECK(check_rows(row, 1));
  return row.number(0, 0) != 0;
}

Result<std::int64_t> ServerConnection::passed_position(const Poll& poll) {
  if (options_.event_retention.count() <= 0) return kEndOfFeed;
  GOAKT_TRY(const auto positions, list_messages({.only_positions = true}));
  return passed_by_all(positions, poll);
}

DueMessage ServerConnection::message_of(const Table& rows, int i) {
  return {rows.number(i, 0), rows.text(i, 1), std::string(rows.bytes(i, 2)), rows.text(i, 3),
          static_cast<int>(rows.number(i, 4))};
}

}  // namespace goakt::storage::postgres

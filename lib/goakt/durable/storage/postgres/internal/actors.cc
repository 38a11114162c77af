#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

namespace {

tl::unexpected<Refusal> refusal_named(std::string_view name) {
  return tl::unexpected(name == "lost"     ? Refusal::lost
                        : name == "locked" ? Refusal::locked
                                           : Refusal::fenced);
}

}  // namespace

Result<std::vector<Loaded>> ServerConnection::load(std::span<const std::string_view> ids) {
  Array array(Type::text);
  for (const std::string_view id : ids) array.add(text(id));
  const Parameter names = std::move(array).finish();
  const TimePoint end = deadline();
  GOAKT_TRY(const Table tokens,
            execute_until(end, "SELECT *, now() FROM {schema}.fence($1, $2)", names));
  const Result<Table> rows =
      execute_until(end, "SELECT * FROM {schema}.read($1, $2, $3, $4)", names,
                    row_limit(options_.max_loaded_keys + 1), row_limit(kMaxLoadedReminders + 1));
  if (!rows) return failure_after_fence(rows.error());
  GOAKT_CHECK(check_rows(tokens, ids.size()));
  std::vector<Loaded> loaded;
  for (int i = 0; i < tokens.rows(); ++i)
    loaded.push_back(
        {.token = tokens.uuid(i, 0), .now = tokens.time(i, 1), .is_locked = tokens.is_null(i, 0)});
  for (int i = 0; i < rows->rows(); ++i) {
    Loaded& actor = loaded.at(static_cast<std::size_t>(rows->number(i, 0)));
    if (rows->is_null(i, 5)) {
      actor.version = rows->number(i, 1);
      actor.state = {rows->text(i, 2), std::string(rows->bytes(i, 3))};
      actor.created = rows->number(i, 4);
    } else if (!rows->is_null(i, 6)) {
      actor.reminders.push_back(
          {rows->text(i, 5), rows->time(i, 6), rows->text(i, 2), rows->number(i, 7) != 0});
    } else if (actor.keys.size() < options_.max_loaded_keys) {
      actor.keys.push_back(rows->text(i, 5));
    } else {
      actor.has_more_keys = true;
    }
  }
  if (Status read = read_waiting(ids, loaded, end); !read) return failure_after_fence(read.error());
  return loaded;
}

Result<std::vector<Saved>> ServerConnection::save(std::span<const Save* const> saves) {
  const auto send = [&, end = deadline()](const char* sql) {
    SaveColumns columns;
    for (const Save* request : saves) columns.add(*request);
    return execute_with(end, sql, std::move(columns.index), std::move(columns.ids).finish(),
                        std::move(columns.tokens).finish(), std::move(columns.ops).finish(),
                        std::move(columns.keys).finish(), std::move(columns.numbers).finish(),
                        std::move(columns.bodies).finish(), std::move(columns.creations).finish());
  };
  Result<Table> result =
      send("SELECT * FROM {schema}.save($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13)");
  if (!result && is_lock_timeout(result.error()) && saves.size() > 1)
    result = send(
        "SELECT * FROM {schema}.save_each($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, "
        "$13)");
  GOAKT_TRY(const Table rows, std::move(result));
  GOAKT_CHECK(check_rows(rows, saves.size()));
  std::vector<Saved> saved;
  for (int i = 0; i < rows.rows(); ++i)
    saved.push_back(rows.is_null(i, 0) ? Saved() : refusal_named(rows.bytes(i, 0)));
  return saved;
}

Result<std::vector<Verified>> ServerConnection::verify(std::span<const Verify* const> verifies) {
  Array ids(Type::text), tokens(Type::uuid), versions(Type::bigint), reminder_limits(Type::bigint),
      limits(Type::bigint), creations(Type::bigint);
  for (const Verify* request : verifies) {
    ids.add(text(request->id));
    tokens.add(uuid(request->token));
    versions.add(bigint(request->version));
    reminder_limits.add(row_limit(request->limit));
    limits.add(row_limit(request->only_reminders ? 0 : request->limit));
    creations.add(bigint(request->created));
  }
  GOAKT_TRY(
      const Table rows,
      execute("SELECT *, now() FROM {schema}.verify($1, $2, $3, $4, $5, $6, $7, $8)",
              std::move(ids).finish(), std::move(tokens).finish(), std::move(versions).finish(),
              std::move(reminder_limits).finish(), std::move(limits).finish(),
              std::move(creations).finish(), row_limit(kMaxFetchedBytes)));
  std::vector<Verified> results(verifies.size(), tl::unexpected(Refusal::fenced));
  for (int i = 0; i < rows.rows(); ++i) {
    Verified& due = results.at(static_cast<std::size_t>(rows.number(i, 5)));
    if (!rows.is_null(i, 6))
      due = refusal_named(rows.bytes(i, 6));
    else if (!due)
      due.emplace();
    if (!rows.is_null(i, 0)) due->emplace_back(message_of(rows, i)).fetched_at = rows.time(i, 7);
  }
  return results;
}

Result<std::int64_t> ServerConnection::acknowledge_losses() {
  GOAKT_TRY(const Table row, execute(R"(
      WITH deleted AS (DELETE FROM {schema}.losses WHERE {schema}.guard($1) RETURNING id)
      SELECT count(*) FROM deleted)"));
  return row.number(0, 0);
}

// The new tokens are committed, so this is not a request of which nothing was applied.
tl::unexpected<Error> ServerConnection::failure_after_fence(const Error& error) {
  return fail(is_rejection(error) ? error.code() : ErrorCode::state_outcome_unknown,
              error.message());
}

// Sets Loaded::waiting. Only a batch with an expiring state needs a request for that.
Status ServerConnection::read_waiting(std::span<const std::string_view> ids,
                                      std::vector<Loaded>& loaded, TimePoint end) {
  Array names(Type::text);
  std::vector<Loaded*> expiring;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (!Expiry::is_due(loaded[i])) continue;
    names.add(text(ids[i]));
    expiring.push_back(&loaded[i]);
  }
  if (expiring.empty()) return {};
  GOAKT_TRY(const Table rows,
            execute_until(end, R"(
      SELECT place - 1, waiting.* FROM unnest($2::text[]) WITH ORDINALITY actors (actor, place),
        LATERAL (SELECT n, name, due, attempts FROM {schema}.messages
          WHERE id = actor AND NOT dead ORDER BY n LIMIT $3) waiting
      WHERE {schema}.guard($1))",
                          std::move(names).finish(), row_limit(WaitingMessage::kMaxLoaded)));
  for (int i = 0; i < rows.rows(); ++i)
    expiring.at(static_cast<std::size_t>(rows.number(i, 0)))
        ->waiting.push_back(
            {rows.number(i, 1), rows.text(i, 2), rows.time(i, 3), rows.number(i, 4) != 0});
  return {};
}

}  // namespace goakt::storage::postgres

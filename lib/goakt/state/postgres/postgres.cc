#include "goakt/state/postgres/postgres.h"

#include "goakt/base/checked_time.h"
#include "goakt/state/postgres/internal/store.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

namespace goakt::state {

namespace postgres {
namespace {

Parameter row_limit(std::size_t limit) {
  return bigint(static_cast<std::int64_t>(
      std::min<std::size_t>(limit, std::numeric_limits<std::int64_t>::max())));
}

Parameter in_milliseconds(Duration duration) {
  return bigint(std::chrono::ceil<std::chrono::milliseconds>(duration).count());
}

std::string_view name_of_op(Effect::Op op) {
  switch (op) {
    case Effect::Op::send:
      return "send";
    case Effect::Op::done:
      return "done";
    case Effect::Op::fail:
      return "fail";
    case Effect::Op::quarantine:
      return "quarantine";
    case Effect::Op::forget:
      return "forget";
    case Effect::Op::remind:
      return "remind";
    case Effect::Op::event:
      return "event";
    case Effect::Op::reply:
      return "reply";
    case Effect::Op::release:
      return "release";
  }
  return {};
}

// The arguments of the function goakt.save.
struct SaveColumns {
  void add(const Save& save) {
    const Parameter id = text(save.id);
    ids.add(id);
    tokens.add(uuid(save.token));
    ops.add_bytes("save");
    numbers.add(bigint(save.version));
    if (save.state) {
      keys.add(text(save.state->type));
      bodies.add_bytes(save.state->bytes);
    } else {
      keys.add_null();
      bodies.add_null();
    }
    for (const Effect& effect : save.effects) {
      ids.add(id);
      tokens.add_null();
      ops.add_bytes(name_of_op(effect.op));
      numbers.add(effect.op == Effect::Op::send ? in_milliseconds(kWakeInterval)
                                                : bigint(effect.number));
      keys.add(text(effect.key));
      bodies.add_bytes(effect.body);
    }
  }

  Array ids{Type::text};
  Array tokens{Type::uuid};
  Array ops{Type::text};
  Array keys{Type::text};
  Array numbers{Type::bigint};
  Array bodies{Type::bytea};
};

// In each statement, $1 is the id of the store. PostgreSQL evaluates `goakt.guard($1)` once, before
// it reads any row.
class ServerConnection final : public Connection {
 public:
  ServerConnection(std::shared_ptr<Store> store, const EngineOptions& options)
      : store_(std::move(store)), options_(options) {}

  Result<std::vector<Loaded>> load(std::span<const std::string_view> ids) override {
    Array array(Type::text);
    for (const std::string_view id : ids) array.add(text(id));
    const Parameter names = std::move(array).finish();
    const TimePoint end = deadline();
    GOAKT_TRY(const Table tokens, execute_until(end, "SELECT * FROM goakt.fence($1, $2)", names));
    const Result<Table> rows = execute_until(end, "SELECT * FROM goakt.read($1, $2, $3)", names,
                                             row_limit(options_.max_loaded_keys + 1));
    // The new tokens are committed, so this is not a request of which nothing was applied.
    if (!rows)
      return fail(
          is_rejection(rows.error()) ? rows.error().code() : ErrorCode::state_outcome_unknown,
          rows.error().message());
    GOAKT_CHECK(check_rows(tokens, ids.size()));
    std::vector<Loaded> loaded;
    for (int i = 0, row = 0; i < tokens.rows(); ++i) {
      if (row == rows->rows()) return wrong_number_of_rows();
      Loaded& actor = loaded.emplace_back(Loaded{tokens.uuid(i, 0)});
      actor.version = rows->number(row, 0);
      actor.state = {rows->text(row, 1), std::string(rows->bytes(row, 2))};
      while (++row < rows->rows() && !rows->is_null(row, 3))
        actor.keys.push_back(rows->text(row, 3));
      actor.has_more_keys = actor.keys.size() > options_.max_loaded_keys;
      if (actor.has_more_keys) actor.keys.pop_back();
    }
    return loaded;
  }

  Result<std::vector<bool>> save(std::span<const Save* const> saves) override {
    SaveColumns columns;
    for (const Save* request : saves) columns.add(*request);
    GOAKT_TRY(const Table rows,
              execute("SELECT * FROM goakt.save($1, $2, $3, $4, $5, $6, $7)",
                      std::move(columns.ids).finish(), std::move(columns.tokens).finish(),
                      std::move(columns.ops).finish(), std::move(columns.keys).finish(),
                      std::move(columns.numbers).finish(), std::move(columns.bodies).finish()));
    GOAKT_CHECK(check_rows(rows, saves.size()));
    std::vector<bool> saved;
    for (int i = 0; i < rows.rows(); ++i) saved.push_back(rows.number(i, 0) != 0);
    return saved;
  }

  Result<std::vector<Verified>> verify(std::span<const Verify* const> verifies) override {
    Array ids(Type::text), tokens(Type::uuid), versions(Type::bigint), limits(Type::bigint);
    for (const Verify* request : verifies) {
      ids.add(text(request->id));
      tokens.add(uuid(request->token));
      versions.add(bigint(request->version));
      limits.add(row_limit(request->limit));
    }
    GOAKT_TRY(const Table rows,
              execute("SELECT * FROM goakt.verify($1, $2, $3, $4, $5, $6)", std::move(ids).finish(),
                      std::move(tokens).finish(), std::move(versions).finish(),
                      std::move(limits).finish(), row_limit(kMaxFetchedBytes)));
    std::vector<Verified> results(verifies.size());
    for (int i = 0; i < rows.rows(); ++i) {
      Verified& due = results.at(static_cast<std::size_t>(rows.number(i, 0)));
      if (!due) due.emplace();
      if (!rows.is_null(i, 1)) due->push_back(message_of(rows, i));
    }
    return results;
  }

  Result<std::vector<Found>> look_up(std::span<const Lookup* const> lookups) override {
    Array ids(Type::text), keys(Type::text);
    for (const Lookup* request : lookups) {
      ids.add(text(request->id));
      keys.add(text(request->key));
    }
    GOAKT_TRY(const Table rows, execute("SELECT * FROM goakt.look_up($1, $2, $3)",
                                        std::move(ids).finish(), std::move(keys).finish()));
    GOAKT_CHECK(check_rows(rows, lookups.size()));
    std::vector<Found> results;
    for (int i = 0; i < rows.rows(); ++i)
      results.push_back(rows.is_null(i, 0) ? std::nullopt : Found(rows.bytes(i, 0)));
    return results;
  }

  Result<std::vector<std::string>> poll() override {
    GOAKT_TRY(const Table rows,
              execute("SELECT * FROM goakt.poll($1, $2, $3, $4, $5)", row_limit(kMaxPolled),
                      in_milliseconds(kWakeInterval),
                      in_milliseconds(std::max(options_.event_retention, Duration::zero())),
                      row_limit(kMaxExpiredKeys)));
    std::vector<std::string> ids;
    for (int i = 0; i < rows.rows(); ++i) ids.push_back(rows.text(i, 0));
    return ids;
  }

  Result<Uuid> store_id() override {
    GOAKT_CHECK(execute("SELECT goakt.guard($1)"));
    return store_->id();
  }

  Result<Backlog> backlog() override {
    GOAKT_TRY(const Table row, execute(R"(
      SELECT (SELECT count(*) FROM (SELECT FROM goakt.messages WHERE attempts > 0 LIMIT $2) f),
        (SELECT least(min(due), now()) FROM
          (SELECT due FROM goakt.messages WHERE wake <= goakt.after($3) ORDER BY wake LIMIT $2) d),
        now()
      WHERE goakt.guard($1))",
                                       bigint(Backlog::kMaxRows), in_milliseconds(kWakeInterval)));
    GOAKT_CHECK(check_rows(row, 1));
    return Backlog{row.number(0, 0), row.time(0, 2) - row.time(0, 1)};
  }

  Result<StoreStatus> status() override {
    GOAKT_TRY(const Table row, execute(R"(
      SELECT split_part(current_setting('server_version'), ' ', 1), a.*, m.*, last_event,
        (SELECT count(*) FROM goakt.replies)
      FROM goakt.meta,
        (SELECT count(*) FILTER (WHERE type <> ''), count(*) FILTER (WHERE type = '')
         FROM goakt.actors) a,
        (SELECT count(*) - count(name), count(name) FROM goakt.messages) m
      WHERE goakt.guard($1))"));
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

  Result<std::vector<ActorRow>> list_actors(std::string_view prefix, std::string_view after,
                                            std::size_t limit) override {
    GOAKT_TRY(const Table rows, execute(R"(
      SELECT id, version, length(state), type, ''::bytea FROM goakt.actors
      WHERE goakt.guard($1) AND starts_with(id, $2) AND id > $3 AND type <> ''
      ORDER BY id LIMIT $4)",
                                        text(prefix), text(after), row_limit(limit)));
    std::vector<ActorRow> actors;
    for (int i = 0; i < rows.rows(); ++i) actors.push_back(actor_of(rows, i));
    return actors;
  }

  Result<std::optional<ActorRow>> get_actor(std::string_view id) override {
    GOAKT_TRY(const Table rows, execute(R"(
      SELECT id, version, length(state), type, state FROM goakt.actors
      WHERE goakt.guard($1) AND id = $2 AND type <> '')",
                                        text(id)));
    if (rows.rows() == 0) return std::nullopt;
    return actor_of(rows, 0);
  }

  Result<std::vector<MessageRow>> list_messages(const MessageQuery& query) override {
    GOAKT_TRY(const Table rows, execute(R"(
      SELECT id, n, name, body, due, attempts, error FROM goakt.messages
      WHERE goakt.guard($1) AND ($2 = '' OR id = $2) AND (id, n) > ($3, $4)
        AND (attempts > 0 OR NOT $5) AND (name IS NOT NULL OR NOT $6)
      ORDER BY id, n LIMIT $7)",
                                        text(query.id), text(query.after_id),
                                        bigint(query.after_number), boolean(query.only_failed),
                                        boolean(query.only_reminders), row_limit(query.limit)));
    std::vector<MessageRow> messages;
    for (int i = 0; i < rows.rows(); ++i)
      messages.push_back({rows.text(i, 0), message_of(rows, i), rows.time(i, 4),
                          static_cast<int>(rows.number(i, 5)), rows.text(i, 6)});
    return messages;
  }

  Result<bool> retry_message(std::string_view id, std::int64_t number) override {
    GOAKT_TRY(const Table rows, execute(R"(
      UPDATE goakt.messages SET due = now(), wake = now()
      WHERE goakt.guard($1) AND id = $2 AND n = $3 RETURNING n)",
                                        text(id), bigint(number)));
    return rows.rows() != 0;
  }

  Result<std::int64_t> last_event() override {
    GOAKT_TRY(const Table row, execute("SELECT last_event FROM goakt.meta WHERE goakt.guard($1)"));
    GOAKT_CHECK(check_rows(row, 1));
    return row.number(0, 0);
  }

  Result<std::vector<EventRow>> list_events(std::int64_t after, std::size_t limit) override {
    GOAKT_TRY(const Table rows, execute(R"(
      SELECT position, id, type, body, at FROM goakt.events
      WHERE goakt.guard($1) AND position > $2 ORDER BY position LIMIT $3)",
                                        bigint(after), row_limit(limit)));
    std::vector<EventRow> events;
    for (int i = 0; i < rows.rows(); ++i)
      events.push_back({rows.number(i, 0),
                        rows.text(i, 1),
                        {rows.text(i, 2), std::string(rows.bytes(i, 3))},
                        rows.time(i, 4)});
    return events;
  }

  Result<std::int64_t> delete_events(std::string_view id) override {
    // With the lock on `meta`, polls leave the events alone instead of waiting for them.
    GOAKT_TRY(const Table row, execute(R"(
      WITH deleted AS (DELETE FROM goakt.events
        WHERE (SELECT goakt.guard($1) FROM goakt.meta FOR UPDATE) AND id = $2 RETURNING n)
      SELECT count(*) FROM deleted)",
                                       text(id)));
    return row.number(0, 0);
  }

  Result<std::int64_t> prune() override {
    // Waiting for a row that is in use could deadlock with a batch.
    GOAKT_TRY(const Table row, execute(R"(
      WITH deleted AS (DELETE FROM goakt.actors WHERE goakt.guard($1) AND id IN (
        SELECT id FROM goakt.actors WHERE type = '' FOR UPDATE SKIP LOCKED) RETURNING id)
      SELECT count(*) FROM deleted)"));
    return row.number(0, 0);
  }

  Status backup(const std::string&) override {
    return unexpected(Error(ErrorCode::invalid_argument, "the PostgreSQL engine makes no backups")
                          .with_hint("use pg_dump or pg_basebackup"));
  }

 private:
  static DueMessage message_of(const Table& rows, int i) {
    return {rows.number(i, 1), rows.text(i, 2), std::string(rows.bytes(i, 3))};
  }

  static ActorRow actor_of(const Table& rows, int i) {
    return {rows.text(i, 0),
            rows.number(i, 1),
            static_cast<std::size_t>(rows.number(i, 2)),
            {rows.text(i, 3), std::string(rows.bytes(i, 4))}};
  }

  static Status check_rows(const Table& table, std::size_t expected) {
    if (std::cmp_equal(table.rows(), expected)) return {};
    return wrong_number_of_rows();
  }

  static tl::unexpected<Error> wrong_number_of_rows() {
    return fail(ErrorCode::state_outcome_unknown, "PostgreSQL has returned a wrong number of rows");
  }

  TimePoint deadline() const { return time_after(SystemClock::instance().now(), options_.timeout); }

  template <class... Parameters>
  Result<Table> execute(const char* sql, Parameters... parameters) {
    return execute_until(deadline(), sql, std::move(parameters)...);
  }

  template <class... Parameters>
  Result<Table> execute_until(TimePoint end, const char* sql, Parameters... parameters) {
    if (session_ && !session_->is_open()) session_.reset();
    if (!session_) {
      GOAKT_TRY(session_, store_->open_session(end));
    }
    const Parameter all[] = {uuid(store_->id()), std::move(parameters)...};
    return session_->execute(sql, all, end);
  }

  const std::shared_ptr<Store> store_;
  const EngineOptions options_;
  std::unique_ptr<Session> session_;
};

class ServerEngine final : public Engine {
 public:
  ServerEngine(std::function<Result<std::string>()> url, const EngineOptions& options)
      : store_(std::make_shared<Store>(std::move(url))), options_(options) {}

  std::unique_ptr<Connection> connect() override {
    return std::make_unique<ServerConnection>(store_, options_);
  }

 private:
  const std::shared_ptr<Store> store_;
  const EngineOptions options_;
};

}  // namespace
}  // namespace postgres

std::shared_ptr<Engine> open_postgres(std::function<Result<std::string>()> url,
                                      const EngineOptions& options) {
  return std::make_shared<postgres::ServerEngine>(std::move(url), options);
}

}  // namespace goakt::state

#include "goakt/durable/storage/postgres/postgres.h"

#include "goakt/base/checked_time.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/postgres/internal/columns.h"
#include "goakt/durable/storage/postgres/internal/store.h"
#include "goakt/durable/storage/projection_position.h"
#include "goakt/durable/storage/retention.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <string>
#include <unordered_set>
#include <utility>

namespace goakt::storage {

namespace postgres {
namespace {

Parameter row_limit(std::size_t limit) {
  return bigint(static_cast<std::int64_t>(
      std::min<std::size_t>(limit, std::numeric_limits<std::int64_t>::max())));
}

tl::unexpected<Refusal> refusal_named(std::string_view name) {
  return tl::unexpected(name == "lost"     ? Refusal::lost
                        : name == "locked" ? Refusal::locked
                                           : Refusal::fenced);
}

std::string_view name_of_output(IndexQuery::Output output) {
  if (output == IndexQuery::Output::count) return "count";
  return output == IndexQuery::Output::ids ? "ids" : "states";
}

Parameter bytea(std::string bytes) {
  return {Type::bytea, std::move(bytes)};
}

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

// In each statement, $1 is the caller(). PostgreSQL evaluates `guard($1)` once, before
// it reads any row.
class ServerConnection final : public Connection {
 public:
  ServerConnection(std::shared_ptr<Store> store, std::string_view system,
                   const EngineOptions& options)
      : store_(std::move(store)), system_(system), options_(options) {}

  Result<std::vector<Loaded>> load(std::span<const std::string_view> ids) override {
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
      loaded.push_back({.token = tokens.uuid(i, 0),
                        .now = tokens.time(i, 1),
                        .is_locked = tokens.is_null(i, 0)});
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
    if (Status read = read_waiting(ids, loaded, end); !read)
      return failure_after_fence(read.error());
    return loaded;
  }

  Result<std::vector<Saved>> save(std::span<const Save* const> saves) override {
    const auto send = [&, end = deadline()](const char* sql) {
      SaveColumns columns;
      for (const Save* request : saves) columns.add(*request);
      return execute_with(end, sql, std::move(columns.index), std::move(columns.ids).finish(),
                          std::move(columns.tokens).finish(), std::move(columns.ops).finish(),
                          std::move(columns.keys).finish(), std::move(columns.numbers).finish(),
                          std::move(columns.bodies).finish(),
                          std::move(columns.creations).finish());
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

  Result<std::vector<Verified>> verify(std::span<const Verify* const> verifies) override {
    Array ids(Type::text), tokens(Type::uuid), versions(Type::bigint),
        reminder_limits(Type::bigint), limits(Type::bigint), creations(Type::bigint);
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

  Result<std::vector<Found>> look_up(std::span<const Lookup* const> lookups) override {
    Array ids(Type::text), keys(Type::text);
    for (const Lookup* request : lookups) {
      ids.add(text(request->id));
      keys.add(text(request->key));
    }
    GOAKT_TRY(const Table rows, execute("SELECT * FROM {schema}.look_up($1, $2, $3)",
                                        std::move(ids).finish(), std::move(keys).finish()));
    GOAKT_CHECK(check_rows(rows, lookups.size()));
    std::vector<Found> results;
    for (int i = 0; i < rows.rows(); ++i)
      results.push_back(rows.is_null(i, 0) ? std::nullopt : Found(rows.bytes(i, 0)));
    return results;
  }

  Result<std::vector<DueActor>> poll(const Poll& poll) override {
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

  Result<IndexPage> query(const IndexQuery& query) override {
    Array fields(Type::text), values(Type::bytea);
    for (const IndexEntry& equality : query.equal) {
      fields.add(text(equality.field));
      values.add_bytes(equality.value);
    }
    const IndexRange& range = query.range;
    const IndexPosition lower = query.lower_bound(), upper = query.upper_bound();
    GOAKT_TRY(
        const Table rows,
        execute(
            "SELECT * FROM {schema}.query_index($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, "
            "$13, $14, $15, $16, $17, $18)",
            text(query.kind), std::move(fields).finish(), std::move(values).finish(),
            text(range.field), bytea(range.from), bytea(range.to), boolean(range.is_descending),
            boolean(range.is_repeated), bytea(lower.value), text(lower.id), bytea(upper.value),
            text(upper.id), row_limit(query.limit + 1), bigint(kFirstQuerySteps),
            text(name_of_output(query.output)), row_limit(kMaxFetchedBytes),
            // The server gives up first, so that the connection stays open.
            in_milliseconds(std::min(query.timeout, options_.timeout / 4 * 3))));
    return page_of(query, rows);
  }

  Result<std::vector<StaleRow>> list_stale(const StaleQuery& query) override {
    Array fields(Type::text);
    for (const std::string& field : query.fields) fields.add(text(field));
    GOAKT_TRY(const Table rows,
              execute("SELECT * FROM {schema}.list_stale($1, $2, $3, $4, $5, $6, $7)",
                      text(query.kind), std::move(fields).finish(), boolean(query.is_exact),
                      text(query.after), row_limit(query.limit), row_limit(kMaxFetchedBytes)));
    std::vector<StaleRow> stale;
    for (int i = 0; i < rows.rows(); ++i)
      stale.push_back({rows.text(i, 0), rows.number(i, 1), rows.number(i, 2), rows.text(i, 3),
                       std::string(rows.bytes(i, 4))});
    return stale;
  }

  Result<std::int64_t> reindex(std::span<const Reindex> rows) override {
    Array ids(Type::text), creations(Type::bigint), versions(Type::bigint);
    IndexColumns index;
    for (const Reindex& row : rows) {
      const Parameter id = text(row.id);
      ids.add(id);
      creations.add(bigint(row.created));
      versions.add(bigint(row.version));
      index.add(id, row.indexed);
    }
    GOAKT_TRY(
        const Table written,
        execute_with(deadline(), "SELECT {schema}.reindex($1, $2, $3, $4, $5, $6, $7, $8, $9)",
                     std::move(index), std::move(ids).finish(), std::move(creations).finish(),
                     std::move(versions).finish()));
    GOAKT_CHECK(check_rows(written, 1));
    return written.number(0, 0);
  }

  Result<Uuid> store_id() override {
    GOAKT_CHECK(execute("SELECT {schema}.guard($1)"));
    return store_->id();
  }

  Result<std::string> owner() override {
    GOAKT_TRY(const Table row,
              execute("SELECT system FROM {schema}.meta WHERE {schema}.guard($1)"));
    GOAKT_CHECK(check_rows(row, 1));
    return row.text(0, 0);
  }

  Status reassign(std::string_view system) override {
    GOAKT_CHECK(
        execute("UPDATE {schema}.meta SET system = $2 WHERE {schema}.guard($1)", text(system)));
    return {};
  }

  Result<std::int64_t> acknowledge_losses() override {
    GOAKT_TRY(const Table row, execute(R"(
      WITH deleted AS (DELETE FROM {schema}.losses WHERE {schema}.guard($1) RETURNING id)
      SELECT count(*) FROM deleted)"));
    return row.number(0, 0);
  }

  Result<Backlog> backlog() override {
    GOAKT_TRY(const Table rows,
              execute("SELECT *, now() FROM {schema}.backlog($1, $2, $3, $4, $5)",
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

  Result<StoreStatus> status() override {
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

  Result<std::vector<ActorRow>> list_actors(std::string_view prefix, std::string_view after,
                                            std::size_t limit) override {
    GOAKT_TRY(const Table rows, execute(R"(
      SELECT id, version, length(state), type, ''::bytea FROM {schema}.actors
      WHERE {schema}.guard($1) AND starts_with(id, $2) AND id > $3 AND type <> ''
      ORDER BY id LIMIT $4)",
                                        text(prefix), text(after), row_limit(limit)));
    std::vector<ActorRow> actors;
    for (int i = 0; i < rows.rows(); ++i) actors.push_back(actor_of(rows, i));
    return actors;
  }

  Result<std::optional<ActorRow>> get_actor(std::string_view id) override {
    GOAKT_TRY(const Table rows, execute(R"(
      SELECT id, version, length(state), type, state FROM {schema}.actors
      WHERE {schema}.guard($1) AND id = $2 AND type <> '')",
                                        text(id)));
    if (rows.rows() == 0) return std::nullopt;
    return actor_of(rows, 0);
  }

  Result<std::vector<MessageRow>> list_messages(const MessageQuery& query) override {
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

  Result<bool> retry_message(std::string_view id, std::int64_t number) override {
    GOAKT_TRY(const Table row,
              execute("SELECT {schema}.retry_message($1, $2, $3)", text(id), bigint(number)));
    GOAKT_CHECK(check_rows(row, 1));
    return row.number(0, 0) != 0;
  }

  Result<EventRows> list_events(const EventRange& range) override {
    GOAKT_TRY(const Table rows,
              execute("SELECT * FROM {schema}.list_events($1, $2, $3, $4, $5, $6)", text(range.id),
                      bigint(range.after), row_limit(range.limit), boolean(!range.omits_bodies),
                      row_limit(kMaxFetchedBytes)));
    EventRows found;
    for (int i = 0; i < rows.rows(); ++i) {
      const auto tag = static_cast<std::uint32_t>(rows.number(i, 6));
      if (rows.is_null(i, 1))
        found.before = {rows.number(i, 5), tag};
      else
        found.rows.push_back({rows.number(i, 0), rows.text(i, 1),
                              Value{rows.text(i, 2), std::string(rows.bytes(i, 3))},
                              rows.time(i, 4), rows.number(i, 5), tag});
    }
    return found;
  }

  Result<std::int64_t> delete_events(std::string_view id) override {
    // With the lock on `meta`, polls leave the events alone instead of waiting for them.
    GOAKT_TRY(const Table row, execute(R"(
      WITH locked AS (SELECT {schema}.guard($1) AND $2 <> '' FROM {schema}.meta FOR UPDATE),
      forgotten AS (DELETE FROM {schema}.horizons WHERE (TABLE locked) AND id = $2),
      deleted AS (UPDATE {schema}.events SET id = '', type = '', body = ''
        WHERE (TABLE locked) AND id = $2 RETURNING n)
      SELECT count(*) FROM deleted)",
                                       text(id)));
    return row.number(0, 0);
  }

  Result<std::int64_t> prune() override {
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

  Status backup(const std::string&) override {
    return unexpected(Error(ErrorCode::invalid_argument, "the PostgreSQL engine makes no backups")
                          .with_hint("use pg_dump or pg_basebackup"));
  }

 private:
  // The new tokens are committed, so this is not a request of which nothing was applied.
  static tl::unexpected<Error> failure_after_fence(const Error& error) {
    return fail(is_rejection(error) ? error.code() : ErrorCode::state_outcome_unknown,
                error.message());
  }

  // Sets Loaded::waiting. Only a batch with an expiring state needs a request for that.
  Status read_waiting(std::span<const std::string_view> ids, std::vector<Loaded>& loaded,
                      TimePoint end) {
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

  Result<std::int64_t> passed_position(const Poll& poll) {
    if (options_.event_retention.count() <= 0) return kEndOfFeed;
    GOAKT_TRY(const auto positions, list_messages({.only_positions = true}));
    return passed_by_all(positions, poll);
  }

  static DueMessage message_of(const Table& rows, int i) {
    return {rows.number(i, 0), rows.text(i, 1), std::string(rows.bytes(i, 2)), rows.text(i, 3),
            static_cast<int>(rows.number(i, 4))};
  }

  static ActorRow actor_of(const Table& rows, int i) {
    return {rows.text(i, 0),
            rows.number(i, 1),
            static_cast<std::size_t>(rows.number(i, 2)),
            {rows.text(i, 3), std::string(rows.bytes(i, 4))}};
  }

  static IndexPage page_of(const IndexQuery& query, const Table& rows) {
    IndexPage page;
    if (rows.rows() == 1 && rows.is_null(0, 1)) {
      if (rows.is_null(0, 2))
        page.incomplete_field = first_missing(rows.text(0, 3), query.fields());
      page.count = rows.number(0, 2);
      return page;
    }
    for (int i = 0; i < rows.rows(); ++i) {
      page.has_more = page.rows.size() == query.limit || rows.is_null(i, 2);
      if (page.has_more) break;
      page.rows.push_back({{std::string(rows.bytes(i, 0)), rows.text(i, 1)},
                           rows.number(i, 2),
                           rows.text(i, 3),
                           std::string(rows.bytes(i, 4))});
    }
    return page;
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

  // The columns follow the other parameters.
  template <class... Parameters>
  Result<Table> execute_with(TimePoint end, const char* sql, IndexColumns index,
                             Parameters... parameters) {
    return execute_until(end, sql, std::move(parameters)..., std::move(index.stamps).finish(),
                         std::move(index.digests).finish(), std::move(index.owners).finish(),
                         std::move(index.fields).finish(), std::move(index.values).finish());
  }

  template <class... Parameters>
  Result<Table> execute_until(TimePoint end, const char* sql, Parameters... parameters) {
    if (session_ && !session_->is_open()) session_.reset();
    if (!session_) {
      GOAKT_TRY(session_, store_->open_session(system_, Store::Purpose::requests, end));
    }
    const Parameter all[] = {caller(store_->id(), system_), std::move(parameters)...};
    return store_->execute(*session_, sql, all, end);
  }

  const std::shared_ptr<Store> store_;
  const std::string system_;
  const EngineOptions options_;
  std::unique_ptr<Session> session_;
};

class ServerEngine final : public Engine {
 public:
  ServerEngine(std::function<Result<std::string>()> url, const EngineOptions& options,
               std::string schema)
      : store_(std::make_shared<Store>(std::move(url), std::move(schema))), options_(options) {}

  std::unique_ptr<Connection> connect(std::string_view system) override {
    return std::make_unique<ServerConnection>(store_, system, options_);
  }

  Status check(std::string_view system) override {
    const TimePoint deadline = time_after(SystemClock::instance().now(), options_.timeout);
    GOAKT_CHECK(store_->open_session(system, Store::Purpose::check, deadline));
    return {};
  }

 private:
  const std::shared_ptr<Store> store_;
  const EngineOptions options_;
};

}  // namespace
}  // namespace postgres

std::shared_ptr<Engine> open_postgres(std::function<Result<std::string>()> url,
                                      const EngineOptions& options, std::string schema) {
  return std::make_shared<postgres::ServerEngine>(std::move(url), options, std::move(schema));
}

}  // namespace goakt::storage

#include "goakt/durable/storage/handover.h"
#include "goakt/durable/storage/net_effects.h"
#include "goakt/durable/storage/postgres/internal/connection.h"

namespace goakt::storage::postgres {

namespace {

tl::unexpected<Refusal> refusal_named(std::string_view name) {
  return tl::unexpected(name == "lost"       ? Refusal::lost
                        : name == "locked"   ? Refusal::locked
                        : name == "deferred" ? Refusal::deferred
                                             : Refusal::fenced);
}

// Sorts the effects of a save into the last fields of the type `actor_save`; see save.sql.
class EffectFields {
 public:
  void add(const Effect& effect, bool replaces) {
    using Op = Effect::Op;
    const Parameter key = text(effect.key), number = bigint(effect.number);
    Record record;
    const auto with_body = [&]() -> Record& {
      return record.add(key).add_bytes(Type::bytea, effect.body);
    };
    switch (effect.op) {
      case Op::done:
        return handled_.add(record.add(number).add_null(Type::text).add(boolean(false)).finish());
      case Op::fail:
      case Op::give_up:
        return handled_.add(
            record.add(number).add(key).add(boolean(effect.op == Op::give_up)).finish());
      case Op::forget:
        return cancelled_.add(key);
      case Op::remind:
        with_body().add(text(effect.schedule)).add(number).add_null(Type::bigint);
        return reminders_.add(record.add(boolean(replaces)).finish());
      case Op::remind_at:
        with_body().add(text(effect.schedule)).add_null(Type::bigint).add(number);
        return reminders_.add(record.add(boolean(replaces)).finish());
      case Op::send:
        return sends_.add(with_body().add(number).finish());
      case Op::event:
        return events_.add(with_body().add(number).finish());
      case Op::reply:
        return replies_.add(with_body().add(number).finish());
      case Op::release:
        releases_ = true;
    }
  }

  void append_to(Record& save) && {
    for (Array* array : {&handled_, &cancelled_, &reminders_, &sends_, &events_, &replies_}) {
      if (array->empty())
        save.add_null(array == &cancelled_ ? Type::text_array : Type::inferred);
      else
        save.add(std::move(*array).finish());
    }
    if (releases_)
      save.add(in_milliseconds(kTombstoneTime));
    else
      save.add_null(Type::bigint);
  }

 private:
  Array handled_{Type::inferred};
  Array cancelled_{Type::text};
  Array reminders_{Type::inferred};
  Array sends_{Type::inferred};
  Array events_{Type::inferred};
  Array replies_{Type::inferred};
  bool releases_ = false;
};

// Returns the fields with which the types `actor_save` and `actor_check` begin.
Record fields_of_activation(const auto& request) {
  Record record;
  record.add(text(request.id)).add(uuid(request.token));
  record.add(bigint(request.created)).add(bigint(request.version));
  return record;
}

Parameter actor_save(const Save& save) {
  Record record = fields_of_activation(save);
  if (save.state) {
    record.add(text(save.state->type)).add_bytes(Type::bytea, save.state->bytes);
    record.add(text(save.indexed.stamp)).add(bigint(save.indexed.digest()));
  } else {
    record.add_null(Type::text).add_null(Type::bytea).add_null(Type::text).add_null(Type::bigint);
  }
  EffectFields effects;
  for (const NetEffect& net : net_effects(save.effects)) effects.add(*net.effect, net.replaces);
  std::move(effects).append_to(record);
  return record.finish();
}

// Reads a row of the type `loaded_part`; see load.sql.
void add_loaded_part(const Table& rows, int i, std::size_t max_keys, Loaded& actor) {
  constexpr int kName = 1, kData = 2, kNumber = 3, kCreated = 4, kSchedule = 5, kDue = 6, kFlag = 7;
  const std::string_view part = rows.bytes(i, 0);
  std::string name = rows.text(i, kName);
  const bool flag = rows.number(i, kFlag) != 0;
  if (part == "state") {
    actor.version = rows.number(i, kNumber);
    actor.state = {std::move(name), std::string(rows.bytes(i, kData))};
    actor.created = rows.number(i, kCreated);
    actor.has_due_messages = flag;
    actor.is_deferred = false;
  } else if (part == "lone") {
    actor.lone_message = LoneMessage{rows.number(i, kNumber), std::string(rows.bytes(i, kData))};
  } else if (part == "reminder") {
    actor.reminders.push_back({std::move(name), rows.time(i, kDue), rows.text(i, kSchedule), flag});
  } else if (part == "waiting") {
    actor.waiting.push_back({rows.number(i, kNumber), std::move(name), rows.time(i, kDue), flag});
  } else if (actor.keys.size() < max_keys) {
    actor.keys.push_back(std::move(name));
  } else {
    actor.has_more_keys = true;
  }
}

}  // namespace

Result<std::vector<Loaded>> ServerConnection::load(std::span<const std::string_view> ids) {
  Array array(Type::text);
  for (const std::string_view id : ids) array.add(text(id));
  const Parameter names = std::move(array).finish();
  std::vector<Result<Table>> results = execute_all(
      deadline(), statement(Access::write, "SELECT * FROM {schema}.fence($1, $2)", names),
      statement(Access::read, "SELECT * FROM {schema}.read_actors($1, $2, $3, $4, $5, $6)", names,
                row_limit(options_.max_loaded_keys + 1), row_limit(kMaxLoadedReminders + 1),
                row_limit(WaitingMessage::kMaxLoaded), row_limit(kMaxResponseBytes)));
  GOAKT_TRY(const Table tokens, std::move(results[0]));
  const Result<Table>& rows = results[1];
  // The new tokens are committed, so this is not a request of which nothing was applied.
  if (!rows)
    return fail(is_rejection(rows.error()) ? rows.error().code() : ErrorCode::state_outcome_unknown,
                rows.error().message());
  GOAKT_CHECK(check_rows(tokens, ids.size()));
  std::vector<Loaded> loaded;
  for (int i = 0; i < tokens.rows(); ++i)
    loaded.push_back({.token = tokens.uuid(i, 0),
                      .now = tokens.time(i, 1),
                      .is_locked = tokens.is_null(i, 0),
                      .is_deferred = true});
  std::size_t begun = 0;
  for (int i = 0; i < rows->rows(); ++i) {
    if (rows->bytes(i, 0) == "state") ++begun;
    add_loaded_part(*rows, i, options_.max_loaded_keys, loaded.at(begun - 1));
  }
  return loaded;
}

Result<std::vector<Saved>> ServerConnection::save(std::span<const Save* const> saves) {
  const auto send = [&, end = deadline()](const char* sql) {
    Array requests(Type::inferred), entries(Type::inferred);
    for (const Save* request : saves) {
      requests.add(actor_save(*request));
      if (request->state) add_entries(entries, request->id, request->indexed);
    }
    return execute_until(end, sql, std::move(requests).finish(), std::move(entries).finish());
  };
  Result<Table> result = send("SELECT * FROM {schema}.save($1, $2, $3)");
  if (!result && is_lock_timeout(result.error()) && saves.size() > 1)
    result = send("SELECT * FROM {schema}.save_each($1, $2, $3)");
  GOAKT_TRY(const Table rows, std::move(result));
  GOAKT_CHECK(check_rows(rows, saves.size()));
  std::vector<Saved> saved;
  for (int i = 0; i < rows.rows(); ++i)
    saved.push_back(rows.is_null(i, 0) ? Saved() : refusal_named(rows.bytes(i, 0)));
  return saved;
}

Result<std::vector<Verified>> ServerConnection::verify(std::span<const Verify* const> verifies) {
  Array checks(Type::inferred);
  for (const Verify* request : verifies)
    checks.add(fields_of_activation(*request)
                   .add(row_limit(request->limit))
                   .add(row_limit(request->only_reminders ? 0 : request->limit))
                   .finish());
  // It may be cancelled although it records losses, because its retry would record them again.
  GOAKT_TRY(const Table rows, execute_read("SELECT * FROM {schema}.verify($1, $2, $3, $4)",
                                           std::move(checks).finish(), row_limit(kMaxFetchedBytes),
                                           row_limit(kMaxResponseBytes)));
  constexpr int kVerdict = 5, kTime = 6;
  std::vector<Verified> results;
  std::vector<DueMessage> due;
  for (int i = 0; i < rows.rows(); ++i) {
    if (!rows.is_null(i, 0))
      due.emplace_back(message_of(rows, i)).fetched_at = rows.time(i, kTime);
    else if (rows.is_null(i, kVerdict))
      results.emplace_back(std::exchange(due, {}));
    else
      results.emplace_back(refusal_named(rows.bytes(i, kVerdict)));
  }
  if (results.size() != verifies.size()) return wrong_number_of_rows();
  return results;
}

Result<std::int64_t> ServerConnection::acknowledge_losses() {
  GOAKT_TRY(const Table row, execute("SELECT * FROM {schema}.acknowledge_losses($1)"));
  return row.number(0, 0);
}

}  // namespace goakt::storage::postgres

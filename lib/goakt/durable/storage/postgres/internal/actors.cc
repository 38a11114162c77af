#include "goakt/durable/storage/net_effects.h"
#include "goakt/durable/storage/postgres/internal/connection.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"

#include <algorithm>
#include <map>

namespace goakt::storage::postgres {

namespace {

tl::unexpected<Refusal> refusal_named(std::string_view name) {
  return tl::unexpected(name == "lost"       ? Refusal::lost
                        : name == "locked"   ? Refusal::locked
                        : name == "deferred" ? Refusal::deferred
                                             : Refusal::fenced);
}

// Returns a value of the SQL type of that name; see save.sql.
Parameter new_reminder(const Effect& effect, bool replaces) {
  Record record;
  record.add(message_kind(effect.kind)).add(text(effect.key));
  record.add_bytes(Type::bytea, effect.body).add(text(effect.schedule));
  if (effect.op == Effect::Op::remind)
    record.add(bigint(effect.number)).add_null(Type::bigint);
  else
    record.add_null(Type::bigint).add(bigint(effect.number));
  record.add(boolean(replaces));
  if (effect.kind == RowKind::expiry)
    record.add(bigint(effect.expiry.time_to_live.count()));
  else
    record.add_null(Type::bigint);
  if (const auto& delay = effect.expiry.delay)
    record.add(timestamptz(delay->end)).add(timestamptz(delay->limit));
  else
    record.add_null(Type::timestamptz).add_null(Type::timestamptz);
  return record.finish();
}

// Groups the effects of a save (such as messages, events and reminders) into one array per type of
// effect. The arrays become trailing fields of the SQL type `actor_save`; see save.sql.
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
        if (effect.forgets_all())
          record.add_null(Type::inferred);
        else
          record.add(message_kind(effect.kind));
        return cancelled_.add(record.add(key).finish());
      case Op::remind:
      case Op::remind_at:
        return reminders_.add(new_reminder(effect, replaces));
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
        save.add_null(Type::inferred);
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
  Array cancelled_{Type::inferred};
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
  constexpr int kKind = 8, kEndedAt = 9, kWaitsUntil = 10;
  const std::string_view part = rows.bytes(i, 0);
  std::string name = rows.text(i, kName);
  const bool flag = rows.number(i, kFlag) != 0;
  if (part == "state") {
    actor.version = rows.number(i, kNumber);
    actor.state = {std::move(name), std::string(rows.bytes(i, kData))};
    actor.created = rows.number(i, kCreated);
    actor.has_due_messages = false;
    actor.is_deferred = flag;
  } else if (part == "queues") {
    actor.is_deferred = false;
  } else if (part == "due") {
    actor.has_due_messages = true;
  } else if (part == "lone") {
    actor.has_due_messages = true;
    actor.lone_message =
        LoneMessage{rows.number(i, kNumber), std::string(rows.bytes(i, kData)),
                    RowKey{rows.kind(i, kKind), std::move(name)}, rows.text(i, kSchedule)};
  } else if (part == "own") {
    StoredExpiry expiry{std::chrono::milliseconds(rows.number(i, kNumber))};
    if (!rows.is_null(i, kWaitsUntil))
      expiry.delay = StoredExpiry::Delay{rows.time(i, kEndedAt), rows.time(i, kWaitsUntil)};
    actor.own_rows.push_back({RowKey{rows.kind(i, kKind), std::move(name)}, rows.time(i, kDue),
                              rows.text(i, kSchedule), flag, expiry,
                              std::string(rows.bytes(i, kData))});
  } else if (part == "waiting") {
    actor.waiting.push_back({rows.number(i, kNumber), RowKey{rows.kind(i, kKind), std::move(name)},
                             rows.time(i, kDue), flag});
  } else if (actor.keys.size() < max_keys) {
    actor.keys.push_back(std::move(name));
  } else {
    actor.has_more_keys = true;
  }
}

}  // namespace

// Sends the SQL statements for one batch of requests in one round trip, and reads their results.
//
// The server must not hold row locks while it waits for a node, because the node may hang.
// Therefore all writes are combined in one statement, and any statement that can have a large
// response runs after that statement has committed.
class ServerConnection::Exchange {
 public:
  // For `saves_each`, see save_each() in save.sql.
  Exchange(ServerConnection& connection, const Requests& requests, bool saves_each)
      : connection_(connection), requests_(requests) {
    const bool fetches = std::ranges::any_of(requests.verifies, &Verify::limit);
    if (!requests.verifies.empty() && !fetches) add(verification(), &Exchange::take_verified);
    if (requests.writes()) add(writing(saves_each), &Exchange::take_written);
    if (!requests.loads.empty()) add(reading(), &Exchange::take_loaded);
    if (!requests.lookups.empty()) add(lookup(), &Exchange::take_found);
    if (!senders_.empty()) add(prefetches(), &Exchange::take_prefetches);
    // Last, so that no failure rolls back the record of a loss that it has reported.
    if (fetches) add(verification(), &Exchange::take_verified);
  }

  Result<Responses> run(TimePoint deadline) && {
    if (statements_.empty()) return {};
    using Marking = SessionPool::Marking;
    auto results = connection_.sessions_->execute_all(
        connection_.caller_, std::move(statements_), TimeLimit::until(deadline),
        raises_mark_ ? Marking::raises_mark : Marking::none);
    for (std::size_t i = 0; i < results.size(); ++i) {
      if (!results[i]) return after_failure(std::move(results[i]).error());
      GOAKT_CHECK((this->*readers_[i])(*results[i]));
    }
    return std::move(responses_);
  }

 private:
  using Reader = Status (Exchange::*)(const Table&);

  void add(Statement next, Reader reader) {
    statements_.push_back(std::move(next));
    readers_.push_back(reader);
  }

  Result<Responses> after_failure(Error error) {
    // The saves are committed. The unanswered requests will meet the error again without them, but
    // the prefetches are not repeated, so it is logged here.
    if (!responses_.saved.empty()) {
      connection_.store_->logger().log(LogLevel::warn, "a read that follows a commit has failed",
                                       error);
      responses_.verified.resize(requests_.verifies.size(), tl::unexpected(Refusal::deferred));
      return std::move(responses_);
    }
    // With new tokens, this is not a request of which nothing was applied.
    if (!responses_.loaded.empty() && !is_rejection(error))
      return fail(ErrorCode::state_outcome_unknown, error.message());
    return unexpected(std::move(error));
  }

  Parameter loaded_ids() const {
    Array ids(Type::text);
    for (const std::string_view id : requests_.loads) ids.add(text(id));
    return std::move(ids).finish();
  }

  // ROWS FROM puts the results of its functions side by side. The saves come first, because of
  // last_number_of_older_transactions().
  Statement writing(bool saves_each) const {
    const Parameter may_wait = boolean(requests_.size() == 1 && !saves_each);
    if (requests_.saves.empty())
      return statement(Access::write, "SELECT * FROM {schema}.fence($1, $2, $3)", loaded_ids(),
                       may_wait);
    Array saves(Type::inferred), entries(Type::inferred);
    for (const Save* request : requests_.saves) {
      saves.add(actor_save(*request));
      if (request->state) add_entries(entries, request->id, request->indexed);
    }
    Statement all = statement(
        Access::write,
        saves_each ? "SELECT * FROM ROWS FROM ({schema}.save_each($1, $2, $3, $4, $5)"
                   : "SELECT * FROM ROWS FROM ({schema}.save($1, $2, $3, $4, $5)",
        std::move(saves).finish(), std::move(entries).finish(), may_wait, boolean(raises_mark_));
    all.sql += requests_.loads.empty() ? ")" : ", {schema}.fence($1, $6, $4))";
    if (!requests_.loads.empty()) all.parameters.push_back(loaded_ids());
    return all;
  }

  Status take_written(const Table& rows) {
    GOAKT_CHECK(check_rows(rows, std::max(requests_.saves.size(), requests_.loads.size())));
    if (raises_mark_) GOAKT_CHECK(connection_.note_mark(rows, 1));
    for (int i = 0; i < std::ssize(requests_.saves); ++i)
      responses_.saved.push_back(rows.is_null(i, 0) ? Saved() : refusal_named(rows.bytes(i, 0)));
    const int token = rows.columns() - 2, time = token + 1;
    for (int i = 0; i < std::ssize(requests_.loads); ++i)
      responses_.loaded.push_back({.token = rows.uuid(i, token),
                                   .now = rows.time(i, time),
                                   .is_locked = rows.is_null(i, token),
                                   .is_deferred = true});
    return {};
  }

  Statement reading() const {
    return statement(Access::read, "SELECT * FROM {schema}.read_actors($1, $2, $3, $4, $5, $6, $7)",
                     loaded_ids(), row_limit(connection_.options_.max_loaded_keys + 1),
                     row_limit(kMaxLoadedReminders + 1), row_limit(kMaxLoadedOthers),
                     row_limit(WaitingMessage::kMaxLoaded), row_limit(kMaxResponseBytes));
  }

  Status take_loaded(const Table& rows) {
    constexpr int kNumber = 3;
    std::size_t subscript = 0;
    for (int i = 0; i < rows.rows(); ++i) {
      const std::string_view part = rows.bytes(i, 0);
      if (part == "state") ++subscript;
      if (part == "queues") subscript = static_cast<std::size_t>(rows.number(i, kNumber));
      add_loaded_part(rows, i, connection_.options_.max_loaded_keys,
                      responses_.loaded.at(subscript - 1));
    }
    return {};
  }

  // It may be cancelled although it records losses, because its retry would record them again.
  Statement verification() const {
    Array checks(Type::inferred);
    for (const Verify* request : requests_.verifies)
      checks.add(fields_of_activation(*request)
                     .add(row_limit(request->limit))
                     .add(row_limit(request->only_reminders ? 0 : request->limit))
                     .finish());
    return statement(Access::read, "SELECT * FROM {schema}.verify($1, $2, $3, $4)",
                     std::move(checks).finish(), row_limit(kMaxFetchedBytes),
                     row_limit(kMaxResponseBytes));
  }

  Status take_verified(const Table& rows) {
    constexpr int kVerdict = 6, kTime = 7;
    std::vector<DueMessage> due;
    for (int i = 0; i < rows.rows(); ++i) {
      if (!rows.is_null(i, 0))
        due.emplace_back(message_of(rows, i)).fetched_at = rows.time(i, kTime);
      else if (rows.is_null(i, kVerdict))
        responses_.verified.emplace_back(std::exchange(due, {}));
      else
        responses_.verified.emplace_back(refusal_named(rows.bytes(i, kVerdict)));
    }
    if (responses_.verified.size() != requests_.verifies.size()) return wrong_number_of_rows();
    return {};
  }

  Statement lookup() const {
    Array ids(Type::text), keys(Type::text);
    for (const Lookup* request : requests_.lookups) {
      ids.add(text(request->id));
      keys.add(text(request->key));
    }
    return statement(Access::read, "SELECT * FROM {schema}.look_up($1, $2, $3, $4)",
                     std::move(ids).finish(), std::move(keys).finish(),
                     row_limit(kMaxFetchedBytes));
  }

  Status take_found(const Table& rows) {
    if (rows.rows() > std::ssize(requests_.lookups)) return wrong_number_of_rows();
    for (int i = 0; i < rows.rows(); ++i)
      responses_.found.push_back(rows.is_null(i, 0) ? std::nullopt : Found(rows.bytes(i, 0)));
    return {};
  }

  Statement prefetches() const {
    Array receivers(Type::text);
    for (const auto& [receiver, sender] : senders_) receivers.add(text(receiver));
    return statement(Access::read, "SELECT * FROM {schema}.prefetches($1, $2)",
                     std::move(receivers).finish());
  }

  Status take_prefetches(const Table& rows) {
    constexpr int kReceiver = 0, kToken = 1, kNumber = 2, kBody = 3;
    for (int i = 0; i < rows.rows(); ++i) {
      std::string receiver = rows.text(i, kReceiver);
      const auto sender = senders_.find(receiver);
      if (sender == senders_.end()) continue;
      LoneMessage message{rows.number(i, kNumber), std::string(rows.bytes(i, kBody))};
      if (Saved& saved = responses_.saved[sender->second])
        saved->push_back({std::move(receiver), rows.uuid(i, kToken), std::move(message)});
    }
    return {};
  }

  ServerConnection& connection_;
  const Requests& requests_;
  const bool raises_mark_ = connection_.options_.known_commits && requests_.changes_data();
  const std::map<std::string_view, std::size_t> senders_ = receivers_of_prefetches(requests_.saves);
  std::vector<Statement> statements_;
  std::vector<Reader> readers_;  // one for each statement
  Responses responses_;
};

Result<Responses> ServerConnection::serve(const Requests& requests) {
  const TimePoint end = deadline();
  Result<Responses> responses = Exchange(*this, requests, /*saves_each=*/false).run(end);
  if (responses || !is_lock_timeout(responses.error()) || requests.saves.empty() ||
      requests.size() == 1)
    return responses;
  // A fence cannot skip a row that another transaction is inserting, and would fail the saves
  // again.
  Requests others = requests;
  others.loads = {};
  responses = Exchange(*this, others, /*saves_each=*/true).run(end);
  if (responses)
    responses->loaded.resize(requests.loads.size(), Loaded{.token = {}, .is_deferred = true});
  return responses;
}

Result<std::int64_t> ServerConnection::acknowledge_losses() {
  GOAKT_TRY(const Table row, execute("SELECT * FROM {schema}.acknowledge_losses($1)"));
  return row.number(0, 0);
}

}  // namespace goakt::storage::postgres

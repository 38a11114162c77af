#include "goakt/remote/reliable/outbox.h"

#include "goakt/actor/ports/endpoint.h"
#include "goakt/actor/ports/move.h"
#include "goakt/base/assert.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/failed_attempt.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/remote/reliable/endpoint.h"
#include "goakt/stream/runtime/wakeup.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace goakt {

namespace {

// Submits a request to the database and holds the result. Destroying the object abandons the
// request, so the caller can stop waiting at any time.
class OutboxCall {
 public:
  OutboxCall(storage::Client& database, storage::Request request)
      : database_(database),
        call_(database.submit(std::move(request), std::bind_front(&Outcome::set, outcome_))) {}

  // A late load would fence the next outbox.
  ~OutboxCall() { call_->is_abandoned = true; }

  // If there is no result yet, its arrival wakes `waker`.
  std::optional<Result<storage::Response>> take_result(Waker waker) const {
    Outcome& outcome = *outcome_;
    MutexLock lock(outcome.mutex);
    outcome.waker = waker;
    return std::move(outcome.result);
  }

  Status health() const { return database_.health(call_); }

 private:
  struct Outcome {
    void set(Result<storage::Response> given) {
      MutexLock lock(mutex);
      result = std::move(given);
      const Waker waiting = waker;
      lock.unlock();
      waiting.wake();
    }

    Mutex mutex;
    std::optional<Result<storage::Response>> result GOAKT_GUARDED_BY(mutex);
    Waker waker GOAKT_GUARDED_BY(mutex);
  };

  const storage::Client& database_;
  const std::shared_ptr<Outcome> outcome_ = std::make_shared<Outcome>();
  const storage::CallPtr call_;
};

}  // namespace

// Passes the messages that the database stores for one outbox to the reliable delivery flow. The
// relay loads the outbox's row as a durable grain does, which fences any earlier outbox of the same
// name. A message goes through these states:
//
//   stored ---> queued ---> produced ---> settled ---> removed
//                 `------------ taken -------'
//
// A fetch returns the oldest messages in the database, so the relay skips those already taken.
class Outbox::Relay {
 public:
  Relay(storage::Client& database, std::string_view name)
      : database_(database), id_(std::string(internal::kOutboxKind).append("/").append(name)) {}

  void wake() { may_have_messages_ = true; }

  void confirm(const std::string& id);
  // Works until nothing is left that no other handler is doing. One handler at a time uses the
  // database and one produces, so confirmed messages are removed while the flow has no demand.
  Task<> proceed(ReceiveContext& ctx);

 private:
  static constexpr std::size_t kFetched = 256;
  static constexpr std::size_t kMaxTaken = 1'024;
  // It also lets two outboxes that fence each other work, until the registry stops one.
  static constexpr auto kRetryDelay = std::chrono::seconds(1);

  // A move waits for the handlers, so an outbox that moves only removes what is confirmed.
  bool needs_fetch(const ReceiveContext& ctx) const {
    return may_have_messages_ && queued_.empty() && !is_moving(ctx.self());
  }

  Task<Status> synchronize(ReceiveContext& ctx);
  Task<Result<storage::Response>> submit(ReceiveContext& ctx, storage::Request request);
  Task<Status> load(ReceiveContext& ctx);
  Task<Status> save(ReceiveContext& ctx);
  Task<Status> fetch(ReceiveContext& ctx);
  Task<Status> produce_next(ReceiveContext& ctx);
  void forget_queued();

  storage::Client& database_;
  const std::string id_;
  std::optional<storage::Loaded> row_;  // with the version of the last save; none after an error
  std::unordered_set<std::int64_t> taken_;                  // their numbers
  std::unordered_map<std::string, std::int64_t> produced_;  // the numbers, by id
  std::deque<storage::DueMessage> queued_;
  std::vector<storage::Effect> settled_;
  bool may_have_messages_ = true;
  bool was_fetch_full_ = false;
  bool is_synchronizing_ = false;
  bool is_producing_ = false;
};

// The flow may still have had messages of an earlier outbox, which this one produces again.
void Outbox::Relay::confirm(const std::string& id) {
  if (const auto confirmed = produced_.extract(id))
    settled_.push_back({storage::Effect::Op::done, {}, confirmed.mapped()});
}

Task<> Outbox::Relay::proceed(ReceiveContext& ctx) {
  const Status is_reentrant = ctx.enable_reentrancy({.mode = ReentrancyMode::allow_all});
  GOAKT_ASSERT(is_reentrant.has_value());
  for (;;) {
    Status done;
    if (!is_synchronizing_ && (!settled_.empty() || needs_fetch(ctx))) {
      is_synchronizing_ = true;
      done = co_await synchronize(ctx);
      is_synchronizing_ = false;
    } else if (!is_producing_ && !queued_.empty() && !is_moving(ctx.self())) {
      is_producing_ = true;
      done = co_await produce_next(ctx);
      is_producing_ = false;
    } else {
      break;
    }
    // Each poll wakes an outbox that has messages.
    if (!done) break;
  }
}

// Returns an error only if the actor stops or moves.
Task<Status> Outbox::Relay::synchronize(ReceiveContext& ctx) {
  Status done;
  if (!row_) done = co_await load(ctx);
  if (done && !settled_.empty()) done = co_await save(ctx);
  if (done && needs_fetch(ctx)) done = co_await fetch(ctx);
  if (done) co_return done;
  if (done.error().is(ErrorCode::state_conflict))
    ctx.log().log(LogLevel::warn, "an outbox was fenced, and reads its messages again",
                  done.error());
  row_.reset();
  forget_queued();  // An operator may have dropped one.
  may_have_messages_ = true;
  if (is_moving(ctx.self())) co_return done;
  co_return co_await ctx.sleep(kRetryDelay);
}

// The client retries a request until it has a result. That must not keep the outbox from leaving a
// node that has lost the database.
Task<Result<storage::Response>> Outbox::Relay::submit(ReceiveContext& ctx,
                                                      storage::Request request) {
  const OutboxCall call(database_, std::move(request));
  const Clock& clock = RemoteAccess(ctx.system()).clock();
  for (;;) {
    Wakeup wakeup(ctx, clock.now() + kRetryDelay);
    if (auto result = call.take_result(wakeup.waker())) co_return *std::move(result);
    if (is_moving(ctx.self())) {
      if (database_.is_standby())
        co_return fail(ErrorCode::state_unavailable, "another datacenter serves the store");
      GOAKT_CO_CHECK(call.health());
    }
    GOAKT_CO_CHECK(co_await wakeup);
  }
}

Task<Status> Outbox::Relay::load(ReceiveContext& ctx) {
  GOAKT_CO_CHECK(database_.write_health());
  const auto pending = submit(ctx, storage::Load{id_});
  GOAKT_CO_TRY(storage::Response response, co_await pending);
  row_ = std::move(response.row);
  co_return Status();
}

// After an error, the next save repeats the effects, which does no harm.
Task<Status> Outbox::Relay::save(ReceiveContext& ctx) {
  const std::size_t count = settled_.size();
  const auto pending = submit(
      ctx, storage::Save{id_, row_->token, ++row_->version, std::nullopt, settled_, row_->created});
  GOAKT_CO_CHECK(co_await pending);
  for (std::size_t i = 0; i < count; ++i) taken_.erase(settled_[i].number);
  settled_.erase(settled_.begin(), settled_.begin() + static_cast<std::ptrdiff_t>(count));
  may_have_messages_ |= was_fetch_full_;
  co_return Status();
}

Task<Status> Outbox::Relay::fetch(ReceiveContext& ctx) {
  const std::size_t limit = std::min(taken_.size() + kFetched, kMaxTaken);
  may_have_messages_ = false;
  const auto pending =
      submit(ctx, storage::Verify{id_, row_->token, row_->version, limit, row_->created});
  GOAKT_CO_TRY(storage::Response response, co_await pending);
  std::size_t bytes = 0;
  for (storage::DueMessage& message : response.messages) {
    bytes += message.body.size();
    if (taken_.insert(message.number).second) queued_.push_back(std::move(message));
  }
  was_fetch_full_ = response.messages.size() >= limit || bytes >= storage::kMaxFetchedBytes;
  // If the taken messages fill a fetch, only a save makes room.
  if (was_fetch_full_ && !at_limit(Limit::outbox_messages, queued_.empty()))
    may_have_messages_ = true;
  co_return Status();
}

Task<Status> Outbox::Relay::produce_next(ReceiveContext& ctx) {
  const storage::DueMessage due = std::move(queued_.front());
  queued_.pop_front();
  Result<storage::MessageBody> body = storage::decode_message_body(due.body);
  Status produced;
  if (body) {
    // Release 2.0 has stored no nonce, and may have produced the message under its number.
    const std::string id =
        body->nonce.empty() ? std::to_string(due.number) : storage::message_id(id_, due);
    produced_[id] = due.number;
    Message message = Message::make<UnknownMessage>(std::move(body->message.type),
                                                    std::move(body->message.bytes));
    const Task<Status> producing = ctx.produce(std::move(message), id);
    produced = co_await producing;
    if (!produced) produced_.erase(id);
  } else {
    produced = unexpected(std::move(body).error());
  }
  if (produced) co_return produced;
  const Error& error = produced.error();
  if (error.is(ErrorCode::state_unreadable) || error.is(ErrorCode::invalid_message)) {
    settled_.push_back(
        {storage::Effect::Op::give_up, storage::stored_error(error.message()), due.number});
    co_return Status();
  }
  taken_.erase(due.number);
  forget_queued();  // They must not overtake it.
  co_return produced;
}

void Outbox::Relay::forget_queued() {
  for (const storage::DueMessage& message : std::exchange(queued_, {}))
    taken_.erase(message.number);
}

Outbox::Outbox() = default;

Outbox::~Outbox() = default;

Status Outbox::pre_start(Context& context) {
  storage::Client* const database = state_client(context.system());
  if (database == nullptr)
    return fail(ErrorCode::invalid_argument, "an outbox needs an engine in SystemOptions::state");
  internal::FlowEndpoint* const flow = internal::flow_endpoint_of(context.self());
  if (flow == nullptr || flow->delivery().role == Delivery::Role::consumer)
    return fail(ErrorCode::invalid_argument,
                "an outbox needs the option Delivery::to or Delivery::to_workers");
  static_cast<reliable::Endpoint&>(*flow).require_database();
  database->poller().add_kind(std::string(internal::kOutboxKind));
  relay_ = std::make_unique<Relay>(*database, context.actor_name());
  return {};
}

Task<> Outbox::begin(const PostStart&, ReceiveContext& ctx) {
  return relay_->proceed(ctx);
}

Task<> Outbox::wake(const internal::WakeUp&, ReceiveContext& ctx) {
  ctx.response(Ack{});
  relay_->wake();
  return relay_->proceed(ctx);
}

Task<> Outbox::confirm(const Confirmed& confirmed, ReceiveContext& ctx) {
  for (const std::string& id : confirmed.ids) relay_->confirm(id);
  return relay_->proceed(ctx);
}

}  // namespace goakt

#include "goakt/durable/activities/attempt.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/deterministic_bytes.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/quarantine/construction.h"
#include "goakt/base/assert.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/activities/activity_kinds.h"
#include "goakt/durable/activities/activity_metrics.h"
#include "goakt/durable/activities/error_marks.h"
#include "goakt/durable/activities/open_http_request.h"

#include <chrono>
#include <typeinfo>
#include <utility>

namespace goakt::internal {

namespace {

constexpr std::string_view kAttemptActorKind = "goakt.activity";

// Stops an actor, which fails all waits of its handler.
struct StopAttemptActor {
  Pid actor;

  void operator()() const { request_stop(actor, StopMode::stop, nullptr); }
};

class AttemptActor final : public Actor {
  Task<> run(const PostStart&, ReceiveContext& ctx) {
    if (const MessageContext* const context = attempt->context())
      inherit_context(*context, *ReceiveAccess::envelope(ctx));
    const StopAttemptActor stop{ctx.self()};
    const std::stop_callback<StopAttemptActor> on_end(attempt->stop_token(), stop);
    const Task<> task = attempt->run(&ctx);
    co_await task;
    stop();
  }

 public:
  static constexpr auto handles = handlers(&AttemptActor::run);

  explicit AttemptActor(std::shared_ptr<Attempt> its_attempt) : attempt(std::move(its_attempt)) {}

  const std::shared_ptr<Attempt> attempt;
};

Error attempt_timeout(Duration timeout) {
  return Error(ErrorCode::request_timeout,
               "the attempt timed out after " +
                   std::to_string(timeout / std::chrono::milliseconds(1)) + " ms");
}

AttemptEnd attempt_end_of(const Error& error) {
  if (is_accepted_error(error)) return AttemptEnd::accepted;
  if (is_postponement(error)) return AttemptEnd::postponed;
  return is_final_error(error) ? AttemptEnd::refused : AttemptEnd::failed;
}

}  // namespace

OpenHttpRequest::OpenHttpRequest(ReceiveContext& handler, std::function<HttpDetails()> describe)
    : attempt_(static_cast<const AttemptActor*>(PidAccess::cell(handler.self())->actor)->attempt),
      describe_(std::move(describe)) {
  MutexLock lock(attempt_->mutex_);
  attempt_->open_requests_.push_back(&describe_);
}

OpenHttpRequest::~OpenHttpRequest() {
  MutexLock lock(attempt_->mutex_);
  std::erase(attempt_->open_requests_, &describe_);
}

Attempt::Attempt(System& system, std::unique_ptr<ActivityKind::Slot> slot, AttemptInfo info,
                 std::string request, Callback<storage::Value> done)
    : system_(system),
      slot_(std::move(slot)),
      factory_(slot_->kind().factory()),
      info_(std::move(info)),
      blamed_(info_.grain.text()),
      request_(std::move(request)),
      done_(std::move(done)) {
  info_.kind = &slot_->kind();
}

void Attempt::start() {
  if (has_ended_) return;
  const Duration timeout = slot_->kind().options().timeout;
  began_ = system_.clock.now();
  info_.deadline = time_after(*began_, timeout);
  span_ = Span(*system_.facade, info_.context, "activity " + factory_->kind);
  span_.set("activity.actor", blamed_);
  span_.set("activity.name", info_.name);
  span_.set("activity.id", info_.id);
  span_.set("activity.attempt", std::to_string(info_.attempt));
  info_.context = span_.context();

  timer_ = system_.timers.at(info_.deadline, [weak = weak_from_this(), timeout] {
    if (const auto self = weak.lock())
      self->finish(AttemptEnd::timed_out,
                   unexpected(self->with_open_request(attempt_timeout(timeout))));
  });
  if (!factory_->is_blocking) return spawn_actor();
  slot_->kind().run_blocking([self = shared_from_this()] {
    const Construction blamed(self->blamed_, kAttemptActorKind);
    const Task<> task = self->run(nullptr);
    task.handle().resume();
    GOAKT_ASSERT(task.handle().done());
  });
}

void Attempt::spawn_actor() {
  ActorSpec spec = spec_of_class<AttemptActor>();
  spec.kind = kAttemptActorKind;
  spec.object = std::make_unique<AttemptActor>(shared_from_this());
  // It is reentrant, because a handler that holds messages for long is reported as slow.
  SpawnOptions options{.reentrancy = Reentrancy{.mode = ReentrancyMode::allow_all},
                       .keep_on_restart = true};
  options.relocatable = false;
  const std::string name = std::string(kAttemptActorPrefix) + Uuid::random().to_string();
  // It fails only if the system stops. The grain then hands the activity back.
  static_cast<void>(internal::spawn_actor(
      system_, {system_.user, name, std::move(spec), std::move(options), kInternal}));
}

Error Attempt::with_open_request(Error error) {
  MutexLock lock(mutex_);
  if (open_requests_.empty()) return error;
  return with_http_details(std::move(error), (*open_requests_.front())());
}

void Attempt::cancel() {
  finish(AttemptEnd::canceled, fail(ErrorCode::request_canceled));
}

Task<> Attempt::run(ReceiveContext* handler) {
  if (has_ended_) co_return;
  const Task<Result<storage::Value>> task = call(handler);
  Result<storage::Value> outcome = co_await task;
  if (outcome) {
    finish(AttemptEnd::succeeded, std::move(outcome));
  } else if (system_.running() || is_accepted_error(outcome.error())) {
    // During a stop, any other error may have been caused by that stop.
    const AttemptEnd end = attempt_end_of(outcome.error());
    finish(end, std::move(outcome));
  }
}

Task<Result<storage::Value>> Attempt::call(ReceiveContext* handler) {
  Result<Message> request = Message::of_type(*factory_->request);
  if (!request || !factory_->request->codec->parse(request->mutable_value(), request_))
    co_return unexpected(
        final_error(Error(ErrorCode::invalid_message,
                          "the stored request is not a valid " + factory_->request->name)));
  ActivityContext ctx(*system_.facade, info_, stop_.get_token(), handler);
  try {
    const Task<Result<Message>> task = factory_->run(*request, ctx);
    Result<Message> result = co_await task;
    if (!result) co_return unexpected(std::move(result).error());
    Result<storage::Value> value = storable(*result);
    if (!value) co_return unexpected(accepted_error(std::move(value).error()));
    co_return value;
  } catch (...) {
    co_return unexpected(current_exception_error("the activity " + factory_->kind));
  }
}

Result<storage::Value> Attempt::storable(const Message& result) const {
  if (!result) return storage::Value();
  GOAKT_TRY(std::string bytes, result.serialize());
  // The id of the outcome depends on these bytes.
  if (auto ordered = deterministic_bytes(*result.get())) bytes = *std::move(ordered);
  if (const std::size_t limit = system_.options.state.max_size; bytes.size() > limit)
    return fail(ErrorCode::state_too_large, "the result has " + std::to_string(bytes.size()) +
                                                " bytes, and the limit is " +
                                                std::to_string(limit));
  // Protobuf writes some values that it refuses to read.
  if (auto parsed = Message::parse(result.type_name(), bytes); !parsed)
    return unexpected(std::move(parsed).error());
  return storage::Value{std::string(result.type_name()), std::move(bytes)};
}

void Attempt::finish(AttemptEnd end, Result<storage::Value> outcome) {
  if (has_ended_.exchange(true) || !began_) return;
  if (const Timers::Id timer = timer_; timer != 0) system_.timers.cancel(timer);
  const std::string error = outcome ? std::string() : outcome.error().message();
  if (!outcome) span_.set_error(error);
  span_.end();
  slot_->report(end, system_.clock.now() - *began_, error);
  stop_.request_stop();
  if (end != AttemptEnd::canceled) done_(std::move(outcome));
}

std::string_view ActivityKinds::blamed_grain(const Cell& cell) const noexcept {
  if (cell.kind->type != &typeid(AttemptActor) || cell.actor == nullptr) return {};
  return static_cast<const AttemptActor*>(cell.actor)->attempt->blamed();
}

}  // namespace goakt::internal

#include "goakt/stream/runtime/stream_actor.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/completion.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/names.h"
#include "goakt/base/uuid.h"

#include <string>

namespace goakt::internal {

namespace {

constexpr std::string_view kStreamActorPrefix = "GoAktStream-";

class StreamRunner final : public Actor {
 public:
  StreamRunner(std::unique_ptr<StreamJob> job, CompletionPtr ended, ReceiveContext* from)
      : ended_(std::move(ended)), job_(std::move(job)) {
    if (from == nullptr) return;
    if (const AsyncReceive* receive = ReceiveAccess::async(*from)) counters_ = receive->counters;
    if (ReceiveAccess::envelope(*from) != nullptr && from->context())
      inherit_context(*from->context().get(), *cause_.get());
  }

  Task<> start(const PostStart&, ReceiveContext& ctx) {
    // A restart keeps the actor, and its job continues.
    if (std::exchange(has_started_, true)) co_return;
    ReceiveAccess::async(ctx)->counters = counters_;
    if (const MessageContext* context = cause_.get()->context)
      inherit_context(*context, *ReceiveAccess::envelope(ctx));
    try {
      const Task<Status> work = job_->run(ctx);
      static_cast<void>(co_await work);
    } catch (...) {
      System::of(ctx.system())
          .log_failure(*PidAccess::cell(ctx.self()), "stream", current_exception_error());
    }
    static_cast<void>(ctx.self().stop());
  }

  static constexpr auto handles = handlers(&StreamRunner::start);

 private:
  Waiter ended_;  // before the job, so that it finishes when the job has been destroyed
  const std::unique_ptr<StreamJob> job_;
  Message cause_ = Message::make<Ack>();  // carries the metadata of the spawning handler
  StreamCounters* counters_ = nullptr;
  bool has_started_ = false;
};

Result<Pid> spawn_internal(System& system, Cell* parent, std::string_view name, ActorSpec spec,
                           SpawnOptions options) {
  if (!system.running()) return fail(ErrorCode::actor_system_not_started);
  options.relocatable = false;
  return spawn_actor(system, {parent != nullptr ? parent : system.user, name, std::move(spec),
                              std::move(options), kInternal});
}

}  // namespace

void destroy_in_turn(const Pid& actor, std::shared_ptr<void> object) {
  if (this_thread.running != PidAccess::cell(actor))
    post(actor, [kept = std::move(object)](Cell&) {});
}

Result<Pid> spawn_local_from_spec(ActorSystem& system, std::string_view name, ActorSpec spec,
                                  SpawnOptions options) {
  return spawn_internal(System::of(system), nullptr, name, std::move(spec), std::move(options));
}

Result<StreamActor> StreamActor::create(ActorSystem& system, const Pid& parent,
                                        std::string_view name, std::unique_ptr<StreamJob> job,
                                        ReceiveContext* from) {
  std::string full_name(kStreamActorPrefix);
  full_name += name.empty() ? Uuid::random().to_string() : std::string(name);
  // It is reentrant, because a handler that holds messages for long is reported as slow.
  SpawnOptions options{.reentrancy = Reentrancy{.mode = ReentrancyMode::allow_all},
                       .keep_on_restart = true,
                       .unique = true};
  const auto ended = std::make_shared<Completion<>>();
  ActorSpec spec = spec_of_class<StreamRunner>();
  spec.object = std::make_unique<StreamRunner>(std::move(job), ended, from);
  StreamActor actor;
  GOAKT_TRY(actor.pid_, spawn_internal(System::of(system), PidAccess::cell(parent), full_name,
                                       std::move(spec), std::move(options)));
  actor.ended_ = ended;
  return actor;
}

Result<StreamActor> StreamActor::spawn_child(ReceiveContext& ctx, std::unique_ptr<StreamJob> job) {
  return create(ctx.system(), ctx.self(), {}, std::move(job), &ctx);
}

Result<StreamActor> StreamActor::spawn(ReceiveContext& ctx, std::unique_ptr<StreamJob> job) {
  return create(ctx.system(), Pid(), {}, std::move(job), &ctx);
}

Result<StreamActor> StreamActor::spawn(ActorSystem& system, std::string_view name,
                                       std::unique_ptr<StreamJob> job) {
  if (!name.empty()) GOAKT_CHECK(names::check_actor(name));
  return create(system, Pid(), name, std::move(job), nullptr);
}

StreamActor& StreamActor::operator=(StreamActor&& other) noexcept {
  StreamActor former(std::move(other));
  std::swap(pid_, former.pid_);
  std::swap(ended_, former.ended_);
  std::swap(is_released_, former.is_released_);
  return *this;
}

StreamActor::~StreamActor() {
  if (!is_released_) stop();
}

void StreamActor::stop() const {
  if (ended_ && !ended_->is_done()) static_cast<void>(pid_.stop());
}

Status StreamActor::wait(Duration timeout) const {
  if (!ended_ || ended_->is_done()) return {};
  return await_completion(*PidAccess::cell(pid_)->system, *ended_, timeout);
}

}  // namespace goakt::internal

#include "goakt/actor/system.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/completion.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/shutdown.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/names.h"
#include "goakt/base/resources.h"
#include "goakt/base/uuid.h"

#include <algorithm>
#include <signal.h>

namespace goakt {

using internal::Cell;
using internal::HookExecution;
using internal::System;

namespace {

// Finds the user actor that has exactly that name, on any node of this cluster.
Result<Pid> find_in_own_cluster(const System& system, std::string_view name) {
  if (system.hooks.names) return system.hooks.names->find(name, internal::NameUse::command);
  return find_actor(*system.facade, name, NameMatch::exact, ActorScope::user);
}

}  // namespace

ActorSystem::ActorSystem(std::unique_ptr<System> system) : system_(std::move(system)) {
  system_->facade = this;
}

ActorSystem::~ActorSystem() {
  if (system_->running()) static_cast<void>(system_->stop());
  // The system guardian may be stopping the system on another thread.
  if (system_->state.load(std::memory_order_acquire) >= System::State::stopping)
    static_cast<void>(system_->ended.wait());
  // After a stop that timed out, handlers may still be running. Give them a little more time.
  constexpr auto kGrace = std::chrono::seconds(2);
  if (HookExecution* hook = system_->abandoned_hook.get(); hook != nullptr && !hook->wait(kGrace))
    hook->detach();
  if (system_->dispatcher.stop(std::chrono::steady_clock::now() + kGrace)) return;
  // Handlers that never return still use the system, so it must not be destroyed. Keep it
  // reachable, for leak checkers.
  static Mutex mutex;
  static auto* const abandoned = new std::vector<std::unique_ptr<System>>;
  MutexLock lock(mutex);
  abandoned->push_back(std::move(system_));
}

Status ActorSystem::start() {
  return system_->start();
}

Status ActorSystem::stop() {
  return system_->stop();
}

const std::string& ActorSystem::name() const {
  return system_->name;
}

bool ActorSystem::is_running() const {
  return system_->running();
}

std::chrono::milliseconds ActorSystem::uptime() const {
  return std::chrono::milliseconds(system_->now_ms());
}

std::size_t ActorSystem::num_actors() const {
  return static_cast<std::size_t>(
      std::max<std::int64_t>(0, system_->user_actors.load(std::memory_order_relaxed)));
}

Status ActorSystem::tell_message(RefView to, Message message) const {
  if (!message) return fail(ErrorCode::invalid_message);
  if (to.grain() != nullptr && system_->state < System::State::running)
    return fail(ErrorCode::actor_system_not_started);
  message.get()->origin = 0;
  // Only a thread outside the runtime may wait for the lookup, to learn that the name is unknown.
  if (!to.is_name() || internal::this_thread.running != nullptr)
    return internal::deliver(*system_, to, message.release());
  if (system_->hooks.names) return system_->hooks.names->tell(to.name(), std::move(message));
  GOAKT_TRY(const Pid actor, find_by_name(*system_, to.name(), internal::NameUse::tell));
  return internal::deliver(actor, message.release());
}

Result<Message> ActorSystem::ask_message(RefView to, Message message,
                                         std::chrono::nanoseconds timeout) const {
  if (!message) return fail(ErrorCode::invalid_message);
  GOAKT_TRY(const Pid actor, to.is_name()
                                 ? find_by_name(*system_, to.name(), internal::NameUse::ask)
                                 : internal::current_receiver(*system_, to));
  if (actor || to.grain() == nullptr) return internal::ask(actor, message.release(), timeout);
  std::unique_ptr<Span> span;
  if (message.get()->context != nullptr) span = internal::begin_ask_span(*this, *message.get());
  auto reply = internal::ask_inactive_grain(*system_, *to.grain(), std::move(message), timeout);
  internal::end_span(span, reply ? nullptr : &reply.error());
  return reply;
}

Result<Pid> ActorSystem::actor_of(std::string_view name) const {
  GOAKT_TRY(const Pid pid, find_by_name(*system_, name, internal::NameUse::lookup));
  return internal::keep_handle(pid);
}

bool ActorSystem::actor_exists(std::string_view name) const {
  const auto here = find_actor(*this, name, NameMatch::unambiguous);
  if (here || here.error().is(ErrorCode::ambiguous_name)) return true;
  const auto found = find_in_own_cluster(*system_, name);
  return found || found.error().is(ErrorCode::relocation_in_progress);
}

std::vector<Pid> ActorSystem::actors() const {
  return scan_actors(0, SIZE_MAX).actors;
}

ActorSystem::Page ActorSystem::scan_actors(std::uint64_t cursor, std::size_t limit,
                                           bool with_system_actors) const {
  Page page;
  page.next = system_->names.scan(cursor, limit, [&](Cell& cell) {
    const std::uint32_t flags = cell.flags.load(std::memory_order_acquire);
    if ((flags & (internal::kRunning | internal::kGrain)) != internal::kRunning) return false;
    if ((flags & (internal::kSystemActor | internal::kInternal)) != 0 && !with_system_actors)
      return false;
    page.actors.push_back(internal::pid_of(cell));
    return true;
  });
  return page;
}

Status ActorSystem::kill(std::string_view name) {
  GOAKT_TRY(Pid pid, find_in_own_cluster(*system_, name));
  return pid.stop_blocking(system_->options.shutdown_timeout);
}

Result<Pid> ActorSystem::respawn(std::string_view name) {
  GOAKT_TRY(Pid pid, find_in_own_cluster(*system_, name));
  GOAKT_CHECK(pid.restart_blocking());
  return internal::keep_handle(pid);
}

// -- Events and dead letters

Result<std::shared_ptr<Subscriber>> ActorSystem::subscribe(SubscribeOptions options) {
  if (system_->state.load(std::memory_order_acquire) >= System::State::stopping)
    return fail(ErrorCode::actor_system_not_started);
  return system_->events.subscribe(std::move(options));
}

Status ActorSystem::unsubscribe(const Subscriber& subscriber) {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  system_->events.unsubscribe(subscriber);
  return {};
}

std::vector<DeadLetter> ActorSystem::dead_letters(const DeadLetterQuery& query) const {
  return system_->dead_letters.kept(query);
}

std::uint64_t ActorSystem::dead_letters_count() const {
  return system_->dead_letters.total();
}

std::uint64_t ActorSystem::dead_letters_count(std::string_view receiver) const {
  return system_->dead_letters.count_for(receiver);
}

// -- Metrics

Result<SystemMetric> ActorSystem::metric() const {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  SystemMetric metric;
  metric.dead_letters = dead_letters_count();
  metric.actors = num_actors();
  metric.uptime = std::chrono::duration_cast<std::chrono::seconds>(uptime());
  metric.memory_used = memory::used();
  metric.memory_size = memory::size();
  metric.memory_available = memory::free();
  return metric;
}

std::vector<KindMetric> ActorSystem::kind_metrics() const {
  return system_->kind_metrics();
}

// -- Extensions and dependencies

std::shared_ptr<Extension> ActorSystem::extension(std::string_view id) const {
  const auto it = system_->extensions.find(id);
  return it == system_->extensions.end() ? nullptr : it->second;
}

const std::vector<std::shared_ptr<Extension>>& ActorSystem::extensions() const {
  return system_->options.extensions;
}

void ActorSystem::inject(std::string_view type_name,
                         std::function<std::shared_ptr<Dependency>()> factory) {
  MutexLock lock(system_->dependency_mutex);
  system_->dependency_types.insert_or_assign(names::normalize_type(type_name), std::move(factory));
}

Pid ActorSystem::no_sender() const {
  return system_->no_sender == nullptr ? Pid() : internal::pid_of(*system_->no_sender);
}

bool ActorSystem::run_until_idle(std::size_t max_turns) {
  for (std::size_t i = 0; i < max_turns; ++i) {
    system_->timers.fire_due();
    if (!system_->dispatcher.run_one()) return true;
  }
  return false;
}

int ActorSystem::run(const std::function<Status()>& start_hook,
                     const std::function<Status()>& stop_hook) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  sigset_t before;
  pthread_sigmask(SIG_BLOCK, &signals, &before);
  int code = 0;
  const auto check = [&](std::string_view failure, const Status& status) {
    if (status) return;
    code = 1;
    system_->options.logger.log(LogLevel::error, failure, status.error());
  };
  if (start_hook) check("the start hook has failed", start_hook());
  if (code == 0 && !is_running()) check("the actor system has not started", start());
  if (code == 0) {
    int signal = 0;
    sigwait(&signals, &signal);
    if (stop_hook) check("the stop hook has failed", stop_hook());
  }
  if (code == 0 || is_running()) check("the actor system has not stopped cleanly", stop());
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return code;
}

// -- Function actors

namespace {

class FunctionActor final : public Actor {
 public:
  explicit FunctionActor(std::function<Status(ReceiveContext&)> function)
      : function_(std::move(function)) {}

  void receive(ReceiveContext& ctx) override {
    if (ctx.message<PostStart>() != nullptr) return;
    if (Status status = function_(ctx); !status) ctx.err(std::move(status).error());
  }

 private:
  std::function<Status(ReceiveContext&)> function_;
};

}  // namespace

Result<Pid> ActorSystem::spawn_function(std::string_view name,
                                        std::function<Status(ReceiveContext&)> function,
                                        SpawnOptions options) {
  options.relocatable = false;
  auto spec = internal::spec_of<FunctionActor>(options, std::move(function));
  spec.kind = "goakt.function";
  const std::string actor_name = name.empty() ? Uuid::random().to_string() : std::string(name);
  return internal::spawn_from_spec(*this, actor_name, std::move(spec), std::move(options));
}

}  // namespace goakt

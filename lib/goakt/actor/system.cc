#include "goakt/actor/system.h"

#include "goakt/actor/cluster/directory.h"
#include "goakt/actor/extension.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/completion.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/shutdown.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/remote/make_dependency.h"
#include "goakt/actor/remote/remote.h"
#include "goakt/actor/topics/topic_relay.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/base/resources.h"
#include "goakt/base/type_names.h"
#include "goakt/base/uuid.h"

#include <algorithm>
#include <signal.h>

namespace goakt {

using internal::Cell;
using internal::HookExecution;
using internal::System;

ActorSystem::ActorSystem(std::unique_ptr<System> system) : system_(std::move(system)) {
  system_->facade = this;
}

ActorSystem::~ActorSystem() {
  if (system_->running()) static_cast<void>(system_->stop());
  // The system guardian may be stopping the system on another thread.
  while (system_->state.load(std::memory_order_acquire) == System::State::stopping)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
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

namespace {

Status check_options(const SystemOptions& o) {
  const auto invalid = [](const char* text) { return fail(ErrorCode::invalid_argument, text); };
  if (o.throughput_budget == 0) return invalid("throughput budget must be greater than zero");
  if (o.actor_init_max_retries <= 0)
    return invalid("actor init max retries must be greater than zero");
  if (o.state.connections == 0) return invalid("state connections must be greater than zero");
  if (o.blocking_threads == 0) return invalid("blocking threads must be greater than zero");
  for (const std::chrono::nanoseconds timeout :
       {o.actor_init_timeout, o.shutdown_timeout, o.ask_timeout, o.eviction_interval,
        o.message_retention, o.state.timeout})
    if (timeout.count() <= 0) return fail(ErrorCode::invalid_timeout);
  if (o.passivation_timeout.count() < 0 || o.stall_warning.count() < 0)
    return fail(ErrorCode::invalid_timeout);
  const MemoryPressure& pressure = o.memory_pressure;
  if (pressure.percent < 0 || pressure.percent > 100 || pressure.evicted_percent < 0 ||
      pressure.evicted_percent > 100)
    return invalid("memory pressure is given in percent");
  if (pressure.policy > EvictionPolicy::mru) return fail(ErrorCode::invalid_eviction_policy);
  for (const auto& extension : o.extensions) {
    if (!extension) return invalid("extension must not be null");
    GOAKT_CHECK(names::check_id(extension->id()));
  }
  for (const auto& hook : o.shutdown_hooks)
    if (!hook) return invalid("shutdown hook must not be null");
  return {};
}

}  // namespace

Result<std::unique_ptr<ActorSystem>> ActorSystem::create(std::string_view name,
                                                         SystemOptions options) {
  return RemoteAccess::create_system(name, std::move(options), {});
}

Result<std::unique_ptr<ActorSystem>> RemoteAccess::create_system(std::string_view name,
                                                                 SystemOptions options,
                                                                 ClusterPorts ports) {
  GOAKT_CHECK(names::check_system(name));
  GOAKT_CHECK(names::check_host_port(options.host, options.port));
  GOAKT_CHECK(check_options(options));
  // Of several extensions with one id, the last one counts.
  std::map<std::string, const Extension*> last;
  for (const auto& extension : options.extensions) last[extension->id()] = extension.get();
  std::erase_if(options.extensions, [&](const auto& one) { return last[one->id()] != one.get(); });
  return std::unique_ptr<ActorSystem>(new ActorSystem(
      std::make_unique<System>(std::string(name), std::move(options), std::move(ports))));
}

Status ActorSystem::start() {
  return system_->start();
}

Status ActorSystem::stop() {
  return system_->stop();
}

std::string_view ActorSystem::name() const {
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

Result<Pid> ActorSystem::spawn_on(std::string_view name, std::string_view kind,
                                  const SpawnOnOptions& options) const {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  GOAKT_CHECK(names::check_user_actor(name));
  if (!system_->placer) return fail(ErrorCode::type_not_registered);
  internal::emit(internal::Immediate());
  return system_->placer->spawn(name, kind, options);
}

Result<Pid> ActorSystem::spawn_singleton(std::string_view name, std::string_view kind,
                                         KindOptions options) const {
  if (!options.singleton) options.singleton.emplace();
  return spawn_on(name, kind, {.actor = std::move(options)});
}

Status ActorSystem::tell_grain(const GrainId& grain, Message message) const {
  if (!message) return fail(ErrorCode::invalid_message);
  if (system_->state < System::State::running) return fail(ErrorCode::actor_system_not_started);
  return system_->grains.send(grain, std::move(message));
}

Result<Message> ActorSystem::ask_grain(const GrainId& grain, Message message,
                                       std::chrono::nanoseconds timeout) const {
  if (!message) return fail(ErrorCode::invalid_message);
  if (const Pid active = system_->grains.find_active(grain))
    return internal::ask(active, message.release(), timeout);
  std::unique_ptr<Span> span;
  if (message.get()->context != nullptr) span = internal::begin_ask_span(*this, *message.get());
  auto reply = internal::ask_inactive_grain(*system_, grain, std::move(message), timeout);
  internal::end_span(span, reply ? nullptr : &reply.error());
  return reply;
}

Result<Pid> ActorSystem::actor_of(std::string_view name) const {
  Directory* const directory = system_->ports.directory.get();
  if (directory == nullptr)
    return find_actor(*this, name, NameMatch::unambiguous, ActorScope::user);
  auto local = find_actor(*this, name, NameMatch::exact, ActorScope::user);
  if (local || !local.error().is(ErrorCode::actor_not_found)) return local;

  // Shared with the callback, which may come after this function has returned.
  struct Resolved {
    internal::Completion completion;
    Pid pid;
  };

  const auto resolved = std::make_shared<Resolved>();
  directory->discover(name, [resolved](Result<Pid> pid) {
    if (pid) resolved->pid = *pid;
    resolved->completion.finish(pid ? Status() : unexpected(std::move(pid).error()));
  });
  GOAKT_CHECK(
      internal::await_completion(*system_, resolved->completion, system_->options.ask_timeout));
  return resolved->pid;
}

Result<Pid> ActorSystem::receiver_of_tell(std::string_view name) const {
  Directory* const directory = system_->ports.directory.get();
  if (directory == nullptr) return actor_of(name);
  auto local = find_actor(*this, name, NameMatch::exact, ActorScope::user);
  if (local || !local.error().is(ErrorCode::actor_not_found)) return local;
  if (const Pid cached = directory->cached(name)) return cached;
  return actor_of(name);
}

Result<Pid> ActorSystem::receiver_of_ask(std::string_view name) const {
  GOAKT_TRY(const Pid actor, receiver_of_tell(name));
  if (actor.is_local()) return actor;
  // The handle of the name resolves it again if the address is outdated.
  return system_->ports.directory->handle_of(name);
}

bool ActorSystem::actor_exists(std::string_view name) const {
  const auto found = find_actor(*this, name, NameMatch::unambiguous);
  return found || found.error().is(ErrorCode::ambiguous_name);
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
  GOAKT_TRY(Pid pid, find_actor(*this, name, NameMatch::exact, ActorScope::user));
  return pid.stop_blocking(system_->options.shutdown_timeout);
}

Result<Pid> ActorSystem::respawn(std::string_view name) {
  GOAKT_TRY(Pid pid, find_actor(*this, name, NameMatch::exact, ActorScope::user));
  GOAKT_CHECK(pid.restart_blocking());
  return pid;
}

// -- Schedules

Result<std::string> ActorSystem::schedule_once(const Pid& to, Message message,
                                               std::chrono::nanoseconds delay,
                                               ScheduleOptions options) {
  return system_->scheduler.once(to, std::move(message), delay, std::move(options));
}

Result<std::string> ActorSystem::schedule(const Pid& to, Message message,
                                          std::chrono::nanoseconds interval,
                                          ScheduleOptions options) {
  return system_->scheduler.every(to, std::move(message), interval, std::move(options));
}

Result<std::string> ActorSystem::schedule_cron(const Pid& to, Message message,
                                               std::string_view expression,
                                               ScheduleOptions options) {
  return system_->scheduler.cron(to, std::move(message), expression, std::move(options));
}

Status ActorSystem::cancel_schedule(std::string_view reference) {
  return system_->scheduler.cancel(reference);
}

Status ActorSystem::pause_schedule(std::string_view reference) {
  return system_->scheduler.pause(reference);
}

Status ActorSystem::resume_schedule(std::string_view reference) {
  return system_->scheduler.resume(reference);
}

Result<ScheduleInfo> ActorSystem::find_schedule(std::string_view reference) const {
  return system_->scheduler.info(reference);
}

std::vector<ScheduleInfo> ActorSystem::list_schedules() const {
  return system_->scheduler.list();
}

// -- Topics

Status ActorSystem::publish_message(std::string_view topic, Message message,
                                    const PublishOptions& options) {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  return system_->topics.publish(no_sender(), topic, std::move(message), options);
}

std::vector<TopicInfo> ActorSystem::topics() const {
  return system_->topics.list();
}

Result<TopicStats> ActorSystem::topic_stats(std::string_view topic,
                                            std::chrono::nanoseconds timeout) const {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  TopicStats stats;
  if (TopicRelay* const relay = system_->ports.topic_relay.get()) {
    GOAKT_TRY(stats.nodes, relay->count_nodes(topic, timeout));
  }
  stats.subscribers = system_->topics.subscribers(topic);
  if (stats.subscribers != 0) ++stats.nodes;
  return stats;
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

std::vector<Deadletter> ActorSystem::dead_letters(const DeadletterQuery& query) const {
  return system_->dead_letters.kept(query);
}

std::uint64_t ActorSystem::dead_letters_count() const {
  return system_->dead_letters.total();
}

std::uint64_t ActorSystem::dead_letters_count(std::string_view receiver) const {
  return system_->dead_letters.count_for(receiver);
}

Result<std::size_t> ActorSystem::replay_dead_letters(const DeadletterQuery& query) {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  std::size_t sent = 0;
  for (Deadletter& letter : system_->dead_letters.take(query)) {
    if (tell_again(*this, letter))
      ++sent;
    else
      system_->dead_letters.put_back(std::move(letter));
  }
  return sent;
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

Result<std::shared_ptr<Dependency>> ActorSystem::make_dependency(std::string_view type_name,
                                                                 std::string_view bytes) const {
  std::function<std::shared_ptr<Dependency>()> factory;
  {
    MutexLock lock(system_->dependency_mutex);
    const auto it = system_->dependency_types.find(names::normalize_type(type_name));
    if (it == system_->dependency_types.end())
      return fail(ErrorCode::dependency_type_not_registered);
    factory = it->second;
  }
  return goakt::make_dependency(factory, bytes);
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
  auto recipe = internal::recipe_of<FunctionActor>(options, std::move(function));
  recipe.kind = "goakt.function";
  const std::string actor_name = name.empty() ? Uuid::random().to_string() : std::string(name);
  return internal::spawn_recipe(*this, actor_name, std::move(recipe), std::move(options));
}

}  // namespace goakt

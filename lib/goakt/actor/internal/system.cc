#include "goakt/actor/internal/system.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/shutdown.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"
#include "goakt/base/async/thread.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/base/resources.h"

#include <algorithm>
#include <thread>

// Start and stop of an actor system, and information about all its actors.

namespace goakt::internal {

namespace {

// A system actor that handles no messages: it has a place in the tree and is the parent of others.
struct Guardian : Actor {};

// An actor cannot wait for the stop of its own system.
void stop_in_background(ActorSystem& system) {
  const auto stop = [&system] { static_cast<void>(system.stop()); };
  if (auto thread = start_thread("goakt-lifecycle", ThreadRole::application, stop))
    thread->detach();
  else
    System::of(system).timers.after(kThreadRetryDelay, [&system] { stop_in_background(system); });
}

Status start_threads_of(System& system) {
  if (system.dispatcher.seeded()) return {};
  GOAKT_CHECK(system.dispatcher.start());
  GOAKT_CHECK(system.watchdog.start());
  return system.timers.start();
}

// The parent of the system actors. If one of them fails, it stops the actor system.
struct SystemGuardian final : Actor {
  void panicked(const PanicSignal& signal, ReceiveContext& ctx) {
    ActorSystem& system = ctx.system();
    System::of(system).options.logger.error("a system actor failed: stopping the actor system",
                                            {{"reason", signal.reason}});
    stop_in_background(system);
  }

 public:
  static constexpr auto handles = handlers(&SystemGuardian::panicked);
};

const Behaviour& no_behaviour() {
  static const Behaviour behaviour;
  return behaviour;
}

}  // namespace

System::System(std::string system_name, SystemOptions system_options,
               std::shared_ptr<const ClusterPorts> cluster_ports)
    : name(std::move(system_name)),
      options(std::move(system_options)),
      ports_owner(std::move(cluster_ports)),
      mailbox_soft_limit(static_cast<std::int64_t>(options.mailbox_soft_limit)),
      clock_owner(options.clock),
      clock(clock_owner ? *clock_owner : SystemClock::instance()),
      has_real_clock(dynamic_cast<const SystemClock*>(&clock) != nullptr),
      started_at(clock.now()),
      started_coarse_ms(clock.coarse_ms()),
      dispatcher({options.workers == 0 ? usable_cpus() : options.workers, options.blocking_threads,
                  options.seed, options.dispatchers}),
      watchdog(
          dispatcher.normal(), cells, options.stall_warning, options.stall_timeout,
          [this](const Watchdog::Stall& stall) {
            const std::string message =
                stall.message == nullptr ? std::string("a control message") : stall.message->name;
            publish([&] {
              return ActorWarning{
                  PidAccess::make(stall.cell, stall.generation).path(), clock.wall(),
                  "stalled: at " + message + " for " + std::to_string(stall.age.count()) + " ms"};
            });
          }),
      timers(clock),
      passivator(*this),
      evictor(*this),
      // Callbacks of subscribers may block.
      events([this](std::function<void()> call) {
        if (dispatcher.seeded())
          post(pid_of(*root), [call = std::move(call)](Cell&) { call(); });
        else
          dispatcher.submit(ThreadPool::blocking, std::move(call));
      }),
      dead_letters(options.dead_letters_kept) {
  for (const auto& extension : options.extensions) extensions[extension->id()] = extension;
}

System::~System() {
  if (running()) static_cast<void>(stop());
  dispatcher.stop(std::chrono::steady_clock::time_point::max());
  // Actors that have never stopped: those whose handlers did not return, and their parents.
  names.scan(0, SIZE_MAX, [](Cell& cell) {
    discard_unstopped(cell);
    return true;
  });
  hooks.notify(&Feature::on_destroy);
  if (root != nullptr && root->has(kRunning)) discard_unstopped(*root);
}

KindInfo& System::kind(const std::type_info& type, std::string_view class_name,
                       std::string_view kind_name, const Exposure* exposure, StateTraits traits) {
  // Most spawns of a thread use the same kind, whose name is a literal or that of a registration:
  // remember the last one. The key contains the id of the pool, not the address of the system,
  // which a later system may have, too.
  struct Key {
    std::uint64_t pool;
    const std::type_info* type;
    const char* name;

    bool operator==(const Key&) const = default;
  };

  thread_local Key last_key{};
  thread_local KindInfo* last = nullptr;
  const Key key{dispatcher.normal().id(), &type, kind_name.data()};
  if (last_key == key && (kind_name.empty() || last->name == kind_name)) return *last;
  MutexLock lock(kinds_mutex);
  const std::type_index index(type);
  if (kind_name.empty()) {
    const auto named = kind_names.find(index);
    kind_name = named == kind_names.end() ? class_name : std::string_view(named->second);
  }
  std::unique_ptr<KindInfo>& info = kinds[{index, std::string(kind_name)}];
  if (!info) {
    info = std::make_unique<KindInfo>();
    info->name = kind_name;
    info->type = &type;
    info->exposure = exposure;
    info->state = traits;
  }
  last_key = key;
  last = info.get();
  return *last;
}

void System::name_kind(const std::type_info& type, std::string_view kind_name) {
  MutexLock lock(kinds_mutex);
  kind_names.emplace(type, kind_name);
}

std::string System::stuck_actors() {
  constexpr std::size_t kNamed = 10;
  std::string text;
  std::size_t count = 0;
  names.scan(0, SIZE_MAX, [&](Cell& cell) {
    bool innermost;
    {
      SpinLockGuard lock(children_lock(cell));
      innermost = cell.first_child == nullptr;
    }
    if (!innermost || cell.has(kSystemActor) || ++count > kNamed) return true;
    text.append(count == 1 ? "" : ", ").append(path_of(cell));
    return true;
  });
  if (count > kNamed) text.append(" and " + std::to_string(count - kNamed) + " more");
  return text.append(count == 1 ? " has not stopped" : " have not stopped");
}

void System::log_failure(const Cell& cell, std::string_view what, const Error& error) {
  const std::string path = path_of(cell);
  options.logger.log(LogLevel::error, "an actor failed", error,
                     {{"actor", text_form(path)}, {"in", what}});
  publish([&] {
    return ActorWarning{path, clock.wall(), std::string(what) + ": " + error.message()};
  });
}

namespace {

Cell& make_guardian(System& system, Cell* parent, std::string_view name,
                    std::unique_ptr<Actor> object, const Behaviour& behaviour, Directive directive,
                    std::uint32_t flags = kSystemPool | kDirectTell) {
  Cell& cell = system.cells.allocate(name);
  cell.system = &system;
  cell.parent = parent == nullptr ? &cell : parent;
  cell.behaviour = &behaviour;
  cell.actor = object.release();
  cell.kind = &system.kind(typeid(Actor), "goakt.system", {}, nullptr);
  cell.kind->is_of_runtime = true;
  cell.spawn_sequence = system.spawn_sequence.fetch_add(1, std::memory_order_relaxed);
  auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(directive);
  extension_of(cell).supervisor = std::move(supervisor);
  cell.inbox.open(cell.generation.load(std::memory_order_relaxed));
  cell.control.store(nullptr, std::memory_order_relaxed);
  cell.flags.store(kRunning | kSystemActor | kLongLived | flags, std::memory_order_release);
  if (parent != nullptr) {
    system.names.insert(cell);
    SpinLockGuard lock(system.children_lock(*parent));
    cell.next_sibling = parent->first_child;
    if (parent->first_child != nullptr) parent->first_child->previous_sibling = &cell;
    parent->first_child = &cell;
  }
  static_cast<void>(cell.inbox.try_idle());
  return cell;
}

}  // namespace

Cell& System::add_system_actor(std::string_view actor_name, std::unique_ptr<Actor> object,
                               const Behaviour& behaviour) {
  return make_guardian(*this, system_guardian, actor_name, std::move(object), behaviour,
                       Directive::resume, dispatcher.seeded() ? std::uint32_t{kDirectTell} : 0);
}

Status System::start() {
  State expected = State::created;
  if (!state.compare_exchange_strong(expected, State::starting)) {
    if (expected == State::running || expected == State::starting)
      return fail(ErrorCode::actor_system_already_started);
    return unexpected(
        Error(ErrorCode::actor_system_not_started)
            .with_hint("a stopped actor system cannot be started again; create a new one"));
  }
  dispatcher.normal().on_watch([this](bool is_watched) { watchdog.on_watch(is_watched); });
  if (Status started = start_threads_of(*this); !started) {
    watchdog.stop();
    dispatcher.stop(TimePoint::max());
    state.store(State::stopped, std::memory_order_release);
    ended.finish({});
    return started;
  }
  const Behaviour& nothing = no_behaviour();
  root = &make_guardian(*this, nullptr, names::kRootGuardian, std::make_unique<Guardian>(), nothing,
                        Directive::stop);
  system_guardian =
      &make_guardian(*this, root, names::kSystemGuardian, std::make_unique<SystemGuardian>(),
                     behaviour_of<SystemGuardian>(), Directive::escalate);
  no_sender = &make_guardian(*this, system_guardian, names::kNoSender, std::make_unique<Guardian>(),
                             nothing, Directive::resume);
  user = &make_guardian(*this, root, names::kUserGuardian, std::make_unique<Guardian>(), nothing,
                        Directive::escalate);
  make_guardian(*this, system_guardian, names::kDeathWatch, std::make_unique<Guardian>(), nothing,
                Directive::escalate);
  make_guardian(*this, system_guardian, names::kDeadLetter, std::make_unique<Guardian>(), nothing,
                Directive::resume);
  hooks.notify(&Feature::on_start);
  passivator.start();
  state.store(State::running, std::memory_order_release);
  evictor.start();
  return {};
}

Status System::stop() {
  State expected = State::running;
  if (!state.compare_exchange_strong(expected, State::stopping))
    return fail(ErrorCode::actor_system_not_started);
  const TimePoint begin = clock.now();
  const Duration timeout = options.shutdown_timeout;
  const TimePoint deadline = time_after(begin, timeout);
  Shutdown shutdown(*this);
  evictor.stop();
  passivator.stop();
  hooks.notify(&Feature::on_stopping);
  // Hooks may use four fifths of the time, so that some is left for the actors and the last hooks.
  shutdown.run(ShutdownPhase::before_unbind, ShutdownPhase::before_actors_stop,
               time_after(begin, timeout / 5 * 4));
  dispatcher.normal().drain_lanes();
  // First all user actors, children before parents; then the system actors.
  bool all_stopped = true;
  for (Cell* guardian : {user, root}) {
    auto completion = std::make_shared<Completion<>>();
    request_stop(pid_of(*guardian), StopMode::stop, completion);
    Status stopped = await_completion(*this, *completion, deadline - clock.now());
    all_stopped = completion->is_done();
    if (!all_stopped)
      stopped = unexpected(Error(ErrorCode::request_timeout)
                               .while_doing("stopping the actor system: " + stuck_actors()));
    shutdown.add(std::move(stopped));
    if (guardian == user) hooks.notify(&Feature::on_actors_stopped, deadline);
    if (!all_stopped) break;
  }
  shutdown.run(ShutdownPhase::after_actors_stop, ShutdownPhase::after_actors_stop,
               std::max(deadline, time_after(clock.now(), timeout / 10)));
  dispatcher.normal().drain_lanes();
  timers.stop();
  hooks.notify(&Feature::on_stopped);
  // Connections outlive the system, and must not depend on workers that are stuck in handlers.
  dispatcher.normal().release_poller();
  watchdog.stop();
  // A thread cannot end until its handler or blocking call returns. After the deadline, only the
  // destructor waits for it. Idle threads need a moment even if no time is left.
  const Duration patience = std::max<Duration>(deadline - clock.now(), std::chrono::seconds(1));
  const TimePoint last_moment = time_after(SystemClock::instance().now(), patience);
  if (all_stopped && !dispatcher.stop(last_moment))
    shutdown.add(unexpected(
        Error(ErrorCode::request_timeout)
            .while_doing("stopping the actor system: a blocking call has not returned")));
  shutdown.add(hooks.activities->stop_threads(last_moment));
  events.close();
  options.logger.flush();
  state.store(State::stopped, std::memory_order_release);
  ended.finish({});
  return shutdown.result();
}

bool System::run_until(const std::function<bool()>& done, Duration limit) {
  const TimePoint deadline = time_after(clock.now(), limit);
  for (;;) {
    timers.fire_due();
    if (done()) return true;
    if (dispatcher.run_one()) continue;
    const TimePoint now = clock.now();
    if (now >= deadline) return false;
    clock.sleep_for(std::min(deadline, timers.next()) - now);
  }
}

void System::actor_stopped(Cell& cell) {
  passivator.removed(cell);
  if (!cell.has(kMoved)) hooks.schedules->target_stopped(pid_of(cell));
  KindInfo& info = *cell.kind;
  info.processed.fetch_add(cell.processed.load(std::memory_order_relaxed),
                           std::memory_order_relaxed);
  if (const CellExtension* x = extension_or_null(cell)) {
    if (const auto n = x->failures.load(std::memory_order_relaxed); n != 0)
      info.failures.fetch_add(n, std::memory_order_relaxed);
    if (const auto n = x->restarts.load(std::memory_order_relaxed); n != 0)
      info.restarts.fetch_add(n, std::memory_order_relaxed);
    if (const auto n = x->reinstated.load(std::memory_order_relaxed); n != 0)
      info.reinstated.fetch_add(n, std::memory_order_relaxed);
  }
  if (cell.has(kPassivating)) info.passivated.fetch_add(1, std::memory_order_relaxed);
}

void KindInfo::add_turn(Duration duration, std::uint32_t messages) {
  messages = std::max(messages, 1u);  // the last message of an actor is not counted
  const auto each =
      static_cast<std::uint64_t>(std::max<std::int64_t>(duration.count(), 0)) / messages;
  processing[PowerHistogram::bucket_of(each)].fetch_add(messages, std::memory_order_relaxed);
  processing_sum.fetch_add(each * messages, std::memory_order_relaxed);
}

std::vector<const KindInfo*> System::kinds_of_application() {
  std::vector<const KindInfo*> found;
  MutexLock lock(kinds_mutex);
  for (const auto& [key, info] : kinds)
    if (!info->is_of_runtime) found.push_back(info.get());
  return found;
}

std::vector<KindMetric> System::kind_metrics() {
  std::map<std::string_view, KindMetric> by_name;  // several classes may have one name
  std::map<const KindInfo*, KindMetric*> by_kind;
  {
    MutexLock lock(kinds_mutex);
    for (const auto& [key, info] : kinds) {
      KindMetric& metric = by_name[info->name];
      by_kind.emplace(info.get(), &metric);
      metric.kind = info->name;
      metric.processed += info->processed.load(std::memory_order_relaxed);
      metric.failures += info->failures.load(std::memory_order_relaxed);
      metric.restarts += info->restarts.load(std::memory_order_relaxed);
      metric.reinstated += info->reinstated.load(std::memory_order_relaxed);
      metric.passivated += info->passivated.load(std::memory_order_relaxed);
      for (std::size_t i = 0; i < PowerHistogram::kBuckets; ++i) {
        const std::uint64_t samples = info->processing[i].load(std::memory_order_relaxed);
        metric.processing.buckets[i] += samples;
        metric.processing.count += samples;
      }
      metric.processing.sum += info->processing_sum.load(std::memory_order_relaxed);
    }
  }
  // A cell leaves the table, under its lock, before its actor is destroyed: all cells here are
  // valid.
  names.scan(0, SIZE_MAX, [&](Cell& cell) {
    const auto it = by_kind.find(cell.kind);
    if (it == by_kind.end() || cell.has(kSystemActor)) return true;
    KindMetric& metric = *it->second;
    ++metric.actors;
    metric.processed += cell.processed.load(std::memory_order_relaxed);
    if (const CellExtension* x = extension_or_null(cell)) {
      metric.failures += x->failures.load(std::memory_order_relaxed);
      metric.restarts += x->restarts.load(std::memory_order_relaxed);
      metric.reinstated += x->reinstated.load(std::memory_order_relaxed);
      metric.stashed += x->stash_size.load(std::memory_order_relaxed);
    }
    const auto depth = static_cast<std::uint64_t>(cell.depth());
    metric.mailbox += depth;
    metric.depth.add(depth);
    return true;
  });
  std::vector<KindMetric> metrics;
  for (auto& [kind_name, metric] : by_name)
    if (metric.actors != 0 || metric.processed != 0 || metric.passivated != 0)
      metrics.push_back(std::move(metric));
  return metrics;
}

}  // namespace goakt::internal

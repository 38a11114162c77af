#pragma once

#include "goakt/actor/backlog_guard.h"
#include "goakt/actor/event_stream.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/cell/cell_store.h"
#include "goakt/actor/internal/cell/failure_log.h"
#include "goakt/actor/internal/cell/name_table.h"
#include "goakt/actor/internal/cell/spin.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/dispatch/call_guard.h"
#include "goakt/actor/internal/dispatch/dispatcher.h"
#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/internal/dispatch/watchdog.h"
#include "goakt/actor/internal/evictor.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/long_waits.h"
#include "goakt/actor/internal/passivator.h"
#include "goakt/actor/internal/pause.h"
#include "goakt/actor/metric.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/host_port.h"
#include "goakt/base/mutex.h"

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <typeindex>
#include <typeinfo>
#include <unordered_map>
#include <utility>
#include <vector>

namespace goakt {
struct ClusterPorts;
}

namespace goakt::crdt::internal {
class Replica;
}

// The core of an actor system. Its features are behind hooks.h.
//
// Invariants:
// - System::state only advances: a system that has stopped does not start again.
// - The system outlives its threads and timers, so their tasks may refer to it.
namespace goakt::internal {

class HookExecution;
struct Exposure;
struct GrainKind;

// The runtime's record of one kind of actor: its name, its class and its counters.
struct KindInfo {
  std::string name;
  const std::type_info* type = nullptr;  // the class of its actors
  const Exposure* exposure = nullptr;    // of that class
  StateTraits state;                     // of that class
  std::atomic<std::int64_t> actors{0};

  // For its cells with the flag kGrain. The first is opaque to the core.
  const GrainKind* grain = nullptr;
  const GrainOptions* grain_options = nullptr;
  std::atomic<std::uint64_t> failed_activations{0};
  std::atomic<bool> has_changed_behaviour{false};  // any of the grains, at any time

  // Sums of the actors that have stopped.
  std::atomic<std::uint64_t> processed{0};
  std::atomic<std::uint64_t> failures{0};
  std::atomic<std::uint64_t> restarts{0};
  std::atomic<std::uint64_t> reinstated{0};
  std::atomic<std::uint64_t> passivated{0};

  FailureLog failure_log;
  // What `processed`, with that of the running actors, lacks to be OutcomeCounts::handled: notices
  // that have failed, less the messages that have reached no handler.
  std::atomic<std::int64_t> handled_offset{0};
  std::atomic<bool> is_of_runtime{false};  // Its actors have the flag kSystemActor or kInternal.

  // Nanoseconds per message, one sample per turn. Recorded if SystemOptions::metrics is set.
  std::array<std::atomic<std::uint64_t>, PowerHistogram::kBuckets> processing{};
  std::atomic<std::uint64_t> processing_sum{0};

  void add_turn(Duration duration, std::uint32_t messages);
};

// The runtime of one node: everything that its actors share. Owned by its ActorSystem. Thread-safe.
class System {
 public:
  enum class State : std::uint8_t { created, starting, running, stopping, stopped };

  // The one way from the public interface to the runtime. Components outside actor/ use
  // RemoteAccess.
  static System& of(const ActorSystem& facade) { return *facade.system_; }

  System(std::string name, SystemOptions options, std::shared_ptr<const ClusterPorts> ports);
  ~System();

  Status start();
  Status stop();
  // Runs a seeded system on the calling thread until `done` returns true. Whenever there is nothing
  // to do, the clock advances to the next timer. Returns false if `limit` has passed on that clock.
  bool run_until(const std::function<bool()>& done, Duration limit);

  // -- Properties
  ActorSystem* facade = nullptr;
  const std::string name;
  const SystemOptions options;
  const std::string prefix =
      "goakt://" + name + "@" + join_host_port(options.host, options.port) + "/";
  // Turns do more than call handlers: they are timed or traced, or they screen messages.
  std::atomic<bool> is_instrumented{options.metrics || options.tracer != nullptr};
  std::atomic<bool> filters_messages{false};  // see QuarantineHooks
  // For the features. The core only keeps them for as long as its cells and timers exist.
  const std::shared_ptr<const ClusterPorts> ports_owner;
  const ClusterPorts& ports = *ports_owner;
  std::atomic<std::int64_t> mailbox_soft_limit;  // initially that of the options
  const std::shared_ptr<Clock> clock_owner;
  Clock& clock;
  const bool has_real_clock;  // false for a test's clock, which every turn reads
  const TimePoint started_at;

  bool running() const { return state.load(std::memory_order_acquire) == State::running; }

  void filter_messages(bool filters) {
    filters_messages = filters;
    is_instrumented = filters || options.metrics || options.tracer != nullptr;
  }

  // Milliseconds since the construction of the system, coarse.
  std::int64_t now_ms() const { return clock.coarse_ms() - started_coarse_ms; }

  // Returns the text with which the addresses of its actors begin.
  const std::string& address_prefix() const { return prefix; }

  // -- Components
  std::atomic<State> state{State::created};
  const std::int64_t started_coarse_ms;
  Pause pause{clock};
  std::once_flag replica_created;
  std::shared_ptr<crdt::internal::Replica> replica;  // The objects of actors refer to it.
  CellStore cells{&delete_remains};
  NameTable names;
  Dispatcher dispatcher;
  Watchdog watchdog;  // observes the dispatcher's normal workers
  LongWaits long_waits;
  Timers timers;
  Passivator passivator;
  Evictor evictor;
  BacklogGuard backlogs{*this};
  CallGuard calls{*this};
  EventStream events;
  DeadLetters dead_letters;
  Hooks hooks;
  std::atomic<std::uint64_t> spawn_sequence{0};
  std::atomic<std::int64_t> user_actors{0};
  std::atomic<std::uint64_t> late_replies{0};
  std::atomic<std::uint64_t> expired_asks{0};     // see origin.h
  std::shared_ptr<HookExecution> abandoned_hook;  // a shutdown hook that did not return in time

  // -- Guardians
  Cell* root = nullptr;
  Cell* user = nullptr;
  Cell* system_guardian = nullptr;
  Cell* no_sender = nullptr;

  // Adds a child to the system guardian, for Feature::on_start. Its failures are ignored. It runs
  // on the normal workers, so that it cannot delay supervision.
  Cell& add_system_actor(std::string_view actor_name, std::unique_ptr<Actor> object,
                         const Behaviour& behaviour);

  // The lock that guards the child list of `parent`. Several actors may share one.
  SpinLock& children_lock(const Cell& parent) {
    return tree_locks[(reinterpret_cast<std::uintptr_t>(&parent) >> 6) % tree_locks.size()];
  }

  // Returns the kind of the actors of that class. `name` may be empty, see ActorSpec::kind.
  KindInfo& kind(const std::type_info& type, std::string_view class_name, std::string_view name,
                 const Exposure* exposure, StateTraits traits = {});
  // The first name of a class counts.
  void name_kind(const std::type_info& type, std::string_view name);
  std::vector<KindMetric> kind_metrics();
  std::vector<const KindInfo*> kinds_of_application();

  // The actors that count_outcomes() has last found in a handler, and since when.
  struct Busy {
    std::uint64_t processed;
    TimePoint since;
  };

  using BusyActors = std::unordered_map<Pid, Busy>;
  Guarded<BusyActors> busy_actors{BusyActors()};

  // By id. Constant after the construction.
  std::map<std::string, std::shared_ptr<Extension>, std::less<>> extensions;
  Mutex dependency_mutex;
  std::map<std::string, std::function<std::shared_ptr<Dependency>()>, std::less<>> dependency_types
      GOAKT_GUARDED_BY(dependency_mutex);

  // Called in the actor's own turn when it has started, and when it has stopped for good.
  void actor_started(Cell& cell) { passivator.add(cell); }

  void actor_stopped(Cell& cell);
  // Describes the actors that keep a stop from ending: those without children that have not
  // stopped.
  std::string stuck_actors();

  // Passes a failure to SystemOptions::on_failure.
  void observe_failure(Cell& cell, const Error& error) const {
    if (options.on_failure) options.on_failure(pid_of(cell), error);
  }

  // Logs and publishes a failure that has no caller to report to.
  void log_failure(const Cell& cell, std::string_view what, const Error& error);

  // Publishes an event. Calls `make_event` only if there are subscribers.
  template <class E>
  void publish(E&& make_event) {
    if (GOAKT_UNLIKELY(events.has_subscribers())) events.publish(Event(make_event()));
  }

  // Finished after the state has become `stopped`.
  Completion<> ended;

 private:
  std::array<SpinLock, 64> tree_locks;
  Mutex kinds_mutex;
  // Classes of different plugins may have the same name.
  std::map<std::pair<std::type_index, std::string>, std::unique_ptr<KindInfo>> kinds
      GOAKT_GUARDED_BY(kinds_mutex);
  std::map<std::type_index, std::string> kind_names GOAKT_GUARDED_BY(kinds_mutex);
};

// Returns true if the actor's name is unique in the whole cluster, not only on this node.
inline bool has_cluster_name(const Cell& cell) {
  return GOAKT_UNLIKELY(cell.system->hooks.names != nullptr) && cell.parent == cell.system->user &&
         !cell.has(kSystemActor | kInternal);
}

}  // namespace goakt::internal

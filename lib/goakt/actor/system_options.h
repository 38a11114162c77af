#pragma once

#include "goakt/actor/passivation.h"
#include "goakt/actor/state_options.h"
#include "goakt/actor/supervisor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt {

class ActorSystem;
class Clock;
class Extension;
class Pid;
class Tracer;

// When a shutdown hook runs. Hooks of one phase run in the order in which they were registered.
enum class ShutdownPhase : std::uint8_t {
  before_unbind,
  service_stop,
  before_cluster_leave,
  before_actors_stop,  // where GoAkt runs all of them
  after_actors_stop,
};

// The policy for a ShutdownHook that fails: whether it is retried, and whether the remaining hooks
// still run. The strategies and the defaults are those of GoAkt.
struct ShutdownRecovery {
  // Whether a failed hook is retried, and whether the following hooks still run.
  enum class Strategy : std::uint8_t {
    should_fail = 0,            // skip the following hooks
    should_retry_and_fail = 1,  // as should_fail, after retries
    should_skip = 2,            // report the error and run the next hook
    should_retry_and_skip = 3,  // as should_skip, after retries
  };

  Strategy strategy = Strategy::should_fail;  // applied if execute() returns an error
  unsigned max_retries = 3;                   // not counting the first attempt
  // The pause between two attempts.
  Timespan retry_interval = std::chrono::seconds(1);
};

// User code that runs when an actor system stops. The hooks run one at a time, each on its own
// thread. Each hook belongs to a ShutdownPhase, and in the phases before after_actors_stop the
// actors are still running. A hook cannot prevent the stop. If a hook fails, ActorSystem::stop
// reports the error.
//
// The hooks that run before the actors stop may use 80% of the shutdown timeout. Those that run
// afterwards get the remaining time, but at least 10% of the timeout. If a hook throws an exception
// or the time is up, the remaining hooks are skipped. A hook that exceeds its time keeps running on
// its thread. The system's destructor waits two seconds for it; after that the hook must not use
// the system.
class GOAKT_API ShutdownHook {
 public:
  ShutdownHook() = default;
  ShutdownHook(const ShutdownHook&) = delete;
  ShutdownHook& operator=(const ShutdownHook&) = delete;
  virtual ~ShutdownHook();

  // Does the hook's work; it may block. An error is handled as recovery() specifies.
  virtual Status execute(ActorSystem& system) = 0;

  // Returns how an error of execute() is handled. By default, the following hooks are skipped.
  virtual ShutdownRecovery recovery() const { return {}; }

  // Returns when the hook runs. By default, that is just before the actors stop.
  virtual ShutdownPhase phase() const { return ShutdownPhase::before_actors_stop; }
};

// What happens to the children of an idle actor.
enum class PassivationChildren : std::uint8_t {
  stop,  // they are stopped with it, as in GoAkt
  keep,  // an actor with children is not passivated
};

// Options of an actor system. The defaults are those of GoAkt (actor/defaults.go, option.go) where
// it has the option. Durations must be positive, except where zero has a meaning.
struct SystemOptions {
  // The logger of the system. The default discards everything.
  Logger logger = {};
  // After this time, a failed pre_start is not tried again. A running call is not interrupted.
  Timespan actor_init_timeout = std::chrono::seconds(1);
  // The maximum number of calls of pre_start for one start, including the first. At least 1.
  int actor_init_max_retries = 5;
  // The timeout of requests that the runtime makes itself, such as the lookup of a name.
  Timespan ask_timeout = std::chrono::seconds(5);
  // The time that ActorSystem::stop allows for the shutdown hooks and the actors together.
  Timespan shutdown_timeout = std::chrono::minutes(5);
  // The idle timeout of actors without a passivation strategy of their own. If zero, they live
  // until they are stopped; in GoAkt, the default is two minutes.
  CoarseTimespan passivation_timeout{};
  // Whether an idle actor that has children is passivated.
  PassivationChildren passivation_children = PassivationChildren::stop;
  std::uint32_t throughput_budget = 32;  // messages per turn
  std::size_t workers = 0;               // threads that run actors; 0 means one per usable CPU
  std::size_t blocking_threads = 64;     // maximum number of threads that may block
  // Further pools of threads that may block, each with its name and its maximum number of threads.
  // An actor chooses one with SpawnOptions::dispatcher. Threads start on demand.
  std::map<std::string, std::size_t> dispatchers = {};
  // If a thread outside the runtime asks an idle actor, it runs the actor's turn itself, which
  // avoids two thread switches.
  bool inline_ask = true;
  // A turn that takes longer is reported as a warning. Zero disables the check.
  CoarseTimespan stall_warning = std::chrono::seconds(1);
  // A worker is stalled when one handler has occupied it for this time, and a pool is saturated
  // when tasks have waited for its threads as long. While all workers are stalled, the system
  // activates no grains. Zero disables the check.
  CoarseTimespan stall_timeout = std::chrono::seconds(10);
  // A coroutine handler that blocks the mailbox of its actor for longer than this is reported as a
  // warning. Zero disables the check.
  CoarseTimespan wait_warning = std::chrono::minutes(1);
  // An actor that watches a stopped actor gets Terminated at once. GoAkt sends nothing.
  bool notify_watch_of_dead = true;
  std::uint64_t mailbox_soft_limit =
      1'000'000;  // a longer mailbox causes a warning, nothing is dropped
  // The number of recent dead letters that ActorSystem::dead_letters can return.
  std::size_t dead_letters_kept = 1'000;
  // Limits the number of actors. There is no limit by default.
  std::optional<EvictionStrategy> eviction = {};
  // Deactivates grains, and refuses new ones, when memory is short.
  MemoryLimits memory = {};
  // The time between two checks of `eviction`.
  Timespan eviction_interval = std::chrono::minutes(1);
  // Returns the memory in use as a percentage of what the process may use. It replaces the
  // measurement, which a system with a `seed` never makes.
  std::function<int()> memory_usage_percent = {};
  // Measures how long handlers take (GoAkt's WithMetrics). Counters are always available.
  bool metrics = false;
  // Receives the spans of sampled traces (span.h). If it is null, messages only pass on their
  // traces.
  std::shared_ptr<Tracer> tracer = {};
  // Applies to actors without a supervisor of their own. If null, Supervisor() applies.
  std::shared_ptr<const Supervisor> default_supervisor = {};
  // Called with each failure of an actor before supervision handles it, for example to report it to
  // another service: exceptions, errors passed to ctx.err, and errors of post_stop and of
  // restarts. Runs in the actor's turn: it must be short, thread-safe, and must not throw.
  std::function<void(const Pid& actor, const Error& error)> on_failure = {};
  // Services that all actors share and find by their classes or ids.
  std::vector<std::shared_ptr<Extension>> extensions = {};
  // Code that runs when the system stops; see ShutdownPhase for the order.
  std::vector<std::shared_ptr<ShutdownHook>> shutdown_hooks = {};
  // How long published messages with an id are remembered, to drop duplicates. Of more than 262,144
  // messages, the oldest are forgotten earlier.
  Timespan message_retention = std::chrono::minutes(2);
  // The database of durable grains (durable.h). There is none by default.
  storage::Options state = {};
  // The source of time. The default is the real clock.
  std::shared_ptr<Clock> clock = {};
  // For deterministic tests: starts no threads. Every turn runs on the thread that calls
  // run_until_idle, in an order drawn from this seed. Use it with a FakeClock.
  std::optional<std::uint64_t> seed = {};
  // The host in addresses of actors.
  std::string host = "127.0.0.1";
  // The port in addresses of actors. It is 0 without remoting.
  int port = 0;
};

}  // namespace goakt

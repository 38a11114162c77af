#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace goakt {

class ActorSystem;

// When a shutdown hook runs. Hooks of one phase run in the order in which they were registered.
enum class ShutdownPhase : std::uint8_t {
  before_unbind,
  service_stop,
  before_cluster_leave,
  before_actors_stop,  // where GoAkt runs all of them
  after_actors_stop,
};

// What happens when a hook fails (GoAkt's recovery strategies and defaults).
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
  std::chrono::nanoseconds retry_interval = std::chrono::seconds(1);
};

// User code that runs when an actor system stops, one hook at a time, each on its own thread.
// Before the phase after_actors_stop the actors are still running. A hook cannot prevent the stop;
// its error is reported by ActorSystem::stop.
//
// The hooks before the stop of the actors have four fifths of the shutdown timeout, those after it
// the rest, at least a tenth. After an exception or when the time is up, the remaining hooks are
// skipped. A hook that exceeds its time keeps running on its thread. The system's destructor waits
// two seconds for it; after that the hook must not use the system.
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

}  // namespace goakt

#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// The failures of one kind on this node. They are kept here, and not with each actor, because a
// failure often ends its actor. A message that succeeds does not touch it. Thread-safe.
class FailureLog {
 public:
  // The count that a failure raises, such as &OutcomeCounts::failed_starts.
  using Cause = std::uint64_t OutcomeCounts::*;

  // The restarts of an actor between which no message has succeeded.
  struct Streak {
    Pid actor;
    unsigned restarts = 0;
    // These describe the latest failure.
    std::uint64_t processed = 0;  // as Cell::processed
    TimePoint at{};
    std::string error = {};
  };

  // For `source`, see KindOutcomes::sources.
  void add(Cause cause, std::string_view source, std::string_view error, TimePoint now);
  // A supervisor is going to restart the actor because of the latest failure.
  void add_restart();
  void extend_streak(const Pid& actor, std::uint64_t processed, std::string_view error,
                     TimePoint now);

  // Adds the failures, the restarts, the sources and the last error.
  void add_to(KindOutcomes& outcomes, TimePoint now) const;
  // Returns those whose latest failure is recent.
  std::vector<Streak> streaks(TimePoint now) const;

 private:
  static constexpr std::size_t kMaxStreaks = 64;

  struct Source {
    std::uint64_t id;
    TimePoint at;
  };

  mutable Mutex mutex_;
  OutcomeCounts counts_ GOAKT_GUARDED_BY(mutex_);
  std::string last_error_ GOAKT_GUARDED_BY(mutex_);
  // In both, the latest is the last.
  std::vector<Source> sources_ GOAKT_GUARDED_BY(mutex_);
  std::vector<Streak> streaks_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal

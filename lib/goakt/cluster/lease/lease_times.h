#pragma once

#include "goakt/base/clock.h"

#include <algorithm>
#include <chrono>

namespace goakt::cluster {

// The timeouts and intervals of the store lease, all derived from the timeout of the split-brain
// resolver. The values in the comments below are for its default of 4 s.
struct LeaseTimes {
  static LeaseTimes of(Duration timeout) { return {timeout * 3 / 2}; }

  // A process expires if it does not renew for this long (6 s).
  Duration lease{};

  // Between two exchanges (1 s).
  Duration interval() const { return std::min<Duration>(std::chrono::seconds(1), lease / 3); }

  // For how long a renewal lets the arbiter act (4 s).
  Duration arbiter_term() const { return lease * 2 / 3; }

  // For how long its last vote supports another member, with a margin (5 s).
  Duration last_vote() const { return lease * 5 / 6; }

  // From the last renewal of an arbiter until nobody relies on it (9 s).
  Duration succession() const { return arbiter_term() + last_vote(); }

  // By how much a side precedes the next one when both have been waiting (3 s).
  Duration head_start() const { return lease / 2; }
};

}  // namespace goakt::cluster

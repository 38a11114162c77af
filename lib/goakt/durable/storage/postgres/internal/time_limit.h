#pragma once

#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"

#include <algorithm>
#include <cstddef>

namespace goakt::storage::postgres {

// A timeout for a database operation that takes several round trips, such as a login. It is either
// one deadline for the whole operation, or a duration that starts anew for each round trip. The
// second form lets the operation finish on a server that is slow but still responds.
class TimeLimit {
 public:
  static TimeLimit until(TimePoint end) { return {end, Duration::zero()}; }

  static TimeLimit for_each_step(Duration timeout) { return {TimePoint::min(), timeout}; }

  // Returns the deadline of a step that begins now.
  TimePoint deadline() const {
    return is_stepwise() ? time_after(SystemClock::instance().now(), step_) : end_;
  }

  // Returns the limit for one of several hosts, which has `share` of the time that is left. Step by
  // step, it gets its equal part even if a slow host has used up that time.
  TimeLimit for_one_of(std::size_t hosts, Duration share) const {
    if (!is_stepwise()) return until(time_after(SystemClock::instance().now(), share));
    return for_each_step(std::max(share, step_ / static_cast<Duration::rep>(hosts)));
  }

 private:
  TimeLimit(TimePoint end, Duration step) : end_(end), step_(step) {}

  bool is_stepwise() const { return end_ == TimePoint::min(); }

  TimePoint end_;
  Duration step_;
};

}  // namespace goakt::storage::postgres

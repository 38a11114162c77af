#pragma once

#include "goakt/base/clock.h"

namespace goakt::net {

// Tracks the earliest of many deadlines, so that they can share one timer. Adding a deadline then
// usually costs a comparison, instead of starting and cancelling a timer.
//
// The owner calls set() for each deadline, and starts a timer if that returns true. When a timer
// expires, the owner calls ring(), which returns false if that timer is outdated. Otherwise the
// owner handles the expired deadlines, and calls set() for the remaining ones. Not thread-safe.
class Alarm {
 public:
  // Returns false if the alarm rings no later than that anyway.
  [[nodiscard]] bool set(TimePoint time) noexcept {
    if (time >= time_) return false;
    time_ = time;
    return true;
  }

  // Call it when the timer for that time fires. Returns false if another one has replaced it.
  [[nodiscard]] bool ring(TimePoint time) noexcept {
    if (time != time_) return false;
    time_ = TimePoint::max();
    return true;
  }

 private:
  TimePoint time_ = TimePoint::max();
};

}  // namespace goakt::net

#pragma once

#include "goakt/base/clock.h"

namespace goakt::net {

// Lets many deadlines share one timer, so that a request costs a comparison instead of the start
// and the cancellation of a timer. The owner starts a timer if set() returns true, and ignores one
// for which ring() returns false. After a ring, it sets the alarm again for the deadlines that
// remain. Not thread-safe.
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

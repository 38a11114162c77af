#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/metrics/work_report.h"

#include <chrono>
#include <optional>

namespace goakt::admin {

// Distinguishes lasting saturation of a node's workers from a short burst, by comparing the load in
// successive checks. Not thread-safe.
class Saturation {
 public:
  // Balancing divides work within this time if it can.
  static constexpr Duration kLasting = std::chrono::minutes(1);

  // Returns true if all observations for kLasting have found the node saturated.
  bool observe(const NodeWork& work, TimePoint now) {
    if (!work.is_saturated())
      since_.reset();
    else if (!since_)
      since_ = now;
    return since_ && now - *since_ >= kLasting;
  }

 private:
  std::optional<TimePoint> since_;
};

}  // namespace goakt::admin

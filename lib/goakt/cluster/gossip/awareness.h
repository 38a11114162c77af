#pragma once

#include "goakt/base/clock.h"

#include <algorithm>

namespace goakt::gossip {

// A member's estimate of its own health (Lifeguard's local health awareness): 0 is healthy. Missed
// responses increase the score and slow down its probes, so that an overloaded member does not
// suspect all others.
class Awareness {
 public:
  explicit Awareness(unsigned max_multiplier) : max_(static_cast<int>(max_multiplier) - 1) {}

  void apply(int delta) { score_ = std::clamp(score_ + delta, 0, std::max(max_, 0)); }

  int score() const { return score_; }

  Duration scale(Duration interval) const { return interval * (score_ + 1); }

 private:
  int max_;
  int score_ = 0;
};

}  // namespace goakt::gossip

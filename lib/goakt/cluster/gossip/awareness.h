#pragma once

#include "goakt/base/clock.h"

#include <algorithm>

namespace goakt::gossip {

// A member's estimate of its own health, as in the Lifeguard extensions of the gossip protocol
// SWIM. A score of 0 means healthy, and missed responses increase the score. With a higher score,
// the member probes less often and waits longer for responses, so that it does not suspect healthy
// members merely because it is overloaded itself.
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

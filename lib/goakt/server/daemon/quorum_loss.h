#pragma once

#include "goakt/base/clock.h"

#include <chrono>

namespace goakt::daemon {

// Measures how long a member has been without its quorum. goaktd uses it to exit after the time in
// the setting shutdown.exit-on-quorum-loss.
class QuorumLoss {
 public:
  // How often update() should be called. A quorum that returns for a shorter time may be missed.
  static constexpr std::chrono::milliseconds kInterval{250};

  explicit QuorumLoss(Duration limit) : limit_(limit) {}

  // Returns true if every call for at least the time limit has reported a missing quorum.
  bool update(bool has_quorum, TimePoint now) {
    if (has_quorum || !is_lost_) since_ = now;
    is_lost_ = !has_quorum;
    return is_lost_ && now - since_ >= limit_;
  }

 private:
  Duration limit_;
  bool is_lost_ = false;
  TimePoint since_ = {};
};

}  // namespace goakt::daemon

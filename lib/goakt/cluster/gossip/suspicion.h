#pragma once

#include "goakt/base/async/timer_queue.h"
#include "goakt/base/clock.h"
#include "goakt/cluster/gossip/timing.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::gossip {

// The timer that runs while gossip suspects a member of having failed. When the timer expires, the
// member is declared dead. Each confirmation of the suspicion by another member shortens the
// timeout, down to a minimum. The initial timeout and the minimum (SuspicionTimes) are computed
// from the size of the cluster when the suspicion begins.
class Suspicion {
 public:
  Suspicion(TimePoint start, const SuspicionTimes& times, std::string from)
      : start_(start), times_(times) {
    from_.push_back(std::move(from));
  }

  // When the suspected member is declared dead, unless it refutes.
  TimePoint due() const { return start_ + suspicion_timeout(times_, confirmed()); }

  // Adds a confirmation. Returns false if `from` suspected the member before, or if there are
  // enough confirmations.
  bool confirm(std::string_view from) {
    if (confirmed() >= times_.expected_confirmations ||
        std::find(from_.begin(), from_.end(), from) != from_.end())
      return false;
    from_.emplace_back(from);
    return true;
  }

  // Number of confirmations, without the member that raised the suspicion.
  unsigned confirmed() const { return static_cast<unsigned>(from_.size() - 1); }

  // The members that suspect this one. The first of them raised the suspicion.
  const std::vector<std::string>& confirmations() const { return from_; }

  TimePoint start() const { return start_; }

  const SuspicionTimes& times() const { return times_; }

  // Set and cancelled by Membership.
  TimerId timer;

 private:
  TimePoint start_;
  SuspicionTimes times_;
  std::vector<std::string> from_;
};

}  // namespace goakt::gossip

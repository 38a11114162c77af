#pragma once

#include "goakt/base/clock.h"

#include <algorithm>
#include <chrono>

namespace goakt::internal {

// Predicts from the recent activity of a worker whether its next work will arrive soon, and thus
// whether it should spin before it sleeps. A wrong prediction costs CPU time or latency, but never
// leaves work undone. Not thread-safe.
class Pace {
 public:
  // The load is light if the worker goes to sleep less often than this, on average.
  static constexpr std::chrono::microseconds kLightInterval{250};
  // A single call may wake the worker several times, so the average allows for bursts.
  static constexpr int kBurst = 8;
  // A worker polls the sockets for at most this time before it blocks.
  static constexpr std::chrono::microseconds kBusyPoll{50};
  // A busy poll that ends within that time saves a wake-up, and so pays for this much waste.
  static constexpr std::chrono::microseconds kWakeUp{10};
  // The worker pauses its busy polls for this multiple of the time that they have wasted.
  static constexpr int kPausePerWaste = 256;
  // Limits both the pause and the credit against future pauses.
  static constexpr std::chrono::milliseconds kLongestPause{500};

  void on_sleep(TimePoint now) {
    // A leaky bucket, to which each sleep adds one interval.
    empty_at_ =
        std::clamp<TimePoint>(empty_at_, now, now + 2 * kBurst * kLightInterval) + kLightInterval;
    is_light_ = empty_at_ <= now + kBurst * kLightInterval;
  }

  void on_spin(bool has_found_work) {
    credit_ = std::clamp(credit_ + (has_found_work ? 1 : -1), 0, kBurst);
  }

  // A longer poll is wasted: either nothing has arrived, or another thread has needed the CPU.
  void on_busy_poll(TimePoint begin, TimePoint end) {
    const Duration waste = end - begin > kBusyPoll ? end - begin : -Duration(kWakeUp);
    paused_until_ = std::min<TimePoint>(
        std::max<TimePoint>(paused_until_, end - kLongestPause) + kPausePerWaste * waste,
        end + kLongestPause);
  }

  bool should_busy_poll(TimePoint now) const { return !is_light_ && now >= paused_until_; }

  bool is_light() const { return is_light_; }

  // A worker whose spins find work rarely sleeps, although its load is not light.
  bool should_spin() const { return !is_light_ || credit_ > 0; }

 private:
  TimePoint empty_at_{};
  TimePoint paused_until_ = TimePoint::min();
  bool is_light_ = true;
  int credit_ = 0;  // the number of spins that may still fail
};

}  // namespace goakt::internal

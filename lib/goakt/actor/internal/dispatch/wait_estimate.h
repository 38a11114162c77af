#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <array>
#include <chrono>
#include <cstdint>

namespace goakt::internal {

// Predicts the wait in one queue from its length and from the pace at which it has moved while it
// was not empty. It also remembers whether the queue is overloaded, which it is while calls are
// being refused for it. The caller passes in the time. Not thread-safe.
class GOAKT_INTERNAL_API WaitEstimate {
 public:
  // An overload ends after this time without a refusal.
  static constexpr std::chrono::seconds kCalm{3};

  // `taken` counts all items that have left the queue. Calls may come at any interval.
  void observe(std::uint64_t length, std::uint64_t taken, TimePoint now);

  // Returns true if an item behind `ahead` others would outlast its timeout even at the fastest
  // recent pace. That takes three periods and a fifth of the timeout without an empty queue, so
  // neither one slow item nor a pause of the process is evidence.
  bool would_time_out(std::uint64_t ahead, Duration timeout, TimePoint now) const;
  // Returns true if it could wait for longer than that time at the slowest recent pace.
  bool may_outlast(std::uint64_t ahead, Duration time) const;

  // Returns true if calls with about that timeout or a longer one are being refused. An impatient
  // caller therefore causes no overload for the others.
  bool is_overloaded_for(Duration timeout, TimePoint now) const;
  void note_refusal(Duration timeout, TimePoint now);

  void note_admission(TimePoint now) { admitted_at_ = now; }

  bool has_refused_since(TimePoint time) const { return refused_at_ > time; }

  bool is_observed_since(TimePoint time) const { return observed_at_ > time; }

 private:
  bool is_overloaded(TimePoint now) const;
  void begin_period(TimePoint now);

  // The last observation.
  std::uint64_t length_ = 0;
  std::uint64_t taken_ = 0;
  TimePoint observed_at_ = TimePoint::min();
  TimePoint filled_since_{};

  TimePoint period_begin_{};
  std::uint64_t taken_before_period_ = 0;
  bool has_emptied_in_period_ = false;
  // The time for each item in the last periods; zero for those that have not been measured.
  std::array<Duration, 3> paces_{};

  Duration refused_timeout_{};  // the longest one of this overload
  TimePoint refused_at_ = TimePoint::min();
  TimePoint admitted_at_{};  // or when the overload began
};

}  // namespace goakt::internal

#pragma once

#include "goakt/base/clock.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <deque>
#include <set>

namespace goakt::storage {

// An adaptive limit on the number of wake-ups in flight. (A wake-up makes a durable grain fetch its
// due messages, and activates the grain if necessary.) The limit is a small constant plus the
// number of wake-ups that have succeeded within a recent period, called the horizon. Not
// thread-safe.
//
// The limit thus roughly equals the throughput multiplied by the horizon. By Little's law, a
// wake-up then takes about one horizon, however fast or slow the node is. The purpose is to protect
// ordinary requests that activate a grain. Such requests wait in the same queues as wake-ups (for
// the workers, the registry and the database), so the limit keeps wake-ups from delaying them by
// more than about one horizon.
class WakeWindow {
 public:
  // The share of background work that no load takes away.
  static constexpr std::size_t kMinSize = 8;
  // Bounds the transaction of a poll, and what a burst can add at once.
  static constexpr std::size_t kMaxSize = 512;
  static constexpr Duration kMinHorizon = std::chrono::milliseconds(100);

  // An activation takes several round trips to the database even if nothing is in its way.
  void set_round_trip(Duration shortest) { horizon_ = kMinHorizon + 10 * shortest; }

  // Returns how many wake-ups may begin now.
  std::size_t room(TimePoint now) {
    while (!successes_.empty() && successes_.front() < now - horizon_) successes_.pop_front();
    // Receivers that hang must not keep the others waiting. But while wake-ups succeed late, the
    // open ones are merely in line, and more would make that line longer.
    if (const TimePoint overdue = now - 4 * horizon_; last_late_success_ < overdue)
      open_.erase(open_.begin(), open_.lower_bound(overdue));
    return size() - std::min(size(), open_.size());
  }

  // As of the last call of room().
  std::size_t size() const { return kMinSize + successes_.size(); }

  void begin(TimePoint now) { open_.insert(now); }

  void end(TimePoint began, TimePoint now, bool has_succeeded) {
    if (const auto found = open_.find(began); found != open_.end()) open_.erase(found);
    if (has_succeeded) successes_.push_back(now);
    if (has_succeeded && now - began > 2 * horizon_) last_late_success_ = now;
    if (size() > kMaxSize) successes_.pop_front();
  }

 private:
  Duration horizon_ = kMinHorizon;
  TimePoint last_late_success_ = TimePoint::min();
  std::multiset<TimePoint> open_;    // when they began
  std::deque<TimePoint> successes_;  // when they ended
};

}  // namespace goakt::storage

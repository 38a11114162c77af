#pragma once

#include "goakt/base/clock.h"

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

namespace goakt {

// Identifies a timer of a TimerQueue. The default value identifies none.
struct TimerId {
  TimePoint due{};
  std::uint64_t order = 0;

  auto operator<=>(const TimerId&) const = default;
};

// Keeps actions until they are due or cancelled. It has neither a clock nor a thread: its owner
// waits until next(), and runs what take_due() returns. Actions with the same deadline keep the
// order in which they were added. Not thread-safe.
template <class Action = std::function<void()>>
class TimerQueue {
 public:
  TimerId at(TimePoint due, Action action) {
    const TimerId id{due, ++added_};
    pending_.emplace(id, std::move(action));
    return id;
  }

  // Removes a timer and returns its action, which is empty if the timer was removed before.
  Action cancel(TimerId id) {
    const auto timer = pending_.extract(id);
    return timer ? std::move(timer.mapped()) : Action();
  }

  void clear() { pending_.clear(); }

  bool empty() const { return pending_.empty(); }

  // Returns the earliest deadline.
  std::optional<TimePoint> next() const {
    if (empty()) return std::nullopt;
    return pending_.begin()->first.due;
  }

  // Removes the first timer that is due and returns its action, which is empty if there is none.
  Action take_due(TimePoint now) {
    if (empty() || pending_.begin()->first.due > now) return {};
    return std::move(pending_.extract(pending_.begin()).mapped());
  }

 private:
  std::map<TimerId, Action> pending_;
  std::uint64_t added_ = 0;
};

}  // namespace goakt

#pragma once

#include "goakt/base/clock.h"

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

namespace goakt::gossip {

// Identifies a timer. Timers with the same deadline are ordered by the time of their creation.
struct TimerId {
  TimePoint due{};
  std::uint64_t order = 0;

  auto operator<=>(const TimerId&) const = default;
};

// The timers of one Memberlist. The code that runs it needs a single real timer, set to next().
// Not thread-safe.
class Timers {
 public:
  using Action = std::function<void()>;

  TimerId at(TimePoint due, Action action) {
    const TimerId id{due, ++armed_};
    pending_.emplace(id, std::move(action));
    return id;
  }

  // Has no effect if the timer has fired or was cancelled.
  void cancel(TimerId id) { pending_.erase(id); }

  void clear() { pending_.clear(); }

  // Returns the earliest deadline.
  std::optional<TimePoint> next() const {
    if (pending_.empty()) return std::nullopt;
    return pending_.begin()->first.due;
  }

  // Removes the first timer that is due and returns its action, or an empty function.
  Action take_due(TimePoint now) {
    if (pending_.empty() || pending_.begin()->first.due > now) return {};
    return pending_.extract(pending_.begin()).mapped();
  }

 private:
  std::map<TimerId, Action> pending_;
  std::uint64_t armed_ = 0;
};

}  // namespace goakt::gossip

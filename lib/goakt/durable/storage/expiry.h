#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/engine.h"

#include <chrono>
#include <string_view>
#include <vector>

namespace goakt::storage {

// The time to live of one actor's state, without I/O.
//
// It is a reminder that each change of the state sets again, and that no handler gets. Only a load
// lets a state expire, by the clock of the database; an actor that is running at that time loads
// its state again. So the result does not depend on whether the actor was active.
class Expiry {
 public:
  // The name of the reminder. No actor can use it, and it sorts before all that actors can use.
  static constexpr std::string_view kReminder = ".expiry";

  // A time of zero stands for a kind whose state does not expire.
  explicit Expiry(Duration time_to_live);

  // Returns the first changes of an activation. If the state has expired, they erase it, and it is
  // removed from `row`. Otherwise they adapt the reminder to a kind whose time has changed.
  Transaction on_load(Loaded& row, TimePoint now);
  // A step has written that state.
  void on_write(const Value& state, const Clock& clock);
  // Sets the reminder again if the save has a state, once for all the steps that it covers.
  void renew(Save& save) const;

  // Returns true if the actor must load its state again before it handles a message.
  bool has_passed(const Clock& clock) const {
    return deadline_ != TimePoint::max() && clock.now() >= deadline_;
  }

 private:
  bool applies_to(const Value& state) const {
    return time_to_live_.count() != 0 && !state.type.empty();
  }

  void set_reminder(std::vector<Effect>& effects, Duration left) const;

  const std::chrono::milliseconds time_to_live_;
  TimePoint deadline_ = TimePoint::max();
};

}  // namespace goakt::storage

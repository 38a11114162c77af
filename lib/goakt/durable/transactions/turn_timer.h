#pragma once

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"

#include <utility>

namespace goakt::internal {

// Calls `function` in the turn of a durable grain, at that time. It may refer to all that the
// grain's Transactions own, because it is not called once these are destroyed, and a Pid never
// gets others.
template <class F>
void call_in_turn(Cell& grain, TimePoint time, F function) {
  grain.system->timers.at(time, [pid = pid_of(grain), function] {
    post(pid, [function](Cell& cell) {
      if (transactions_of(cell) != nullptr) function();
    });
  });
}

// A one-shot timer whose callback runs as part of a grain's own execution (through call_in_turn()),
// and therefore never concurrently with the grain's handlers. At most one call is pending at a
// time.
class TurnTimer {
 public:
  bool is_pending() const { return is_pending_; }

  // Does nothing if a call is pending. `function` may start the timer again.
  template <class F>
  void start(Cell& grain, Duration delay, F function) {
    if (std::exchange(is_pending_, true)) return;
    call_in_turn(grain, grain.system->clock.now() + delay, [this, function] {
      is_pending_ = false;
      function();
    });
  }

 private:
  bool is_pending_ = false;
};

}  // namespace goakt::internal

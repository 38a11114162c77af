#pragma once

#include "goakt/base/backoff.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"

namespace goakt {

// Paces a polling loop. It is for a thread that waits for a condition of which nothing can notify
// it, such as the state of another process. If a notification is possible, wait for a Completion
// instead.
//
//   for (PollLoop poll(10ms, timeout); !is_ready();)
//     if (!poll.pause()) return fail(ErrorCode::request_timeout);
class PollLoop {
 public:
  explicit PollLoop(Backoff pauses, Duration timeout = kLongestTimespan)
      : pauses_(pauses), deadline_(time_after(SystemClock::instance().now(), timeout)) {}

  explicit PollLoop(Duration interval, Duration timeout = kLongestTimespan)
      : PollLoop(Backoff{interval, interval}, timeout) {}

  // Sleeps until the next attempt. Returns false at once if the timeout has passed.
  bool pause() {
    Clock& clock = SystemClock::instance();
    if (clock.now() >= deadline_) return false;
    clock.sleep_for(pauses_.after(++attempts_));
    return true;
  }

  // Begins again with the shortest pause.
  void reset() { attempts_ = 0; }

  // Returns true if there has been no pause since the construction or reset().
  bool is_first() const { return attempts_ == 0; }

 private:
  Backoff pauses_;
  TimePoint deadline_;
  unsigned attempts_ = 0;
};

}  // namespace goakt

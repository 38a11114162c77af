#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <csignal>
#include <optional>
#include <pthread.h>

namespace goakt::daemon {

// Lets the main thread of goaktd wait for signals such as SIGTERM and SIGHUP, and handle them
// synchronously (docs/operate/cluster.md#running-a-node). The constructor blocks these
// signals, and wait() returns the next one that arrives. Create this object on the main thread
// before any other thread exists, so that all threads inherit the signal mask.
//
// It also makes the process ignore SIGPIPE. For fatal signals, see crash_handler.h.
class Signals {
 public:
  // Returned by wait() after wake().
  static constexpr int kWoken = -1;

  Signals();

  // Waits for SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2 or SIGQUIT and returns it, or returns 0
  // after `timeout`. Call it on the main thread only.
  int wait(std::optional<std::chrono::milliseconds> timeout) const;

  // Consumes a pending SIGTERM or SIGINT, and returns true if there was one. Other signals stay
  // pending. Call it on the main thread only.
  bool take_stop_signal() const;

  // Ends the current or the next wait() of the main thread. Thread-safe.
  void wake() const;

  // From now on, SIGTERM and SIGINT end the process immediately if they arrive at `from` or later.
  // Earlier ones are ignored.
  void end_at_once(TimePoint from) const;

 private:
  pthread_t main_;
  sigset_t set_{};
};

// Keeps SIGHUP, SIGUSR1 and SIGUSR2 pending until Signals::wait(), or lets them through again.
// Otherwise they would end a node that is still reading its settings and loading its plugins.
void defer_operator_signals(bool defers);

// Represents a request to stop the node, made by SIGTERM or SIGINT, and recognises duplicates of
// that signal. Programs such as `timeout` and some service managers send the signal twice, to the
// process and to its group. Signals within a second of the first therefore count as the same
// request. A later signal is a new request, which ends the wait for a graceful stop.
class StopRequest {
 public:
  explicit StopRequest(TimePoint first) : escalates_from_(first + std::chrono::seconds(1)) {}

  // Returns the time from which on a signal is a new request.
  TimePoint escalates_from() const { return escalates_from_; }

  // Returns true if a signal that arrives now asks to escalate.
  bool is_escalation(TimePoint now) const { return now >= escalates_from_; }

 private:
  TimePoint escalates_from_;
};

}  // namespace goakt::daemon

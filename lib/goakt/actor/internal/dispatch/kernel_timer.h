#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"

namespace goakt::internal {

// A timer on which one thread sleeps, and whose deadline other threads can change without waking
// that thread. (With a condition variable, the thread would have to wake up to see the new
// deadline.) The timer uses real time, even if the system has a fake clock. One thread may be in
// wait() while another calls set() or clear(); all other calls must be serialized by the caller.
class KernelTimer {
 public:
  KernelTimer() = default;
  KernelTimer(const KernelTimer&) = delete;
  KernelTimer& operator=(const KernelTimer&) = delete;
  ~KernelTimer();

  // Error: overloaded, if the process has no file descriptor left.
  Status open();

  // Both replace the previous time, even if that has passed unnoticed. They do nothing before
  // open().
  void set(Duration delay);
  void clear();

  // Returns when the time has come, once for each set(). A signal may end it earlier.
  void wait();

 private:
  int descriptor_ = -1;
};

}  // namespace goakt::internal

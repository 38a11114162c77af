#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"

namespace goakt::internal {

// Lets a thread sleep until a time that other threads can change without waking it, which a
// condition variable cannot do. Uses real time. One thread may wait; all other calls must not
// overlap with each other.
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

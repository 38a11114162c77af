#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

namespace goakt::discovery {

// A cancellation flag with an interruptible sleep. A discovery provider uses it for waits that must
// end when the provider is cancelled. Thread-safe.
class Cancellation {
 public:
  // Ends all current and future calls of sleep(). It cannot be undone.
  void cancel() {
    MutexLock lock(mutex_);
    is_cancelled_ = true;
    cancelled_.notify_all();
  }

  // Returns true once cancel() has been called.
  bool is_cancelled() const {
    MutexLock lock(mutex_);
    return is_cancelled_;
  }

  // Returns early if cancel() was or is called.
  void sleep(Timespan duration) {
    MutexLock lock(mutex_);
    cancelled_.wait_for(lock, duration, [this]() GOAKT_REQUIRES(mutex_) { return is_cancelled_; });
  }

 private:
  mutable Mutex mutex_;
  CondVar cancelled_;
  bool is_cancelled_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::discovery

#pragma once

#include "goakt/base/thread_annotations.h"

#include <atomic>
#include <sched.h>

namespace goakt::internal {

// Tells the CPU that this is a busy wait.
inline void spin_pause() {
#if defined(__x86_64__) || defined(__i386__)
  __builtin_ia32_pause();
#elif defined(__aarch64__)
  asm volatile("yield");
#endif
}

// A lock for critical sections of a few instructions. It occupies one byte, so it fits where a
// mutex does not. Never call user code while holding it.
class GOAKT_CAPABILITY("mutex") SpinLock {
 public:
  void lock() GOAKT_ACQUIRE() {
    while (locked_.exchange(true, std::memory_order_acquire)) {
      // The holder may have been preempted in favour of this thread: yield after a while.
      for (int i = 0; locked_.load(std::memory_order_relaxed); ++i)
        i < 200 ? spin_pause() : static_cast<void>(sched_yield());
    }
  }

  bool try_lock() GOAKT_TRY_ACQUIRE(true) {
    return !locked_.exchange(true, std::memory_order_acquire);
  }

  void unlock() GOAKT_RELEASE() { locked_.store(false, std::memory_order_release); }

 private:
  std::atomic<bool> locked_{false};
};

// Holds a SpinLock from its construction to its destruction.
class GOAKT_SCOPED_CAPABILITY SpinLockGuard {
 public:
  explicit SpinLockGuard(SpinLock& lock) GOAKT_ACQUIRE(lock) : lock_(lock) { lock_.lock(); }

  SpinLockGuard(const SpinLockGuard&) = delete;
  SpinLockGuard& operator=(const SpinLockGuard&) = delete;

  ~SpinLockGuard() GOAKT_RELEASE() { lock_.unlock(); }

 private:
  SpinLock& lock_;
};

}  // namespace goakt::internal

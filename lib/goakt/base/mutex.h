#pragma once

#include "goakt/base/thread_annotations.h"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <utility>

namespace goakt {

// std::mutex, std::unique_lock and std::condition_variable with the annotations of
// base/thread_annotations.h, so that clang checks who may use which data. All functions are inline
// calls of the standard types: there is no cost in time, and none in space.
//
//   void Queue::push(Item item) {
//     {
//       MutexLock lock(mutex_);
//       items_.push_back(std::move(item));          // GOAKT_GUARDED_BY(mutex_)
//     }
//     changed_.notify_one();
//   }
//
//   Item Queue::pop() {
//     MutexLock lock(mutex_);
//     while (items_.empty()) changed_.wait(lock);
//     ...

// A mutual exclusion lock, not recursive. Lock it through MutexLock.
class GOAKT_CAPABILITY("mutex") Mutex {
 public:
  Mutex() = default;
  Mutex(const Mutex&) = delete;
  Mutex& operator=(const Mutex&) = delete;

  void lock() GOAKT_ACQUIRE() { mutex_.lock(); }

  void unlock() GOAKT_RELEASE() { mutex_.unlock(); }

  // Returns false at once if another thread holds the mutex.
  [[nodiscard]] bool try_lock() GOAKT_TRY_ACQUIRE(true) { return mutex_.try_lock(); }

 private:
  friend class CondVar;

  std::mutex mutex_;
};

// Holds a mutex from its construction to its destruction, except between unlock() and lock().
// Belongs to one thread.
class GOAKT_SCOPED_CAPABILITY MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) GOAKT_ACQUIRE(mutex) : mutex_(mutex) { mutex_.lock(); }

  // Takes over a mutex that the caller has locked, for example with try_lock().
  MutexLock(Mutex& mutex, std::adopt_lock_t) GOAKT_REQUIRES(mutex) : mutex_(mutex) {}

  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

  ~MutexLock() GOAKT_RELEASE() {
    if (is_held_) mutex_.unlock();
  }

  // Releases the mutex early. Requires: it is held.
  void unlock() GOAKT_RELEASE() {
    is_held_ = false;
    mutex_.unlock();
  }

  // Locks the mutex again after unlock().
  void lock() GOAKT_ACQUIRE() {
    mutex_.lock();
    is_held_ = true;
  }

 private:
  friend class CondVar;

  Mutex& mutex_;
  bool is_held_ = true;
};

// A condition variable for Mutex. Thread-safe.
//
// Every wait function requires that `lock` holds its mutex. The function releases the mutex while
// it blocks, and acquires it again before it returns. A predicate runs with the mutex held, but
// Clang's thread safety analysis cannot infer that. A predicate that reads guarded data must
// therefore be annotated with GOAKT_REQUIRES:
//
//   changed_.wait_for(lock, timeout, [this]() GOAKT_REQUIRES(mutex_) { return done_; });
class CondVar {
 public:
  CondVar() = default;
  CondVar(const CondVar&) = delete;
  CondVar& operator=(const CondVar&) = delete;

  void notify_one() noexcept { condition_.notify_one(); }

  void notify_all() noexcept { condition_.notify_all(); }

  // May return without a notification: check the condition in a loop.
  void wait(MutexLock& lock) {
    NativeLock native(lock);
    condition_.wait(native.lock);
  }

  // Returns when `predicate()` is true.
  template <class Predicate>
  void wait(MutexLock& lock, Predicate predicate) {
    NativeLock native(lock);
    condition_.wait(native.lock, std::move(predicate));
  }

  // Returns std::cv_status::timeout if `timeout` has elapsed. May return early, as wait() may.
  template <class Rep, class Period>
  std::cv_status wait_for(MutexLock& lock, std::chrono::duration<Rep, Period> timeout) {
    NativeLock native(lock);
    return condition_.wait_for(native.lock, timeout);
  }

  // Returns when `predicate()` is true or `timeout` has elapsed, and the predicate's last value.
  template <class Rep, class Period, class Predicate>
  bool wait_for(MutexLock& lock, std::chrono::duration<Rep, Period> timeout, Predicate predicate) {
    NativeLock native(lock);
    return condition_.wait_for(native.lock, timeout, std::move(predicate));
  }

  template <class Clock, class Duration>
  std::cv_status wait_until(MutexLock& lock, std::chrono::time_point<Clock, Duration> deadline) {
    NativeLock native(lock);
    return condition_.wait_until(native.lock, deadline);
  }

  template <class Clock, class Duration, class Predicate>
  bool wait_until(MutexLock& lock, std::chrono::time_point<Clock, Duration> deadline,
                  Predicate predicate) {
    NativeLock native(lock);
    return condition_.wait_until(native.lock, deadline, std::move(predicate));
  }

 private:
  // Presents a held MutexLock as the std::unique_lock that std::condition_variable requires. The
  // caller keeps the ownership of the lock.
  struct NativeLock {
    explicit NativeLock(MutexLock& held) : lock(held.mutex_.mutex_, std::adopt_lock) {}

    ~NativeLock() { lock.release(); }

    std::unique_lock<std::mutex> lock;
  };

  std::condition_variable condition_;
};

// A value that some threads replace while others read it, such as a setting that can be reloaded.
template <class T>
class Guarded {
 public:
  explicit Guarded(T value) : value_(std::move(value)) {}

  // Returns a copy of the current value.
  T get() const {
    MutexLock lock(mutex_);
    return value_;
  }

  // Replaces the value.
  void set(T value) {
    MutexLock lock(mutex_);
    value_ = std::move(value);
  }

 private:
  mutable Mutex mutex_;
  T value_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt

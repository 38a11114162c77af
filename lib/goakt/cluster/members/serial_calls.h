#pragma once

#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <deque>
#include <functional>
#include <memory>
#include <utility>

namespace goakt::cluster {

// Calls functions one at a time, in the order in which they were added, while no mutex is held.
//
// An object that changes its state under a mutex adds the calls that follow from the change before
// it releases the mutex, and runs them afterwards (StateChange). So the calls have the order of the
// changes, although they come from several threads. Thread-safe.
class SerialCalls {
 public:
  void add(std::function<void()> call) {
    MutexLock lock(mutex_);
    calls_.push_back(std::move(call));
  }

  // Adds a call of `done` with that result.
  template <class T>
  void complete(std::function<void(Result<T>)> done, Result<T> result) {
    // A std::function must be copyable, but a Result is not.
    add([done = std::move(done), shared = std::make_shared<Result<T>>(std::move(result))] {
      done(std::move(*shared));
    });
  }

  // Returns at once if another thread, or a caller further up, is already running the calls. The
  // object must not be destroyed by one of them.
  void run() {
    MutexLock lock(mutex_);
    if (is_running_) return;
    is_running_ = true;
    while (!calls_.empty()) {
      auto call = std::move(calls_.front());
      calls_.pop_front();
      lock.unlock();
      call();
      call = nullptr;
      lock.lock();
    }
    is_running_ = false;
  }

 private:
  Mutex mutex_;
  std::deque<std::function<void()>> calls_ GOAKT_GUARDED_BY(mutex_);
  bool is_running_ GOAKT_GUARDED_BY(mutex_) = false;
};

// Holds the mutex of an object while its state changes, then runs the calls that were added.
class GOAKT_SCOPED_CAPABILITY StateChange {
 public:
  StateChange(Mutex& mutex, SerialCalls& calls) GOAKT_ACQUIRE(mutex)
      : mutex_(mutex), calls_(calls) {
    mutex_.lock();
  }

  ~StateChange() GOAKT_RELEASE() {
    mutex_.unlock();
    calls_.run();
  }

  StateChange(const StateChange&) = delete;
  StateChange& operator=(const StateChange&) = delete;

 private:
  Mutex& mutex_;
  SerialCalls& calls_;
};

}  // namespace goakt::cluster

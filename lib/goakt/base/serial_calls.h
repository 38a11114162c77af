#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/base/thread_role.h"

#include <functional>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

namespace goakt {

// Calls functions one at a time, in the order in which they were added, while no mutex is held.
//
// An object that changes its state under a mutex adds the calls that follow from the change before
// it releases the mutex, and runs them afterwards (StateChange). So the calls have the order of the
// changes, although they come from several threads. Thread-safe.
class GOAKT_API SerialCalls {
 public:
  // Whichever thread runs the calls has at least that role meanwhile, because a call that waits
  // holds up all later ones.
  explicit SerialCalls(ThreadRole role = ThreadRole::application) : role_(role) {}

  void add(std::function<void()> call);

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
  void run();
  // Waits until no other thread is running the calls.
  void wait();

 private:
  const ThreadRole role_;
  Mutex mutex_;
  CondVar done_;
  // Not a deque, which allocates when it is created: each lookup of a route has such a queue.
  std::vector<std::function<void()>> calls_ GOAKT_GUARDED_BY(mutex_);
  // The thread that is running the calls, if any.
  std::thread::id runner_ GOAKT_GUARDED_BY(mutex_);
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

}  // namespace goakt

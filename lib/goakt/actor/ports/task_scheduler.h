#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/base/thread_role.h"

#include <functional>
#include <memory>
#include <utility>

namespace goakt {

class ActorSystem;

namespace internal {
class System;
}

// Runs functions on the timers and thread pools of an actor system. Remoting and the cluster use it
// instead of threads of their own, so in a deterministic test they follow the system's virtual
// time. Thread-safe and cheap to copy. It must not be used after the system has been destroyed.
class GOAKT_INTERNAL_API TaskScheduler {
 public:
  explicit TaskScheduler(ActorSystem& system);

  explicit TaskScheduler(internal::System& system) : system_(system) {}

  // Call it before a thread blocks for at most `timeout`. A seeded system has no other thread that
  // could end the wait, so it runs here until `is_ready` returns true. Returns false if the timeout
  // has passed on its clock instead. In other systems, a worker passes its queued work to the
  // others.
  [[nodiscard]] bool prepare_wait(const std::function<bool()>& is_ready, Duration timeout) const;

  // Runs a short task at that time on the timer thread.
  void at(TimePoint time, std::function<void()> task) const;

  // Runs a short task on the timer thread after a delay. This makes the class an Executor.
  void after(Duration delay, std::function<void()> task) const;

  // Runs a task on a thread of that pool, unless the system stops first.
  void run_in(ThreadPool pool, std::function<void()> task) const;
  // Runs a short task that passes on messages in ThreadPool::delivery. If the system stops first,
  // the task runs on the thread that notices this, because remoting may still take the messages.
  void post(std::function<void()> task) const;

  // Returns a callback that passes its result to `done` through post().
  template <class T>
  std::function<void(Result<T>)> posted(std::function<void(Result<T>)> done) const {
    return [tasks = *this, done = std::move(done)](Result<T> result) {
      tasks.post([done, kept = std::make_shared<Result<T>>(std::move(result))] {
        done(std::move(*kept));
      });
    };
  }

 private:
  internal::System& system_;
};

}  // namespace goakt

#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/async/timer_queue.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace goakt {

class TaskQueue;

// A thread for delayed or periodic work. It either runs the tasks that are scheduled through its
// Executor handle, or calls one function periodically. Several strands can share the Executor. If
// the operating system refuses to create the thread, the creation is retried, and the work waits
// until the thread exists. In a class, declare a TaskThread after the data members that its work
// uses, so that the thread is stopped before they are destroyed. Thread-safe.
class GOAKT_INTERNAL_API TaskThread {
 public:
  // Does one round of periodic work, and returns the pause before the next.
  using Step = std::function<Duration()>;

  explicit TaskThread(std::string name, ThreadRole role = ThreadRole::application);
  // Calls stop().
  ~TaskThread();
  TaskThread(const TaskThread&) = delete;
  TaskThread& operator=(const TaskThread&) = delete;

  // The result may be used for longer than this object. It drops its tasks then.
  Executor executor() const;

  // Runs the step after the delay, and again after each pause. Call it at most once.
  void repeat(Step step, Duration delay = {});

  // Ends the pause or, if the step is running, skips the next one. Has no effect before repeat().
  void wake() { schedule_step({}); }

  // Drops all work that has not begun, without waiting.
  void request_stop();
  bool is_stop_requested() const;
  // Calls request_stop(), and waits for the running task or step, which must not be the caller.
  // Returns false if that still runs at the deadline.
  bool stop(TimePoint deadline = TimePoint::max());

 private:
  // Makes the step run after that delay at the latest.
  void schedule_step(Duration delay);
  void run_step();

  const std::shared_ptr<TaskQueue> queue_;
  Mutex mutex_;
  Step step_;  // changes with the mutex, and only while it cannot run
  std::optional<TimerId> next_step_ GOAKT_GUARDED_BY(mutex_);
  BlockingPool thread_;
};

}  // namespace goakt

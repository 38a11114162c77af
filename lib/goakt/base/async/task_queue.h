#pragma once

#include "goakt/base/async/timer_queue.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <functional>
#include <utility>

namespace goakt {

// A queue of delayed tasks, on which one thread blocks until the next task is due by the real
// clock. Thread-safe.
class TaskQueue {
 public:
  TimerId add(Duration delay, std::function<void()> task) {
    MutexLock lock(mutex_);
    if (is_stopped_) return {};
    const TimePoint due = time_after(SystemClock::instance().now(), delay);
    if (due < tasks_.next().value_or(TimePoint::max())) changed_.notify_all();
    return tasks_.at(due, std::move(task));
  }

  // Has no effect if take() has returned the task.
  void cancel(TimerId id) {
    std::function<void()> dropped;  // destroyed without the mutex
    MutexLock lock(mutex_);
    dropped = tasks_.cancel(id);
  }

  // Waits until a task is due. Returns null after stop().
  std::function<void()> take() {
    MutexLock lock(mutex_);
    while (!is_stopped_) {
      if (auto task = tasks_.take_due(SystemClock::instance().now())) return task;
      if (const auto due = tasks_.next())
        changed_.wait_until(lock, *due);
      else
        changed_.wait(lock);
    }
    return nullptr;
  }

  bool empty() {
    MutexLock lock(mutex_);
    return tasks_.empty();
  }

  void stop() {
    TimerQueue<> dropped;  // destroyed without the mutex
    MutexLock lock(mutex_);
    is_stopped_ = true;
    std::swap(dropped, tasks_);
    changed_.notify_all();
  }

  bool is_stopped() {
    MutexLock lock(mutex_);
    return is_stopped_;
  }

 private:
  Mutex mutex_;
  CondVar changed_;
  TimerQueue<> tasks_ GOAKT_GUARDED_BY(mutex_);
  bool is_stopped_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt

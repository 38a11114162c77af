#pragma once

#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <functional>
#include <map>
#include <utility>

namespace goakt {

// The tasks that one thread runs, in the order of their times. Thread-safe.
class TaskQueue {
 public:
  void add(Duration delay, std::function<void()> task) {
    MutexLock lock(mutex_);
    if (is_stopped_) return;
    tasks_.emplace(time_after(SystemClock::instance().now(), delay), std::move(task));
    changed_.notify_all();
  }

  // Waits until a task is due. Returns null after stop().
  std::function<void()> take() {
    MutexLock lock(mutex_);
    while (!is_stopped_) {
      const TimePoint now = SystemClock::instance().now();
      if (tasks_.empty())
        changed_.wait(lock);
      else if (const TimePoint due = tasks_.begin()->first; due > now)
        changed_.wait_for(lock, due - now);
      else
        return std::move(tasks_.extract(tasks_.begin()).mapped());
    }
    return nullptr;
  }

  bool empty() {
    MutexLock lock(mutex_);
    return tasks_.empty();
  }

  void stop() {
    Tasks dropped;  // destroyed without the mutex
    MutexLock lock(mutex_);
    is_stopped_ = true;
    dropped.swap(tasks_);
    changed_.notify_all();
  }

 private:
  using Tasks = std::multimap<TimePoint, std::function<void()>>;

  Mutex mutex_;
  CondVar changed_;
  Tasks tasks_ GOAKT_GUARDED_BY(mutex_);
  bool is_stopped_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt

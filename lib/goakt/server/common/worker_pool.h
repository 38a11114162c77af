#pragma once

#include "goakt/base/mutex.h"
#include "goakt/net/function.h"

#include <chrono>
#include <deque>

namespace goakt::server {

// Runs tasks on threads that are started when needed, up to a limit, and end after two idle
// seconds. An idle node therefore has none. If all threads are busy, tasks wait in order.
// Thread-safe.
class WorkerPool {
 public:
  explicit WorkerPool(std::size_t limit) : limit_(limit) {}

  ~WorkerPool();

  // Returns false after shutdown(): the task will not run.
  bool submit(net::Function<void()> task);
  // Runs the tasks that are queued and waits until all threads have ended.
  void shutdown();

  // The current number of threads.
  std::size_t threads() const;

 private:
  void run();

  static constexpr std::chrono::seconds kIdle{2};

  const std::size_t limit_;
  mutable Mutex mutex_;
  CondVar work_;
  CondVar all_ended_;
  std::deque<net::Function<void()>> tasks_ GOAKT_GUARDED_BY(mutex_);
  std::size_t threads_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::size_t idle_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool stopping_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::server

#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::internal {

// The threads of a ThreadPool. Runs tasks, and the actors that have it as their dispatcher.
// Grows up to a maximum when all threads are busy; a thread that has been
// idle for a minute ends. Thread-safe.
class BlockingPool {
 public:
  BlockingPool(std::string_view name, std::size_t max_threads,
               ThreadRole role = ThreadRole::application);

  ~BlockingPool() { stop(std::chrono::steady_clock::time_point::max()); }

  const std::string& name() const { return name_; }

  // Runs an actor that the caller has activated.
  void schedule(Cell& cell);
  void submit(std::function<void()> task);
  // Drops the tasks that have not begun and waits for the others. Returns false if some still run
  // at the deadline.
  bool stop(std::chrono::steady_clock::time_point deadline);
  std::size_t threads() const;
  // Returns the number of tasks and actors that wait for a thread.
  std::size_t queued() const;
  // Returns for how long all threads have been busy while others waited; zero if that is not so.
  std::chrono::nanoseconds saturated_for() const;

 private:
  using Job = std::function<void()>;

  void run();

  const std::string name_;
  const std::size_t max_threads_;
  const ThreadRole role_;
  mutable Mutex mutex_;
  CondVar work_;
  CondVar ended_;
  std::deque<Job> jobs_ GOAKT_GUARDED_BY(mutex_);
  std::size_t threads_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::size_t idle_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::optional<std::chrono::steady_clock::time_point> saturated_since_ GOAKT_GUARDED_BY(mutex_);
  bool stopping_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::internal

#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/thread_role.h"

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace goakt {

// A thread pool for tasks that may block. Its threads start when they are needed, and end when they
// have been idle for a while. Give each kind of work a pool of its own, so that one kind cannot
// delay another.
//
// Tasks wait in a FIFO queue while all threads are busy. They also wait if the operating system
// refuses to create a thread, in which case the pool retries the creation. The queue is unbounded,
// so the caller must limit how many tasks it submits. Thread-safe.
class GOAKT_INTERNAL_API BlockingPool {
 public:
  // `name` is that of the threads, such as "goakt-state".
  BlockingPool(std::string name, std::size_t max_threads, ThreadRole role = ThreadRole::application,
               Duration max_idle = std::chrono::minutes(1));
  // Calls stop().
  ~BlockingPool();
  BlockingPool(const BlockingPool&) = delete;
  BlockingPool& operator=(const BlockingPool&) = delete;

  // Queues a task, which need not be copyable. After stop() or finish(), the task is dropped.
  template <std::invocable Task>
  void submit(Task task) {
    if constexpr (std::copy_constructible<Task>)
      enqueue(std::move(task));
    else
      enqueue([shared = std::make_shared<Task>(std::move(task))] { (*shared)(); });
  }

  // Drops the tasks that have not begun, and waits for the others. Returns false if some still run
  // at the deadline. A task that calls this without a deadline does not wait for itself.
  bool stop(TimePoint deadline = TimePoint::max());
  // Stops after all queued tasks. If the pool has no thread for them, the caller runs them.
  void finish();

  const std::string& name() const;
  std::size_t threads() const;
  // Returns the number of tasks that wait for a thread.
  std::size_t queued() const;
  // Returns the number of tasks that have begun so far.
  std::uint64_t begun() const;
  // Returns for how long tasks have been waiting because no thread was available, or zero.
  Duration saturated_for() const;

 private:
  struct State;

  void enqueue(std::function<void()> task);

  const std::shared_ptr<State> state_;  // shared with the threads
};

}  // namespace goakt

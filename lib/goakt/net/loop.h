#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/net/function.h"

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace goakt::net {

namespace internal {
struct LoopCore;
}

struct LoopOptions {
  std::string name = "goakt-io";  // of the thread; the kernel stores at most 15 characters
};

// A thread that waits for sockets and timers.
//
// The resources of a loop (listeners, connections, timers) call back on its thread, one at a time.
// Callbacks must not block. post() and stop() are thread-safe; the other classes of this folder
// document their own rules. All signals are blocked on the thread.
class GOAKT_API Loop {
 public:
  using Task = Function<void()>;

  explicit Loop(const LoopOptions& options = {});
  ~Loop();
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  // Runs the task on the loop's thread, in the order of the calls. Returns false if the loop has
  // stopped; the task is destroyed then.
  bool post(Task task) const;
  // Returns true on the loop's thread.
  bool is_current() const noexcept;

  // Closes all resources, whose handlers get the error system_shutting_down, runs the tasks posted
  // before, and ends the thread. Blocks until the thread has ended, unless it is called on that
  // thread. Further calls have no effect.
  void stop();

  // For the classes of this folder.
  const std::shared_ptr<internal::LoopCore>& core() const noexcept { return core_; }

 private:
  std::shared_ptr<internal::LoopCore> core_;
};

// Several loops, over which connections are distributed in turn.
class GOAKT_API Loops {
 public:
  explicit Loops(std::size_t count, const LoopOptions& options = {});

  std::size_t size() const noexcept { return loops_.size(); }

  Loop& operator[](std::size_t index) noexcept { return *loops_[index]; }

  // Returns the loop for the next connection. Thread-safe.
  Loop& next() noexcept;
  void stop();

 private:
  std::vector<std::unique_ptr<Loop>> loops_;
  std::atomic<std::size_t> next_ = 0;
};

// Calls a function once after a delay. Call all methods on the loop's thread. Destroying or
// restarting the timer cancels the call.
class GOAKT_API Timer {
 public:
  explicit Timer(const Loop& loop);
  ~Timer();
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  void start(Duration delay, Function<void()> task);
  void cancel();

 private:
  struct Impl;

  std::shared_ptr<Impl> impl_;
};

}  // namespace goakt::net

#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/net/function.h"
#include "goakt/net/reactor.h"

#include <memory>
#include <utility>

namespace goakt::net {

namespace internal {
class LoopCore;
class LoopTable;
}  // namespace internal

// An event loop: a queue of callbacks. Listeners, connections and timers each belong to one loop,
// and their callbacks run on it.
//
// The callbacks of a loop run one at a time and in order, and must not block. A loop has no thread
// of its own, so successive callbacks may run on different threads. "On the loop's thread" means
// within such a callback, where is_current() returns true.
//
// A Loop object is a handle that is cheap to copy. The loop exists for as long as a handle, a
// listener, a connection, a timer or a task refers to it. Thread-safe.
class GOAKT_INTERNAL_API Loop {
 public:
  using Task = Function<void()>;

  // For the classes of this folder.
  explicit Loop(std::shared_ptr<internal::LoopCore> core) : core_(std::move(core)) {}

  // Runs the task on the loop, in the order of the calls, and never within this call. Returns false
  // if the loop has stopped; the task is destroyed then.
  bool post(Task task) const;
  // Returns true if the calling thread is running this loop.
  bool is_current() const noexcept;

  // For the classes of this folder.
  const std::shared_ptr<internal::LoopCore>& core() const noexcept { return core_; }

 private:
  std::shared_ptr<internal::LoopCore> core_;
};

// Creates event loops that share one Reactor, and stops all of them together. Thread-safe.
class GOAKT_INTERNAL_API LoopGroup {
 public:
  explicit LoopGroup(std::shared_ptr<Reactor> reactor);
  // With a reactor of its own.
  explicit LoopGroup(const ReactorOptions& options = {});
  // Calls stop().
  ~LoopGroup();
  LoopGroup(const LoopGroup&) = delete;
  LoopGroup& operator=(const LoopGroup&) = delete;

  // Returns a new loop. After stop(), it has stopped already.
  Loop make() const;

  // Each loop runs the tasks posted before, and closes its resources, whose handlers get the error
  // system_shutting_down. Blocks until all have done so, unless it is called on one of them.
  void stop();

 private:
  const std::shared_ptr<Reactor> reactor_;
  const std::shared_ptr<internal::LoopTable> table_;
};

// An event loop with a dedicated thread, which runs no other loop. The destructor stops the loop.
class GOAKT_INTERNAL_API LoopThread : public Loop {
 public:
  explicit LoopThread(const ReactorOptions& options = {})
      : LoopThread(std::make_unique<LoopGroup>(options)) {}

  // See LoopGroup::stop.
  void stop() { group_->stop(); }

 private:
  explicit LoopThread(std::unique_ptr<LoopGroup> group)
      : Loop(group->make()), group_(std::move(group)) {}

  const std::unique_ptr<LoopGroup> group_;
};

// A timer that calls a function once, on an event loop, after a delay. Call all its methods on that
// loop. Destroying or restarting the timer cancels the pending call.
class GOAKT_INTERNAL_API Timer {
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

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

// A queue of callbacks, which the threads that serve its reactor run in turns. The resources of a
// loop (listeners, connections, timers) call back on it.
//
// Callbacks run one at a time and in order, but not always on the same thread, and must not block.
// "On the loop's thread" means in such a callback, where is_current() returns true.
//
// A handle that is cheap to copy. The loop exists for as long as a handle, a resource or a task
// refers to it. Thread-safe; the other classes of this folder document their own rules.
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

// Loops of one reactor that stop together. Thread-safe.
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

// A single loop with a reactor, and thus a thread, of its own. The destructor stops it.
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

// Calls a function once after a delay. Call all methods on the loop. Destroying or
// restarting the timer cancels the call.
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

#pragma once

#include "goakt/base/async/poller.h"
#include "goakt/base/mutex.h"
#include "goakt/net/function.h"
#include "goakt/net/loop.h"
#include "goakt/net/reactor.h"

#include <cstdint>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace goakt::net::internal {

// The base class of objects that belong to an event loop, such as connections, listeners and
// timers. They must all be closed before the loop can stop.
class LoopResource {
 public:
  LoopResource() = default;
  LoopResource(const LoopResource&) = delete;
  LoopResource& operator=(const LoopResource&) = delete;

  // Called on the loop. Must remove the object from LoopCore::resources before it returns.
  virtual void on_loop_stop() = 0;

 protected:
  ~LoopResource() = default;
};

// The list of the running event loops of one LoopGroup. It also creates those loops. Thread-safe.
class LoopTable : public std::enable_shared_from_this<LoopTable> {
 public:
  explicit LoopTable(const Reactor& owner) : reactor(owner.core()), poller(*owner.poller()) {}

  std::shared_ptr<LoopCore> make();
  void remove(const LoopCore& loop);
  void stop();

  const std::shared_ptr<ReactorCore> reactor;
  polling::Poller& poller;  // the same object, for sources that do not include Asio

 private:
  Mutex mutex_;
  CondVar emptied_;
  std::unordered_map<const LoopCore*, std::weak_ptr<LoopCore>> loops_ GOAKT_GUARDED_BY(mutex_);
  bool is_stopped_ GOAKT_GUARDED_BY(mutex_) = false;
};

// The internal state of an event loop, to which Loop is the public handle. The loop's connections,
// listeners and timers share the ownership of this object, so they may outlive the LoopGroup that
// has created the loop. After that group has stopped, post() and post_cleanup() return false.
class LoopCore final : public polling::Job, public std::enable_shared_from_this<LoopCore> {
 public:
  // What the loop accepts.
  enum class Phase : std::uint8_t {
    open,
    stopping,  // only cleanups, because tasks that post further tasks could delay the end forever
    finished,  // nothing, and no thread accesses its resources any more
  };

  // Use LoopTable::make().
  LoopCore(std::shared_ptr<LoopTable> group, Phase phase)
      : table(std::move(group)), phase_(phase) {}

  ~LoopCore() { table->remove(*this); }

  // Runs a task of a user on the loop. Thread-safe.
  bool post(Function<void()> task) { return enqueue(std::move(task), Phase::open); }

  // Runs a task that a handle posts when it is destroyed. Thread-safe.
  bool post_cleanup(Function<void()> task) { return enqueue(std::move(task), Phase::stopping); }

  // Runs the task after those that have been posted for the current turn. Call on the loop, or
  // after it has finished; the task is destroyed then.
  void defer(Function<void()> task);
  // Destroys a callback, which may own the caller, at the end of the turn. The same rule applies.
  void discard(Function<void()> callback);

  bool is_current() const noexcept;
  // Closes the resources. Call on the loop.
  void begin_stop();
  bool run() override;

  const std::shared_ptr<LoopTable> table;

  // Access these only on the loop.
  std::unordered_set<LoopResource*> resources;
  bool is_stopping = false;

 private:
  using Tasks = std::vector<Function<void()>>;

  enum class State : std::uint8_t {
    idle,
    adopted,    // in the poller's queue, but only a SendingScope is sure to run it
    scheduled,  // queued or running
  };

  bool enqueue(Function<void()>&& task, Phase last_phase);
  void run_deferred();
  void run_batch();
  bool end_turn();

  // Access these only on the loop. They keep their memory between turns.
  Tasks batch_;
  Tasks deferred_;
  Tasks discarded_;

  Mutex mutex_;
  Tasks posted_ GOAKT_GUARDED_BY(mutex_);
  Phase phase_ GOAKT_GUARDED_BY(mutex_);
  State state_ GOAKT_GUARDED_BY(mutex_) = State::idle;
  std::shared_ptr<LoopCore> self_ GOAKT_GUARDED_BY(mutex_);  // set unless it is idle
};

}  // namespace goakt::net::internal

#pragma once

#include "goakt/actor/system_options.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"

#include <atomic>
#include <memory>
#include <thread>
#include <vector>

// The shutdown hooks of applications.
//
// Invariant: they run one at a time, and none begins after one has been abandoned.
namespace goakt::internal {

class System;

// Runs one shutdown hook on a thread of its own, so that a hook that does not return cannot block
// the shutdown. That thread and the thread that waits for it share the ownership of this object.
class HookExecution {
 public:
  HookExecution(std::shared_ptr<ShutdownHook> hook, const System& system);

  // Both run the hook with the retries that it asks for: begin() on a new thread, execute() on the
  // calling one.
  static Status begin(const std::shared_ptr<HookExecution>& run);
  void execute();
  // Returns false if the hook has not ended within `timeout`.
  bool wait(Duration timeout);

  // Prevents further retries.
  void cancel_retries() { no_more_retries_.store(true, std::memory_order_relaxed); }

  // Leaves the thread alone. wait() must not be called afterwards.
  void detach() { thread_.detach(); }

  // The result. Call the two functions below after the hook has ended only.
  Status take_status() { return std::move(status_); }

  // Returns true if the following hooks may run.
  bool allows_next() const { return allows_next_; }

 private:
  // Returns false if the hook has thrown an exception.
  bool attempt();

  const std::shared_ptr<ShutdownHook> hook_;
  ActorSystem& system_;
  const std::shared_ptr<Clock> clock_owner_;
  Clock& clock_;
  std::thread thread_;
  std::atomic<bool> no_more_retries_{false};
  Completion<> done_;
  // Written by the hook's thread before it finishes done_.
  Status status_;
  bool allows_next_ = false;
};

// Runs the application's shutdown hooks when an actor system stops, one ShutdownPhase after the
// other, and collects their errors. Not thread-safe.
class Shutdown {
 public:
  explicit Shutdown(System& system) : system_(system) {}

  // A hook that has not ended by the deadline is abandoned, and those behind it are skipped.
  void run(ShutdownPhase first, ShutdownPhase last, TimePoint deadline);
  // Adds an error to the result.
  void add(Status status);

  Status result() { return std::move(result_); }

 private:
  // Returns false if no further hook may run.
  bool run(const std::shared_ptr<ShutdownHook>& hook, TimePoint deadline);

  System& system_;
  Status result_;
  bool ended_ = false;
};

}  // namespace goakt::internal

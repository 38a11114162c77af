#pragma once

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/async/sending_scope.h"

#include <optional>

namespace goakt::internal {

// Resets the thread-local state of the runtime while a thread runs I/O jobs, and restores it
// afterwards. The jobs then run as they would on an idle worker, and not as part of the actor or
// transaction that the thread was in. They also send messages directly instead of through the
// thread's SubmissionLane. A job may continue on another thread, and its later messages would
// overtake those that are still in the lane.
class JobScope {
 public:
  JobScope() {
    this_thread = {
        .worker = outer_.worker, .has_signal_stack = outer_.has_signal_stack, .avoids_lanes = true};
  }

  JobScope(const JobScope&) = delete;
  JobScope& operator=(const JobScope&) = delete;

  ~JobScope() { this_thread = outer_; }

 private:
  const ThreadState outer_ = this_thread;
};

// A SendingScope for requests to the distributed map: it lets the calling thread run the map's
// event loop and send the request itself. It does so inside a JobScope. For other event loops the
// worker pool provides that scope, but no worker pool serves the map's loop.
class StoreSendingScope {
 public:
  StoreSendingScope() : sending_(std::in_place) {}

  ~StoreSendingScope() {
    const JobScope outside_turn;
    sending_.reset();
  }

 private:
  std::optional<SendingScope> sending_;
};

}  // namespace goakt::internal

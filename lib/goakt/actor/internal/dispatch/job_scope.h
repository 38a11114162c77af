#pragma once

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/async/sending_scope.h"

#include <optional>

namespace goakt::internal {

// Resets the thread-local state while a thread runs I/O jobs, so that they run as on an idle
// worker: outside any actor's turn and output Gate. The jobs also bypass the thread's
// SubmissionLane, because a job may continue on another thread and overtake the messages that are
// still in the lane.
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

// A SendingScope for requests to the cluster's store, which lets the calling thread send them
// itself. It runs the event loop of the distributed map inside a JobScope. A worker pool would
// normally provide that scope, but none serves this loop.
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

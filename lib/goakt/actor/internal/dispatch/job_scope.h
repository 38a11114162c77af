#pragma once

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/async/sending_scope.h"

#include <optional>

namespace goakt::internal {

// Prepares a thread to run I/O jobs as an idle worker does: outside any actor's turn and gate, and
// without a lane, whose messages those of the job's next turn could overtake.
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

// Lets a thread send its own requests to the cluster's store (see SendingScope). No worker pool
// serves the loop of the map, so nothing else would give its turn a JobScope.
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

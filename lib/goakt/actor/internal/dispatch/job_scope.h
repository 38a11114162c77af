#pragma once

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/async/sending_scope.h"

#include <optional>

namespace goakt::internal {

// A guard that a thread holds while it runs I/O jobs. It resets the runtime's thread-local state,
// and the destructor restores that state. A job therefore does not become part of an actor or a
// transaction that the thread was running before.
//
// Within the guard, messages go directly to their mailboxes, and bypass the thread's outgoing queue
// (SubmissionLane). This preserves their order if the job later continues on another thread.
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

// A scope guard for sending a request to the distributed map, the built-in store of the actor
// registry. It lets the calling thread run the map's event loop and send the request itself, which
// saves waking another thread.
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

#pragma once

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/async/sending_scope.h"

#include <optional>

namespace goakt::internal {

// A scope guard that a thread holds while it runs I/O jobs, such as the event loop of a connection.
// The thread may be in the middle of an actor's handler, and the job must not be treated as a part
// of that handler or its transaction. The guard therefore resets the runtime's thread-local state,
// and restores it in the destructor.
//
// Within the scope, messages go directly to their mailboxes, and bypass the thread's outgoing queue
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

// A scope guard for code that begins a request and will then wait for the response, such as a
// lookup in the actor registry or an ask to another node. It wraps a SendingScope: at the end of
// the scope, the calling thread itself may run the event loop that sends the request, which saves
// waking an I/O thread. The caller may be in an actor's handler, so this guard runs the event loop
// inside a JobScope. That keeps the loop's work from being treated as a part of the handler.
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

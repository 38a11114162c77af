#pragma once

#include "goakt/actor/internal/dispatch/wait_estimate.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <cstdint>
#include <map>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::internal {

class System;

// Refuses the asks from outside this process that would time out in a queue: in the mailbox of
// their receiver, or in the queue of the threads that run it. Otherwise an overloaded node would
// begin each call just before its deadline, and answer hardly any in time.
//
// A queue refuses nothing until a call would wait there for longer than its timeout, so a burst
// that can be worked off passes. From then on, it is kept well below the timeout. Each mailbox is
// judged on its own, and an actor takes only one place in the queue of its threads, so a slow actor
// causes no refusals for others.
//
// The guard reads the counters of the queues when calls arrive, at most once a millisecond unless
// it is refusing some. Actors and tells bear none of the cost. Thread-safe.
class CallGuard {
 public:
  explicit CallGuard(System& system) : system_(system) {}

  // `timeout` is the time that is left to the ask. Error: mailbox_full.
  Status admit(RefView to, const Message& ask, Duration timeout, TimePoint now) {
    if (now < next_check_.load(std::memory_order_relaxed)) return {};
    return check(to, ask, timeout, now);
  }

  // Returns the actors whose mailboxes have refused calls in the last ten seconds, and an empty
  // handle for each pool of threads that has.
  std::vector<Pid> recent_refusals() const;

 private:
  // One queue that a call has to pass.
  struct Queue {
    WaitEstimate& estimate;
    std::uint64_t length;
  };

  Status check(RefView to, const Message& ask, Duration timeout, TimePoint now);
  Queue observe_threads(const Pid& receiver, TimePoint now) GOAKT_REQUIRES(mutex_);
  Status check_mailbox(const Pid& receiver, const Queue& threads, Duration timeout, TimePoint now)
      GOAKT_REQUIRES(mutex_);
  Status refuse(WaitEstimate& queue, std::string_view bottleneck, Duration timeout, TimePoint now)
      GOAKT_REQUIRES(mutex_);
  void forget_quiet_mailboxes(TimePoint now) GOAKT_REQUIRES(mutex_);

  System& system_;
  std::atomic<TimePoint> next_check_{TimePoint::min()};
  std::atomic<TimePoint> checks_all_until_{TimePoint::min()};
  mutable Mutex mutex_;
  TimePoint next_sweep_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  // By the address of the pool.
  std::map<const void*, WaitEstimate> pools_ GOAKT_GUARDED_BY(mutex_);
  // Of the actors at which a call has recently found other messages.
  std::unordered_map<Pid, WaitEstimate> mailboxes_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal

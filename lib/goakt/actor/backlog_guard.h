#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/reservation.h"
#include "goakt/base/result.h"

#include <atomic>
#include <cstdint>
#include <memory>

namespace goakt::internal {

class System;
struct Cell;

// Keeps the queues that have no capacity from filling the memory: unbounded mailboxes, stashes, and
// the messages that wait for activations. A queue may take as much memory as is still free
// (Evictor::backlog_allowance). Like the dynamic threshold of a switch's shared buffer, this stops
// the longest queues first, and leaves room for all others.
//
// Counting bytes would slow down every message. So the size of a queue is estimated as its length
// times the size of the new message, and senders check only a sample of their messages until the
// guard has refused one. Thread-safe.
class alignas(64) BacklogGuard {
 public:
  explicit BacklogGuard(System& system);

  // Returns true if senders must check every message.
  bool is_strict() const { return is_strict_.load(std::memory_order_relaxed); }

  // Returns false if the mailbox must not take the message now. Also determines when the calling
  // thread checks again.
  bool admits(const Cell& receiver, const Envelope& message);
  // Returns false if a queue that has `length` messages must not take this one.
  bool admits(std::uint64_t length, const Envelope& message);

  // The error for a message that is not admitted.
  static Error refusal();

  // Prepares `place` to wait for the next measurement of the memory.
  void prepare_wait(Reservation& place, const Pid& receiver) const;
  // Call it after each measurement. Lets the waiting senders try again.
  void on_measured(bool is_exhausted);

 private:
  bool fits(std::uint64_t bytes, std::uint64_t allowance);

  System& system_;
  // It has no places, so its senders wait until all of them are woken.
  const std::shared_ptr<Admission> waiting_;
  std::atomic<bool> is_strict_{false};
  std::atomic<std::int64_t> last_refusal_ms_{0};  // as System::now_ms
};

}  // namespace goakt::internal

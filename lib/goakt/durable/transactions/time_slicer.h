#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/activation.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

namespace goakt::internal {

// Divides the processing time of a durable grain between its mailbox and its due messages, which
// are the durable messages and reminders that it has fetched from the database. The grain cycles
// through three phases:
//
//   mailbox   handles the mailbox until it is empty, or for kMailboxSlice
//   replies   waits until the work so far is committed, and handles only the mailbox meanwhile
//   due       handles due messages for kDueSlice, and at least one of them
//
// The phase `replies` keeps slow due messages from delaying the replies to asks. A reply is sent
// only after its commit, which can take several round trips to the database, and the grain cannot
// process a response of the database while a handler is running. If it handled due messages
// meanwhile, each of those round trips could wait for another slow handler.
class TimeSlicer {
 public:
  static constexpr auto kMailboxSlice = std::chrono::milliseconds(100);
  static constexpr auto kDueSlice = std::chrono::milliseconds(10);

  // The actor has taken a message from its mailbox.
  void on_mail() { has_had_mail_ = true; }

  // Returns true if the actor should take the due message that it has.
  bool is_due_message_next(const storage::Activation& activation, bool has_mail, TimePoint now) {
    if (has_used_due_slice(now)) enter(Phase::mailbox, now + kMailboxSlice);
    if (phase_ == Phase::mailbox && (!has_mail || now >= slice_end_)) {
      phase_ = Phase::replies;
      awaited_ = std::exchange(has_had_mail_, false) ? activation.last_step() : 0;
    }
    if (phase_ == Phase::replies && activation.confirmed() >= awaited_ && now >= rest_end_)
      enter(Phase::due, now + kDueSlice);
    return phase_ == Phase::due;
  }

  bool has_used_due_slice(TimePoint now) const { return phase_ == Phase::due && now >= slice_end_; }

  // A handler gives up its thread.
  void on_wait() { has_waited_ = true; }

  // Returns for how long due messages have occupied a thread, if they have used their slice so.
  std::optional<Duration> busy_slice(TimePoint now) const {
    if (has_waited_ || !has_used_due_slice(now)) return std::nullopt;
    return now - slice_end_ + kDueSlice;
  }

  // The second phase lasts at least until then, so that other actors get the workers.
  void rest_until(TimePoint time) { rest_end_ = time; }

 private:
  enum class Phase : std::uint8_t { mailbox, replies, due };

  void enter(Phase phase, TimePoint end) {
    phase_ = phase;
    slice_end_ = end;
    has_waited_ = false;
  }

  Phase phase_ = Phase::due;
  bool has_had_mail_ = false;
  bool has_waited_ = false;  // in this slice
  TimePoint rest_end_ = TimePoint::min();
  TimePoint slice_end_ = TimePoint::min();
  storage::Activation::Step awaited_ = 0;
};

}  // namespace goakt::internal

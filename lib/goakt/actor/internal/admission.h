#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/cell/spin.h"
#include "goakt/actor/mailbox.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/reservation.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <list>
#include <memory>

// Bounded mailboxes.
//
// Invariant: `room` is the capacity less the places that are taken. It is negative only for
// messages that were accepted earlier, such as those of a stash, and no sender gets a place then.
namespace goakt::internal {

// Enforces the capacity of a bounded mailbox by counting its free places, each of which holds one
// message. A sender takes a place before it adds a message. The thread that runs the actor frees
// the place when it removes the message. Stashed messages and the runtime's PostStart message
// occupy no place.
//
// The actor and its senders share the ownership of this object, because a sender that waits for a
// free place may outlive the actor.
struct Admission {
  Admission(std::size_t places, Overflow policy)
      : capacity(static_cast<std::int64_t>(places)), overflow(policy), room(capacity) {}

  const std::int64_t capacity;
  const Overflow overflow;
  // Free places; negative while the capacity is exceeded.
  std::atomic<std::int64_t> room;
  std::atomic<bool> closed{false};
  // Set whenever `waiting` is not empty. seq_cst pairs with `room`: either the thread that frees a
  // place sees this flag, or the sender that sets it sees the place.
  std::atomic<bool> has_waiting{false};
  // Places of messages taken out that the runner has not freed yet. It frees several at once,
  // because senders on other CPUs use the same word; before the actor becomes idle it frees all.
  // Runner only.
  std::int64_t owed = 0;
  const std::int64_t max_owed = shares_queue() ? 1 : std::clamp<std::int64_t>(capacity / 8, 1, 64);
  // Guards the actor's queue if its policy is Overflow::drop_old: then senders add to the queue
  // themselves, because they have to drop its head. Also guards the next three members.
  SpinLock queue_lock;
  // The senders that wait for a place, oldest first. Only Overflow::block has any.
  std::list<Reservation*> waiting;

  struct Grant {
    Reservation* sender;
    TimePoint expiry;
  };

  // The reserved places that expire, oldest first. A sender may be suspended or busy for any time,
  // and must not block the others.
  std::list<Grant> grants;
  bool has_expiry_timer = false;

  // Reserves the free places for waiting senders, and wakes those. Thread-safe.
  void grant_places();
  // Wakes all waiting senders without a place, so that they see the actor's state. Thread-safe.
  void wake_all();
  // Frees the places whose grants have expired. Runs on the timer thread.
  static void expire_grants(System& system, const std::shared_ptr<Admission>& mailbox);

  // Number of occupied places. During a turn it may include some that are owed. Thread-safe.
  std::uint64_t taken() const {
    const std::int64_t used = capacity - room.load(std::memory_order_relaxed);
    return used < 0 ? 0 : static_cast<std::uint64_t>(used);
  }

  bool shares_queue() const { return overflow == Overflow::drop_old; }

  // seq_cst pairs with the inbox's idle state: either a sender finds the actor idle and schedules
  // it, or the runner that makes it idle sees the message here.
  bool has_queued() const { return room.load(std::memory_order_seq_cst) < capacity; }
};

// Returns false if the mailbox has no room. It may exceed its capacity by `excess` messages.
inline bool take_place(Admission& admission, std::int64_t excess = 0) {
  std::int64_t room = admission.room.load(std::memory_order_relaxed);
  while (room > -excess)
    if (admission.room.compare_exchange_weak(room, room - 1, std::memory_order_acq_rel,
                                             std::memory_order_relaxed))
      return true;
  return false;
}

// Takes a place for a message in a bounded mailbox, or applies its overflow policy. If `accepted`
// is set, the caller must push the message; otherwise it has been consumed. After an error the
// message stays the caller's: mailbox_full, dead. Thread-safe; may block (Overflow::block).
Status reserve_room(Cell& cell, std::uint32_t generation, Envelope* message, bool& accepted);
// Takes a place for a message whose sender can no longer wait for one. The mailbox may exceed its
// capacity by kMaxHeldMessages. Returns false beyond that.
bool take_place_for_held(Admission& admission);
void free_places(Admission& admission, std::int64_t places);
// Lets no message in any more and wakes blocked senders. Call when the actor stops.
void close_admission(Cell& cell);
// Both append a message to the mailbox, for the thread that runs the actor's turn. If a bounded
// mailbox is full, the first one makes a dead letter; the second one adds the message nevertheless.
void return_to_mailbox(Cell& cell, Envelope* message);
void add_to_mailbox(Cell& cell, Envelope* message);

}  // namespace goakt::internal

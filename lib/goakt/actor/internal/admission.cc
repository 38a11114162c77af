#include "goakt/actor/internal/admission.h"

#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/limits.h"
#include "goakt/base/thread_role.h"

// Bounded mailboxes and their overflow policies.

namespace goakt::internal {

namespace {

// Returns false if the mailbox has no room. It may exceed its capacity by `excess` messages.
bool take_place(Admission& admission, std::int64_t excess = 0) {
  std::int64_t room = admission.room.load(std::memory_order_relaxed);
  while (room > -excess)
    if (admission.room.compare_exchange_weak(room, room - 1, std::memory_order_acq_rel,
                                             std::memory_order_relaxed))
      return true;
  return false;
}

// Overflow::drop_old: adds a message to the shared queue; if that is full, drops its oldest one.
Status replace_oldest(Cell& cell, CellExtension& x, std::uint32_t generation, Envelope* message) {
  Admission& admission = *x.admission;
  Envelope* dropped = nullptr;
  {
    SpinLockGuard lock(admission.queue_lock);
    if (admission.closed.load(std::memory_order_relaxed) || !cell.is(generation)) {
      message = nullptr;
    } else {
      const bool has_place = take_place(admission);
      if (!has_place) dropped = x.queue->pop();
      if (dropped == nullptr) cell.local_count.fetch_add(1, std::memory_order_relaxed);
      // Messages that were stashed before a restart may have taken all places.
      if (!has_place && dropped == nullptr) admission.room.fetch_sub(1, std::memory_order_acq_rel);
      x.queue->push(message);
    }
  }
  if (message == nullptr) {
    return fail(ErrorCode::dead);
  }
  if (dropped != nullptr) dead_letter(cell, dropped, error_text(ErrorCode::mailbox_full));
  if (cell.inbox.try_activate(generation)) cell.system->dispatcher.schedule(cell);
  return {};
}

// Blocks until there is a place. Returns false if the actor has stopped, or if it will never free a
// place (seeded systems). For threads outside the runtime only.
bool wait_for_place(Cell& cell, const std::shared_ptr<Admission>& admission) {
  Dispatcher& dispatcher = cell.system->dispatcher;
  for (;;) {
    // Before `closed`, whose change is followed by one of the room.
    const std::int64_t room = admission->room.load(std::memory_order_acquire);
    if (admission->closed.load(std::memory_order_acquire)) return false;
    if (take_place(*admission)) return true;
    if (dispatcher.seeded()) {
      if (!dispatcher.run_one()) return false;
    } else if (room <= 0) {
      admission->room.wait(room, std::memory_order_acquire);
    }
  }
}

// With Overflow::drop_old, a notice waits in the actor's private list, where no sender can drop it.
void keep_notice(Cell& cell, Envelope* notice) {
  if (!cell.has(kSharedQueue)) return add_to_mailbox(cell, notice);
  extension_or_null(cell)->admission->room.fetch_sub(1, std::memory_order_acq_rel);
  cell.local_count.fetch_add(1, std::memory_order_relaxed);
  notice->next = nullptr;
  (cell.local_head == nullptr ? cell.local_head : cell.local_tail->next) = notice;
  cell.local_tail = notice;
}

}  // namespace

Status reserve_room(Cell& cell, std::uint32_t generation, Envelope* message, bool& accepted) {
  CellExtension& x = *cell.extension.load(std::memory_order_acquire);
  const std::shared_ptr<Admission> admission = x.admission;
  accepted = false;
  if (admission->shares_queue()) return replace_oldest(cell, x, generation, message);
  if (take_place(*admission)) {
    accepted = true;
    return {};
  }
  switch (admission->overflow) {
    case Overflow::drop_new:
      dead_letter(cell, message, error_text(ErrorCode::mailbox_full));
      return {};
    case Overflow::block:
      if (this_thread.worker == nullptr && this_thread.running == nullptr &&
          thread_role == ThreadRole::application) {
        // Messages that this thread has sent to other actors may be what makes room here.
        cell.system->dispatcher.normal().flush_lane();
        if (wait_for_place(cell, admission)) {
          accepted = true;
          return {};
        }
        if (admission->closed.load(std::memory_order_acquire)) return fail(ErrorCode::dead);
      }
      break;
    case Overflow::fail:
    case Overflow::drop_old:
      break;
  }
  return fail(ErrorCode::mailbox_full);
}

bool take_place_for_held(Admission& admission) {
  return !at_limit(Limit::held_messages, !take_place(admission, std::int64_t{kMaxHeldMessages}));
}

void free_places(Admission& admission, std::int64_t places) {
  admission.room.fetch_add(places, std::memory_order_acq_rel);
  if (admission.overflow == Overflow::block) admission.room.notify_all();
}

void close_admission(Cell& cell) {
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr || x->admission == nullptr) return;
  Admission& admission = *x->admission;
  {
    SpinLockGuard lock(admission.queue_lock);
    admission.closed.store(true, std::memory_order_release);
  }
  // Wakes blocked senders, which check `closed` first.
  if (admission.overflow == Overflow::block) free_places(admission, admission.capacity);
}

void return_to_mailbox(Cell& cell, Envelope* message) {
  if (message->type->is_control) return keep_notice(cell, message);
  if (cell.has(kAdmission)) {
    Admission& admission = *extension_or_null(cell)->admission;
    if (!admission.shares_queue()) {
      if (!take_place(admission))
        return dead_letter(cell, message, error_text(ErrorCode::mailbox_full));
      free_places(admission, 1);  // add_to_mailbox() takes it again
    }
  }
  add_to_mailbox(cell, message);
}

void add_to_mailbox(Cell& cell, Envelope* message) {
  const std::uint32_t generation = cell.generation.load(std::memory_order_relaxed);
  message->next = nullptr;
  if (cell.has(kAdmission)) {
    CellExtension& x = *extension_or_null(cell);
    if (x.admission->shares_queue()) {
      if (!replace_oldest(cell, x, generation, message)) delete_envelope(message);
      return;
    }
    x.admission->room.fetch_sub(1, std::memory_order_acq_rel);
  }
  // Through the inbox, so that it follows the messages that have arrived.
  static_cast<void>(cell.inbox.push(message, message, 1, generation));
}

}  // namespace goakt::internal

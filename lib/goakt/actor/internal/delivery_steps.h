#pragma once

#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/result.h"

#include <cstdint>

// What tell and ask have in common: the steps that every message takes. Inline, because they are
// the hot path of delivery.cc and ask.cc. They take ownership of the message unless they fail.

namespace goakt::internal {

// Pushes a message into the inbox of an actor that may be busy, and schedules the actor if it was
// idle. Error: dead.
inline Status push_to_inbox(Cell& cell, std::uint32_t generation, Envelope* message) {
  switch (cell.inbox.push(message, message, 1, generation)) {
    case Inbox::Push::activated:
      cell.system->dispatcher.schedule(cell);
      return {};
    case Inbox::Push::queued:
      return {};
    case Inbox::Push::closed:
      break;
  }
  return fail(ErrorCode::dead);
}

// Returns false if the backlog of a local actor takes too much memory. Call it once per message.
[[gnu::always_inline]] inline bool has_memory_for(const Cell& cell, const Envelope& message) {
  BacklogGuard& guard = cell.system->backlogs;
  return GOAKT_LIKELY(--this_thread.until_backlog_check > 0 && !guard.is_strict()) ||
         guard.admits(cell, message);
}

// As enqueue(), after has_memory_for().
inline Status enqueue_admitted(Cell& cell, std::uint32_t generation, Envelope* message) {
  if (GOAKT_UNLIKELY(cell.has(kAdmission))) {
    bool accepted;
    GOAKT_CHECK(reserve_room(cell, generation, message, accepted));
    if (!accepted) return {};  // the overflow policy made it a dead letter
  }
  return push_to_inbox(cell, generation, message);
}

// Delivers a message to an actor that accepts messages: takes a place in a bounded mailbox first.
inline Status enqueue(Cell& cell, std::uint32_t generation, Envelope* message) {
  if (GOAKT_UNLIKELY(!has_memory_for(cell, *message))) return unexpected(BacklogGuard::refusal());
  return enqueue_admitted(cell, generation, message);
}

// If the actor is idle, schedules it with this message, which bypasses the inbox.
[[gnu::always_inline]] inline bool enqueue_if_idle(Cell& cell, std::uint32_t generation,
                                                   Envelope* message) {
  if (!cell.inbox.seems_idle() || !cell.inbox.try_activate(generation)) return false;
  enqueue_received(cell, message);
  cell.system->dispatcher.schedule(cell);
  return true;
}

// Claims an idle actor for the calling thread, which must then call run_borrowed_turn().
inline bool claim_idle(Cell& cell, std::uint32_t generation) {
  return cell.has(kInlineAsk) && this_thread.worker == nullptr && this_thread.running == nullptr &&
         !cell.has(kAdmission) && cell.inbox.try_activate(generation);
}

}  // namespace goakt::internal

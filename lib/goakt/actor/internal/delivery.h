#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/reservation.h"
#include "goakt/base/result.h"
#include "goakt/base/thread_role.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace goakt {
class ActorSystem;
}  // namespace goakt

// How a message gets into the mailbox of its target. Thread-safe. The origin of the message must be
// set (origin.h).
//
// Invariants:
// - The messages of one sender enter the mailbox of one receiver in the order in which they were
//   sent.
// - Only a thread outside the runtime ever blocks for room in a mailbox.
namespace goakt::internal {

class System;

// Puts a message into the target's mailbox, or sends it to the target's node. Takes ownership.
// Errors: those of Pid::tell.
Status deliver(const Pid& to, Envelope* message);

// As deliver(), for senders that must not block: returns false if the target has a full mailbox
// that blocks its senders, or a backlog that takes too much memory (backlog_guard.h). The message
// is then unchanged, and `place` can wait for room.
Result<bool> deliver_if_room(const Pid& to, Message& message, Reservation& place);

// As deliver(), but a message that the target does not accept becomes a dead letter, and an ask
// gets the error. `system` is that of the sender, whose handle `to` may be empty.
void deliver_or_dead_letter(System& system, const Pid& to, Envelope* message);

// The same for a message that this node has accepted earlier and held back. Never waits: a full
// mailbox that blocks its senders takes the message beyond its capacity, within a limit.
void deliver_held(System& system, const Pid& to, Message message);

// Finds the user actor of that name on any node of the cluster. Errors: those of
// ActorSystem::actor_of.
Result<Pid> find_by_name(const System& system, std::string_view name, NameUse use);

// As deliver_if_room(), with the dead letters of deliver_or_dead_letter(). The target may be
// starting.
bool deliver_if_room_or_dead_letter(System& system, const Pid& to, Message& message,
                                    Reservation& place);

// Keeps the handle of a remote actor valid while the result exists. Returns null for other handles.
std::shared_ptr<const void> pin(const Pid& actor);

// Returns its argument. Every handle that may be remote passes it on its way to the application,
// which can keep a copy for any time. The handle then lasts as long as its actor (HandleTable).
// Error: overloaded.
Result<Pid> keep_handle(const Pid& actor);

inline bool is_starting(const Pid& actor) {
  const Cell* cell = PidAccess::cell(actor);
  return cell != nullptr && (cell->flags.load(std::memory_order_acquire) & kStarting) != 0 &&
         cell->is(PidAccess::generation(actor));
}

// Puts a message into the mailbox of an actor that is starting. If the start fails, it becomes a
// dead letter. Errors: dead, mailbox_full.
Status deliver_early(const Pid& to, Message& message);

// As deliver() for a handle that is not empty, with a choice of what becomes of a refused message.
Status deliver(const Pid& to, Envelope* message, Refused then);

// If `to` is a grain that has refused a message because it is ending, sends the message to its next
// activation and returns true. Takes ownership in that case only.
bool follow_grain(const Pid& to, Envelope* message, const Error& refusal);

// -- Addresses in any form. No function waits for a lookup or an activation.

// Returns a handle whose messages follow those that were sent to the address. That of a grain is
// empty unless it is active on this node. Errors: those of find_by_name().
Result<Pid> current_receiver(System& system, RefView to);
// Returns the receiver of a dead letter.
std::string path_of(const System& system, RefView to);

// As the functions for handles. A message that a grain refuses becomes a dead letter in any case,
// and its ask fails.
Status deliver(System& system, RefView to, Envelope* message);
Result<bool> deliver_if_room(System& system, RefView to, Message& message, Reservation& place);
void deliver_or_dead_letter(System& system, RefView to, Envelope* message);

// Why a local actor does not accept messages: dead, suspended or system_shutting_down.
ErrorCode refusal_of(const Cell& cell, std::uint32_t generation);

// A scope guard that keeps the calling thread from blocking on full mailboxes. While the guard
// exists, sending to a full mailbox fails instead of waiting.
class NonBlockingScope : RoleScope {
 public:
  NonBlockingScope() : RoleScope(ThreadRole::shared) {}
};

}  // namespace goakt::internal

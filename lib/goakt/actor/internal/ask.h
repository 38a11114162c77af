#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"
#include "goakt/base/error.h"
#include "goakt/base/grain_id.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

// The asks of threads that block until the reply, the detection of ask cycles, and the check of
// asks that come from the API for applications.
//
// Invariant: an actor that waits for a reply, and holds back its messages meanwhile, names the
// actor that it waits for in CellExtension::awaits.
namespace goakt::internal {

struct CellExtension;
struct ReplySlot;
class System;

// As ask(), for a grain that is not active on this node.
Result<Message> ask_inactive_grain(System& system, const GrainId& id, Message message,
                                   std::chrono::nanoseconds timeout,
                                   const std::stop_token* canceled = nullptr);

// Makes an ask of the message, without sending it, for a thread that will wait on the slot.
// Errors: invalid_timeout, too_many_asks(), and invalid_argument in a durable actor.
Result<ReplySlot*> open_blocking_ask(System& system, Envelope& message,
                                     std::chrono::nanoseconds timeout);

// Records the dead letter of an ask that had no reply in time, and returns its error.
Error report_ask_timeout(System& system, RefView to, std::string_view type,
                         std::chrono::nanoseconds timeout);

// Records which actor or grain a blocked actor is waiting for in an ask. Deadlock detection follows
// these records from actor to actor, and looks for a cycle. Both fields are null if the actor is
// waiting for something other than an ask.
struct Awaited {
  const Cell* actor = nullptr;
  // A grain that was not active on this node. It is looked up when a cycle is searched for.
  std::shared_ptr<const GrainId> grain = {};
};

// Lets closes_ask_cycle() know what the actor waits for, while the ask of that origin is open.
void publish_awaited(CellExtension& x, const Awaited& awaited, std::uint64_t origin);

// Returns true if `self` would wait for itself by waiting for `target`, directly or through other
// actors that wait. `names` then describes the cycle: "a -> b -> a". Thread-safe.
bool closes_ask_cycle(const Cell& self, const Cell* target, std::string& names);

// Checks the access and the key of a message whose first node could not, in the turn of its
// receiver. Returns true if it is refused: an ask has then failed, and a tell is a dead letter.
bool drop_if_refused(Cell& cell, Envelope* envelope);

}  // namespace goakt::internal

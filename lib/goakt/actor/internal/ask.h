#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/pid.h"
#include "goakt/base/error.h"
#include "goakt/base/grain_id.h"

#include <chrono>
#include <string>
#include <string_view>

// The asks of threads that block until the reply, and the detection of ask cycles.
//
// Invariant: an actor that waits for a reply, and holds back its messages meanwhile, names the
// actor that it waits for in CellExtension::awaits.
namespace goakt::internal {

struct ReplySlot;
class System;

// As ask(), for a grain that is not active on this node.
Result<Message> ask_inactive_grain(System& system, const GrainId& id, Message message,
                                   std::chrono::nanoseconds timeout,
                                   const std::stop_token* canceled = nullptr);

// Waits for the reply on a thread that asks. A seeded system runs meanwhile, and `timeout` counts
// on its clock. Returns false after the timeout; the slot then takes no reply any more.
bool await_reply(System& system, ReplySlot& slot, std::chrono::nanoseconds timeout);

// The error of an ask whose target did not reply in time. Its hint describes the target's state.
Error ask_timeout_error(const Pid& to, std::string_view type, std::chrono::nanoseconds timeout);

// Returns true if `self` would wait for itself by waiting for `target`, directly or through other
// actors that wait. `names` then describes the cycle: "a -> b -> a". Thread-safe.
bool closes_ask_cycle(const Cell& self, const Cell* target, std::string& names);

}  // namespace goakt::internal

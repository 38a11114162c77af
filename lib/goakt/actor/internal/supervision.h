#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/base/error.h"
#include "goakt/message/envelope.h"

namespace goakt::internal {

// Handles the failure of an actor in its own turn: suspends the actor and reports to its parent,
// which applies the supervisor's directive in a turn of its own. `message` is what the actor was
// handling, or null; an escalated failure carries a copy of it.
void actor_failed(Cell& cell, Error error, const Envelope* message);

}  // namespace goakt::internal

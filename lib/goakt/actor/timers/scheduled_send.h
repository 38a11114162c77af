#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/ref.h"

#include <set>
#include <string>

namespace goakt {

class ActorSystem;

// Sends the message of a schedule that is kept outside the system. As for the system's own
// schedules, a timer sends it, so the caller never blocks, and a failure results in a dead letter.
// Thread-safe.
void send_scheduled(const ActorSystem& system, Ref to, Message message);

// Returns the references of the schedules that would move with their actors. Thread-safe.
std::set<std::string> movable_schedules(const ActorSystem& system);

}  // namespace goakt

#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/ref.h"

namespace goakt {

class ActorSystem;

// Sends the message of a schedule that is kept outside the system. As for the system's own
// schedules, a timer sends it, so the caller never blocks, and a failure results in a dead letter.
// Thread-safe.
void send_scheduled(const ActorSystem& system, Ref to, Message message);

}  // namespace goakt

#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/base/result.h"

namespace goakt {
class ActorSystem;
}

namespace goakt::internal {

// Sends a copy of a dead letter's message to the actor that now has the receiver's address, or to
// its grain. After an error, the caller keeps the letter. Errors: invalid_message, actor_not_found,
// grain_not_registered, and those of a tell.
Status send_again(const ActorSystem& system, const Deadletter& letter);

}  // namespace goakt::internal

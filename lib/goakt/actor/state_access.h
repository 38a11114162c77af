#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/export.h"

#include <string_view>

// What the node, its tools and the test kit need of durable actors. All functions are thread-safe,
// and none blocks.
namespace goakt {

class ActorSystem;

namespace state {
class Client;
}

// Returns null if the system has no engine.
GOAKT_API state::Client* state_client(const ActorSystem& system);

// Makes the actor with the id KIND/NAME fetch its due messages. Returns false if no durable actor
// of that name runs on this node.
GOAKT_API bool wake_durable(const ActorSystem& system, std::string_view id);

// Restarts a durable actor without waiting for its open commits. Returns false if it is not a
// running durable actor.
GOAKT_API bool discard_activation(const Pid& actor);

}  // namespace goakt

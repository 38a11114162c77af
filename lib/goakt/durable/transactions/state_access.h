#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <optional>
#include <string>
#include <string_view>

// What the node, its tools and the test kit need of durable actors. All functions are thread-safe,
// and none blocks.
namespace goakt {

class ActorSystem;

namespace storage {
class Client;
}

// Returns null if the system has no engine.
GOAKT_INTERNAL_API storage::Client* state_client(const ActorSystem& system);

// Makes the grain with the id KIND/NAME fetch its due messages, and activates it if necessary.
GOAKT_INTERNAL_API void wake_durable(ActorSystem& system, std::string_view id);

// Describes a durable grain that could not be activated because no member can read its stored
// state.
struct UnreadableState {
  std::string id;      // KIND/NAME
  std::string reason;  // begins with the id
};

// Returns the last such grain of this node within `period`.
GOAKT_INTERNAL_API std::optional<UnreadableState> recent_unreadable_state(const ActorSystem& system,
                                                                          Duration period);

// Restarts a durable actor without waiting for its open commits. Returns false if it is not a
// running durable actor.
GOAKT_INTERNAL_API bool discard_activation(const Pid& actor);

}  // namespace goakt

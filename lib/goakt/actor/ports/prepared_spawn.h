#pragma once

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/export.h"

namespace goakt {

// Everything that is needed to spawn an actor of a registered kind: an ActorSpec, which holds the
// actor's C++ object and its message handlers, and the spawn options.
struct PreparedSpawn {
  internal::ActorSpec spec;
  SpawnOptions options;
};

// Applies the options of a spawn request to the spec and the default options of a kind.
GOAKT_INTERNAL_API PreparedSpawn prepare_spawn(internal::ActorSpec spec, SpawnOptions defaults,
                                               const SpawnOnOptions& requested);

// Spawns a child on behalf of a request. The code of its parent does not know of it, so the runtime
// spawns it again when the tree moves (move.h). Errors: as ReceiveContext::spawn.
GOAKT_INTERNAL_API Result<Pid> spawn_child_from_outside(const Pid& parent, std::string_view name,
                                                        PreparedSpawn spawn);

}  // namespace goakt

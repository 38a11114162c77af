#pragma once

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/export.h"

#include <string>
#include <vector>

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

// Spawns the top-level actor names[i] from spawns[i], and returns a result for each. The actors
// start independently of each other.
GOAKT_INTERNAL_API std::vector<Result<Pid>> spawn_prepared(ActorSystem& system,
                                                           const std::vector<std::string>& names,
                                                           std::vector<PreparedSpawn> spawns);

// Spawns a child on behalf of a request. The code of its parent does not know of it, so the runtime
// spawns it again when the tree moves (move.h). Errors: as ReceiveContext::spawn.
GOAKT_INTERNAL_API Result<Pid> spawn_child_from_outside(const Pid& parent, std::string_view name,
                                                        PreparedSpawn spawn);

}  // namespace goakt

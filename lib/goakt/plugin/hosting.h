#pragma once

#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/system.h"
#include "goakt/base/result.h"
#include "goakt/plugin/kinds.h"

#include <string>
#include <string_view>

// Connects an actor system to the kinds of its node, which may be that of a TestCluster.
namespace goakt::plugin {

// Makes the dependency types and the names of kinds known to a system that has not started.
GOAKT_INTERNAL_API void register_types(ActorSystem& system, const Kinds& kinds);
// Also registers the activities that grains may start. Requires a running system. Errors: those of
// ActorSystem::register_grain.
[[nodiscard]] GOAKT_INTERNAL_API Status register_grains(ActorSystem& system, const Kinds& kinds);

// Error: type_not_registered, with the nearest kind.
[[nodiscard]] Result<const Kind*> find_kind(const Kinds& kinds, const std::string& name);
// Prepares the spawn of an actor whose name must be free. Errors: those of find_kind(),
// instance_not_an_actor.
[[nodiscard]] Result<PreparedSpawn> prepare_actor(const Kinds& kinds, const std::string& kind,
                                                  const SpawnOnOptions& options);
// See remote::ServiceOptions::make_actor.
[[nodiscard]] Result<internal::ActorSpec> make_actor(const Kinds& kinds, std::string_view name,
                                                     SpawnOptions& defaults);

}  // namespace goakt::plugin

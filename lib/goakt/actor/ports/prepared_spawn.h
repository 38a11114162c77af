#pragma once

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/export.h"

namespace goakt {

// The arguments of internal::spawn_recipe for an actor that is spawned by the name of its kind.
struct PreparedSpawn {
  internal::ActorRecipe recipe;
  SpawnOptions options;
};

// Applies the options of a spawn request to the recipe and the default options of a kind.
GOAKT_INTERNAL_API PreparedSpawn prepare_spawn(internal::ActorRecipe recipe, SpawnOptions defaults,
                                               const SpawnOnOptions& requested);

}  // namespace goakt

#pragma once

#include "goakt/actor/grains/grain_access.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/choose_node.h"

#include <optional>
#include <string>
#include <string_view>

// Translates the options of a kind of grain into the terms of choose_node().

namespace goakt::cluster {

// Reads the target of a pin or a schedule, which may omit "grain/". Returns nothing for an actor.
GOAKT_INTERNAL_API std::optional<GrainId> grain_of_target(std::string_view target);

// Describes a grain as far as this node knows its kind.
GOAKT_INTERNAL_API PlacedActor placed_grain(const GrainId& id, const GrainAccess& grains);

// Returns the strategy of the policy, or else that of the kind; `local` if this node lacks the
// kind.
GOAKT_INTERNAL_API Strategy strategy_of_grains(const std::string& kind, const GrainAccess& grains,
                                               const PlacementRules& rules);

}  // namespace goakt::cluster

#pragma once

#include "goakt/actor/grains/grain_access.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/choose_node.h"

#include <string>

// Translates the options of a kind of grain into the terms of choose_node().

namespace goakt::cluster {

// Describes a grain as far as this node knows its kind.
GOAKT_INTERNAL_API PlacedActor placed_grain(const GrainId& id, const GrainAccess& grains);

// Returns the strategy of the policy, or else that of the kind; `local` if this node lacks the
// kind.
GOAKT_INTERNAL_API Strategy strategy_of_grains(const std::string& kind, const GrainAccess& grains,
                                               const PlacementRules& rules);

}  // namespace goakt::cluster

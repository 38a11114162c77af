#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"

namespace goakt::node {

// The options of a node's actor system, from the keys system.* and state.*, without an engine.
// Error: invalid_argument for an eviction limit or percentage that is out of range.
[[nodiscard]] Result<SystemOptions> system_options(const config::Settings& settings);

// Applies those keys system.* that can change while the actor system runs.
void tune_system(ActorSystem& system, const config::Settings& settings);

}  // namespace goakt::node

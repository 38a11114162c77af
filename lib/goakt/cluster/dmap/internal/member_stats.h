#pragma once

#include "goakt/cluster/dmap/internal/core.h"

#include <string>

namespace goakt::dmap::internal {

// Returns the reply to `stats`: JSON with the keys that Olric writes.
std::string member_stats(const Core& core);

}  // namespace goakt::dmap::internal

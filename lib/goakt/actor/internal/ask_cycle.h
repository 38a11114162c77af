#pragma once

#include "goakt/actor/internal/cell/cell.h"

#include <string>

namespace goakt::internal {

// Returns true if `self` would wait for itself by waiting for `target`, directly or through other
// actors that wait. `names` then describes the cycle: "a -> b -> a". Thread-safe.
bool closes_ask_cycle(const Cell& self, const Cell* target, std::string& names);

}  // namespace goakt::internal

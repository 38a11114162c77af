#pragma once

#include "goakt/base/formats/json.h"

#include <string>
#include <vector>

// The lines that say what a drain, a move, a rebalance or an evacuation loses: one for each kind.

namespace goaktctl {

// "would lose the state of 1 actor: cart (it saves no snapshot)"
std::vector<std::string> planned_loss_lines(const goakt::Json& plan);

// "lost the state of 1 actor: cart (it saves no snapshot)"
std::vector<std::string> loss_lines(const goakt::Json& operation);

}  // namespace goaktctl

#pragma once

#include "goakt/base/formats/json.h"

#include <string_view>
#include <vector>

namespace goaktctl {

using goakt::Json;

// Parses the Prometheus text format (0.0.4). Returns an object for each sample, with the members
// name, labels, labelText, value, type and help. Malformed lines are ignored.
std::vector<Json> read_metrics(std::string_view text);

}  // namespace goaktctl

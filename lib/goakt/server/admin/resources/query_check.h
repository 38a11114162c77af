#pragma once

#include "goakt/server/admin/rest.h"

#include <optional>
#include <string_view>

namespace goakt::admin {

// The parameters that choose a node or affect a change.
inline constexpr std::string_view kChangeParameters[] = {
    "acceptLosses", "dc",   "dryRun", "firstLine", "force",
    "ifExists",     "node", "nodes",  "prune",     "skipPlan"};

// Checks the query parameters that have a fixed set of values according to docs/openapi.yaml. A
// wrong value must not look like an empty result. Also refuses selectors that are empty or
// repeated, `fields` that the resource does not have, and unknown parameters of changes.
std::optional<ProblemDetails> check_query_words(const Request& request);

}  // namespace goakt::admin

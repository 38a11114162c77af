#pragma once

#include "goakt/server/admin/rest.h"

#include <optional>
#include <string>

namespace goakt::admin {

// Checks the query parameters that have a fixed set of values according to docs/openapi.yaml. A
// wrong value must not look like an empty result. Also refuses selectors that are empty or
// repeated, and `fields` that the resource does not have.
std::optional<ProblemDetails> check_query_words(const Request& request);

}  // namespace goakt::admin

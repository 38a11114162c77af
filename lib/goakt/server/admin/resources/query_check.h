#pragma once

#include "goakt/server/admin/rest.h"

#include <optional>
#include <string>

namespace goakt::admin {

// Checks the query parameters that have a fixed set of values according to docs/openapi.yaml. A
// wrong value must not look like an empty result.
std::optional<ProblemDetails> check_query_words(const Request& request);

}  // namespace goakt::admin

#pragma once

#include "goakt/admin/rest.h"

#include <optional>
#include <string>

namespace goakt::admin {

// Checks the query parameters that have a fixed set of values according to docs/openapi.yaml. A
// wrong value must not look like an empty result. `route` is a method and a path: "GET /v1/actors".
std::optional<ProblemDetails> check_query_words(const Request& request, const std::string& route);

}  // namespace goakt::admin

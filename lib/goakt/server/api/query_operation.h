#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/durable/query/query_access.h"
#include "goakt/server/api/json_schema.h"

#include <span>
#include <string>

namespace goakt::api {

// Returns the OpenAPI operation that queries the grains of a kind, with typed parameters for each
// of its indexed fields. `state` is the schema of the kind's state.
Json query_operation(const std::string& kind, std::span<const IndexedField> fields, Json state,
                     JsonSchemas& schemas);

}  // namespace goakt::api

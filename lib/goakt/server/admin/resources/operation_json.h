#pragma once

#include "goakt/server/admin/rest.h"

namespace goakt::operations {
class Operation;
}  // namespace goakt::operations

namespace goakt::admin {

// A response with status 202 and the location of the operation, for an operator.
Response accepted_response(const operations::Operation& operation);

}  // namespace goakt::admin

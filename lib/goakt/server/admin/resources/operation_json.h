#pragma once

#include "goakt/server/admin/rest.h"

namespace goakt::maintenance {
class Operation;
}  // namespace goakt::maintenance

namespace goakt::admin {

// A response with status 202 and the location of the operation, for an operator.
Response accepted_response(const maintenance::Operation& operation);

}  // namespace goakt::admin

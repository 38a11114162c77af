#pragma once

#include "goakt/admin/rest.h"
#include "goakt/base/formats/json.h"

namespace goakt::maintenance {
class Operation;
struct OperationFailure;
struct OperationStatus;
}  // namespace goakt::maintenance

namespace goakt::admin {

Json operation_json(const maintenance::OperationStatus& status);
Json failure_json(const maintenance::OperationFailure& failure);
// A response with status 202 and the location of the operation.
Response accepted_response(const maintenance::Operation& operation);

}  // namespace goakt::admin

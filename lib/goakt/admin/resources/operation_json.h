#pragma once

#include "goakt/admin/rest.h"
#include "goakt/base/formats/json.h"

namespace goakt::manage {
class Operation;
struct OperationFailure;
struct OperationStatus;
}  // namespace goakt::manage

namespace goakt::admin {

Json operation_json(const manage::OperationStatus& status);
Json failure_json(const manage::OperationFailure& failure);
// A response with status 202 and the location of the operation.
Response accepted_response(const manage::Operation& operation);

}  // namespace goakt::admin

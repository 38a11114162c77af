#pragma once

#include "goakt/admin/rest.h"
#include "goakt/base/formats/json.h"

namespace goakt::node {
class Operation;
struct OperationFailure;
struct OperationStatus;
}  // namespace goakt::node

namespace goakt::admin {

Json operation_json(const node::OperationStatus& status);
Json failure_json(const node::OperationFailure& failure);
// A response with status 202 and the location of the operation.
Response accepted_response(const node::Operation& operation);

}  // namespace goakt::admin

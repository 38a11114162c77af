#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

namespace goakt {
class ActivityAccepted;
}

namespace goakt::internal {

// Marks an error as a lack of room on this node, which says nothing about the service. An attempt
// that ends with it is repeated, and counts neither as a failure nor for the circuit breaker.
GOAKT_INTERNAL_API Error postponement(Error error);
// Returns true if the error has that mark, and is not final.
bool is_postponement(const Error& error);

// Returns a notice with the status and the body of an error. Requires: is_accepted_error(error).
ActivityAccepted acceptance_in(const Error& error);

}  // namespace goakt::internal

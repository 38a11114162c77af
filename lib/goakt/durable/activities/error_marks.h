#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <string>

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

// Returns the delay of retry_after(), or zero.
Duration retry_after_in(const Error& error);

// The details of an activity's failed HTTP request, which are stored for operators. They are
// attached to the Error but left out of its message, because that message reaches logs and grains.
struct HttpDetails {
  std::string request;  // "POST https://pay.example:443/charges"
  int status = 0;       // 0 without a response
  std::string body;     // its first bytes, without the secrets of the request
};

GOAKT_INTERNAL_API Error with_http_details(Error error, const HttpDetails& details);
// All members are empty if the error has none.
GOAKT_INTERNAL_API HttpDetails http_details_in(const Error& error);

}  // namespace goakt::internal

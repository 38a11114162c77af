#pragma once

#include "goakt/base/problem/problem_details.h"
#include "goakt/server/common/message.h"

namespace goakt::server {

// Returns the HTTP response for a problem, without the texts that the caller may not read.
Response problem_response(const ProblemDetails& details, const Request& request);

// Returns the problem of a request that has no role.
ProblemDetails missing_credentials(const Request& request);

}  // namespace goakt::server

#pragma once

#include "goakt/base/problem/problem_details.h"
#include "goakt/server/common/message.h"

#include <functional>

namespace goakt::server {

// Returns the HTTP response for a problem, without the texts that the caller may not read.
Response problem_response(const ProblemDetails& details, const Request& request);

// Returns the response of `handle`, or the problem `internal` if that throws.
Response guarded_response(const std::function<Response(Request&)>& handle, Request& request);

// Logs a response if it is a problem document, so that an operator can find its requestId.
void log_problem(const Logger& log, const Request& request, const Response& response);

// Returns the problem of a request that has no role.
ProblemDetails missing_credentials(const Request& request);

}  // namespace goakt::server

#pragma once

#include "goakt/net/http/server/message.h"
#include "goakt/server/common/problem_response.h"

#include <optional>
#include <string>
#include <vector>

namespace goakt::server {

// Checks the head of a request. Returns the problem, or nothing if it is accepted.
//
// This protects against web pages that make a browser send requests to this port (DNS rebinding and
// cross-site requests). Host must be an IP address, localhost or one of `names`. Origin, if
// present, must have that host and port. Bodies must be JSON, which a browser sends to another site
// only after asking that site.
std::optional<ProblemDetails> check_head(const http::server::Request& request, bool is_unix,
                                         bool is_tls, const std::vector<std::string>& names);
// The checks of Host and Origin alone.
std::optional<ProblemDetails> check_site(const http::server::Request& request, bool is_tls,
                                         const std::vector<std::string>& names);
// Refuses a body that is compressed, or belongs to a method that has none.
std::optional<ProblemDetails> check_body(const http::server::Request& request);

}  // namespace goakt::server

#include "goakt/server/common/auth/cors.h"

#include "goakt/base/formats/server_url.h"
#include "goakt/base/text.h"
#include "goakt/server/common/problem_response.h"
#include "goakt/server/common/router.h"

#include <algorithm>

namespace goakt::server {

bool is_origin_pattern(std::string_view text) {
  if (text == "*") return true;
  const Result<ServerUrl> url = ServerUrl::parse(text);
  return url && url->path.empty() && text.find('?') == std::string_view::npos;
}

bool allows_origin(const std::vector<std::string>& patterns, std::string_view origin) {
  // The response repeats the origin. The longest host name has 253 characters.
  constexpr std::size_t kMaxOrigin = 300;
  if (origin.size() > kMaxOrigin) return false;
  return std::ranges::any_of(patterns, [origin](const std::string& pattern) {
    return pattern == "*" || equal_ignoring_case(pattern, origin);
  });
}

bool is_preflight(const http::server::Request& head) {
  return head.method == "OPTIONS" && head.count("access-control-request-method") != 0;
}

Response preflight_response(const http::server::Request& head, const Request& request) {
  if (request.allowed_origin.empty())
    return problem_response(
        ProblemDetails(Problem::forbidden, "web pages of this origin may not send requests")
            .with_hint("add the origin to api.allowed-origins"),
        request);
  Response response = no_content();
  response.set_header("Access-Control-Allow-Methods", "GET, HEAD, POST");
  // No header grants anything that the page's token does not.
  if (const std::string_view asked = head.header("access-control-request-headers"); !asked.empty())
    response.set_header("Access-Control-Allow-Headers", std::string(asked));
  response.set_header("Access-Control-Max-Age", "600");
  return response;
}

void add_cors_headers(std::string_view origin, http::server::Response& response) {
  response.add_header("Access-Control-Allow-Origin", origin);
  response.add_header("Access-Control-Expose-Headers", "*");
  response.add_header("Vary", "Origin");
}

}  // namespace goakt::server

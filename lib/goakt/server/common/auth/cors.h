#pragma once

#include "goakt/net/http/server/message.h"
#include "goakt/server/common/message.h"

#include <string>
#include <string_view>
#include <vector>

// Cross-origin resource sharing, as in the Fetch standard. No response allows credentials, so a
// page of another origin cannot use the client certificate of a browser: it needs a token.
namespace goakt::server {

// Returns true for "*", and for an origin as browsers write it: "https://shop.example:8443".
bool is_origin_pattern(std::string_view text);
bool allows_origin(const std::vector<std::string>& patterns, std::string_view origin);

// Returns true if a browser asks whether a page may send a request. It sends no credentials then.
bool is_preflight(const http::server::Request& head);
// Allows the request if it has an `allowed_origin`, and has status 403 otherwise.
Response preflight_response(const http::server::Request& head, const Request& request);

// Lets the pages of that origin read the response.
void add_cors_headers(std::string_view origin, http::server::Response& response);

}  // namespace goakt::server

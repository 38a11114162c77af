#include "goakt/server/common/auth/request_guard.h"

#include "goakt/base/host_port.h"

#include <algorithm>

namespace goakt::server {

namespace {

std::string_view without_port(std::string_view host) {
  if (const auto both = split_host_port(host)) return both->host;
  const bool has_brackets = host.starts_with('[') && host.ends_with(']');
  return has_brackets ? host.substr(1, host.size() - 2) : host;
}

bool is_literal(std::string_view host) {
  return host == "localhost" || parse_ip_address(host) || is_ipv6(host.substr(0, host.find('%')));
}

bool is_json(std::string_view type) {
  type = type.substr(0, type.find(';'));
  while (type.ends_with(' ')) type.remove_suffix(1);
  return type == kJsonType || type == kLinesType || type == "application/merge-patch+json";
}

// Browsers send no Origin for images, scripts and frames, but they say who wants to load them.
// Other sites may still link to the console.
bool is_loaded_by_other_site(const http::server::Request& request) {
  const std::string_view site = request.header("sec-fetch-site");
  return (site == "cross-site" || site == "same-site") &&
         !(request.header("sec-fetch-dest") == "document" && request.path().starts_with("/ui"));
}

ProblemDetails other_site_refusal() {
  return {Problem::forbidden, "requests from web pages of other sites are not accepted"};
}

}  // namespace

std::optional<ProblemDetails> check_site(const http::server::Request& request, bool is_tls,
                                         const std::vector<std::string>& names) {
  const std::string_view full_host = request.header("host");
  const std::string_view host = without_port(full_host);
  if (!full_host.empty() && !is_literal(host) &&
      std::find(names.begin(), names.end(), host) == names.end()) {
    return ProblemDetails(Problem::forbidden,
                          "Host \"" + std::string(full_host) + "\" is not a name of this node")
        .with_hint("add the name to admin.names");
  }
  const std::string_view origin = request.header("origin");
  // A page may use TLS although this port does not, because a proxy ends it. The reverse is a page
  // that anybody on the network could have replaced.
  if (origin.empty() || origin == "https://" + std::string(full_host)) return std::nullopt;
  if (!is_tls && origin == "http://" + std::string(full_host)) return std::nullopt;
  return other_site_refusal().with_hint("a reverse proxy must keep the header Host, with its port");
}

std::optional<ProblemDetails> check_head(const http::server::Request& request, bool is_unix,
                                         bool is_tls, const std::vector<std::string>& names) {
  const std::size_t hosts = request.count("host");
  if (hosts > 1 || (hosts == 0 && !request.is_http_1_0))
    return ProblemDetails(Problem::invalid_argument, "a request needs one Host header");
  if (!is_unix)
    if (auto refusal = check_site(request, is_tls, names)) return refusal;
  if (is_loaded_by_other_site(request)) return other_site_refusal();
  if (auto refusal = check_body(request)) return refusal;
  if (request.has_body && !is_json(request.header("content-type")))
    return ProblemDetails(Problem::unsupported_media,
                          "the body must be application/json or application/x-ndjson");
  return std::nullopt;
}

std::optional<ProblemDetails> check_body(const http::server::Request& request) {
  if (!request.has_body) return std::nullopt;
  if (request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS")
    return ProblemDetails(Problem::invalid_argument, request.method + " must not have a body");
  if (request.count("content-encoding") != 0)
    return ProblemDetails(Problem::unsupported_media, "compressed bodies are not supported");
  return std::nullopt;
}

}  // namespace goakt::server

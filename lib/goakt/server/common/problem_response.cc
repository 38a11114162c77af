#include "goakt/server/common/problem_response.h"

namespace goakt::server {

Response problem_response(const ProblemDetails& details, const Request& request) {
  Response response;
  response.status = http_status(details.code());
  response.content_type = kProblemType;
  Json document = details.shown_to(request.outsider).to_json(request.path, request.request_id);
  if (details.is_retryable_with_key() && !request.header("idempotency-key").empty())
    document.set("retryable", true);
  response.body = document.dump() + "\n";
  if (!details.retry_after().empty() || response.status == 429)
    response.set_header("Retry-After", details.retry_after().empty() ? "1" : details.retry_after());
  else if (details.code() == Problem::held_off)
    response.set_header("Retry-After", "5");
  if (!details.allow().empty()) response.set_header("Allow", details.allow());
  if (response.status == 401) response.set_header("WWW-Authenticate", "Bearer");
  return response;
}

ProblemDetails missing_credentials(const Request& request) {
  if (request.listener == ListenerKind::proxy && request.header("authorization").empty())
    return {Problem::unauthenticated,
            "credentials are missing; a request with the headers of a proxy, or in HTTP/1.0, "
            "always needs them"};
  return {Problem::unauthenticated, "credentials are missing or invalid"};
}

}  // namespace goakt::server

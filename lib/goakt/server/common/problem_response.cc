#include "goakt/server/common/problem_response.h"

#include <exception>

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

Response guarded_response(const std::function<Response(Request&)>& handle, Request& request) {
  try {
    return handle(request);
  } catch (const std::exception& error) {
    return problem_response(ProblemDetails(Problem::internal, error.what()), request);
  }
}

void log_problem(const Logger& log, const Request& request, const Response& response) {
  if (response.status < 400 || response.content_type != kProblemType) return;
  // Health checks are polled, and the node logs the changes of its health.
  if (request.path == "/readyz" || request.path == "/livez") return;
  const LogLevel level = response.status == 500 ? LogLevel::warn : LogLevel::info;
  if (!log.enabled(level)) return;
  // The document may come from another member.
  const Json document = Json::parse(response.body).value_or(Json());
  const auto write = [&](Logger::Where where) {
    constexpr std::size_t kMaxLogged = 512;  // A client chooses the path, and may be quoted.
    log.log(level, "request failed",
            {{"requestId", request.request_id},
             {"method", request.method.substr(0, kMaxLogged)},
             {"path", request.path.substr(0, kMaxLogged)},
             {"status", response.status},
             {"code", document.text("code")},
             {"detail", document.text("detail").substr(0, kMaxLogged)}},
            where);
  };
  // The log limits the rate of each of these lines, so that no flood hides the other causes.
  if (response.status == 424) return write(Logger::Where::current());  // a handler
  if (response.status >= 500) return write(Logger::Where::current());  // the cluster
  if (response.status == 429) return write(Logger::Where::current());  // overload
  if (response.status == 401) return write(Logger::Where::current());  // anonymous callers
  if (response.status == 403) return write(Logger::Where::current());  // forgers of webhooks
  if (response.status == 404) return write(Logger::Where::current());  // clients that poll
  write(Logger::Where::current());
}

ProblemDetails missing_credentials(const Request& request) {
  if (request.listener == ListenerKind::proxy && request.header("authorization").empty())
    return {Problem::unauthenticated,
            "credentials are missing; a request with the headers of a proxy, or in HTTP/1.0, "
            "always needs them"};
  return {Problem::unauthenticated, "credentials are missing or invalid"};
}

}  // namespace goakt::server

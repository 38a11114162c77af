#include "goakt/api/exchange.h"

#include "goakt/base/uuid.h"

#include <string>
#include <utility>

namespace goakt::api {

Exchange::Exchange(httpd::Request received, httpd::Responder responder,
                   std::shared_ptr<Counters> counters)
    : request(std::move(received)),
      responder_(std::move(responder)),
      counters_(std::move(counters)) {}

void Exchange::count(int status) const {
  counters_->requests.count(route, status, SystemClock::instance().now() - begin_);
}

void Exchange::respond(httpd::Response response) {
  count(response.status);
  if (span.is_recording()) {
    span.set("http.response.status_code", std::to_string(response.status));
    // As in OpenTelemetry's conventions, 4xx is not an error of the server.
    if (response.status >= 500) span.set_error("HTTP status " + std::to_string(response.status));
    span.end();
  }
  responder_.send(std::move(response));
}

void Exchange::fail(const rest::ProblemDetails& problem) {
  respond(problem_response(problem, request));
}

httpd::Stream Exchange::stream(std::string_view content_type) {
  httpd::Response head = response_with(content_type, {});
  count(head.status);
  return responder_.stream(std::move(head));
}

httpd::Response response_with(std::string_view content_type, std::string body) {
  httpd::Response response{.body = std::move(body)};
  response.add_header("Content-Type", content_type);
  return response;
}

httpd::Response problem_response(const rest::ProblemDetails& problem,
                                 const httpd::Request& request) {
  std::string id(request.header("x-request-id").substr(0, 128));
  if (id.empty()) id = make_ulid();
  httpd::Response response =
      response_with(rest::kProblemType, problem.to_json(request.path(), id).dump() + "\n");
  response.status = http_status(problem.code());
  if (response.status == 401) response.add_header("WWW-Authenticate", "Bearer");
  if (response.status == 429) response.add_header("Retry-After", "1");
  return response;
}

}  // namespace goakt::api

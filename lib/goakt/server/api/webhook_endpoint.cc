#include "goakt/server/api/webhook_endpoint.h"

#include "goakt/server/api/admission_control.h"
#include "goakt/server/api/calls.h"

#include <algorithm>
#include <ranges>
#include <utility>

namespace goakt::api {

namespace {

HttpHeaders all_headers(std::string_view fields) {
  HttpHeaders headers;
  for (const auto range : std::views::split(fields, '\n')) {
    const std::string_view line(range.begin(), range.end());
    if (line.empty()) continue;
    const auto colon = line.find(':');
    headers.emplace_back(line.substr(0, colon), line.substr(colon + 1));
  }
  return headers;
}

// Only a verified sender learns a reason. Each problem is disclosed, because the text of any other
// would be logged without a limit.
ProblemDetails problem_of_webhook(const Error& error) {
  if (error.code() == ErrorCode::permission_denied)
    return {Problem::forbidden, "the request could not be verified"};
  if (error.code() == ErrorCode::invalid_message)
    return {Problem::invalid_message, error.message()};
  return ProblemDetails(Problem::internal, "the webhook has failed").disclosed();
}

}  // namespace

// The server cannot replace a connection that waits for its response, so anonymous callers get few
// of them.
WebhookEndpoint::WebhookEndpoint(const goakt::internal::Webhook& webhook,
                                 AdmissionControl& admission, Calls& calls, std::size_t connections,
                                 std::size_t bytes, Logger log)
    : webhook_(webhook),
      admission_(admission),
      calls_(calls),
      log_(std::move(log)),
      unverified_(Limit::unverified_webhooks,
                  std::clamp<std::size_t>(connections / 32, 1, kMaxUnverified), bytes) {}

void WebhookEndpoint::start(Exchange&& exchange) {
  // Only its address identifies an anonymous caller.
  Quota::Share share = unverified_.take({server::Claimant::Priority::normal, exchange.request.peer},
                                        exchange.request.body.size());
  if (!share)
    return exchange.respond(
        problem(Problem::rate_limited, "too many requests to this webhook wait to be verified"));
  pool_.submit([this, waiting = std::move(exchange), share = std::move(share),
                received = SystemClock::instance().wall()]() mutable {
    const std::size_t bytes = waiting.request.body.size();
    auto call = receive(waiting.request, received);
    share.reset();  // First, because the sender's next request may need the place.
    if (!call) return waiting.respond(problem(std::move(call).error()));
    if (!call->message) return waiting.respond(server::no_content());
    pass_on(std::move(waiting), *std::move(call), bytes);
  });
}

OrProblem<WebhookCall> WebhookEndpoint::receive(server::Request& request, WallTime received) {
  const WebhookRequest raw{.headers = all_headers(request.head->fields),
                           .body = std::exchange(request.body, {}),
                           .query = std::string(request.head->query()),
                           .received = received};
  Result<WebhookCall> call = webhook_.receive(raw);
  if (call) return *std::move(call);
  warn(request, call.error());
  return problem(problem_of_webhook(call.error()));
}

void WebhookEndpoint::pass_on(Exchange&& exchange, WebhookCall call, std::size_t bytes) {
  exchange.request.identity = webhook_.caller();
  if (auto counted = admission_.apply_limits(exchange.request); !counted)
    return exchange.respond(problem(std::move(counted).error()));
  calls_.start_verified(std::move(exchange), std::move(call), bytes);
}

void WebhookEndpoint::warn(const server::Request& request, const Error& error) {
  constexpr std::size_t kMaxReason = 1024;  // The application may have quoted the request.
  if (warnings_.take(error_name(error.code()), false) != Duration::zero()) return;
  log_.warn("a webhook has refused a request", {{"webhook", webhook_.name},
                                                {"error", error.message().substr(0, kMaxReason)},
                                                {"peer", request.peer},
                                                {"requestId", request.request_id}});
}

}  // namespace goakt::api

#include "goakt/server/admin/pipeline/request_pipeline.h"

#include "goakt/base/host_port.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/console/console.h"
#include "goakt/server/admin/resources/query_check.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/gateway/grain_address.h"
#include "goakt/server/common/request_pool.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <tuple>
#include <utility>

namespace goakt::admin {

namespace {

bool is_denial(const Response& response) {
  return response.status == 401 || response.status == 403;
}

std::optional<Response> refusal_of(const Router& router, Request& request) {
  const auto details = router.match(request);
  return details ? std::optional(problem_response(*details, request)) : std::nullopt;
}

// Reads and checks the parameters that all routes have in common.
std::optional<ProblemDetails> read_common_parameters(Request& request) {
  if (auto details = read_dry_run(request)) return details;
  if (auto local = server::check_grains_are_local(request); !local) return std::move(local).error();
  return check_query_words(request);
}

// All clients without credentials at one address are one caller, so any of them could make the
// health checks of the others fail. The documents below /v1 are larger, and stay limited.
bool has_rate_limit(const Request& request) {
  const bool is_health_check =
      server::is_local_probe(request) && !request.route->path.starts_with("/v1");
  return request.listener != ListenerKind::socket && !is_health_check;
}

std::string seconds_text(Duration wait) {
  return std::to_string(std::chrono::ceil<std::chrono::seconds>(wait).count());
}

}  // namespace

RequestPipeline::RequestPipeline(const config::Settings& settings, const Dependencies& dependencies)
    : node_(dependencies.node),
      health_(dependencies.health),
      router_(dependencies.router),
      admin_metrics_(dependencies.admin_metrics),
      forwarder_(node_, dependencies.trusts_nodes, router_, dependencies.pump),
      startup_routes_(dependencies.startup_routes),
      authenticator_(dependencies.authenticator),
      // Writes are limited to two fifths: 20 of the default 50 requests per second.
      rate_limit_(static_cast<double>(settings.get(config::kAdminRate)),
                  static_cast<double>(settings.get(config::kAdminRate)) * 0.4,
                  SystemClock::instance()),
      idempotency_(SystemClock::instance()),
      audit_(dependencies.audit_log, admin_metrics_.unaudited_refusals, SystemClock::instance()),
      batches_(std::bind_front(&RequestPipeline::handle_batched, this), audit_,
               quota_bytes(node_)) {
  add_console_routes(console_routes_);
  batches_.add_route(dependencies.router);
}

std::optional<Response> RequestPipeline::admit(Request& request) {
  auto refusal = find_refusal(request);
  if (refusal) record_refusal(request, *refusal);
  return refusal;
}

std::optional<Response> RequestPipeline::find_refusal(Request& request) {
  // Requests with invalid credentials continue without a role, so that health checks still work.
  const auto [credential, token_problem] = authenticator_.authenticate(request);
  request.caller = caller_name(request, credential);
  request.role = credential.grant.role;
  request.validity = credential.validity;
  // Not limited, because a page without its script could not report the limit.
  if (is_console_path(request.path)) return refusal_of(console_routes_, request);
  auto refusal = authorize(request);
  if (has_rate_limit(request)) {
    const Duration wait = rate_limit_.take(request.caller, !request.is_safe());
    if (wait.count() > 0) {
      return problem_response(
          ProblemDetails(Problem::rate_limited, "too many requests from " + request.caller)
              .with_hint("the unix socket has no rate limit for direct requests")
              .with_retry_after(seconds_text(wait)),
          request);
    }
  }
  if (refusal && token_problem && is_denial(*refusal))
    return problem_response(*token_problem, request);
  return refusal;
}

// A request about another node may need a higher role, which the forwarder checks.
std::optional<Response> RequestPipeline::authorize(Request& request) const {
  auto refusal = refusal_of(router_, request);
  if (refusal && !is_open_ && !is_served_while_starting(request)) return starting_response(request);
  return refusal;
}

Response RequestPipeline::handle(Request& request) {
  const auto begin = std::chrono::steady_clock::now();
  Response response = process_as_sent(request);
  record(request, response, std::chrono::steady_clock::now() - begin);
  return response;
}

Response RequestPipeline::handle_batched(Request& request) {
  const auto begin = std::chrono::steady_clock::now();
  std::optional<Response> response = authorize(request);
  if (!response)
    response = guarded_response([this](Request& one) { return process_as_sent(one); }, request);
  count(request, *response, std::chrono::steady_clock::now() - begin);
  return *std::move(response);
}

Response RequestPipeline::process_as_sent(Request& request) {
  // Locating rewrites these, but the audit log shows what the caller has sent.
  auto sent = std::pair(request.path, request.query);
  Response response = process(request);
  std::tie(request.path, request.query) = std::move(sent);
  return response;
}

Response RequestPipeline::handle_forwarded(Request& request) {
  if (auto refusal = authorize(request)) {
    record_refusal(request, *refusal);
    return *std::move(refusal);
  }
  if (request.is_relayed) return handle(request);
  const auto begin = std::chrono::steady_clock::now();
  const auto details = read_common_parameters(request);
  Response response = !is_open_ ? respond_while_starting(request)
                      : details ? problem_response(*details, request)
                                : forwarder_.dispatch_forwarded(request);
  record(request, response, std::chrono::steady_clock::now() - begin);
  return with_selected_fields(std::move(response), request);
}

bool RequestPipeline::is_served_while_starting(const Request& request) const {
  const auto is_its_route = [&](const Route& route) {
    return route.method == request.route->method && route.path == request.route->path;
  };
  const auto is_this_node = [this](std::string_view name) {
    return name.empty() || name == "self" || name == node_.name() ||
           canonical_host_port(name) == node_.id().text();
  };
  return request.route != nullptr && std::ranges::any_of(startup_routes_.routes(), is_its_route) &&
         is_this_node(request.param("node")) && is_this_node(request.query_value("node")) &&
         !request.has_query("nodes") && request.query_value("dc").empty();
}

Response RequestPipeline::starting_response(const Request& request) const {
  return problem_response(ProblemDetails(Problem::starting, startup_text(request, health_))
                              .with_hint("see goaktctl logs and goaktctl cluster discovery, or "
                                         "wait with: goaktctl wait endpoint"),
                          request);
}

Response RequestPipeline::respond_while_starting(Request& request) const {
  if (!is_served_while_starting(request)) return starting_response(request);
  if (const auto details = read_common_parameters(request))
    return problem_response(*details, request);
  return startup_routes_.dispatch(request);
}

Response RequestPipeline::process(Request& request) {
  if (is_console_path(request.path)) return run_route(request);
  if (!is_open_) return with_selected_fields(respond_while_starting(request), request);
  if (const auto details = read_common_parameters(request))
    return problem_response(*details, request);
  const auto run = [&] {
    if (const auto located = forwarder_.locate(request); !located)
      return problem_response(located.error(), request);
    return forwarder_.dispatch(request);
  };
  // A viewer changes nothing, and must not displace the responses of others. Dry runs are not
  // stored: the same key must work for the change itself. The key of a call is its receiver's.
  const bool is_stored = request.method == "POST" && request.role >= Role::operate &&
                         !request.dry_run && !request.route->is_call;
  Response response = is_stored ? idempotency_.respond(request, run) : run();
  return with_selected_fields(std::move(response), request);
}

void RequestPipeline::record(const Request& request, const Response& response, Duration took) {
  if (is_denial(response)) return record_refusal(request, response, took);
  count(request, response, took);
  if (!request.is_safe() && !response.is_continuation)
    audit_.record({request, response.status, took, node_.name()});
}

void RequestPipeline::record_refusal(const Request& request, const Response& response,
                                     Duration took) {
  count(request, response, took);
  if (!request.is_safe() || is_denial(response))
    audit_.record_refusal({request, response.status, took, node_.name()});
}

void RequestPipeline::count(const Request& request, const Response& response, Duration took) {
  admin_metrics_.requests.count(request.route_path(), response.status, took);
}

}  // namespace goakt::admin

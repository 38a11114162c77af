#include "goakt/api/service.h"

#include "goakt/api/openapi.h"
#include "goakt/base/host_port.h"
#include "goakt/net/tls.h"
#include "goakt/node/node.h"
#include "goakt/observe/exposition.h"
#include "goakt/rest/auth/request_guard.h"
#include "goakt/rest/gateway/readiness.h"
#include "goakt/rest/listen_address.h"
#include "goakt/rest/router.h"
#include "goakt/rest/tls.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::api {

using rest::problem;
using rest::ProblemDetails;
using rest::Role;

namespace {

httpd::ServerOptions server_options(const config::Settings& settings) {
  httpd::ServerOptions options{.name = "goakt-api",
                               .loops = static_cast<std::size_t>(settings.number("api.threads"))};
  options.limits.connections = static_cast<std::size_t>(settings.number("api.max-connections"));
  options.limits.body = static_cast<std::size_t>(settings.number("api.max-body"));
  options.limits.unfinished =
      std::max(options.limits.unfinished, 2 * options.limits.body * options.loops);
  options.limits.stop = Calls::kMaxTimeout + options.limits.write;
  options.reject = [body = options.limits.body](const httpd::InvalidRequest& invalid) {
    httpd::Response response = problem_response(
        invalid.status == 413
            ? ProblemDetails(Problem::body_too_large,
                             "the body is larger than " + std::to_string(body) + " bytes")
                  .with_hint("api.max-body sets the limit")
            : ProblemDetails(Problem::invalid_argument, "invalid HTTP request: " + invalid.reason),
        {});
    response.status = invalid.status;
    return response;
  };
  return options;
}

bool trusts_loopback(const config::Settings& settings) {
  return settings.text("api.loopback-role") == "caller";
}

// Returns the response that refuses a caller with this grant, if any.
std::optional<httpd::Response> check_route(const httpd::Request& head,
                                           const std::optional<Route>& route,
                                           const rest::Grant& grant) {
  if (!route)
    return problem_response(
        ProblemDetails(Problem::not_found, "no resource " + std::string(head.path()))
            .with_hint("GET /v1/openapi.json lists the resources of this port"),
        head);
  const bool is_call = route->resource == Route::Resource::call;
  if (is_call ? head.method != "POST" : head.method != "GET" && head.method != "HEAD") {
    const std::string allowed = is_call ? "POST" : "GET, HEAD";
    httpd::Response response = problem_response(
        {Problem::method_not_allowed, std::string(route->pattern) + " supports " + allowed}, head);
    response.add_header("Allow", allowed);
    return response;
  }
  if (!is_call && head.has_body)
    return problem_response({Problem::invalid_argument, head.method + " must not have a body"},
                            head);
  const std::optional<GrainId>& grain = route->target.grain;
  if (is_call && !(grain ? grant.allows(grain->kind()) : grant.kinds.empty()))
    return problem_response({Problem::forbidden, "the role " + grant.text() +
                                                     " may call only the grains of these kinds"},
                            head);
  return std::nullopt;
}

}  // namespace

Service::Service(const config::Settings& settings, node::Node& node)
    : node_(node),
      names_(settings.list("admin.names")),
      trusts_loopback_(trusts_loopback(settings)),
      calls_(node, static_cast<std::size_t>(settings.number("api.max-calls"))),
      feed_(node) {}

Service::~Service() {
  node_.set_reload_hook("api", nullptr);
  stop();
}

Result<std::unique_ptr<Service>> Service::listen(const config::Settings& settings,
                                                 node::Node& node) {
  if (settings.text("api.listen").empty()) return nullptr;
  std::unique_ptr<Service> service(new Service(settings, node));
  GOAKT_TRY(service->access_, rest::Access::open(settings));
  if (!settings.text("admin.tls.cert").empty()) {
    GOAKT_TRY(service->tls_, rest::open_tls(settings));
  }
  GOAKT_TRY(const net::Endpoint at, rest::parse_listen_address(settings.text("api.listen")));
  service->is_loopback_ = is_loopback(at.ip());
  auto socket = net::ServerSocket::tcp(at);
  if (!socket) return unexpected(std::move(socket).error().while_doing("api.listen"));
  httpd::ServerOptions options = server_options(settings);
  options.tls = service->tls_;
  Service* const self = service.get();
  const auto admit = [self](const httpd::Request& head) { return self->admit(head); };
  GOAKT_TRY(service->server_, httpd::Server::start(*std::move(socket), std::move(options), admit));
  node.set_reload_hook(
      "api", [self](const config::Settings& fresh) { return self->prepare_reload(fresh); });
  return service;
}

void Service::stop() {
  phase_ = Phase::stopping;
  if (server_) server_->stop();
}

Result<config::PreparedReload> Service::prepare_reload(const config::Settings& fresh) {
  // The admin API reports that TLS cannot be turned on or off without a restart.
  std::shared_ptr<net::TlsContext> certificates;
  if (tls_ && !fresh.text("admin.tls.cert").empty()) {
    GOAKT_TRY(certificates, rest::open_tls(fresh));
  }
  GOAKT_TRY(auto apply_access, access_->prepare_reload(fresh));
  return config::PreparedReload{
      {}, [this, certificates, apply_access, trusts = trusts_loopback(fresh)] {
        if (certificates) tls_->replace(*certificates);
        apply_access();
        trusts_loopback_ = trusts;
      }};
}

httpd::Server::Admission Service::admit(const httpd::Request& head) {
  using enum Route::Resource;
  auto route = find_route(head.path());
  const bool is_public = route && (route->resource == liveness || route->resource == readiness);
  auto grant = is_public ? OrProblem<rest::Grant>() : authorize(head);
  auto refusal = grant ? check_route(head, route, *grant) : problem_response(grant.error(), head);
  if (refusal) {
    counters_->requests.count(route ? route->pattern : "none", refusal->status, {});
    return tl::unexpected<httpd::Response>(*std::move(refusal));
  }
  return httpd::Server::Handler([this, route = *std::move(route), grant = *std::move(grant)](
                                    httpd::Request&& request, httpd::Responder responder) mutable {
    serve(Exchange(std::move(request), std::move(responder), counters_), route, std::move(grant));
  });
}

// Credentials decide if there are any, so that a limited token is limited on loopback, too.
OrProblem<rest::Grant> Service::authorize(const httpd::Request& request) const {
  const std::string_view authorization = request.header("authorization");
  auto grant = access_->grant_of(authorization, request.certificate);
  if (!grant && is_loopback_ && trusts_loopback_) grant = rest::Grant{Role::caller};
  if (!grant || grant->role == Role::none)
    return problem(ProblemDetails(Problem::unauthenticated, "credentials are missing or invalid")
                       .with_hint("send Authorization: Bearer TOKEN, with a token of the role "
                                  "caller; see goaktd token new"));
  if (grant->role == Role::viewer)
    return problem(Problem::forbidden, "this needs the role caller, the caller has viewer");
  // A web page can use the address and the certificate of a browser, but it has no token.
  if (authorization.empty())
    if (auto refusal = rest::check_site(request, tls_ != nullptr, names_))
      return problem(*std::move(refusal));
  return *std::move(grant);
}

void Service::serve(Exchange exchange, const Route& route, rest::Grant grant) {
  exchange.route = route.pattern;
  if (const Phase phase = phase_;
      phase != Phase::open && route.resource != Route::Resource::liveness)
    return exchange.fail(phase == Phase::starting
                             ? ProblemDetails(Problem::starting, "the node is starting")
                             : ProblemDetails(Problem::stopping, "the node is stopping"));
  switch (route.resource) {
    case Route::Resource::call:
      return calls_.start(std::move(exchange), route.target);
    case Route::Resource::events:
      return feed_.serve(std::move(exchange), std::move(grant));
    case Route::Resource::openapi:
      return answer_later(std::move(exchange), [this, grant = std::move(grant)] {
        return response_with(rest::kJsonType,
                             openapi_document(node_.kinds(), *node_.types(), grant).dump(2) + "\n");
      });
    case Route::Resource::readiness:
      return answer_later(std::move(exchange), [this] { return check_readiness(); });
    case Route::Resource::liveness:
      if (node_.has_failed())
        return exchange.fail({Problem::stopping, "the actor system has failed"});
      return exchange.respond(response_with(rest::kTextType, "ok\n"));
  }
}

void Service::answer_later(Exchange exchange, std::function<OrProblem<httpd::Response>()> make) {
  helper_.post([exchange = std::move(exchange), make = std::move(make)]() mutable {
    if (auto response = make())
      exchange.respond(*std::move(response));
    else
      exchange.fail(response.error());
  });
}

// The details are left to the admin API, because anybody can ask.
OrProblem<httpd::Response> Service::check_readiness() const {
  for (const rest::Check& check : rest::check_readiness(node_))
    if (!check.ok)
      return problem(check.problem, "the check \"" + std::string(check.name) + "\" fails");
  return response_with(rest::kTextType, "ok\n");
}

void Service::write_metrics(observe::Exposition& out) const {
  out.gauge("goakt_api_calls_in_flight", "Calls of applications that have no response yet.",
            static_cast<double>(counters_->calls));
  out.gauge("goakt_api_connections", "Open connections of applications.",
            static_cast<double>(server_->connections()));
  out.gauge("goakt_api_followers", "Applications that follow the feed of events.",
            static_cast<double>(counters_->followers));
  counters_->requests.write(out, "goakt_api", "the API for applications");
}

}  // namespace goakt::api

#include "goakt/server/api/service.h"

#include "goakt/base/metrics/exposition.h"
#include "goakt/base/uuid.h"
#include "goakt/config/node_keys.h"
#include "goakt/net/tls.h"
#include "goakt/node/node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/server/api/guard.h"
#include "goakt/server/api/openapi.h"
#include "goakt/server/common/auth/request_guard.h"
#include "goakt/server/common/listen_address.h"
#include "goakt/server/common/router.h"
#include "goakt/server/common/tls.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

namespace goakt::api {

using server::Role;

namespace {

server::HttpServer::Options server_options(const config::Settings& settings) {
  server::HttpServer::Options options;
  // Apart from probes, only the OpenAPI document needs a worker.
  options.threads = 1;
  options.limits.connections = static_cast<std::size_t>(settings.get(config::kApiMaxConnections));
  options.limits.body = static_cast<std::size_t>(settings.get(config::kApiMaxBody));
  options.body_hint = "api.max-body sets the limit, and api.jwt.max-body that of end users";
  options.limits.stop = Calls::kMaxTimeout + options.limits.write;
  return options;
}

// A stream keeps its connection, so an eighth of the connections is left for calls.
std::size_t max_streams(const config::Settings& settings) {
  const std::size_t connections = max_api_connections(settings);
  return connections - connections / 8;
}

// An outsider must not join the trace of another request, force its own to be recorded, pass values
// to the services that activities call, or pose as another request in the log.
void treat_as_outsider(const http::server::Request& head, server::Request& request,
                       const Logger& log) {
  std::erase_if(request.headers, [](const auto& header) {
    return header.first == TraceParent::kHeader || header.first == TraceParent::kStateHeader;
  });
  if (head.count("x-request-id") != 0) request.request_id = make_ulid();
  request.outsider = Outsider{log, request.request_id};
}

// Anybody may learn that the node does not serve now.
tl::unexpected<ProblemDetails> not_serving(Problem code, std::string detail) {
  return problem(ProblemDetails(code, std::move(detail)).disclosed());
}

server::Response healthy_response() {
  server::Response response;
  response.content_type = server::kTextType;
  response.body = "ok\n";
  return response;
}

}  // namespace

Service::Service(const config::Settings& settings, node::Node& node)
    : node_(node),
      log_(node.options().log.named("api")),
      counters_(std::make_shared<Counters>(max_streams(settings), log_)),
      calls_(node.local(), node.types(), settings),
      queries_(node.local(), node.types()),
      feed_(node.local(), node.types(), counters_->streams,
            std::bind_front(&check_serves_events, std::cref(node.local()))) {
  add_routes();
}

Service::~Service() {
  node_.reloader().set_hook("api", nullptr);
  stop();
  // A verification can outlast the stop, and its request refers to the router. stop() does not wait
  // for it, so that code of the application cannot delay the drain of the node.
  webhooks_.clear();
}

Result<std::unique_ptr<Service>> Service::listen(const config::Settings& settings,
                                                 node::Node& node) {
  if (settings.get(config::kApiListen).empty()) return nullptr;
  std::unique_ptr<Service> service(new Service(settings, node));
  GOAKT_TRY(service->admission_, AdmissionControl::open(settings, node.health(), service->log_));
  service->add_webhooks(settings);
  if (!settings.get(config::kAdminTlsCert).empty()) {
    GOAKT_TRY(service->tls_, server::open_tls(settings));
  }
  GOAKT_TRY(const net::Endpoint at, server::parse_listen_address(settings.get(config::kApiListen)));
  auto socket = net::ServerSocket::tcp(at);
  if (!socket) return unexpected(std::move(socket).error().while_doing("api.listen"));
  server::HttpServer::Options options = server_options(settings);
  options.limit_bytes(server::quota_bytes(node.local()));
  options.reactor = node.reactor();
  options.log = service->log_;
  options.tls = service->tls_;
  Service* const self = service.get();
  options.admit = std::bind_front(&Service::admit, self);
  options.allowed_origin =
      std::bind_front(&AdmissionControl::allowed_origin, self->admission_.get());
  options.authenticator = &self->admission_->authenticator();
  GOAKT_TRY(service->server_, server::HttpServer::start(*std::move(socket), std::move(options),
                                                        std::bind_front(&Service::handle, self)));
  node.reloader().set_hook(
      "api", [self](const config::Settings& fresh) { return self->prepare_reload(fresh); });
  return service;
}

void Service::stop() {
  if (phase_.exchange(Phase::stopping) == Phase::open) calls_.end_waits_soon();
  if (server_) server_->stop();
}

Result<config::PreparedReload> Service::prepare_reload(const config::Settings& fresh) {
  // The admin API reports that TLS cannot be turned on or off without a restart.
  std::shared_ptr<net::TlsContext> certificates;
  if (tls_ && !fresh.get(config::kAdminTlsCert).empty()) {
    GOAKT_TRY(certificates, server::open_tls(fresh));
  }
  GOAKT_TRY(auto apply_access, admission_->prepare_reload(fresh));
  return config::PreparedReload{{}, [this, certificates, apply_access] {
                                  if (certificates) tls_->replace(*certificates);
                                  apply_access();
                                }};
}

template <class Start>
server::Route& Service::add_async(std::string_view method, std::string_view path, Start start) {
  return router_.add_async(
      method, path, Role::caller,
      [this, start](server::Request&& request, http::server::Responder responder) {
        Exchange exchange(std::move(request), std::move(responder), counters_);
        if (const auto open = check_is_open(); !open)
          return exchange.respond(problem(open.error()));
        start(std::move(exchange));
      });
}

void Service::add_routes() {
  for (const std::string receiver : {"/v1/grains/{kind}/{name}", "/v1/actors/{name}"})
    for (const char* const verb : {"/ask", "/ask/{type}", "/messages"})
      add_async("POST", receiver + verb, std::bind_front(&Calls::start, &calls_)).as_call();
  for (const char* const events : {"/v1/state/events", "/v1/grains/{kind}/{name}/events"})
    add_async("GET", events, std::bind_front(&Service::read_feed, this));
  add_async("GET", "/v1/grains/{kind}", std::bind_front(&Queries::start, &queries_));
  router_.add("GET", "/v1/openapi.json", Role::caller, [this](const server::Request& request) {
    server::Response response;
    response.body = openapi_document(node_.local(), *node_.types().get(), request).dump(2) + "\n";
    return response;
  });
  router_.add("GET", "/readyz", Role::none,
              [this](const server::Request&) { return check_readiness(); });
  // It also succeeds while the node starts or stops, and does not wait for the worker.
  router_.add_async(
      "GET", "/livez", Role::none,
      [this](server::Request&& request, http::server::Responder responder) {
        Exchange exchange(std::move(request), std::move(responder), counters_);
        if (!node_.health().has_failed()) return exchange.respond(healthy_response());
        exchange.respond(not_serving(Problem::stopping, "the actor system has failed"));
      });
}

void Service::add_webhooks(const config::Settings& settings) {
  for (const auto& webhook : node_.local().kinds().webhooks()) {
    WebhookEndpoint& endpoint =
        webhooks_.emplace_back(*webhook, *admission_, calls_, max_api_connections(settings),
                               server::quota_bytes(node_.local()), log_);
    const std::string path = std::string(kWebhookPrefix) + webhook->name;
    add_async("POST", path, std::bind_front(&WebhookEndpoint::start, &endpoint)).role = Role::none;
  }
}

std::optional<server::Response> Service::admit(const http::server::Request& head,
                                               server::Request& request) const {
  std::optional<server::Response> response = admission_->apply_cors(head, request);
  if (!response)
    if (const auto refusal = find_refusal(head, request))
      response = problem_response(*refusal, request);
  if (response) counters_->requests.count(request.route_path(), response->status, {});
  return response;
}

std::optional<ProblemDetails> Service::find_refusal(const http::server::Request& head,
                                                    server::Request& request) const {
  // This port has one role. Whether the caller has it is checked below, if the route needs it.
  request.role = Role::caller;
  auto refusal = router_.match(request);
  if (request.route != nullptr && request.route->role == Role::none) {
    treat_as_outsider(head, request, log_);
    if (request.route->path.starts_with(kWebhookPrefix))
      request.head = std::make_shared<const http::server::Request>(head);
  } else {
    auto grant = admission_->admit(head, request);
    if (!grant || request.identity.is_user()) treat_as_outsider(head, request, log_);
    if (!grant) return std::move(grant).error();
    request.kinds = std::move(grant->kinds);
    request.max_body = calls_.max_body_of(request);
    if (!refusal)
      if (auto allowed = check_access(request, node_.local()); !allowed)
        return std::move(allowed).error();
  }
  if (refusal && refusal->code() == Problem::not_found)
    return std::move(*refusal).with_hint("GET /v1/openapi.json lists the resources of this port");
  return refusal ? refusal : server::check_body(head);
}

OrProblem<void> Service::check_is_open() const {
  const Phase phase = phase_;
  if (phase == Phase::starting) return not_serving(Problem::starting, "the node is starting");
  if (phase == Phase::stopping) return not_serving(Problem::stopping, "the node is stopping");
  return {};
}

server::Response Service::handle(const server::Request& request) {
  const TimePoint begin = SystemClock::instance().now();
  const auto open = check_is_open();
  server::Response response =
      open ? server::run_route(request) : problem_response(open.error(), request);
  counters_->requests.count(request.route_path(), response.status,
                            SystemClock::instance().now() - begin);
  return response;
}

void Service::read_feed(Exchange&& exchange) {
  constexpr std::string_view kEventParameters[] = {"actor", "kind",   "after", "last",
                                                   "limit", "follow", "maxAge"};
  // A misspelled parameter would lose or repeat events.
  for (const auto& [name, value] : exchange.request.query)
    if (std::ranges::count(kEventParameters, name) == 0)
      return exchange.respond(problem(
          Problem::invalid_argument,
          "\"" + name +
              "\" is not a parameter; use actor, kind, after, last, limit, follow or maxAge"));
  server::Request request = exchange.request;
  keep_authorizing_reader(request, node_.local());
  feed_.serve(
      request,
      [exchange = std::move(exchange)](server::HandlerResult result) mutable {
        exchange.respond(std::move(result));
      },
      event_filter_of(request, node_.local()));
}

// The details are left to the admin API, because anybody can ask.
server::HandlerResult Service::check_readiness() const {
  for (const operations::Check& check : node_.health().readiness_for_traffic())
    if (!check.ok)
      return not_serving(check.problem, "the check \"" + std::string(check.name) + "\" fails");
  return healthy_response();
}

void Service::write_metrics(metrics::Exposition& out) const {
  out.gauge("goakt_api_calls_in_flight", "Calls of applications that have no response yet.",
            static_cast<double>(calls_.in_flight()));
  out.gauge("goakt_api_connections", "Open connections of applications.",
            static_cast<double>(server_->connections()));
  out.gauge("goakt_api_followers", "Open streams of events and of replies.",
            static_cast<double>(counters_->streams.requests()));
  out.counter("goakt_api_event_reads_total", "Queries for pages of events and for their followers.",
              static_cast<double>(feed_.reads()));
  admission_->write_metrics(out);
  counters_->requests.write(out, "goakt_api", "the API for applications");
}

}  // namespace goakt::api

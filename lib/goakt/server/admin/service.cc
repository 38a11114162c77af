#include "goakt/server/admin/service.h"

#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/net/reactor.h"
#include "goakt/net/tls.h"
#include "goakt/node/node.h"
#include "goakt/node/remoting.h"
#include "goakt/server/admin/forwarding/forwarded_requests.h"
#include "goakt/server/admin/pipeline/request_pipeline.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/rolled_cluster.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/admin/settings_check.h"
#include "goakt/server/common/auth/request_guard.h"
#include "goakt/server/common/listen_address.h"
#include "goakt/server/common/tls.h"

#include <chrono>
#include <filesystem>
#include <optional>

namespace goakt::admin {

namespace {

constexpr int kPortAttempts = 100;
// The connections that no stream and no waiting request can occupy, so that probes get one.
constexpr std::size_t kSpareConnections = 64;

// Listens on the address or, if it is a default and in use, on the next free port.
Result<net::ServerSocket> listen_tcp(const net::Endpoint& at, bool is_default, bool& moved) {
  auto listener = net::ServerSocket::tcp(at);
  for (int i = 1; i <= kPortAttempts && is_default; ++i) {
    if (listener || !listener.error().is(ErrorCode::address_in_use)) break;
    moved = true;
    listener = net::ServerSocket::tcp(at.with_port(static_cast<std::uint16_t>(at.port() + i)));
  }
  return listener;
}

}  // namespace

Service::Service(const config::Settings& settings, node::Node& node)
    : node_(node),
      admin_metrics_(static_cast<std::size_t>(settings.get(config::kAdminMaxStreams))),
      reactor_(std::make_shared<net::Reactor>(net::ReactorOptions{.name = "goakt-admin"})) {
  add_routes(router_, node, admin_metrics_, pump_);
  add_startup_routes(startup_routes_, node, router_);
  readiness_gate_ = make_readiness_gate(router_, node);
}

Service::~Service() {
  readiness_gate_.reset();
  for (const auto& server : servers_) server->stop();
  if (!started_) return;
  // The hook and running operations refer to this object.
  node_.reloader().set_hook("admin", nullptr);
  node_.operations().drain();
}

Result<config::PreparedReload> Service::prepare_reload(const config::Settings& fresh) {
  if (const auto findings = check_settings(fresh, CheckPhase::reload); !findings.empty())
    return fail(ErrorCode::invalid_argument, config::to_text(findings));
  config::PreparedReload prepared;
  std::shared_ptr<net::TlsContext> certificates;
  // An open listener cannot change between HTTP and HTTPS.
  if (fresh.get(config::kAdminTlsCert).empty() != (tls_ == nullptr)) {
    prepared.needs_restart = {config::kAdminTlsCert, config::kAdminTlsKey,
                              config::kAdminTlsClientCa};
  } else if (tls_) {
    GOAKT_TRY(certificates, open_tls(fresh));
  }
  GOAKT_TRY(auto apply_access, authenticator_->prepare_reload(fresh));
  prepared.apply = [this, certificates, apply_access] {
    if (certificates) tls_->replace(*certificates);
    apply_access();
  };
  return prepared;
}

Status Service::serve(net::ServerSocket listener, const config::Settings& settings) {
  HttpServer::Options options;
  options.reactor = reactor_;
  options.log = node_.options().log.named("admin");
  options.limit_bytes(quota_bytes(node_.local()));
  options.on_overload = [this](const Request& request, const Response& response) {
    pipeline_->record_refusal(request, response);
  };
  if (!listener.is_unix()) {
    options.limits.connections = kSpareConnections + RequestPool::kMaxRequests +
                                 CallerQuota::with_reserve(admin_metrics_.streams.capacity());
    options.tls = tls_;
  }
  options.authenticator = authenticator_.get();
  // stop() waits for the workers in any case, so their responses can as well be sent.
  options.limits.stop = std::chrono::hours(24);
  options.admit = [this, names = settings.get(config::kAdminNames)](
                      const http::server::Request& head,
                      Request& request) -> std::optional<Response> {
    const bool is_unix = request.listener == ListenerKind::socket;
    if (const auto refusal = check_head(head, is_unix, tls_ != nullptr, names))
      return problem_response(*refusal, request);
    return pipeline_->admit(request);
  };
  const auto handle = [this](Request& request) { return pipeline_->handle(request); };
  GOAKT_TRY(auto server, HttpServer::start(std::move(listener), std::move(options), handle));
  urls_.push_back(server->url());
  servers_.push_back(std::move(server));
  return {};
}

void Service::open() {
  pipeline_->open_all_routes();
}

Result<std::unique_ptr<Service>> Service::listen(const config::Settings& settings,
                                                 node::Node& node) {
  if (const auto findings = check_settings(settings); !findings.empty())
    return fail(ErrorCode::invalid_argument, config::to_text(findings));
  std::unique_ptr<Service> service(new Service(settings, node));
  const auto note = [&node](const std::string& error) {
    node.health().admin_jwks_error.set(error);
  };
  GOAKT_TRY(service->authenticator_, Authenticator::open(PortPolicy::admin(), settings,
                                                         node.options().log.named("admin"), note));
  node::Remoting* const remoting = node.remoting();
  const RequestPipeline::Dependencies dependencies{node.local(),
                                                   node.health(),
                                                   node.audit_log(),
                                                   service->router_,
                                                   service->startup_routes_,
                                                   service->admin_metrics_,
                                                   service->pump_,
                                                   *service->authenticator_,
                                                   remoting != nullptr && remoting->trusts_nodes()};
  service->pipeline_ = std::make_unique<RequestPipeline>(settings, dependencies);
  if (!settings.get(config::kAdminTlsCert).empty()) {
    GOAKT_TRY(service->tls_, open_tls(settings));
    service->admin_metrics_.set_tls(service->tls_);
  }
  const std::string& address = settings.get(config::kAdminListen);
  const std::string& socket = settings.get(config::kAdminSocket);
  std::optional<net::ServerSocket> tcp;
  if (!address.empty()) {
    GOAKT_TRY(const net::Endpoint at, parse_listen_address(address));
    auto listener =
        listen_tcp(at, config::is_auto(settings, config::kAdminListen), service->moved_);
    if (!listener) return unexpected(std::move(listener).error().while_doing("admin.listen"));
    tcp.emplace(*std::move(listener));
  }
  if (!socket.empty()) {
    const bool is_default = socket == "auto";
    const std::string path = is_default ? default_socket_path() : socket;
    auto listener = listen_on_path(path);
    if (!listener && is_default && tcp && listener.error().is(ErrorCode::address_in_use)) {
      service->moved_ = true;
      const auto folder = std::filesystem::path(path).parent_path();
      listener =
          listen_on_path(folder / ("admin-" + std::to_string(tcp->local().port()) + ".sock"));
    }
    if (!listener) return unexpected(std::move(listener).error().while_doing("admin.socket"));
    GOAKT_CHECK(service->serve(*std::move(listener), settings));
  }
  if (tcp) {
    GOAKT_CHECK(service->serve(std::move(*tcp), settings));
  }
  node.reloader().set_hook("admin", [service = service.get()](const config::Settings& fresh) {
    return service->prepare_reload(fresh);
  });
  service->started_ = true;
  if (remoting != nullptr)
    service->forwarded_requests_ =
        std::make_unique<ForwardedRequests>(node, *service->pipeline_, service->pump_);
  return service;
}

}  // namespace goakt::admin

#include "goakt/node/remoting.h"

#include "goakt/base/mutex.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"
#include "goakt/config/topology.h"
#include "goakt/net/connect.h"
#include "goakt/net/loop.h"
#include "goakt/net/own_ports.h"
#include "goakt/node/internal/datacenter_setup.h"
#include "goakt/node/internal/node_address.h"
#include "goakt/node/internal/peer_tls.h"
#include "goakt/node/telemetry/audit_log.h"
#include "goakt/remote/client_remote_nodes.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/server.h"
#include "goakt/remote/service.h"
#include "goakt/remote/socket_dialer.h"

#include <optional>
#include <utility>

namespace goakt::node {

namespace {

remote::ProtocolOptions protocols_of(const config::Settings& settings) {
  remote::ProtocolOptions options;
  if (settings.get(config::kRemotingProtocol) == "legacy")
    options.protocol = remote::Protocol::legacy;
  if (settings.get(config::kRemotingProtocol) == "duplex")
    options.protocol = remote::Protocol::duplex;
  options.allow_duplex_with_goakt = config::goakt_version(settings) == GoaktVersion::v4_6;
  return options;
}

net::Compression compression_of(const config::Settings& settings) {
  return net::parse_compression(settings.get(config::kRemotingCompression))
      .value_or(net::Compression::none);
}

remote::ServerOptions server_options(const config::Settings& settings, const PeerTls& tls,
                                     const net::Endpoint& endpoint, const Logger& log) {
  remote::ServerOptions options;
  options.endpoint = endpoint;
  options.idle_timeout = settings.get(config::kRemotingIdleTimeout);
  options.write_timeout = std::chrono::seconds(10);
  options.compression = compression_of(settings);
  options.tls = tls.remoting_server;
  options.logger = log;
  return options;
}

remote::SocketDialerOptions dialer_options(const config::Settings& settings, const PeerTls& tls) {
  remote::SocketDialerOptions options;
  options.compression = compression_of(settings);
  options.tls = tls.client;
  return options;
}

void write_audit_line(const telemetry::AuditLog& audit_log, const remote::ChangeRecord& change) {
  audit_log.log().info(
      "request of another node",
      {{"peer", change.peer.to_string()},
       {"caller", change.caller},
       {"action", change.action},
       {"actor", change.actor},
       {"error", change.error},
       {"micros", std::chrono::duration_cast<std::chrono::microseconds>(change.took).count()}});
}

}  // namespace

remote::ClientOptions client_options(const config::Settings& settings) {
  remote::ClientOptions options;
  options.max_frame_size = static_cast<std::uint32_t>(settings.get(config::kRemotingMaxFrameSize));
  options.protocols = protocols_of(settings);
  options.idle_timeout = settings.get(config::kRemotingIdleTimeout);
  return options;
}

struct Remoting::Impl {
  Impl(const config::Settings& given, std::shared_ptr<net::Reactor> reactor, Logger logger)
      : settings(given), log(std::move(logger)), loops(std::move(reactor)) {}

  const config::Settings settings;
  const Logger log;
  PeerTls tls;
  net::LoopGroup loops;
  std::optional<remote::Server> server;
  std::shared_ptr<remote::Client> client;
  std::shared_ptr<remote::Client> unpooled_client;
  std::shared_ptr<remote::Service> service;
  const std::shared_ptr<remote::ClientRemoteNodes> for_actors =
      std::make_shared<remote::ClientRemoteNodes>();
  std::string host;
  Mutex admin_mutex;
  remote::AdminHandler admin_handler GOAKT_GUARDED_BY(admin_mutex);
  remote::IdentifyToken token_handler GOAKT_GUARDED_BY(admin_mutex);
};

Result<std::unique_ptr<Remoting>> Remoting::open(const config::Settings& settings,
                                                 std::shared_ptr<net::Reactor> reactor,
                                                 const Logger& log) {
  auto impl = std::make_unique<Impl>(settings, std::move(reactor), log);
  GOAKT_TRY(impl->tls, PeerTls::open(settings));
  const auto port = static_cast<std::uint16_t>(settings.get(config::kRemotingPort));
  const bool is_forwarded = !settings.get(config::kRemotingAdvertise).empty();
  GOAKT_TRY(const OwnAddress address, choose_address(settings));
  net::Endpoint endpoint = address.bound.with_port(port);
  auto server =
      remote::Server::open(impl->loops, server_options(settings, impl->tls, endpoint, log));
  if (!server && server.error().is(ErrorCode::address_in_use) && !is_forwarded &&
      config::is_auto(settings, config::kRemotingPort)) {
    endpoint = endpoint.with_port(0);
    server = remote::Server::open(impl->loops, server_options(settings, impl->tls, endpoint, log));
  }
  if (!server && server.error().is(ErrorCode::invalid_argument))
    return unexpected(foreign_address_error(settings));
  if (!server) {
    return unexpected(
        Error(server.error().code(), "remoting.port: " + server.error().message())
            .with_hint("choose another port, 0 for any free one, or set remoting.enabled = false"));
  }
  impl->server = *std::move(server);
  impl->host = address.advertised.ip();
  if (impl->host != settings.get(config::kRemotingBind))
    log.info("address chosen", {{"address", impl->host}, {"reason", address.reason}});
  if (address.may_be_mistake)
    log.warn("members on other machines cannot reach this node unless remoting.bind is set",
             {{"address", impl->host}});
  std::unique_ptr<Remoting> remoting(new Remoting(std::move(impl)));
  if (is_forwarded)
    for (const net::AdvertisedPort& one : remoting->ports()) net::note_advertised_port(one);
  return remoting;
}

Remoting::Remoting(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Remoting::~Remoting() {
  close(Duration::zero());
}

const std::string& Remoting::host() const {
  return impl_->host;
}

std::uint16_t Remoting::port() const {
  return config::published_port(impl_->settings, config::kRemotingPort)
      .value_or(impl_->server->local().port());
}

net::Endpoint Remoting::bind_address(config::NumberKey port) const {
  return impl_->server->local().with_port(static_cast<std::uint16_t>(impl_->settings.get(port)));
}

std::vector<net::AdvertisedPort> Remoting::ports() const {
  const net::Endpoint own = *net::Endpoint::parse(host(), port());
  std::vector<net::AdvertisedPort> all{{impl_->server->local(), own}};
  if (config::topology_of(impl_->settings).is_cluster)
    for (const auto key : {config::kClusterDiscoveryPort, config::kClusterPeersPort})
      all.push_back(
          {bind_address(key), own.with_port(config::advertised_port(impl_->settings, key))});
  return all;
}

std::shared_ptr<Extension> Remoting::extension() const {
  return impl_->for_actors;
}

void Remoting::serve(ActorSystem& system, remote::ServiceOptions options,
                     const telemetry::AuditLog& audit_log) {
  const auto dialer = std::make_shared<remote::SocketDialer>(
      impl_->loops, dialer_options(impl_->settings, impl_->tls));
  remote::ClientOptions client = client_options(impl_->settings);
  client.serializers = options.serializers;
  impl_->client = std::make_shared<remote::Client>(system, dialer, client);
  client.max_idle_connections = 0;
  if (client.protocols.protocol == remote::Protocol::automatic)
    client.protocols.protocol = remote::Protocol::legacy;
  impl_->unpooled_client = std::make_shared<remote::Client>(system, dialer, client);
  options.datacenter = datacenter_id(impl_->settings);
  options.on_change = [&audit_log](const remote::ChangeRecord& change) {
    write_audit_line(audit_log, change);
  };
  options.identify_token = [impl = impl_.get()](std::string_view authorization) {
    MutexLock lock(impl->admin_mutex);
    return impl->token_handler ? impl->token_handler(authorization) : remote::TokenHolder();
  };
  options.client = impl_->client;
  impl_->service = std::make_shared<remote::Service>(system, std::move(options));
  remote::handle_admin_requests(impl_->service->handlers(),
                                [impl = impl_.get()](remote::AdminRequest request, auto respond) {
                                  MutexLock lock(impl->admin_mutex);
                                  if (!impl->admin_handler) return respond({.is_declined = true});
                                  impl->admin_handler(std::move(request), std::move(respond));
                                });
  impl_->for_actors->use(impl_->client);
  impl_->server->serve(impl_->service);
}

void Remoting::set_admin_handler(remote::AdminHandler handler) {
  MutexLock lock(impl_->admin_mutex);
  impl_->admin_handler = std::move(handler);
}

void Remoting::set_token_handler(remote::IdentifyToken handler) {
  MutexLock lock(impl_->admin_mutex);
  impl_->token_handler = std::move(handler);
}

remote::Client& Remoting::client() {
  return *impl_->client;
}

std::shared_ptr<remote::Client> Remoting::shared_client() {
  return impl_->client;
}

std::shared_ptr<remote::Client> Remoting::probe_client(bool keeps_connections) {
  return keeps_connections ? impl_->client : impl_->unpooled_client;
}

void Remoting::try_connect(const std::string& ip, std::uint16_t port, Duration timeout,
                           std::function<void(Status)> done) {
  auto endpoint = net::Endpoint::parse(ip, port);
  if (!endpoint) return done(unexpected(std::move(endpoint).error()));
  net::try_connect(impl_->loops.make(), *endpoint, timeout, std::move(done));
}

std::size_t Remoting::inbound_connections() const {
  return impl_->server->connections();
}

std::size_t Remoting::parked_tells() const {
  return impl_->service->parked_tells();
}

std::uint64_t Remoting::tells_for_former_actors() const {
  return impl_->service->tells_for_former_actors();
}

bool Remoting::trusts_nodes() const {
  const config::Settings& settings = impl_->settings;
  return settings.get(config::kRemotingInsecure) ||
         (settings.get(config::kRemotingTrustLoopback) &&
          config::exposed_address(settings).empty()) ||
         (impl_->tls.server != nullptr && settings.get(config::kTlsClientAuth));
}

const PeerTls& Remoting::tls() const {
  return impl_->tls;
}

std::optional<std::chrono::sys_seconds> Remoting::authority_expiry() const {
  return impl_->tls.server ? impl_->tls.remoting_server->authority_expiry() : std::nullopt;
}

std::optional<std::chrono::sys_seconds> Remoting::certificate_expiry() const {
  return impl_->tls.server ? impl_->tls.server->expiry() : std::nullopt;
}

void Remoting::close(Duration timeout) {
  impl_->server->close();
  impl_->for_actors->use(nullptr);
  if (impl_->client) impl_->client->close(timeout);
  if (impl_->unpooled_client) impl_->unpooled_client->close(Duration::zero());
  impl_->loops.stop();
}

}  // namespace goakt::node

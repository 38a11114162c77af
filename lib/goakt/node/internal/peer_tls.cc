#include "goakt/node/internal/peer_tls.h"

#include "goakt/config/node_keys.h"
#include "goakt/config/role_rules.h"

#include <functional>

namespace goakt::node {

namespace {

Result<PeerTls> load_peer_tls(net::TlsOptions options, const config::Settings& settings) {
  options.is_revoked = std::bind_front(config::is_revoked, settings.get(config::kAdminTlsRoles));
  PeerTls tls;
  tls.options = options;
  GOAKT_TRY(tls.remoting_server, net::TlsContext::server(options));
  options.guest_authorities.clear();
  GOAKT_TRY(tls.server, net::TlsContext::server(options));
  GOAKT_TRY(tls.client, net::TlsContext::client(options));
  return tls;
}

}  // namespace

net::TlsOptions tls_options(const config::Settings& settings) {
  net::TlsOptions options;
  options.certificate = settings.get(config::kTlsCert);
  options.key = settings.get(config::kTlsKey);
  options.authorities = settings.get(config::kTlsCa);
  options.guest_authorities = settings.get(config::kTlsClientCa);
  options.require_client_certificate = settings.get(config::kTlsClientAuth);
  return options;
}

Result<PeerTls> PeerTls::open(const config::Settings& settings) {
  if (settings.get(config::kTlsCert).empty()) return PeerTls();
  return load_peer_tls(tls_options(settings), settings);
}

Result<config::PreparedReload> PeerTls::prepare_reload(const config::Settings& settings) const {
  config::PreparedReload prepared;
  prepared.needs_restart = {config::kTlsCert, config::kTlsKey, config::kTlsCa, config::kTlsClientCa,
                            config::kTlsClientAuth};
  if (!server) return prepared;
  GOAKT_TRY(PeerTls fresh, load_peer_tls(options, settings));
  prepared.apply = [tls = *this, fresh = std::move(fresh)] {
    tls.server->replace(*fresh.server);
    tls.remoting_server->replace(*fresh.remoting_server);
    tls.client->replace(*fresh.client);
  };
  return prepared;
}

}  // namespace goakt::node

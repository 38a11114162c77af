#include "goakt/node/internal/peer_tls.h"

namespace goakt::node {

namespace {

Result<PeerTls> load_peer_tls(net::TlsOptions options) {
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
  options.certificate = settings.text("tls.cert");
  options.key = settings.text("tls.key");
  options.authorities = settings.text("tls.ca");
  options.guest_authorities = settings.text("tls.client-ca");
  options.require_client_certificate = settings.flag("tls.client-auth");
  return options;
}

Result<PeerTls> PeerTls::open(const config::Settings& settings) {
  if (settings.text("tls.cert").empty()) return PeerTls();
  return load_peer_tls(tls_options(settings));
}

Result<config::PreparedReload> PeerTls::prepare_reload() const {
  config::PreparedReload prepared;
  prepared.needs_restart = {"tls.cert", "tls.key", "tls.ca", "tls.client-ca", "tls.client-auth"};
  if (!server) return prepared;
  GOAKT_TRY(PeerTls fresh, load_peer_tls(options));
  prepared.apply = [tls = *this, fresh = std::move(fresh)] {
    tls.server->replace(*fresh.server);
    tls.remoting_server->replace(*fresh.remoting_server);
    tls.client->replace(*fresh.client);
  };
  return prepared;
}

}  // namespace goakt::node

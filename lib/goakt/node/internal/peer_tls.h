#pragma once

#include "goakt/base/result.h"
#include "goakt/config/reload.h"
#include "goakt/config/settings.h"
#include "goakt/net/tls.h"

#include <memory>

namespace goakt::node {

// The TLS settings of the remoting port. Requires: tls.cert is set.
net::TlsOptions tls_options(const config::Settings& settings);

// The TLS contexts of connections between nodes, which remoting and gossip share. All are null if
// tls.cert is not set. Copies refer to the same contexts. Thread-safe.
struct PeerTls {
  net::TlsOptions options;
  std::shared_ptr<net::TlsContext> server;           // accepts only nodes
  std::shared_ptr<net::TlsContext> remoting_server;  // also accepts tls.client-ca, as guests
  std::shared_ptr<net::TlsContext> client;

  // Error: invalid_tls_configuration.
  [[nodiscard]] static Result<PeerTls> open(const config::Settings& settings);

  // Reads the same files again, and takes the revocations from `settings`. Changes of the keys
  // tls.* need a restart. Error: invalid_tls_configuration.
  [[nodiscard]] Result<config::PreparedReload> prepare_reload(
      const config::Settings& settings) const;
};

}  // namespace goakt::node

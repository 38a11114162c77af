#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/own_ports.h"
#include "goakt/remote/admin_request.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {
class Extension;
}

namespace goakt::net {
class Reactor;
}

namespace goakt::telemetry {
class AuditLog;
}

namespace goakt::remote {
class Client;
struct ClientOptions;
struct ServiceOptions;
struct TokenHolder;
}  // namespace goakt::remote

namespace goakt::node {

struct PeerTls;

// Reads the keys remoting.*. The result has no serializers.
GOAKT_INTERNAL_API remote::ClientOptions client_options(const config::Settings& settings);

// Owns the two halves of a node's remoting: the server, which receives the messages of other nodes,
// and the client, which sends messages to them. The server's port is bound before the actor system
// is created, because the port is part of every actor's address. Thread-safe after serve().
class GOAKT_INTERNAL_API Remoting {
 public:
  // Chooses the address and binds the port. If the default port is in use, any free one is taken
  // instead, unless NAT forwards to it. Errors: those of net::local_address, address_in_use and
  // others of net::Listener, invalid_tls_configuration.
  [[nodiscard]] static Result<std::unique_ptr<Remoting>> open(const config::Settings& settings,
                                                              std::shared_ptr<net::Reactor> reactor,
                                                              const Logger& log);
  ~Remoting();
  Remoting(const Remoting&) = delete;
  Remoting& operator=(const Remoting&) = delete;

  // The IP address and port under which other nodes reach this one.
  const std::string& host() const;
  std::uint16_t port() const;
  // Returns where the node listens with cluster.discovery-port or cluster.peers-port.
  net::Endpoint bind_address(config::NumberKey port) const;
  // Returns the port of remoting and, on a member, those of gossip and of the map.
  std::vector<net::AdvertisedPort> ports() const;

  // The extension through which actors resolve addresses on other nodes. Add it to the options of
  // the system that is passed to serve().
  std::shared_ptr<Extension> extension() const;

  // Starts to answer requests of other nodes, with its own client in `options`. Requests that
  // change this node are recorded in `audit_log`. The references must outlive this object. Call it
  // once.
  void serve(ActorSystem& system, remote::ServiceOptions options,
             const telemetry::AuditLog& audit_log);

  // Sets the handler of requests that other nodes forward to the admin API of this one. An empty
  // handler removes it; after that, no call of it is running. Without a handler, such a request
  // closes its connection.
  void set_admin_handler(remote::AdminHandler handler);

  // Sets what identifies the tokens of clients, in the same way. Without it, no token is known.
  void set_token_handler(std::function<remote::TokenHolder(std::string_view)> handler);

  // The client for actors on other nodes. Requires: serve() was called.
  remote::Client& client();
  std::shared_ptr<remote::Client> shared_client();
  // The client for periodic requests to a node. See Abilities::keeps_connections.
  std::shared_ptr<remote::Client> probe_client(bool keeps_connections);
  // Opens a TCP connection, without TLS, and closes it. Calls `done` on any thread, unless remoting
  // is closed first. Errors: those of net::connect.
  void try_connect(const std::string& ip, std::uint16_t port, Duration timeout,
                   std::function<void(Status)> done);
  // Returns the number of connections that other nodes have open to this one.
  std::size_t inbound_connections() const;
  // See remote::Service::parked_tells.
  std::size_t parked_tells() const;
  // See remote::Service::tells_for_former_actors.
  std::uint64_t tells_for_former_actors() const;
  // Returns true if only trusted nodes can connect to this one: with TLS and client certificates,
  // remoting.insecure or remoting.trust-loopback.
  bool trusts_nodes() const;
  const PeerTls& tls() const;
  // When the certificate for connections to other nodes expires. Not set without TLS.
  std::optional<std::chrono::sys_seconds> certificate_expiry() const;
  // The same for the authorities in tls.ca and tls.client-ca.
  std::optional<std::chrono::sys_seconds> authority_expiry() const;

  // Closes all connections. Call it after the actor system has stopped: messages that its actors
  // sent to other nodes have until `timeout` to leave.
  void close(Duration timeout);

 private:
  struct Impl;

  explicit Remoting(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::node

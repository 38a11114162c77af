#pragma once

#include "goakt/base/result.h"
#include "goakt/cluster/dmap/member.h"
#include "goakt/net/connection.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/listener.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"

#include <cstddef>
#include <list>
#include <memory>
#include <optional>

namespace goakt::dmap {

// The TCP server of the distributed map. It accepts connections from other members and from
// clients, and passes their requests to the local Member.
//
// Two rules prevent clients that never finish their requests from locking others out. At the
// connection limit, a new connection replaces the one that has been silent longest. If incomplete
// requests take too much memory, the connection with the largest one is closed.
//
// Except for open(), use it only on the thread of its event loop. The loop must stop before the
// Server or the Member is destroyed.
class Server {
 public:
  Server(const net::Loop& loop, std::size_t max_connections)
      : loop_(loop), max_connections_(max_connections) {}

  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Listens. `tls` is null for unencrypted connections. Requests wait until serve() is called.
  [[nodiscard]] Status open(const net::Endpoint& bind, std::shared_ptr<net::TlsContext> tls);
  void serve(Member& member);
  // Closes the listener and all connections.
  void close();

  // Valid after open().
  const net::Endpoint& local() const noexcept { return listener_->local(); }

 private:
  class ServerConnection;
  // Those that have been silent longest are first.
  using Connections = std::list<std::shared_ptr<ServerConnection>>;

  void accept(net::Connection connection);
  void limit_incomplete_requests();

  const net::Loop& loop_;
  const std::size_t max_connections_;
  Member* member_ = nullptr;
  Connections connections_;
  // The size of all incomplete requests.
  std::size_t incomplete_bytes_ = 0;
  std::optional<net::Listener> listener_;
};

}  // namespace goakt::dmap

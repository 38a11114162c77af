#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/net/compression/compression.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/listener.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"
#include "goakt/remote/service.h"

#include <chrono>
#include <cstddef>
#include <memory>

namespace goakt::remote {

// The options of a node's remoting server, which accepts connections from other nodes. Where GoAkt
// has the same option, the default is that of GoAkt.
struct ServerOptions {
  net::Endpoint endpoint = net::Endpoint::loopback();  // port 0: the kernel chooses
  // Closes connections on which no complete request arrives for this time. Zero: never.
  Duration idle_timeout = std::chrono::seconds(1200);
  // Closes connections on which a request stops arriving in the middle for this time. Zero: never.
  Duration read_timeout = std::chrono::seconds(10);
  // Closes connections whose peer reads nothing of its responses for this time. Zero: never.
  Duration write_timeout = std::chrono::seconds(1200);
  std::size_t max_connections = 65'536;
  net::Compression compression = net::Compression::none;
  std::shared_ptr<net::TlsContext> tls = nullptr;  // null: no encryption
  Logger logger = {};
};

// The listener of a node's remoting. It accepts connections from other nodes and gives each
// connection its own event loop. It then hands the connection to a remote::Service, which handles
// the requests. The event loops must be stopped before the Service is destroyed. Thread-safe.
class GOAKT_INTERNAL_API Server {
 public:
  // Binds the port before a service exists, because the addresses of a node's actors contain it.
  // Until serve() is called, connections are closed as soon as they are accepted. Errors: those of
  // net::Listener::open.
  [[nodiscard]] static Result<Server> open(const net::LoopGroup& loops,
                                           const ServerOptions& options);
  // Opens the server and calls serve().
  [[nodiscard]] static Result<Server> open(const net::LoopGroup& loops,
                                           std::shared_ptr<Service> service,
                                           const ServerOptions& options);

  void serve(std::shared_ptr<Service> service);

  // The bound endpoint, with the actual port.
  const net::Endpoint& local() const noexcept { return listener_.local(); }

  // The number of open connections.
  std::size_t connections() const noexcept { return listener_.connections(); }

  // Stops accepting connections and rejects further requests. Open connections end with their
  // loops.
  void close();

 private:
  class ServiceSlot;

  Server(std::shared_ptr<ServiceSlot> service, net::Listener listener);

  std::shared_ptr<ServiceSlot> service_;
  net::Listener listener_;
};

}  // namespace goakt::remote

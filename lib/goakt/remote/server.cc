#include "goakt/remote/server.h"

#include "goakt/base/mutex.h"
#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/internal/socket_transport.h"
#include "goakt/remote/wire/frame.h"

#include <utility>

namespace goakt::remote {

namespace {

net::ListenOptions listen_options(const ServerOptions& options) {
  net::ListenOptions listen;
  listen.endpoint = options.endpoint;
  listen.max_connections = options.max_connections;
  listen.tls = options.tls;
  listen.connection.read_limit = duplex::kHeaderSize + wire::kLargestMaxFrameSize;
  listen.connection.idle_timeout = options.idle_timeout;
  listen.connection.read_timeout = options.read_timeout;
  listen.connection.write_timeout = options.write_timeout;
  // After a malformed request, unread bytes must not reset the connection before the peer has
  // received the responses to its earlier requests.
  listen.connection.linger = std::chrono::seconds(1);
  return listen;
}

}  // namespace

// Holds the Service that receives the accepted connections. The pointer is null until serve() is
// called, and connections that arrive earlier are closed. Thread-safe.
class Server::ServiceSlot {
 public:
  std::shared_ptr<Service> get() {
    MutexLock lock(mutex_);
    return service_;
  }

  void set(std::shared_ptr<Service> service) {
    MutexLock lock(mutex_);
    service_ = std::move(service);
  }

 private:
  Mutex mutex_;
  std::shared_ptr<Service> service_ GOAKT_GUARDED_BY(mutex_);
};

Result<Server> Server::open(const net::LoopGroup& loops, const ServerOptions& options) {
  auto slot = std::make_shared<ServiceSlot>();
  const auto accept = [slot, codec = options.compression](net::Connection connection,
                                                          const net::Loop&) {
    const auto service = slot->get();
    if (!service) return;
    const net::Endpoint peer = connection.remote();
    const PeerIdentity identity = connection.is_guest() ? PeerIdentity::client : PeerIdentity::node;
    service->accept(socket_transport(std::move(connection), codec), peer, identity);
  };
  const auto failure = [logger = options.logger](const Error& error) {
    logger.warn("cannot accept a remoting connection", {{"reason", error.message()}});
  };
  GOAKT_TRY(auto listener, net::Listener::open(loops, listen_options(options), accept, failure));
  return Server(std::move(slot), std::move(listener));
}

Result<Server> Server::open(const net::LoopGroup& loops, std::shared_ptr<Service> service,
                            const ServerOptions& options) {
  GOAKT_TRY(Server server, open(loops, options));
  server.serve(std::move(service));
  return server;
}

Server::Server(std::shared_ptr<ServiceSlot> service, net::Listener listener)
    : service_(std::move(service)), listener_(std::move(listener)) {}

void Server::serve(std::shared_ptr<Service> service) {
  service_->set(std::move(service));
}

void Server::close() {
  if (const auto service = service_->get()) service->close();
  listener_.close();
}

}  // namespace goakt::remote

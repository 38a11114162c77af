#include "goakt/httpd/server.h"

#include "goakt/httpd/internal/session_table.h"
#include "goakt/net/listener.h"
#include "goakt/net/loop.h"

#include <algorithm>
#include <latch>
#include <limits>
#include <map>
#include <mutex>
#include <optional>

namespace goakt::httpd {

namespace {

net::ListenOptions listen_options(const ServerOptions& options) {
  net::ListenOptions listen;
  // The session tables limit the connections, including those that never finish a TLS handshake.
  listen.max_connections = std::numeric_limits<std::size_t>::max();
  listen.accept_before_handshake = true;
  listen.tls = options.tls;
  net::ConnectionOptions& connection = listen.connection;
  connection.read_limit = 16 << 10;  // also limits the pipelined requests that are stored
  connection.low_watermark = 0;
  connection.high_watermark = 64 << 10;
  connection.write_limit = std::numeric_limits<std::size_t>::max();
  connection.write_timeout = options.limits.write;
  connection.handshake_timeout = options.limits.request;
  connection.close_timeout = options.limits.request;
  // Many clients read the refusal of a request only after they have sent its whole body.
  connection.linger = options.limits.request;
  return listen;
}

}  // namespace

struct Server::Impl {
  Impl(net::ServerSocket listening, ServerOptions options, Admit admit)
      : socket(std::move(listening)),
        shared{std::move(options), std::move(admit)},
        loops(shared.options.loops, {.name = shared.options.name}) {
    for (std::size_t i = 0; i < loops.size(); ++i) tables.try_emplace(&loops[i], shared, loops[i]);
  }

  void stop() {
    std::latch stopped(static_cast<std::ptrdiff_t>(tables.size()));
    loops[0].post([this, &stopped] {
      // A client cannot tell whether a request on a reset connection was executed, but it can take
      // a refused one to another node.
      if (listener) listener->accept_rest_and_close();
      for (auto& [loop, table] : tables)
        loop->post(
            [table = &table, &stopped] { table->stop([&stopped] { stopped.count_down(); }); });
    });
    stopped.wait();
    loops.stop();
  }

  const net::ServerSocket socket;
  internal::Shared shared;
  net::Loops loops;
  std::map<net::Loop*, internal::SessionTable> tables;
  std::optional<net::Listener> listener;
  std::once_flag once;
};

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Server::~Server() {
  stop();
}

Result<std::unique_ptr<Server>> Server::start(net::ServerSocket socket, ServerOptions options,
                                              Admit admit) {
  options.loops = std::max<std::size_t>(options.loops, 1);
  options.limits.connections = net::connection_limit(options.limits.connections);
  std::unique_ptr<Server> server(
      new Server(std::make_unique<Impl>(std::move(socket), std::move(options), std::move(admit))));
  Impl& impl = *server->impl_;
  const auto accept = [&impl](net::Connection connection, net::Loop& loop) {
    impl.tables.at(&loop).accept(std::move(connection));
  };
  GOAKT_TRY(impl.listener, net::Listener::open(impl.loops, impl.socket,
                                               listen_options(impl.shared.options), accept));
  return server;
}

void Server::stop() {
  std::call_once(impl_->once, [this] { impl_->stop(); });
}

const net::ServerSocket& Server::socket() const {
  return impl_->socket;
}

std::string Server::url() const {
  if (socket().is_unix()) return "unix://" + socket().path();
  return (impl_->shared.options.tls ? "https://" : "http://") + socket().local().to_string();
}

std::size_t Server::connections() const {
  return impl_->shared.connections;
}

}  // namespace goakt::httpd
